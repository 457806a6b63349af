/* lab_peers.c - messages to the other servers wait for their calls.
 * Layer: hosts. */
#include <stdlib.h>

#include "hosts/lab_core.h"

void peers_init(struct raft *rf, struct labrpc_end *const *ends)
{
    rf->peers = lab_xcalloc((size_t)rf->count, sizeof(*rf->peers));
    for (int i = 0; i < rf->count; i++) {
        rf->peers[i].rf = rf;
        rf->peers[i].id = i;
        rf->peers[i].end = ends[i];
        rf->peers[i].link = (struct link){
            .crew = &rf->crew, .call = rf->call, .peer = &rf->peers[i]};
        if (queued_writes) {
            rf->peers[i].link.lingers = true;
            crew_cond_init(&rf->peers[i].link.wanted);
        }
    }
}

void peers_release(struct raft *rf)
{
    for (int i = 0; i < rf->count; i++) {
        rc_messages_release(&rf->peers[i].queue);
        if (queued_writes) {
            pthread_cond_destroy(&rf->peers[i].link.wanted);
        }
    }
    free(rf->peers);
}

void peers_queue(struct raft *rf, struct rc_message m)
{
    LAB_ASSERT(m.to >= 1);
    LAB_ASSERT(m.to <= (uint64_t)rf->count);
    struct peer_link *peer = &rf->peers[m.to - 1];
    peer->link.waits |= !queued_writes || !queued_writes->may_hold(rf, &m);
    rc_messages_append(&peer->queue, &m);
}

void peers_release_held(struct raft *rf)
{
    for (int i = 0; i < rf->count; i++) {
        rf->peers[i].link.waits |= rf->peers[i].queue.count > 0;
    }
}

void peers_start_calls(struct raft *rf)
{
    for (int i = 0; i < rf->count; i++) {
        link_start(&rf->peers[i].link);
    }
}
