/* subset_sum.h - which of some amounts add up to a value?
 * Layer: lincheck, internal. Nothing waits or shares state. */
#ifndef LINCHECK_SUBSET_SUM_H
#define LINCHECK_SUBSET_SUM_H

#include <stddef.h>
#include <stdint.h>

struct summand {
    int64_t amount; /* not 0; the absolute ones add up to less than 2^63 */
    size_t number;  /* the caller's */
    bool is_taken;  /* the result */
};

enum subsets {
    SUBSETS_NONE,
    SUBSETS_ONE,
    SUBSETS_SOME,    /* one is marked, but there may be others */
    SUBSETS_UNKNOWN, /* the search gave up */
};

/* It reorders the summands. */
enum subsets subset_sum(struct summand *summands, size_t count, int64_t value);

#endif
