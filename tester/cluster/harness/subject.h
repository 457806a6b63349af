/* subject.h - what the broken rule of a course's test is about.
 * Layer: tester/cluster/harness. See REQUIRE_ABOUT_NUMBER() in labapi/. */
#ifndef TESTER_CLUSTER_HARNESS_SUBJECT_H
#define TESTER_CLUSTER_HARNESS_SUBJECT_H

#include <stdbool.h>
#include <stdint.h>

#include "tester/cluster/harness/verdict.h"

enum { SUBJECT_BYTES = 64 };

struct subject {
    enum { SUBJECT_NONE, SUBJECT_NUMBER, SUBJECT_TEXT } kind;
    char text[SUBJECT_BYTES]; /* of a number: its member in the lab's records */
    int64_t number;

    /* The number may be that of an operation of labapi/test_history.h. */
    enum subject_role {
        SUBJECT_PLAIN,
        SUBJECT_WRONG_OPERATION, /* a safety rule is broken */
        SUBJECT_STUCK_OPERATION, /* another rule is */
        SUBJECT_LACKED_UPDATE,   /* of labapi/test_convergence.h; the text of */
        SUBJECT_WRONG_UPDATE,    /* an amount is empty */
        SUBJECT_COST, /* a late call, or with server -1 the traffic; no number
                       */
        SUBJECT_OLD_SHARD,    /* a built-in test has found it undeleted */
        SUBJECT_STALE_READ,   /* a call of raft_read(); no number */
        SUBJECT_EARLY_COMMIT, /* see `commit` */
    } role;
    int64_t rival;   /* the operation that contradicts it, or itself */
    int server;      /* at which an update or a call has failed the run */
    uint64_t called; /* when the test made it, in ns; 0: not known */
    struct early_commit commit;
};

/* Say that the number of the subject is that of an operation. */
void subject_is_operation(enum subject_role role, int64_t rival);

void subject_is_update(int server, uint64_t called, bool is_lacked);
void subject_is_call(int server, uint64_t called);
void subject_is_stale_read(int server, uint64_t called);
void subject_is_early_commit(struct early_commit commit);

/* The subject is a shard that this server, or with -1 some server, should have
 * deleted. The test has waited for that since a time in ns; 0: not known. */
enum { ANY_SHARD = -1 };
void subject_is_old_shard(int shard, int server, uint64_t since);

/* For a check that has only warned. */
void subject_forget(void);

/* It is set just before the run fails, and affects nothing in the run. */
const struct subject *failure_subject(void);

#endif
