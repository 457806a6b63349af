/* ddmin.h - leaves out of a list all that it can do without.
 * Layer: tester/debug/shrink.
 *
 * Delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating
 * Failure-Inducing Input", 2002) with complements only. Later chunks go first,
 * because the run before them stays the same. */
#ifndef TESTER_DEBUG_SHRINK_DDMIN_H
#define TESTER_DEBUG_SHRINK_DDMIN_H

#include "tester/debug/shrink/prober.h"

struct ddmin_list {
    struct subject subject;
    const size_t *count; /* of its elements */
    size_t least;        /* so many must stay */
    void (*remove)(void *state, size_t from, size_t to);
};

/* True: the list is 1-minimal, no single element can go. False: the prober was
 * spent before that was known. */
bool ddmin(struct prober *prober, struct ddmin_list list);

#endif
