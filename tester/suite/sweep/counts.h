/* counts.h - how a set of runs ended, in numbers that can be added.
 * Layer: tester/suite/sweep. */
#ifndef TESTER_SUITE_SWEEP_COUNTS_H
#define TESTER_SUITE_SWEEP_COUNTS_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

struct counts {
    uint64_t passed, failed, not_applicable, not_judged;
    uint64_t not_run; /* left out after runs that had to be stopped */
    uint64_t warned;  /* of those that passed */
    uint64_t digest;  /* the sum of hash_run() */
};

void counts_add(struct counts *sum, const struct counts *more);
uint64_t counts_runs(const struct counts *counts);

/* Store them as members of an object, and return it. */
json_t *counts_put(json_t *object, const struct counts *counts);

/* The reverse. False unless they account for exactly this many runs. */
bool counts_get(const json_t *object, uint64_t runs, struct counts *counts);

#endif
