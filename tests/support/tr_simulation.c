/* tr_simulation.c - random clusters of traft: events and faults.
 * Layer: tests. */
#include "tests/support/tr_simulation.h"

#include <stdlib.h>
#include <string.h>

#include "base/random.h"
#include "tests/support/tr_simulation_state.h"
#include "traft/wire.h"

enum { DRIFT_PERMILLE = 10 };

/* Of most messages, at most; in nanoseconds. */
#define DELAY (9 * TR_MS / 2)

/* ---- Chance --------------------------------------------------------------*/

static uint64_t below(struct simulation *sim, uint64_t bound)
{
    return random_below(random_at(sim->key, sim->draws++), bound);
}

uint64_t simulation_below(struct simulation *sim, uint64_t bound)
{
    return below(sim, bound);
}

/* For the uses that only a wide cluster makes: true once in so many times. */
static bool varies(struct simulation *sim, uint64_t times)
{
    return sim->wide && below(sim, times) == 0;
}

/* For faults, which stop at the end. */
static bool fails(struct simulation *sim, uint64_t permille)
{
    return below(sim, 1000) < permille && !sim->quiet;
}

/* ---- Clocks --------------------------------------------------------------*/

int64_t simulation_clock_of(const struct simulation *sim,
                            const struct host *host)
{
    return host->ahead + sim->now + sim->now / 1000 * host->fast_permille;
}

/* When the host's clock has come to this time. */
static int64_t time_of(const struct host *host, int64_t clock)
{
    return (clock - host->ahead) / (1000 + host->fast_permille) * 1000 + 2000;
}

/* ---- Network -------------------------------------------------------------*/

static int64_t draw_delay(struct simulation *sim)
{
    uint64_t slow = below(sim, 200);
    int64_t delay = DELAY - (int64_t)below(sim, 4 * TR_MS);
    if (sim->quiet || slow > 9) {
        return delay;
    }
    return slow > 0 ? 10 * delay : (int64_t)below(sim, 2000 * TR_MS);
}

/* Half of all messages travel as bytes. */
static struct tr_message carry(struct simulation *sim,
                               const struct tr_message *m)
{
    struct tr_message copy;
    if (below(sim, 2) == 0) {
        return tr_message_copy(m);
    }
    struct bytes bytes = tr_wire_encode(m);
    if (!tr_wire_decode(m->type, bytes, &copy)) {
        simulation_broken(sim, "bytes of a message are refused");
    }
    bytes_free(&bytes);
    return copy;
}

static void send(struct simulation *sim, const struct tr_message *m)
{
    do {
        if (fails(sim, sim->loss)) {
            continue;
        }
        if (sim->flight_count == sim->flight_room) {
            sim->flight_room = 2 * sim->flight_room + 64;
            sim->flights = lab_xrealloc(sim->flights, sim->flight_room *
                                                          sizeof *sim->flights);
        }
        int64_t at = sim->now + draw_delay(sim);
        sim->flights[sim->flight_count++] = (struct flight){at, carry(sim, m)};
    } while (fails(sim, sim->repeats));
}

static bool is_cut(const struct simulation *sim, int64_t from, int64_t to)
{
    bool split = (sim->side >> from & 1) != (sim->side >> to & 1);
    bool apart = (sim->apart >> from & sim->apart >> to & 1) != 0;
    return split || apart || (sim->deaf >> to & 1) != 0;
}

/* ---- Hosts ---------------------------------------------------------------*/

static void stop(struct simulation *sim, struct host *host)
{
    tr_node_free(host->node);
    host->node = NULL;
    simulation_forget(host);
    host->up_at = sim->now + (int64_t)below(sim, 300 * TR_MS);
}

static void restore(struct simulation *sim, struct host *host,
                    const struct tr_snapshot *snapshot)
{
    LAB_ASSERT(snapshot->state.size == sizeof host->machine);
    memcpy(&host->machine, snapshot->state.data, sizeof host->machine);
    host->earlier_end = 0;
    sim->result.restored++;
}

static void finish(struct simulation *sim, struct host *host,
                   const struct tr_effects *todo)
{
    if (todo->restore) {
        restore(sim, host, todo->restore);
    }
    for (size_t i = 0; i < todo->apply.count; i++) {
        simulation_execute(sim, host, todo->apply.at[i]);
    }
    for (size_t i = 0; i < todo->answers.count; i++) {
        simulation_check_answer(sim, host, &todo->answers.at[i]);
    }

    const struct tail_bitmap *applied = tr_node_status(host->node).applied;
    if (tb_first_hole(applied) == tb_end(applied) && varies(sim, 8)) {
        host->earlier = host->machine;
        host->earlier_end = tb_end(applied);
    }
}

/* What it found as a candidate is looked at before it appends more. */
static bool has_won(const struct host *host)
{
    struct tr_status status = tr_node_status(host->node);
    return status.role == TR_LEADER &&
           !tr_ballot_equal(status.committer, host->committer);
}

/* Do what a node asks for; it may crash between any two duties. */
static void perform(struct simulation *sim, struct host *host)
{
    struct tr_effects todo = tr_node_take(host->node);
    uint64_t crash = sim->quiet || sim->sturdy ? 500 : below(sim, 500);
    if (crash == 0) {
        stop(sim, host);
        tr_effects_release(&todo);
        return;
    }
    if (todo.change) {
        simulation_save(sim, host, todo.change);
    }
    if (todo.restore) {
        simulation_forget(host);
    }
    simulation_check(sim, host, todo.change);
    for (size_t i = 0; i < todo.messages.count && crash != 1; i++) {
        simulation_check_size(sim, host, &todo.messages.at[i]);
        send(sim, &todo.messages.at[i]);
    }
    if (crash > 2) {
        finish(sim, host, &todo);
    } else {
        stop(sim, host);
    }
    tr_effects_release(&todo);
}

/* After an event. Sometimes several come before the next write. */
static void take(struct simulation *sim, struct host *host)
{
    if (has_won(host) || !fails(sim, 50)) {
        perform(sim, host);
    }
}

static void start(struct simulation *sim, struct host *host)
{
    memset(&host->machine, 0, sizeof host->machine);
    host->earlier_end = 0;
    if (sim->wide) {
        simulation_draw_config(sim, &host->config);
    }
    if (!varies(sim, 3)) {
        simulation_reload(sim, host);
    }
    host->node = tr_node_new(&host->config, &host->saved,
                             simulation_clock_of(sim, host));
    take(sim, host);
}

/* ---- What clients do -----------------------------------------------------*/

/* Return a node that believes to lead, if there is one. */
static struct host *find_leader(struct simulation *sim)
{
    uint64_t first = below(sim, (uint64_t)sim->count);
    for (int i = 0; i < sim->count; i++) {
        struct host *host =
            &sim->hosts[1 + (first + (uint64_t)i) % (uint64_t)sim->count];
        if (host->node && tr_node_status(host->node).role == TR_LEADER) {
            return host;
        }
    }
    return NULL;
}

static void compact(struct simulation *sim, struct host *host)
{
    perform(sim, host);
    if (!host->node) {
        return;
    }

    int64_t keep = varies(sim, 2) ? 0 : (int64_t)below(sim, 100);
    if (host->earlier_end > 0 && below(sim, 2)) {
        struct bytes state = bytes_of(&host->earlier, sizeof host->earlier);
        tr_node_compact_below(host->node, host->earlier_end, bytes_copy(state),
                              keep);
    } else {
        struct bytes state = bytes_of(&host->machine, sizeof host->machine);
        tr_node_compact(host->node, bytes_copy(state), keep);
    }
    host->earlier_end = 0;
}

static void act(struct simulation *sim)
{
    struct host *host = find_leader(sim);
    uint64_t what = below(sim, 100);
    if (what < 4 && !sim->quiet) {
        sim->side = below(sim, 2) ? below(sim, 256) : 0;
        sim->deaf = below(sim, 4) ? 0 : UINT64_C(1) << below(sim, 8);
        sim->apart = below(sim, 3) ? 0 : below(sim, 256);
    }
    if (!host) {
        return;
    }
    if (what < 2 && !sim->quiet && !sim->sturdy) {
        stop(sim, host);
    } else if (what < 70) {
        for (uint64_t i = below(sim, varies(sim, 16) ? sim->burst : 4) + 1;
             i > 0; i--) {
            simulation_propose(sim, host);
        }
    } else if (what < 85) {
        simulation_read(sim, host);
    } else if (what < 93 && !sim->quiet && !sim->steady) {
        simulation_reconfigure(sim, host);
    } else {
        host = &sim->hosts[1 + below(sim, (uint64_t)sim->count)];
    }
    if ((what >= 93 || varies(sim, 10)) && host->node) {
        compact(sim, host);
    }
    if (host->node) {
        take(sim, host);
    }
}

/* ---- The next event ------------------------------------------------------*/

static int64_t due_at(const struct host *host)
{
    return host->node ? time_of(host, tr_node_deadline(host->node))
                      : host->up_at;
}

static void arrive(struct simulation *sim, size_t i)
{
    struct tr_message m = sim->flights[i].message;
    sim->flights[i] = sim->flights[--sim->flight_count];
    int64_t from = m.from - sim->id_offset, to = m.to - sim->id_offset;
    struct host *host = &sim->hosts[to];
    if (host->node && !is_cut(sim, from, to)) {
        enum tr_error error =
            tr_node_step(host->node, simulation_clock_of(sim, host), &m);
        if (error != TR_OK && error != TR_TOO_FAR) {
            simulation_broken(sim, "a node refuses what another has sent");
        }
        take(sim, host);
    }
    tr_message_release(&m);
}

static void next_event(struct simulation *sim)
{
    size_t first = 0;
    for (size_t i = 1; i < sim->flight_count; i++) {
        first = sim->flights[i].at < sim->flights[first].at ? i : first;
    }
    struct host *host = &sim->hosts[1];
    for (int i = 2; i <= sim->count; i++) {
        host = due_at(&sim->hosts[i]) < due_at(host) ? &sim->hosts[i] : host;
    }
    bool message =
        sim->flight_count > 0 && sim->flights[first].at <= due_at(host);
    int64_t at = message ? sim->flights[first].at : due_at(host);
    sim->now = at > sim->now ? at : sim->now;
    if (message) {
        arrive(sim, first);
    } else if (host->node) {
        tr_node_tick(host->node, simulation_clock_of(sim, host));
        take(sim, host);
    } else {
        start(sim, host);
    }
}

/* ---- A run ---------------------------------------------------------------*/

static void begin(struct simulation *sim, uint64_t seed, bool wide)
{
    static const int64_t leases_ms[] = {30, 60, 1000};
    static const uint64_t losses[] = {0, 50, 200, 500}; /* permille */
    *sim = (struct simulation){.key = random_key_text(seed, "traft_world")};
    int64_t ids[SIM_NODES], lease = leases_ms[below(sim, 3)] * TR_MS;
    bool pre_vote = below(sim, 2), ordered = below(sim, 8) == 0,
         slow = below(sim, 2);
    sim->count = (int)(below(sim, 8) ? 3 + below(sim, 5) : 1 + below(sim, 2));
    sim->steady = below(sim, 2);
    sim->loss = losses[below(sim, 4)];
    sim->repeats = below(sim, 3) * 50;
    sim->keys = 1 + below(sim, SIM_KEYS);
    sim->busy = 2 + below(sim, 10);
    sim->lease = lease;
    sim->wide = wide;
    sim->shared = (struct tr_config){
        .cluster_id = 7,
        .cluster = &sim->first,
        .rules = ordered ? NULL : &tr_map_rules,
        .seed = seed,
        .lease = lease,
        .heartbeat = lease / 5,
        .resend = slow ? lease : lease / 5,
        .drift_permille = DRIFT_PERMILLE,
        .pre_vote = pre_vote,
        .ordered = ordered,
    };
    if (wide) {
        simulation_draw_shared(sim);
    }

    for (int i = 0; i < sim->count; i++) {
        ids[i] = sim->id_offset + i + 1;
    }
    sim->first = tr_cluster_of(ids, (size_t)sim->count);
    if (below(sim, 3) == 0) {
        uint64_t sets = (UINT64_C(1) << sim->count) - 1;
        tr_cluster_set_majorities(&sim->first, 1 + below(sim, sets));
    }
    for (int i = 1; i <= sim->count; i++) {
        struct host *host = &sim->hosts[i];
        host->config = sim->shared;
        host->config.id = host->voted_for.id = ids[i - 1];
        if (wide) {
            simulation_draw_config(sim, &host->config);
        }
        host->saves_parts = varies(sim, 3);
        host->ahead = (int64_t)below(sim, 1000) * TR_MS;
        host->fast_permille =
            (int64_t)below(sim, (uint64_t)sim->shared.drift_permille + wide);
        host->node =
            tr_node_new(&host->config, NULL, simulation_clock_of(sim, host));
    }
}

static void end(struct simulation *sim)
{
    for (int i = 1; i <= sim->count; i++) {
        stop(sim, &sim->hosts[i]);
        tr_saved_release(&sim->hosts[i].saved);
        bytes_free(&sim->hosts[i].parts);
    }
    for (size_t i = 0; i < sim->flight_count; i++) {
        tr_message_release(&sim->flights[i].message);
    }
    free(sim->flights);
    tr_cluster_release(&sim->first);
    simulation_free_checks(sim);
}

/* Do all have the state of a leader that has executed all of its log? */
static bool is_at_rest(struct simulation *sim)
{
    const struct host *leader = find_leader(sim);
    if (!leader || !tr_node_status(leader->node).established) {
        return false;
    }
    int64_t log_end = tr_node_status(leader->node).log_end;
    for (int i = 1; i <= sim->count; i++) {
        const struct host *host = &sim->hosts[i];
        if (!host->node ||
            tb_first_hole(tr_node_status(host->node).applied) != log_end) {
            return false;
        }
        if (memcmp(&host->machine, &leader->machine, sizeof host->machine)) {
            simulation_broken(sim, "order: the states differ at the end");
        }
    }
    return true;
}

/* Go on until all is at rest, or for so long. */
static bool rests_within(struct simulation *sim, int64_t duration)
{
    int64_t until = sim->now + duration;
    while (sim->now < until && !sim->result.broken) {
        if (is_at_rest(sim)) {
            return true;
        }
        for (int i = 0; i < 20; i++) {
            next_event(sim);
        }
    }
    return false;
}

/* Faults stop. */
static void heal(struct simulation *sim)
{
    sim->quiet = true;
    sim->side = sim->deaf = sim->apart = 0;
    for (int i = 1; i <= sim->count; i++) {
        if (sim->hosts[i].node) {
            perform(sim, &sim->hosts[i]);
        }
    }
}

/* Cut off the leader and as many others as a quorum can spare. The rest have
 * just compacted their logs, and must commit all that their new leader finds.
 */
static void elect_in_a_quorum(struct simulation *sim, int64_t duration)
{
    const struct host *old = find_leader(sim);
    for (int k = 0; k < sim->count; k++) {
        int i = 1 + (k + (old ? (int)(old - sim->hosts) - 1 : 0)) % sim->count;
        uint64_t side = sim->side | UINT64_C(1) << i;
        if (tr_cluster_is_quorum(&sim->first, ~side >> 1)) {
            sim->side = sim->deaf = side;
        } else if (sim->hosts[i].node) {
            compact(sim, &sim->hosts[i]);
        }
    }

    bool led = false;
    for (int64_t until = sim->now + duration; !led && sim->now < until;) {
        next_event(sim);
        const struct host *host = find_leader(sim);
        led = host && (sim->side >> (host - sim->hosts) & 1) == 0 &&
              tr_node_status(host->node).established;
    }
    if (!led) {
        simulation_broken(sim, "the end: a connected quorum has no leader");
    }
    heal(sim);
}

/* After some time a command must get through. */
static void come_to_rest(struct simulation *sim)
{
    int64_t lease = sim->lease;
    heal(sim);
    for (int i = 1; sim->any_times && i <= sim->count; i++) {
        stop(sim, &sim->hosts[i]); /* to start with the recommended times */
    }
    sim->any_times = false;

    /* With the smallest limits, each byte of a snapshot and each record takes a
     * round trip or a timeout of its own. */
    int64_t parts =
        sim->wide ? SIM_NODES * (int64_t)sizeof(struct machine) * DELAY * 2 +
                        (int64_t)sim->tokens * lease
                  : 0;
    int64_t patience = 10 * lease + 2000 * TR_MS + parts;
    if (sim->wide && sim->steady) {
        elect_in_a_quorum(sim, patience);
    }
    (void)rests_within(sim, patience);
    struct host *leader = find_leader(sim);
    uint64_t before = sim->result.answers;
    if (leader) {
        simulation_propose(sim, leader);
        take(sim, leader);
    }
    bool rests = rests_within(sim, 4 * lease + 500 * TR_MS);
    if (!leader || sim->result.answers == before) {
        simulation_broken(sim, "the end: no leader executes a command");
    } else if (!rests) {
        simulation_broken(sim, "the end: a member does not catch up");
    }
}

static void go_through(struct simulation *sim, uint64_t events)
{
    for (; sim->result.event < events && !sim->result.broken;
         sim->result.event++) {
        if (below(sim, sim->busy) == 0) {
            act(sim);
        } else {
            next_event(sim);
        }
    }
}

static struct simulation_result run(uint64_t seed, uint64_t events, bool wide)
{
    struct simulation *sim = lab_xmalloc(sizeof *sim);
    begin(sim, seed, wide);
    go_through(sim, events);
    if (!sim->result.broken) {
        come_to_rest(sim);
    }
    struct simulation_result result = sim->result;
    result.config = sim->hosts[1].config;
    result.quorums = sim->first.quorum_count;
    end(sim);
    free(sim);
    return result;
}

struct simulation_result simulate(uint64_t seed, uint64_t events)
{
    return run(seed, events, seed % 4 != 0);
}

struct simulation_result simulate_usual(uint64_t seed, uint64_t events)
{
    return run(seed, events, false);
}

/* Does a leader serve who has the greatest ballot that anybody promised? */
static bool is_led(const struct simulation *sim)
{
    struct tr_ballot promised = {0, 0}, led = {-1, 0};
    for (int i = 1; i <= sim->count; i++) {
        struct tr_status status = tr_node_status(sim->hosts[i].node);
        if (tr_ballot_compare(status.voted_for, promised) > 0) {
            promised = status.voted_for;
        }
        if (status.role == TR_LEADER && status.established &&
            tr_ballot_compare(status.committer, led) > 0) {
            led = status.committer;
        }
    }
    return tr_ballot_equal(led, promised);
}

int64_t simulate_heal(uint64_t seed, int64_t *lease, int64_t *round_trip)
{
    struct simulation *sim = lab_xmalloc(sizeof *sim);
    begin(sim, seed, false);
    sim->sturdy = true;
    go_through(sim, 1000);
    heal(sim);
    int64_t healed = sim->now, minute = 60000 * TR_MS;
    while (!is_led(sim) && sim->now < healed + minute) {
        next_event(sim);
    }
    int64_t took = sim->now - healed;
    *lease = sim->hosts[1].config.lease;
    *round_trip = 2 * DELAY;
    end(sim);
    free(sim);
    return took < minute ? took : -1;
}
