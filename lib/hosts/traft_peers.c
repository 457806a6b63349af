/* traft_peers.c - calls between servers carry the messages of their nodes.
 * Layer: hosts. */
#include <stdlib.h>

#include "hosts/link.h"
#include "hosts/traft_host.h"
#include "traft/wire.h"

struct traft_peer {
    /* Never change. */
    struct traft_host *host;
    struct labrpc_end *end;

    struct link link;
    struct step_args next; /* waits for the next call */
};

/* ---- Packing -------------------------------------------------------------*/

void pack_message(const struct tr_message *message,
                  struct packed_message **list, size_t *count)
{
    *list = lab_xrealloc(*list, (*count + 1) * sizeof **list);
    (*list)[(*count)++] = (struct packed_message){
        .type = message->type,
        .bytes = tr_wire_encode(message),
    };
}

/* A late or repeated message may be refused; one that is malformed cannot be
 * from another server. */
static void step_all(struct traft_host *host,
                     const struct packed_message *packed, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct tr_message m;
        bool sound = tr_wire_decode((enum tr_message_type)packed[i].type,
                                    packed[i].bytes, &m);
        LAB_ASSERT(sound);
        enum tr_error error = tr_node_step(host->node, traft_now(), &m);
        LAB_ASSERT(error == TR_OK || error == TR_TOO_FAR);
        tr_message_release(&m);
    }
}

/* ---- Incoming calls ------------------------------------------------------*/

void traft_receive(struct traft_host *host, const struct step_args *args,
                   struct step_reply *reply)
{
    crew_enter(&host->crew);
    step_all(host, args->messages, args->messages_count);
    traft_drive(host, args->from, reply);
    crew_leave(&host->crew);
}

/* ---- Outgoing calls ------------------------------------------------------*/

/* Make one call with all messages that wait. */
static void call(void *argument)
{
    struct traft_peer *peer = argument;
    struct traft_host *host = peer->host;
    struct step_args args = peer->next;
    struct step_reply reply = {0};
    peer->next = (struct step_args){.from = host->me};
    link_called(&peer->link);
    pthread_mutex_unlock(&host->crew.mu);
    bool answered = call_Step(peer->end, &args, &reply);
    FREE(step_args, &args);
    pthread_mutex_lock(&host->crew.mu);
    link_returned(&peer->link, answered);
    step_all(host, reply.messages, reply.messages_count);
    FREE(step_reply, &reply);
    traft_drive(host, -1, NULL);
}

void peers_queue(struct traft_host *host, const struct tr_message *message)
{
    LAB_ASSERT(message->to >= 1);
    LAB_ASSERT(message->to <= host->count);
    struct traft_peer *peer = &host->peers[message->to - 1];
    pack_message(message, &peer->next.messages, &peer->next.messages_count);
    peer->link.waits = true;
}

uint64_t peers_call(struct traft_host *host)
{
    uint64_t due_ns = FOREVER_NS;
    for (int i = 0; i < host->count; i++) {
        struct link *link = &host->peers[i].link;
        link_start(link);
        uint64_t next_ns = link_due_ns(link);
        due_ns = next_ns < due_ns ? next_ns : due_ns;
    }
    return due_ns;
}

/* ---- Life ----------------------------------------------------------------*/

void peers_init(struct traft_host *host, struct labrpc_end *const *ends)
{
    host->peers = lab_xcalloc((size_t)host->count, sizeof *host->peers);
    for (int i = 0; i < host->count; i++) {
        struct traft_peer *peer = &host->peers[i];
        peer->host = host;
        peer->end = ends[i];
        peer->next.from = host->me;
        peer->link =
            (struct link){.crew = &host->crew, .call = call, .peer = peer};
    }
}

void peers_release(struct traft_host *host)
{
    for (int i = 0; i < host->count; i++) {
        FREE(step_args, &host->peers[i].next);
    }
    free(host->peers);
}
