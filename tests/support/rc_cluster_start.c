/* rc_cluster_start.c - randomized clusters: every way to start a node.
 * Layer: tests. raftcore.h, "Starting and restarting". */
#include "raftcore/wire.h"
#include "tests/support/rc_cluster_state.h"

enum way {
    FROM_SNAPSHOT,
    FROM_FIRST_ENTRY,
    DURABLE_WITH_MEMBERS,
    DURABLE_WITHOUT_MEMBERS,
    WAYS
};

/* ---- What a crash leaves -------------------------------------------------*/

static void expect_read(enum rc_error error, struct rc_bytes *bytes)
{
    LAB_ASSERT(error == RC_OK);
    rc_bytes_free(bytes);
}

static void reload_entry(struct rc_storage from, uint64_t index,
                         struct rc_memory_storage *to)
{
    struct rc_entries one;
    struct rc_entry entry;
    (void)from.entries(from.self, index, index + 1, RC_NO_LIMIT, &one);
    struct rc_bytes bytes = rc_wire_encode_entry(one.at);
    expect_read(rc_wire_decode_entry(bytes, &entry), &bytes);

    rc_memory_storage_append(to, &(struct rc_entries){NULL, &entry, 1});
    rc_payload_drop(entry.data);
    rc_entries_release(&one);
}

/* Replace the storage by one that is built from its bytes. */
static void reload(struct member *member)
{
    struct rc_storage from = rc_memory_storage_interface(member->ms);
    struct rc_memory_storage *to = rc_memory_storage_new();
    struct rc_snapshot *snapshot;
    struct rc_hard_state hs;

    (void)from.snapshot(from.self, &snapshot);
    struct rc_bytes bytes = rc_wire_encode_snapshot(snapshot);
    rc_snapshot_drop(snapshot);
    expect_read(rc_wire_decode_snapshot(bytes, &snapshot), &bytes);
    (void)rc_memory_storage_apply_snapshot(to, snapshot);

    for (uint64_t i = snapshot->index + 1; i <= from.last_index(from.self);
         i++) {
        reload_entry(from, i, to);
    }

    bytes = rc_wire_encode_hard_state(cluster_written(member));
    expect_read(rc_wire_decode_hard_state(bytes, &hs), &bytes);
    rc_memory_storage_set_hard_state(to, hs);

    rc_snapshot_drop(snapshot);
    rc_memory_storage_free(member->ms);
    member->ms = to;
}

static void lose_unsynced_commit(const struct member *member)
{
    struct rc_hard_state hs = cluster_written(member);
    hs.commit = member->synced_commit;
    rc_memory_storage_set_hard_state(member->ms, hs);
}

void cluster_save_machine(struct member *member)
{
    rc_snapshot_drop(member->durable);
    member->durable = rc_snapshot_new();
    member->durable->index = member->applied;
    member->durable->data = cluster_snapshot_data(member);
    rc_conf_state_copy(&member->durable->conf_state, &member->conf_state);
}

/* ---- Starting ------------------------------------------------------------*/

/* Such a start must be refused if it would forget members, and only then. */
static void try_without_members(struct cluster *cluster, struct member *member,
                                const struct rc_snapshot *stored)
{
    const char *wrong;
    bool is_safe =
        rc_conf_state_equivalent(&stored->conf_state, &member->conf_state);

    member->node = rc_rawnode_new(&member->config, &wrong);
    cluster->result.refused += !member->node;
    if (is_safe != (member->node != NULL)) {
        cluster_broken(cluster, is_safe ? "a safe start is refused"
                                        : "a start forgets members");
    }
}

static void bootstrap(const struct cluster *cluster,
                      const struct member *member)
{
    struct rc_peer peers[MEMBERS_MAX];
    for (uint64_t i = 0; i < cluster->founders; i++) {
        peers[i] = (struct rc_peer){.id = i + 1};
    }
    enum rc_error error =
        rc_rawnode_bootstrap(member->node, peers, cluster->founders);
    LAB_ASSERT(error == RC_OK || error == RC_NOT_EMPTY);
}

void cluster_start(struct cluster *cluster, struct member *member)
{
    struct rc_storage ms = rc_memory_storage_interface(member->ms);
    struct rc_snapshot *stored;
    (void)ms.snapshot(ms.self, &stored);

    enum way way = (enum way)cluster_below(cluster, WAYS);
    bool resumes = way >= DURABLE_WITH_MEMBERS && member->durable &&
                   member->durable->index > stored->index;
    const struct rc_snapshot *from = resumes ? member->durable : stored;
    member->applied = member->given = from->index;
    member->chain = cluster_chain_of(from);
    rc_conf_state_copy(&member->conf_state, &from->conf_state);
    rc_conf_state_copy(&member->given_members, &from->conf_state);
    if (resumes) {
        cluster_sync_commit(member, from->index);
        cluster->result.resumed++;
    }

    member->config = cluster_draw_config(cluster);
    member->config.id = member->id;
    member->config.storage = ms;
    member->config.applied = way == FROM_FIRST_ENTRY ? 0 : from->index;
    member->advances_early =
        !member->config.async_storage_writes && cluster_chance(cluster, 30);
    member->pauses = cluster_chance(cluster, 20);

    const char *wrong;
    if (!resumes || (way == DURABLE_WITHOUT_MEMBERS && !cluster->rejects)) {
        try_without_members(cluster, member, stored);
    }
    if (!member->node) {
        member->node =
            rc_rawnode_resume(&member->config, &from->conf_state, &wrong);
    }
    if (!member->node) {
        LAB_BUG("a start with the members is refused: %s", wrong);
    }
    if (member->id <= cluster->founders) {
        bootstrap(cluster, member);
    }
    rc_snapshot_drop(stored);
}

void cluster_stop(struct member *member)
{
    rc_rawnode_free(member->node);
    member->node = NULL;
    member->duty = DUTY_NONE;
    rc_messages_clear(&member->append_work);
    rc_messages_clear(&member->apply_work);
    rc_messages_clear(&member->own);
    rc_ready_clear(&member->ready);
    rc_conf_state_release(&member->conf_state);
    rc_conf_state_release(&member->given_members);
}

void cluster_restart(struct cluster *cluster, struct member *member)
{
    if (cluster_chance(cluster, 50)) {
        cluster_save_machine(member);
    }
    cluster_stop(member);
    if (cluster_chance(cluster, 50)) {
        lose_unsynced_commit(member);
    }
    if (cluster_chance(cluster, 30)) {
        reload(member);
    }
    cluster_start(cluster, member);
    cluster_forget_reads(cluster, member);
}
