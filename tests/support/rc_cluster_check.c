/* rc_cluster_check.c - randomized clusters: the properties that must hold.
 * Layer: tests. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/random.h"
#include "raftcore/rawnode_state.h"
#include "tests/support/rc_cluster_state.h"

void cluster_broken(struct cluster *cluster, const char *what)
{
    static char text[256]; /* what may belong to a node */
    if (!cluster->result.broken) {
        snprintf(text, sizeof(text), "%s", what);
        cluster->result.broken = text;
    }
}

static void mix(struct cluster *cluster, uint64_t value)
{
    cluster->result.hash = random_mix(cluster->result.hash ^ value);
}

/* ---- Committed -----------------------------------------------------------*/

static struct fact *fact_of(struct cluster *cluster, uint64_t index)
{
    if (index >= cluster->committed_room) {
        uint64_t room = 2 * index + 16;
        cluster->committed = lab_xrealloc(cluster->committed,
                                          room * sizeof(*cluster->committed));
        memset(cluster->committed + cluster->committed_room, 0,
               (room - cluster->committed_room) * sizeof(*cluster->committed));
        cluster->committed_room = room;
    }
    return &cluster->committed[index];
}

/* in_term: of the node that says so; the entry was committed in it or before.
 */
static void note_committed(struct cluster *cluster, uint64_t index,
                           uint64_t term, uint64_t in_term)
{
    struct fact *fact = fact_of(cluster, index);
    if (fact->term == 0) {
        fact->term = term;
        mix(cluster, index << 32 ^ term);
    } else if (fact->term != term) {
        cluster_broken(cluster, "two entries are committed at one index");
    }
    if (index > cluster->top) {
        cluster->top = index;
        cluster->top_term = in_term;
    }
}

/* ---- State machines ------------------------------------------------------*/

static uint64_t chain(uint64_t before, const struct rc_entry *entry)
{
    struct rc_bytes bytes = rc_payload_bytes(entry->data);
    uint64_t hash = random_mix(before ^ entry->index << 20 ^ entry->term << 4 ^
                               (uint64_t)entry->type);
    for (size_t i = 0; i < bytes.size; i++) {
        hash = random_mix(hash ^ bytes.data[i]);
    }
    return hash;
}

static void compare_chain(struct cluster *cluster, uint64_t index,
                          uint64_t hash)
{
    struct fact *fact = fact_of(cluster, index);
    if (!fact->is_applied) {
        fact->is_applied = true;
        fact->chain = hash;
    } else if (fact->chain != hash) {
        cluster_broken(cluster, "two state machines differ");
    }
}

static void compare_members(struct cluster *cluster,
                            const struct member *member)
{
    const struct rc_conf_state *cs = &member->conf_state;
    const struct rc_ids *roles[] = {&cs->voters, &cs->voters_outgoing,
                                    &cs->learners, &cs->learners_next};
    uint64_t bits = cs->auto_leave;
    for (size_t role = 0; role < 4; role++) {
        for (size_t i = 0; i < roles[role]->count; i++) {
            bits |= UINT64_C(1) << (role * MEMBERS_MAX + roles[role]->at[i]);
        }
    }

    /* A node that was bootstrapped knows all founders from the start. */
    struct fact *fact = fact_of(cluster, member->applied);
    if (fact->members != 0 && fact->members != bits &&
        member->applied >= cluster->founders) {
        cluster_broken(cluster, "the members at an index differ");
    }
    fact->members = bits;
}

void cluster_applied(struct cluster *cluster, struct member *member,
                     const struct rc_entry *entry)
{
    if (entry->index != member->applied + 1) {
        cluster_broken(cluster, "an entry is left out");
    }
    member->applied = entry->index;
    member->chain = chain(member->chain, entry);
    compare_chain(cluster, entry->index, member->chain);
    compare_members(cluster, member);
}

struct rc_payload *cluster_snapshot_data(const struct member *member)
{
    return rc_payload_of(rc_bytes_of(&member->chain, sizeof(member->chain)));
}

uint64_t cluster_chain_of(const struct rc_snapshot *snapshot)
{
    uint64_t hash = 0;
    struct rc_bytes bytes = rc_payload_bytes(snapshot->data);
    if (bytes.size == sizeof(hash)) {
        memcpy(&hash, bytes.data, sizeof(hash));
    }
    return hash;
}

void cluster_restored(struct cluster *cluster, struct member *member,
                      const struct rc_snapshot *snapshot)
{
    /* The same if it was asked for: the state machine is replaced. */
    if (snapshot->index < member->applied) {
        cluster_broken(cluster, "a snapshot goes back");
    }
    member->applied = snapshot->index;
    member->chain = cluster_chain_of(snapshot);
    compare_chain(cluster, snapshot->index, member->chain);
    cluster->result.restored++;
}

/* ---- Leaders -------------------------------------------------------------*/

static uint64_t *leader_of(struct cluster *cluster, uint64_t term)
{
    if (term >= cluster->leaders_room) {
        uint64_t room = 2 * term + 16;
        cluster->leaders =
            lab_xrealloc(cluster->leaders, room * sizeof(*cluster->leaders));
        memset(cluster->leaders + cluster->leaders_room, 0,
               (room - cluster->leaders_room) * sizeof(*cluster->leaders));
        cluster->leaders_room = room;
    }
    return &cluster->leaders[term];
}

static void check_new_leader(struct cluster *cluster,
                             const struct member *member, uint64_t term)
{
    const struct raftlog *log = &member->node->core->log;
    uint64_t *leader = leader_of(cluster, term);
    uint64_t own_term;
    if (*leader == 0) {
        *leader = member->id;
        cluster->result.leaders++;
        mix(cluster, term << 8 ^ member->id);
    } else if (*leader != member->id) {
        cluster_broken(cluster, "a term has two leaders");
    }
    /* Late votes may still elect one of an earlier term. */
    if (cluster->top > 0 && term > cluster->top_term &&
        (raftlog_term(log, cluster->top, &own_term) != RC_OK ||
         own_term != fact_of(cluster, cluster->top)->term) &&
        raftlog_first_index(log) <= cluster->top) {
        cluster_broken(cluster, "a leader lacks what is committed");
    }
}

/* ---- Each node -----------------------------------------------------------*/

static void check_commit(struct cluster *cluster, struct member *member,
                         uint64_t commit)
{
    const struct raftlog *log = &member->node->core->log;
    uint64_t term;
    for (uint64_t index = member->commit + 1; index <= commit; index++) {
        if (raftlog_term(log, index, &term) == RC_OK) {
            note_committed(cluster, index, term, member->node->core->term);
        }
    }
    if (log->applied > log->applying || log->applying > log->committed ||
        log->committed > raftlog_last_index(log)) {
        cluster_broken(cluster, "applied <= applying <= committed <= last");
    }
}

/* ---- Limits --------------------------------------------------------------*/

/* Only a single entry may be larger than a limit, or nothing would move. */
static bool is_within(const struct rc_entries *entries, uint64_t max)
{
    return entries->count <= 1 ||
           rc_entries_size(entries->at, entries->count) <= max;
}

void cluster_check_sizes(struct cluster *cluster, const struct member *member,
                         const struct rc_ready *ready)
{
    const struct core *core = member->node->core;
    const struct raftlog *log = &core->log;
    for (size_t i = 0; i < ready->messages.count; i++) {
        const struct rc_message *m = &ready->messages.at[i];
        if (m->type == RC_MSG_APP &&
            !is_within(&m->entries, core->config.max_size_per_msg)) {
            cluster_broken(cluster, "a message has too many entries");
        }
    }
    /* Of all batches that are being applied: a batch of one entry may be the
     * first to exceed the limit. */
    const struct rc_entries *batch = &ready->committed_entries;
    uint64_t spare = batch->count == 1 ? rc_entry_size(batch->at) - 1 : 0;
    if (batch->count > 0 &&
        log->applying_bytes - spare > log->applying_bytes_max) {
        cluster_broken(cluster, "too much is handed out to be applied");
    }
}

/* Messages, and bytes but for the last message, to each member. */
static void check_windows(struct cluster *cluster, const struct core *core)
{
    const struct rc_progress_map *map = &core->tracker.progress;
    for (size_t i = 0; i < map->count; i++) {
        const struct rc_inflights *in = &map->at[i].inflights;
        uint64_t bytes = 0;
        for (uint32_t k = 0; k < in->count; k++) {
            if (bytes >= core->config.max_inflight_bytes) {
                cluster_broken(cluster, "too many bytes are in flight");
            }
            bytes += in->ring[(in->start + k) % in->room].bytes;
        }
        if (bytes != in->bytes || in->count > core->config.max_inflight_msgs) {
            cluster_broken(cluster, "too many messages are in flight");
        }
    }
}

/* What a leader proposed in its term and has not applied; only a proposal that
 * is alone may exceed the limit. */
static void check_uncommitted(struct cluster *cluster, struct member *member)
{
    const struct core *core = member->node->core;
    const struct raftlog *log = &core->log;
    uint64_t last = raftlog_last_index(log), bytes = 0, proposals = 0;
    struct rc_entries rest;
    if (member->counted_from == log->applied && member->counted_to == last) {
        return;
    }
    member->counted_from = log->applied;
    member->counted_to = last;
    if (raftlog_entries(log, log->applied + 1, RC_NO_LIMIT, &rest) != RC_OK) {
        return;
    }
    for (size_t i = 0; i < rest.count; i++) {
        if (rest.at[i].term == core->term && rest.at[i].data) {
            bytes += rest.at[i].data->size;
            proposals += rest.at[i].data->size > 0;
        }
    }
    rc_entries_release(&rest);
    if (bytes != core->uncommitted_size) {
        cluster_broken(cluster, "uncommitted entries are miscounted");
    }
    if (bytes > core->config.max_uncommitted_entries_size && proposals > 1) {
        cluster_broken(cluster, "too much is uncommitted");
    }
}

void cluster_check(struct cluster *cluster, struct member *member)
{
    struct rc_basic_status is = rc_rawnode_basic_status(member->node);
    struct rc_hard_state hs = is.hard_state;
    bool leads = is.soft_state.state == RC_LEADER;
    if (rc_rawnode_failure(member->node) != RC_OK) {
        cluster_broken(cluster, member->node->core->failure.text);
    }
    if (hs.term < member->term) {
        /* A crash forgets a term that was not written; no message had it. */
        member->was_leader = false;
    }
    if (hs.commit > member->commit) {
        check_commit(cluster, member, hs.commit);
    }
    if (leads && (!member->was_leader || hs.term != member->term)) {
        check_new_leader(cluster, member, hs.term);
    }
    if (leads) {
        check_windows(cluster, member->node->core);
        check_uncommitted(cluster, member);
    }
    member->was_leader = leads;
    member->term = hs.term;
    member->commit = hs.commit;
}

/* ---- Reads ---------------------------------------------------------------*/

void cluster_ask(struct cluster *cluster, struct member *member, uint64_t twice)
{
    struct read *read = &cluster->reads[cluster->reads_asked % READS_MAX];
    *read = (struct read){++cluster->reads_asked, member->id, cluster->top};
    struct rc_bytes context = rc_bytes_of(&read->number, sizeof(read->number));
    for (uint64_t i = 0; i <= twice; i++) {
        (void)rc_rawnode_read_index(member->node, context);
    }
}

/* A deposed leader is most likely to serve a stale read at once after another
 * has committed an entry. */
static void ask_leaders(struct cluster *cluster)
{
    for (uint64_t i = 0; i < cluster->count; i++) {
        struct member *member = &cluster->members[i];
        const struct core *core = member->node->core;
        size_t served = core->read_states.count;
        if (core->state == RC_LEADER) {
            cluster_ask(cluster, member, 0);
            cluster->result.leased += core->read_states.count > served &&
                                      !rc_tracker_is_singleton(&core->tracker);
        }
    }
}

void cluster_check_all(struct cluster *cluster)
{
    uint64_t top = cluster->top;
    for (uint64_t i = 0; i < cluster->count; i++) {
        cluster_check(cluster, &cluster->members[i]);
    }
    if (cluster->leases && cluster->top > top) {
        ask_leaders(cluster);
    }
}

void cluster_read(struct cluster *cluster, const struct rc_read_state *state)
{
    uint64_t number;
    struct rc_bytes bytes = rc_payload_bytes(state->context);
    LAB_ASSERT(bytes.size == sizeof(number));
    memcpy(&number, bytes.data, sizeof(number));
    const struct read *read = &cluster->reads[(number - 1) % READS_MAX];
    if (read->number != number) {
        return; /* long ago */
    }
    cluster->result.reads++;
    mix(cluster, number << 16 ^ state->index);
    if (state->index < read->top) {
        cluster_broken(cluster,
                       "a read is behind what was committed before it");
    }
}

void cluster_forget_reads(struct cluster *cluster, const struct member *member)
{
    for (int i = 0; i < READS_MAX; i++) {
        if (cluster->reads[i].asker == member->id) {
            cluster->reads[i] = (struct read){0, 0, 0};
        }
    }
}
