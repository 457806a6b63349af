/* clocks.h - the clocks of steered servers, and waits that let servers react.
 * Layer: tester/cluster/scenario/steered; includes tester/cluster/harness. Call
 * it on fibers of the tester.
 *
 * A script stops clocks, so that no server acts by itself. Most Rafts still act
 * on each message at once, but an answer in a call of its own may wait for a
 * thread that polls, or for the pause after a failed call. The waits below
 * therefore lend time to a stopped server that has not answered, unless the run
 * has shown that this Raft needs none. */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_CLOCKS_H
#define TESTER_CLUSTER_SCENARIO_STEERED_CLOCKS_H

#include "tester/cluster/harness/test.h"

/* In REACTION_MS a server that does not poll has handled a message, and its
 * answer has arrived. POLL_MOST_MS: docs/raft-contract.md, R4. */
enum { REACTION_MS = 10, POLL_MOST_MS = 50 };

/* Run or stop the clock of a server. A slow one runs at 1/4: too slow for an
 * election timeout while a leader is heard, but what the server does on timers
 * makes progress. */
void run_clock(struct cluster *c, int server);
void slow_clock(struct cluster *c, int server);
void stop_clock(struct cluster *c, int server);
bool clock_is_stopped(int server);

/* Sleep for this long. */
void pass_ms(struct cluster *c, uint64_t ms);

/* The same while only this server's clock runs. Afterwards all clocks are as
 * they were. */
void run_alone(struct cluster *c, int server, uint64_t ms);

/* Sleep until the servers that need time for their messages have had it.
 * Returns at once if there are none. */
void await_loans(struct cluster *c);

/* Sleep until the messages under way have arrived and have been acted on. */
void react(struct cluster *c);

/* The server is a candidate in this term. From now on react() lets it count its
 * votes, if it does that only when it polls. */
void note_candidate(struct cluster *c, int server, uint64_t term);

/* For take_control(): all clocks run, and nothing is known of the Raft. */
void watch_clocks(void);

#endif
