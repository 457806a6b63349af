/* shard_search.h - looks for a failure of a sharded lab among short drafts.
 * Layer: tester/debug/shrink. shard_draft.h says why, and makes the drafts. */
#ifndef TESTER_DEBUG_SHRINK_SHARD_SEARCH_H
#define TESTER_DEBUG_SHRINK_SHARD_SEARCH_H

#include "tester/debug/shrink/actions.h"
#include "tester/debug/shrink/polish.h"
#include "tester/debug/shrink/shard_draft.h"

/* Find and polish a scenario that fails by the prober's key. A wrong answer may
 * become another wrong answer, and a lack of progress a call that never
 * returns; the prober then has that key. `fit` is ACTIONS_PASS if only the
 * test's body is known to see the failure. *drafted counts the drafts, so
 * that another search tries new ones. False: none was found. */
bool shard_search(struct rated *best, struct prober *prober,
                  const struct ingredients *run, enum actions_fit fit,
                  size_t *drafted);

#endif
