/* message.c - messages and lists of them.
 * Layer: raftcore. docs/raftcore-spec.md §1.1, §1.2. */
#include "raftcore/message.h"

#include <stdlib.h>

#include "base/assert.h"
#include "raftcore/must.h"

enum { FIRST_ROOM = 2 };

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

void rc_message_release_rest(struct rc_message *message)
{
    rc_snapshot_drop(message->snapshot);
    message->snapshot = NULL;
    rc_payload_drop(message->context);
    message->context = NULL;
    rc_messages_release(&message->responses);
}

struct rc_message rc_message_share(const struct rc_message *message)
{
    struct rc_message same = *message;
    same.entries =
        rc_entries_share(&message->entries, 0, message->entries.count);
    rc_snapshot_share(same.snapshot);
    rc_payload_share(same.context);
    same.responses = (struct rc_messages){NULL, 0, 0};
    for (size_t i = 0; i < message->responses.count; i++) {
        const struct rc_message *response = &message->responses.at[i];
        LAB_ASSERT(response->responses.count == 0); /* ends the recursion */
        struct rc_message copy = rc_message_share(response);
        rc_messages_append(&same.responses, &copy);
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
