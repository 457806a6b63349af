/* polish.h - makes a scenario shorter, and makes it fail at more seeds.
 * Layer: tester/debug/shrink.
 *
 * Where clocks run, a scenario fails only at some seeds. So a change is judged
 * by the share of fresh seeds that fail, and not by the seed of the first run.
 * No change adds a kind of fault that the scenario did not have. */
#ifndef TESTER_DEBUG_SHRINK_POLISH_H
#define TESTER_DEBUG_SHRINK_POLISH_H

#include "tester/debug/shrink/plan.h"

/* Plain data. The plan borrows its texts. */
struct rated {
    struct shrink_plan plan;
    double rate;      /* an estimate; 0: no seed is known to fail */
    size_t hidden;    /* steps that a reader does not see, roughly */
    uint64_t witness; /* a seed that fails */
};

/* Estimate the rate of its plan by the prober's key. The witness, which the
 * caller has set, is tried if no fresh seed fails. */
void polish_measure(struct rated *rated, struct prober *prober);

/* A step more must be paid for by a higher rate. 0: it does not fail. */
double polish_worth(const struct rated *rated);

/* Is it so short and so reliable that no other run need be tried? */
bool polish_is_good(const struct rated *rated);

/* Improve it until nothing helps, or the prober is spent. */
void polish(struct rated *rated, struct prober *prober);

#endif
