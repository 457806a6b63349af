/* draft.h - episodes as plans, for a search that wants one failure only.
 * Layer: tester/debug/shrink.
 *
 * The exhaustive search of tester/debug/search ends at the first rule that is
 * broken, whichever it is, and takes long beyond six steps. An episode meets a
 * deep failure sooner, and simplify() makes it short. */
#ifndef TESTER_DEBUG_SHRINK_DRAFT_H
#define TESTER_DEBUG_SHRINK_DRAFT_H

#include "tester/debug/shrink/plan.h"

struct draft {
    struct shrink_plan *plan; /* its head and may_use are set; borrowed */
    uint64_t number;          /* decides the episode */
    bool is_steered;          /* as in struct episode */
};

/* Its run plays an episode. This overwrites the steps of the plan. */
struct subject draft_subject(struct draft *draft);

/* Store in a plan the settings and steps of the episode on this tape, which is
 * borrowed and may be NULL. The plan keeps its title, seed and policy. False:
 * the tape has no valid episode. */
bool draft_recall(struct shrink_plan *plan, FILE *file);

#endif
