/* traft_host.h - a node of traft between network, persister and clock.
 * Layer: hosts; inner. docs/traft.md.
 *
 *     traft_raft.c      on an ordered log: a Raft of the labs
 *     traft_rsm.c       or out of order: a replicated state machine
 *     traft_host.c      makes events; does what the node asks for
 *     traft_peers.c     calls of the network carry messages, in and out
 *     traft_storage.c   what is saved
 *
 * Each calls those below it only. A plug-in has one of the first two, with a
 * struct raft of its own that has a struct traft_host, and with on_Step(),
 * which calls traft_receive(). They know what commands mean, the others do not.
 *
 * Server i is member i + 1. One lock, crew.mu, guards everything that changes.
 * Functions need it held unless they say otherwise. Whoever makes an event
 * happen calls traft_drive() before releasing it. */
#ifndef HOSTS_TRAFT_HOST_H
#define HOSTS_TRAFT_HOST_H

#include "hosts/crew.h"
#include "raftapi/raftapi.h"
#include "traft/traft.h"

/* Messages to one server, in one call. The reply carries those that it sends
 * back at once. */
RECORD(packed_message, INT(type) BYTES(bytes));
RECORD(step_args, INT(from) LIST(packed_message, messages));
RECORD(step_reply, LIST(packed_message, messages));

LABRPC_METHOD(raft, Raft, Step, step_args, step_reply);

struct traft_peer;

struct traft_host {
    /* Never change. */
    int me, count;
    struct persister *persister;
    /* The service's share of the effects: restore, apply, answers. They are
     * borrowed, what they rely on is saved. Must not wait. True: it has made
     * an event. */
    bool (*deliver)(struct traft_host *host, const struct tr_effects *effects);

    struct crew crew;
    struct tr_node *node;
    struct traft_peer *peers;

    pthread_cond_t tick_wanted;
    uint64_t tick_ns; /* until then the thread that counts time sleeps */

    struct tr_snapshot *snapshot; /* the saved one; or NULL */
    size_t saved_bytes;           /* in front of what each save replaces */
    size_t saved_records;         /* in them */
    bool was_saved;               /* in this life */
};

/* ---- traft_host.c --------------------------------------------------------*/

/* Make a node from what the persister holds, and start to count time. config
 * has what the service decides, such as ordered and rules. Takes the lock:
 * nothing happens until the service is ready and releases it. */
void traft_start(struct traft_host *host, const struct raft_config *lab,
                 struct tr_config config);

/* End all threads and free everything. Who waits for conditions of the service
 * was woken and sees crew.ended. Releases the lock. */
void traft_stop(struct traft_host *host);

int64_t traft_now(void);

/* Do what the node asks for: save, then send, then deliver. Messages to server
 * respond_to go into *reply, if there is one. */
void traft_drive(struct traft_host *host, int respond_to,
                 struct step_reply *reply);

/* Give up the lock for some milliseconds. */
void traft_pause(struct traft_host *host);

/* Return the term of the labs for a ballot. */
uint64_t traft_term(const struct traft_host *host, struct tr_ballot ballot);

/* For raft_get_state(); no lock. */
struct raft_state traft_state(struct traft_host *host);

/* Tell the tester what there is to know: lab_state(). */
void traft_report(const struct traft_host *host, struct raft *rf,
                  int64_t committed, int64_t last);

/* ---- traft_peers.c -------------------------------------------------------*/

void peers_init(struct traft_host *host, struct labrpc_end *const *ends);
void peers_release(struct traft_host *host);

/* Keep a message for the next call. */
void peers_queue(struct traft_host *host, const struct tr_message *message);

/* Make the calls that are due. Return when to ask again. */
uint64_t peers_call(struct traft_host *host);

/* Handle a call from another server. No lock. */
void traft_receive(struct traft_host *host, const struct step_args *args,
                   struct step_reply *reply);

/* Add a message to a list of packed ones. */
void pack_message(const struct tr_message *message,
                  struct packed_message **list, size_t *count);

/* ---- traft_storage.c -----------------------------------------------------*/

/* Load what was saved, which the caller releases. false: nothing was. */
bool storage_load(struct traft_host *host, struct tr_saved *saved);
void storage_release(struct traft_host *host);

/* Durable on return. */
void storage_write(struct traft_host *host, const struct tr_change *change);

#endif
