/* turn.h - answers one request of the page, in a process of its own.
 * Layer: tester/debug/playground, internal. Both functions block, take over
 * standard error, and return early after SIGTERM. Call one of them once in a
 * process.
 *
 * The answer is a JSON object. Its texts have one character for each byte.
 *     stamp       solution.h
 *     messages    what the compiler and raftlab had to say
 * If the scenario could be run, it also has:
 *     hash, output, cause    the run's hash, what the Raft printed, a diagnosis
 *     rule_says, runs        tester/debug/view/page.h */
#ifndef TESTER_DEBUG_PLAYGROUND_TURN_H
#define TESTER_DEBUG_PLAYGROUND_TURN_H

#include <stdio.h>

#include "base/bytes.h"
#include "tester/run/setup/options.h"

/* Play the text of a scenario from its start, in the cage. cache: a folder for
 * compiled plug-ins. Errors are left in the stream. */
void turn_run(const struct options *options, const char *cache,
              struct bytes scenario, FILE *to);

/* Answer with the stamp alone. */
void turn_stamp(const struct options *options, FILE *to);

#endif
