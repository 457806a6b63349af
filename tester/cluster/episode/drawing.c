/* drawing.c - the draws of an episode, and what it knows of the cluster.
 * Layer: tester/cluster/episode. See drawing.h. */
#include "tester/cluster/episode/drawing.h"

#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/live.h"
#include "tester/cluster/scenario/steered/span.h"

/* No operation begins beyond this budget, and waits and bursts shrink as it
 * runs out. Bytes are those of messages and saves together. The first
 * operations ignore calls and bytes, or a wasteful Raft would escape them. */
enum {
    OPERATIONS_LEAST = 10,
    CALLS_MOST = 1500,
    BYTES_MOST = 8 << 20,
    STEPS_MOST = EPISODE_STEPS_MAX / 2,
    BURST_BYTES_MOST = 1 << 18,
    CALLS_PER_SECOND = 20, /* a second of waiting makes about so many calls */
};

/* A change of role is drawn again if it would leave no voter. */
enum { ROLE_TRIES_MOST = 12 };

/* ---- Chance -------------------------------------------------------------*/

unsigned below(struct drawing *d, uint64_t bound)
{
    return (unsigned)lab_random(&d->stream, bound);
}

bool one_in(struct drawing *d, uint64_t n)
{
    return chance_one_in(&d->stream, n);
}

bool by_odds(struct drawing *d, unsigned out_of_eight)
{
    LAB_ASSERT(out_of_eight <= ODDS_ALWAYS);
    return below(d, ODDS_ALWAYS) < out_of_eight;
}

int draw_log(struct drawing *d, int most)
{
    return chance_log(&d->stream, most);
}

size_t weighted(struct drawing *d, const unsigned *weights, size_t count)
{
    return chance_weighted(&d->stream, weights, count);
}

int one_of(struct drawing *d, unsigned servers)
{
    unsigned among = servers & everyone(d);
    return chance_member(&d->stream, among ? among : everyone(d));
}

unsigned some_of(struct drawing *d, unsigned servers)
{
    return chance_servers(&d->stream, servers);
}

int draw_target(struct drawing *d, unsigned among)
{
    unsigned choice = below(d, 3);
    unsigned near = choice == 0   ? SERVER(d->leader)
                    : choice == 1 ? SERVER(d->last_target)
                                  : voters_now(d);
    return one_of(d, near & among ? near & among : among);
}

int some_leader(struct drawing *d)
{
    bool is_other = !is_in(d->leaders, d->leader) || one_in(d, 3);
    return d->leaders && is_other ? one_of(d, d->leaders) : d->leader;
}

static int calls_left(const struct drawing *d)
{
    uint64_t calls = labrpc_total_count(d->c->lab->net);
    return calls < CALLS_MOST ? CALLS_MOST - (int)calls : 0;
}

static bool has_bytes_left(const struct drawing *d)
{
    return rpc_bytes(d->c) + d->saved_bytes < BYTES_MOST;
}

static int at_most(int value, int most)
{
    return value < most ? value : most;
}

int draw_ms(struct drawing *d)
{
    int ms = one_in(d, 4) ? d->ms_most / draw_log(d, 4)
                          : HEARTBEAT_MS / 2 + (int)below(d, HEARTBEAT_MS);
    return at_most(ms, HEARTBEAT_MS + calls_left(d) * 1000 / CALLS_PER_SECOND);
}

void draw_trigger(struct drawing *d, struct scenario_step *step)
{
    static const enum trigger triggers[] = {
        ON_REQUEST, ON_NEW_REQUEST, ON_NEW_REQUEST, ON_REPLY,
        ON_REPLY,   ON_SAVE,        ON_APPLY,       ON_COMMIT};
    int nth = draw_log(d, 4);
    step->ms = 2 * HEARTBEAT_MS;
    step->until = triggers[below(d, countof(triggers))];
    step->nth = nth > 1 && step->until != ON_COMMIT ? nth : 0;
}

void draw_burst(struct drawing *d, struct scenario_step *step)
{
    int count = one_in(d, 2) ? draw_log(d, d->burst_most)
                             : d->burst_most / draw_log(d, 4);
    count = at_most(count, calls_left(d) / 2);
    step->count = count > 1 ? count : 0;
    if (d->bytes_most > 0 && has_bytes_left(d) && one_in(d, 2)) {
        step->bytes = at_most(COMMAND_BYTES + d->bytes_most / draw_log(d, 16),
                              BURST_BYTES_MOST / (count > 1 ? count : 1));
    }
}

/* Give one server another role: voter, learner or none. */
static struct raft_members change_role(struct drawing *d,
                                       struct raft_members to)
{
    int server = one_in(d, 2) ? draw_target(d, everyone(d)) : one_of(d, 0);
    uint64_t bit = SERVER(server);
    bool voter = !(to.voters & bit) && !one_in(d, to.learners & bit ? 4 : 2);
    bool learner = (d->uses & USES_LEARNERS) && !voter &&
                   !(to.learners & bit) && (!(to.voters & bit) || one_in(d, 2));
    d->last_target = server == d->leader ? d->last_target : server;
    return (struct raft_members){(to.voters & ~bit) | (voter ? bit : 0),
                                 (to.learners & ~bit) | (learner ? bit : 0)};
}

/* Half of the changes build on the last one, committed or not, which a leader
 * must refuse while that is open. */
void draw_members(struct drawing *d, struct scenario_step *step)
{
    struct raft_members to = one_in(d, 2) ? d->offered : members_now(d->c);
    bool is_joint = (d->uses & USES_JOINT) && by_odds(d, to.learners ? 5 : 3);
    unsigned others = everyone(d) & ~(unsigned)to.voters;
    if (is_joint && others && !one_in(d, 3)) {
        /* The others may catch up as learners before they replace the voters.
         */
        bool prepares =
            to.learners != others && one_in(d, 2) && (d->uses & USES_LEARNERS);
        to = prepares ? (struct raft_members){to.voters, others}
                      : (struct raft_members){others, 0};
    } else {
        for (int left = is_joint ? 2 + (int)below(d, 3) : 1, tries = 0;
             left > 0 && tries < ROLE_TRIES_MOST; tries++) {
            struct raft_members next = change_role(d, to);
            to = next.voters ? next : to;
            left -= next.voters != 0;
        }
    }
    step->voters = (uint32_t)to.voters;
    step->learners = (uint32_t)to.learners;
}

/* ---- The cluster --------------------------------------------------------*/

unsigned everyone(const struct drawing *d)
{
    return all_servers(d->c);
}

unsigned running(const struct drawing *d)
{
    unsigned servers = 0;
    for (int i = 0; i < server_count(d->c); i++) {
        servers |= is_running(d->c, i) ? SERVER(i) : 0;
    }
    return servers;
}

unsigned voters_now(const struct drawing *d)
{
    return (unsigned)members_now(d->c).voters;
}

bool is_contested(const struct drawing *d)
{
    return d->contested > d->highest;
}

bool is_undecided(const struct drawing *d)
{
    bool any = false;
    for (size_t i = 0; i < d->offer_count; i++) {
        any |= d->offers[i].index > d->highest &&
               d->offers[i].term < d->leader_term;
    }
    return any;
}

uint64_t log_rank(const struct drawing *d, int server)
{
    uint64_t best = 0;
    for (size_t i = d->offer_count; i-- > 0;) {
        const struct offer *offer = &d->offers[i];
        uint64_t rank = offer->term << 32 | offer->index;
        if (rank > best && has_stored(d->c, server, offer->value)) {
            best = rank;
        }
    }
    return best;
}

bool is_over_budget(const struct drawing *d)
{
    return d->scenario.count >= STEPS_MOST ||
           (d->operations >= OPERATIONS_LEAST &&
            (calls_left(d) == 0 || !has_bytes_left(d)));
}

/* ---- Steps --------------------------------------------------------------*/

static struct oracle_results results_of(const struct drawing *d, int server)
{
    return is_running(d->c, server) ? oracle_results(d->c->lab->oracle, server)
                                    : (struct oracle_results){.took = 0};
}

static void note_offer(struct drawing *d, struct offer offer)
{
    for (size_t i = 0; i < d->offer_count; i++) {
        if (d->offers[i].term != offer.term &&
            d->offers[i].index >= offer.index && offer.index > d->highest) {
            d->contested = offer.index;
        }
    }
    LAB_ASSERT(d->offer_count < OFFERS_MAX);
    d->offers[d->offer_count++] = offer;
}

/* A server has taken the commands of this step. */
static void note_burst(struct drawing *d, const struct scenario_step *step)
{
    int server = step->server == THE_LEADER ? d->leader : step->server;
    struct oracle_results results = results_of(d, server);
    uint64_t value = step_value(d->c, step);
    uint64_t more = step->count > 1 ? (uint64_t)step->count - 1 : 0;
    if (step->voters) {
        d->offered = (struct raft_members){step->voters, step->learners};
    }
    if (results.took > more) {
        uint64_t term = results.state.term;
        note_offer(d, (struct offer){value, results.took - more, term});
        note_offer(d, (struct offer){value + more, results.took, term});
    }
}

static void observe_server(struct drawing *d, int server)
{
    struct persister *persister = d->c->lab->servers[server].wired.persister;
    struct raft_state state = results_of(d, server).state;
    uint64_t saves = persister_saves(persister);
    d->saved_bytes +=
        (saves > d->saves[server] ? saves - d->saves[server] : 0) *
        persister_state_bytes(persister);
    d->saves[server] = saves;
    d->top_term = state.term > d->top_term ? state.term : d->top_term;
    d->leaders |= state.is_leader ? SERVER(server) : 0;
    if (state.is_leader && state.term > d->leader_term) {
        d->last_target = server == d->leader ? d->last_target : d->leader;
        d->leader = server;
        d->leader_term = state.term;
        d->leader_is_new = true;
    }
}

static void observe_cluster(struct drawing *d)
{
    uint64_t highest = oracle_highest(d->c->lab->oracle);
    int at = span_take_server();
    d->leaders = 0;
    for (int i = 0; i < server_count(d->c); i++) {
        observe_server(d, i);
    }
    d->last_target = at >= 0 ? at : d->last_target;
    if (highest > d->highest) {
        d->highest = highest;
        d->committer = d->leader;
        d->committed_old =
            is_in(d->leaders, d->leader) && results_of(d, d->leader).took == 0;
    }
}

static void record(const struct drawing *d)
{
    if (d->c->lab->run->tape_fd > 0) {
        OWNED char *text = scenario_text(&d->scenario);
        tell_thread(EPISODE_EVENT, ARGS(WORD("scenario", 0, text)));
    }
}

bool play(struct drawing *d, struct scenario_step step)
{
    char why[PLAY_WHY_BYTES];
    /* No operation has as many steps as remain beyond the budget. */
    LAB_ASSERT(d->scenario.count < EPISODE_STEPS_MAX);
    if (strcmp(step.command, "?") == 0) {
        snprintf(step.command, sizeof(step.command), "n%d", d->named++);
    }
    d->steps[d->scenario.count++] = step;
    d->c->lab->verdict->scenario_step = (int)d->scenario.count;
    record(d);
    bool played = play_step(d->c, &step, why, sizeof(why)) == PLAYED;
    observe_cluster(d);
    if (played && (step.kind == DO_SUBMIT || step.kind == DO_OFFER ||
                   step.kind == DO_CHANGE)) {
        note_burst(d, &step);
    }
    if (played && step.kind == DO_CATCH_UP && step.command[0] != '\0') {
        step.server = THE_LEADER;
        note_burst(d, &step);
    }
    if (step.kind == DO_LINKS || step.kind == DO_PARTITION ||
        step.kind == DO_HEAL) {
        d->closed = step.kind != DO_HEAL;
    }
    return played;
}
