/* making.h - what the functions in the table of calls.c share.
 * Layer: tester/cluster/calls, internal. */
#ifndef TESTER_CLUSTER_TAPE_MAKING_H
#define TESTER_CLUSTER_TAPE_MAKING_H

#include <string.h>

#include "tester/cluster/calls/calls.h"

/* What a function gets. */
struct making {
    struct cluster *c;
    struct call_state *state;
    int server;
    const int64_t *args;
    struct bytes key, value;
};

/* Servers as a set of bits. */
static inline const bool *side_of(int64_t set, bool side[CALL_SERVERS])
{
    for (int i = 0; i < CALL_SERVERS; i++) {
        side[i] = (set >> i & 1) != 0;
    }
    return side;
}

/* Make room for an element of an array of pointers. */
static inline void make_room(void *array, size_t *count, int64_t number)
{
    void ***pointers = array;
    size_t needed = (size_t)number + 1;
    if (needed > *count) {
        *pointers = lab_xrealloc(*pointers, needed * sizeof(void *));
        memset(*pointers + *count, 0, (needed - *count) * sizeof(void *));
        *count = needed;
    }
}

#endif
