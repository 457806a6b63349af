/* message.h - messages between nodes, to a node itself, and to the threads that
 * write and apply for it.
 * Layer: raftcore. raftcore/SPEC.md §1.1, §1.2; raftcore.h tells for each
 * type what it carries and which message responds to it. */
#ifndef RAFTCORE_MESSAGE_H
#define RAFTCORE_MESSAGE_H

#include "raftcore/entry.h"
#include "raftcore/state.h"

/* Ids that no node may have: none, and the local threads (etcd's
 * LocalAppendThread, LocalApplyThread). */
#define RC_NO_NODE       UINT64_C(0)
#define RC_APPEND_THREAD UINT64_MAX
#define RC_APPLY_THREAD  (UINT64_MAX - 1)

/* X(name, text, is it local, is it a response). Local: rc_rawnode_step() takes
 * none from other nodes. Responses it takes from members only. */
#define RC_MESSAGE_TYPES(X)                                                    \
    X(RC_MSG_HUP, "MsgHup", true, false)                                       \
    X(RC_MSG_BEAT, "MsgBeat", true, false)                                     \
    X(RC_MSG_PROP, "MsgProp", false, false)                                    \
    X(RC_MSG_APP, "MsgApp", false, false)                                      \
    X(RC_MSG_APP_RESP, "MsgAppResp", false, true)                              \
    X(RC_MSG_VOTE, "MsgVote", false, false)                                    \
    X(RC_MSG_VOTE_RESP, "MsgVoteResp", false, true)                            \
    X(RC_MSG_SNAP, "MsgSnap", false, false)                                    \
    X(RC_MSG_HEARTBEAT, "MsgHeartbeat", false, false)                          \
    X(RC_MSG_HEARTBEAT_RESP, "MsgHeartbeatResp", false, true)                  \
    X(RC_MSG_UNREACHABLE, "MsgUnreachable", true, true)                        \
    X(RC_MSG_SNAP_STATUS, "MsgSnapStatus", true, false)                        \
    X(RC_MSG_CHECK_QUORUM, "MsgCheckQuorum", true, false)                      \
    X(RC_MSG_TRANSFER_LEADER, "MsgTransferLeader", false, false)               \
    X(RC_MSG_TIMEOUT_NOW, "MsgTimeoutNow", false, false)                       \
    X(RC_MSG_READ_INDEX, "MsgReadIndex", false, false)                         \
    X(RC_MSG_READ_INDEX_RESP, "MsgReadIndexResp", false, true)                 \
    X(RC_MSG_PRE_VOTE, "MsgPreVote", false, false)                             \
    X(RC_MSG_PRE_VOTE_RESP, "MsgPreVoteResp", false, true)                     \
    X(RC_MSG_STORAGE_APPEND, "MsgStorageAppend", true, false)                  \
    X(RC_MSG_STORAGE_APPEND_RESP, "MsgStorageAppendResp", true, true)          \
    X(RC_MSG_STORAGE_APPLY, "MsgStorageApply", true, false)                    \
    X(RC_MSG_STORAGE_APPLY_RESP, "MsgStorageApplyResp", true, true)            \
    X(RC_MSG_FORGET_LEADER, "MsgForgetLeader", false, false)

enum rc_message_type {
#define RC_MESSAGE_ENUM(name, text, local, response) name,
    RC_MESSAGE_TYPES(RC_MESSAGE_ENUM)
#undef RC_MESSAGE_ENUM
        RC_MESSAGE_TYPE_COUNT
};

/* For any number: an unknown type is neither local nor a response, and its name
 * is "unknown". */
const char *rc_message_type_name(enum rc_message_type type);
bool rc_message_type_local(enum rc_message_type type);
bool rc_message_type_response(enum rc_message_type type);

/* A list that owns its messages. All zero: empty. */
struct rc_messages {
    struct rc_message *at;
    size_t count, room;
};

/* The fields that few messages have. */
struct rc_message_extra {
    uint64_t vote, reject_hint;
    struct rc_snapshot *snapshot; /* NULL: none */
    struct rc_messages responses; /* these have no responses */
};

/* Fields that a type does not use are zero. A message owns what it refers to,
 * unless its entries (entry.h) or its extra (RC_EXTRA) are lent. A proposal
 * makes nine messages among three nodes, so it is small: 96 bytes. */
struct rc_message {
    enum rc_message_type type;
    bool reject;
    uint64_t to, from, term, log_term, index, commit;
    struct rc_entries entries;
    struct rc_payload *context;     /* NULL: none */
    struct rc_message_extra *extra; /* NULL: all zero */
};

/* Return the extra fields for reading, never NULL: rc_extra(m)->snapshot. */
static inline const struct rc_message_extra *
rc_extra(const struct rc_message *message)
{
    static const struct rc_message_extra none = {0, 0, NULL, {NULL, 0, 0}};
    return message->extra ? message->extra : &none;
}

/* Return them for writing: rc_extend(m)->reject_hint = 7. Allocates them if the
 * message has none, so it has to be released. */
struct rc_message_extra *rc_extend(struct rc_message *message);

/* Lend them, until the end of the block, to a message that is stepped or
 * encoded and never released: .extra = RC_EXTRA(.snapshot = snapshot). */
#define RC_EXTRA(...) (&(struct rc_message_extra){__VA_ARGS__})

/* For the inline functions below: release all but the entries; double the room.
 */
void rc_message_release_rest(struct rc_message *message);
void rc_messages_grow(struct rc_messages *messages) __attribute__((cold));

/* Release what *message holds: mostly nothing, or entries only. */
static inline void rc_message_release(struct rc_message *message)
{
    rc_entries_release(&message->entries);
    if (message->context || message->extra) {
        rc_message_release_rest(message);
    }
}

/* Return a message that shares what this one holds; the caller releases it.
 * Lent entries are copied. */
struct rc_message rc_message_share(const struct rc_message *message);

/* Release all messages, and free the memory of the list. */
void rc_messages_release(struct rc_messages *messages);

/* The same, but keep that memory, unless a burst has made it large. */
static inline void rc_messages_clear(struct rc_messages *messages)
{
    enum { ROOM_KEPT = 1024 };
    if (messages->room > ROOM_KEPT) {
        rc_messages_release(messages);
    }
    for (size_t i = 0; i < messages->count; i++) {
        struct rc_message *message = &messages->at[i];
        if (message->entries.block || message->context || message->extra) {
            rc_message_release(message);
        }
    }
    messages->count = 0;
}

/* Add a message behind the others; takes over what it holds. */
static inline __attribute__((always_inline)) void
rc_messages_append(struct rc_messages *messages,
                   const struct rc_message *message)
{
    if (messages->count == messages->room) {
        rc_messages_grow(messages);
    }
    messages->at[messages->count++] = *message;
}

#endif
