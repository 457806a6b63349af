/* steer.c - clocks and elections by script.
 * Layer: tester/play. See steer.h. */
#include "tester/play/steer.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/assert.h"
#include "tester/harness/control.h"
#include "tester/harness/lab.h"
#include "tester/harness/server_calls.h"
#include "tester/harness/test_thread.h"

static sim_ns elect_limit = 20 * SIM_SECOND;
static sim_ns voters_wake = 10 * SIM_SECOND; /* see wake_voters() */
static uint64_t poll_ms = 1;
static const uint64_t reaction_ms = 5; /* to a message */

void take_control(struct cluster *c)
{
    for (int i = 0; i < c->lab->count; i++) {
        stop_clock(c, i);
    }
    control_flows(c);
}

void run_clock(struct cluster *c, int server)
{
    set_clock(c, server, 1, 1);
}

void slow_clock(struct cluster *c, int server)
{
    set_clock(c, server, 1, 4);
}

void stop_clock(struct cluster *c, int server)
{
    set_clock(c, server, 0, 1);
}

void mend_server(struct cluster *c, int server)
{
    resume_server(c, server);
    run_clock(c, server);
    set_disk(c, server, 0);
    set_service(c, server, 0);
    if (!c->lab->flows) {
        return;
    }
    set_slow(c, server, (struct flow_delay){.kind = FLOW_NO_DELAY});
    for (int to = 0; to < server_count(c); to++) {
        set_capacity(c, server, to, 0);
    }
}

void end_not_applicable(struct cluster *c, const char *step, const char *format,
                        ...)
{
    char reason[256];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(reason, sizeof(reason), format, arguments);
    va_end(arguments);
    c->lab->not_applicable = true;
    lab_fail(c->lab, step, reason);
}

void hurry_elections(void)
{
    elect_limit = 4 * SIM_SECOND;
    voters_wake = 2 * SIM_SECOND;
    poll_ms = 20;
}

struct raft_state state_of(struct cluster *c, int server)
{
    struct raft_state state = {.is_leader = false};
    if (c->lab->servers[server].raft) {
        server_get_state(c->lab, &c->lab->servers[server], &state);
    }
    return state;
}

/* ---- Elections ----------------------------------------------------------*/

struct election {
    struct cluster *c;
    int server;
    unsigned voters;
    size_t before; /* this many messages were kept already: they stay so */
    /* Once the voters' clocks run: the former fates of their requests. */
    bool awake;
    enum flow_fate requests[32][32];
};

/* Does the server lead, and has no voter a higher term? */
static bool has_won(const struct election *e)
{
    struct raft_state state = state_of(e->c, e->server);
    if (!state.is_leader) {
        return false;
    }
    for (int i = 0; i < e->c->lab->count; i++) {
        if (is_in(e->voters, i) && state_of(e->c, i).term > state.term) {
            return false;
        }
    }
    return true;
}

/* Set the fates of all flows from and to the voters. */
static void set_voters(const struct election *e, enum flow_fate to_them,
                       enum flow_fate requests_back, enum flow_fate replies)
{
    for (int i = 0; i < e->c->lab->count; i++) {
        if (is_in(e->voters, i)) {
            set_flow(e->c, e->server, i, FLOW_BOTH, to_them);
            set_flow(e->c, i, e->server, FLOW_REQUESTS, requests_back);
            set_flow(e->c, i, e->server, FLOW_REPLIES, replies);
        }
    }
}

static void begin(struct election *e)
{
    struct cluster *c = e->c;
    struct flow_message message;
    while (flow_kept(c->lab->net, e->before, &message)) {
        e->before++;
    }
    set_links(c, e->server, all_servers(c), FLOW_DROP);
    set_voters(e, FLOW_PASS, FLOW_DROP, FLOW_HOLD);
    for (int i = 0; i < c->lab->count; i++) {
        if (i != e->server) {
            stop_clock(c, i);
        }
    }
    run_clock(c, e->server);
}

/* A voter may deny its vote as long as its clock says that it has just heard
 * from a leader (paper §6, thesis §4.2.3), and its clock is stopped. Let the
 * clocks of the voters run slowly, but drop the requests that they may send. */
static void wake_voters(struct election *e)
{
    e->awake = true;
    for (int i = 0; i < e->c->lab->count; i++) {
        for (int k = 0; is_in(e->voters, i) && k < e->c->lab->count; k++) {
            e->requests[i][k] = flow_get(e->c->lab->net, i, k, FLOW_REQUESTS);
            set_flow(e->c, i, k, FLOW_REQUESTS, FLOW_DROP);
        }
        if (is_in(e->voters, i)) {
            slow_clock(e->c, i);
        }
    }
}

/* Undo wake_voters(). */
static void stop_voters(struct election *e)
{
    for (int i = 0; e->awake && i < e->c->lab->count; i++) {
        for (int k = 0; is_in(e->voters, i) && k < e->c->lab->count; k++) {
            set_flow(e->c, i, k, FLOW_REQUESTS, e->requests[i][k]);
        }
        if (is_in(e->voters, i)) {
            stop_clock(e->c, i);
        }
    }
}

/* Find the first message of a flow that this election has kept. */
static bool first_new(const struct election *e, int from, int to,
                      struct flow_message *message)
{
    for (size_t at = e->before; flow_kept(e->c->lab->net, at, message); at++) {
        if (message->from == from && message->to == to) {
            return true;
        }
    }
    return false;
}

/* Find the oldest reply of a voter that is held. */
static bool oldest_reply(const struct election *e, struct flow_message *oldest)
{
    bool any = false;
    for (int i = 0; i < e->c->lab->count; i++) {
        struct flow_message message;
        if (is_in(e->voters, i) && first_new(e, i, e->server, &message) &&
            (!any || message.number < oldest->number)) {
            *oldest = message;
            any = true;
        }
    }
    return any;
}

/* Release, or else discard, what this election has kept of a flow. */
static void empty_flow(const struct election *e, int from, int to, bool release)
{
    struct flow_message message;
    while (first_new(e, from, to, &message)) {
        if (release) {
            release_message(e->c, message.number);
        } else {
            discard_message(e->c, message.number);
        }
    }
}

/* Release a reply to the candidate: does it win by this one? Its messages are
 * held meanwhile, and released if it has not won. */
static bool wins_by(const struct election *e, uint64_t reply)
{
    set_voters(e, FLOW_HOLD, FLOW_DROP, FLOW_HOLD);
    release_message(e->c, reply);
    sleep_ms(reaction_ms);
    bool won = has_won(e);
    if (!won) {
        set_voters(e, FLOW_PASS, FLOW_DROP, FLOW_HOLD);
        for (int i = 0; i < e->c->lab->count; i++) {
            empty_flow(e, e->server, i, true);
        }
    }
    return won;
}

static void finish(struct election *e, bool delivered)
{
    enum flow_fate fate = delivered ? FLOW_PASS : FLOW_DROP;
    stop_voters(e);
    set_voters(e, fate, fate, fate);
    for (int i = 0; i < e->c->lab->count; i++) {
        if (is_in(e->voters, i)) {
            empty_flow(e, e->server, i, delivered);
            empty_flow(e, i, e->server, delivered);
        }
    }
}

bool elect_server(struct cluster *c, int server, unsigned voters,
                  enum first_messages first)
{
    struct election e = {.c = c, .server = server, .voters = voters};
    LAB_ASSERT(c->lab->flows); /* take_control() */
    LAB_ASSERT(!is_in(voters, server));
    sim_ns began = sim_now();
    bool won = false;
    begin(&e);
    while (!won && sim_now() < began + elect_limit) {
        struct flow_message reply = {.number = 0};
        if (!e.awake && sim_now() >= began + voters_wake) {
            wake_voters(&e);
        }
        if (oldest_reply(&e, &reply)) {
            won = wins_by(&e, reply.number);
        } else {
            sleep_ms(poll_ms);
            won = c->lab->count == 1 && has_won(&e); /* it needs no reply */
        }
    }
    finish(&e, won && first == DELIVERED);
    return won;
}

/* ---- Candidates ---------------------------------------------------------*/

static uint64_t highest_term(struct cluster *c)
{
    uint64_t highest = 0;
    for (int i = 0; i < c->lab->count; i++) {
        uint64_t term = state_of(c, i).term;
        highest = term > highest ? term : highest;
    }
    return highest;
}

/* Has this election kept a message of each of these that run, or to them? */
static bool all_kept(const struct election *e, unsigned servers, bool answers)
{
    struct flow_message message;
    for (int i = 0; i < e->c->lab->count; i++) {
        if (is_in(servers, i) && is_running(e->c, i) &&
            !(answers ? first_new(e, i, e->server, &message)
                      : first_new(e, e->server, i, &message))) {
            return false;
        }
    }
    return true;
}

/* A server that has asked for this long and is still in its term needs
 * pre-votes (docs/raft-contract.md, R5). */
static const sim_ns pre_vote_after = 2200 * SIM_MS;

/* Let the server ask all that can grant a pre-vote, until its term rises. That
 * changes nothing at them. What it asks in the new term is held. */
static void grant_pre_votes(const struct election *e, uint64_t term, sim_ns end)
{
    struct cluster *c = e->c;
    struct election pre = {.c = c, .server = e->server, .before = e->before};
    for (int i = 0; i < c->lab->count; i++) {
        struct raft_state state = state_of(c, i);
        if (i != e->server && !state.is_leader && state.term <= term) {
            pre.voters |= SERVER(i);
        }
    }
    set_voters(e, FLOW_HOLD, FLOW_DROP, FLOW_DROP);
    set_voters(&pre, FLOW_HOLD, FLOW_DROP, FLOW_PASS);
    wake_voters(&pre);
    while (sim_now() < end && state_of(c, e->server).term == term) {
        for (int i = 0; i < c->lab->count; i++) {
            empty_flow(e, e->server, i, is_in(pre.voters, i));
        }
        sleep_ms(poll_ms);
    }
    stop_voters(&pre);
    sleep_ms(reaction_ms);
}

/* The candidate's requests reach the voters, are held for the servers in
 * `later`, and are lost for the rest. */
static void route_requests(const struct election *e, unsigned later)
{
    for (int i = 0; i < e->c->lab->count; i++) {
        if (is_in(later, i)) {
            set_flow(e->c, e->server, i, FLOW_REQUESTS, FLOW_HOLD);
        } else {
            empty_flow(e, e->server, i, is_in(e->voters, i));
        }
    }
}

/* An answer that arrives while the term is still the old one is to a pre-vote
 * (thesis §9.6): without it the term never rises. What belongs to terms that
 * are new but too low is lost, or it would elect the server. */
bool stand_for_election(struct cluster *c, int server, unsigned voters,
                        unsigned later)
{
    struct election e = {.c = c, .server = server, .voters = voters};
    sim_ns end = sim_now() + elect_limit;
    sim_ns stuck = sim_now() + pre_vote_after;
    uint64_t old = state_of(c, server).term;
    uint64_t highest = highest_term(c);
    uint64_t wanted = highest > old ? highest : old + 1;
    uint64_t term = old;
    begin(&e);
    route_requests(&e, later);
    while (sim_now() < end && (term < wanted || !all_kept(&e, voters, true) ||
                               !all_kept(&e, later, false))) {
        for (int i = 0; term < wanted && i < c->lab->count; i++) {
            empty_flow(&e, i, server, term == old);
            empty_flow(&e, server, i, false);
        }
        if (term == old && sim_now() >= stuck) {
            grant_pre_votes(&e, term, end);
            set_links(c, server, all_servers(c), FLOW_DROP);
            set_voters(&e, FLOW_PASS, FLOW_DROP, FLOW_HOLD);
            route_requests(&e, later);
        }
        sleep_ms(poll_ms);
        term = state_of(c, server).term;
    }
    return sim_now() < end;
}
