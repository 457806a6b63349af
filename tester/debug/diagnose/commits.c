/* commits.c - compares what a server commits with what it was told.
 * Layer: tester/debug/diagnose. See witness.h. Paper: Figure 2, the last rule
 * for leaders, and step 5 of AppendEntries. */
#include "tester/debug/diagnose/witness.h"

/* For each leader, the followers whose acknowledgement of an earlier term has
 * arrived while it led `term`, as bits. */
static struct late_replies {
    uint64_t term, senders;
} late_replies[VERDICT_SERVERS];

static uint64_t least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* A follower may combine what several requests of one leader have said. An
 * entry of the leader's own term proves that the logs agree up to there. */
void commits_delivered(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    struct seen *seen = &w->servers[p->to];
    const struct disk *log = log_of(w, p->to);
    uint64_t term;
    if (request->term < seen->term) {
        return;
    }
    if (request->term > seen->told.term) {
        seen->told.term = request->term;
        seen->told.agreed = 0;
    }
    raise_to(&seen->told.commit,
             request->kind == ASKS_SNAPSHOT ? request->index : request->commit);
    if (request->kind == ASKS_SNAPSHOT || !p->mismatched ||
        seen->handlers > 0) {
        raise_to(&seen->told.agreed, request_end(request));
    }
    if (seen->handlers > 0) {
        raise_to(&seen->told.agreed, seen->may_commit_later);
    }
    if (log && term_at(log, disk_last(log), &term) && term == request->term) {
        raise_to(&seen->told.agreed, disk_last(log));
    }
    seen->may_commit_later = request_end(request);
    raise_to(&seen->may_commit, least(seen->told.commit, seen->told.agreed));
    uint64_t news = least(request->commit, request_end(request));
    if (!p->mismatched && news > seen->delivered &&
        seen->undelivered.index <= seen->delivered) {
        seen->undelivered.index = news;
        seen->undelivered.at = w->now;
    }
}

/* The followers whose replies say that they have the index: bits. */
static uint64_t holders(const struct witness *w, int leader, uint64_t index)
{
    uint64_t servers = 0;
    const struct group *group = group_of(w, leader);
    for (int i = group->first; i < group_end(group); i++) {
        const struct link *link = link_of(w, leader, i);
        if (i != leader && link->term == w->servers[leader].led &&
            link->confirmed >= index) {
            servers |= UINT64_C(1) << i;
        }
    }
    return servers;
}

/* The highest index that a leader knows to be on `count` servers. */
static uint64_t held_by(const struct witness *w, int leader, int count)
{
    const struct group *group = group_of(w, leader);
    uint64_t best = 0;
    for (int i = group->first; i < group_end(group); i++) {
        uint64_t index = link_of(w, leader, i)->confirmed;
        if (index > best &&
            __builtin_popcountll(holders(w, leader, index)) + 1 >= count) {
            best = index;
        }
    }
    return best;
}

/* Of the leader's entry at an index; 0: it is not known. */
static uint64_t term_of(const struct witness *w, int leader, uint64_t index)
{
    const struct slot *slot = slot_of(w, leader, index);
    return slot->sent_in == w->servers[leader].led ? slot->sent.term : 0;
}

static void note_late_reply(const struct witness *w, const struct passage *p)
{
    struct late_replies *late = &late_replies[p->from];
    const struct seen *seen = &w->servers[p->from];
    if (!leads(seen) || p->request.term >= seen->led) {
        return;
    }

    if (late->term != seen->led) {
        *late = (struct late_replies){.term = seen->led};
    }
    late->senders |= UINT64_C(1) << p->to;
}

void commits_returned(struct witness *w, const struct passage *p,
                      struct answer answer)
{
    const struct request *request = &p->request;
    struct link *link = link_of(w, p->from, p->to);
    struct seen *seen = &w->servers[p->from];
    int count = group_of(w, p->from)->count;
    if (!answer.yes || answer.term > request->term || request->unfinished) {
        return;
    }

    note_late_reply(w, p);
    if (request->term != link->term) {
        return;
    }

    raise_to(&link->confirmed, request_end(request));
    /* A field of the Raft's own may repeat an acknowledgement that was lost. */
    raise_to(&link->confirmed, answer.says_more ? p->accepted_then : 0);
    uint64_t index = held_by(w, p->from, count / 2 + 1);
    uint64_t term = term_of(w, p->from, index);
    raise_to(&seen->may_commit, term == 0 || term == seen->led ? index : 0);
    raise_to(&seen->may_commit, held_by(w, p->from, count)); /* §5.4.2 */
    raise_to(&seen->may_commit,
             answer.says_more ? w->servers[p->to].may_commit : 0);
}

static struct claim *blame_minority(struct witness *w, int server,
                                    uint64_t index)
{
    const struct seen *seen = &w->servers[server];
    const struct late_replies *late = &late_replies[server];
    int count = group_of(w, server)->count;
    uint64_t lawful = holders(w, server, index);
    uint64_t all = lawful | (late->term == seen->led ? late->senders : 0);
    bool needs_late = __builtin_popcountll(all) + 1 > count / 2;

    struct claim *made = forbidden_step(
        w, needs_late ? OLD_REPLY_COUNTED : MINORITY_COMMITTED, server, NULL,
        to_commit(seen->may_commit + 1, index),
        "the leader of term %" PRIu64 ", server %d, committed index %" PRIu64
        ", but only %d of the %d other servers had acknowledged it in "
        "that term",
        seen->led, server, index, __builtin_popcountll(lawful), count - 1);
    made->holders = lawful;
    return made;
}

static struct claim *blame_leader(struct witness *w, int server, uint64_t index)
{
    const struct seen *seen = &w->servers[server];
    int count = group_of(w, server)->count;
    uint64_t confirmed = held_by(w, server, count / 2 + 1);
    if (confirmed >= index) {
        return forbidden_step(
            w, OLD_TERM_COMMITTED, server, NULL,
            to_commit(seen->may_commit + 1, index),
            "the leader of term %" PRIu64 ", server %d, committed index "
            "%" PRIu64 " before a majority had acknowledged an entry of its "
            "own term",
            seen->led, server, index);
    }
    return blame_minority(w, server, index);
}

static struct claim *blame_follower(struct witness *w, int server,
                                    uint64_t index)
{
    const struct seen *seen = &w->servers[server];
    const struct passage *input = &seen->input;
    if (input->call != 0 && seen->input_kind == GOT_CALL && input->mismatched &&
        seen->handlers > 0) {
        return forbidden_step(
            w, UNCONFIRMED_COMMIT, server, NULL,
            to_commit(seen->may_commit + 1, index),
            "server %d committed index %" PRIu64
            " while handling an %s whose previous entry (index %" PRIu64
            ", term %" PRIu64 ") it did not have",
            server, index, input->method, input->request.index,
            input->request.index_term);
    }
    return forbidden_step(w, UNCONFIRMED_COMMIT, server, NULL,
                          to_commit(seen->may_commit + 1, index),
                          "server %d committed index %" PRIu64
                          ", but the messages that it "
                          "had received allowed at most index %" PRIu64,
                          server, index, seen->may_commit);
}

/* A leader may count itself only for what it has saved. */
static void check_own_copy(struct witness *w, int server, uint64_t index)
{
    const struct seen *seen = &w->servers[server];
    int others = __builtin_popcountll(holders(w, server, index));
    if (must_save(w) && leads(seen) && seen->disk.readable &&
        w->indexes != DIFFERS && index > disk_last(&seen->disk) && others > 0 &&
        (seen->disk.base == 0 || w->base_agrees) &&
        2 * others <= group_of(w, server)->count) {
        forbidden_step(
            w, ENTRY_NOT_SAVED, server, NULL,
            to_commit(disk_last(&seen->disk) + 1, index),
            "the leader, server %d, counted itself in the majority for index "
            "%" PRIu64 ", although its saved log ended at index %" PRIu64,
            server, index, disk_last(&seen->disk));
    }
}

static bool knows_commits(const struct witness *w, int server)
{
    return knows(w, OF_LOG) && group_of(w, server)->count > 1 &&
           !w->lab->test->fixed_leader;
}

static void move_to_report(const struct witness *w, struct claim *made,
                           uint64_t index)
{
    const struct seen *seen = &w->servers[made->server];
    if (seen->overreach.number >= index) {
        move_forbidden_step(made, &seen->overreach);
    } else if (seen->last_overreach.number >= index) {
        move_forbidden_step(made, &seen->last_overreach);
    }
}

void commits_see(struct witness *w, int server, uint64_t index)
{
    const struct seen *seen = &w->servers[server];
    if (!knows_commits(w, server)) {
        return;
    }
    if (index <= seen->may_commit) {
        check_own_copy(w, server, index);
    } else if (leads(seen)) {
        move_to_report(w, blame_leader(w, server, index), index);
    } else {
        move_to_report(w, blame_follower(w, server, index), index);
    }
}

/* Entries of the Raft's own only raise the indexes of the log above those of
 * the service, so the comparison stays fair. A log that begins with such
 * entries may report them as committed at once. */
void commits_see_report(struct witness *w, int server)
{
    if (w->sent_indexes == AGREES || w->indexes == AGREES) {
        commits_see(w, server, w->servers[server].report.commit_index);
    }
}

/* If the server's own commit index is lower, too, the applier is at fault, and
 * not the rule for commits. */
void commits_see_delivery(struct witness *w, int server, uint64_t index)
{
    const struct seen *seen = &w->servers[server];
    if (!knows_commits(w, server) || index <= seen->may_commit) {
        return;
    }

    forbidden_steps_confirm_commit(server, index);
    if ((w->sent_indexes == AGREES || w->indexes == AGREES) &&
        (seen->reported ? index > seen->report.commit_index : !leads(seen))) {
        struct claim *made = forbidden_step(
            w, EARLY_DELIVERY, server, NULL,
            to_commit(seen->may_commit + 1, index),
            "server %d put index %" PRIu64 " on its apply channel, but the "
            "messages that it had received allowed at most index %" PRIu64,
            server, index, seen->may_commit);
        move_to_report(w, made, index);
    }
    commits_see(w, server, index);
}
