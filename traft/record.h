/* record.h - records: a command, its slot of the log, and what it may pass.
 * Layer: traft. docs/traft.md.
 *
 * A record never changes once a node has it, so that logs, messages and the
 * application share one: take a reference by tr_record_share(), give it back by
 * tr_record_drop(). The references to one record belong to one thread.
 *
 * Three fields say how a record relates to those before it:
 *
 *     base       all slots below were applied where the record was made. They
 *                are final, and everybody applies them before it. The two sets
 *                below are full up to there only to be short.
 *     overrides  from base on: slots whose commands nobody can notice any more
 *                behind this one, and its own slot. Who has this record needs
 *                none of those.
 *     depends    from base on: slots to apply first. */
#ifndef TRAFT_RECORD_H
#define TRAFT_RECORD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "traft/ballot.h"
#include "traft/bitmap.h"
#include "traft/cluster.h"

#ifdef __cplusplus
extern "C" {
#endif

enum tr_kind {
    TR_PLACEHOLDER, /* no command: the sender has none, but one overrides it */
    TR_NOOP,        /* put by a new leader where no record was left */
    TR_TEXT,        /* op, key and bytes */
    TR_NUMBER,      /* op, key and a number */
    TR_CONFIG       /* a configuration of the cluster */
};

/* Owns what it points to. Unused members are zero; op and key may be NULL,
 * which is the same as "". */
struct tr_command {
    enum tr_kind kind;
    char *op, *key;
    struct bytes text;
    int64_t number;
    struct tr_cluster cluster;
};

struct tr_record {
    size_t references;
    struct tr_ballot author; /* the leader that made it */
    int64_t slot;
    struct tr_command command;
    int64_t base;
    struct tail_bitmap overrides, depends;
    /* A client's session and its number for the command, so that the state
     * machine executes a repeated one once. Client 0: no session. */
    int64_t client, client_seq;
};

struct tr_command tr_command_copy(const struct tr_command *from);
void tr_command_release(struct tr_command *command);
bool tr_command_equal(const struct tr_command *a, const struct tr_command *b);

/* Make a record that overrides only itself and depends on nothing but what is
 * below base, with one reference. It has a copy of the command. */
struct tr_record *tr_record_new(struct tr_ballot author, int64_t slot,
                                int64_t base, const struct tr_command *command);

static inline struct tr_record *tr_record_share(struct tr_record *record)
{
    record->references++;
    return record;
}

/* Nothing for NULL. */
void tr_record_drop(struct tr_record *record);

/* Are all fields equal but the references? */
bool tr_record_equal(const struct tr_record *a, const struct tr_record *b);

static inline bool tr_record_overrides(const struct tr_record *record,
                                       int64_t slot)
{
    return slot >= record->base && tb_has(&record->overrides, slot);
}

/* ---- Lists ---------------------------------------------------------------*/

/* Holds a reference to each. {0}: empty. */
struct tr_records {
    struct tr_record **at;
    size_t count, room;
};

/* Add a record, with a reference of its own. */
void tr_records_add(struct tr_records *list, struct tr_record *record);
void tr_records_release(struct tr_records *list);

#ifdef __cplusplus
}
#endif

#endif
