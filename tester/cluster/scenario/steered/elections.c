/* elections.c - elections by script.
 * Layer: tester/cluster/scenario/steered. See elections.h.
 *
 * All that the candidate sends is held first. Its state then tells what those
 * messages can be: requests for pre-votes, for votes in some term, or those of
 * a leader. That decides whether they arrive, whatever their methods are. */
#include "tester/cluster/scenario/steered/elections.h"

#include <inttypes.h>

#include "base/assert.h"
#include "tester/cluster/harness/blame.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/lab.h"

enum {
    LOOK_MS = 10,
    BURST_MS = 4, /* messages that leave together arrive within this time */
    /* Twice R5: TestContractTimeouts reports a timer that is merely too slow,
     * and such a Raft can still be tested. */
    SILENCE_MS = 2 * STAND_MS,
    /* A Raft that ignores lower terms leaves a candidate to catch up by one
     * term for each timeout. */
    ELECTION_MS = 60000,
};

struct election {
    struct cluster *c;
    int server;
    size_t before;  /* this many messages were kept already: they stay so */
    uint64_t term;  /* the candidate's when it began, */
    uint64_t sent;  /* and its requests until then */
    uint64_t heard; /* and the requests that had reached it */
    bool blocked;   /* some earlier message from it or to it is held */
};

static sim_ns in_ms(uint64_t ms)
{
    return sim_now() + ms * SIM_MS;
}

static uint64_t requests_of(const struct cluster *c, int server, unsigned to)
{
    return counts_between(c, SERVER(server), to).requests_sent;
}

static uint64_t requests_to(const struct cluster *c, int server)
{
    return counts_between(c, all_servers(c), SERVER(server)).requests_arrived;
}

/* Hold what the candidate sends to `asked`, and let the messages of `heard`
 * reach it. All else is lost. */
static void set_flows(const struct election *e, unsigned asked, unsigned heard)
{
    for (int i = 0; i < e->c->lab->count; i++) {
        if (i != e->server) {
            set_flow(e->c, e->server, i, FLOW_BOTH,
                     is_in(asked, i) ? FLOW_HOLD : FLOW_DROP);
            set_flow(e->c, i, e->server, FLOW_BOTH,
                     is_in(heard, i) ? FLOW_PASS : FLOW_DROP);
        }
    }
}

static struct election begin(struct cluster *c, int server)
{
    struct election e = {.c = c, .server = server};
    struct flow_message message;
    LAB_ASSERT(c->lab->flows); /* take_control() */
    for (; flow_kept(c->lab->net, e.before, &message); e.before++) {
        e.blocked |= message.from == server || message.to == server;
    }
    for (int i = 0; i < c->lab->count; i++) {
        if (i != server && !clock_is_stopped(i)) {
            stop_clock(c, i);
        }
    }
    e.term = state_of(c, server).term;
    e.sent = requests_of(c, server, all_servers(c));
    e.heard = requests_to(c, server);
    run_clock(c, server);
    return e;
}

/* A lasting link that is held keeps its messages. */
static bool is_ours(const struct election *e, const struct flow_message *kept)
{
    return kept->from == e->server && link_of(e->c, kept) == FLOW_PASS;
}

/* The number of the newest message that this election holds; 0: none. */
static uint64_t newest_held(const struct election *e)
{
    struct flow_message kept;
    uint64_t newest = 0;
    for (size_t at = e->before; flow_kept(e->c->lab->net, at, &kept); at++) {
        if (is_ours(e, &kept) && kept.number > newest) {
            newest = kept.number;
        }
    }
    return newest;
}

/* Wait until the candidate has sent something, and return newest_held(). */
static uint64_t await_messages(const struct election *e, sim_ns until)
{
    while (newest_held(e) == 0) {
        if (sim_now() >= until) {
            return 0;
        }
        pass_ms(e->c, LOOK_MS);
    }
    pass_ms(e->c, BURST_MS);
    return newest_held(e);
}

/* Of the held messages up to number `newest`, release those for `to`, keep the
 * requests for `later`, and lose the rest. */
static void route(const struct election *e, uint64_t newest, unsigned to,
                  unsigned later)
{
    struct flow_message kept;
    for (size_t at = e->before; flow_kept(e->c->lab->net, at, &kept);) {
        if (!is_ours(e, &kept) || kept.number > newest ||
            (is_in(later, kept.to) && !kept.is_reply)) {
            at++;
        } else if (is_in(to, kept.to)) {
            release_message(e->c, kept.number);
        } else {
            discard_message(e->c, kept.number);
        }
    }
}

/* A server may refuse votes while it leads, or while its clock says that it has
 * just heard a leader (paper §6, thesis §4.2.3). So each of these runs alone
 * until it has stepped down and asks for votes itself. Afterwards their flows
 * are cut. */
static void outwait_loyalty(const struct election *e, unsigned servers)
{
    enum { ASK_MS = 100 };
    struct cluster *c = e->c;
    stop_clock(c, e->server);
    for (int i = 0; i < c->lab->count; i++) {
        if (!is_in(servers, i) || !is_running(c, i)) {
            continue;
        }
        /* What it sends to the candidate may be a late answer. */
        unsigned others = c->lab->count > 2 ? ~SERVER(e->server) : ~0U;
        set_links(c, i, all_servers(c), FLOW_DROP);
        run_clock(c, i);
        for (int ms = 0; ms < STEP_DOWN_MS && state_of(c, i).is_leader;
             ms += ASK_MS) {
            pass_ms(c, ASK_MS);
        }
        uint64_t sent = requests_of(c, i, others);
        for (int ms = 0; ms < STAND_MS && requests_of(c, i, others) == sent;
             ms += LOOK_MS) {
            pass_ms(c, LOOK_MS);
        }
        stop_clock(c, i);
    }
    pass_ms(c, REACTION_MS);
    run_clock(c, e->server);
}

/* Call it when the candidate's clock has run for SILENCE_MS. A learner never
 * stands, a held call may keep a thread from making the next, and a held thread
 * may be the one that saves the vote or sends the requests. A leader with a
 * backlog goes on sending although its clock is stopped. */
static void require_election(const struct election *e)
{
    struct cluster *c = e->c;
    bool is_alone = true; /* then its requests for pre-votes enter no flow */
    for (int i = 0; i < c->lab->count; i++) {
        is_alone &= i == e->server || !is_running(c, i);
    }
    if ((is_alone && c->lab->count > 1) || c->lab->test->voters || e->blocked ||
        is_any_disk_faulty(c) || !is_running(c, e->server) ||
        is_holding(c, e->server) || requests_to(c, e->server) > e->heard ||
        requests_of(c, e->server, all_servers(c)) > e->sent) {
        return;
    }
    struct raft_state state = state_of(c, e->server);
    if (!state.is_leader && state.term == e->term) {
        cluster_blame(c, ROLE_RAFT, "an election after a silence",
                      "server %d has heard from nobody for 4 s in term %" PRIu64
                      ", but has started no election",
                      e->server, e->term);
    }
}

/* ---- Leaders ------------------------------------------------------------*/

/* Does the server lead, and has no voter a higher term? */
static bool has_won(const struct election *e, unsigned voters,
                    struct raft_state state)
{
    return state.is_leader && highest_term_of(e->c, voters) <= state.term;
}

/* Let the candidate ask the voters until it has won, or has had its chance: it
 * has gone on from a term that no voter had known, or its term has stood still
 * for two timeouts. With `hasty`, a refused pre-vote is enough. */
static bool campaign(const struct election *e, unsigned voters, bool hasty)
{
    enum { PRE_VOTE_MS = 3 * POLL_MOST_MS };
    struct cluster *c = e->c;
    const sim_ns end = in_ms(ELECTION_MS);
    sim_ns due = in_ms(SILENCE_MS);
    struct raft_state state = state_of(c, e->server);
    uint64_t highest = highest_term_of(c, voters);
    int fresh_terms = 0;
    set_flows(e, voters, voters);
    while (!has_won(e, voters, state)) {
        if (fresh_terms == 2 || sim_now() >= due || sim_now() >= end) {
            return false;
        }
        struct raft_state before = state;
        uint64_t newest = await_messages(e, voters ? due : in_ms(LOOK_MS));
        state = state_of(c, e->server);
        if (has_won(e, voters, state)) {
            break;
        }
        if (state.term > before.term) {
            fresh_terms += state.term > highest;
            hasty = false;
            due = in_ms(SILENCE_MS);
        } else if (hasty && !before.is_leader &&
                   requests_of(c, e->server, voters) > e->sent) {
            hasty = false;
            due = in_ms(PRE_VOTE_MS);
        }
        route(e, newest, voters, 0);
        pass_ms(c, REACTION_MS);
        /* A term that it has learned from an answer, or won a pre-vote for. */
        uint64_t term = state.term;
        state = state_of(c, e->server);
        due = state.term > term ? in_ms(SILENCE_MS) : due;
        highest = state.is_leader ? highest : highest_term_of(c, voters);
        fresh_terms += state.term > term && state.term > highest;
    }
    return true;
}

static bool elect(struct cluster *c, int server, unsigned voters,
                  enum first_messages first, bool must_stand)
{
    LAB_ASSERT(!is_in(voters, server));
    struct election e = begin(c, server);
    bool won = campaign(&e, voters, true);
    if (!won && is_running(c, server)) {
        if (must_stand) {
            require_election(&e);
        }
        outwait_loyalty(&e, voters);
        won = campaign(&e, voters, false);
    }
    bool delivered = won && first == DELIVERED;
    set_links(c, server, voters, delivered ? FLOW_PASS : FLOW_DROP);
    route(&e, UINT64_MAX, delivered ? voters : 0, 0);
    return won;
}

bool elect_server(struct cluster *c, int server, unsigned voters,
                  enum first_messages first)
{
    return elect(c, server, voters, first, true);
}

bool elect_if_willing(struct cluster *c, int server, unsigned voters)
{
    return elect(c, server, voters, DELIVERED, false);
}

/* ---- Candidates ---------------------------------------------------------*/

/* What is tried, in this order, while the term of a candidate does not rise.
 * Until then its messages may ask for votes, and must not elect it. */
enum help {
    ALONE,
    PRE_VOTES,  /* of those that teach it no term; that changes nothing there */
    NO_LOYALTY, /* of those */
    FROM_ANYONE, /* it may learn a term, and must then go beyond that */
    IN_VAIN,
};

static unsigned pre_voters(const struct election *e, uint64_t term)
{
    unsigned servers = 0;
    for (int i = 0; i < e->c->lab->count; i++) {
        struct raft_state state = state_of(e->c, i);
        if (i != e->server && !state.is_leader && state.term <= term) {
            servers |= SERVER(i);
        }
    }
    return servers;
}

/* Return the term to which the candidate has come, or 0. Of what it has sent in
 * that term, nothing has arrived or been lost. */
static uint64_t raise_term(const struct election *e)
{
    struct cluster *c = e->c;
    const unsigned others = all_servers(c) & ~SERVER(e->server);
    uint64_t term = e->term;
    uint64_t highest = highest_term_of(c, others);
    uint64_t wanted = highest > term ? highest : term + 1;
    enum help help = ALONE;
    unsigned helpers = 0;
    sim_ns due = in_ms(STAND_MS);
    set_flows(e, others, 0);
    while (help < IN_VAIN && is_running(c, e->server)) {
        uint64_t newest = await_messages(e, due);
        uint64_t now = state_of(c, e->server).term;
        if (now >= wanted) {
            return now;
        }
        bool rose = now > term;
        route(e, newest, rose ? 0 : helpers, 0);
        if (!rose && sim_now() < due) {
            continue;
        }
        term = now;
        help = rose ? ALONE : help + 1;
        helpers = help == ALONE        ? 0
                  : help < FROM_ANYONE ? pre_voters(e, term)
                                       : others;
        if (help == NO_LOYALTY || help == FROM_ANYONE) {
            require_election(e);
            outwait_loyalty(e, helpers);
        }
        if (help == FROM_ANYONE) {
            wanted = highest_term_of(c, all_servers(c)) + 1;
        }
        set_flows(e, others, helpers);
        due = in_ms(STAND_MS);
    }
    return 0;
}

/* Has this election kept a message of each of these that run, or to them? */
static bool all_kept(const struct election *e, unsigned servers, bool answers)
{
    struct flow_message kept;
    for (size_t at = e->before; flow_kept(e->c->lab->net, at, &kept); at++) {
        if ((answers ? kept.to : kept.from) == e->server) {
            servers &= ~SERVER(answers ? kept.from : kept.to);
        }
    }
    for (int i = 0; i < e->c->lab->count; i++) {
        if (is_in(servers, i) && is_running(e->c, i)) {
            return false;
        }
    }
    return true;
}

bool stand_for_election(struct cluster *c, int server, unsigned voters,
                        unsigned later)
{
    struct election e = begin(c, server);
    uint64_t term = raise_term(&e);
    if (term == 0) {
        voters = later = 0;
    }
    set_flows(&e, 0, 0);
    for (int i = 0; i < c->lab->count; i++) {
        if (is_in(later, i)) {
            set_flow(c, server, i, FLOW_REQUESTS, FLOW_HOLD);
        } else if (is_in(voters, i)) {
            set_flow(c, server, i, FLOW_REQUESTS, FLOW_PASS);
            set_answers(c, i, server, FLOW_HOLD);
        }
    }
    route(&e, UINT64_MAX, voters, later);
    bool asked = false;
    for (int ms = 0; !asked && ms < STAND_MS; ms++) {
        asked = all_kept(&e, voters, true) && all_kept(&e, later, false);
        pass_ms(c, !asked);
    }
    stop_clock(c, server);
    note_candidate(c, server, term);
    react(c);
    return term > 0 && asked;
}
