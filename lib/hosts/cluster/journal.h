/* journal.h - the file in which one server keeps its state and snapshot.
 * Layer: hosts/cluster. One thread at a time for each journal.
 *
 * The file begins with the line "raftlab journal 2". Records follow, and then
 * zeros. A record has three little-endian numbers of 64 bits and a body:
 *
 *     the size of the body | XXH3 of the body | XXH3 of these 16 bytes | body
 *
 * The second hash has the record's position as its seed. The body is a packed
 * `change`. Each record is synced before the next is written, so a crash can
 * tear only the last one.
 *
 * The top 28 bits of the size count the sectors in which the body has only
 * zeros, so that these are not mistaken for a tear. Version 1 differs only in
 * having 0 there. */
#ifndef HOSTS_CLUSTER_JOURNAL_H
#define HOSTS_CLUSTER_JOURNAL_H

#include "base/record.h"

#define JOURNAL_TITLE "raftlab journal 2\n"
enum { JOURNAL_HEAD_BYTES = 24 };

/* Keep `offset` bytes of the state, and put `end` behind them. */
RECORD(change,
       INT(servers) U64(offset) BYTES(end) BOOL(has_snapshot) BYTES(snapshot));

struct saved {
    int servers; /* the size of the cluster */
    struct bytes state, snapshot;
};

/* ---- journal_format.c: no I/O --------------------------------------------*/

/* The offset must lie within the state. */
void saved_apply(struct saved *saved, const struct change *change);
void saved_release(struct saved *saved);

/* Fill in the head of a record whose body follows it in memory. */
void journal_seal(uint8_t *record, size_t body_bytes, size_t position);

/* Replay a file of any origin into an empty *saved, without a torn last record.
 * False: *saved is empty again. Then, or if a record was dropped, `why`
 * completes "The file ..."; otherwise it is empty. */
[[nodiscard]] bool journal_replay(struct bytes file, struct saved *saved,
                                  char *why, size_t why_bytes);

/* ---- journal_file.c: these block on the disk -----------------------------*/

struct journal {
    int folder; /* a descriptor; borrowed */
    char name[32];
    int fd;                /* -1 before journal_rewrite() */
    size_t used, reserved; /* where the records end, and the zeros */
};

struct journal journal_of(int folder, int server);

/* As journal_replay(). After false, errno is ENOENT if there is no file. */
[[nodiscard]] bool journal_load(const struct journal *journal,
                                struct saved *saved, char *why,
                                size_t why_bytes);

/* Replace the file atomically by one that holds just this; add a change to it.
 * Either is durable after true. After false, errno says why, and the journal
 * must not be written again: a failed sync may have dropped the dirty pages
 * (Rebello et al., "Can Applications Recover from fsync Failures?"). */
[[nodiscard]] bool journal_rewrite(struct journal *journal,
                                   const struct saved *saved);
[[nodiscard]] bool journal_append(struct journal *journal,
                                  const struct change *change);

#endif
