/* boundary.c - stops a protocol between groups at any of its phases.
 * Layer: tester/labs. See boundary.h. */
#include "tester/labs/boundary.h"

#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/groups.h"
#include "tester/cluster/harness/lab.h"

/* These waits only steer: if one is too short, the test shows less, but demands
 * no more. LONGEST_S ends a protocol that never falls silent. */
enum { POLL_MS = 4, REACT_MS = 200, SILENCE_MS = 2000, LONGEST_S = 20 };

/* A group may take this long to begin a move (docs/raft-contract.md, D6). */
enum { BEGIN_MS = 10000 };

/* Enough for the requests of two moves. */
enum { COPIES_KEPT = 24 };

/* ---- Wires ----------------------------------------------------------------*/

static void add_wire(struct boundary *b, int caller, int callee)
{
    LAB_ASSERT(b->count < WIRES_MAX);
    b->wires[b->count++] = (struct wire){caller, callee};
}

struct boundary boundary_of_groups(struct cluster *c, int one, int other)
{
    struct boundary b = {.count = 0};
    for (int i = 0; i < group_size(c, one); i++) {
        for (int k = 0; k < group_size(c, other); k++) {
            add_wire(&b, group_server(c, one, i), group_server(c, other, k));
            add_wire(&b, group_server(c, other, k), group_server(c, one, i));
        }
    }
    return b;
}

struct boundary boundary_of_client(struct cluster *c, struct client *client)
{
    struct boundary b = {.count = 0};
    for (int i = 0; i < c->lab->count; i++) {
        add_wire(&b, c->lab->count + client_number(client), i);
    }
    return b;
}

static void set_wire(struct cluster *c, struct wire wire,
                     enum flow_fate requests, enum flow_fate replies)
{
    int client = wire.caller - c->lab->count;
    if (client >= 0) {
        set_client_flow(c, client, wire.callee, FLOW_REQUESTS, requests);
        set_client_flow(c, client, wire.callee, FLOW_REPLIES, replies);
    } else {
        set_flow(c, wire.caller, wire.callee, FLOW_REQUESTS, requests);
        set_flow(c, wire.callee, wire.caller, FLOW_REPLIES, replies);
    }
}

/* Only a group must cope with any old request (docs/raft-contract.md, D7). */
static bool leads_to_group(const struct cluster *c, struct wire wire)
{
    return lab_server(c->lab, wire.callee)->group->gid > 0;
}

static enum flow_fate passing(const struct cluster *c, struct wire wire)
{
    return leads_to_group(c, wire) ? FLOW_COPY : FLOW_PASS;
}

static bool speaks(const struct cluster *c, struct wire wire, unsigned speakers)
{
    return (speakers & SERVER(wire.callee)) &&
           (wire.caller >= c->lab->count || (speakers & SERVER(wire.caller)));
}

void boundary_close(struct cluster *c, const struct boundary *b)
{
    for (int i = 0; i < b->count; i++) {
        set_wire(c, b->wires[i], FLOW_DROP, FLOW_DROP);
    }
}

void boundary_open(struct cluster *c, const struct boundary *b)
{
    for (int i = 0; i < b->count; i++) {
        set_wire(c, b->wires[i], passing(c, b->wires[i]), FLOW_PASS);
    }
}

/* ---- Stopping -------------------------------------------------------------*/

static bool crosses(const struct boundary *b, const struct flow_message *m)
{
    int caller = m->is_reply ? m->to : m->from;
    int callee = m->is_reply ? m->from : m->to;
    for (int i = 0; i < b->count; i++) {
        if (b->wires[i].caller == caller && b->wires[i].callee == callee) {
            return true;
        }
    }
    return false;
}

static size_t count_kept(const struct cluster *c)
{
    struct flow_message message;
    size_t count = 0;
    while (flow_kept(c->lab->net, count, &message)) {
        count++;
    }
    return count;
}

/* Find the oldest reply that is held here. False: none has come. */
static bool await_reply(struct cluster *c, const struct boundary *b,
                        int patience_ms, const bool *over,
                        struct flow_message *reply)
{
    for (int ms = 0; ms < patience_ms && !(over && *over); ms += POLL_MS) {
        for (size_t at = 0; flow_kept(c->lab->net, at, reply); at++) {
            if (reply->is_reply && crosses(b, reply)) {
                return true;
            }
        }
        sleep_ms(POLL_MS);
    }
    return false;
}

/* Hold what is sent next, after passing this reply unless it is NULL. Later
 * messages are lost, so that retries do not pile up. */
static void freeze(struct cluster *c, struct boundary *b, unsigned speakers,
                   const struct flow_message *reply)
{
    struct flow_message message;
    for (int i = 0; i < b->count; i++) {
        struct wire wire = b->wires[i];
        bool holds = speaks(c, wire, speakers) || !leads_to_group(c, wire);
        set_wire(c, wire, holds ? FLOW_HOLD : FLOW_DROP, FLOW_HOLD);
    }
    if (reply) {
        release_message(c, reply->number);
    }
    size_t older = count_kept(c); /* requests among these are copies */
    sleep_ms(REACT_MS);
    boundary_close(c, b);
    for (size_t at = 0; flow_kept(c->lab->net, at, &message);) {
        if (!crosses(b, &message) || (at < older && !message.is_reply)) {
            at++;
        } else if (b->held_count < HELD_MAX) {
            b->held[b->held_count++] = message.number;
            at++;
        } else {
            discard_message(c, message.number);
            older -= at < older;
        }
    }
}

bool boundary_stop(struct cluster *c, struct boundary *b, unsigned speakers,
                   int phase, const bool *over)
{
    sim_ns end = sim_now() + LONGEST_S * SIM_SECOND;
    struct flow_message reply;
    LAB_ASSERT(phase > 0 && b->held_count == 0);
    for (int i = 0; i < b->count; i++) {
        struct wire wire = b->wires[i];
        if (speaks(c, wire, speakers)) {
            set_wire(c, wire, passing(c, wire), FLOW_HOLD);
        } else { /* a follower may lead by the time that it gets the copy */
            set_wire(c, wire, leads_to_group(c, wire) ? FLOW_STASH : FLOW_PASS,
                     FLOW_PASS);
        }
    }
    for (int ms = BEGIN_MS;
         sim_now() < end && await_reply(c, b, ms, over, &reply);
         ms = SILENCE_MS, phase -= 2) {
        if (phase <= 2) {
            freeze(c, b, speakers, phase == 2 ? &reply : NULL);
            return true;
        }
        release_message(c, reply.number);
    }
    freeze(c, b, speakers, NULL);
    return false;
}

int next_phase(struct cluster *c, int phase)
{
    enum { ALL_UP_TO = 24 };
    return phase + 1 +
           (phase < ALL_UP_TO ? 0 : (int)lab_random(c, (uint64_t)phase / 3));
}

/* ---- Late messages --------------------------------------------------------*/

void boundary_release(struct cluster *c, struct boundary *b)
{
    boundary_open(c, b);
    for (int i = 0; i < b->held_count; i++) {
        release_message(c, b->held[i]);
    }
    b->held_count = 0;
    sleep_ms(REACT_MS);
}

static bool is_held(const struct boundary *all, int count, uint64_t number)
{
    for (int i = 0; i < count; i++) {
        for (int k = 0; k < all[i].held_count; k++) {
            if (all[i].held[k] == number) {
                return true;
            }
        }
    }
    return false;
}

void repeat_requests(struct cluster *c, const struct boundary *all, int count)
{
    struct flow_message message;
    size_t copies = count_kept(c);
    for (int i = 0; i < count; i++) {
        copies -= (size_t)all[i].held_count;
    }
    for (size_t at = 0; flow_kept(c->lab->net, at, &message);) {
        if (is_held(all, count, message.number)) {
            at++;
        } else if (copies > COPIES_KEPT) {
            discard_message(c, message.number);
            copies--;
        } else {
            deliver_message(c, message.number);
            at++;
        }
    }
    sleep_ms(REACT_MS);
}
