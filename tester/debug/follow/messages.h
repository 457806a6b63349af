/* messages.h - abbreviates the bytes and messages of a run.
 * Layer: tester/debug/follow, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_FOLLOW_MESSAGES_H
#define TESTER_DEBUG_FOLLOW_MESSAGES_H

#include "base/record_fields.h"
#include "base/text.h"
#include "labrpc/observe.h"
#include "tester/debug/variables/shadow.h"

/* Is it a message between Rafts? */
bool is_of_raft(const char *method);

struct member {
    const char *name;
    enum record_kind kind;
    uint64_t number;    /* signed ones as int64_t; the length of a list */
    struct bytes bytes; /* borrowed from the message */
};

struct members {
    size_t count; /* further ones are left out */
    struct member at[16];
};

struct members members_of(const struct labrpc_event *rpc);

static inline bool is_integer(const struct member *member)
{
    return member->kind < RECORD_BOOL;
}

static inline bool is_string(const struct member *member)
{
    return member->kind == RECORD_TEXT || member->kind == RECORD_BYTES;
}

/* Append "{seq:3, key:"x"}". Empty texts are left out, as are the false flags
 * of a request. */
void put_brief_members(struct text *to, const struct members *members,
                       bool is_reply);

#endif
