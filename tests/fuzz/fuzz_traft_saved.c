/* fuzz_traft_saved.c - libFuzzer target: a node of traft starts from arbitrary
 * bytes. Layer: tests. If the decoder accepts them, the node campaigns with two
 * empty ones, takes a command and makes a snapshot. What it has saved by then
 * can be read again. Built by make fuzz. */
#include "base/assert.h"
#include "traft/traft.h"
#include "traft/wire.h"

enum { NODES = 3, ROUNDS = 12 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Only the first node saves. */
static void exchange(struct tr_node **nodes, struct tr_saved *saved,
                     int64_t now)
{
    for (int i = 0; i < NODES; i++) {
        struct tr_effects todo = tr_node_take(nodes[i]);
        if (i == 0 && todo.change) {
            tr_saved_write(saved, todo.change);
        }
        for (size_t k = 0; k < todo.messages.count; k++) {
            const struct tr_message *m = &todo.messages.at[k];
            if (m->to >= 1 && m->to <= NODES) {
                (void)tr_node_step(nodes[m->to - 1], now, m);
            }
        }
        tr_effects_release(&todo);
    }
}

static void compact(struct tr_node *node, struct tr_saved *saved)
{
    struct tr_effects todo = tr_node_take(node);
    if (todo.change) {
        tr_saved_write(saved, todo.change);
    }
    tr_effects_release(&todo);
    tr_node_compact(node, bytes_copy(bytes_of_text("state")), 1);
}

static void run_from(struct tr_saved *saved, bool ordered)
{
    struct tr_cluster cluster = tr_cluster_of((int64_t[]){1, 2, 3}, NODES);
    struct tr_request request = {.command = {.kind = TR_NUMBER}};
    struct tr_node *nodes[NODES];
    int64_t now = 10000 * TR_MS;
    for (int i = 0; i < NODES; i++) {
        struct tr_config config = {.id = i + 1,
                                   .cluster = &cluster,
                                   .rules = &tr_map_rules,
                                   .ordered = ordered,
                                   .batch = 500};
        nodes[i] = tr_node_new(&config, i == 0 ? saved : NULL, 0);
    }

    tr_node_tick(nodes[0], now);
    for (int round = 0; round < ROUNDS; round++) {
        if (round == ROUNDS / 2) {
            (void)tr_node_propose(nodes[0], now, &request, 1);
            compact(nodes[0], saved);
        }
        exchange(nodes, saved, now += 50 * TR_MS);
    }

    for (int i = 0; i < NODES; i++) {
        tr_node_free(nodes[i]);
    }
    tr_cluster_release(&cluster);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct tr_saved saved;
    if (!tr_wire_decode_saved(bytes_of(data, size), &saved)) {
        return 0;
    }

    run_from(&saved, size % 4 == 0);
    struct bytes bytes = tr_wire_encode_saved(&saved, 1);
    tr_saved_release(&saved);
    bool is_read = tr_wire_decode_saved(bytes, &saved);
    LAB_ASSERT(is_read);

    tr_saved_release(&saved);
    bytes_free(&bytes);
    return 0;
}
