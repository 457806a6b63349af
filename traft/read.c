/* read.c - reads that are no records.
 * Layer: traft. traft/README.md, "Reads"; thesis §6.4. */
#include <string.h>

#include "traft/core.h"

/* Messages sent within one nanosecond have later times than it. */
#define STAMPS (TR_MS / 1000)

/* Can no other leader have answered anybody by now? Who accepted a message sent
 * at lease_from votes for nobody else for a lease; its clock may be fast. */
static bool has_lease(const struct tr_node *node)
{
    int64_t lease = node->config.lease;
    lease -= lease / 1000 * node->config.drift_permille + STAMPS;
    return node->lease_from >= 0 && node->now < node->lease_from + lease;
}

enum tr_error tr_node_read(struct tr_node *node, int64_t now, enum tr_read how,
                           uint64_t token)
{
    core_set_time(node, now);
    enum tr_error error = core_may_append(node);
    if (error && error != TR_BUSY) {
        return error;
    }
    core_check_established(node);
    if (how == TR_READ_LEASE && node->established && has_lease(node)) {
        core_answer(node, token, TR_DONE, -1);
        return TR_OK;
    }
    if (node->read_count == node->read_room) {
        node->read_room = node->read_room ? 2 * node->read_room : 8;
        node->reads =
            lab_xrealloc(node->reads, node->read_room * sizeof node->reads[0]);
    }
    /* The next message is later than this call. */
    int64_t after = node->stamp + 1 > now ? node->stamp + 1 : now;
    node->reads[node->read_count++] = (struct read){token, after};
    node->beat = true;
    return TR_OK;
}

/* Whoever had led before was deposed before a quorum answered this leader; and
 * what it had answered is applied here since the leadership is established. */
void core_answer_reads(struct tr_node *node)
{
    size_t ready = 0;
    bool alone = core_is_quorum(node, node->own_bit);
    while (node->established && ready < node->read_count &&
           (alone || node->reads[ready].after <= node->lease_from)) {
        core_answer(node, node->reads[ready++].token, TR_DONE, -1);
    }
    if (ready > 0) {
        node->read_count -= ready;
        memmove(node->reads, node->reads + ready,
                node->read_count * sizeof node->reads[0]);
    }
}

void core_drop_reads(struct tr_node *node)
{
    for (size_t i = 0; i < node->read_count; i++) {
        core_answer(node, node->reads[i].token, TR_UNKNOWN, -1);
    }
    node->read_count = 0;
}
