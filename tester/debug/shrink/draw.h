/* draw.h - random plans, for a search that wants one failure only.
 * Layer: tester/debug/shrink.
 *
 * The exhaustive search of tester/debug/search ends at the first rule that is
 * broken, whichever it is, and takes long beyond six steps. A long random plan
 * meets a deep failure sooner, and simplify.h makes it short.
 *
 * A plan is drawn while it is played, so that each step fits the cluster: only
 * leaders take commands, and only held messages are released. The run puts what
 * it sees on its tape, from which the same steps can be drawn again. */
#ifndef TESTER_DEBUG_SHRINK_DRAW_H
#define TESTER_DEBUG_SHRINK_DRAW_H

#include "tester/debug/shrink/plan.h"

struct draft {
    struct shrink_plan *plan; /* its head and may_use are set; borrowed */
    bool clerks;              /* the run has a key/value service */
    uint64_t number;          /* decides the steps */
};

/* Its run draws and plays the steps. This overwrites those of the plan. */
struct subject draft_subject(struct draft *draft);

/* Store in the plan the steps that the run on this tape has drawn. */
void draft_recall(struct draft *draft, struct tape *tape);

#endif
