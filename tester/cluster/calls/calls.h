/* calls.h - what a test does to the cluster, as data: each step of
 * tester/cluster/harness/steps.def, with the function that does it.
 * Layer: tester/cluster/calls; includes the harness. Names and arguments are
 * those that listeners hear (tester/cluster/harness/observe.h). */
#ifndef TESTER_CLUSTER_TAPE_CALLS_H
#define TESTER_CLUSTER_TAPE_CALLS_H

#include "base/bytes.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/steps.h"

struct cluster;

enum { CALL_SERVERS = 32 };

/* One call. */
struct call {
    const struct step_type *kind;
    int server;              /* -1: none */
    int64_t args[STEP_ARGS]; /* in the order of the kind */
    struct bytes key, value; /* with a zero byte behind them; owned */
    sim_ns at;               /* on the tape */
    bool left_out;           /* script.h */
    struct record_type *args_type, *reply_type; /* set by a reader; or NULL */
};

/* What the calls of one run share; all zero at first. */
struct call_state {
    /* Called for "spawn": what the thread with this number does. */
    void (*thread)(struct cluster *c, int64_t number);
    struct client **clients; /* by number; NULL: not made yet */
    struct helper **helpers; /* threads of the test, by number */
    size_t client_count, helper_count;
    uint32_t ending;           /* a bit for each server that is shut down */
    int calling[CALL_SERVERS]; /* calls of each Raft that have not returned */
    int submitting;            /* likewise of rsm_submit(), at all servers */
    int configurations;
    bool is_served; /* the last configuration is known, and has all owners */
};

/* Make a call of an event of a cluster with so many servers; it owns copies of
 * what the event has. call->kind is NULL if the event is nothing that a test
 * does. False: it is, but none of these functions does it, and error says why
 * ("has a step 'set_flow', ..."). */
bool call_of_event(const struct event *event, int servers, struct call *call,
                   char *error, size_t size);

/* Do it, on a thread of the test, and wait as the test does. What cannot be
 * done is left out: a command for a server that has crashed. */
void call_make(struct cluster *c, struct call_state *state,
               const struct call *call);

/* The test ends: wait for its other threads, and crash what is shut down, as
 * the harness requires. */
void call_end(struct cluster *c, struct call_state *state);

void call_release(struct call *call);

#endif
