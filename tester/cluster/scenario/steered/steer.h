/* steer.h - what scripts of directed tests and steps of scenarios have in
 * common. Layer: tester/cluster/scenario/steered; includes
 * tester/cluster/harness. Call it on fibers of the tester.
 *
 * Steering assumes only docs/raft-contract.md. It never looks into a message,
 * and it cannot tell an answer from a request: see set_answers(). */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_STEER_H
#define TESTER_CLUSTER_SCENARIO_STEERED_STEER_H

#include "raftapi/raftapi.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/servers.h"
#include "tester/cluster/oracle/command.h"
#include "tester/cluster/scenario/steered/clocks.h"

/* The longest times that the contract allows, with a margin for slow tickers:
 * until an election (R5), until a leader without a majority steps down (X1),
 * and until a new leader takes commands (R24). */
enum { STAND_MS = 2200, STEP_DOWN_MS = 4100, TAKE_MS = 4100 };

/* Stop all clocks and take control of all messages: no server acts by itself.
 */
void take_control(struct cluster *c);

/* Undo what has hit a server, but for cuts and crashes. */
void mend_server(struct cluster *c, int server);

/* From now on a failure names this step of the test's scenario, from 0. */
void scenario_enter(struct cluster *c, size_t at);

/* End the test as "not applicable": what it needs cannot be arranged with this
 * Raft, which is not accused. step: a word or two; the rest is a sentence. */
_Noreturn void end_not_applicable(struct cluster *c, const char *step,
                                  const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* The result of raft_get_state(); {false, 0} if the server is down. */
struct raft_state state_of(struct cluster *c, int server);

/* Ask each server of a set, and return the highest of their terms. */
uint64_t highest_term_of(struct cluster *c, unsigned servers);

/* Compare the terms of two servers, with a result like that of strcmp(). Asking
 * a server advances the run, so `a` is always asked first. */
static inline int compare_terms(struct cluster *c, int a, int b)
{
    uint64_t first = state_of(c, a).term;
    uint64_t second = state_of(c, b).term;
    return (first > second) - (first < second);
}

static inline bool is_in(unsigned servers, int server)
{
    return (servers & SERVER(server)) != 0;
}

/* The set of all of them. */
static inline unsigned all_servers(const struct cluster *c)
{
    return SERVER(server_count(c)) - 1;
}

/* These servers have heard the first messages of a new leader; forget that once
 * it has been offered a command. */
void note_followers(struct cluster *c, int leader, unsigned followers);
void forget_followers(int leader);

/* From now on insist() does not demand R24: a leader may have to commit an
 * empty entry first, and with a backlog or a slow part that can take any time.
 */
void allow_backlog(void);

/* Submit a command. While the server leads and yet refuses, its clock alone
 * runs and it is asked again, for up to TAKE_MS. Before its first command, it
 * keeps reaching the servers of note_followers() meanwhile. If it reaches a
 * majority and still refuses, the run fails (R24). */
struct raft_start insist(struct cluster *c, int server, struct command command);

#endif
