/* log_bound.h - the oracle for S4 and M4: a service keeps its saved log small.
 * Layer: tester/cluster/harness, internal. Why no correct service breaks the
 * rule: tester/cluster/oracle/README.md, "The size of the log".
 *
 * These run as framework code on threads of servers, and never wait. They do
 * nothing on real threads. */
#ifndef TESTER_CLUSTER_HARNESS_LOG_BOUND_H
#define TESTER_CLUSTER_HARNESS_LOG_BOUND_H

#include "raftapi/raftapi.h"
#include "sim/sim.h"

struct server;

/* A service that goes on for so long above its bound fails. */
enum { LOG_OVERDUE_S = 20 };

/* What is known of one server. */
struct log_bound {
    uint64_t saved_bytes; /* of Raft state, at its last save */

    /* Since the last sign that its log is being trimmed: */
    uint64_t taken_bytes; /* of commands */
    sim_ns taken_at;      /* of the last one, if it was over the bound then */
    sim_ns overdue_ns;
};

/* The server starts, or its service calls raft_snapshot(). */
void log_bound_restart(struct server *server);

/* A save has become durable. */
void log_bound_saved(struct server *server);

/* The service has taken this from its apply channel. It may fail the run. */
void log_bound_taken(struct server *server, const struct apply_msg *msg);

#endif
