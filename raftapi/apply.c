/* apply.c - the unbuffered channel between a Raft and its service.
 * Layer: raftapi. Guarded by the channel's mutex. The channel lies in the
 * framework's heap, as does each message between put and take: a message that
 * was taken outlives the server that put it, and one that was not is freed
 * when the thread that offers it is killed. */
#include <stdlib.h>
#include <utlist.h>

#include "base/assert.h"
#include "raftapi/service.h"
#include "sim/door.h"
#include "sim/node.h"

/* A message that a thread waits to hand over. It belongs to that thread. */
struct offer {
    struct offer *prev, *next; /* in the channel, until taken */
    struct apply_channel *channel;
    struct apply_msg msg;
    bool taken;
    struct sim_queue putter; /* the thread */
};

struct apply_channel {
    struct sim_mutex mutex;
    int server;
    bool closed;
    struct offer *offers;   /* first in, first out */
    struct sim_queue taker; /* the thread that waits for an offer */
    uint64_t taken_by;      /* the thread that takes; 0: none yet, or several */
    bool several_take;
    sim_ns delay; /* apply_channel_delay() */
};

static const struct sim_event_kind event_command = {
    "apply", {"server", "index", "term", "command"}};
static const struct sim_event_kind event_snapshot = {
    "apply_snapshot", {"server", "index", "term", "snapshot"}};

struct apply_channel *apply_channel_new(int server)
{
    struct apply_channel *ch = sim_framework_alloc(sizeof(*ch));
    *ch = (struct apply_channel){.server = server};
    return ch;
}

void apply_channel_free(struct apply_channel *ch)
{
    if (sim_active() && (ch->offers || !sim_queue_empty(&ch->taker))) {
        sim_fail(SIM_MISUSE,
                 "the apply channel of server %d is freed while a thread waits "
                 "on it; close it, and let that thread return first",
                 ch->server);
    }
    free(ch);
}

static void (*observe)(enum apply_what what, int server,
                       const struct apply_msg *msg);

void apply_observe(void (*observer)(enum apply_what what, int server,
                                    const struct apply_msg *msg))
{
    observe = observer;
}

/* ---- Put -----------------------------------------------------------------*/

/* Free an offer. A message that was not taken goes with it. */
static void withdraw(struct offer *offer)
{
    if (!offer->taken) {
        DL_DELETE(offer->channel->offers, offer);
        bytes_free(&offer->msg.bytes);
    }
    free(offer);
}

static void putter_killed(void *argument)
{
    withdraw(argument);
}

/* Offer the message and wait until it is taken or the channel is closed.
 * Between sim_enter() and sim_leave(). */
static bool offer_and_wait(struct apply_channel *ch, struct apply_msg msg)
{
    struct offer *offer = lab_xcalloc(1, sizeof(*offer));
    offer->channel = ch;
    offer->msg.is_snapshot = door_number(msg.is_snapshot);
    offer->msg.index = door_number(msg.index);
    offer->msg.term = door_number(msg.term);
    offer->msg.bytes = bytes_copy(door_view(msg.bytes));
    LAB_ASSERT(!ch->closed);
    DL_APPEND(ch->offers, offer);
    if (observe) {
        observe(APPLY_PUT, ch->server, &offer->msg);
    }
    sim_wake_one(&ch->taker);
    sim_on_kill(putter_killed, offer);
    while (!offer->taken && !ch->closed) {
        sim_waits_for(&ch->taken_by, -1, "mutex held over apply_put");
        sim_wait(&ch->mutex, &offer->putter, SIM_FOREVER,
                 "the service to take a message (apply_put)");
    }
    sim_on_kill(NULL, NULL);
    bool taken = offer->taken;
    withdraw(offer);
    return taken;
}

bool apply_put(struct apply_channel *ch, struct apply_msg msg)
{
    sim_require_run(__func__);
    sim_check_passed("apply_put: the bytes of the message", msg.bytes);
    sim_pass_gap();
    door_act(DOOR_PUT);
    sim_order_give();
    sim_enter(&ch->mutex);
    bool closed = ch->closed;
    bool taken = !closed && offer_and_wait(ch, msg);
    sim_leave(&ch->mutex);
    sim_order_take();
    if (closed) {
        sim_yield(); /* or a loop that retries would never let time pass */
    }
    return taken;
}

/* ---- Take ----------------------------------------------------------------*/

/* Putters await the thread that takes, if it is always the same: then nobody
 * else will relieve it. */
static void note_taker(struct apply_channel *ch)
{
    uint64_t me = sim_thread_id();
    ch->several_take |= ch->taken_by && ch->taken_by != me;
    ch->taken_by = ch->several_take ? 0 : me;
}

/* Move the message to the taker and wake the putter. Between sim_enter() and
 * sim_leave(). */
static void accept_offer(struct offer *offer, struct apply_msg *msg)
{
    struct apply_channel *ch = offer->channel;
    LAB_ASSERT(!offer->taken);
    note_taker(ch);
    *msg = offer->msg;
    DL_DELETE(ch->offers, offer);
    offer->taken = true;
    sim_wake_one(&offer->putter);
    uint64_t digest = sim_digest(msg->bytes);
    sim_event(msg->is_snapshot ? &event_snapshot : &event_command,
              (uint64_t)ch->server, msg->index, msg->term, digest);
    if (observe) {
        observe(sim_server() >= 0 ? APPLY_TAKEN : APPLY_TAKEN_BY_TESTER,
                ch->server, msg);
    }
}

/* Wait until the channel is closed, or an offer has sat out the delay. Between
 * sim_enter() and sim_leave(). */
static void await_offer(struct apply_channel *ch)
{
    bool due = false;
    while (!ch->closed && !(ch->offers && (due || ch->delay == 0))) {
        due = !sim_wait(&ch->mutex, &ch->taker,
                        ch->offers ? sim_now() + ch->delay : SIM_FOREVER,
                        "the next message from Raft (apply_take)");
    }
}

bool apply_take(struct apply_channel *ch, struct apply_msg *msg)
{
    sim_require_run(__func__);
    door_act(DOOR_TAKE);
    sim_enter(&ch->mutex);
    await_offer(ch);
    /* A closed channel drops what is still offered: its server has ended. */
    bool open = !ch->closed;
    LAB_ASSERT(!open || ch->offers);
    if (open) {
        accept_offer(ch->offers, msg);
    }
    sim_leave(&ch->mutex);
    sim_order_take();

    /* A service on a server gets the message in that server's heap, which a
     * crash destroys. The tester's heap is the framework's. */
    if (open && sim_server() >= 0) {
        struct bytes content = msg->bytes;
        msg->bytes = bytes_copy(content);
        bytes_free(&content);
    }
    return open;
}

void apply_channel_delay(struct apply_channel *ch, sim_ns delay)
{
    sim_enter(&ch->mutex);
    ch->delay = delay;
    sim_wake_all(&ch->taker);
    sim_leave(&ch->mutex);
}

void apply_channel_close(struct apply_channel *ch)
{
    sim_enter(&ch->mutex);
    ch->closed = true;
    struct offer *offer;
    DL_FOREACH (ch->offers, offer) {
        sim_wake_one(&offer->putter);
    }
    sim_wake_all(&ch->taker);
    sim_leave(&ch->mutex);
}
