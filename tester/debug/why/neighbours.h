/* neighbours.h - the tests whose runs may be compared with a failing one.
 * Layer: tester/debug/why, internal. For the main thread. */
#ifndef TESTER_DEBUG_WHY_NEIGHBOURS_H
#define TESTER_DEBUG_WHY_NEIGHBOURS_H

#include "tester/cluster/harness/test.h"

struct neighbours {
    bool has_seeds; /* the failing test itself may run at other seeds */
    size_t count;
    struct neighbour {
        const struct lab_test *test;
        bool is_earlier; /* than the failing one, in the lab's order */
    } *at; /* the nearest in that order first; the caller frees them */
};

/* The other tests of the same lab that a solution with these roles can run.
 * Unless the course's folder is NULL, they are only those that its students can
 * see, and this blocks to read its rubrics. */
struct neighbours neighbours_of(const struct lab_test *failing, unsigned roles,
                                const char *course);

#endif
