/* member.c - configurations: which is in force, and how a leader changes it.
 * Layer: traft. traft/README.md, "Configurations". */
#include <stdlib.h>

#include "traft/core.h"

/* A configuration travels with a full batch in the last part of a snapshot. */
enum { CONFIG_BYTES_MAX = 512 << 10 };

/* ---- What is known of others ---------------------------------------------*/

static void free_peer(struct peer *peer)
{
    if (peer) {
        tr_records_release(&peer->found);
        tb_release(&peer->accepted);
        tb_release(&peer->committed);
        free(peer);
    }
}

void core_forget_peers(struct tr_node *node)
{
    for (size_t i = 0; i < node->peer_count; i++) {
        free_peer(node->peers[i]);
    }
    free(node->peers);
    node->peers = NULL;
    node->peer_count = 0;
}

struct peer *core_peer(const struct tr_node *node, int64_t id)
{
    for (size_t i = 0; i < node->peer_count; i++) {
        if (node->peers[i]->id == id) {
            return node->peers[i];
        }
    }
    return NULL;
}

/* Return what is known of a member, and leave NULL in its place; if nothing is,
 * a new peer. */
static struct peer *keep_peer(struct tr_node *node, int64_t id)
{
    for (size_t i = 0; i < node->peer_count; i++) {
        struct peer *peer = node->peers[i];
        if (peer && peer->id == id) {
            node->peers[i] = NULL;
            return peer;
        }
    }
    struct peer *peer = lab_xcalloc(1, sizeof *peer);
    peer->id = id;
    peer->next = node->sync_end;
    peer->acked = peer->sync_sent = -1;
    return peer;
}

static void list_peers(struct tr_node *node)
{
    const struct tr_cluster *cluster = node->cluster;
    struct peer **peers = lab_xcalloc(cluster->member_count, sizeof peers[0]);
    size_t count = 0;
    for (size_t i = 0; i < cluster->member_count; i++) {
        int64_t id = cluster->members[i].id;
        if (id != node->config.id) {
            peers[count] = keep_peer(node, id);
            peers[count++]->bit = tr_cluster_bit(cluster, id);
        }
    }
    core_forget_peers(node);
    node->peers = peers;
    node->peer_count = count;
}

/* ---- Which one is in force -----------------------------------------------*/

/* Return the configuration that is number `back` from the newest; its slot, -1
 * for the first. Of those in the snapshot only the newest is known. */
static const struct tr_cluster *find_config(const struct tr_node *node,
                                            size_t back, int64_t *slot)
{
    const struct log *log = &node->log;
    const struct tr_record *r = NULL;
    if (back < log->config_count) {
        int64_t at = log->configs[log->config_count - 1 - back];
        r = log_slot(log, at)->record;
    } else if (node->snapshot) {
        r = node->snapshot->config;
    }
    *slot = r ? r->slot : -1;
    return r ? &r->command.cluster : &node->first_cluster;
}

void core_use_config(struct tr_node *node)
{
    int64_t slot;
    const struct tr_cluster *cluster = find_config(node, 0, &slot);
    if (cluster != node->cluster) {
        node->cluster = cluster;
        node->config_slot = slot;
        node->own_bit = tr_cluster_bit(cluster, node->config.id);
        node->voters = tr_cluster_voters(cluster);
        node->has_majorities = tr_cluster_has_majorities(cluster);
        list_peers(node);
    }
}

bool core_config_is_committed(const struct tr_node *node)
{
    return node->config_slot < 0 ||
           tb_has(&node->log.committed, node->config_slot);
}

static bool decides_in(const struct tr_node *node,
                       const struct tr_cluster *cluster)
{
    return (tr_cluster_voters(cluster) &
            tr_cluster_bit(cluster, node->config.id)) != 0;
}

/* A node that alone has a configuration without itself has the newest log and
 * refuses to vote for anybody else: it must be able to win, to hand it on. */
bool core_is_voter(const struct tr_node *node)
{
    int64_t slot;
    return decides_in(node, node->cluster) ||
           (!core_config_is_committed(node) && RULE(FORMER) &&
            decides_in(node, find_config(node, 1, &slot)));
}

void core_retire(struct tr_node *node)
{
    if ((node->own_bit & node->voters) == 0 && core_config_is_committed(node)) {
        if (node->role == TR_LEADER) {
            node->beat = true;
            core_forward(node); /* so that the others know */
        }
        core_step_down(node);
        node->campaign_at = node->now + node->config.lease;
    }
}

/* It leads no more, or not for long: what it serves, it served before it knew
 * that this configuration is committed. A newer one might have it again. */
bool core_has_retired(const struct tr_node *node, int64_t leader,
                      int64_t config_end)
{
    return config_end > 0 && node->config_slot == config_end - 1 &&
           core_config_is_committed(node) &&
           (node->voters & tr_cluster_bit(node->cluster, leader)) == 0;
}

/* ---- Changing it ---------------------------------------------------------*/

enum tr_error tr_node_reconfigure(struct tr_node *node, int64_t now,
                                  const struct tr_cluster *cluster,
                                  uint64_t token, char reason[TR_REASON_SIZE])
{
    core_set_time(node, now);
    reason[0] = '\0';
    enum tr_error error = core_may_append(node);
    if (error) {
        return error;
    }
    /* Two leaders could otherwise each have a successor of one configuration in
     * force, whose quorums miss each other. */
    core_check_established(node);
    if ((!node->established || !core_config_is_committed(node)) &&
        RULE(ESTABLISHED)) {
        return TR_NOT_READY;
    }
    if (!tr_cluster_check(cluster, reason) ||
        (!tr_cluster_may_follow(node->cluster, cluster, reason) &&
         RULE(MEET))) {
        return TR_BAD_CONFIG;
    }
    struct tr_command command = {.kind = TR_CONFIG, .cluster = *cluster};
    if (command_bytes(&command) > CONFIG_BYTES_MAX) {
        return TR_TOO_LARGE;
    }
    int64_t slot = core_append(node, &command, 0, 0);
    core_use_config(node);
    core_ask(node, slot, token);
    core_count_all(node);
    return TR_OK;
}
