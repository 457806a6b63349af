/* message.c - messages and lists of them.
 * Layer: raftcore. raftcore/SPEC.md §1.1, §1.2. */
#include "raftcore/message.h"

#include <stdlib.h>

#include "base/assert.h"
#include "raftcore/must.h"

enum { FIRST_ROOM = 2 };

_Static_assert(sizeof(struct rc_message) <= 96, "as message.h says");

static const struct {
    const char *name;
    bool local, response;
} types[] = {
#define MESSAGE_ROW(name, text, local, response) {text, local, response},
    RC_MESSAGE_TYPES(MESSAGE_ROW)
#undef MESSAGE_ROW
};

const char *rc_message_type_name(enum rc_message_type type)
{
    return (unsigned)type < RC_MESSAGE_TYPE_COUNT ? types[type].name
                                                  : "unknown";
}

bool rc_message_type_local(enum rc_message_type type)
{
    return (unsigned)type < RC_MESSAGE_TYPE_COUNT && types[type].local;
}

bool rc_message_type_response(enum rc_message_type type)
{
    return (unsigned)type < RC_MESSAGE_TYPE_COUNT && types[type].response;
}

struct rc_message_extra *rc_extend(struct rc_message *message)
{
    if (!message->extra) {
        message->extra = must_calloc(1, sizeof(*message->extra));
    }
    return message->extra;
}

void rc_message_release_rest(struct rc_message *message)
{
    rc_payload_drop(message->context);
    message->context = NULL;
    if (message->extra) {
        rc_snapshot_drop(message->extra->snapshot);
        rc_messages_release(&message->extra->responses);
        free(message->extra);
        message->extra = NULL;
    }
}

static void share_extra(struct rc_message_extra *to,
                        const struct rc_message_extra *from)
{
    to->vote = from->vote;
    to->reject_hint = from->reject_hint;
    to->snapshot = rc_snapshot_share(from->snapshot);
    for (size_t i = 0; i < from->responses.count; i++) {
        const struct rc_message *response = &from->responses.at[i];
        /* Ends the recursion. */
        LAB_ASSERT(rc_extra(response)->responses.count == 0);
        struct rc_message copy = rc_message_share(response);
        rc_messages_append(&to->responses, &copy);
    }
}

struct rc_message rc_message_share(const struct rc_message *message)
{
    struct rc_message same = *message;
    same.entries =
        rc_entries_share(&message->entries, 0, message->entries.count);
    rc_payload_share(same.context);
    if (message->extra) {
        same.extra = NULL;
        share_extra(rc_extend(&same), message->extra);
    }
    return same;
}

void rc_messages_release(struct rc_messages *messages)
{
    for (size_t i = 0; i < messages->count; i++) {
        rc_message_release(&messages->at[i]);
    }
    free(messages->at);
    *messages = (struct rc_messages){NULL, 0, 0};
}

/* A node queues and hands out messages by swapping lists, so this is rare. */
void rc_messages_grow(struct rc_messages *messages)
{
    messages->room = messages->room ? 2 * messages->room : FIRST_ROOM;
    messages->at =
        must_realloc(messages->at, messages->room * sizeof(*messages->at));
}
