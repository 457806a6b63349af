/* gossip.c - your broadcast service. README.md has the tasks. */
#include <unistd.h>

#include "labs/gossip/gossip.h"
#include "raftapi/lab_helpers.h"

/* Your code here (broadcast): the messages between servers. Declare each as in
 *     SERVER_RPC(gossip, Push, rumours, nothing);
 * which gives you call_Push(). Write on_Push(), and add &rpc_Push here. */
SERVER_RPCS(gossip, &rpc_Broadcast, &rpc_Read);

struct gossip {
    struct server_config config;
    struct thread_group threads; /* for LAB_THREAD_START() */
    pthread_mutex_t mu;          /* guards what follows */
    /* Your code here (broadcast). */
};

struct gossip *gossip_make(const struct server_config *config)
{
    struct gossip *g = LAB_NEW(struct gossip);
    g->config = *config;
    pthread_mutex_init(&g->mu, NULL);
    group_init(&g->threads, g, &g->mu);
    /* Your code here (broadcast): load the saved state, and start threads. */
    return g;
}

void on_Broadcast(struct gossip *g, const struct rumour *rumour,
                  struct nothing *reply)
{
    (void)reply;

    (void)g, (void)rumour; /* Your code here (broadcast). */
}

void on_Read(struct gossip *g, const struct nothing *args,
             struct rumours *reply)
{
    (void)args;

    (void)g, (void)reply; /* Your code here (broadcast). */
}
