/* shares_reply.c - a handler whose reply points into the server's own state.
 * Layer: tests. The first reply frees that state, and the second uses it. */
#include <pthread.h>

#include "raftapi/raftapi.h"

RECORD(message, BYTES(value));
RPC(Read, message, message);
RPCS(&rpc_Read);

struct raft {
    struct labrpc_end *peer;
    struct bytes value;
};

void on_Read(struct raft *rf, const struct message *args, struct message *reply)
{
    (void)args;
    reply->value = rf->value;
}

static void *read_forever(void *argument)
{
    struct raft *rf = argument;
    for (;;) {
        struct message args = {0}, reply = {0};
        if (call_Read(rf->peer, &args, &reply)) {
            FREE(message, &reply);
        }
    }
    return NULL;
}

struct raft *raft_make(const struct raft_config *config)
{
    struct raft *rf = lab_xmalloc(sizeof(*rf));
    rf->peer = config->peers[(config->me + 1) % config->count];
    rf->value = bytes_copy(bytes_of_text("value"));
    pthread_t thread;
    int err = pthread_create(&thread, NULL, read_forever, rf);
    LAB_ASSERT(err == 0);
    return rf;
}

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    (void)rf, (void)command;
    return (struct raft_start){.is_leader = false};
}

struct raft_state raft_get_state(struct raft *rf)
{
    (void)rf;
    return (struct raft_state){.is_leader = false};
}

void raft_snapshot(struct raft *rf, uint64_t index, struct bytes snapshot)
{
    (void)rf, (void)index, (void)snapshot;
}

void raft_kill(struct raft *rf)
{
    (void)rf;
}
