/* choose.h - finds a scenario for a failure that Raft's steps cannot express.
 * Layer: tester/debug/shrink.
 *
 * How short a run becomes is a matter of luck. Unless the first one gives a
 * good scenario, a few other runs that fail in the same way are shrunk too, and
 * the best is polished. */
#ifndef TESTER_DEBUG_SHRINK_CHOOSE_H
#define TESTER_DEBUG_SHRINK_CHOOSE_H

#include "tester/debug/shrink/shrink.h"

/* Call these three in their order. `key` is that of the whole run. */

/* Begin with a result that is SHRUNK_TIMED, with this tape, or SHRUNK_NOT. */
void choose_from_run(struct shrunk *shrunk, struct prober *prober, FILE *tape,
                     struct failure_key key);

/* Shrink other runs too, unless the scenario is good. This one is optional. */
void choose_from_others(struct failure_key key);

/* The form becomes SHRUNK_LIKE, and the prober gets the scenario's key. If no
 * steps fail, both stay, and the plan repeats the whole test or is empty. */
void choose_best(struct failure_key key);

enum search_when {
    IF_LONG,  /* the run on the tape is so long that other passes are slow */
    IF_FIRST, /* no search has failed so far */
    IN_ANY_CASE,
};

/* In a sharded lab, make the result a scenario from shard_search.h, for the run
 * on this tape, which fails by `key`. It does not search in a hurry. False: the
 * result and the prober's key are as before. */
bool choose_by_search(struct shrunk *shrunk, struct prober *prober, FILE *tape,
                      struct failure_key key, enum search_when when);

#endif
