/* abd.c - a register with many writers, in two rounds of majorities. */
#include <pthread.h>
#include <unistd.h>

#include "labs/abd/abd.h"

RECORD(stamped, U64(time) U64(writer) U64(value));
SERVER_RPC(abd, Merge, stamped, stamped);

struct abd {
    struct server_config config;
    pthread_mutex_t mu;
    struct stamped newest;
};

SERVER_RPCS(abd, &rpc_Write, &rpc_Read, &rpc_Merge);

struct abd *abd_make(const struct server_config *config)
{
    struct abd *server = lab_xcalloc(1, sizeof(*server));
    server->config = *config;
    pthread_mutex_init(&server->mu, NULL);
    struct bytes saved = persister_state(config->persister);
    LAB_ASSERT(UNPACK(stamped, saved, &server->newest) == LAB_OK);
    bytes_free(&saved);
    return server;
}

static bool is_newer(const struct stamped *a, const struct stamped *b)
{
    return a->time != b->time ? a->time > b->time : a->writer > b->writer;
}

void on_Merge(struct abd *server, const struct stamped *offer,
              struct stamped *reply)
{
    pthread_mutex_lock(&server->mu);
    if (is_newer(offer, &server->newest)) {
        server->newest = *offer;
        struct bytes saved = PACK(stamped, offer);
        persister_save_state(server->config.persister, saved);
        bytes_free(&saved);
    }
    *reply = server->newest;
    pthread_mutex_unlock(&server->mu);
    (void)call_Stored(server->config.tester, &(struct number){reply->value},
                      &(struct nothing){0});
}

/* Offer a value to a majority, and return the newest that it knows. */
static struct stamped ask_majority(struct abd *server, struct stamped offer)
{
    int count = server->config.count, me = server->config.me;
    struct stamped best = {0};
    on_Merge(server, &offer, &best);
    unsigned heard = 1U << me;
    for (int peer = me; __builtin_popcount(heard) <= count / 2;
         peer = (peer + 1) % count) {
        struct stamped answer = {0};
        if (heard & 1U << peer) {
            usleep(10000);
        } else if (call_Merge(server->config.peers[peer], &offer, &answer)) {
            heard |= 1U << peer;
            best = is_newer(&answer, &best) ? answer : best;
        }
    }
    return best;
}

void on_Write(struct abd *server, const struct number *args,
              struct nothing *reply)
{
    (void)reply;
    struct stamped last = ask_majority(server, (struct stamped){0});
    ask_majority(server, (struct stamped){last.time + 1, server->config.id,
                                          args->value});
}

void on_Read(struct abd *server, const struct nothing *args,
             struct number *reply)
{
    (void)args;
    struct stamped last = ask_majority(server, (struct stamped){0});
    LAB_ASSERT(last.value != 0);
    reply->value = last.value;
}
