/* messages.c - abbreviates the bytes and messages of a run.
 * Layer: tester/debug/follow. See messages.h. */
#include "tester/debug/follow/messages.h"

#include <inttypes.h>
#include <stdcountof.h>

#include "tester/debug/variables/emit.h"
#include "tester/util/occurrences.h"
#include "tester/util/quoted.h"
#include "tester/util/wire_field.h"

enum { TEXT_COLUMNS = 12, LONGEST_NUMBER = 99999999 };

struct members members_of(struct record_type *type, struct bytes content)
{
    struct members members = {.count = 0};
    struct wire_field field;
    while (type && members.count < countof(members.at)) {
        struct record_member member = record_member(type, members.count);
        if (!member.name) {
            break;
        }
        members.at[members.count++] =
            (struct member){.name = member.name, .kind = member.kind};
    }
    for (size_t at = 0; wire_take_field(content, &at, &field);) {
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

/* Empty texts are left out, as are the false flags of a request. */
static void put_brief_members(struct text *to, const struct members *members,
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

void message_put(struct text *to, const struct labrpc_event *rpc)
{
    struct members members = members_of(rpc->type, rpc->content);
    put_brief_members(to, &members, rpc->is_reply);
}

/* ---- What a trace keeps of a message -------------------------------------*/

static bool has(struct bytes bytes, const struct needle *needle)
{
    return occurrences(bytes, bytes_of(needle->data, needle->size)) > 0;
}

/* Has the record the subject's number in a member of that name? With
 * `only_lists`, that must be in an element of a list, at any depth. */
static bool lists(const struct subject *subject, struct record_type *type,
                  struct bytes content, bool only_lists)
{
    struct members members = members_of(type, content);
    struct wire_field field;
    bool has_it = false;
    for (size_t i = 0; !only_lists && i < members.count; i++) {
        has_it |= is_integer(&members.at[i]) &&
                  (int64_t)members.at[i].number == subject->number &&
                  (subject->text[0] == '\0' ||
                   strcmp(members.at[i].name, subject->text) == 0);
    }
    for (size_t at = 0; !has_it && wire_take_field(content, &at, &field);) {
        has_it = field.number - 1 < members.count &&
                 members.at[field.number - 1].kind == RECORD_LIST &&
                 lists(subject, record_member(type, field.number - 1).element,
                       field.bytes, false);
    }
    return has_it;
}

/* An amount is sought only in the test's requests. */
static bool carries(const struct subject *subject,
                    const struct labrpc_event *rpc)
{
    bool is_direct = rpc->call & LABRPC_DIRECT;
    return subject->kind == SUBJECT_NUMBER &&
           (subject->text[0] != '\0' || (is_direct && subject->called > 0)) &&
           lists(subject, rpc->type, rpc->content, is_direct && rpc->is_reply);
}

/* The member in which this method has numbers like the subject, or NULL. */
static const struct member *numbered_member(const struct survey *survey,
                                            const char *method,
                                            const struct members *members)
{
    for (size_t i = 0; i < SURVEY_MEMBERS; i++) {
        for (size_t k = 0; k < members->count &&
                           strcmp(survey->members[i].method, method) == 0;
             k++) {
            if (strcmp(survey->members[i].member, members->at[k].name) == 0) {
                return &members->at[k];
            }
        }
    }
    return NULL;
}

/* A solution names its own members. The number of a shard is taken to be the
 * first integer with "shard" in its name, or the first integer of each element
 * of such a list. */
static bool names_shard(int64_t shard, struct record_type *type,
                        struct bytes content, bool is_element)
{
    struct members members = members_of(type, content);
    struct wire_field field;

    for (size_t i = 0; i < members.count; i++) {
        const struct member *member = &members.at[i];
        bool is_named =
            strstr(member->name, "shard") || strstr(member->name, "Shard");
        if (is_integer(member) && (is_named || is_element)) {
            return shard == ANY_SHARD || (int64_t)member->number == shard;
        }

        for (size_t at = 0; is_named && member->kind == RECORD_LIST &&
                            wire_take_field(content, &at, &field);) {
            if (field.number == i + 1 &&
                names_shard(shard, record_member(type, i).element, field.bytes,
                            true)) {
                return true;
            }
        }
    }
    return false;
}

static void describe_request(const struct survey *survey,
                             const struct labrpc_event *rpc,
                             const struct members *members,
                             struct journal_call *call)
{
    const struct subject *subject = &survey->subject;
    const char *dot = strchr(rpc->method, '.');
    const struct member *numbered =
        numbered_member(survey, rpc->method, members);
    bool is_direct = rpc->call & LABRPC_DIRECT;
    bool is_about = numbered && (int64_t)numbered->number == subject->number;
    is_about |= subject->role == SUBJECT_OLD_SHARD &&
                names_shard(subject->number, rpc->type, rpc->content, false);
    for (size_t i = 0, count = 0; i < members->count; i++) {
        const struct member *member = &members->at[i];
        is_about |= is_string(member) && subject->kind == SUBJECT_TEXT &&
                    bytes_equal(member->bytes, bytes_of_text(subject->text));
        if (is_direct && count < CALL_NAMES && is_string(member) &&
            member->bytes.size < SUBJECT_BYTES) {
            call->names[count++] = hash_or_zero(member->bytes);
        }
    }
    call->method = emit_text(dot ? dot + 1 : rpc->method);
    call->digest = hash_or_zero(rpc->content);
    call->number = numbered ? (int64_t)numbered->number : 0;
    call->flags = (has(rpc->content, &survey->value) ? CALL_HAS_VALUE : 0U) |
                  (numbered ? CALL_HAS_NUMBER : 0U) |
                  (has(rpc->content, &survey->key) ? CALL_HAS_KEY : 0U) |
                  (is_about ? CALL_IS_ABOUT : 0U) |
                  (is_direct ? CALL_IS_DIRECT : 0U) |
                  (is_direct || rpc->awaited ? 0U : CALL_IS_ONE_WAY);
}

void message_describe(const void *context, const struct labrpc_event *rpc,
                      struct journal_call *call)
{
    const struct survey *survey = context;
    char words[JOURNAL_TEXT_MAX] = "";
    struct members members = members_of(rpc->type, rpc->content);
    struct text text = {words, words + sizeof(words)};
    const struct subject *subject = &survey->subject;
    put_brief_members(&text, &members, rpc->is_reply);
    bool has_it = carries(subject, rpc);
    if (has_it && subject->text[0] != '\0' &&
        lists(subject, rpc->type, rpc->content, true)) {
        text_put(&text, " with %s ", subject->text);
        put_member(&text, &(struct member){.kind = RECORD_U64,
                                           .number = subject->number});
    }
    call->request = emit_text(words);
    if (rpc->is_reply) {
        call->flags =
            (has(rpc->content, &survey->value) ? CALL_REPLY_HAS_VALUE : 0U) |
            (rpc->content.size == 0 ? CALL_REPLY_IS_EMPTY : 0U);
    } else {
        describe_request(survey, rpc, &members, call);
    }
    call->flags |= has_it * (rpc->is_reply ? CALL_REPLY_LISTS : CALL_LISTS);
}
