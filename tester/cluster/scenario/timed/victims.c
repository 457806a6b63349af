/* victims.c - finds the servers that the aliases of a timed step stand for.
 * Layer: tester/cluster/scenario/timed. See victims.h. */
#include "tester/cluster/scenario/timed/victims.h"

#include "base/assert.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/format/aliases.h"
#include "tester/cluster/scenario/format/table.h"
#include "tester/cluster/scenario/steered/steer.h"

enum { POLL_MS = 50 };

static struct {
    unsigned server[ALIASES_END]; /* of each alias, as a set; 0: none yet */
    int64_t leader_at_ns;         /* of the last step that named the leader */
    unsigned numbered;            /* servers that some step names by number */
    bool polls;                   /* threads keep the oracle's states fresh */
} victims;

/* ---- The leader ----------------------------------------------------------*/

/* The "stall" of 0.7 had neither an end nor an alias, and no "expect" beside
 * it. Such a step does not count, so that the files of 0.7 repeat their runs.
 */
bool calls_may_wait(const struct scenario *scenario)
{
    bool expects = scenario_has(scenario, DO_EXPECT);
    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        if (step->kind == DO_STALL &&
            (expects || step->for_ms > 0 || is_alias(step->server))) {
            return true;
        }
    }
    return scenario_has(scenario, DO_SLOW);
}

static bool is_about_lag(const struct scenario_step *step)
{
    return step->kind == DO_EXPECT && step->what == EXPECT_NO_LAG;
}

static void poll_state(struct cluster *c, void *argument)
{
    const struct server *server = argument;
    while (victims.polls) {
        state_of(c, server->index);
        sleep_ms(POLL_MS);
    }
}

void victims_begin(struct cluster *c, const struct scenario *scenario)
{
    uint32_t named = 0;
    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        uint32_t names = kind_is(step->kind, ALIASED) ? step_names(step) : 0;
        named |= names | (uint32_t)is_about_lag(step) << ALIAS_LEADER;
        victims.numbered |=
            kind_is(step->kind, RESERVES) ? numbered_in(names) : 0;
    }

    victims.polls = aliases_in(named) && calls_may_wait(scenario);
    for (int i = 0; victims.polls && i < server_count(c); i++) {
        detach(spawn(c, poll_state, lab_server(c->lab, i)));
    }
}

void victims_stop(void)
{
    victims.polls = false;
}

/* As a set. Asking a server that is held up would delay the step, so its last
 * answer counts. */
static unsigned find_leader(struct cluster *c)
{
    unsigned leader = 0;
    uint64_t term = 0;

    for (int i = 0; i < server_count(c); i++) {
        bool may_wait =
            victims.polls || sim_node_paused(lab_server(c->lab, i)->node);
        struct raft_state state = may_wait && is_running(c, i)
                                      ? oracle_results(c->lab->oracle, i).state
                                      : state_of(c, i);
        if (state.is_leader && (leader == 0 || state.term > term)) {
            leader = SERVER(i);
            term = state.term;
        }
    }
    return leader;
}

/* ---- Followers -----------------------------------------------------------*/

/* The first set without the second, unless that leaves nothing. */
static unsigned rather_not(unsigned servers, unsigned unwanted)
{
    return servers & ~unwanted ? servers & ~unwanted : servers;
}

/* Different words should mean different servers, as far as there are enough. */
static unsigned choose_follower(struct cluster *c, unsigned leader)
{
    unsigned left = all_servers(c) & ~leader;
    for (int alias = ALIAS_FOLLOWER; alias < ALIAS_OLD_LEADER; alias++) {
        left &= ~victims.server[alias];
    }
    LAB_ASSERT(left != 0);

    left = rather_not(left, victims.server[ALIAS_LEADER]);
    left = rather_not(left, victims.server[ALIAS_OLD_LEADER]);
    left = rather_not(left, victims.numbered);
    return SERVER(__builtin_ctz(left));
}

/* ---- Steps ---------------------------------------------------------------*/

/* False: one of these aliases stands for nobody. */
static bool bind_aliases(struct cluster *c, uint32_t named, int64_t at_ns)
{
    unsigned leader = find_leader(c), *server = victims.server;

    if (at_ns > victims.leader_at_ns) {
        server[ALIAS_OLD_LEADER] = server[ALIAS_LEADER];
    }
    if (has_alias(named, ALIAS_LEADER)) {
        server[ALIAS_LEADER] = leader;
        victims.leader_at_ns = at_ns;
    }

    for (int alias = ALIAS_FOLLOWER; alias < ALIAS_OLD_LEADER; alias++) {
        if (has_alias(named, alias) && (server[alias] & ~leader) == 0) {
            server[alias] = choose_follower(c, leader);
        }
    }

    return (!has_alias(named, ALIAS_LEADER) || leader != 0) &&
           (!has_alias(named, ALIAS_OLD_LEADER) ||
            server[ALIAS_OLD_LEADER] != 0);
}

static uint32_t servers_of(uint32_t named)
{
    uint32_t servers = numbered_in(named);
    for (int alias = ALIAS_FOLLOWER; alias < ALIASES_END; alias++) {
        servers |= has_alias(named, alias) ? victims.server[alias] : 0;
    }
    return servers;
}

static uint32_t end_of_links(struct cluster *c, uint32_t end, uint32_t other)
{
    uint32_t others = all_servers(c) & ~servers_of(other);
    return servers_of(end) | (has_alias(end, ALIAS_OTHERS) ? others : 0);
}

static void replace_aliases(struct scenario_step *step, const struct key *key)
{
    void *at = (char *)step + key->offset;
    uint32_t aliases = aliases_at(step, key);
    if (aliases == 0) {
        return;
    }

    if (key->type == KEY_SERVER || key->type == KEY_LEADER) {
        *(int *)at = __builtin_ctz(servers_of(aliases));
    } else {
        *(uint32_t *)at = servers_of(*(uint32_t *)at);
    }
}

bool victims_find(struct cluster *c, struct scenario_step *step)
{
    if (!kind_is(step->kind, ALIASED)) {
        return true;
    }
    uint32_t named = step_names(step);
    if (aliases_in(named) && !bind_aliases(c, named, step->at_ns)) {
        return false;
    }

    if (is_about_lag(step)) {
        unsigned leader = find_leader(c);
        if (leader == 0) {
            return false;
        }
        step->server = __builtin_ctz(leader);
    }

    if (step->kind == DO_LINK || step->kind == DO_LINKS) {
        bool is_one = step->kind == DO_LINK;
        uint32_t from = is_one ? SERVER(step->from) : step->senders;
        uint32_t to = is_one ? SERVER(step->to) : step->receivers;
        step->kind = DO_LINKS;
        step->senders = end_of_links(c, from, to);
        step->receivers = end_of_links(c, to, from);
        return true;
    }

    step->with |= (uint32_t)step->leader << ALIAS_LEADER;
    step->leader = false;
    for (const struct key *key = step_table[step->kind].keys; key->name;
         key++) {
        replace_aliases(step, key);
    }
    step->learners &= ~step->voters; /* a word and a number may coincide */
    return true;
}
