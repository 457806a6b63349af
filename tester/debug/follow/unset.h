/* unset.h - finds the local variable or block that is used before it is set.
 * Layer: tester/debug/follow, internal.
 *
 * A *suspect* is a local variable without an initializer, or a call that
 * allocates. A *trial* of the instrumented build numbers the suspects as it
 * meets them, and fills the first few with junk and the others with zeros. If
 * one more suspect with junk changes the run, the code has read that suspect
 * before setting it. */
#ifndef TESTER_DEBUG_FOLLOW_UNSET_H
#define TESTER_DEBUG_FOLLOW_UNSET_H

#include "tester/debug/follow/follow.h"

/* If there is such memory, put an item about it before all others. This waits
 * for two trials if there are suspects, and for a few more if those differ. It
 * reduces the locals to the suspects. Not on a fiber, and not thread-safe. */
void explain_unset(struct explanation *to, const struct followed_run *run,
                   const struct inquiry *inquiry,
                   const struct source_lines *sources, struct locals *locals);

/* ---- unset_trial.c, in the process of the run ----------------------------*/

enum { SUSPECTS_MAX = 256 };

/* All is borrowed until the process ends. */
struct trial_plan {
    const struct source_lines *sources;
    const struct locals *locals; /* only the suspects */
    bool with_blocks;            /* which needs a job that fills memory */
    uint8_t junk;
    uint32_t junk_count;
    uint64_t last_step; /* of the scheduler */
};

/* It holds no pointers, so that it can pass between processes. */
struct trial {
    uint64_t hash;
    uint32_t count;
    struct suspect {
        uint32_t local;       /* 1 + its number; 0: it is a block, */
        uint32_t row, caller; /* with these rows of the code map, plus 1 */
    } at[SUSPECTS_MAX];
};

/* For a struct repetition: write a struct trial when the run ends, or has
 * reached the plan's last step. */
void trial_begin(const void *plan, int fd);

#endif
