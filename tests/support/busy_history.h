/* busy_history.h - one register whose clients are always busy.
 * Layer: tests. The hardest histories for a search: at each moment every client
 * has an operation pending, on few values. */
#ifndef TESTS_SUPPORT_BUSY_HISTORY_H
#define TESTS_SUPPORT_BUSY_HISTORY_H

#include "lincheck/lincheck.h"

struct busy_history {
    size_t ops;
    int clients;
    int values;                 /* 0 to values - 1; 0: each written once */
    int reads, writes, changes; /* shares of the operations */
    int miss_in; /* one compare-and-set in this many finds another value than it
                  * expects; 0: none */
    int open_in; /* one write or change in this many stays open; 0: none */
    size_t wrong; /* the first compare-and-set from this operation on that had
                   * an effect returns that it had none; SIZE_MAX: none does */
};

/* The register is 0 at first. Operations take effect at a random moment between
 * call and return; they are added in the order of their returns. */
struct lin_history *busy_history(const struct busy_history *busy,
                                 uint64_t seed);

/* A linearizable busy register, then one more key with a single read of a value
 * that nobody wrote. */
struct lin_history *busy_history_and_easy_violation(size_t ops, int clients);

#endif
