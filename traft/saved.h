/* saved.h - what a node keeps through a crash.
 * Layer: traft. docs/traft.md.
 *
 * A node hands out changes (struct tr_change); struct tr_saved is all of them
 * together, in memory: a store for tests, and the form in which a restarted
 * node reads its state. A program with a disk writes each change atomically
 * and builds a tr_saved of them when it starts. */
#ifndef TRAFT_SAVED_H
#define TRAFT_SAVED_H

#include "traft/message.h"

#ifdef __cplusplus
extern "C" {
#endif

/* All of it is written, or nothing. */
struct tr_change {
    struct tr_ballot voted_for, committer;
    struct tail_bitmap committed;
    struct tr_snapshot *snapshot; /* NULL: the last one stays */
    int64_t log_offset;           /* records of smaller slots go */
    /* Each replaces what its slot has; a placeholder empties it. */
    struct tr_records records;
};

void tr_change_release(struct tr_change *change);

struct tr_saved {
    struct tr_ballot voted_for, committer;
    struct tail_bitmap committed;
    struct tr_snapshot *snapshot; /* or NULL */
    int64_t log_offset;
    struct tr_records
        records; /* record i has slot log_offset + i, or is NULL */
};

/* {0} is the state of a node that never ran. */
void tr_saved_write(struct tr_saved *saved, const struct tr_change *change);
void tr_saved_release(struct tr_saved *saved);

/* Can a node have saved this? tr_node_new() requires that, and
 * tr_wire_decode_saved() checks it. Damage that leaves a possible state, such
 * as another value in a command, takes a checksum to detect. */
bool tr_saved_check(const struct tr_saved *saved);

#ifdef __cplusplus
}
#endif

#endif
