/* steer.h - what scripts of directed tests and steps of scenarios have in
 * common: clocks and elections. Layer: tester/play; includes tester/harness.
 * Call it on fibers of the tester.
 */
#ifndef TESTER_PLAY_STEER_H
#define TESTER_PLAY_STEER_H

#include "raftapi/raftapi.h"
#include "tester/harness/flows.h"
#include "tester/harness/servers.h"

/* Stop all clocks and take control of all messages: no server acts by itself.
 */
void take_control(struct cluster *c);

/* Run or stop the clock of a server. A slow one runs at 1/4: too slow for an
 * election timeout while a leader is heard, but what the server does on timers
 * makes progress. */
void run_clock(struct cluster *c, int server);
void slow_clock(struct cluster *c, int server);
void stop_clock(struct cluster *c, int server);

/* Undo what has hit a server, but for cuts and crashes. */
void mend_server(struct cluster *c, int server);

/* End the test as "not applicable": what it needs cannot be arranged with this
 * Raft, which is not accused. step: a word or two; the rest is a sentence. */
_Noreturn void end_not_applicable(struct cluster *c, const char *step,
                                  const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* The result of raft_get_state(); {false, 0} if the server is down. */
struct raft_state state_of(struct cluster *c, int server);

static inline bool is_in(unsigned servers, int server)
{
    return (servers & SERVER(server)) != 0;
}

/* The set of all of them. */
static inline unsigned all_servers(const struct cluster *c)
{
    return SERVER(server_count(c)) - 1;
}

/* Give up elections after 4 s from now on, in place of 20, and look at them
 * less often: for a search, most of whose elections cannot be won. */
void hurry_elections(void);

/* Whether the first messages of a new leader are delivered. */
enum first_messages { DELIVERED, LOST };

/* Make `server` leader of a term at least as high as that of every voter, by
 * the votes of these voters alone: only its clock runs, it is connected to the
 * voters only, and their replies arrive one by one. LOST: nothing that it sends
 * as leader arrives, and it stays disconnected. DELIVERED: the flows between it
 * and the voters are open afterwards. Its clock keeps running.
 * Messages that were held before stay held, whoever sent them. Waits up to 20
 * s; false if it has not won by then. */
bool elect_server(struct cluster *c, int server, unsigned voters,
                  enum first_messages first);

/* Make `server` a candidate in a term that is new and not below that of any
 * other. It asks these voters, whose answers are held; what it asks the servers
 * in `later` is held itself. Both stay held. Only its clock runs. False: within
 * 20 s it did not come to that. */
bool stand_for_election(struct cluster *c, int server, unsigned voters,
                        unsigned later);

#endif
