/* messages.c - abbreviates the bytes and messages of a run.
 * Layer: tester/debug/follow. See messages.h. */
#include "tester/debug/follow/messages.h"

#include <inttypes.h>
#include <string.h>

#include "tester/util/quoted.h"
#include "tester/util/wire_field.h"

enum { TEXT_COLUMNS = 12, LONGEST_NUMBER = 99999999 };

bool is_of_raft(const char *method)
{
    return strncmp(method, "Raft.", strlen("Raft.")) == 0;
}

struct members members_of(const struct labrpc_event *rpc)
{
    struct members members = {.count = 0};
    struct wire_field field;
    while (rpc->type &&
           members.count < sizeof(members.at) / sizeof(members.at[0])) {
        struct record_member member = record_member(rpc->type, members.count);
        if (!member.name) {
            break;
        }
        members.at[members.count++] =
            (struct member){.name = member.name, .kind = member.kind};
    }
    for (size_t at = 0; wire_take_field(rpc->content, &at, &field);) {
        if (field.number - 1 >= members.count) {
            continue;
        }
        struct member *member = &members.at[field.number - 1];
        bool is_signed =
            member->kind == RECORD_INT || member->kind == RECORD_I64;
        member->bytes = field.bytes;
        member->number = member->kind == RECORD_LIST ? member->number + 1
                         : is_signed
                             ? field.value >> 1 ^ (0 - (field.value & 1))
                             : field.value;
    }
    return members;
}

/* The last digits of a long number, such as a clerk's id, tell it apart. */
static void put_member(struct text *to, const struct member *member)
{
    int64_t number = (int64_t)member->number;
    if (is_string(member)) {
        text_put(to, "%s", quoted(member->bytes, TEXT_COLUMNS).text);
    } else if (member->kind == RECORD_LIST) {
        text_put(to, "(list of %" PRId64 ")", number);
    } else if (member->kind == RECORD_BOOL) {
        text_put(to, number ? "true" : "false");
    } else if (member->number > LONGEST_NUMBER &&
               (member->kind == RECORD_U64 || number > 0)) {
        text_put(to, "...%04" PRIu64, member->number % 10000);
    } else {
        text_put(to, "%" PRId64, number);
    }
}

void put_brief_members(struct text *to, const struct members *members,
                       bool is_reply)
{
    const char *comma = "";
    text_put(to, "{");
    for (size_t i = 0; i < members->count; i++) {
        const struct member *member = &members->at[i];
        bool is_empty = is_string(member)
                            ? member->bytes.size == 0
                            : !is_reply && member->kind == RECORD_BOOL &&
                                  member->number == 0;
        /* C has no empty struct, so the labs have one with an unused field. */
        if (!is_empty && strcmp(member->name, "unused") != 0) {
            text_put(to, "%s%s:", comma, member->name);
            put_member(to, member);
            comma = ", ";
        }
    }
    text_put(to, "}");
}
