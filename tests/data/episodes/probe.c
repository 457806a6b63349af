/* probe.c - a server for the lab of course/new-lab, which stalls.c tests. Take
 * returns the ms for which its thread was held up while another one ran on. It
 * measures a save if its argument is true, and otherwise a gap between locks.
 */
#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

#include "labs/sample/sample.h"

enum { TICK_MS = 10 };

struct sample {
    struct persister *persister;
    pthread_mutex_t mu;
    atomic_uint ticks;
};

SERVER_RPCS(sample, &rpc_Take);

/* It takes no lock, so it never stalls. A pause stops it as well. */
static void *tick(void *argument)
{
    struct sample *server = argument;
    for (;;) {
        usleep(TICK_MS * 1000);
        server->ticks++;
    }
    return NULL;
}

struct sample *sample_make(const struct server_config *config)
{
    struct sample *server = lab_xcalloc(1, sizeof(*server));
    server->persister = config->persister;
    pthread_mutex_init(&server->mu, NULL);
    pthread_create(&(pthread_t){0}, NULL, tick, server);
    return server;
}

void on_Take(struct sample *server, const struct nothing *saves,
             struct ticket *reply)
{
    pthread_mutex_lock(&server->mu);
    unsigned before = server->ticks;
    pthread_mutex_unlock(&server->mu);

    pthread_mutex_lock(&server->mu);
    if (saves->unused) {
        before = server->ticks;
        persister_save_state(server->persister, bytes_of_text("state"));
    }
    reply->number = (server->ticks - before) * TICK_MS;
    pthread_mutex_unlock(&server->mu);
}
