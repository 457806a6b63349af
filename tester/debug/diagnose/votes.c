/* votes.c - holds voters and candidates to the rules of elections.
 * Layer: tester/debug/diagnose. See witness.h. Paper: Figure 2, RequestVote.
 *
 * Other threads run while a handler does. So a reply counts as wrong only if it
 * is wrong both for the state at its request's arrival and for the state now.
 */
#include "tester/debug/diagnose/witness.h"

#include <string.h>

/* Well below any sensible election timeout. */
static const sim_ns timeout_least = 50 * SIM_MS;

/* After a longer silence, the leader is at fault (R5). */
static const sim_ns heartbeat_most = 300 * SIM_MS;

static bool is_majority(const struct witness *w, int server, uint64_t others)
{
    return 2 * (__builtin_popcountll(others) + 1) > group_of(w, server)->count;
}

/* ---- Voters -------------------------------------------------------------*/

static void complain_of_second_vote(struct witness *w, int server,
                                    const struct passage *p, struct vote first,
                                    int candidate)
{
    const struct seen *seen = &w->servers[server];
    bool is_first = w->lapse.text[0] == '\0';
    struct text text = lapse_begin(w, server, p);
    text_put(&text,
             "server %d voted twice in term %" PRIu64
             ", for server %d and then for server %d%s",
             server, first.term, first.candidate, candidate,
             p ? "" : ", by asking for votes in that term");
    if (seen->erased_term == first.term && is_first) {
        text_put(&text, "; %s", seen->erased.text);
        w->lapse.site = seen->erased.site;
    } else if (first.life != seen->life) {
        text_put(&text, ", with a restart in between");
        if (seen->spare.has_vote && seen->spare.term == first.term &&
            seen->spare.vote == first.candidate) {
            text_put(&text, ", although it had saved the first vote");
        }
    }
}

/* p: the request that it has granted; NULL: it is a candidate itself. */
static void cast(struct witness *w, int server, uint64_t term, int candidate,
                 const struct passage *p)
{
    struct seen *seen = &w->servers[server];
    struct vote *vote = &seen->votes[term % VOTES_KEPT];
    const struct disk *disk = &seen->disk;
    if (vote->term == term && vote->candidate != candidate) {
        complain_of_second_vote(w, server, p, *vote, candidate);
    }
    if (vote->term <= term) {
        *vote = (struct vote){term, candidate, seen->life};
    }
    /* A voter saves the id that it was given. Ids count within a group. */
    int64_t id = p && p->request.has_candidate
                     ? p->request.candidate
                     : candidate - group_of(w, server)->first;
    if (!w->format.type || (!disk->readable && seen->saves > 0) ||
        disk->term > term ||
        (disk->term == term && (!disk->has_vote || disk->vote == id))) {
        return;
    }
    struct text text = debt_begin(w, server, OWES_VOTE, term, (uint64_t)id, p);
    if (p) {
        text_put(&text, "server %d granted server %d its vote", server,
                 candidate);
    } else {
        text_put(&text, "server %d asked for votes", server);
    }
    text_put(&text, " in term %" PRIu64 " without having saved %s", term,
             disk->term < term ? "that term"
             : p               ? "the vote"
                               : "its own vote");
    if (w->first_debt.text[0] == '\0') {
        w->first_debt = seen->debts[OWES_VOTE].claim;
    }
}

/* §5.4.1. False: the log is not known. */
static bool compare_logs(const struct witness *w, const struct passage *p,
                         uint64_t *last_term, bool *newer)
{
    const struct disk *log = log_of(w, p->to);
    if (!log || !term_at(log, disk_last(log), last_term)) {
        return false;
    }
    *newer = *last_term != p->request.index_term
                 ? *last_term > p->request.index_term
                 : disk_last(log) > p->request.index;
    return true;
}

void votes_delivered(struct witness *w, struct passage *p)
{
    const struct disk *disk = &w->servers[p->to].disk;
    uint64_t last_term;
    p->vote_preset =
        disk->readable && disk->has_vote && p->request.has_candidate &&
        disk->term == p->request.term && disk->vote == p->request.candidate &&
        link_of(w, p->from, p->to)->arrived_term < p->request.term;
    p->log_newer = false;
    compare_logs(w, p, &last_term, &p->log_newer);
}

static void put_logs(struct text *text, const struct witness *w,
                     const struct passage *p, uint64_t last_term)
{
    text_put(text,
             " (its last entry: index %" PRIu64 ", term %" PRIu64
             "; the candidate's: index %" PRIu64 ", term %" PRIu64 ")",
             disk_last(&w->servers[p->to].disk), last_term, p->request.index,
             p->request.index_term);
}

static void see_refusal(struct witness *w, const struct passage *p,
                        struct answer answer)
{
    struct ballots *ballots = &history_of(w, p->to)->ballots;
    const struct seen *seen = &w->servers[p->to];
    const struct vote *vote = &seen->votes[p->request.term % VOTES_KEPT];
    uint64_t last_term = 0;
    bool newer = false;
    bool known = compare_logs(w, p, &last_term, &newer);
    if (answer.term > p->request.term) {
        return;
    }
    if (newer) {
        ballots->stale++;
    } else if (vote->term == p->request.term && vote->candidate != p->from) {
        ballots->rivals++;
    } else {
        struct text text = claim_begin(w, &ballots->unfair, p->to, p);
        ballots->unfair_count++;
        text_put(&text,
                 "server %d refused server %d its vote in term %" PRIu64
                 ", although it had voted for nobody else in that term",
                 p->to, p->from, p->request.term);
        if (known) {
            text_put(&text, " and its log is not more up to date");
            put_logs(&text, w, p, last_term);
        } else if (w->probe.index == 0) {
            text_put(&text, " and no log has a command");
        }
        if (answer.term < p->request.term) {
            text_put(&text, "; it replied with term %" PRIu64, answer.term);
        } else if (seen->disk.has_vote && seen->disk.vote >= 0) {
            text_put(&text, "; its saved vote is for server %" PRId64,
                     seen->disk.vote);
        }
    }
}

void votes_answered(struct witness *w, const struct passage *p,
                    struct answer answer)
{
    uint64_t last_term = 0;
    bool newer = false;
    if (!answer.yes) {
        see_refusal(w, p, answer);
        return;
    }
    if (p->request.term < p->term_before) {
        struct text text = lapse_begin(w, p->to, p);
        text_put(&text,
                 "server %d granted server %d a vote for term %" PRIu64
                 " when it was in term %" PRIu64,
                 p->to, p->from, p->request.term, p->term_before);
    } else if (p->log_newer && compare_logs(w, p, &last_term, &newer) &&
               newer) {
        struct text text = lapse_begin(w, p->to, p);
        text_put(&text,
                 "server %d voted for server %d in term %" PRIu64
                 ", although its own log was more up to date",
                 p->to, p->from, p->request.term);
        put_logs(&text, w, p, last_term);
    }
    if (p->vote_preset && w->servers[p->to].saves == p->saves_before) {
        struct text text = claim_begin(w, &w->kept_vote, p->to, p);
        text_put(&text,
                 "server %d granted server %d its vote in term %" PRIu64
                 " without a save: its saved vote named that server before it "
                 "asked, so it was not cleared when the term began",
                 p->to, p->from, p->request.term);
    }
    cast(w, p->to, p->request.term, p->from, p);
}

/* ---- Candidates ---------------------------------------------------------*/

void votes_see_candidate(struct witness *w, int server, uint64_t term)
{
    const struct seen *seen = &w->servers[server];
    const struct group *group = group_of(w, server);
    for (int i = group->first; i < group_end(group); i++) {
        const struct seen *leader = &w->servers[i];
        if (leader->led == 0 || leader->led + 1 != term) {
            continue;
        }
        struct text text = claim_begin(
            w, &history_of(w, server)->ballots.unseated, server, NULL);
        history_of(w, server)->ballots.unseated_early = false;
        const struct claim *reason = leader->abdicated.at > leader->led_at
                                         ? &leader->abdicated
                                     : seen->spurned.text[0] != '\0' &&
                                             seen->spurned.at >= leader->led_at
                                         ? &seen->spurned
                                         : NULL;
        if (reason) {
            history_of(w, server)->ballots.unseated = *reason;
            continue;
        }
        bool heard = seen->heard_from == i && seen->heard_at >= leader->led_at;
        sim_ns silence = w->now - (heard ? seen->heard_at : leader->led_at);
        text_put(&text, "server %d began term %" PRIu64 " ", server, term);
        if (i == server) {
            text_put(&text, "%" PRIu64 " ms after it had become leader itself",
                     silence / SIM_MS);
        } else if (!heard) {
            text_put(&text,
                     "%" PRIu64 " ms after the election of server %d, from "
                     "which it had heard nothing since",
                     silence / SIM_MS, i);
        } else {
            text_put(&text,
                     silence <= heartbeat_most
                         ? "only %" PRIu64
                           " ms after a request of its leader, server %d"
                         : "after %" PRIu64
                           " ms without a request of its leader, server %d",
                     silence / SIM_MS, i);
            history_of(w, server)->ballots.unseated_early =
                silence <= heartbeat_most;
            const struct answer *last = &link_of(w, i, server)->answer;
            if (last->readable && !last->yes) {
                text_put(&text, ", whose last request it had refused");
            }
        }
    }
}

/* A server begins an election because its last one has brought no result. */
static void see_unasked(struct witness *w, int server)
{
    const struct seen *seen = &w->servers[server];
    const struct group *group = group_of(w, server);
    struct ballots *ballots = &history_of(w, server)->ballots;
    uint64_t unasked = 0;
    if (seen->stood_at <= w->calm_since || seen->won == seen->stood) {
        return;
    }
    for (int i = group->first; i < group_end(group); i++) {
        unasked |= (uint64_t)(i != server && is_present(w, i)) << i;
    }
    unasked &= ~seen->asked;
    if (unasked != 0) {
        struct text text = claim_begin(w, &ballots->partial, server, NULL);
        ballots->partial_count++;
        text_put(&text,
                 "server %d never sent its request of term %" PRIu64 " to ",
                 server, seen->stood);
        put_servers(&text, unasked);
        if (!seen->asks_together && !is_present(w, seen->asked_last)) {
            text_put(&text,
                     ": it asks one server at a time, and went no further than "
                     "server %d, which it cannot reach",
                     seen->asked_last);
        }
    }
}

static void check_request(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    const struct disk *log = log_of(w, p->from);
    uint64_t last_term;
    if (log && log->term == request->term &&
        w->servers[p->from].log_changed < request->term &&
        term_at(log, disk_last(log), &last_term) &&
        (request->index != disk_last(log) ||
         request->index_term != last_term)) {
        struct text text = lapse_begin(w, p->from, NULL);
        text_put(&text,
                 "server %d asked for votes with last index %" PRIu64
                 " and last term %" PRIu64 ", but its log ended at index "
                 "%" PRIu64 " with term %" PRIu64,
                 p->from, request->index, request->index_term, disk_last(log),
                 last_term);
    }
}

void votes_sent(struct witness *w, const struct passage *p)
{
    struct ballots *ballots = &history_of(w, p->from)->ballots;
    struct seen *seen = &w->servers[p->from];
    uint64_t term = p->request.term;
    check_request(w, p);
    seen->has_asked = true;
    if (term <= seen->stood) {
        seen->asked |= (uint64_t)(term == seen->stood) << p->to;
        seen->asked_last = term == seen->stood ? p->to : seen->asked_last;
        return;
    }
    if (is_present(w, p->from)) {
        votes_see_candidate(w, p->from, term);
        see_unasked(w, p->from);
        ballots->held++;
        if (seen->stood > 0 && w->now - seen->stood_at < timeout_least) {
            ballots->hasty++;
            ballots->hasty_server = p->from;
            ballots->hasty_after = w->now - seen->stood_at;
        }
    }
    seen->stood = term;
    seen->stood_at = w->now;
    seen->voters = seen->repeaters = 0;
    seen->asked = UINT64_C(1) << p->to;
    seen->asked_last = p->to;
    cast(w, p->from, term, p->from, NULL);
}

void votes_returned(struct witness *w, const struct passage *p,
                    struct answer answer)
{
    struct ballots *ballots = &history_of(w, p->from)->ballots;
    struct seen *seen = &w->servers[p->from];
    if (answer.yes && p->request.term < seen->stood) {
        ballots->late++;
        ballots->late_by = w->now - p->sent_at;
    } else if (answer.yes) {
        seen->repeaters |= seen->voters & UINT64_C(1) << p->to;
        seen->voters |= UINT64_C(1) << p->to;
        if (answer.term < p->request.term) {
            seen->odd_vote.election = p->request.term;
            seen->odd_vote.term = answer.term;
            seen->odd_vote.voter = p->to;
        }
        if (is_majority(w, p->from, seen->voters) && seen->won < seen->stood) {
            seen->won = seen->stood;
            seen->won_at = w->now;
        }
    }
}

/* Votes that arrive twice explain a count that is too high. */
static void put_votes(const struct witness *w, struct text *text, int server)
{
    const struct seen *seen = &w->servers[server];
    const struct group *group = group_of(w, server);
    text_put(text, ", in which only ");
    put_servers(text, seen->voters | UINT64_C(1) << server);
    text_put(text, " of %d had voted for it", group->count);
    if (seen->repeaters != 0) {
        text_put(text, " (it had asked ");
        put_servers(text, seen->repeaters);
        text_put(text, " more than once, and got the same vote again)");
    }
}

void votes_see_leader(struct witness *w, int server, uint64_t term,
                      const char *function)
{
    struct seen *seen = &w->servers[server];
    uint64_t before = seen->led;
    if (term == before && term > 0 && !seen->has_led &&
        term >= seen->disk.term && w->lab->test->voters == 0 &&
        !w->lab->test->fixed_leader && must_save(w) && !seen->has_asked &&
        !is_majority(w, server, 0)) {
        struct text text = lapse_begin(w, server, NULL);
        text_put(&text,
                 "server %d resumed as the leader of term %" PRIu64
                 " after a restart, instead of starting as a follower",
                 server, term);
    }
    if (term <= before) {
        return;
    }
    seen->led = term;
    seen->led_at = w->now;
    seen->has_led = true;
    seen->started = 0;
    history_of(w, server)->ballots.leaders++;
    if (term <= seen->won || w->blind || w->lab->test->fixed_leader ||
        !reads_votes(w->lab->servers[server].impl.rpcs) ||
        is_majority(w, server, 0)) {
        return;
    }
    struct text text =
        function ? lapse_in(w, server, function) : lapse_begin(w, server, NULL);
    if (function) {
        text_put(&text, "%s() said that server %d was", function, server);
    } else {
        text_put(&text, "server %d acted as", server);
    }
    text_put(&text, " the leader of term %" PRIu64, term);
    if (term > seen->stood &&
        (seen->candidate_in == term || seen->voted_itself == term)) {
        text_put(&text,
                 " as soon as it was a candidate, when it had only its own "
                 "vote of %d",
                 group_of(w, server)->count);
    } else if (term > seen->stood) {
        text_put(&text, " without having asked for votes in it");
        if (before > 0 && before == seen->stood) {
            text_put(&text, " (it had led term %" PRIu64 ")", before);
        }
    } else {
        put_votes(w, &text, server);
    }
    if (function && seen->reported && seen->report.term == term &&
        seen->report.role != LAB_LEADER) {
        text_put(&text, "; it was a %s",
                 seen->report.role == LAB_CANDIDATE ? "candidate" : "follower");
    } else if (!function && seen->pending[CALLS_START].number != 0 &&
               seen->pending[CALLS_START].arrivals == seen->arrivals &&
               seen->reported && seen->report.role != LAB_LEADER) {
        text_put(&text, ", when raft_start() was called on it as a %s",
                 seen->report.role == LAB_CANDIDATE ? "candidate" : "follower");
    } else if (seen->life > 1 && !seen->has_asked && seen->input.call == 0) {
        text_put(&text, ", directly after a restart");
    } else {
        put_occasion(w, &text, server);
    }
}
