/* crash_facts.h - what a thread had in hand when it ended the run, and what its
 * statements had read.
 * Layer: tester/debug/follow. Plain data, and a part of explanation.h. */
#ifndef TESTER_DEBUG_FOLLOW_CRASH_FACTS_H
#define TESTER_DEBUG_FOLLOW_CRASH_FACTS_H

#include <stdint.h>

enum { CRASH_VALUES_MAX = 48, CRASH_NAME_BYTES = 64, CRASH_TEXT_BYTES = 200 };

struct in_hand {
    enum {
        HAS_NOTHING,
        HAS_REQUEST,  /* the thread is its handler */
        HAS_REPLY,    /* its last wait was for this reply to its request, */
        HAS_NO_REPLY, /* or for one that never came */
        HAS_ENTRY,    /* the last that it took with apply_take() */
        HAS_SNAPSHOT, /* likewise */
        HAS_KINDS,
    } kind;
    int host, peer; /* -1: the test; clerks come after the servers */
    uint64_t index; /* of the entry or snapshot */
    char method[CRASH_NAME_BYTES];
    char request[CRASH_TEXT_BYTES], reply[CRASH_TEXT_BYTES];
};

struct crash_value {
    uint32_t file, line; /* the first of its statement */
    enum crash_value_kind {
        IS_ARGUMENT, /* of the statement's function, as it is at the end */
        IS_READ,     /* by the statement */
        IS_LENGTH,   /* of a list or a vector that it uses */
        IS_ROOM,     /* in elements, of an array that it indexes */
        IS_KINDS,
    } kind;
    char name[CRASH_NAME_BYTES];  /* as the source has it: "rf->next[peer]" */
    char value[CRASH_NAME_BYTES]; /* "17", "LAB_LEADER", "NULL" */
};

struct crash_values {
    uint32_t count;
    struct crash_value at[CRASH_VALUES_MAX];
};

#endif
