/* lab_members.c - raftcore behind the functions of raftapi/members.h.
 * Layer: hosts. In raftcore a configuration takes effect when it is applied,
 * and the command of a change travels as the context of its entry. */
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "hosts/lab_core.h"

enum { READ_PATIENCE_MS = 500 }; /* the core may lose a request for a read */

/* ---- Configurations ------------------------------------------------------*/

static uint64_t set_of(const struct rc_ids *ids)
{
    uint64_t set = 0;
    for (size_t i = 0; i < ids->count; i++) {
        set |= UINT64_C(1) << (ids->at[i] - 1);
    }
    return set;
}

static struct rc_ids ids_of(uint64_t set)
{
    struct rc_ids ids = {NULL, 0, 0};
    for (uint64_t id = 1; set != 0; id++, set >>= 1) {
        if (set & 1) {
            rc_ids_append(&ids, id);
        }
    }
    return ids;
}

struct members members_of_conf(const struct rc_conf_state *cs)
{
    return (struct members){set_of(&cs->voters), set_of(&cs->learners),
                            set_of(&cs->voters_outgoing),
                            set_of(&cs->learners_next)};
}

struct rc_conf_state members_base_conf(const struct raft *rf)
{
    const struct members *base = &rf->base_members;
    return (struct rc_conf_state){
        .voters = ids_of(base->voters ? base->voters : lab_first_voters()),
        .learners = ids_of(base->learners),
        .voters_outgoing = ids_of(base->voters_outgoing),
        .learners_next = ids_of(base->learners_next),
        .auto_leave = base->voters_outgoing != 0,
    };
}

void members_apply(struct raft *rf, const struct rc_entry *entry)
{
    struct rc_conf_change cc = {.changes = NULL};
    enum rc_error error = rc_conf_change_decode(entry, &cc);
    LAB_ASSERT(error == RC_OK);
    struct rc_conf_state cs = rc_rawnode_apply_conf_change(rf->node, &cc);
    rf->changes = lab_xrealloc(rf->changes,
                               (rf->change_count + 1) * sizeof(*rf->changes));
    rf->changes[rf->change_count++] =
        (struct applied_change){entry->index, members_of_conf(&cs)};
    rc_conf_state_release(&cs);
    rc_conf_change_release(&cc);
}

void members_compact(struct raft *rf, uint64_t index)
{
    size_t gone = 0;
    while (gone < rf->change_count && rf->changes[gone].index <= index) {
        rf->base_members = rf->changes[gone++].members;
    }
    rf->change_count -= gone;
    for (size_t i = 0; i < rf->change_count; i++) {
        rf->changes[i] = rf->changes[gone + i];
    }
}

struct bytes members_command(const struct rc_entry *entry)
{
    struct rc_conf_change cc = {.changes = NULL};
    enum rc_error error = rc_conf_change_decode(entry, &cc);
    LAB_ASSERT(error == RC_OK);
    struct bytes command = bytes_copy(from_core(rc_payload_bytes(cc.context)));
    rc_conf_change_release(&cc);
    return command;
}

/* Without any change the entry would mean "leave the joint configuration". */
static void list_changes(const struct raft *rf, struct raft_members to,
                         struct rc_conf_change *cc)
{
    struct members now = rf->change_count > 0
                             ? rf->changes[rf->change_count - 1].members
                             : rf->base_members;
    uint64_t voters = now.voters ? now.voters : lab_first_voters();
    uint64_t differing = (voters ^ to.voters) | (now.learners ^ to.learners);
    for (int i = 0; i < rf->count; i++) {
        if (differing >> i & 1) {
            rc_conf_change_add(cc,
                               to.voters >> i & 1     ? RC_ADD_NODE
                               : to.learners >> i & 1 ? RC_ADD_LEARNER_NODE
                                                      : RC_REMOVE_NODE,
                               (uint64_t)i + 1);
        }
    }
    if (differing == 0) {
        rc_conf_change_add(cc, RC_UPDATE_NODE, (uint64_t)rf->me + 1);
    }
}

struct raft_start raft_change(struct raft *rf, struct raft_members to,
                              struct bytes command)
{
    struct rc_conf_change cc = {.context = rc_payload_of(to_core(command))};
    crew_enter(&rf->crew);
    struct rc_basic_status is = rc_rawnode_basic_status(rf->node);
    struct raft_start start = {.term = is.hard_state.term};
    if (is.soft_state.state == RC_LEADER) {
        list_changes(rf, to, &cc);
        start.is_leader =
            rc_rawnode_propose_conf_change(rf->node, &cc, false) == RC_OK;
    }
    drive(rf, -1, NULL);
    start.index = index_map_number(&rf->log.map, index_map_last(&rf->log.map));
    crew_leave(&rf->crew);
    rc_conf_change_release(&cc);
    return start;
}

/* ---- Transfers and reads -------------------------------------------------*/

void raft_transfer(struct raft *rf, int to)
{
    crew_enter(&rf->crew);
    if (rc_rawnode_basic_status(rf->node).soft_state.state == RC_LEADER) {
        enum rc_error error =
            rc_rawnode_transfer_leader(rf->node, (uint64_t)to + 1);
        LAB_ASSERT(error != RC_MALFORMED);
        drive(rf, -1, NULL);
    }
    crew_leave(&rf->crew);
}

/* A read that is confirmed confirms all that were asked for before it. */
void members_note_reads(struct raft *rf, const struct rc_read_states *states)
{
    for (size_t i = 0; i < states->count; i++) {
        uint64_t number;
        struct rc_bytes context = rc_payload_bytes(states->at[i].context);
        LAB_ASSERT(context.data && context.size == sizeof(number));
        memcpy(&number, context.data, sizeof(number));
        if (number > rf->reads_confirmed) {
            rf->reads_confirmed = number;
            rf->read_index = states->at[i].index;
            pthread_cond_broadcast(&rf->read_confirmed);
        }
    }
}

bool raft_read(struct raft *rf, uint64_t *index)
{
    const struct index_map *map = &rf->log.map;
    crew_enter(&rf->crew);
    uint64_t number = ++rf->reads_asked;
    uint64_t end_ns = crew_now_ns() + READ_PATIENCE_MS * NS_PER_MS;
    if (rc_rawnode_basic_status(rf->node).soft_state.state == RC_LEADER &&
        rc_rawnode_read_index(rf->node, rc_bytes_of(&number, sizeof(number))) ==
            RC_OK) {
        drive(rf, -1, NULL);
        while (rf->reads_confirmed < number && crew_now_ns() < end_ns) {
            crew_wait(&rf->crew, &rf->read_confirmed, end_ns);
        }
    }
    bool confirmed = rf->reads_confirmed >= number;
    *index = rf->read_index > map->base_index
                 ? index_map_number(map, rf->read_index)
                 : map->base_number;
    crew_leave(&rf->crew);
    return confirmed;
}
