/* state.h - the inside of a cluster.
 * Layer: embed, internal. Only threads of the tester use it, which run one at a
 * time, and observers, which run inside the framework.
 *
 * A run may end anywhere, and its stacks are not unwound. So all memory hangs
 * from the cluster, which is freed after the run. */
#ifndef EMBED_STATE_H
#define EMBED_STATE_H

#include "embed/cluster.h"
#include "raftapi/peer.h"

struct received {
    struct received *prev, *next;
    struct apply_msg msg;
};

/* One life of a peer. The cluster keeps it, because its threads may outlast it.
 */
struct life {
    struct life *next;
    struct peer *peer;
    struct apply_channel *apply;
    struct persister *abandoned; /* after a kill, the one that it still uses */
    struct raft *raft;
    void *server; /* the service above that; NULL: none */
};

struct peer {
    struct raftlab_cluster *cluster;
    int index;
    enum { PEER_DOWN, PEER_STARTING, PEER_UP, PEER_STOPPING } state;
    struct sim_node *node;
    struct lab_peer wired;
    struct life *life; /* the present or last one, then all before it */
    uint64_t life_count;
    int open_calls; /* of your threads into its Raft */

    struct received *received; /* applied, but not yet taken */
    struct received *lent;     /* taken last */
    struct sim_queue receivers;
};

/* What runs above the Rafts. kv.c has the only one, so that a program without
 * clerks needs neither a service nor the checker. */
struct service {
    const char *rpc_name, *maker, *killer;
    const struct labrpc_method *const *methods;
    /* These two run on the peer's node. */
    void (*make)(struct life *life, const struct raft_config *config);
    void (*kill)(struct life *life);
    void (*after_body)(struct raftlab_cluster *cluster);
    void (*after_peers)(struct raftlab_cluster *cluster); /* have been killed */
    void (*release)(struct raftlab_cluster *cluster);     /* after the run */
};

struct task {
    struct task *next;
    raftlab_body body;
    void *argument;
};

struct raftlab_cluster {
    struct raftlab_options options;
    const struct service *service; /* NULL: the user is the service */
    struct sim_mutex mutex;        /* for sim_wait() */
    struct labrpc_network *net;
    struct oracle *oracle;
    struct peer peers[RAFTLAB_PEERS_MAX];
    uint64_t side; /* of the partition; 0: there is none */

    struct task *tasks;
    int running_tasks;
    struct sim_queue joiners;

    bool has_snapshots;    /* a peer may restart from one */
    struct clerks *clerks; /* kv.c; NULL: none was made */
    bool is_undecided;
};

/* The names have the library's prefix, because kv.c is another member of it. */

/* ---- run.c ---------------------------------------------------------------*/

struct raftlab_result raftlab_inner_run(const struct raftlab_options *options,
                                        const struct service *service,
                                        raftlab_body body, void *argument);

/* End the run or the process unless a public function may be called now. */
void raftlab_inner_enter(const struct raftlab_cluster *cluster,
                         const char *function);

/* The same, for a function that takes a peer. */
struct peer *raftlab_inner_peer(struct raftlab_cluster *cluster, int index,
                                const char *function);

/* Likewise unless these are bytes. */
void raftlab_inner_check_bytes(struct bytes bytes, const char *function);

/* The time at which a timeout ends, even if that is SIM_FOREVER. */
sim_ns raftlab_inner_deadline(sim_ns timeout);

/* A copy with a zero behind it, in the framework's heap. */
struct bytes raftlab_inner_copy(struct bytes bytes);

/* ---- lives.c -------------------------------------------------------------*/

/* Kill all peers at the end of the body. A Raft that does not end is no failure
 * there, unless its threads are real. */
void raftlab_inner_kill_all(struct raftlab_cluster *cluster);

/* After the run. */
void raftlab_inner_release_peer(struct peer *peer);

/* ---- network.c -----------------------------------------------------------*/

/* Enable the ends of a peer to those on its side, while it is up. */
void raftlab_inner_connect(const struct peer *peer);

bool raftlab_inner_share_side(const struct raftlab_cluster *cluster, int a,
                              int b);

#endif
