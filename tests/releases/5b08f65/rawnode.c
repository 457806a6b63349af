/* rawnode.c - the first program in that release's manual, unchanged.
 * Layer: tests. */
#include <stdio.h>

#include "raftcore/memory_storage.h"
#include "raftcore/rawnode.h"

static void apply(struct rawnode *node, const struct entry *entry)
{
    struct bytes data = payload_bytes(entry->data);
    struct conf_change cc;
    if (entry->type == ENTRY_NORMAL) {
        printf("%d: %.*s\n", (int)entry->index, (int)data.size, data.data);
    } else if (conf_change_decode(entry, &cc) == CORE_OK) {
        struct conf_state members = rawnode_apply_conf_change(node, &cc);
        conf_state_release(&members);
        conf_change_release(&cc);
    }
}

int main(void)
{
    const char *wrong;
    struct ready ready = {.has_soft_state = false};
    struct memory_storage *storage = memory_storage_new();
    struct core_config config = {
        .id = 1,
        .election_tick = 10,
        .heartbeat_tick = 1,
        .storage = memory_storage_face(storage),
        .max_size_per_msg = 1 << 20,
        .max_inflight_msgs = 256,
    };
    struct rawnode *node = rawnode_new(&config, &wrong);
    if (!node) {
        fprintf(stderr, "%s\n", wrong);
        return 1;
    }
    rawnode_bootstrap(node, &(struct peer){.id = 1}, 1);
    for (int i = 0; i < 100; i++) {
        rawnode_tick(node); /* at even times */
        if (i == 50) {
            rawnode_propose(node, bytes_of_text("hello"));
        }
        while (rawnode_has_ready(node)) {
            rawnode_ready(node, &ready);
            memory_storage_set_hard_state(storage, ready.hard_state);
            memory_storage_append(storage, &ready.entries);
            /* ready.messages: send them; here there is nobody. */
            for (size_t k = 0; k < ready.committed_entries.count; k++) {
                apply(node, &ready.committed_entries.at[k]);
            }
            rawnode_advance(node);
        }
    }
    core_ready_release(&ready);
    rawnode_free(node);
    memory_storage_free(storage);
    return 0;
}
