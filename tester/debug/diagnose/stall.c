/* stall.c - says why a run made no progress: what repeats or never happens.
 * Layer: tester/debug/diagnose. See witness.h. It asks in this order: does each
 * server answer, is there a leader that stays, and does its log spread? */
#include "tester/debug/diagnose/witness.h"

#include <string.h>

#include "tester/cluster/harness/servers.h"

/* A handler of Raft replies at once; one of a service waits for a commit. */
static const sim_ns unanswered_after = SIM_SECOND;

bool is_present(const struct witness *w, int server)
{
    const struct server *of_lab = &w->lab->servers[server];
    return server_runs(of_lab) && of_lab->connected;
}

/* The call of this host that has been in a handler for longest; NULL: none has
 * for long. A negative host stands for all servers. */
static const struct passage *unanswered(const struct witness *w, int from)
{
    const struct passage *oldest = NULL;
    for (size_t i = 0; i < CALLS_KEPT; i++) {
        const struct passage *p = &w->calls[i];
        if (p->handled && is_present(w, p->to) &&
            (from < 0 ? p->request.kind != ASKS_OTHER : p->from == from) &&
            p->delivered_at + unanswered_after < w->now &&
            (!oldest || p->delivered_at < oldest->delivered_at)) {
            oldest = p;
        }
    }
    return oldest;
}

bool stall_of_handlers(const struct witness *w, int from, struct claim *claim)
{
    const struct passage *p = unanswered(w, from);
    if (!p) {
        return false;
    }
    struct text text = claim_begin(w, claim, p->to, NULL);
    text_put(&text,
             "the handler of the %s that reached server %d at %.3f s has not "
             "returned",
             p->method, p->to, seconds(p->delivered_at));
    claim->at = p->delivered_at;
    memcpy(claim->handler, p->method, METHOD_BYTES);
    return true;
}

int leader_of(const struct witness *w, const struct group *group)
{
    int leader = -1;
    for (int i = group->first; i < group_end(group); i++) {
        const struct seen *seen = &w->servers[i];
        if (is_present(w, i) && leads(seen) &&
            (leader < 0 || seen->led > w->servers[leader].led)) {
            leader = i;
        }
    }
    return leader;
}

static bool stall_of_group(const struct witness *w, const struct group *group,
                           struct claim *claim)
{
    int present = 0;
    for (int i = group->first; i < group_end(group); i++) {
        present += is_present(w, i);
    }
    if (!role_has_raft(group->role) || 2 * present <= group->count ||
        w->lab->test->voters != 0) {
        return false;
    }
    int leader = leader_of(w, group);
    return stall_of_leaders(w, group, claim) ||
           (leader >= 0 && stall_of_denials(w, leader, claim)) ||
           (leader < 0 ? stall_of_elections(w, group, claim)
                       : stall_of_log(w, leader, claim));
}

/* Such a silence leaves an old leader unaware of its successor. */
void stall_see_silences(struct witness *w)
{
    if (w->lab->stalling || w->unsteady || w->blind) {
        return;
    }
    for (int i = 0; i < w->count; i++) {
        const struct seen *seen = &w->servers[i];
        const struct group *group = group_of(w, i);
        if (!is_present(w, i) || !leads(seen) ||
            (!seen->reported &&
             seen->sent_as_leader_at + SILENCE_MOST / 2 < w->now)) {
            continue;
        }
        for (int to = group->first; to < group_end(group); to++) {
            const struct link *link = link_of(w, i, to);
            sim_ns since =
                link->sent_at > seen->led_at ? link->sent_at : seen->led_at;
            if (to == i || !is_present(w, to) ||
                since + 2 * SILENCE_MOST > w->now) {
                continue;
            }
            struct text text = claim_begin(w, &w->silence, i, NULL);
            w->silence.site = link->sites[ASKS_APPEND];
            text_put(&text,
                     "the leader of term %" PRIu64 ", server %d, sent nothing "
                     "to server %d from %.3f s to %.3f s%s",
                     seen->led, i, to, seconds(since), seconds(w->now),
                     link->last.sent_at < link->sent_at
                         ? ", after a call to it that got no reply"
                         : "");
        }
    }
}

bool stall_of_neglect(const struct witness *w, struct claim *claim)
{
    for (int i = 0; i < w->count && !w->blind && !w->lab->stalling; i++) {
        const struct seen *seen = &w->servers[i];
        const struct group *group = group_of(w, i);
        for (int to = group->first; to < group_end(group); to++) {
            const struct link *link = link_of(w, i, to);
            if (to == i || !seen->has_led || link->term != seen->led ||
                w->unsteady || !is_present(w, to) ||
                seen->sent_as_leader_at + SIM_SECOND < w->now ||
                link->sent_at + SILENCE_MOST > seen->sent_as_leader_at) {
                continue;
            }
            struct text text = claim_begin(w, claim, i, NULL);
            claim->at = link->sent_at;
            claim->site = link->sites[ASKS_APPEND];
            text_put(&text,
                     "the leader, server %d, kept sending to others, but has "
                     "left out server %d since %.3f s",
                     i, to, seconds(link->sent_at));
            put_reason_for_silence(w, &text, i, to);
            return true;
        }
    }
    return false;
}

bool stall_find(const struct witness *w, struct claim *claim)
{
    if (stall_of_handlers(w, -1, claim) || stall_of_calls(w, claim)) {
        return true;
    }
    for (int i = 0; i < w->lab->group_count; i++) {
        if (stall_of_group(w, &w->lab->groups[i], claim)) {
            return true;
        }
    }
    return false;
}

/* ---- Too many messages ---------------------------------------------------*/

/* Say what most calls of a link were for. */
static void put_most_calls(struct text *text, const struct link *link)
{
    uint64_t with_entries = link->asks[ASKS_APPEND] - link->heartbeats;
    if (2 * link->asks[ASKS_VOTE] > link->calls) {
        text_put(text, "; %" PRIu64 " of the calls asked for a vote",
                 link->asks[ASKS_VOTE]);
    } else if (2 * link->asks[ASKS_SNAPSHOT] > link->calls) {
        text_put(text, "; %" PRIu64 " of the calls carried a snapshot",
                 link->asks[ASKS_SNAPSHOT]);
    } else if (link->asks[ASKS_APPEND] > 0) {
        text_put(text,
                 "; %" PRIu64 " of the calls were heartbeats without entries",
                 link->heartbeats);
        if (link->most_entries == 1 && with_entries > 1) {
            text_put(text, ", and %" PRIu64 " carried a single entry each",
                     with_entries);
        }
    }
}

bool stall_of_traffic(const struct witness *w, struct claim *claim)
{
    const struct link *busiest = NULL;
    for (int from = 0; from < w->count; from++) {
        for (int to = 0; to < w->count; to++) {
            const struct link *link = link_of(w, from, to);
            if (link->last.call && (!busiest || link->calls > busiest->calls)) {
                busiest = link;
            }
        }
    }
    if (!busiest) {
        return false;
    }
    const struct passage *last = &busiest->last;
    struct text text = claim_begin(w, claim, last->from, NULL);
    claim->site = busiest->sites[last->request.kind];
    text_put(&text, "in %.1f s, server %d called server %d %" PRIu64 " times",
             seconds(w->now), last->from, last->to, busiest->calls);
    if (busiest->resent > 0) {
        text_put(&text,
                 ", and sent it %" PRIu64
                 " entries that it had already acknowledged",
                 busiest->resent);
    }
    put_most_calls(&text, busiest);
    return true;
}

/* ---- Too much saved state -------------------------------------------------*/

bool stall_of_size(const struct witness *w, struct claim *claim)
{
    for (int i = 0; i < w->count && w->indexes == AGREES; i++) {
        const struct seen *seen = &w->servers[i];
        const struct disk *disk = &seen->disk;
        if (disk->readable && seen->pending[CALLS_SNAPSHOT].number == 0 &&
            disk->base + 1 < seen->compacted &&
            disk_last(disk) >= seen->compacted) {
            struct text text = claim_begin(w, claim, i, NULL);
            snprintf(claim->handler, METHOD_BYTES, "raft_snapshot");
            text_put(&text,
                     "raft_snapshot() on server %d has returned for index "
                     "%" PRIu64 ", but its saved log still starts at index "
                     "%" PRIu64,
                     i, seen->compacted, disk->base + 1);
            return true;
        }
    }
    return false;
}
