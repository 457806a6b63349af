/* state.h - what the library keeps beside the harness's own state.
 * Layer: embed, internal. Only threads of the tester use it, which run one at a
 * time. All waits and all changes of the cluster must be steps of the harness,
 * or a tape would not repeat them.
 *
 * A run may end anywhere, and its stacks are not unwound. So all memory hangs
 * from the cluster, which is freed after the run. */
#ifndef EMBED_STATE_H
#define EMBED_STATE_H

#include "embed/cluster.h"
#include "tester/cluster/harness/driven.h"
#include "tester/cluster/harness/test_thread.h"

#define POLL_PERIOD (10 * SIM_MS)

/* The body, or a thread of raftlab_spawn(). */
struct task {
    struct task *next;
    raftlab_body body;
    void *argument;
    struct helper *helper;
    uint64_t thread;   /* once it runs, */
    struct cluster *c; /* and so is this */
};

struct raftlab_cluster {
    struct raftlab_options options;
    struct lab *lab; /* NULL: the body has not begun */

    /* Sets of peers. */
    uint64_t side; /* of the partition; 0: there is none */
    uint64_t disconnected;
    uint64_t changing; /* one of the threads restarts or kills them */

    struct task body, *tasks;
    bool is_joining;
    struct raftlab_clerk *clerks;
};

/* Being static makes a pointer to it safe to examine after its run. */
extern struct raftlab_cluster embed_cluster;

/* ---- arguments.c: each check ends the run if it fails --------------------*/

/* May this public function be called now? Returns the harness's handle of the
 * current thread. Outside of a run, it ends the process. */
struct cluster *embed_enter(const struct raftlab_cluster *cluster,
                            const char *function);

/* The same, for a function that takes a peer. */
struct cluster *embed_enter_peer(const struct raftlab_cluster *cluster,
                                 int peer, const char *function);

void embed_check_bytes(struct bytes bytes, const char *function);

/* Cut a duration that would outlast the run, since its end could overflow. */
sim_ns embed_within_limit(sim_ns duration);

/* ---- threads.c -----------------------------------------------------------*/

void embed_run_task(struct cluster *c, void *argument);

/* ---- network.c -----------------------------------------------------------*/

/* Connect a peer that has restarted, as far as the program allows. */
void embed_reconnect(struct cluster *c, int peer);

bool embed_can_reach(int from, int to);

/* ---- kv.c ----------------------------------------------------------------*/

/* After the body, and after the run. */
void embed_end_clerks(struct cluster *c);
void embed_release_clerks(void);

#endif
