/* stale.h - releases late messages at the moments when they may do harm.
 * Layer: tester/cluster/harness, for message_faults.c. Nothing here waits, or
 * reads the content of a message. */
#ifndef TESTER_CLUSTER_HARNESS_STALE_H
#define TESTER_CLUSTER_HARNESS_STALE_H

#include "labrpc/flow.h"
#include "tester/cluster/harness/test_thread.h"

enum stale_event {
    STALE_OTHER_CALL,  /* a request between the same two hosts */
    STALE_SAME_CALL,   /* likewise, with the same caller and method */
    STALE_RESTART,     /* of one of the two */
    STALE_CLIENT_CALL, /* to one of the two */
    STALE_EVENTS
};

/* In a decider that keeps a message for `most`: once it is `least` late, let it
 * arrive just after an event of a random kind. It is "struck" number `told`. */
void stale_keep(struct cluster *stream, const struct flow_message *message,
                sim_ns least, sim_ns most, size_t told);

/* Report a message in a decider, or another event on a fiber of the tester. */
void stale_see_message(const struct flow_message *message);
void stale_see(enum stale_event event, int server);

/* On such a fiber: let all arrive soon. Returns when the last one will, or 0.
 */
sim_ns stale_release_all(void);

#endif
