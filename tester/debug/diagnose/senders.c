/* senders.c - compares what a server says of itself with what it is known to
 * be, so that a false statement is blamed before those who believed it.
 * Layer: tester/debug/diagnose. See witness.h. */
#include "tester/debug/diagnose/witness.h"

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

/* Only the leader of a term creates entries of that term. */
void senders_see_save(struct witness *w, int server)
{
    const struct seen *seen = &w->servers[server];
    const struct disk *log = log_of(w, server);
    uint64_t index = disk_last(&seen->disk);
    const struct logged *entry = log ? disk_entry(log, index) : NULL;
    if (entry && knows(w, OF_VOTES) && knows(w, OF_LOG) && seen->starting > 0 &&
        seen->won > 0 && entry->term > seen->won && entry->term > seen->led &&
        index > disk_last(&seen->spare) &&
        !may_have_got(w, server, index, entry->term)) {
        forbidden_step(w, LEADER_WITHOUT_VOTES, server, NULL,
                       to_entries_from(index),
                       "server %d appended an entry of term %" PRIu64
                       " at index %" PRIu64 " without having won that term",
                       server, entry->term, index);
    }
}

/* Any numbering is correct if it gives each server one id of its own. */
static void check_id(struct witness *w, const struct passage *p)
{
    const struct group *group = group_of(w, p->from);
    int64_t id = p->request.candidate;
    for (int i = group->first; i < group_end(group); i++) {
        const struct seen *other = &w->servers[i];
        if (other->has_id && other->id == id && i != p->from) {
            int liar = id == p->from - group->first ? i : p->from;
            forbidden_step(w, WRONG_VOTE_REQUEST, liar, NULL,
                           to_election(p->request.term),
                           "server %d used the same candidate id, %" PRId64
                           ", as server %d",
                           liar, id, liar == i ? p->from : i);
        }
    }
    w->servers[p->from].has_id = true;
    w->servers[p->from].id = id;
}

/* A candidacy without a request is none of the Raft's fault only if it was a
 * pre-vote, or if a thread stalled. */
static void check_candidacy(struct witness *w, const struct passage *p)
{
    const struct seen *seen = &w->servers[p->from];
    uint64_t term = p->request.term, own = seen->report.term;
    if (!seen->reported || seen->report.role != LAB_CANDIDATE ||
        w->has_pre_votes || w->lab->stalling || w->unsteady ||
        own <= seen->stood || !knows(w, OF_VOTES)) {
        return;
    }
    if (term == 0 ||
        (term > own && (!seen->disk.readable || seen->disk.term == own))) {
        forbidden_step(
            w, WRONG_VOTE_REQUEST, p->from, NULL, to_terms_from(own),
            "server %d asked for votes with term %" PRIu64
            ", but had reported that it was a candidate in term %" PRIu64,
            p->from, term, own);
    }
}

void senders_see_request(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    const struct seen *seen = &w->servers[p->from];
    const struct disk *log = log_of(w, p->from);
    if (request->kind == ASKS_VOTE) {
        check_candidacy(w, p);
        if (request->has_candidate) {
            check_id(w, p);
        }
    } else if (request->last.command != 0 && request->term > 0 &&
               (request->last.term == 0 ||
                request->last.term > request->term)) {
        forbidden_step(w, WRONG_APPEND_SENT, p->from, NULL,
                       to_entries_from(request_end(request)),
                       "the leader of term %" PRIu64
                       ", server %d, sent the entry at index %" PRIu64
                       " with term %" PRIu64,
                       request->term, p->from, request_end(request),
                       request->last.term);
    } else if (log && log->term == request->term && seen->reported &&
               request->index > disk_last(log) && w->reports_log &&
               w->indexes == AGREES && request->index > seen->started &&
               request->index > seen->report.last_index + 1) {
        /* One entry may be so new that it is neither saved nor reported. */
        forbidden_step(
            w, WRONG_APPEND_SENT, p->from, NULL,
            to_entries_from(disk_last(log)),
            "the leader, server %d, sent an %s that refers to index %" PRIu64
            ", but had reported a log up to index %" PRIu64,
            p->from, p->method, request->index, seen->report.last_index);
    }
}

/* Only by the term of a reply can an outdated server learn that it is. A
 * handler may fill in the reply before it adopts a later term. */
void senders_see_reply(struct witness *w, const struct passage *p,
                       struct answer answer)
{
    const struct request *request = &p->request;
    const struct seen *seen = &w->servers[p->to];
    uint64_t shown = seen->reported ? seen->report.term : seen->disk.term;
    bool agrees =
        seen->disk.readable ? seen->disk.term == shown : seen->reported;
    if (request->term < p->term_before && answer.term <= request->term &&
        (!answer.yes || request->kind == ASKS_SNAPSHOT)) {
        forbidden_step(
            w, WRONG_TERM_SENT, p->to, p, to_terms_from(request->term),
            "server %d answered server %d's outdated %s with term %" PRIu64
            " after it had reached term %" PRIu64,
            p->to, p->from, p->method, answer.term, p->term_before);
    } else if (agrees && (answer.yes || request->kind != ASKS_VOTE) &&
               answer.term < request->term && answer.term == shown) {
        forbidden_step(w, HIGHER_TERM_IGNORED, p->to, p,
                       to_terms_from(answer.term),
                       "server %d answered server %d's %s of term %" PRIu64
                       ", but stayed in term %" PRIu64,
                       p->to, p->from, p->method, request->term, answer.term);
    } else if (agrees && seen->reported && seen->disk.readable &&
               knows(w, OF_VOTES) && is_alone(w, p) &&
               answer.term > history_of(w, p->to)->highest_term) {
        forbidden_step(w, WRONG_TERM_SENT, p->to, p, to_terms_from(shown),
                       "server %d answered server %d's %s with term %" PRIu64
                       ", but had saved and reported term %" PRIu64,
                       p->to, p->from, p->method, answer.term, shown);
    }
}

void senders_see_start(struct witness *w, int server,
                       const struct event_call *call)
{
    const struct disk *log = log_of(w, server);
    const struct logged *entry = log ? disk_entry(log, call->index) : NULL;
    if (entry && log->term == call->term &&
        entry->command == command_mark(call->value) &&
        entry->term != call->term) {
        forbidden_step_in(w, WRONG_START, server, "raft_start",
                          to_entries_from(call->index),
                          "the leader of term %" PRIu64
                          ", server %d, saved a new command at index %" PRIu64
                          " with term %" PRIu64,
                          call->term, server, call->index, entry->term);
    }
}

/* Indexes in the log may differ from those of raft_start(), but those on the
 * apply channel may not. A command may have been submitted twice, though. */
void senders_see_apply(struct witness *w, int server,
                       const struct apply_msg *msg)
{
    uint64_t command = command_mark(msg->bytes);
    if (msg->is_snapshot || command == 0 || w->starting > 0 ||
        w->lab->test->voters != 0 || w->lab->test->service ||
        slot_of(w, server, msg->index)->is_started) {
        return;
    }
    struct slot next = *slot_of(w, server, msg->index + 1);
    const struct logged *stored =
        disk_entry(&w->servers[next.starter].disk, msg->index);
    if (next.command == command && stored && stored->command == command) {
        forbidden_step_in(w, WRONG_START, next.starter, "raft_start",
                          to_entries_from(msg->index),
                          "server %d saved a command at index %" PRIu64
                          ", but its raft_start() had returned index %" PRIu64,
                          next.starter, msg->index, msg->index + 1);
    } else if (next.command == command && next.starter == server) {
        forbidden_step(
            w, WRONG_DELIVERY, server, NULL, to_entries_from(msg->index),
            "server %d delivered a command at index %" PRIu64
            ", but its raft_start() had returned index %" PRIu64 " for it",
            server, msg->index, msg->index + 1);
    }
}
