/* ledger.h - what a diagnosis has seen of a service and its clerks.
 * Layer: tester/debug/diagnose, internal. diagnose.h has the index.
 *
 * A service chooses its own messages and commands, so they are only compared
 * and quoted. An entry belongs to the request whose handler passed it to
 * raft_start(), and a request to the operation that its clerk was working on.
 */
#ifndef TESTER_DEBUG_DIAGNOSE_LEDGER_H
#define TESTER_DEBUG_DIAGNOSE_LEDGER_H

#include <string.h>

#include "tester/debug/diagnose/witness.h"

/* In a time: it has not happened. */
#define NEVER SIM_FOREVER

/* One call of a clerk by the test. */
struct order {
    enum { GETS, PUTS, APPENDS, DOES_OTHER } kind;
    int client;
    struct bytes key, value, result;
    bool has_result;  /* a get, or an append that returns the old value */
    uint64_t status;  /* enum kv_status */
    uint64_t version; /* that a put has named, or a get has returned */
    const char *function;
    sim_ns called_at, returned_at;
    struct exchange *first, *last;
};

struct message {
    struct record_type *type; /* NULL: there is none */
    struct bytes bytes;
};

/* One copy of a request that is not Raft's, and what became of it. */
struct exchange {
    struct order *order;   /* NULL: no clerk has sent it */
    struct exchange *next; /* of that order */
    int from, to;
    char method[METHOD_BYTES];
    struct message request, reply;
    sim_ns sent_at, delivered_at, answered_at, returned_at;
    uint64_t index, digest; /* of its entry; index 0: it got none */
    sim_ns started_at, put_at, taken_at; /* that entry, on its server */
    uint64_t taken_before; /* the last index that the service had taken at its
                              arrival */
    /* When the handler replied: */
    uint64_t taken; /* the last index that the service had taken */
    bool by_leader;
};

/* How a service has worked on one server. */
struct worker {
    uint64_t taken;        /* the last index from its apply channel, */
    sim_ns taken_at;       /* and when */
    sim_ns snapshot_at;    /* its last call of raft_snapshot(); 0: none */
    size_t state_bytes;    /* that its Raft has saved */
    struct bytes snapshot; /* the saved one */
};

/* A service has begun anew, or was handed a snapshot. */
struct restore {
    int server;
    bool by_restart;
    sim_ns at;
    uint64_t index; /* of the snapshot; 0: there was none */
    struct bytes snapshot;
};

/* What is known of an index of one group. */
struct committed {
    uint64_t digest;
    sim_ns at;          /* when a server first delivered it */
    uint64_t overtaken; /* a later index that a service had taken when it made a
                           snapshot for this one; 0: none */
    struct exchange *proposer; /* the latest */
};

struct list {
    void **at;
    size_t count, room;
};

/* All of it lives as long as the process. */
struct ledger {
    const struct witness *w;
    struct list orders, exchanges, restores;
    struct worker workers[LAB_SERVERS_MAX];
    bool incomplete;     /* the run was too large to keep */
    bool has_strays;     /* some raft_start() was not called by a handler */
    int configuration;   /* the latest that the test has announced, */
    uint64_t owners;     /* its owners (ownership.h), */
    sim_ns announced_at; /* and when */
};

static inline bool is_call(const struct order *order, const char *function)
{
    return strcmp(order->function, function) == 0;
}

static inline int gid_of(const struct ledger *ledger, int server)
{
    return group_of(ledger->w, server)->gid;
}

/* A sharded clerk also reads the configuration, from group 0. */
static inline bool stores_keys(const struct ledger *ledger, int server)
{
    return gid_of(ledger, server) > 0 || ledger->announced_at == 0;
}

/* Either may be a clerk. */
static inline bool in_one_group(const struct ledger *ledger, int a, int b)
{
    return a < ledger->w->count && b < ledger->w->count &&
           group_of(ledger->w, a) == group_of(ledger->w, b);
}

static inline bool in_one_shard(const struct ledger *ledger, struct bytes a,
                                struct bytes b)
{
    int (*shard_of)(struct bytes) =
        role_info(ledger->w->lab->test->service)->shard_of;
    return !shard_of || shard_of(a) == shard_of(b);
}

/* Is it for a group with shards, and no clerk's operation on a key? */
static inline bool is_transfer(const struct ledger *ledger,
                               const struct exchange *copy)
{
    return (!copy->order || copy->order->kind == DOES_OTHER) &&
           gid_of(ledger, copy->to) > 0;
}

/* ---- ledger.c -----------------------------------------------------------*/

/* Begin to listen, before the run and after the witness. Once per process. */
const struct ledger *ledger_open(const struct witness *w);

const struct committed *ledger_committed(const struct ledger *ledger,
                                         int server, uint64_t index);

/* When the entry of a request was committed or, without Raft, the request
 * arrived. */
sim_ns executed_at(const struct ledger *ledger, const struct exchange *copy);

/* The reply that a clerk most likely returned; NULL: it has had none. */
const struct exchange *accepted_copy(const struct ledger *ledger,
                                     const struct order *order);

/* The earliest of the unanswered copies of a request that precede this one
 * directly; else the copy itself. It must be of an order. */
const struct exchange *first_copy(const struct exchange *copy);

/* The last one of a server before a time; NULL: none. */
const struct restore *last_restore(const struct ledger *ledger, int server,
                                   sim_ns before);

/* An empty part is in nothing. */
bool contains(struct bytes whole, struct bytes part);

/* A shorter value may be in any message by chance. */
enum { TELLING_BYTES = 5 };

static inline bool has_value(struct bytes whole, const struct order *write)
{
    return write->value.size >= TELLING_BYTES && contains(whole, write->value);
}

/* ---- ledger_words.c -----------------------------------------------------*/

/* Add the beginning of a key or value, in quotation marks. */
void put_bytes(struct text *text, struct bytes bytes);

/* Add "the put of "14"", or "ctrler_join(1 2)". */
void put_order(struct text *text, const struct order *order);

/* Add " {done: true}". */
void put_message(struct text *text, struct message message);

/* In a service with versions, add " (1 is KV_NO_KEY)". put_message() does so.
 */
void put_status(struct text *text, struct message message);

/* Add "Get {key: k} with the reply {done: true}". */
void put_exchange(struct text *text, const struct exchange *copy);

/* The first field of that kind whose name contains a word; else empty or false.
 */
struct bytes bytes_named(struct message message, const char *word);
bool find_number(struct message message, const char *word, int64_t *number);

/* Has a reply a status or an error that is not 0? */
bool has_error(struct message reply);

/* Does the method of a request, or a BOOL in it, say that it is a put? */
bool is_write(const struct exchange *copy);

/* Has a request a serial number, and is that 0? */
bool is_numbered_zero(struct message request);

/* Of the integer fields: those that may identify a clerk's request, or all that
 * * are not zero or name a shard or a configuration. */
enum numbers { IDENTITY, ALL_NUMBERS };

/* Add " {client: 7, seq: 1}". */
void put_numbers(struct text *text, struct message message, enum numbers which);

/* A digest of these fields; 0: there are none. */
uint64_t numbers_of(struct message message, enum numbers which);

/* Add "server 2 restarted at 3.000 s from a snapshot up to index 9". */
void put_restore(const struct ledger *ledger, struct text *text,
                 const struct restore *restore);

/* Add "; before that, server 2 restarted ..." if its state stems from a
 * snapshot that it got between two times. */
bool put_restored(const struct ledger *ledger, struct text *text, int server,
                  sim_ns from, sim_ns to);

/* Does the reply have a BOOL such as `done` that is false, or one such as
 * `wrong_leader` that is true? Others, such as `existed`, say nothing. */
bool says_no(struct message reply);

/* Does it name another shard than that of a key? */
bool is_of_other_shard(const struct ledger *ledger, struct message message,
                       struct bytes key);

/* ---- At the end of a run. False: there is nothing to say. -----------------*/

/* answers.c: what the result of the operation that failed a check rests on.
 * Without `of_value`, the fault is that it returned at all. */
bool explain_answer(const struct ledger *ledger, bool of_value,
                    struct claim *claim);

/* answers.c: the snapshot after which a machine may have diverged. */
bool explain_divergence(const struct ledger *ledger, struct claim *claim);

/* answers.c: add why an order had no reason to return, if it had no entry that
 * was committed by then. */
bool put_unfounded(const struct ledger *ledger, struct text *text,
                   const struct order *order);

/* exclusion.c: the requests after which two clients hold one lock. */
bool explain_exclusion(const struct ledger *ledger, struct claim *claim);

/* configurations.c: the change that a query lacks or counts twice, or the
 * servers whose results differ. */
bool explain_configuration(const struct ledger *ledger, struct claim *claim);

/* changes.c: what the last change by a controller of shardkv1 has sent. */
bool explain_change(const struct ledger *ledger, struct claim *claim);

/* changes.c: if such a controller has sent this transfer, add all its steps for
 * that shard. */
bool put_steps(const struct ledger *ledger, struct text *text,
               const struct exchange *one);

/* submissions.c: follow a server's calls and returns; say how far the oldest
 * open rsm_submit() has come. */
void submissions_hear(const struct witness *w, const struct event *event);
bool stall_of_submission(const struct ledger *ledger, struct claim *claim);

/* values.c: add the write that a result lacks or repeats. */
bool put_wrong_value(const struct ledger *ledger, struct text *text,
                     const struct order *read);

/* writes.c: add what may have made the server of a read lose a write, or
 * execute it again. `is_alone`: the read shows the next write, if there is one.
 */
void put_loss(const struct ledger *ledger, struct text *text,
              const struct order *write, const struct exchange *read,
              bool is_alone);
void put_repetition(const struct ledger *ledger, struct text *text,
                    const struct order *write, const struct exchange *read);

/* writes.c: add why a server may have taken a request for a duplicate; add how
 * two copies of a request differ, or what came between them. */
bool put_mistaken(const struct ledger *ledger, struct text *text,
                  const struct exchange *done, int server, bool is_alone);
void put_second_copy(const struct ledger *ledger, struct text *text,
                     const struct exchange *first,
                     const struct exchange *second,
                     const struct exchange *read);

/* moves.c: add a transfer that has left out or overwritten the write of a copy;
 * add the one that has brought it to the group of a read. */
bool put_lost_in_move(const struct ledger *ledger, struct text *text,
                      const struct exchange *done, const struct exchange *read);
bool put_carrier(const struct ledger *ledger, struct text *text,
                 const struct exchange *done, const struct exchange *read);

/* moves.c: has the group of a server handed the value of a write to another
 * since a time? Then it still had the value. */
bool has_passed_on(const struct ledger *ledger, const struct exchange *done,
                   int server, sim_ns since);

/* moves.c: when a transfer with this method and these numbers was first sent.
 */
sim_ns first_sent(const struct ledger *ledger, const struct exchange *like);

/* writes.c: the first copy of an order that was executed after this one, or the
 * first of all after NULL; NULL: none. */
const struct exchange *next_execution(const struct ledger *ledger,
                                      const struct order *order,
                                      const struct exchange *after);

/* stall_clerks.c: what a waiting clerk keeps doing; where operations spend
 * their time. */
bool stall_of_clerk(const struct ledger *ledger, struct claim *claim);
bool stall_of_speed(const struct ledger *ledger, struct claim *claim);

/* sizes.c: why a server has saved too much; what fills its heap. */
bool explain_log_size(const struct ledger *ledger, struct claim *claim);
bool explain_heap_size(const struct witness *w, struct claim *claim);

/* stall_shards.c: add why nobody has served the shard of an order since a time.
 */
void put_shard_stall(const struct ledger *ledger, struct text *text,
                     const struct order *order, sim_ns since);

#endif
