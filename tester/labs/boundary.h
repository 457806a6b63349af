/* boundary.h - stops a protocol between groups at any of its phases.
 * Layer: tester/labs. Needs control of messages (flows.h).
 *
 * The tests know no message of a solution, only who calls whom. A boundary is
 * such a set of wires. Its phases are counted by replies: in phase 2n - 1 the
 * nth reply is under way, and in phase 2n its receiver has acted on it and the
 * next request is under way. What is under way stays so until
 * boundary_release(). Requests to groups are kept, to be delivered again. */
#ifndef TESTER_LABS_BOUNDARY_H
#define TESTER_LABS_BOUNDARY_H

#include "tester/cluster/harness/clients/clients.h"

enum { WIRES_MAX = 18, HELD_MAX = 64 };

struct boundary {
    struct wire {
        int caller, callee; /* hosts, as in a flow_message */
    } wires[WIRES_MAX];
    int count;
    uint64_t held[HELD_MAX]; /* the numbers of the messages under way */
    int held_count;
};

/* The calls between two groups, in both directions; those of a client that is
 * controlled, to all servers. */
struct boundary boundary_of_groups(struct cluster *c, int one, int other);
struct boundary boundary_of_client(struct cluster *c, struct client *client);

/* Let nothing new cross it; let everything. What is under way stays so. */
void boundary_close(struct cluster *c, const struct boundary *b);
void boundary_open(struct cluster *c, const struct boundary *b);

/* Let the protocol run up to a phase, from 1, and close the boundary. Only
 * replies between speakers count, and a client is always one. Name the leaders,
 * because the number of refusals by followers varies from run to run; other
 * members of groups are not reached. False: the protocol has fallen silent
 * before that phase, or *over has become true. over may be NULL. */
bool boundary_stop(struct cluster *c, struct boundary *b, unsigned speakers,
                   int phase, const bool *over);

/* The phase to try next. It skips some at random if a protocol is very long. */
int next_phase(struct cluster *c, int phase);

/* Open it, let the messages under way arrive, and wait for their effect. */
void boundary_release(struct cluster *c, struct boundary *b);

/* Deliver the latest requests that have crossed any boundary again, and wait
 * for their effect. Those that these boundaries hold stay under way. */
void repeat_requests(struct cluster *c, const struct boundary *all, int count);

#endif
