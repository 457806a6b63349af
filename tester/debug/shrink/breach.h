/* breach.h - the first moment at which the saved logs were wrong.
 * Layer: tester/debug/shrink.
 *
 * Leader Completeness (paper, Figure 3) is often broken long before a server
 * applies something wrong. Saved states have no common format, but commands are
 * in them as they are, so this looks for the last command that was applied. */
#ifndef TESTER_DEBUG_SHRINK_BREACH_H
#define TESTER_DEBUG_SHRINK_BREACH_H

#include "tester/cluster/tape/read.h"

struct breach {
    bool readable; /* an applied command was found in a saved state */
    sim_ns at;     /* 0: there is none */
    char sentence[200];
};

/* Read the tape up to where a server becomes leader without a command that was
 * applied in an earlier term, or where no majority has it saved any more. */
struct breach breach_find(struct tape *tape);

#endif
