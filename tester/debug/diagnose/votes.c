/* votes.c - holds voters and candidates to the rules of elections.
 * Layer: tester/debug/diagnose. See witness.h. Paper: Figure 2, RequestVote.
 *
 * Other threads run while a handler does. So a reply counts as wrong only if it
 * is wrong both for the state at its request's arrival and for the state now.
 */
#include "tester/debug/diagnose/witness.h"

static bool is_majority(const struct witness *w, int server, uint64_t others)
{
    return 2 * (__builtin_popcountll(others) + 1) > group_of(w, server)->count;
}

/* §5.4.1 */
static bool is_newer(struct position a, const struct request *than)
{
    return a.term != than->index_term ? a.term > than->index_term
                                      : a.index > than->index;
}

/* The last entry of a server's log, or one that it is known to hold. Zeros:
 * none is known. */
static struct position latest_entry(const struct witness *w, int server)
{
    const struct disk *log = log_of(w, server);
    struct position last = {log ? disk_last(log) : 0, 0};
    if (w->asked_indexes != AGREES) {
        return (struct position){0, 0};
    }
    if (log && last.index > 0 && term_at(log, last.index, &last.term)) {
        return last;
    }
    return knows(w, OF_LOG) ? w->servers[server].holds.sure
                            : (struct position){0, 0};
}

/* ---- Voters -------------------------------------------------------------*/

static void check_saved(struct witness *w, int server, uint64_t term,
                        const struct passage *p)
{
    const struct seen *seen = &w->servers[server];
    const struct disk *disk = &seen->disk;
    /* Only "nobody" means the same in every encoding of a vote. */
    if (!w->format.type || (!disk->readable && seen->saves > 0) ||
        disk->term > term ||
        (disk->term == term && (!disk->has_vote || disk->vote >= 0))) {
        return;
    }
    struct claim *debt = debt_of(w, server, OWES_VOTE, term, 0);
    const char *unsaved = disk->term < term ? "that term" : "its vote";
    if (p) {
        claim(w, VOTE_NOT_SAVED, debt, server, p,
              "server %d granted server %d its vote in term %" PRIu64
              " without having saved %s",
              server, p->from, term, unsaved);
    } else {
        claim(w, VOTE_NOT_SAVED, debt, server, NULL,
              "server %d asked for votes in term %" PRIu64
              " without having saved %s",
              server, term, unsaved);
    }
    debt_is_made(w, server, OWES_VOTE);
}

/* p: the request that it has granted; NULL: it is a candidate itself. */
static void cast(struct witness *w, int server, uint64_t term, int candidate,
                 const struct passage *p)
{
    struct vote *vote = &w->servers[server].votes[term % TERMS_KEPT];
    if (term > 0 && vote->term == term && vote->candidate != candidate) {
        if (vote->candidate == server || candidate == server) {
            forbidden_step(
                w, TWO_VOTES, server, p, to_election(term),
                "server %d both asked for votes and voted for server %d in "
                "term %" PRIu64,
                server, candidate == server ? vote->candidate : candidate,
                term);
        } else {
            forbidden_step(
                w, TWO_VOTES, server, p, to_election(term),
                "server %d voted for server %d and then for server %d in "
                "term %" PRIu64,
                server, vote->candidate, candidate, term);
        }
    }
    if (vote->term <= term) {
        *vote = (struct vote){term, candidate};
    }
    check_saved(w, server, term, p);
}

static bool has_newer_log(const struct witness *w, const struct passage *p)
{
    return p->request.has_log && is_newer(latest_entry(w, p->to), &p->request);
}

void votes_delivered(struct witness *w, struct passage *p)
{
    const struct disk *disk = &w->servers[p->to].disk;
    p->vote_preset =
        disk->readable && disk->has_vote && p->request.has_candidate &&
        disk->term == p->request.term && disk->vote == p->request.candidate &&
        link_of(w, p->from, p->to)->arrived_term < p->request.term;
    p->log_newer = has_newer_log(w, p);
}

/* A server that has just heard its leader may refuse (thesis §4.2.3). */
static void see_refusal(struct witness *w, const struct passage *p,
                        struct answer answer)
{
    const struct seen *seen = &w->servers[p->to];
    const struct vote *vote = &seen->votes[p->request.term % TERMS_KEPT];
    bool is_log_known = w->probe.index == 0 || log_of(w, p->to);
    /* The first one after the cluster has settled shows where a stall began. */
    bool has_first =
        w->hints[HINT_REFUSED_VOTE].at > w->calm_since + SIM_SECOND;
    if (!has_first && answer.term <= p->request.term && is_log_known &&
        !p->log_newer && !has_newer_log(w, p) &&
        seen->candidate_in < p->request.term &&
        (vote->term != p->request.term || vote->candidate == p->from)) {
        struct position own = latest_entry(w, p->to);
        char logs[160] = "";
        if (p->request.has_log && log_of(w, p->to) && own.index > 0 &&
            own.index == disk_last(&seen->disk)) {
            snprintf(logs, sizeof(logs),
                     "; the candidate's log (index %" PRIu64 ", term %" PRIu64
                     ") was at least as up to date as its own (index %" PRIu64
                     ", term %" PRIu64 ")",
                     p->request.index, p->request.index_term, own.index,
                     own.term);
        }
        claim(w, NO_MISTAKE, &w->hints[HINT_REFUSED_VOTE], p->to, p,
              "server %d rejected server %d in term %" PRIu64
              ", although it was not seen to vote for anyone else%s",
              p->to, p->from, p->request.term, logs);
    }
}

void votes_answered(struct witness *w, const struct passage *p,
                    struct answer answer)
{
    const struct request *request = &p->request;
    if (!answer.yes) {
        see_refusal(w, p, answer);
        return;
    }
    if (request->term < p->term_before) {
        forbidden_step(w, OLD_REQUEST_ACCEPTED, p->to, p,
                       to_election(request->term),
                       "server %d granted server %d a vote for term %" PRIu64
                       " after it had reached term %" PRIu64,
                       p->to, p->from, request->term, p->term_before);
    } else if (p->log_newer && has_newer_log(w, p)) {
        struct position own = latest_entry(w, p->to);
        forbidden_step(
            w, VOTE_FOR_OLDER_LOG, p->to, p, of_stale_leader(request->term),
            "server %d voted for server %d in term %" PRIu64
            ", although its own log (index %" PRIu64 ", term %" PRIu64
            ") was more up to date than the request (index %" PRIu64
            ", term %" PRIu64 ")",
            p->to, p->from, request->term, own.index, own.term, request->index,
            request->index_term);
    }
    if (p->vote_preset && w->servers[p->to].saves == p->saves_before) {
        claim(w, UNASKED_VOTE, &w->kept_vote, p->to, p,
              "server %d voted for server %d in term %" PRIu64
              ", but that vote was in its saved state before the candidate had "
              "asked",
              p->to, p->from, request->term);
    }
    cast(w, p->to, request->term, p->from, p);
}

/* ---- Candidates ---------------------------------------------------------*/

/* A thread may be late with a request, so the log must not have changed since
 * the term began. */
static void check_request(struct witness *w, const struct passage *p)
{
    const struct request *request = &p->request;
    const struct seen *seen = &w->servers[p->from];
    const struct disk *log = log_of(w, p->from);
    struct position own = latest_entry(w, p->from);
    if (request->term < seen->term ||
        seen->holds.leader_term >= request->term) {
        return;
    }

    /* Without its saved log, the candidate may as well have lost the entries.
     */
    bool knows_log = w->asked_indexes == AGREES && log &&
                     log->term == request->term &&
                     own.index == disk_last(log) &&
                     seen->log_changed < request->term && must_save(w);
    if (knows_log
            ? request->index != own.index || request->index_term != own.term
            : is_newer(own, request)) {
        forbidden_step(
            w, knows_log ? WRONG_VOTE_REQUEST : ENTRIES_DENIED, p->from, NULL,
            to_terms_from(request->term),
            "server %d asked for votes with last index %" PRIu64
            " and last term %" PRIu64 ", but its log had reached index "
            "%" PRIu64 " with term %" PRIu64,
            p->from, request->index, request->index_term, own.index, own.term);
    } else if (request->index_term >= request->term) {
        forbidden_step(w, WRONG_VOTE_REQUEST, p->from, NULL,
                       to_terms_from(request->term),
                       "server %d asked for votes in term %" PRIu64
                       " with last log term %" PRIu64
                       ", but a candidate's entries are all from earlier terms",
                       p->from, request->term, request->index_term);
    }
}

/* An election that no silence and no transfer called for. */
void votes_see_candidate(struct witness *w, int server, uint64_t term)
{
    const struct seen *seen = &w->servers[server];
    sim_ns silence = w->now - seen->heard_at;
    if (w->lab->stalling || w->unsteady || w->lab->test->voters != 0 ||
        term <= seen->stood || term <= seen->candidate_in) {
        return;
    }
    if (seen->reported && leads(seen) && term == seen->led + 1) {
        claim(w, NEEDLESS_ELECTION, &w->unseating, server, NULL,
              "server %d began an election while it was the leader of term "
              "%" PRIu64,
              server, seen->led);
    } else if (seen->heard_term > 0 && seen->heard_term + 1 == term &&
               silence <= 300 * SIM_MS) {
        claim(w, NEEDLESS_ELECTION, &w->unseating, server, NULL,
              "server %d began an election for term %" PRIu64 " only %" PRIu64
              " ms after a request of its leader, server %d",
              server, term, silence / SIM_MS, seen->heard_from);
    }
}

void votes_sent(struct witness *w, const struct passage *p)
{
    struct seen *seen = &w->servers[p->from];
    const struct request *request = &p->request;
    if (request->has_log && w->asked_indexes == UNTESTED) {
        w->asked_indexes =
            request->index == 0 && request->index_term == 0 ? AGREES : DIFFERS;
    }
    if (request->has_log) {
        check_request(w, p);
    }
    votes_see_candidate(w, p->from, request->term);
    seen->has_asked = true;
    if (request->term > seen->stood) {
        history_of(w, p->from)->candidacies += is_present(w, p->from);
        seen->stood = request->term;
        seen->voters = 0;
    }
    /* A late thread may be the first to ask in its term. */
    cast(w, p->from, request->term, p->from, NULL);
}

void votes_returned(struct witness *w, const struct passage *p,
                    struct answer answer)
{
    struct seen *seen = &w->servers[p->from];
    if (!answer.yes || p->request.term != seen->stood || p->to == p->from) {
        return;
    }
    seen->voters |= UINT64_C(1) << p->to;
    if (is_majority(w, p->from, seen->voters) && seen->won < seen->stood) {
        seen->won = seen->stood;
        history_of(w, p->from)->majorities += p->sent_at >= w->calm_since;
    }
}

void votes_see_leader(struct witness *w, int server, uint64_t term,
                      const char *function)
{
    struct seen *seen = &w->servers[server];
    bool needs_votes = knows(w, OF_VOTES) && !w->lab->test->fixed_leader &&
                       !is_majority(w, server, 0);
    if (term == seen->led && term > 0 && !seen->has_led &&
        term >= seen->disk.term && needs_votes && must_save(w) &&
        !seen->has_asked) {
        forbidden_step(w, LEADER_AFTER_RESTART, server, NULL,
                       to_terms_from(term),
                       "server %d resumed as the leader of term %" PRIu64
                       " after a restart",
                       server, term);
    }
    if (term <= seen->led) {
        return;
    }
    seen->led = term;
    seen->led_at = w->now;
    seen->has_led = true;
    seen->started = 0;
    seen->elected_with = seen->report.commit_index;
    history_of(w, server)->leaders++;

    bool is_elected = term <= seen->won || !needs_votes;
    struct reign *reign = &history_of(w, server)->reigns[term % TERMS_KEPT];
    *reign = (struct reign){term, reign->term == term || !is_elected};
    if (is_elected) {
        return;
    }
    int votes = term == seen->stood ? __builtin_popcountll(seen->voters) : 0;
    int others = group_of(w, server)->count - 1;
    if (function) {
        forbidden_step_in(
            w, LEADER_WITHOUT_VOTES, server, function, to_election(term),
            "%s() said that server %d was the leader of term %" PRIu64
            ", but it had votes from %d of the %d other servers",
            function, server, term, votes, others);
    } else {
        struct claim *made = forbidden_step(
            w, LEADER_WITHOUT_VOTES, server, NULL, to_election(term),
            "server %d acted as the leader of term %" PRIu64
            " with votes from %d of the %d other servers",
            server, term, votes, others);
        if (seen->election.number == term) {
            move_forbidden_step(made, &seen->election);
        }
    }
}
