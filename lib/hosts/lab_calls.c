/* lab_calls.c - calls between servers carry the messages of their cores.
 * Layer: hosts.
 *
 * With -DLAB_ONE_WAY every reply is empty, and an answer travels like any other
 * message, in a call that its sender makes. The transport of etcd (rafthttp)
 * works that way. */
#include "hosts/lab_core.h"
#include "raftcore/wire.h"

RPCS(&rpc_Step);

/* ---- Packing -------------------------------------------------------------*/

static struct packed_message *pack_all(const struct rc_messages *messages)
{
    struct packed_message *packed =
        lab_xcalloc(messages->count + 1, sizeof(*packed));
    for (size_t i = 0; i < messages->count; i++) {
        packed[i].bytes = from_core(rc_wire_encode_message(&messages->at[i]));
    }
    return packed;
}

static void step_all(struct raft *rf, const struct packed_message *packed,
                     size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct rc_message m;
        enum rc_error error =
            rc_wire_decode_message(to_core(packed[i].bytes), &m);
        LAB_ASSERT(error == RC_OK);
        error = rc_rawnode_step(rf->node, &m);
        LAB_ASSERT(error != RC_MALFORMED);
        rc_message_release(&m);
    }
}

/* ---- Incoming calls ------------------------------------------------------*/

void on_Step(struct raft *rf, const struct step_args *args,
             struct step_reply *reply)
{
    struct rc_messages responses = {NULL, 0, 0};
    crew_enter(&rf->crew);
    step_all(rf, args->messages, args->messages_count);
#ifdef LAB_ONE_WAY
    drive(rf, -1, NULL);
#else
    drive(rf, args->from, &responses);
#endif
    crew_leave(&rf->crew);
    reply->messages = pack_all(&responses);
    reply->messages_count = responses.count;
    rc_messages_release(&responses);
}

/* ---- Outgoing calls ------------------------------------------------------*/

/* Tell the core what became of its messages. It sends entries without waiting
 * for responses, and has to probe if some may be lost. After a snapshot it
 * sends nothing until the end is reported: the response alone may not do, as
 * the log may begin behind that snapshot by then, and the next one is needed.
 */
static void report_outcome(struct raft *rf, const struct peer_link *peer,
                           const struct rc_messages *sent, bool arrived)
{
    uint64_t id = (uint64_t)peer->id + 1;
    for (size_t i = 0; i < sent->count; i++) {
        if (sent->at[i].type == RC_MSG_SNAP) {
            rc_rawnode_report_snapshot(rf->node, id, arrived);
        } else if (sent->at[i].type == RC_MSG_APP && !arrived) {
            rc_rawnode_report_unreachable(rf->node, id);
        }
    }
}

void call_peer(void *argument)
{
    struct peer_link *peer = argument;
    struct raft *rf = peer->rf;
    struct rc_messages messages = peer->queue;
    struct step_args args = {.from = rf->me};
    struct step_reply reply = {0};
    peer->queue = (struct rc_messages){NULL, 0, 0};
    link_called(&peer->link);
    pthread_mutex_unlock(&rf->crew.mu);
    args.messages = pack_all(&messages);
    args.messages_count = messages.count;
    bool answered = call_Step(peer->end, &args, &reply);
    FREE(step_args, &args);
    pthread_mutex_lock(&rf->crew.mu);
    link_returned(&peer->link, answered);
    step_all(rf, reply.messages, reply.messages_count);
    report_outcome(rf, peer, &messages, answered);
    rc_messages_release(&messages);
    FREE(step_reply, &reply);
    drive(rf, -1, NULL);
}
