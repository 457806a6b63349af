/* commits.c - compares what a server commits with what it was told.
 * Layer: tester/debug/diagnose. See witness.h. Paper: Figure 2, the last rule
 * for leaders, and step 5 of AppendEntries. */
#include "tester/debug/diagnose/witness.h"

/* The followers whose replies say that they have the index: bits. */
static uint64_t holders(const struct witness *w, int leader, uint64_t term,
                        uint64_t index)
{
    uint64_t servers = 0;
    const struct group *group = group_of(w, leader);
    for (int i = group->first; i < group_end(group); i++) {
        const struct link *link = link_of(w, leader, i);
        if (i != leader && link->term == term && link->confirmed >= index) {
            servers |= UINT64_C(1) << i;
        }
    }
    return servers;
}

uint64_t commits_confirmed(const struct witness *w, int leader)
{
    const struct group *group = group_of(w, leader);
    uint64_t best = 0;
    for (int i = group->first; i < group_end(group); i++) {
        uint64_t index = link_of(w, leader, i)->confirmed;
        uint64_t servers = holders(w, leader, w->servers[leader].led, index);
        if (index > best &&
            2 * (__builtin_popcountll(servers) + 1) > group->count) {
            best = index;
        }
    }
    return best;
}

void commits_returned(struct witness *w, const struct passage *p,
                      struct answer answer)
{
    const struct request *request = &p->request;
    struct link *link = link_of(w, p->from, p->to);
    struct seen *seen = &w->servers[p->from];
    if (!answer.yes || answer.term > request->term || request->unfinished) {
        return;
    }
    if (request->term != link->term) {
        link->former.term = request->term;
        link->former.index = request_end(request);
        link->former.at = w->now;
        return;
    }
    if (request_end(request) <= link->confirmed) {
        return;
    }
    link->confirmed = request_end(request);
    uint64_t index = commits_confirmed(w, p->from);
    const struct disk *log = log_of(w, p->from);
    const struct logged *entry = log ? disk_entry(log, index) : NULL;
    bool on_all = __builtin_popcountll(holders(w, p->from, seen->led, index)) ==
                  group_of(w, p->from)->count - 1;
    if (index > seen->may_commit &&
        (!entry || entry->term == seen->led || on_all)) {
        seen->may_commit = index;
    }
}

static void blame_leader(struct witness *w, int server, uint64_t index)
{
    const struct seen *seen = &w->servers[server];
    uint64_t confirmed = commits_confirmed(w, server);
    const struct logged *entry = disk_entry(&seen->disk, confirmed);
    struct text text = lapse_begin(w, server, NULL);
    text_put(&text,
             "the leader of term %" PRIu64
             ", server %d, committed index %" PRIu64,
             seen->led, server, index);
    if (confirmed >= index && entry) {
        text_put(&text,
                 " by counting replicas of an entry of term %" PRIu64
                 ", when no entry of its own term was on a majority",
                 entry->term);
        return;
    }
    uint64_t servers = holders(w, server, seen->led, index);
    text_put(&text, servers ? " when only " : " when ");
    put_servers(&text, servers);
    text_put(&text, " had acknowledged it in that term");
    const struct group *group = group_of(w, server);
    for (int i = group->first; i < group_end(group); i++) {
        const struct link *link = link_of(w, server, i);
        if (!(servers >> i & 1) && link->former.index >= index) {
            text_put(&text, "; server %d had done so in term %" PRIu64 "%s", i,
                     link->former.term,
                     link->former.at > seen->led_at
                         ? ", in a reply that arrived in the new term"
                         : ", before this election");
            put_overcount(w, &text, server, index, servers);
            return;
        }
    }
    put_occasion(w, &text, server);
    put_overcount(w, &text, server, index, servers);
}

static void blame_follower(struct witness *w, int server, uint64_t index)
{
    const struct seen *seen = &w->servers[server];
    const struct passage *input = &seen->input;
    struct text text = lapse_begin(w, server, NULL);
    bool by_append = input->call != 0 && seen->input_kind == A_CALL &&
                     input->request.kind == ASKS_APPEND;
    if (by_append && input->mismatched && seen->handlers > 0) {
        text_put(&text,
                 "server %d advanced its commit index to %" PRIu64
                 " for server %d's %s, although its log did not match the "
                 "previous index %" PRIu64 " and previous term %" PRIu64,
                 server, index, input->from, input->method,
                 input->request.index, input->request.index_term);
        return;
    }
    text_put(&text,
             "server %d took index %" PRIu64 " for committed when leaders had "
             "confirmed its log as committed only up to index %" PRIu64,
             server, index, seen->may_commit);
    if (input->call == 0 && seen->life > 1) {
        text_put(&text, ", directly after a restart");
    }
    put_occasion(w, &text, server);
    if (by_append) {
        text_put(&text, "; that request had commit index %" PRIu64 "%s",
                 input->request.commit,
                 input->mismatched ? " and did not match its log" : "");
    }
}

/* A leader may count itself only for what it has saved. */
static void check_own_copy(struct witness *w, int server, uint64_t index)
{
    const struct seen *seen = &w->servers[server];
    int others = __builtin_popcountll(holders(w, server, seen->led, index));
    if (must_save(w) && !w->blind && leads(seen) && seen->disk.readable &&
        index > disk_last(&seen->disk) && others > 0 &&
        (seen->disk.base == 0 || w->base_agrees) &&
        2 * others <= group_of(w, server)->count) {
        struct text text = lapse_begin(w, server, NULL);
        text_put(&text,
                 "the leader, server %d, counted itself to commit index "
                 "%" PRIu64 ", although its saved log ended at index %" PRIu64,
                 server, index, disk_last(&seen->disk));
    }
}

static bool knows_commits(const struct witness *w, int server)
{
    const struct seen *seen = &w->servers[server];
    return !w->blind && w->indexes != DIFFERS &&
           group_of(w, server)->count > 1 && !w->lab->test->fixed_leader &&
           (seen->stood != 0 || seen->heard_at != 0);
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
        blame_leader(w, server, index);
    } else {
        blame_follower(w, server, index);
    }
}

/* If the server's own commit index is lower, too, the applier is at fault, and
 * not the rule for commits. */
void commits_see_delivery(struct witness *w, int server, uint64_t index)
{
    const struct seen *seen = &w->servers[server];
    if (knows_commits(w, server) && seen->reported &&
        index > seen->may_commit && index > seen->report.commit_index) {
        struct text text = lapse_begin(w, server, NULL);
        text_put(&text,
                 "server %d put index %" PRIu64 " on its apply channel before "
                 "it could know that it was committed; its reported commit "
                 "index was %" PRIu64,
                 server, index, seen->report.commit_index);
    }
    commits_see(w, server, index);
}
