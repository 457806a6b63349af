/* fingerprint.c - how a run ended, to be compared with another run of its seed.
 * Layer: tester/suite. See fingerprint.h. */
#include "tester/suite/fingerprint.h"

#include <inttypes.h>
#include <stdio.h>

struct fingerprint fingerprint_of(const struct verdict *verdict)
{
    return (struct fingerprint){
        .kind = verdict->kind,
        .end = verdict->run.end,
        .hash = verdict->run.hash,
        .steps = verdict->run.steps,
        .now = verdict->run.now,
    };
}

static bool ended_by_itself(enum sim_end end)
{
    return end != SIM_RUNNING && end != SIM_CPU_LIMIT && end != SIM_BUG;
}

void fingerprint_compare(struct verdict *verdict,
                         const struct fingerprint *first)
{
    struct fingerprint second = fingerprint_of(verdict);
    /* The first run had no judge, so "no verdict" proves no difference. */
    if (!ended_by_itself(first->end) || !ended_by_itself(second.end) ||
        second.kind == VERDICT_UNCONFIRMED) {
        return;
    }
    if (first->kind == second.kind && first->hash == second.hash &&
        first->steps == second.steps && first->now == second.now) {
        return;
    }
    verdict->kind = VERDICT_NONDETERMINISTIC;
    snprintf(verdict->rule, sizeof(verdict->rule), "same seed, same run");
    snprintf(verdict->what, sizeof(verdict->what),
             "two runs of this seed differ: %s with hash %016" PRIx64
             " after %" PRIu64 " steps in one process, %s with hash %016" PRIx64
             " after %" PRIu64 " steps in another",
             verdict_text(first->kind), first->hash, first->steps,
             verdict_text(second.kind), second.hash, second.steps);
}
