/* node.c - a single thread-safe node elects itself, and logs that.
 * Layer: tests. */
#include <assert.h>

#include "hosts/core_stderr.h"
#include "hosts/locked_storage.h"
#include "hosts/node.h"

int main(void)
{
    const char *wrong;
    struct locked_storage *storage = locked_storage_new();
    struct rc_config config = {.id = 1,
                               .election_tick = 10,
                               .heartbeat_tick = 1,
                               .storage = locked_storage_interface(storage),
                               .max_inflight_msgs = 256,
                               .logger = core_stderr_logger(false)};
    struct node *node =
        node_start(&config, &(struct rc_peer){.id = 1}, 1, &wrong);
    assert(node);
    for (int i = 0; i < 100; i++) {
        struct rc_ready ready = {.has_soft_state = false};
        node_tick(node);
        if (node_ready(node, &ready, 0) == RC_OK) {
            locked_storage_write(storage, &ready);
            rc_ready_release(&ready);
            node_advance(node);
        }
    }
    node_stop(node);
    node_free(node);
    locked_storage_free(storage);
    return 0;
}
