/* made_types.c - a "Raft" that only chatters, in a record type that its
 * constructor makes, as that of the host kit does.
 * Layer: tests. */
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

#include "raftapi/raftapi.h"

RECORD(ping, U64(number));

struct raft {
    struct raft_config config;
};

static struct record_type made;
static struct labrpc_method method;
const struct labrpc_method *table[2] __asm__("raft_rpcs");

static void on_ping(void *rf, const void *args, void *reply)
{
}

__attribute__((constructor)) static void make_types(void)
{
    made = record_ping;
    method = (struct labrpc_method){"Ping", &made, &record_ping, on_ping};
    table[0] = &method;
}

static void *chatter(void *argument)
{
    const struct raft_config *config = argument;
    for (int i = 0;; i = (i + 1) % config->count) {
        struct ping args = {1}, reply = {0};
        if (i != config->me) {
            (void)labrpc_call(config->peers[i], "Raft.Ping", &made, &args,
                              &record_ping, &reply);
        }
        usleep(5000);
    }
    return NULL;
}

struct raft *raft_make(const struct raft_config *config)
{
    struct raft *rf = lab_xmalloc(sizeof(*rf));
    rf->config = *config;
    for (int i = 0; i < 3; i++) {
        pthread_t thread;
        pthread_create(&thread, NULL, chatter, &rf->config);
    }
    return rf;
}

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    return (struct raft_start){.is_leader = false};
}

struct raft_state raft_get_state(struct raft *rf)
{
    return (struct raft_state){.is_leader = false};
}

void raft_snapshot(struct raft *rf, uint64_t index, struct bytes snapshot)
{
}

void raft_kill(struct raft *rf)
{
}
