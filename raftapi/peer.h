/* peer.h - connects one server to a network, a persister and an apply channel.
 * Layer: raftapi; includes base, sim, labrpc and persister. For harnesses, on
 * threads of the tester. Nothing here waits.
 *
 *     lab_peer_init(&peer, net, node, count);
 *     lab_peer_new_ends(&peer, life);            each life begins here
 *     lab_peer_boot(&peer);
 *     ... raft_make() on the node, with lab_peer_config(&peer) ...
 *     lab_peer_listen(&peer, &(struct lab_service){"Raft", rf, raft_rpcs}, 1);
 *     lab_peer_reach(&peer, other, true);
 *     lab_peer_crash(&peer);                     and ends here
 *     lab_peer_release(&peer);
 *
 * A peer's number is that of its node. The tests of the labs and the cluster of
 * embed/cluster.h are both wired in this way. */
#ifndef RAFTAPI_PEER_H
#define RAFTAPI_PEER_H

#include "labrpc/network.h"
#include "persister/store.h"
#include "raftapi/channel.h"

#ifdef __cplusplus
extern "C" {
#endif

enum { LAB_PEER_NAME_BYTES = 24 };

struct lab_peer {
    struct labrpc_network *net;     /* borrowed */
    struct sim_node *node;          /* borrowed */
    int count;                      /* of all peers */
    char name[LAB_PEER_NAME_BYTES]; /* on the network */
    struct persister *persister;    /* what it has saved; never NULL */

    /* To all peers, in its present or last life. Before the first, all NULL. */
    struct labrpc_end **ends;
    char (*end_names)[LAB_PEER_NAME_BYTES];

    /* Of its present or last life. The caller frees each life's channel, since
     * only it knows when the taker has seen the end. */
    struct apply_channel *apply;
    struct labrpc_server *rpc; /* NULL: it does not listen */
};

/* The node must be down. Release the peer once it has crashed or the run is
 * over, and before its network and its node. */
void lab_peer_init(struct lab_peer *peer, struct labrpc_network *net,
                   struct sim_node *node, int count);
void lab_peer_release(struct lab_peer *peer);

/* Replace its ends, so that no message of an earlier life is taken for one of
 * this life. The new ones are disabled. Each life needs another number. */
void lab_peer_new_ends(struct lab_peer *peer, uint64_t life);

/* Enable or disable its calls to another peer. No effect before it has ends. */
void lab_peer_reach(const struct lab_peer *peer, int to, bool yes);

/* Boot its node, and give it a new apply channel. */
void lab_peer_boot(struct lab_peer *peer);

/* The argument of raft_make(), which must run on the node: sim_node_call(). */
struct raft_config lab_peer_config(const struct lab_peer *peer);

/* As in labrpc_server_add(). All members are borrowed for this life. */
struct lab_service {
    const char *name;
    void *receiver;
    const struct labrpc_method *const *methods;
};

/* Let requests reach these services. Their handlers may run from now on. */
void lab_peer_listen(struct lab_peer *peer, const struct lab_service *services,
                     size_t count);

/* Stop its threads where they are, and close its channel. It keeps what it has
 * saved. In simulated runs only. */
void lab_peer_crash(struct lab_peer *peer);

/* For a server that is to be killed: let no request reach it, close its
 * channel, and keep a copy of what it has saved so far. Returns the persister
 * that its threads still use; free that when they have ended. */
struct persister *lab_peer_detach(struct lab_peer *peer);

/* The Raft that a service has made on this server, whose handlers belong into
 * lab_peer_listen(). NULL: there is none. Only the library raftlab-kvraft has
 * this function, and its flags make the linker report each raft_make(). */
struct raft *lab_peer_raft(int server);

#ifdef __cplusplus
}
#endif

#endif
