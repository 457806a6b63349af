/* reading.c - reads the messages and the saved state of an unknown Raft.
 * Layer: tester/debug/view. See reading.h; the wire form is in
 * base/record.h. */
#include "tester/debug/view/reading.h"

#include <string.h>

#include "base/random.h"
#include "base/record_fields.h"
#include "sim/sim.h"
#include "tester/cluster/oracle/command.h"
#include "tester/cluster/oracle/oracle_apply.h"
#include "tester/debug/view/forms.h"
#include "tester/util/wire_field.h"

size_t term_field_of(struct record_type *type)
{
    for (size_t i = 0; type && record_member(type, i).name; i++) {
        if (meaning_of(ENTRY, type, i).meaning == TERM) {
            return i + 1;
        }
    }
    return 0;
}

struct values {
    uint64_t of[MEANINGS]; /* of ENTRIES: their number */
    struct bytes data, first, last;
};

/* False: the bytes are no such record. */
static bool read_values(const struct layout *layout, struct bytes from,
                        struct values *values)
{
    struct wire_field field;
    *values = (struct values){.data = {NULL, 0}};
    for (size_t at = 0; at < from.size;) {
        if (!wire_take_field(from, &at, &field) || field.number == 0 ||
            field.number > layout->count) {
            return false;
        }
        enum meaning meaning = layout->meanings[field.number - 1];
        enum record_kind kind = layout->members[meaning].kind;
        if (meaning == ENTRIES) {
            values->last = field.bytes;
            if (values->of[ENTRIES]++ == 0) {
                values->first = field.bytes;
            }
        } else if (meaning == DATA) {
            values->data = field.bytes;
        } else if (kind == RECORD_INT || kind == RECORD_I64) {
            values->of[meaning] = field.value >> 1 ^ (0 - (field.value & 1));
        } else {
            values->of[meaning] = field.value;
        }
    }
    values->of[FLAG] = (values->of[FLAG] != 0) != layout->is_negated;
    return true;
}

static bool is_negative(const struct layout *layout,
                        const struct values *values, enum meaning meaning)
{
    return layout->members[meaning].kind != RECORD_U64 &&
           values->of[meaning] > INT64_MAX;
}

uint64_t command_mark(struct bytes command)
{
    if (command.size < 8) {
        return command.size == 0 ? 0 : sim_digest(command) | 1;
    }
    return random_mix(take_u64(command.data) + command.size) ^
           take_u64(command.data + command.size - 8);
}

static struct logged read_entry(const struct layout *layout, struct bytes from)
{
    struct values values;
    read_values(layout, from, &values);
    return (struct logged){values.of[TERM], command_mark(values.data)};
}

static bool next_entry(const struct layout *layout, struct bytes from,
                       size_t *at, struct logged *entry)
{
    struct wire_field field;
    while (wire_take_field(from, at, &field)) {
        if (layout->meanings[field.number - 1] == ENTRIES) {
            *entry = read_entry(entry_layout(layout), field.bytes);
            return true;
        }
    }
    return false;
}

/* ---- Messages -----------------------------------------------------------*/

enum request_kind method_kind(const char *method)
{
    return is_method(method, "request_vote")       ? ASKS_VOTE
           : is_method(method, "append_entries")   ? ASKS_APPEND
           : is_method(method, "install_snapshot") ? ASKS_SNAPSHOT
                                                   : ASKS_OTHER;
}

static const struct layout *message_layout(const struct labrpc_event *rpc)
{
    enum request_kind kind = method_kind(rpc->method);
    return rpc->type && kind != ASKS_OTHER
               ? layout_of(rpc->type, form_of(kind, rpc->is_reply))
               : NULL;
}

bool is_pre_vote(const struct labrpc_event *rpc)
{
    const struct layout *layout = message_layout(rpc);
    struct values values;
    return is_method(rpc->method, "pre_vote") ||
           is_method(rpc->method, "request_pre_vote") ||
           (layout && layout->form == VOTE &&
            read_values(layout, rpc->content, &values) && values.of[FLAG]);
}

bool is_aside(const struct labrpc_event *rpc)
{
    return is_pre_vote(rpc) || is_method(rpc->method, "timeout_now");
}

struct request read_request(const struct labrpc_event *rpc)
{
    const struct layout *layout = message_layout(rpc);
    struct values values;
    /* Any other field of a request for votes might make it a pre-vote. */
    if (!layout || !has(layout, TERM) ||
        !read_values(layout, rpc->content, &values) ||
        (layout->form == VOTE && (has(layout, UNKNOWN) || values.of[FLAG]))) {
        return (struct request){.kind = ASKS_OTHER};
    }
    struct request request = {
        .kind = method_kind(rpc->method),
        .term = values.of[TERM],
        .has_candidate = has(layout, CANDIDATE),
        .candidate = (int64_t)values.of[CANDIDATE],
        .has_log = !missing(layout) && !has(layout, UNKNOWN) &&
                   !is_negative(layout, &values, INDEX) &&
                   !is_negative(layout, &values, COMMIT) &&
                   has(layout, OFFSET) ==
                       (layout->form == SNAPSHOT && has(layout, FLAG)) &&
                   !(has(layout, ENTRIES) && missing(entry_layout(layout))),
    };
    if (!request.has_log) {
        return request;
    }
    request.index = values.of[INDEX];
    request.index_term =
        is_negative(layout, &values, INDEX_TERM) ? 0 : values.of[INDEX_TERM];
    request.count = values.of[ENTRIES];
    request.commit = values.of[COMMIT];
    request.in_chunks = has(layout, OFFSET);
    request.unfinished = has(layout, OFFSET) && !values.of[FLAG];
    request.data_index = oracle_snapshot_index(values.data);
    if (request.count > 0) {
        request.has_plain_entries = !has(entry_layout(layout), UNKNOWN);
        request.first = read_entry(entry_layout(layout), values.first);
        request.last = read_entry(entry_layout(layout), values.last);
    }
    return request;
}

bool read_next_entry(const struct labrpc_event *rpc, size_t *at,
                     struct logged *entry)
{
    return next_entry(message_layout(rpc), rpc->content, at, entry);
}

struct answer read_answer(const struct labrpc_event *rpc)
{
    const struct layout *layout = rpc->is_reply ? message_layout(rpc) : NULL;
    struct values values;
    if (!layout || !read_values(layout, rpc->content, &values) ||
        !is_understood(layout)) {
        return (struct answer){.readable = false};
    }
    return (struct answer){
        .readable = true,
        .yes = !has(layout, FLAG) || values.of[FLAG],
        .says_more = values.of[UNKNOWN] != 0 || values.of[HARMLESS] != 0,
        .term = values.of[TERM],
    };
}

/* ---- What is not understood ---------------------------------------------*/

static void put_gaps(struct text *text, const struct layout *layout)
{
    const char *before = " lacks ";
    text_put(text, "the record %s", layout->type->name);
    for (int meaning = TERM; meaning < MEANINGS; meaning++) {
        if (missing(layout) & BIT(meaning)) {
            text_put(text, "%s`%s`", before,
                     name_for(layout->form, (enum meaning)meaning));
            before = ", ";
        }
    }
    before = missing(layout) ? " and has the unknown " : " has the unknown ";
    for (size_t i = 0; i < layout->count; i++) {
        if (layout->meanings[i] == UNKNOWN) {
            text_put(text, "%s`%s`", before,
                     record_member(layout->type, i).name);
            before = ", ";
        }
    }
}

void put_unread(struct text *text, const struct labrpc_event *rpc)
{
    const struct layout *layout = message_layout(rpc);
    const char *dot = strchr(rpc->method, '.');
    const char *method = dot ? dot + 1 : rpc->method;
    if (!layout) {
        text_put(text,
                 "calls of %s, because only methods named RequestVote, "
                 "AppendEntries and InstallSnapshot are read",
                 method);
        return;
    }
    if (!missing(layout) && has(layout, ENTRIES) &&
        missing(entry_layout(layout))) {
        layout = entry_layout(layout);
    }
    text_put(text, "%s%s, because ", rpc->is_reply ? "replies to " : "",
             method);
    if (missing(layout) || has(layout, UNKNOWN)) {
        put_gaps(text, layout);
    } else if (has(layout, OFFSET) != has(layout, FLAG) &&
               layout->form == SNAPSHOT) {
        text_put(text, "it has only one of the fields `offset` and `done`");
    } else {
        text_put(text, "one had a negative index, and Figure 2 counts from 1");
    }
}

/* ---- The saved state ----------------------------------------------------*/

size_t record_count_kind(struct record_type *type, enum record_kind kind)
{
    size_t count = 0;
    for (size_t i = 0; record_member(type, i).name; i++) {
        count += record_member(type, i).kind == kind;
    }
    return count;
}

struct record_type *find_disk_type(const struct labrpc_method *const *methods)
{
    struct record_type *found = NULL;
    if (!methods || !*methods) {
        return NULL;
    }
    for (struct record_type *const *type = (*methods)->args->first;
         type < (*methods)->args->last; type++) {
        const struct layout *layout = layout_of(*type, SAVED);
        if (!missing(layout) && !missing(entry_layout(layout))) {
            if (found && strcmp(found->fields, (*type)->fields) != 0) {
                return NULL;
            }
            found = *type;
        }
    }
    return found;
}

void put_disk_gaps(struct text *text,
                   const struct labrpc_method *const *methods)
{
    const char *fitting = NULL, *with_lists = NULL;
    struct record_type *any = methods && *methods ? (*methods)->args : NULL;

    for (size_t i = 0; any && any->first + i < any->last; i++) {
        struct record_type *type = any->first[i];
        const struct layout *layout = layout_of(type, SAVED);
        if (!missing(layout) && !missing(entry_layout(layout))) {
            fitting = type->name;
        } else if (has(layout, TERM) && has(layout, CANDIDATE) &&
                   record_count_kind(type, RECORD_LIST) > 1) {
            with_lists = type->name;
        }
    }

    if (fitting) {
        text_put(text, "both %s and another record have its fields", fitting);
    } else if (with_lists) {
        text_put(text, "the record %s has more than one LIST", with_lists);
    } else {
        text_put(text, "no record has the fields `current_term`, `voted_for` "
                       "and a LIST of entries with a `term`");
    }
}

void read_disk(struct disk *disk, struct disk_format *format,
               struct bytes state)
{
    struct values values;
    struct logged logged;
    *disk = (struct disk){.log = disk->log, .room = disk->room};
    const struct layout *layout =
        format->type ? layout_of(format->type, SAVED) : NULL;
    if (!layout || !read_values(layout, state, &values)) {
        return;
    }
    disk->readable = true;
    disk->term = values.of[TERM];
    disk->has_vote = layout->members[CANDIDATE].kind != RECORD_U64;
    disk->vote = (int64_t)values.of[CANDIDATE];
    disk->base = values.of[INDEX];
    disk->has_base = has(layout, INDEX);
    disk->has_base_term = has(layout, INDEX_TERM);
    disk->base_term = values.of[INDEX_TERM];
    if (values.of[ENTRIES] > disk->room) {
        disk->room = 2 * values.of[ENTRIES];
        disk->log = lab_xrealloc(disk->log, disk->room * sizeof(disk->log[0]));
    }
    bool first = true;
    for (size_t at = 0; next_entry(layout, state, &at, &logged);) {
        format->placeholder |= first && logged.term == 0 && disk->base == 0;
        if (!first || !format->placeholder) {
            disk->log[disk->count++] = logged;
        }
        first = false;
    }
}
