/* node.c - a server that recovers after 800 ms. It is both C and C++. */
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

#include "node.h"

#ifndef BUG
#define BUG 0
#endif

struct node {
    struct server_config config;
    struct life life;
};

/* Nobody sends this. */
SERVER_RPC(node, Unsent, nothing, nothing);
SERVER_RPCS(node, &rpc_Unsent);

void on_Unsent(struct node *node, const struct nothing *args,
               struct nothing *reply)
{
    (void)node;
    *reply = *args;
}

static void *recover(void *argument)
{
    struct node *node = (struct node *)argument;
    struct nothing reply = {false};

    persister_save_state(node->config.persister, bytes_of_text("saved"));
    (void)call_Started(node->config.tester, &node->life, &reply);
    usleep(800000);
    (void)call_Recovered(node->config.tester, &node->life, &reply);
    return NULL;
}

struct node *node_make(const struct server_config *config)
{
    struct node *node = (struct node *)calloc(1, sizeof(*node));
    node->config = *config;
    node->life.id = config->id;
    node->life.has_disk = persister_state_bytes(config->persister) > 0;
    node->life.is_fragile = BUG == 1;

    pthread_t thread;
    if (pthread_create(&thread, NULL, recover, node) != 0) {
        abort();
    }
    return node;
}
