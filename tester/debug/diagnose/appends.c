/* appends.c - holds leaders and followers to the rules of replication.
 * Layer: tester/debug/diagnose. See witness.h. Paper: Figure 2, AppendEntries,
 * and Figure 13. What votes.c says about other threads holds here, too. */
#include "tester/debug/diagnose/witness.h"

static uint64_t least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static void raise_to(uint64_t *number, uint64_t to)
{
    *number = to > *number ? to : *number;
}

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

/* A leader's log only grows, so a request stays true for its whole term. */
static void check_append(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    const struct disk *log = log_of(w, p->from);
    uint64_t term;
    if (!log || log->term != request->term) {
        return;
    }
    if (term_ever_at(w, p->from, log, request->index, &term) &&
        term != request->index_term) {
        struct text text = lapse_begin(w, p->from, NULL);
        text_put(&text,
                 "the leader, server %d, sent previous index %" PRIu64
                 " with previous term %" PRIu64
                 ", but that entry has term %" PRIu64 " in its log",
                 p->from, request->index, request->index_term, term);
        if (request->index < log->base) {
            text_put(&text, ", which it has trimmed up to index %" PRIu64,
                     log->base);
        }
    } else if (request->count > 0 && request->index < log->base &&
               is_misplaced(w, p)) {
        struct text text = lapse_begin(w, p->from, NULL);
        text_put(&text,
                 "the leader, server %d, sent another command for index "
                 "%" PRIu64 " than the one that it had discarded there, when "
                 "it trimmed its log up to index %" PRIu64,
                 p->from, request->index + 1, log->base);
    } else if (request->count > 0 && is_saved_wrongly(w, p, log)) {
        struct text text = lapse_begin(w, p->from, NULL);
        text_put(
            &text,
            "the leader, server %d, had saved another command at index %" PRIu64
            " than the one that raft_start() had accepted, and that it sent",
            p->from, request->index + 1);
        put_trimming(w, &text, p->from, request->index + 1);
    } else if (request->count > 0 &&
               (differs(disk_entry(log, request->index + 1), request->first) ||
                differs(disk_entry(log, request_end(request)),
                        request->last))) {
        const struct logged *own = disk_entry(log, request->index + 1);
        struct text text = lapse_begin(w, p->from, NULL);
        text_put(&text,
                 "the leader, server %d, sent entries after index %" PRIu64
                 " whose terms or commands are not those that follow that "
                 "index in its log",
                 p->from, request->index);
        if (own && own->command != 0 && request->first.command == 0) {
            text_put(&text, ": the first has an empty command");
        }
        put_trimming(w, &text, p->from, request->index + 1);
    }
}

void appends_catch_up(struct witness *w, int leader)
{
    for (int to = 0; to < w->count && w->indexes == AGREES; to++) {
        struct link *link = link_of(w, leader, to);
        if (link->early.call != 0 && w->lapse.text[0] == '\0') {
            check_append(w, &link->early);
            w->lapse.at = link->early.sent_at;
            w->lapse.site = link->sites[ASKS_APPEND];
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
    if (!w->lab->test->service && !request->in_chunks &&
        request->data_index != request->index) {
        struct text text = lapse_begin(w, p->from, NULL);
        text_put(&text,
                 "the leader, server %d, sent a snapshot for index %" PRIu64,
                 p->from, request->index);
        if (request->data_index == 0) {
            text_put(&text, " without its bytes");
        } else {
            put_snapshot_end(&text, request->data_index);
        }
    } else if (term != 0 && term != request->index_term) {
        struct text text = lapse_begin(w, p->from, NULL);
        text_put(&text,
                 "the leader, server %d, sent a snapshot with last term "
                 "%" PRIu64 ", but its last entry, at index %" PRIu64
                 ", has term %" PRIu64,
                 p->from, request->index_term, request->index, term);
    }
}

/* A thread may be late with a request of a term that its server did lead. */
static void check_term(struct witness *w, const struct passage *p)
{
    const struct seen *seen = &w->servers[p->from];
    uint64_t term = p->request.term;
    const struct vote *vote = &seen->votes[term % VOTES_KEPT];
    if (leads(seen) && term < seen->led &&
        (term == 0 || (vote->term == term && vote->candidate != p->from) ||
         (!w->lab->stalling && w->now > seen->led_at + SILENCE_MOST / 2))) {
        struct text text = lapse_begin(w, p->from, NULL);
        text_put(&text,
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
        link->former.term = link->term;
        link->former.index = link->confirmed;
        link->former.at = 0;
        raise_to(&link->once_confirmed, link->confirmed);
        link->term = request->term;
        link->sent_end = link->accepted = link->confirmed = link->told = 0;
        link->refusals = link->snapshots = 0;
    }
    if (request->term == link->term) {
        if (link->confirmed > request->index) {
            link->resent +=
                least(link->confirmed - request->index, request->count);
        }
        raise_to(&link->sent_end, request_end(request));
    }
    if (request->kind == ASKS_SNAPSHOT) {
        link->snapshot_at = w->now;
        check_snapshot(w, p);
    } else {
        link->heartbeats += request->count == 0;
        raise_to(&link->most_entries, request->count);
        if (w->indexes == UNTESTED && request->count > 0) {
            link->early = *p;
        }
        check_append(w, p);
        commits_see(w, p->from, request->commit);
    }
}

/* ---- Followers ----------------------------------------------------------*/

/* Compare the follower's log with the entry before the new ones. */
static void compare(const struct witness *w, const struct passage *p,
                    bool *matches, bool *mismatches)
{
    const struct disk *log = log_of(w, p->to);
    uint64_t term = 0;
    bool known = log && term_at(log, p->request.index, &term);
    *matches = known && term == p->request.index_term;
    *mismatches = known ? !*matches : log && p->request.index > disk_last(log);
}

/* Step 5 of AppendEntries. An entry of the leader's own term proves that the
 * logs agree up to there. */
static uint64_t commit_allowed(const struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    const struct disk *log = log_of(w, p->to);
    uint64_t term;
    if (request->kind == ASKS_SNAPSHOT) {
        return request->index;
    }
    uint64_t agreed = p->mismatched && w->servers[p->to].handlers == 0
                          ? 0
                          : request_end(request);
    if (log && term_at(log, disk_last(log), &term) && term == request->term) {
        raise_to(&agreed, disk_last(log));
    }
    return least(request->commit, agreed);
}

void appends_delivered(struct witness *w, struct passage *p)
{
    struct seen *seen = &w->servers[p->to];
    compare(w, p, &p->matched, &p->mismatched);
    seen->may_truncate = true;
    if (p->request.term >= seen->term) {
        seen->heard_from = p->from;
        seen->heard_at = w->now;
        raise_to(&seen->may_commit, commit_allowed(w, p));
        if (seen->handlers > 0) {
            raise_to(&seen->may_commit, seen->may_commit_later);
        }
        seen->may_commit_later =
            least(p->request.commit, request_end(&p->request));
    }
}

static void check_consistency(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    const struct seen *seen = &w->servers[p->to];
    bool matches, mismatches;
    uint64_t term;
    compare(w, p, &matches, &mismatches);
    if (!p->mismatched || !is_alone(w, p) ||
        (!mismatches && request->count == 0)) {
        return;
    }
    struct text text = lapse_begin(w, p->to, p);
    text_put(&text,
             "server %d accepted server %d's %s with previous index %" PRIu64
             " and previous term %" PRIu64 ", although ",
             p->to, p->from, p->method, request->index, request->index_term);
    if (request->index <= p->last_before &&
        term_at(&seen->disk, request->index, &term)) {
        text_put(&text, "its saved entry there has term %" PRIu64, term);
    } else {
        text_put(&text, "its saved log ended at index %" PRIu64,
                 p->last_before);
    }
}

/* False: the log lacks the entry, which is now a debt. */
static bool check_stored(struct witness *w, const struct passage *p,
                         uint64_t index, struct logged sent)
{
    const struct disk *log = &w->servers[p->to].disk;
    const struct logged *entry = disk_entry(log, index);
    if (index <= log->base || (entry && entry->term == sent.term)) {
        return true;
    }
    struct text text = debt_begin(w, p->to, OWES_ENTRY, sent.term, index, p);
    const struct claim *debt = &w->servers[p->to].debts[OWES_ENTRY].claim;
    text_put(&text,
             "server %d acknowledged %s up to index %" PRIu64
             " to server %d, but its saved log ",
             p->to, p->request.kind == ASKS_APPEND ? "entries" : "a snapshot",
             request_end(&p->request), p->from);
    if (entry) {
        text_put(&text,
                 "%s an entry of term %" PRIu64 " at index %" PRIu64
                 ", where the leader's has term %" PRIu64,
                 index > p->last_before ? "got" : "kept", entry->term, index,
                 sent.term);
    } else {
        text_put(&text, "ended at index %" PRIu64, disk_last(log));
    }
    if (w->first_debt.text[0] == '\0') {
        w->first_debt = *debt;
    }
    if (entry && w->lapse.text[0] == '\0') { /* no crash is needed for harm */
        w->lapse = *debt;
    }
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
    bool is_old = old && index <= p->last_before && is_alone(w, p) &&
                  seen->saves <= p->saves_before + 1 &&
                  old->command == entry->command;
    struct text text = lapse_begin(w, p->to, p);
    if (is_old && old->term == entry->term) { /* Figure 2 says to keep it */
        text_put(&text,
                 "there were two different commands with index %" PRIu64
                 " and term %" PRIu64 ": server %d sent one, and server %d "
                 "already had the other",
                 index, entry->term, p->from, p->to);
    } else if (is_old) {
        text_put(&text,
                 "server %d gave its conflicting entry at index %" PRIu64
                 " the term of server %d's entry, but kept the old command",
                 p->to, index, p->from);
    } else {
        text_put(&text,
                 "server %d stored %s command at index %" PRIu64
                 " instead of the one that server %d had sent",
                 p->to, entry->command == 0 ? "an empty" : "another", index,
                 p->from);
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
    bool alone = is_alone(w, p) && seen->saves == p->saves_before + 1;
    bool overlong = disk_last(log) > end && disk_last(log) > p->last_before;
    bool first_differs =
        differs(disk_entry(log, request->index + 1), request->first);
    bool any_differs =
        first_differs || differs(disk_entry(log, end), request->last);
    if (overlong && (alone || any_differs)) {
        struct text text = lapse_begin(w, p->to, p);
        text_put(&text,
                 "server %d did not store the entries for indexes %" PRIu64
                 " to %" PRIu64 " at those indexes: its log ended at index "
                 "%" PRIu64 " before the %s, and at index %" PRIu64 " after it",
                 p->to, request->index + 1, end, p->last_before, p->method,
                 disk_last(log));
    } else if (any_differs) {
        blame_command(w, p, first_differs ? request->index + 1 : end);
    }
}

static void check_accepted(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    const struct disk *log = log_of(w, p->to);
    if (request->term < p->term_before) {
        struct text text = lapse_begin(w, p->to, p);
        text_put(&text,
                 "server %d accepted server %d's %s of term %" PRIu64
                 " when it was in term %" PRIu64,
                 p->to, p->from, p->method, request->term, p->term_before);
    } else if (request->kind == ASKS_APPEND) {
        check_consistency(w, p);
        check_entries(w, p);
    } else if (log && log->term <= request->term && w->base_agrees) {
        check_stored(w, p, request->index,
                     (struct logged){.term = request->index_term});
    }
    const struct disk *disk = &w->servers[p->to].disk;
    if (disk->readable && disk->term < request->term) {
        struct text text =
            debt_begin(w, p->to, OWES_VOTE, request->term - 1, UINT32_MAX, p);
        text_put(&text,
                 "server %d accepted an %s of term %" PRIu64
                 " without having saved that term",
                 p->to, p->method, request->term);
    }
}

/* No reply will show the term of a handler that the failure interrupted. */
static void check_adopted(struct witness *w, int server)
{
    const struct seen *seen = &w->servers[server];
    const struct passage *p = &seen->input;
    if (seen->handlers == 1 && seen->input_kind == A_CALL && is_alone(w, p) &&
        (p->request.kind == ASKS_APPEND || p->request.kind == ASKS_SNAPSHOT) &&
        seen->reported && seen->report.term < p->request.term &&
        seen->report.last_index == request_end(&p->request) &&
        log_of(w, server) && seen->report.last_index > p->last_before &&
        seen->saves > p->saves_before && seen->disk.term < p->request.term) {
        struct text text = lapse_begin(w, server, p);
        text_put(&text,
                 "server %d acted on server %d's %s of term %" PRIu64
                 ", but stayed in term %" PRIu64,
                 server, p->from, p->method, p->request.term,
                 seen->report.term);
    }
}

/* Nor will a reply say that it has stored the entries. */
static void check_merged(struct witness *w, int server)
{
    const struct seen *seen = &w->servers[server];
    const struct passage *p = &seen->input;
    const struct disk *log = log_of(w, server);
    if (seen->handlers != 1 || seen->input_kind != A_CALL || !log ||
        !is_alone(w, p) || p->request.kind != ASKS_APPEND || !p->matched ||
        p->request.count == 0 || seen->log_changed != p->request.term ||
        seen->saves == p->saves_before) {
        return;
    }
    const struct logged *first = disk_entry(log, p->request.index + 1);
    const struct logged *last = disk_entry(log, disk_last(log));
    if (first && first->term != p->request.first.term &&
        last->command == p->request.last.command) {
        struct text text = lapse_begin(w, server, p);
        text_put(&text,
                 "server %d appended server %d's entries, but kept its "
                 "conflicting entry of term %" PRIu64 " at index %" PRIu64
                 " before them, so it did not truncate its log there",
                 server, p->from, first->term, p->request.index + 1);
    }
}

void appends_end(struct witness *w)
{
    for (int i = 0; i < w->count; i++) {
        const struct seen *seen = &w->servers[i];
        const struct passage *p = &seen->input;
        const struct disk *log = log_of(w, i);
        if (seen->handlers == 1 && seen->input_kind == A_CALL && log &&
            is_alone(w, p) && p->request.kind == ASKS_APPEND && p->matched &&
            disk_last(log) > p->last_before &&
            disk_last(log) < request_end(&p->request)) {
            struct text text = lapse_begin(w, i, p);
            text_put(
                &text,
                "server %d got the entries up to index %" PRIu64
                " from server %d, but stored only those up to index %" PRIu64,
                i, request_end(&p->request), p->from, disk_last(log));
        }
        check_adopted(w, i);
        check_merged(w, i);
    }
}

/* Did a server treat a request of its leader as that of a stranger? */
static void see_spurning(struct witness *w, const struct passage *p,
                         struct answer answer)
{
    struct seen *seen = &w->servers[p->to];
    const struct request *request = &p->request;
    if (request->kind != ASKS_APPEND || request->term < seen->term ||
        answer.term > request->term || !is_alone(w, p)) {
        return;
    }
    bool stands = seen->reported && seen->report.role == LAB_CANDIDATE &&
                  seen->report.term == request->term;
    bool baseless = !answer.yes && (p->matched || request->index == 0);
    seen->spurned.text[0] = '\0';
    if (stands || baseless) {
        struct text text = claim_begin(w, &seen->spurned, p->to, p);
        text_put(&text,
                 "server %d %s server %d's %s of its own term, %" PRIu64 "%s%s",
                 p->to, answer.yes ? "accepted" : "refused", p->from, p->method,
                 request->term, baseless ? ", although its log matched" : "",
                 stands ? ", and remained a candidate" : "");
    }
}

void appends_answered(struct witness *w, const struct passage *p,
                      struct answer answer)
{
    const struct request *request = &p->request;
    struct link *link = link_of(w, p->from, p->to);
    struct seen *seen = &w->servers[p->to];
    bool is_snapshot = request->kind == ASKS_SNAPSHOT;
    bool yes = answer.yes && !(is_snapshot && answer.term > request->term);
    if (yes && !request->in_chunks) {
        check_accepted(w, p);
    }
    see_spurning(w, p, answer);
    if (yes && is_alone(w, p) && seen->saves > p->saves_before) {
        seen->may_truncate = false;
    }
    if (request->term != link->term) {
        return;
    }
    if (!yes) {
        if (link->refusals == 0 || request->index < link->lowest_refused) {
            link->lowest_refused = request->index;
            link->lowered_at = w->now;
        }
        if (link->refusals++ == 0) {
            link->first_refused = request->index;
        }
        /* A refusal without a reason says more than those that follow it. */
        bool baseless = p->matched && is_alone(w, p);
        /* Of the others, the lowest index shows where the leader is stuck. */
        bool says_more = request->index <= link->refused.request.index ||
                         link->refused.delivered_at + SIM_SECOND < w->now;
        if (baseless || link->refusals == 1 || (!link->baseless && says_more)) {
            link->refused = *p;
            link->refusal = link->reply;
            link->hint = answer;
            link->baseless = baseless;
        }
        link->refused_at = w->now;
    } else if (!request->unfinished) {
        if (request_end(request) > link->accepted) {
            link->accepted_at = w->now;
            link->accepted = request_end(request);
            link->refusals = link->snapshots = 0;
        }
        link->snapshots += is_snapshot;
        raise_to(&link->told,
                 is_snapshot ? request->index
                             : least(request->commit, request_end(request)));
        if (request->term >= seen->acknowledged_term) {
            seen->acknowledged_term = request->term;
            seen->acknowledged = link->accepted;
        }
    }
}
