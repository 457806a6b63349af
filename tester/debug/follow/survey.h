/* survey.h - the first repetition of a failing run: what needs explaining?
 * Layer: tester/debug/follow, internal. Times are virtual microseconds. */
#ifndef TESTER_DEBUG_FOLLOW_SURVEY_H
#define TESTER_DEBUG_FOLLOW_SURVEY_H

#include "base/bytes.h"
#include "tester/cluster/harness/steps.h"
#include "tester/cluster/harness/subject.h"

#define NEVER UINT64_MAX

enum {
    NEEDLE_BYTES = 128,
    SHORTEST_NEEDLE = 5, /* fewer bytes may be anywhere by chance */
    SURVEY_MEMBERS = 16,
    SURVEY_CLERKS = 1024,
    SURVEY_METHODS = 32,
    SURVEY_CHECKPOINTS = 2048,
};

enum question {
    ASKS_NOTHING, /* no operation of a clerk is at fault */
    ASKS_LACK,    /* the result of `failed` lacks `write` */
    ASKS_REPEAT,  /* it has `write` more than once */
    ASKS_ORDER,   /* it has `write` at another place than an earlier get had */
    ASKS_RESULT,  /* `failed` has ended the run, and no write explains why */
    ASKS_STALL,   /* `failed` has not returned */
    QUESTIONS,
};

/* The beginning of some bytes, by which they are sought in a server. */
struct needle {
    uint32_t size; /* 0: there is none */
    uint8_t data[NEEDLE_BYTES];
};

struct clerk_op {
    int host; /* of its clerk */
    uint64_t called, returned;
    uint8_t is_composite; /* it is none of get, put and append */
    char text[96];        /* append("x", "a") */
};

/* A place at which a repetition may end, and its hash there. */
struct checkpoint {
    uint64_t events, at, steps, hash;
};

/* What the servers have sent each other. */
struct method_traffic {
    char method[SUBJECT_BYTES];
    uint64_t calls, request_bytes, reply_bytes;
};

/* It holds no pointers, so that it can pass between processes. */
struct survey {
    enum question question;
    struct clerk_op failed, write;
    struct needle key;
    struct needle
        value; /* of the write, if no other key or value can have it */
    uint64_t result_digest; /* of what `failed` has read; 0: it was empty */

    uint8_t is_controller[SURVEY_CLERKS]; /* of shardkv1 */

    struct subject subject;
    /* Which member of a method's request holds the subject's number. */
    struct {
        char method[SUBJECT_BYTES], member[SUBJECT_BYTES];
    } members[SURVEY_MEMBERS];

    struct steps faults; /* the last ones before `failed` returned */
    struct method_traffic traffic[SURVEY_METHODS]; /* the most bytes first */

    uint32_t checkpoint_count; /* the last one is the end of the run */
    struct checkpoint checkpoints[SURVEY_CHECKPOINTS];
};

/* In the process of the run: write a struct survey when the run ends. */
void survey_begin(const void *unused, int fd);

/* Take a survey from the cage: bound its numbers, and reduce its texts to
 * printable ASCII. False: it is none. */
[[nodiscard]] bool survey_read(struct survey *survey, struct bytes written);

#endif
