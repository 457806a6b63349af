/* elections.h - elections by script.
 * Layer: tester/cluster/scenario/steered; includes tester/cluster/harness. Call
 * it on fibers of the tester, after take_control().
 *
 * The functions wait as long as the contract allows for each round, and fail
 * the run if the server starts no election at all (R5). Messages that were held
 * before stay held, whoever sent them. */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_ELECTIONS_H
#define TESTER_CLUSTER_SCENARIO_STEERED_ELECTIONS_H

#include "tester/cluster/scenario/steered/steer.h"

/* Whether the first messages of a new leader are delivered. */
enum first_messages { DELIVERED, LOST };

/* Make `server` leader of a term at least as high as that of every voter, by
 * the votes of these voters alone. Its clock runs, and keeps running; theirs
 * run only if it loses, until they are loyal to no leader any more. LOST:
 * nothing that it sends as leader arrives, and it stays disconnected.
 * DELIVERED: the flows between it and the voters are open afterwards. False: it
 * loses even then. */
bool elect_server(struct cluster *c, int server, unsigned voters,
                  enum first_messages first);

/* The same with DELIVERED, but a server that starts no election only loses. */
bool elect_if_willing(struct cluster *c, int server, unsigned voters);

/* Make `server` a candidate in a term that is new and not below that of any
 * other. It asks these voters, whose answers are held; what it asks the servers
 * in `later` is held itself. Both stay held, and its clock stops. The others
 * grant it pre-votes if it needs them. False: it did not come to that. */
bool stand_for_election(struct cluster *c, int server, unsigned voters,
                        unsigned later);

#endif
