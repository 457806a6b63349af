/* senders.c - compares what a server says of itself with what it is known to
 * be, so that a false statement is blamed before those who believed it.
 * Layer: tester/debug/diagnose. See witness.h. */
#include "tester/debug/diagnose/witness.h"

static int64_t own_id(const struct witness *w, int server)
{
    return server - group_of(w, server)->first;
}

/* May a leader have sent this entry to the server? */
static bool may_have_got(const struct witness *w, int server, uint64_t index,
                         uint64_t term)
{
    const struct group *group = group_of(w, server);
    for (int i = group->first; i < group_end(group); i++) {
        const struct link *link = link_of(w, i, server);
        if (link->term > term ||
            (link->term == term && link->sent_end >= index)) {
            return true;
        }
    }
    return false;
}

/* Only the leader of a term creates entries of that term. Votes and entries
 * must have been understood before, as they were if this server has led. */
static void check_author(struct witness *w, int server)
{
    const struct seen *seen = &w->servers[server];
    const struct disk *log = log_of(w, server);
    uint64_t index = disk_last(&seen->disk);
    const struct logged *entry = log ? disk_entry(log, index) : NULL;
    if (entry && !w->blind && seen->starting > 0 && seen->won > 0 &&
        seen->sent_as_leader_at > 0 && entry->term > seen->won &&
        entry->term > seen->led && index > disk_last(&seen->spare) &&
        !may_have_got(w, server, index, entry->term)) {
        struct text text = lapse_begin(w, server, NULL);
        text_put(&text,
                 "raft_start() on server %d appended an entry of term %" PRIu64
                 " at index %" PRIu64 ", although that server had led only "
                 "until term %" PRIu64,
                 server, entry->term, index, seen->led);
    }
}

void senders_see_save(struct witness *w, int server)
{
    struct seen *seen = &w->servers[server];
    const struct disk *disk = &seen->disk;
    check_author(w, server);
    if (!disk->readable || !disk->has_vote) {
        return;
    }
    if (disk->vote == own_id(w, server)) {
        seen->voted_itself = disk->term;
        seen->followed = seen->followed == disk->term ? 0 : seen->followed;
    } else if (seen->voted_itself != disk->term) {
        seen->followed = disk->term;
    }
}

/* Any numbering is correct if it gives each server one id of its own. */
static void check_id(struct witness *w, const struct passage *p)
{
    const struct group *group = group_of(w, p->from);
    int64_t id = p->request.candidate;
    for (int i = group->first; i < group_end(group); i++) {
        const struct seen *other = &w->servers[i];
        if (!other->has_id || (other->id == id) == (i == p->from)) {
            continue;
        }
        bool is_own = id == own_id(w, p->from);
        int liar = is_own ? i : p->from;
        struct text text = lapse_begin(w, liar, NULL);
        text_put(&text,
                 "server %d %s for votes with candidate id %" PRId64
                 ", which is not its own",
                 liar, is_own ? "had asked" : "asked", is_own ? other->id : id);
    }
    w->servers[p->from].has_id = true;
    w->servers[p->from].id = id;
}

/* A thread may be late with a request, but only of a term in which its server
 * was a candidate. */
static void check_candidacy(struct witness *w, const struct passage *p)
{
    const struct seen *seen = &w->servers[p->from];
    uint64_t term = p->request.term, own = seen->voted_itself;
    bool is_ahead = term > own && own > seen->stood && own == seen->disk.term &&
                    seen->reported && seen->report.term == own &&
                    seen->report.role == LAB_CANDIDATE;
    if (term == 0 || is_ahead || (term < own && term == seen->followed)) {
        struct text text = lapse_begin(w, p->from, NULL);
        text_put(&text, "server %d asked for votes with term %" PRIu64, p->from,
                 term);
        if (own > 0) {
            text_put(&text, ", but it had become a candidate in term %" PRIu64,
                     own);
        } else {
            text_put(&text, ", but the first election is that of term 1");
        }
    }
}

void senders_see_request(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    const struct seen *seen = &w->servers[p->from];
    const struct disk *log = log_of(w, p->from);
    if (w->lab->test->voters != 0) {
        return;
    }
    if (request->kind == ASKS_VOTE) {
        check_candidacy(w, p);
        if (request->has_candidate) {
            check_id(w, p);
        }
    } else if (request->has_entry_terms && request->last.command != 0 &&
               request->term > 0 &&
               (request->last.term == 0 ||
                request->last.term > request->term)) {
        struct text text = lapse_begin(w, p->from, NULL);
        text_put(&text,
                 "the leader of term %" PRIu64
                 ", server %d, sent the entry at index %" PRIu64
                 " with term %" PRIu64,
                 request->term, p->from, request_end(request),
                 request->last.term);
    } else if (log && log->term == request->term && seen->reported &&
               request->index > disk_last(log) &&
               request->index > seen->report.last_index + 1) {
        /* One entry may be so new that it is neither saved nor reported. */
        struct text text = lapse_begin(w, p->from, NULL);
        text_put(&text,
                 "the leader, server %d, sent an %s that refers to index "
                 "%" PRIu64 ", but its log ended at index %" PRIu64,
                 p->from, p->method, request->index, seen->report.last_index);
    }
}

void senders_see_reply(struct witness *w, const struct passage *p,
                       struct answer answer)
{
    const struct seen *seen = &w->servers[p->to];
    if (w->lab->test->voters == 0 && seen->reported && seen->disk.readable &&
        seen->report.term == seen->disk.term && answer.term > seen->term &&
        answer.term > seen->disk.term && answer.term > p->request.term &&
        is_alone(w, p)) {
        struct text text = lapse_begin(w, p->to, p);
        text_put(&text,
                 "server %d answered server %d's %s with term %" PRIu64
                 ", although it was in term %" PRIu64,
                 p->to, p->from, p->method, answer.term, seen->disk.term);
    }
}

void senders_see_start(struct witness *w, int server,
                       const struct event_call *call)
{
    const struct disk *log = log_of(w, server);
    const struct logged *entry = log ? disk_entry(log, call->index) : NULL;
    if (w->lab->test->voters == 0 && entry && log->term == call->term &&
        entry->command == command_mark(call->value) &&
        entry->term != call->term) {
        struct text text = lapse_in(w, server, "raft_start");
        text_put(&text,
                 "the leader of term %" PRIu64
                 ", server %d, stored a new command at index %" PRIu64
                 " with term %" PRIu64,
                 call->term, server, call->index, entry->term);
    }
}

/* Indexes in the log may differ from those of raft_start(), but those on the
 * apply channel may not. */
void senders_see_apply(struct witness *w, int server,
                       const struct apply_msg *msg)
{
    uint64_t command = command_mark(msg->bytes);
    if (msg->is_snapshot || command == 0 || w->starting > 0 ||
        w->lab->test->voters != 0 ||
        slot_of(w, server, msg->index)->command != 0) {
        return;
    }
    struct slot next = *slot_of(w, server, msg->index + 1);
    if (next.command != command) {
        return;
    }
    const struct logged *stored =
        disk_entry(&w->servers[next.starter].disk, msg->index);
    bool is_stored = stored && stored->command == command;
    struct text text = is_stored ? lapse_in(w, next.starter, "raft_start")
                                 : lapse_begin(w, server, NULL);
    text_put(&text,
             "server %d delivered a command at index %" PRIu64
             "%s, but raft_start() on server %d had returned index %" PRIu64
             " for it",
             server, msg->index,
             is_stored ? ", where the leader had stored it" : "", next.starter,
             msg->index + 1);
}
