/* rc_cluster_quiet.c - randomized clusters: when faults stop there is a leader,
 * and there is progress.
 * Layer: tests. */
#include "raftcore/rawnode_state.h"
#include "tests/support/rc_cluster_state.h"

/* ---- A majority is up ----------------------------------------------------*/

/* Of a set of ids: are most of those up? */
static bool is_majority(const struct rc_ids *ids, uint64_t up)
{
    size_t count = 0;
    for (size_t i = 0; i < ids->count; i++) {
        count += up >> ids->at[i] & 1;
    }
    return ids->count == 0 || count > ids->count / 2;
}

static bool is_quorum(const struct rc_conf_state *cs, uint64_t up)
{
    return is_majority(&cs->voters, up) &&
           is_majority(&cs->voters_outgoing, up);
}

/* Follow the changes in a node's log from its configuration to the last. True:
 * those up are a quorum of each. */
static bool can_decide(const struct cluster *cluster,
                       const struct member *member, uint64_t up)
{
    const struct core *core = member->node->core;
    struct rc_conf_state cs = rc_rawnode_conf_state(member->node);
    struct rc_tracker tracker = {.max_inflight = 1};
    struct rc_entries rest = {NULL, NULL, 0};
    struct rc_text error = {NULL, 0, 0};
    bool good = is_quorum(&cs, up) &&
                rc_reconfigure_restore(&tracker, 1, &cs, &error) &&
                raftlog_entries(&core->log, core->log.applied + 1, RC_NO_LIMIT,
                                &rest) == RC_OK;
    for (size_t i = 0; good && i < rest.count; i++) {
        struct rc_conf_change cc;
        if (rest.at[i].type == RC_ENTRY_NORMAL) {
            continue;
        }
        good = rc_conf_change_decode(&rest.at[i], &cc) == RC_OK;
        if (!cluster_rejects(cluster, &rest.at[i], &cc)) {
            (void)rc_reconfigure(&tracker, 1, &cc, &error);
        }
        rc_conf_change_release(&cc);
        rc_conf_state_release(&cs);
        cs = rc_tracker_conf_state(&tracker);
        good = good && is_quorum(&cs, up);
    }
    rc_conf_state_release(&cs);
    rc_entries_release(&rest);
    rc_tracker_release(&tracker);
    rc_text_release(&error);
    return good;
}

static bool is_up(uint64_t up, const struct member *member)
{
    return up >> member->id & 1;
}

/* Return true if one leads and all voters that are up follow it. */
static bool is_led(const struct cluster *cluster, uint64_t up)
{
    const struct core *leader = NULL;
    for (uint64_t i = 0; i < cluster->count; i++) {
        const struct core *core = cluster->members[i].node->core;
        if (is_up(up, &cluster->members[i]) && core->state == RC_LEADER &&
            (!leader || core->term > leader->term)) {
            leader = core;
        }
    }
    for (uint64_t i = 0; leader && i < cluster->count; i++) {
        const struct member *member = &cluster->members[i];
        const struct core *core = member->node->core;
        if (is_up(up, member) &&
            rc_joint_has(&leader->tracker.config.voters, member->id) &&
            (core->term != leader->term || core->lead != leader->lead)) {
            return false;
        }
    }
    return leader;
}

/* All work of those up, without messages; then a message each. */
static void one_round(struct cluster *cluster, uint64_t up, bool deliver)
{
    for (uint64_t i = 0; i < cluster->count; i++) {
        struct member *member = &cluster->members[i];
        if (is_up(up, member)) {
            cluster_work(cluster, member);
            cluster_check(cluster, member);
        }
    }
    for (size_t left = cluster->in_flight.count; left > 0; left--) {
        struct rc_message m = cluster_take_out(&cluster->in_flight, 0);
        if (deliver && up >> m.from & up >> m.to & 1) {
            cluster_arrive(cluster, &m);
        } else if (m.type == RC_MSG_SNAP) {
            rc_rawnode_report_snapshot(cluster->members[m.from - 1].node, m.to,
                                       false);
        }
        rc_message_release(&m);
    }
}

/* Some are down for good. If the others are a quorum of every configuration
 * from the first that one of them is in to the last in one of their logs, one
 * of them leads within 50 election timeouts. */
void cluster_elect(struct cluster *cluster)
{
    enum { TIMEOUTS = 50, TICKS = 20, ROUNDS = 8, SETTLING = 100 };
    uint64_t up = 0, side = cluster->side;
    bool quorum = true, any = false;
    cluster->quiet = true;
    cluster->side = 0;
    for (uint64_t i = 0; i < cluster->count; i++) {
        up |= (uint64_t)cluster_chance(cluster, 70) << cluster->members[i].id;
    }
    for (int i = 0; i < SETTLING; i++) {
        one_round(cluster, up, false);
    }
    for (uint64_t i = 0; i < cluster->count; i++) {
        const struct member *member = &cluster->members[i];
        quorum =
            quorum && (!is_up(up, member) || can_decide(cluster, member, up));
        any = any || (is_up(up, member) && member->conf_state.voters.count > 0);
    }
    bool led = !quorum || !any; /* a node that nobody added has no members */
    cluster->result.elected = !led;
    for (int i = 0; !led && i < TIMEOUTS * TICKS * ROUNDS; i++) {
        for (uint64_t k = 0; i % ROUNDS == 0 && k < cluster->count; k++) {
            if (is_up(up, &cluster->members[k])) {
                rc_rawnode_tick(cluster->members[k].node);
            }
        }
        one_round(cluster, up, true);
        led = is_led(cluster, up);
    }
    if (!led) {
        cluster_broken(cluster, "a majority is up, and nobody leads");
    }
    cluster->quiet = false;
    cluster->side = side;
}

/* ---- Everybody is up -----------------------------------------------------*/

/* The members, according to the node that has applied most. */
static const struct rc_conf_state *members_of(const struct cluster *cluster)
{
    const struct member *first = &cluster->members[0];
    for (uint64_t i = 0; i < cluster->count; i++) {
        if (cluster->members[i].applied > first->applied) {
            first = &cluster->members[i];
        }
    }
    return &first->conf_state;
}

static bool is_member(const struct rc_conf_state *cs, uint64_t id)
{
    return rc_ids_has(&cs->voters, id) ||
           rc_ids_has(&cs->voters_outgoing, id) ||
           rc_ids_has(&cs->learners, id);
}

/* Return true if every member knows the configuration, or none yet. A leader
 * that removes itself and is deposed before the others have applied that can
 * leave them with a configuration whose majority is gone: no progress is
 * required of such a cluster. */
static bool members_agree(const struct cluster *cluster)
{
    const struct rc_conf_state *cs = members_of(cluster);
    for (uint64_t i = 0; i < cluster->count; i++) {
        const struct member *member = &cluster->members[i];
        if (member->conf_state.voters.count > 0 &&
            (is_member(cs, member->id) ||
             is_member(&member->conf_state, member->id)) &&
            !rc_conf_state_equivalent(cs, &member->conf_state)) {
            return false;
        }
    }
    return true;
}

/* Only a node that has requested a snapshot needs a new one. */
static bool wants_snapshot(const struct cluster *cluster)
{
    for (uint64_t i = 0; i < cluster->count; i++) {
        if (cluster->members[i].node->core->snapshot_wanted > 0) {
            return true;
        }
    }
    return false;
}

static void live(struct cluster *cluster, struct member *member, uint64_t round)
{
    if (round % 4 == 0) {
        rc_rawnode_tick(member->node);
    }
    cluster_work(cluster, member);
    if (round % 100 == 0) {
        cluster_propose(cluster, member);
        if (wants_snapshot(cluster)) {
            cluster_compact(cluster, member);
        }
    }
}

/* Without the recommended options, an operator must stop a removed node. */
static bool runs(const struct cluster *cluster, uint64_t id)
{
    return cluster->options == OPTIONS_RECOMMENDED ||
           is_member(members_of(cluster), id);
}

static bool must_progress(const struct cluster *cluster)
{
    return cluster->options == OPTIONS_RECOMMENDED || members_agree(cluster);
}

static void live_one_round(struct cluster *cluster, uint64_t round)
{
    uint64_t under_way = cluster->in_flight.count;
    for (uint64_t i = 0; i < under_way; i++) {
        struct rc_message m = cluster_take_out(&cluster->in_flight, 0);
        if (runs(cluster, m.to) && runs(cluster, m.from)) {
            cluster_arrive(cluster, &m);
        }
        rc_message_release(&m);
    }
    for (uint64_t i = 0; i < cluster->count; i++) {
        if (runs(cluster, cluster->members[i].id)) {
            live(cluster, &cluster->members[i], round);
            cluster_check(cluster, &cluster->members[i]);
        }
    }
}

static bool all_have(const struct cluster *cluster, uint64_t index)
{
    const struct rc_conf_state *cs = members_of(cluster);
    for (uint64_t i = 0; i < cluster->count; i++) {
        if (is_member(cs, cluster->members[i].id) &&
            cluster->members[i].applied < index) {
            return false;
        }
    }
    return true;
}

void cluster_come_to_rest(struct cluster *cluster)
{
    enum { ROUNDS = 8000 };
    uint64_t goal = cluster->top + 5;
    if (!must_progress(cluster)) {
        return;
    }
    cluster->quiet = true;
    cluster->result.came_to_rest = true;
    cluster->side = cluster->loss = 0;
    for (uint64_t round = 0; !cluster->result.broken; round++) {
        if (all_have(cluster, goal)) {
            return;
        }
        if (round == ROUNDS && must_progress(cluster)) {
            cluster_broken(cluster, "there is no progress though all is quiet");
        }
        if (round == ROUNDS) {
            cluster->result.came_to_rest = false;
            return;
        }
        live_one_round(cluster, round);
    }
}
