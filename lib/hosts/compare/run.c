/* run.c - one measurement: servers and network in virtual time.
 * Layer: hosts/compare. */
#include <stdlib.h>

#include "base/assert.h"
#include "base/random.h"
#include "hosts/compare/flights.h"
#include "hosts/compare/protocol.h"
#include "hosts/compare/workload.h"

struct world {
    const struct protocol *protocol;
    const struct conditions *is;
    uint64_t key, sent; /* of the network's draws; messages */
    int64_t now;
    void *servers[COMPARE_SERVERS_MAX + 1]; /* NULL: crashed */
    struct flights flights;
    struct workload load;
    int leader; /* that clients turn to; 0: none */
    int acting; /* the server that performs */
};

/* ---- Network -------------------------------------------------------------*/

static uint64_t draw(const struct world *world, uint64_t what, uint64_t bound)
{
    return random_below(random_at(random_key(world->key, what), world->sent),
                        bound);
}

void world_send(struct world *world, int to, void *message, size_t records)
{
    world->sent++;
    world->load.messages++;
    world->load.copies += records;
    if (draw(world, 0, 1000) < (uint64_t)world->is->loss_permille) {
        world->protocol->free_message(message);
        return;
    }
    int64_t late =
        (int64_t)draw(world, 1, 2 * (uint64_t)world->is->jitter_ns + 1);
    flights_add(&world->flights,
                (struct flight){.at = world->now + world->is->delay_ns + late,
                                .order = world->sent,
                                .to = to,
                                .message = message});
}

/* ---- Servers -------------------------------------------------------------*/

void world_apply(struct world *world, int64_t command)
{
    if (world->acting == world->leader && world->load.begun > 0) {
        workload_applied(&world->load, command, world->now);
    }
}

/* Clients turn to another leader if there is one and the last does not lead. */
static void look_for_leader(struct world *world, int id)
{
    void *last = world->servers[world->leader];
    if (id != world->leader && world->protocol->leads(world->servers[id]) &&
        (!last || !world->protocol->leads(last))) {
        world->leader = id;
        world->load.offered = 0;
    }
}

/* Return whether the leader has taken any. */
static bool propose(struct world *world)
{
    int keys = world->is->keys;
    bool any = false;
    int64_t next = workload_next(&world->load);
    while (next >= 0 &&
           world->protocol->propose(world->servers[world->leader], world->now,
                                    next, keys > 0 ? next % keys : next)) {
        any = true;
        world->load.offered = next + 1;
        next = workload_next(&world->load);
    }
    return any;
}

/* An event has happened to this server. What it applies may bring more
 * commands. */
static void act(struct world *world, int id)
{
    look_for_leader(world, id);
    world->acting = id;
    do {
        world->protocol->perform(world->servers[id], world);
    } while (id == world->leader && propose(world));
}

/* ---- Events --------------------------------------------------------------*/

static int first_due(const struct world *world, int64_t *at)
{
    int first = 0;
    *at = INT64_MAX;
    for (int i = 1; i <= world->is->servers; i++) {
        int64_t due = world->servers[i]
                          ? world->protocol->deadline(world->servers[i])
                          : INT64_MAX;
        if (due < *at) {
            *at = due;
            first = i;
        }
    }
    return first;
}

static void arrive(struct world *world)
{
    struct flight flight = flights_take(&world->flights);
    void *server = world->servers[flight.to];
    world->now = flight.at;
    if (server) {
        world->protocol->step(server, world->now, flight.message);
        act(world, flight.to);
    }
    world->protocol->free_message(flight.message);
}

static void next_event(struct world *world)
{
    int64_t due, command = workload_due(&world->load);
    int server = first_due(world, &due);
    int64_t message =
        world->flights.count > 0 ? world->flights.at[0].at : INT64_MAX;
    if (message <= due && message <= command) {
        arrive(world);
    } else if (due <= command) {
        world->now = due > world->now ? due : world->now;
        world->protocol->tick(world->servers[server], world->now);
        act(world, server);
    } else {
        world->now = command;
        workload_give(&world->load, world->now);
        if (world->leader > 0) {
            act(world, world->leader);
        }
    }
}

/* ---- A run ---------------------------------------------------------------*/

/* Begin when a leader has been there for a while. */
static void begin(struct world *world, uint64_t seed)
{
    for (int i = 1; i <= world->is->servers; i++) {
        world->servers[i] = world->protocol->make(i, world->is->servers, seed);
    }
    while (world->leader == 0) {
        next_event(world);
    }
    int64_t until = world->now + LEASE_MS * MS;
    while (world->now < until) {
        next_event(world);
    }
    workload_begin(&world->load, world->is, world->now);
    act(world, world->leader);
}

static void crash_leader(struct world *world)
{
    world->protocol->free(world->servers[world->leader]);
    world->servers[world->leader] = NULL;
    world->leader = 0;
}

static void end(struct world *world)
{
    for (int i = 1; i <= world->is->servers; i++) {
        if (world->servers[i]) {
            world->protocol->free(world->servers[i]);
        }
    }
    while (world->flights.count > 0) {
        world->protocol->free_message(flights_take(&world->flights).message);
    }
    free(world->flights.at);
}

struct figures compare_run(const struct protocol *protocol,
                           const struct conditions *is, uint64_t seed)
{
    struct world world = {
        .protocol = protocol,
        .is = is,
        .key = random_key_text(seed, "compare"),
        .load = {.is = is},
    };
    LAB_ASSERT(is->servers >= 1 && is->servers <= COMPARE_SERVERS_MAX);
    begin(&world, seed);
    while (!workload_done(&world.load, world.now)) {
        next_event(&world);
        if (world.leader > 0 && workload_crash(&world.load, world.now)) {
            crash_leader(&world);
        }
    }
    end(&world);
    return workload_end(&world.load);
}
