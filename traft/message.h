/* message.h - messages between nodes.
 * Layer: traft. docs/traft.md.
 *
 *     TR_ELECT           candidate -> member
 *         ballot; committer and accepted of its log; pre: would you vote for
 *         it?
 *     TR_ELECT_REPLY
 *         ballot, pre as asked; ok: granted; voted_for; committer, accepted,
 *         committed of the voter's log; records that it has and the candidate
 *         has not; need: why not
 *     TR_FORWARD         leader -> member
 *         ballot; records, none in a heartbeat; committed; sync_end,
 *         log_offset, config_end; sent_at
 *     TR_FORWARD_REPLY
 *         ballot, sent_at as received; ok: accepted under that ballot;
 *         voted_for; committer, accepted, committed of the follower's log now;
 *         need: what is missing
 *     TR_SNAPSHOT        anybody -> who lacks the beginning of the log
 *         ballot that the sender has promised; snapshot, or a part of it;
 *         part_at, last; sent_at
 *     TR_SNAPSHOT_REPLY
 *         ballot, sent_at as received; ok: no more is needed; part_at;
 *         committer, accepted, committed
 *
 * Any message may be lost, repeated, late, or overtaken. */
#ifndef TRAFT_MESSAGE_H
#define TRAFT_MESSAGE_H

#include "traft/record.h"

#ifdef __cplusplus
extern "C" {
#endif

enum tr_message_type {
    TR_ELECT,
    TR_ELECT_REPLY,
    TR_FORWARD,
    TR_FORWARD_REPLY,
    TR_SNAPSHOT,
    TR_SNAPSHOT_REPLY
};

/* What a follower, or a candidate, lacks first. */
enum tr_need {
    TR_NEED_NOTHING,
    TR_NEED_SYNC,     /* all slots below sync_end; the rest of a vote */
    TR_NEED_SNAPSHOT, /* slots that the sender has purged */
    TR_NEED_PREFIX    /* all slots up to the newest configuration */
};

/* All that was applied up to a moment, as one value. Never changes, is shared
 * like a record. */
struct tr_snapshot {
    size_t references;
    struct tail_bitmap applied; /* exactly what is in state */
    struct tr_record *config;   /* the newest one applied; NULL: the first */
    struct bytes state;         /* the application's, with its sessions */
    struct tr_ballot author;    /* of the last record in state */
    /* Those in state behind the first hole of applied: what was applied out of
     * order, others may still lack. */
    struct tr_records records;
};

/* Make a snapshot with one reference. It takes over the set, the records and
 * the bytes, and shares config, which may be NULL. */
struct tr_snapshot *tr_snapshot_new(struct tail_bitmap applied,
                                    struct tr_record *config,
                                    struct tr_records records,
                                    struct bytes state);

/* Add or drop a reference; drop does nothing for NULL. */
struct tr_snapshot *tr_snapshot_share(struct tr_snapshot *snapshot);
void tr_snapshot_drop(struct tr_snapshot *snapshot);

/* Owns what it points to. Members that a type does not use are zero. */
struct tr_message {
    enum tr_message_type type;
    uint64_t cluster_id;
    int64_t from, to;        /* ids of members */
    struct tr_ballot ballot; /* of the request, also in its reply */

    bool pre, ok;
    enum tr_need need;
    struct tr_ballot voted_for;
    struct tr_ballot committer;
    struct tail_bitmap accepted, committed;
    struct tr_records records;

    int64_t sync_end;   /* end of what the leader found when elected */
    int64_t log_offset; /* the first slot that the leader still has */
    int64_t config_end; /* 1 + slot of the leader's newest configuration; 0 */
    int64_t sent_at;    /* on the leader's clock */

    /* TR_SNAPSHOT: the part from part_at on, which counts the bytes of the
     * state and then the records. The reply: how many have come, unless ok. */
    struct tr_snapshot *snapshot;
    int64_t part_at;
    bool last;
};

/* Return a copy that shares records and snapshot. */
struct tr_message tr_message_copy(const struct tr_message *from);
void tr_message_release(struct tr_message *message);

struct tr_messages {
    struct tr_message *at;
    size_t count, room;
};

/* Add a message, which the list owns from then on. */
void tr_messages_add(struct tr_messages *list, struct tr_message message);
void tr_messages_release(struct tr_messages *list);

#ifdef __cplusplus
}
#endif

#endif
