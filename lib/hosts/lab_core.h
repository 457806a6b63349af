/* lab_core.h - raftcore as a Raft of the labs: its state, and where what is.
 * Layer: hosts; inner. docs/labs.md has the labs, raftapi.h what they call.
 *
 *     lab_core.c      make, start, get_state, snapshot, kill
 *     lab_calls.c     calls of the network carry messages, in and out
 *     lab_drive.c     does what Readys ask for; applies; counts time
 *     lab_members.c   change, transfer, read; configurations as sets
 *     lab_peers.c     messages wait for their calls
 *     lab_storage.c   what the core reads, and what is saved for it
 *     queued_writes.c saving in the background; else lab_direct_writes.c
 *     saved_log.c     the log as the persister has it
 *
 * Server i of the labs is node i + 1. The labs
 * number commands from 1 on without gaps, while the log of a core has other
 * entries, too: a leader's first in its term is empty. saved_log.h maps one to
 * the other.
 *
 * One lock, crew.mu, guards everything that changes. Functions need it held
 * unless they say otherwise. Whoever makes an event happen calls drive() before
 * releasing it. */
#ifndef HOSTS_LAB_CORE_H
#define HOSTS_LAB_CORE_H

#include "hosts/link.h"
#include "hosts/saved_log.h"
#include "raftapi/members.h"
#include "raftcore/memory_storage.h"
#include "raftcore/rawnode.h"

/* Ten ticks are a heartbeat; a follower waits for five to ten heartbeats. */
#define TICK_MS       10
#define HEARTBEAT_MS  LINK_PATIENCE_MS
#define ELECTION_TICK 50

/* Messages to one peer, in one call. The reply carries those that the peer
 * sends back at once. */
RECORD(packed_message, BYTES(bytes));
RECORD(step_args, INT(from) LIST(packed_message, messages));
RECORD(step_reply, LIST(packed_message, messages));

/* The data of a snapshot between servers: the service's, and its lab index. */
RECORD(lab_snapshot, U64(lab_index) BYTES(state));

LABRPC_METHOD(raft, Raft, Step, step_args, step_reply);

/* The bytes of the labs and those of raftcore: the same run, borrowed. */
static inline struct rc_bytes to_core(struct bytes bytes)
{
    return rc_bytes_of(bytes.data, bytes.size);
}

static inline struct bytes from_core(struct rc_bytes bytes)
{
    return (struct bytes){bytes.data, bytes.size};
}

struct peer_link {
    /* Never change. */
    struct raft *rf;
    struct labrpc_end *end;
    int id;

    struct link link;
    struct rc_messages queue; /* wait for the next call */
};

/* A configuration as sets of servers. All zero: the first voters. */
struct members {
    uint64_t voters, learners, voters_outgoing, learners_next;
};

struct raft {
    /* Never change. */
    int me, count;
    struct persister *persister;
    struct apply_channel *apply;
    void (*call)(void *peer); /* lab_calls.c: makes a call */

    struct crew crew;
    struct rc_rawnode *node;
    struct rc_memory_storage *ms; /* the log as the core reads it */
    struct saved_log log;         /* and as it is saved */
    struct rc_hard_state hard_state;
    struct rc_ready ready; /* used again and again */

    uint64_t committed; /* core index; all up to it is saved */
    uint64_t applied;   /* core index; handed to the service, or about to be */
    pthread_cond_t apply_wanted;
    pthread_cond_t tick_wanted; /* signalled at the end only */

    struct members base_members; /* at the snapshot */
    struct applied_change {
        uint64_t index; /* core index */
        struct members members;
    } * changes; /* since the snapshot */
    size_t change_count;

    uint64_t reads_asked, reads_confirmed; /* each read has a number */
    uint64_t read_index;                   /* of the last that was confirmed */
    pthread_cond_t read_confirmed;

    struct peer_link *peers;
    struct writes *writes; /* queued_writes.c */
};

/* How raftcore's asynchronous storage writes are done; NULL: they are off. */
struct queued_writes {
    void (*start)(struct raft *rf);
    void (*begin)(struct raft *rf, struct saved_state head,
                  const struct bytes *snapshot);
    /* A message to the append or the apply thread; takes what it holds. */
    void (*take)(struct raft *rf, struct rc_message m);
    bool (*may_hold)(const struct raft *rf, const struct rc_message *m);
    struct bytes (*snapshot)(struct raft *rf); /* as storage_snapshot() */
    void (*release)(struct raft *rf);
};
extern const struct queued_writes *const queued_writes;

/* ---- lab_members.c -------------------------------------------------------*/

struct members members_of_conf(const struct rc_conf_state *cs);

/* The configuration at the snapshot; the caller releases it. */
struct rc_conf_state members_base_conf(const struct raft *rf);

/* Put a committed change into effect; the commit index must be saved. */
void members_apply(struct raft *rf, const struct rc_entry *entry);

/* An own snapshot now ends at this core index. */
void members_compact(struct raft *rf, uint64_t index);

/* The command in the entry of a change; the caller owns it. */
struct bytes members_command(const struct rc_entry *entry);

void members_note_reads(struct raft *rf, const struct rc_read_states *states);

/* ---- lab_storage.c -------------------------------------------------------*/

/* Load what was saved. Sets what concerns the log, not the node. */
void storage_load(struct raft *rf);
void storage_release(struct raft *rf);

/* Save what a Ready has, or the state as it is. Without queued writes, that is
 * durable on return. */
void storage_write(struct raft *rf, const struct rc_ready *ready);
void storage_save(struct raft *rf, const struct bytes *snapshot);

/* The service's state at the base of the log; the caller frees it. */
struct bytes storage_snapshot(struct raft *rf);

/* The service made a snapshot up to this lab index: compact the log. */
void storage_compact(struct raft *rf, uint64_t lab_index,
                     struct bytes snapshot);

/* ---- lab_drive.c ---------------------------------------------------------*/

/* Do what the core asks for: save, then send. Messages to server respond_to
 * (-1: none) are added to responses instead. */
void drive(struct raft *rf, int respond_to, struct rc_messages *responses);

/* These entries may be applied. */
void note_committed(struct raft *rf, const struct rc_entries *committed);

/* Threads: hands committed commands to the service; ticks. */
void *apply_thread(void *rf);
void *tick_thread(void *rf);

/* ---- lab_peers.c ---------------------------------------------------------*/

void peers_init(struct raft *rf, struct labrpc_end *const *ends);
void peers_release(struct raft *rf);

/* Queue a message; takes what it holds. With queued writes it may be held back
 * until another message, the end of a write, or the next tick. */
void peers_queue(struct raft *rf, struct rc_message m);
void peers_release_held(struct raft *rf);

/* Start a thread for each peer to which a call should be made. */
void peers_start_calls(struct raft *rf);

/* ---- lab_calls.c ---------------------------------------------------------*/

/* Bring a peer all messages that wait for it. Gives up the lock meanwhile. */
void call_peer(void *peer);

#endif
