/* relay.c - see relay.h. */
#include <pthread.h>
#include <unistd.h>

#include "../relay.h"

struct relay {
    struct server_config config;
    pthread_mutex_t mu;
};

SERVER_RPC(relay, Take, errand, errand);
SERVER_RPCS(relay, &rpc_Run, &rpc_Take);

struct relay *relay_make(const struct server_config *config)
{
    struct relay *relay = LAB_NEW(struct relay);
    relay->config = *config;
    pthread_mutex_init(&relay->mu, NULL);
    return relay;
}

void on_Run(struct relay *relay, const struct errand *args,
            struct errand *reply)
{
    if (args->own_ms > 0) {
        usleep(1000 * args->own_ms);
    }
    if (args->tester_ms > 0) {
        (void)call_Wait(relay->config.tester, args, reply);
    }
    for (int i = 0; i < args->locks; i++) {
        pthread_mutex_lock(&relay->mu);
        pthread_mutex_unlock(&relay->mu);
    }
    if (args->text.size > 0) {
        (void)call_Take(relay->config.peers[1], args, reply);
    }
}

/* The reply has two bytes. */
void on_Take(struct relay *relay, const struct errand *args,
             struct errand *reply)
{
    (void)relay, (void)args;
    reply->locks = 1;
}
