/* stall_log.c - why the entries of a leader are not applied everywhere.
 * Layer: tester/debug/diagnose. See witness.h. It follows an entry on its way:
 * sent, accepted, committed, announced, delivered. */
#include "tester/debug/diagnose/witness.h"

#include <string.h>

#include "tester/cluster/oracle/oracle.h"

/* A younger entry may just be on its way. */
static const sim_ns overdue_after = 500 * SIM_MS;

enum { MANY = 3 };

struct stall {
    const struct witness *w;
    int leader;
    uint64_t term, index; /* of the leader; of its last overdue entry */
    struct claim *claim;
};

static struct text begin(const struct stall *s, int server, int to,
                         enum request_kind kind)
{
    struct text text = claim_begin(s->w, s->claim, server, NULL);
    s->claim->at = slot_of(s->w, s->leader, s->index)->started_at;
    s->claim->site = link_of(s->w, s->leader, to)->sites[kind];
    return text;
}

static void blame_handler(const struct stall *s, const struct passage *p)
{
    s->claim->site.frame_count = 0;
    memcpy(s->claim->handler, p->method, METHOD_BYTES);
}

static uint64_t overdue_index(const struct witness *w, int leader)
{
    const struct seen *seen = &w->servers[leader];
    const struct disk *log = log_of(w, leader);
    uint64_t index = log ? disk_last(log) : seen->started;
    uint64_t applied = oracle_highest(group_of(w, leader)->oracle);
    while (index > 0 &&
           slot_of(w, leader, index)->started_at + overdue_after > w->now) {
        index--;
    }
    return index > applied || w->lab->clients ? index : applied;
}

static bool is_reached(const struct stall *s, int server)
{
    const struct link *link = link_of(s->w, s->leader, server);
    return server != s->leader && is_present(s->w, server) &&
           !(link->cut && link->sent_at > s->w->calm_since);
}

/* ---- One follower -------------------------------------------------------*/

void put_reason_for_silence(const struct witness *w, struct text *text,
                            int leader, int to)
{
    const struct link *link = link_of(w, leader, to);
    if (link->last.sent_at < link->sent_at) {
        text_put(text, ", when it made a call that got no reply");
    } else if (link->answer.readable && !link->answer.yes) {
        text_put(text, ", when that server refused its %s", link->last.method);
    }
    const struct disk *log = log_of(w, leader);
    if (log && link->accepted < log->base) {
        text_put(text, "; that server needs its snapshot up to index %" PRIu64,
                 log->base);
    }
    put_waiting(w, text, leader);
}

static bool tell_silence(const struct stall *s, int to)
{
    const struct link *link = link_of(s->w, s->leader, to);
    bool never =
        link->calls == 0 && s->w->servers[s->leader].sent_as_leader_at > 0;
    if (!never && link->sent_at + 2 * SILENCE_MOST > s->w->now) {
        return false;
    }
    struct text text = begin(s, s->leader, to, ASKS_APPEND);
    if (never) {
        text_put(&text,
                 "the leader, server %d, calls other servers, but has never "
                 "called server %d",
                 s->leader, to);
        return true;
    }
    s->claim->at = link->sent_at;
    text_put(
        &text,
        "the leader, server %d, has sent nothing to server %d since %.3f s",
        s->leader, to, seconds(link->sent_at));
    put_reason_for_silence(s->w, &text, s->leader, to);
    return true;
}

static bool tell_terms(const struct stall *s, int to)
{
    const struct link *link = link_of(s->w, s->leader, to);
    const struct passage *last = &link->last;
    if (!link->answer.readable || last->request.kind == ASKS_OTHER ||
        link->answer.term == last->request.term ||
        last->request.term != s->term || link->alike < 2) {
        return false;
    }
    bool higher = link->answer.term > s->term;
    struct text text = begin(s, higher ? s->leader : to, to, ASKS_APPEND);
    text_put(&text,
             "server %d keeps answering server %d's %s of term %" PRIu64
             " with term %" PRIu64 ", and %s",
             to, s->leader, last->method, s->term, link->answer.term,
             higher ? "that leader does not step down"
             : s->w->servers[to].term >= s->term
                 ? "so does not reply with its current term"
                 : "so has not adopted the leader's term");
    if (!higher) {
        blame_handler(s, last);
    }
    return true;
}

static void put_backing_up(const struct stall *s, struct text *text,
                           const struct link *link)
{
    uint64_t index = link->refused.request.index;
    if (index < link->first_refused &&
        link->refusals <= 10 * (link->first_refused - index) &&
        link->lowered_at + 10 * overdue_after > s->w->now) {
        text_put(text, ", and the leader has not yet backed up far enough");
        if (link->refusals >= link->first_refused - index &&
            link->first_refused - index > MANY) {
            text_put(text, ": it gains at most one entry per refusal");
        }
        return;
    }
    text_put(text, ", but the leader does not back up any further");
    const char *before = text->at;
    put_progress(s->w, text, s->leader, link->refused.to);
    if (link->once_confirmed >= index && text->at == before) {
        text_put(text, " (is matchIndex left over from an earlier term?)");
    }
}

/* Hints differ between Rafts, but none names a term that the log lacks. A log
 * that is too short may name the term of its last entry. */
static bool names_false_term(const struct link *link, const struct disk *log)
{
    uint64_t named = link->hint.hint_term, term;
    uint64_t index = link->refused.request.index;
    if (named == 0 || named > UINT32_MAX) {
        return false;
    }
    for (uint64_t i = log->base; i <= disk_last(log) && i <= index; i++) {
        if (!term_at(log, i, &term) || term == named) {
            return false;
        }
    }
    return true;
}

static void put_refusal_reason(const struct stall *s, struct text *text, int to)
{
    const struct link *link = link_of(s->w, s->leader, to);
    const struct passage *last = &link->refused;
    const struct disk *log = log_of(s->w, to);
    const struct disk *leaders = log_of(s->w, s->leader);
    const struct claim *owed = &s->w->servers[to].debts[OWES_ENTRY].claim;
    uint64_t term, saved_last = disk_last(&s->w->servers[to].disk);
    if (s->w->servers[to].term > s->term) {
        text_put(text,
                 "it is in term %" PRIu64 ", but the leader of term "
                 "%" PRIu64 " does not step down",
                 s->w->servers[to].term, s->term);
    } else if (owed->text[0] != '\0' && last->request.index > saved_last &&
               link->accepted > saved_last) {
        text_put(text,
                 "it had acknowledged index %" PRIu64 ", but has stored "
                 "nothing after index %" PRIu64,
                 link->accepted, saved_last);
        blame_handler(s, last);
    } else if (log && !last->matched && last->request.index < log->base) {
        text_put(text,
                 "its snapshot, up to index %" PRIu64 ", covers that "
                 "index, but it neither accepts nor moves the leader on",
                 log->base);
        blame_handler(s, last);
    } else if (last->matched ||
               (last->request.index == 0 && s->w->lapse.text[0] == '\0')) {
        text_put(text, "it refuses although its log matches there");
        blame_handler(s, last);
    } else if (log && last->request.index > disk_last(log)) {
        text_put(text, "its log ends at index %" PRIu64, disk_last(log));
    } else if (log && term_at(log, last->request.index, &term)) {
        text_put(text, "its entry there has term %" PRIu64, term);
    } else {
        text_put(text, "it has accepted nothing after index %" PRIu64,
                 link->accepted);
    }
    if (log && last->mismatched && link->hint.hint > last->request.index) {
        text_put(text, ", yet its reply sends the leader to index %" PRIu64,
                 link->hint.hint);
        blame_handler(s, last);
    } else if (log && last->mismatched && names_false_term(link, log)) {
        text_put(text,
                 ", yet its reply names conflict term %" PRIu64
                 ", which none of its entries up to there has",
                 link->hint.hint_term);
        blame_handler(s, last);
    } else if (log && last->request.index > disk_last(log) &&
               link->hint.hint_term != 0 && link->hint.hint == 0 &&
               link->hint.hint_term <= UINT32_MAX) {
        text_put(text, ", yet its reply names a conflict term and no index");
        blame_handler(s, last);
    } else if (last->mismatched && leaders && leaders->base > 0 &&
               last->request.index <= leaders->base && link->snapshots < MANY) {
        text_put(text, link->snapshot_at > link->lowered_at
                           ? ", and it has not accepted the leader's snapshot"
                           : ", but the leader does not send its snapshot");
    } else if (last->mismatched && last->request.index > 0 &&
               link->snapshots < MANY &&
               s->w->lapse.text[0] == '\0') { /* else it may be a victim */
        put_backing_up(s, text, link);
    }
}

static bool tell_refusals(const struct stall *s, int to)
{
    const struct link *link = link_of(s->w, s->leader, to);
    const struct passage *last = &link->refused;
    if (link->refusals < MANY) {
        return false;
    }
    struct text text = begin(s, s->leader, to, ASKS_APPEND);
    text_put(&text, "server %d has refused server %d's %s %" PRIu64 " times",
             to, s->leader, last->method, link->refusals);
    if (link->first_refused != last->request.index) {
        text_put(&text, ", first with previous index %" PRIu64 " and later",
                 link->first_refused);
    }
    text_put(&text,
             " with previous index %" PRIu64 ", previous term %" PRIu64
             " and the reply",
             last->request.index, last->request.index_term);
    put_quote(&text, &link->refusal);
    text_put(&text, ": ");
    put_refusal_reason(s, &text, to);
    if (link->snapshots >= MANY) {
        text_put(&text, ", even after %" PRIu64 " snapshots", link->snapshots);
    }
    return true;
}

static bool tell_snapshots(const struct stall *s, int to)
{
    const struct link *link = link_of(s->w, s->leader, to);
    if (link->snapshots < MANY) {
        return false;
    }
    struct text text = begin(s, s->leader, to, ASKS_SNAPSHOT);
    text_put(&text,
             "the leader, server %d, has sent server %d a snapshot %" PRIu64
             " times, and never the entries after index %" PRIu64,
             s->leader, to, link->snapshots, link->accepted);
    put_progress(s->w, &text, s->leader, to);
    return true;
}

static bool tell_unsent(const struct stall *s, int to)
{
    const struct link *link = link_of(s->w, s->leader, to);
    const struct request *last = &link->last.request;
    if (link->sent_end >= s->index || last->kind != ASKS_APPEND ||
        s->w->indexes == DIFFERS) {
        return false;
    }
    struct text text = begin(s, s->leader, to, ASKS_APPEND);
    if (link->accepted_at + overdue_after > s->w->now && last->count > 0) {
        text_put(&text,
                 "the leader, server %d, brings server %d up to date too "
                 "slowly: it has reached index %" PRIu64 " of %" PRIu64
                 ", and its last request carried only %" PRIu64 " %s",
                 s->leader, to, link->accepted, s->index, last->count,
                 last->count == 1 ? "entry" : "entries");
        return true;
    }
    text_put(&text,
             "the leader, server %d, has never sent server %d the entry at "
             "index %" PRIu64 ": its last %" PRIu64 " requests had previous "
             "index %" PRIu64 " and %" PRIu64 " %s",
             s->leader, to, link->sent_end + 1, link->alike, last->index,
             last->count, last->count == 1 ? "entry" : "entries");
    put_progress(s->w, &text, s->leader, to);
    return true;
}

/* ---- Commits ------------------------------------------------------------*/

static uint64_t applied_by(const struct stall *s, int server)
{
    const struct seen *seen = &s->w->servers[server];
    /* After a restart, a service reads its snapshot from the persister. */
    if (s->w->lab->test->service && !seen->has_delivered) {
        return seen->delivered;
    }
    return oracle_applied(group_of(s->w, server)->oracle, server);
}

/* The highest index that the leader has shown to be committed. */
static uint64_t leaders_commit(const struct stall *s)
{
    const struct seen *seen = &s->w->servers[s->leader];
    uint64_t commit = seen->reported ? seen->report.commit_index : 0;
    const struct group *group = group_of(s->w, s->leader);
    for (int i = group->first; i < group_end(group); i++) {
        const struct link *link = link_of(s->w, s->leader, i);
        if (link->term == s->term && link->told > commit) {
            commit = link->told;
        }
    }
    return seen->delivered > commit ? seen->delivered : commit;
}

static bool tell_uncommitted(const struct stall *s, int some_follower)
{
    const struct disk *log = log_of(s->w, s->leader);
    const struct logged *last = log ? disk_entry(log, disk_last(log)) : NULL;
    bool alone = group_of(s->w, s->leader)->count == 1;
    uint64_t commit = leaders_commit(s);
    uint64_t stored = alone ? s->index : commits_confirmed(s->w, s->leader);
    /* Without an entry of its own term, a leader must not commit (§5.4.2). Only
     * a group of shardkv depends on that entry while no clerk asks it. */
    enum role service = s->w->lab->test->service;
    bool is_idle =
        last && last->term < s->term && service && service != ROLE_SHARDKV;
    if (commit >= s->index || stored <= commit || is_idle) {
        return false;
    }
    struct text text = begin(s, s->leader, some_follower, ASKS_APPEND);
    text_put(&text,
             "the commit index of the leader, server %d, stays at %" PRIu64
             ", although %s index %" PRIu64,
             s->leader, commit,
             alone ? "it is a majority by itself and has"
                   : "a majority, counting itself, has acknowledged",
             stored);
    if (last && last->term < s->term) {
        text_put(&text, "; its log has no entry of its own term, %" PRIu64,
                 s->term);
    } else if (!alone) {
        put_undercount(s->w, &text, s->leader, stored);
    }
    return true;
}

static bool tell_undelivered(const struct stall *s, int server)
{
    const struct seen *seen = &s->w->servers[server];
    const struct link *link = link_of(s->w, s->leader, server);
    uint64_t commit = leaders_commit(s), applied = applied_by(s, server);
    uint64_t known = server == s->leader ? commit : link->told;
    if (applied >= s->index || applied >= commit) {
        return false;
    }
    struct text text = begin(s, server, server, ASKS_APPEND);
    if (known <= applied) {
        text_put(&text,
                 "the leader, server %d, has committed index %" PRIu64
                 ", but its last request to server %d had commit index "
                 "%" PRIu64 " and covered the log up to index %" PRIu64,
                 s->leader, commit, server, link->last.request.commit,
                 request_end(&link->last.request));
    } else if (seen->reported && seen->report.commit_index <= applied) {
        text_put(&text,
                 "the commit index of server %d stays at %" PRIu64
                 ", although it has accepted a request that commits index "
                 "%" PRIu64,
                 server, seen->report.commit_index, known);
        blame_handler(s, &link->last);
    } else if (seen->repeats >= MANY) {
        text_put(&text,
                 "server %d has delivered its snapshot up to index %" PRIu64
                 " %" PRIu64 " times, and never the committed entry after it",
                 server, seen->delivered, seen->repeats);
        put_last_applied(s->w, &text, server);
        s->claim->site = seen->put_site;
    } else if (seen->delivered > applied) {
        text_put(&text,
                 "server %d has put index %" PRIu64 " on its apply channel, "
                 "but the service has not taken it",
                 server, seen->delivered);
    } else if (seen->has_delivered && seen->delivery_gap > 0 &&
               seen->delivered_at + 2 * seen->delivery_gap > s->w->now &&
               seen->delivered_at > s->claim->at + overdue_after) {
        text_put(&text,
                 "server %d delivers too slowly: it has reached index %" PRIu64
                 " of %" PRIu64 " committed ones, %" PRIu64
                 " ms after the entry before",
                 server, seen->delivered, known, seen->delivery_gap / SIM_MS);
        s->claim->site = seen->put_site;
    } else {
        const struct disk *log = log_of(s->w, server);
        text_put(&text,
                 "server %d %s that index %" PRIu64 " is committed, but has "
                 "delivered nothing after index %" PRIu64
                 " on its apply channel",
                 server, seen->reported ? "knows" : "has been told",
                 seen->reported ? seen->report.commit_index : known, applied);
        if (log && log->base > applied) {
            text_put(&text, ", not even its snapshot up to index %" PRIu64,
                     log->base);
        }
        put_last_applied(s->w, &text, server);
        s->claim->site = seen->reported ? seen->commit_site : seen->put_site;
    }
    return true;
}

/* A follower that has all entries still needs to accept a commit index. */
static bool tell_unreplicated(const struct stall *s, int to)
{
    const struct link *link = link_of(s->w, s->leader, to);
    if (link->accepted < s->index) {
        return tell_refusals(s, to) || tell_snapshots(s, to) ||
               tell_unsent(s, to);
    }
    return applied_by(s, to) < s->index && link->told < s->index &&
           link->refused_at + overdue_after > s->w->now && tell_refusals(s, to);
}

/* For messages that are not understood. */
static bool tell_repetition(const struct stall *s, int to)
{
    const struct link *link = link_of(s->w, s->leader, to);
    if (link->alike < MANY || applied_by(s, to) >= s->index) {
        return false;
    }
    struct text text = begin(s, s->leader, to, link->last.request.kind);
    text_put(&text,
             "server %d stays at applied index %" PRIu64 ", and answered the "
             "last %" PRIu64 " calls of the leader, server %d, with the reply",
             to, applied_by(s, to), link->alike, s->leader);
    put_quote(&text, &link->reply);
    return true;
}

bool stall_of_log(const struct witness *w, int leader, struct claim *claim)
{
    const struct group *group = group_of(w, leader);
    struct stall s = {w, leader, w->servers[leader].led,
                      overdue_index(w, leader), claim};
    int follower = leader;
    for (int i = group->first; i < group_end(group); i++) {
        if (!is_reached(&s, i)) {
            continue;
        }
        follower = i;
        if (tell_silence(&s, i) || tell_terms(&s, i) ||
            (w->blind ? tell_repetition(&s, i) : tell_unreplicated(&s, i))) {
            return true;
        }
    }
    if (w->blind || w->indexes == DIFFERS) {
        return false;
    }
    if (tell_uncommitted(&s, follower) || tell_undelivered(&s, leader)) {
        return true;
    }
    for (int i = group->first; i < group_end(group); i++) {
        if (is_reached(&s, i) && tell_undelivered(&s, i)) {
            return true;
        }
    }
    return false;
}
