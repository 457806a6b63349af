/* appends.c - holds leaders and followers to the rules of replication.
 * Layer: tester/debug/diagnose. See witness.h. Paper: Figure 2, AppendEntries,
 * and Figure 13. What votes.c says about other threads holds here, too. */
#include "tester/debug/diagnose/witness.h"

static bool differs(const struct logged *entry, struct logged other)
{
    return entry &&
           (entry->term != other.term || entry->command != other.command);
}

/* ---- Leaders ------------------------------------------------------------*/

/* Also of an entry that the server has discarded: that one is committed. */
static bool term_ever_at(const struct witness *w, int server,
                         const struct disk *log, uint64_t index, uint64_t *term)
{
    if (index >= log->base) {
        return term_at(log, index, term);
    }
    *term = slot_of(w, server, index)->term;
    return *term != 0 || index == 0;
}

/* Does the first entry differ from the one that was applied at its index? */
static bool is_misplaced(const struct witness *w, const struct passage *p)
{
    const struct slot *slot = slot_of(w, p->from, p->request.index + 1);
    return slot->term != 0 && slot->applied != p->request.first.command;
}

/* Is the first entry the submitted one, unlike that in the saved log? */
static bool is_saved_wrongly(const struct witness *w, const struct passage *p,
                             const struct disk *log)
{
    struct logged first = p->request.first;
    const struct logged *saved = disk_entry(log, p->request.index + 1);
    const struct slot *slot = slot_of(w, p->from, p->request.index + 1);
    return saved && saved->command != first.command && first.command != 0 &&
           ((slot->command == first.command &&
             slot->started_in == first.term) ||
            (slot->command == 0 && w->servers[p->from].starting > 0 &&
             w->servers[p->from].offered == first.command));
}

/* A leader's log only grows, so a request stays true for its whole term.
 * Returns the forbidden step, or NULL. */
static struct claim *check_append(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    const struct disk *log = log_of(w, p->from);
    uint64_t term;
    if (!log || log->term != request->term) {
        return NULL;
    }
    if (term_ever_at(w, p->from, log, request->index, &term) &&
        term != request->index_term) {
        return forbidden_step(
            w, WRONG_APPEND_SENT, p->from, NULL,
            to_entries_from(request->index),
            "the leader, server %d, sent previous index %" PRIu64
            " with previous term %" PRIu64 " instead of %" PRIu64,
            p->from, request->index, request->index_term, term);
    }
    if (request->count > 0 && request->index < log->base &&
        is_misplaced(w, p)) {
        return forbidden_step(
            w, WRONG_APPEND_SENT, p->from, NULL,
            to_entries_from(request->index + 1),
            "the leader, server %d, sent a command for index %" PRIu64
            " that differs from the one applied there",
            p->from, request->index + 1);
    }
    if (request->count > 0 && is_saved_wrongly(w, p, log)) {
        return forbidden_step(
            w, WRONG_START, p->from, NULL, to_entries_from(request->index + 1),
            "the leader, server %d, saved a command at index %" PRIu64
            " that differs from the one that raft_start() accepted",
            p->from, request->index + 1);
    }
    if (request->count > 0 &&
        (differs(disk_entry(log, request->index + 1), request->first) ||
         differs(disk_entry(log, request_end(request)), request->last))) {
        return forbidden_step(
            w, WRONG_APPEND_SENT, p->from, NULL,
            to_entries_from(request->index + 1),
            "the leader, server %d, sent entries after index %" PRIu64
            " that differ from its saved log",
            p->from, request->index);
    }
    return NULL;
}

void appends_catch_up(struct witness *w, int leader)
{
    for (int to = 0; to < w->count && w->indexes == AGREES; to++) {
        struct link *link = link_of(w, leader, to);
        struct claim *made =
            link->early.call != 0 ? check_append(w, &link->early) : NULL;
        if (made) {
            made->at = link->early.sent_at;
            move_forbidden_step(made, &link->early_sending);
        }
        link->early.call = 0;
    }
}

static void check_snapshot(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    uint64_t term = slot_of(w, p->from, request->index)->term;
    if (w->indexes != AGREES) {
        return;
    }
    /* Only the tester's own snapshots say where they end, and a Raft may wrap
     * them in bytes of its own. */
    bool is_other = !w->lab->test->service && !request->in_chunks &&
                    request->data_index != request->index;
    if (is_other && request->data_index == 0) {
        forbidden_step(
            w, WRONG_SNAPSHOT_SENT, p->from, NULL,
            to_entries_from(request->index),
            "the leader, server %d, sent a snapshot for index %" PRIu64
            " without the service's bytes",
            p->from, request->index);
    } else if (is_other && request->data_index < INT32_MAX && w->base_agrees) {
        forbidden_step(
            w, WRONG_SNAPSHOT_SENT, p->from, NULL,
            to_entries_from(request->index),
            "the leader, server %d, sent a snapshot for index %" PRIu64
            ", but its data covers the log up to index %" PRIu64,
            p->from, request->index, request->data_index);
    } else if (term != 0 && term != request->index_term) {
        forbidden_step(w, WRONG_SNAPSHOT_SENT, p->from, NULL,
                       to_entries_from(request->index),
                       "the leader, server %d, sent term %" PRIu64
                       " for snapshot index %" PRIu64
                       ", which has term %" PRIu64,
                       p->from, request->index_term, request->index, term);
    }
}

/* A thread may be late with a request, but only of a term in which its server
 * has asked for votes, and not in place of a leader's first heartbeats. */
static void check_term(struct witness *w, const struct passage *p)
{
    const struct seen *seen = &w->servers[p->from];
    uint64_t term = p->request.term;
    const struct vote *vote = &seen->votes[term % TERMS_KEPT];
    bool is_overdue = !w->lab->stalling && !w->unsteady &&
                      seen->sent_as_leader_at < seen->led_at &&
                      seen->led_at + SILENCE_MOST / 2 < w->now;
    if (leads(seen) && term < seen->led && knows(w, OF_VOTES) &&
        !w->lab->test->fixed_leader &&
        (term == 0 || is_overdue || vote->term < term ||
         (vote->term == term && vote->candidate != p->from))) {
        forbidden_step(
            w, WRONG_TERM_SENT, p->from, NULL, to_terms_from(seen->led),
            "the leader of term %" PRIu64 ", server %d, sent an %s with "
            "term %" PRIu64,
            seen->led, p->from, p->method, term);
    }
}

void appends_sent(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    struct link *link = link_of(w, p->from, p->to);
    check_term(w, p);
    votes_see_leader(w, p->from, request->term, NULL);
    if (request->term == w->servers[p->from].led) {
        w->servers[p->from].sent_as_leader_at = w->now;
    }
    if (request->term > link->term) {
        link->term = request->term;
        link->sent_end = link->accepted = link->confirmed = 0;
    }
    if (!request->has_log) {
        return;
    }
    if (request->term == link->term) {
        raise_to(&link->sent_end, request_end(request));
    }
    if (request->kind == ASKS_SNAPSHOT) {
        check_snapshot(w, p);
        return;
    }
    if (w->indexes == UNTESTED && request->count > 0) {
        link->early = *p;
        link->early_sending = sight(w, p->from, 0);
    }
    check_append(w, p);
    if (w->asked_indexes == AGREES) {
        commits_see(w, p->from, request->commit);
    }
}

/* ---- Followers ----------------------------------------------------------*/

/* Compare the follower's log with the entry before the new ones. Before it must
 * save, its log may be ahead of the saved one. */
static void compare(const struct witness *w, const struct passage *p,
                    bool *matches, bool *mismatches)
{
    const struct request *request = &p->request;
    const struct disk *log = log_of(w, p->to);
    uint64_t term = 0;
    bool known = log && term_at(log, request->index, &term);
    *matches = known && term == request->index_term;
    *mismatches =
        request->kind == ASKS_APPEND && request->index > 0 && !*matches &&
        ((log && w->indexes == AGREES &&
          (known || request->index > disk_last(log))) ||
         never_held(w, p->to,
                    (struct position){request->index, request->index_term}));
}

void appends_delivered(struct witness *w, struct passage *p)
{
    compare(w, p, &p->matched, &p->mismatched);
    w->servers[p->to].may_truncate = true;
}

static void check_consistency(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    bool matches, mismatches;
    compare(w, p, &matches, &mismatches);
    if (p->mismatched && is_alone(w, p) && (mismatches || request->count > 0)) {
        forbidden_step(
            w, MISMATCH_ACCEPTED, p->to, p,
            to_entries_from(w->servers[p->to].delivered),
            "server %d accepted an %s of server %d whose previous entry "
            "(index %" PRIu64 ", term %" PRIu64 ") it did not have",
            p->to, p->method, p->from, request->index, request->index_term);
    }
}

/* False: the log lacks the entry, which is now a debt. */
static bool check_stored(struct witness *w, const struct passage *p,
                         uint64_t index, struct logged sent)
{
    const struct seen *seen = &w->servers[p->to];
    const struct logged *entry = disk_entry(&seen->disk, index);
    if (index <= seen->disk.base || (entry && entry->term == sent.term)) {
        return true;
    }
    struct claim *debt = debt_of(w, p->to, OWES_ENTRY, sent.term, index);
    if (entry) {
        claim(w, ENTRY_NOT_SAVED, debt, p->to, p,
              "server %d acknowledged index %" PRIu64 " with term %" PRIu64
              " to server %d, but its saved log had term %" PRIu64 " there",
              p->to, index, sent.term, p->from, entry->term);
    } else {
        claim(w, ENTRY_NOT_SAVED, debt, p->to, p,
              "server %d acknowledged index %" PRIu64
              " to server %d, but its saved log ended at index %" PRIu64,
              p->to, index, p->from, disk_last(&seen->disk));
    }
    /* If its saves are up to date, no crash is needed for harm. */
    if (entry && (must_save(w) || !w->has_owed)) {
        forbidden_steps_add(w, debt, to_entries_from(index));
    }
    debt_is_made(w, p->to, OWES_ENTRY);
    return false;
}

/* The follower has the leader's term at an index, but not its command. */
static void blame_command(struct witness *w, const struct passage *p,
                          uint64_t index)
{
    const struct seen *seen = &w->servers[p->to];
    const struct logged *entry = disk_entry(&seen->disk, index);
    const struct logged *old = seen->saves == p->saves_before
                                   ? entry
                                   : disk_entry(&seen->spare, index);
    /* Figure 2 says to keep an entry of the same term. Who made a second one is
     * not known here. */
    if (is_alone(w, p) && seen->saves <= p->saves_before + 1 &&
        (!old || index > p->last_before || old->term != entry->term)) {
        forbidden_step(w, WRONG_ENTRIES_STORED, p->to, p,
                       to_entries_from(index),
                       "server %d saved %s command at index %" PRIu64
                       " in place of the one that server %d had sent",
                       p->to, entry->command == 0 ? "an empty" : "another",
                       index, p->from);
    }
}

static void check_entries(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    const struct seen *seen = &w->servers[p->to];
    const struct disk *log = log_of(w, p->to);
    uint64_t end = request_end(request);
    if (!log || log->term > request->term || request->count == 0 ||
        !check_stored(w, p, request->index + 1, request->first) ||
        !check_stored(w, p, end, request->last)) {
        return;
    }
    bool first_differs =
        differs(disk_entry(log, request->index + 1), request->first);
    /* The save may also hold entries that an earlier one had left out. */
    if (is_alone(w, p) && seen->saves == p->saves_before + 1 &&
        disk_last(log) > p->last_before &&
        disk_last(log) >
            seen->holds.reached[request->term % TERMS_KEPT].index &&
        disk_last(log) > end && disk_last(log) > seen->started) {
        forbidden_step(
            w, WRONG_ENTRIES_STORED, p->to, p,
            to_entries_from(request->index + 1),
            "server %d got the entries %" PRIu64 " to %" PRIu64
            ", but its saved log grew from index %" PRIu64 " to %" PRIu64,
            p->to, request->index + 1, end, p->last_before, disk_last(log));
    } else if (first_differs || differs(disk_entry(log, end), request->last)) {
        blame_command(w, p, first_differs ? request->index + 1 : end);
    }
}

static void check_accepted(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    const struct disk *log = log_of(w, p->to);
    const struct disk *disk = &w->servers[p->to].disk;
    if (request->term < p->term_before) {
        forbidden_step(
            w, OLD_REQUEST_ACCEPTED, p->to, p, to_terms_from(request->term),
            "server %d accepted server %d's %s of term %" PRIu64
            " after it had reached term %" PRIu64,
            p->to, p->from, p->method, request->term, p->term_before);
    } else if (request->has_log && request->kind == ASKS_APPEND) {
        check_consistency(w, p);
        check_entries(w, p);
    } else if (request->has_log && log && log->term <= request->term &&
               w->base_agrees) {
        check_stored(w, p, request->index,
                     (struct logged){.term = request->index_term});
    }
    if (disk->readable && disk->term < request->term) {
        claim(w, VOTE_NOT_SAVED,
              debt_of(w, p->to, OWES_VOTE, request->term - 1, 1), p->to, p,
              "server %d accepted an %s of term %" PRIu64
              " without having saved that term",
              p->to, p->method, request->term);
    }
}

/* No reply will show what a handler did that the failure interrupted. */
void appends_end(struct witness *w, int server)
{
    const struct seen *seen = &w->servers[server];
    const struct passage *p = &seen->input;
    const struct request *request = &p->request;
    const struct disk *log = log_of(w, server);
    if (seen->handlers != 1 || seen->input_kind != GOT_CALL || !log ||
        !is_alone(w, p) || !request->has_log || request->kind == ASKS_VOTE ||
        seen->saves == p->saves_before) {
        return;
    }
    const struct logged *first = disk_entry(log, request->index + 1);
    bool has_taken = p->matched && request->count > 0;
    if (has_taken && seen->reported &&
        seen->report.last_index == disk_last(log) &&
        disk_last(log) > p->last_before &&
        disk_last(log) < request_end(request)) {
        forbidden_step(
            w, WRONG_ENTRIES_STORED, server, p,
            to_entries_from(disk_last(log) + 1),
            "server %d got the entries up to index %" PRIu64
            " from server %d, but saved only those up to index %" PRIu64,
            server, request_end(request), p->from, disk_last(log));
    } else if (disk_last(log) == request_end(request) &&
               disk_last(log) > p->last_before && log->term < request->term) {
        forbidden_step(w, VOTE_NOT_SAVED, server, p, to_terms_from(log->term),
                       "server %d stored server %d's %s of term %" PRIu64
                       ", but saved %" PRIu64 " as its own term",
                       server, p->from, p->method, request->term, log->term);
    } else if (has_taken && first && first->term != request->first.term &&
               disk_entry(log, disk_last(log))->command ==
                   request->last.command) {
        forbidden_step(
            w, CONFLICT_KEPT, server, p, to_entries_from(request->index + 1),
            "server %d appended server %d's entries, but kept its "
            "conflicting entry of term %" PRIu64 " at index %" PRIu64,
            server, p->from, first->term, request->index + 1);
    }
}

/* Did a server treat a request of its leader as that of a stranger? */
static void see_spurning(struct witness *w, const struct passage *p,
                         struct answer answer)
{
    const struct seen *seen = &w->servers[p->to];
    const struct request *request = &p->request;
    if (request->kind != ASKS_APPEND || request->term < seen->term ||
        answer.term > request->term || !is_alone(w, p)) {
        return;
    }
    if (seen->reported && seen->report.role == LAB_CANDIDATE &&
        seen->report.term == request->term) {
        claim(w, CANDIDATE_STAYS, &w->spurning, p->to, p,
              "server %d answered server %d's %s of its own term, %" PRIu64
              ", and still reported that it was a candidate",
              p->to, p->from, p->method, request->term);
    }
    /* A request that starts within the committed entries is outdated. */
    if (!answer.yes && p->matched && request->index >= seen->may_commit &&
        seen->saved_snapshot <= request->index) {
        claim(w, MATCH_REFUSED, &w->spurning, p->to, p,
              "server %d refused server %d's %s of term %" PRIu64
              ", although its saved log matched previous index %" PRIu64,
              p->to, p->from, p->method, request->term, request->index);
    }
}

void appends_answered(struct witness *w, struct passage *p,
                      struct answer answer)
{
    const struct request *request = &p->request;
    struct link *link = link_of(w, p->from, p->to);
    struct seen *seen = &w->servers[p->to];
    see_spurning(w, p, answer);
    if (!answer.yes || request->unfinished ||
        (request->kind == ASKS_SNAPSHOT && answer.term > request->term)) {
        return;
    }
    if (!request->in_chunks) {
        check_accepted(w, p);
        holdings_accepted(w, p);
    }
    if (is_alone(w, p) && seen->saves > p->saves_before) {
        seen->may_truncate = false;
    }
    if (request->term == link->term) {
        raise_to(&link->accepted, request_end(request));
        p->accepted_then = link->accepted;
    }
    if (request->term == link->term && !request->in_chunks &&
        request->term >= seen->acknowledged_term) {
        seen->acknowledged_term = request->term;
        seen->acknowledged = link->accepted;
    }
}
