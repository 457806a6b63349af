/* shard_draft.h - short random scenarios in which a shard moves among faults.
 * Layer: tester/debug/shrink. Nothing blocks or shares state.
 *
 * A failure of a sharded lab needs leaders, messages and moves to meet, and
 * leaving one action out of a long run shifts all of those. So it is cheaper to
 * meet the failure again in a run that is short to begin with. The failing run
 * says which faults and how much data to try. */
#ifndef TESTER_DEBUG_SHRINK_SHARD_DRAFT_H
#define TESTER_DEBUG_SHRINK_SHARD_DRAFT_H

#include "tester/cluster/harness/message_faults.h"
#include "tester/debug/shrink/plan.h"

enum { DRAFT_STEPS_MOST = 15, DISTURBANCES_KEPT = 8 };

/* What the failing run did. */
struct ingredients {
    size_t actions;
    bool has_rounds, has_crashes, has_rivals, has_recovery;
    int puts, clerks, value_bytes; /* the last is that of the largest value */

    /* Each round ends with checks, so the last one is the likely cause. A run
     * without rounds counts as one. */
    struct last_round {
        int ms;
        unsigned outages; /* a bit for each enum outage_how */
        bool has_stalls, has_stops;
        bool is_over, loses_minorities; /* the latter during its checks */
        struct disturbance disturbances[DISTURBANCES_KEPT]; /* the last ones */
        size_t disturbance_count;                           /* of all */
    } last;
};

struct ingredients ingredients_read(FILE *tape);

/* Overwrite the plan with draft `number` for a test of a sharded lab. */
void shard_draft(struct shrink_plan *plan, const struct lab_test *test,
                 const struct ingredients *run, uint64_t number);

#endif
