/* retell.h - the tape of a shrunk run, in sentences.
 * Layer: tester/debug/shrink.
 *
 * The actions alone do not explain a failure. The tape adds what they led to,
 * and what shrinking cannot leave out: replies, retries, crashes in handlers,
 * and the moves of shards. */
#ifndef TESTER_DEBUG_SHRINK_RETELL_H
#define TESTER_DEBUG_SHRINK_RETELL_H

#include "tester/debug/shrink/actions.h"
#include "tester/debug/shrink/plan.h"

enum { RETOLD_BYTES = 240 };

struct retold_line {
    enum retold_kind {
        RETOLD_FAULT,
        RETOLD_CALL,
        RETOLD_RETRY,
        RETOLD_REPLY, /* to the call that a scenario's step makes */
        RETOLD_ASIDE, /* a change that moves no shard of the actions' keys */
    } kind;
    bool is_action;
    int step; /* of a scenario, from 1 */
    sim_ns at;
    char text[RETOLD_BYTES];
};

struct retold {
    struct retold_line *lines; /* by time; the caller frees them */
    size_t count;
};

/* Read a tape up to the premise, if it has one. NULL gives no lines. */
struct retold retell(FILE *tape, const struct actions *actions);

/* The same for a SHRUNK_LIKE plan: only what its steps do not say. */
struct retold retell_scenario(FILE *tape, const struct shrink_plan *plan);

size_t retold_actions(const struct retold *retold);

/* Print a few lines that belong to a step: of all kinds, or only retries. */
void retold_print_step(const struct retold *retold, int step, bool all_kinds,
                       FILE *to);

/* Print at most about `most` lines, and number those of actions. */
void retold_print(const struct retold *retold, size_t most, FILE *to);

#endif
