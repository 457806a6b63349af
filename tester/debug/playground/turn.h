/* turn.h - answers one request of the page, in a process of its own.
 * Layer: tester/debug/playground, internal. It blocks, takes over standard
 * error, and returns early after SIGTERM. Call it once in a process.
 *
 * The answer is a JSON object. Its texts have one character for each byte.
 *     stamp       changes whenever the solution is edited
 *     messages    what the compiler and raftlab had to say
 * If the scenario could be run, it also has:
 *     has_service            the solution is a key/value service
 *     hash, output, cause    the run's hash, what the Raft printed, a diagnosis
 *     forbidden              of a story: at, server, what and place
 *     rule_says, runs        tester/debug/view/page.h */
#ifndef TESTER_DEBUG_PLAYGROUND_TURN_H
#define TESTER_DEBUG_PLAYGROUND_TURN_H

#include <stdio.h>

#include "base/bytes.h"
#include "tester/run/setup/options.h"

enum turn_kind {
    TURN_STAMP, /* play nothing */
    TURN_RUN,
    TURN_VARIABLES, /* also record those, which doubles the cost */
    TURN_STORY,     /* also those, and look for a forbidden step */
    TURN_TIMERS,    /* answer with "timers" in place of the run: timers.h */
};

/* Play the text of a scenario from its start, in the cage. cache: a folder for
 * compiled plug-ins. Errors are left in the stream. */
void turn_take(const struct options *options, const char *cache,
               enum turn_kind kind, struct bytes scenario, FILE *to);

#endif
