/* node.c - elects a single thread-safe node, using that release's names.
 * Layer: tests. */
#include <assert.h>

/* The old names must leave a program's own members alone. */
static struct {
    int entries;
} seen;

#include "hosts/locked_storage.h"
#include "hosts/node.h"
#include "raftcore/change.h"
#include "raftcore/confchange.h"

static void handle(struct node *node, struct locked_storage *storage)
{
    struct ready ready = {.has_soft_state = false};
    if (node_ready(node, &ready, 0) != CORE_OK) {
        return;
    }
    locked_storage_write(storage, &ready);
    seen.entries += (int)ready.committed_entries.count;
    core_ready_release(&ready);
    node_advance(node);
}

int main(void)
{
    const char *wrong;
    struct locked_storage *storage = locked_storage_new();
    struct core_config config = {
        .id = 1,
        .election_tick = 10,
        .heartbeat_tick = 1,
        .storage = locked_storage_face(storage),
        .max_inflight_msgs = 256,
    };
    struct node *node = node_start(&config, &(struct peer){.id = 1}, 1, &wrong);
    assert(node);
    for (int i = 0; i < 100; i++) {
        node_tick(node);
        handle(node, storage);
    }
    assert(seen.entries == 2); /* the first member, and the leader's no-op */
    node_stop(node);
    node_free(node);
    locked_storage_free(storage);
    return 0;
}
