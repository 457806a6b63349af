/* live.h - the steps of a scenario that set links, let time pass, and move
 * single messages. Layer: tester/cluster/scenario/steered; play.h plays them.
 *
 * Unlike the other steps, these lose no message by themselves: what is under
 * way when a step ends is held, and continues at the next step that lets time
 * pass.
 */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_LIVE_H
#define TESTER_CLUSTER_SCENARIO_STEERED_LIVE_H

#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/oracle/command.h"
#include "tester/cluster/scenario/steered/play.h"

/* Play one. Return NULL, or why this Raft does not take part (static text). */
const char *live_step(struct cluster *c, const struct scenario_step *step);

/* Make only the call of an offer, a transfer or a read_index; returns as above.
 */
const char *live_call(struct cluster *c, const struct scenario_step *step);

/* After the last step: find how long each server would take to begin an
 * election if nothing reached it. A timer cannot be read instead, because a
 * ticker may poll. -1: it leads, or would begin none within LOOK_AHEAD_MS. */
enum { LOOK_AHEAD_MS = 2500 };
void live_look_ahead(struct cluster *c, int ms[SCENARIO_SERVERS_MAX]);

/* What a "disturb" or a "calm" asks for. */
struct disturbance step_disturbance(const struct scenario_step *step);

/* The first command of a submit or an offer. */
struct command step_command(const struct cluster *c,
                            const struct scenario_step *step);

/* Offer a command once. False: the server is down, or refuses it. */
bool offer_command(struct cluster *c, int server, struct command command);

/* Offer the other commands of a burst to the server that has taken the first,
 * until it refuses one. Their values count up from that of the first. */
void offer_rest(struct cluster *c, const struct scenario_step *step,
                int server);

/* The value of the command of a step: with "voters", that of a change. */
uint64_t step_value(const struct cluster *c, const struct scenario_step *step);

#endif
