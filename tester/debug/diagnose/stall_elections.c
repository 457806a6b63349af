/* stall_elections.c - why a group has no leader, or none that stays.
 * Layer: tester/debug/diagnose. See witness.h. */
#include "tester/debug/diagnose/witness.h"

/* Longer than any election timeout: docs/raft-contract.md, R5. */
static const sim_ns timeout_most = 2100 * SIM_MS;

enum { MANY = 3 };

/* Where the server last asked for a vote. */
static struct sim_site vote_site(const struct witness *w, int server)
{
    const struct group *group = group_of(w, server);
    int other = group->first + (server == group->first && group->count > 1);
    return link_of(w, server, other)->sites[ASKS_VOTE];
}

/* Such candidates have moved on when their votes arrive, and unseat whoever
 * does win. */
static bool is_hasty(const struct ballots *ballots)
{
    return 2 * ballots->hasty > ballots->held;
}

bool stall_of_leaders(const struct witness *w, const struct group *group,
                      struct claim *claim)
{
    const struct ballots *ballots = &w->groups[group->index].ballots;
    if (ballots->leaders < MANY || is_hasty(ballots) ||
        ballots->unseated.text[0] == '\0' ||
        ballots->unseated.at + 2 * timeout_most < w->now) {
        return false;
    }
    *claim = ballots->unseated;
    snprintf(claim->text, CLAIM_BYTES,
             "no leader stays: there have been %" PRIu64
             " since %.3f s, and %.300s",
             ballots->leaders, seconds(w->calm_since), ballots->unseated.text);
    return true;
}

bool stall_of_stability(const struct witness *w, struct claim *claim)
{
    const struct claim *last = NULL;
    for (int i = 0; i < w->count && w->lab->test->voters == 0; i++) {
        const struct seen *seen = &w->servers[i];
        const struct claim *step = seen->abdicated.at > seen->spurned.at
                                       ? &seen->abdicated
                                       : &seen->spurned;
        if (step->text[0] != '\0' && step->at + timeout_most > w->now &&
            step->at >= w->calm_since && (!last || step->at > last->at)) {
            last = step;
        }
    }
    for (int i = 0; i < w->lab->group_count && !last; i++) {
        const struct ballots *ballots = &w->groups[i].ballots;
        if (ballots->unseated_early && w->lab->test->voters == 0 &&
            ballots->unseated.at + timeout_most > w->now) {
            last = &ballots->unseated;
        }
    }
    if (last) {
        *claim = *last;
        snprintf(claim->text, CLAIM_BYTES, "at %.3f s %.360s",
                 seconds(last->at), last->text);
    }
    return last != NULL;
}

/* The present servers that have not asked for votes for a long time. */
static uint64_t idle_servers(const struct witness *w, const struct group *group)
{
    uint64_t idle = 0;
    for (int i = group->first; i < group_end(group); i++) {
        sim_ns at = w->servers[i].stood_at;
        at = at > w->calm_since ? at : w->calm_since;
        idle |= (uint64_t)(is_present(w, i) && at + timeout_most < w->now) << i;
    }
    return idle;
}

static bool tell_no_election(const struct witness *w, const struct group *group,
                             struct claim *claim)
{
    sim_ns last = w->calm_since;
    int candidate = -1;
    for (int i = group->first; i < group_end(group); i++) {
        if (is_present(w, i) && w->servers[i].stood_at > last) {
            last = w->servers[i].stood_at;
            candidate = i;
        }
    }
    if (last + timeout_most >= w->now) {
        return false;
    }
    struct text text = claim_begin(w, claim, group->first, NULL);
    claim->at = last;
    if (candidate >= 0) {
        claim->site = vote_site(w, candidate);
    }
    text_put(&text,
             "no connected server leads, and none has asked for votes "
             "in a new term since %.3f s",
             seconds(last));
    for (int i = group->first; i < group_end(group); i++) {
        const struct seen *seen = &w->servers[i];
        if (is_present(w, i) && seen->reported &&
            seen->report.role == LAB_CANDIDATE &&
            seen->report.term > seen->stood + 1 &&
            reads_votes(w->lab->servers[i].impl.rpcs)) {
            text_put(&text,
                     ": server %d keeps raising its term as a candidate, now "
                     "to %" PRIu64 ", without sending requests",
                     i, seen->report.term);
            return true;
        }
    }
    if (candidate >= 0 &&
        w->servers[candidate].led < w->servers[candidate].stood) {
        text_put(&text,
                 ", when server %d began an election that it did not win",
                 candidate);
    }
    return true;
}

static bool tell_unused_majority(const struct witness *w,
                                 const struct group *group, struct claim *claim)
{
    for (int i = group->first; i < group_end(group); i++) {
        const struct seen *seen = &w->servers[i];
        if (is_present(w, i) && seen->won > seen->led &&
            seen->won_at > w->calm_since &&
            (seen->stood > seen->won || seen->won_at + 10 * SIM_MS < w->now)) {
            struct text text = claim_begin(w, claim, i, NULL);
            claim->at = seen->won_at;
            claim->site = vote_site(w, i);
            text_put(&text,
                     "server %d received the votes of a majority, counting its "
                     "own, in term %" PRIu64 ", but did not become leader",
                     i, seen->won);
            if (seen->withdrawn_in >= seen->won) {
                text_put(&text, "; %s", seen->withdrawn.text);
            } else if (seen->odd_vote.election == seen->won) {
                text_put(&text,
                         "; server %d had granted its vote in a reply with "
                         "term %" PRIu64 " instead of term %" PRIu64,
                         seen->odd_vote.voter, seen->odd_vote.term, seen->won);
            }
            return true;
        }
    }
    return false;
}

static void put_failures(const struct witness *w, const struct group *group,
                         struct text *text, struct claim *claim)
{
    const struct ballots *ballots = &w->groups[group->index].ballots;
    uint64_t idle = idle_servers(w, group);
    if (is_hasty(ballots)) {
        claim->server = ballots->hasty_server;
        claim->site = vote_site(w, claim->server);
        text_put(text,
                 ": server %d starts each election only %.3g ms after its last",
                 ballots->hasty_server,
                 (double)ballots->hasty_after / (double)SIM_MS);
    } else if (ballots->unfair_count >= MANY) {
        claim->server = ballots->unfair.server;
        text_put(text, ": %s", ballots->unfair.text);
        claim->site = ballots->unfair.site;
        snprintf(claim->handler, METHOD_BYTES, "%s", ballots->unfair.handler);
    } else if (ballots->partial_count >= MANY &&
               4 * ballots->partial_count > ballots->held) {
        claim->server = ballots->partial.server;
        claim->site = ballots->partial.site;
        text_put(
            text,
            ": in %" PRIu64
            " of them, the candidate did not ask every connected server; %s",
            ballots->partial_count, ballots->partial.text);
    } else if (ballots->late > ballots->rivals + ballots->stale) {
        text_put(text,
                 ": %" PRIu64 " votes arrived after their candidate had begun "
                 "its next election, the last %.1f ms after its request",
                 ballots->late, (double)ballots->late_by / (double)SIM_MS);
    } else if (ballots->stale > ballots->rivals && idle != 0) {
        const struct seen *first = &w->servers[__builtin_ctzll(idle)];
        text_put(text,
                 ": only servers with out-of-date logs ask for votes, and ");
        put_servers(text, idle);
        if (first->candidate_in > first->stood + 1) {
            text_put(text,
                     " sent no request, even as a candidate in term %" PRIu64,
                     first->candidate_in);
        } else {
            text_put(text, " never began an election");
        }
    } else if (ballots->rivals > ballots->stale &&
               2 * ballots->rivals >= ballots->held) {
        text_put(text,
                 ": the votes keep splitting, as candidates start at the same "
                 "time (%" PRIu64
                 " refusals by servers that had already voted)",
                 ballots->rivals);
        sim_ns period =
            (w->now - w->calm_since) * (sim_ns)group->count / ballots->held;
        if (period > 2 * timeout_most) {
            text_put(text, ", and only about every %.0f s", seconds(period));
        }
    } else if (ballots->stale > 0) {
        text_put(text, ": %" PRIu64 " votes were refused to out-of-date logs",
                 ballots->stale);
    }
}

bool stall_of_elections(const struct witness *w, const struct group *group,
                        struct claim *claim)
{
    const struct ballots *ballots = &w->groups[group->index].ballots;
    if (w->blind) {
        return false;
    }
    if ((!is_hasty(ballots) && tell_unused_majority(w, group, claim)) ||
        tell_no_election(w, group, claim)) {
        return true;
    }
    if (ballots->held < MANY) {
        return false;
    }
    struct text text = claim_begin(w, claim, group->first, NULL);
    claim->at = w->calm_since;
    for (int i = group->first; i < group_end(group); i++) {
        if (is_present(w, i) && w->servers[i].stood_at > w->calm_since) {
            claim->site = vote_site(w, i);
        }
    }
    text_put(&text, "%" PRIu64 " elections since %.3f s have left no %sleader",
             ballots->held, seconds(w->calm_since),
             ballots->leaders > 0 ? "lasting " : "");
    put_failures(w, group, &text, claim);
    return true;
}
