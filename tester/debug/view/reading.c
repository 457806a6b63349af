/* reading.c - reads the messages and the saved state of an unknown Raft.
 * Layer: tester/debug/view. See reading.h; the wire form is in
 * base/record.h. */
#include "tester/debug/view/reading.h"

#include <string.h>

#include "base/random.h"
#include "base/record_fields.h"
#include "tester/cluster/oracle/command.h"
#include "tester/util/wire_field.h"

enum { FIELDS_MAX = 16 };

enum meaning {
    UNKNOWN,
    TERM,
    INDEX,      /* of an entry that the record refers to, */
    INDEX_TERM, /* and its term */
    COMMIT,
    VOTE,
    CANDIDATE,
    OFFSET,
    HINT,
    HINT_TERM,
    FLAG,
    DATA,
    ENTRIES,
    MEANINGS
};

static bool says(const char *name, const char *word)
{
    return strcasestr(name, word) != NULL;
}

static enum meaning meaning_of(struct record_member member)
{
    const char *name = member.name;
    bool of_entry = says(name, "prev") || says(name, "last") ||
                    says(name, "base") || says(name, "snap");
    switch (member.kind) {
    case RECORD_LIST:
        return ENTRIES;
    case RECORD_BYTES:
        return DATA;
    case RECORD_BOOL:
        return FLAG;
    case RECORD_TEXT:
        return UNKNOWN;
    default:
        break;
    }
    if (says(name, "conflict")) {
        return says(name, "index")  ? HINT
               : says(name, "term") ? HINT_TERM
                                    : UNKNOWN;
    }
    if (says(name, "applied")) {
        return UNKNOWN;
    }
    if (says(name, "candidate") && !of_entry && !says(name, "term") &&
        !says(name, "log") && !says(name, "commit")) {
        return CANDIDATE;
    }
    return says(name, "term")     ? (of_entry ? INDEX_TERM : TERM)
           : says(name, "commit") ? COMMIT
           : says(name, "vote")   ? VOTE
           : of_entry             ? INDEX
           : says(name, "offset") ? OFFSET
                                  : UNKNOWN;
}

size_t term_field_of(struct record_type *type)
{
    for (size_t i = 0; type && record_member(type, i).name; i++) {
        if (meaning_of(record_member(type, i)) == TERM) {
            return i + 1;
        }
    }
    return 0;
}

/* Of several fields with one meaning, the first counts. */
struct layout {
    struct record_type *type;
    size_t count;
    enum meaning meanings[FIELDS_MAX];
    struct record_member members[MEANINGS]; /* no name: there is none */
};

/* Names are compared once for each type, of which each server has a copy. */
static const struct layout *layout_of(struct record_type *type)
{
    enum { KEPT = 512 };
    static struct layout kept[KEPT];
    struct layout *layout = &kept[random_mix((uintptr_t)type) % KEPT];
    if (layout->type == type) {
        return layout;
    }
    *layout = (struct layout){.type = type};
    for (size_t i = 0; i < FIELDS_MAX && record_member(type, i).name; i++) {
        struct record_member member = record_member(type, i);
        enum meaning meaning = meaning_of(member);
        if (!layout->members[meaning].name) {
            layout->members[meaning] = member;
            layout->meanings[i] = meaning;
        }
        layout->count++;
    }
    return layout;
}

static bool has(const struct layout *layout, enum meaning meaning)
{
    return layout->members[meaning].name != NULL;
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
    return true;
}

uint64_t command_mark(struct bytes command)
{
    if (command.size < 8) {
        return command.size;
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

uint64_t snapshot_end(struct bytes snapshot)
{
    return snapshot.size < 8 ? 0 : take_u64(snapshot.data);
}

/* ---- Messages -----------------------------------------------------------*/

enum request_kind method_kind(const char *method)
{
    return says(method, "snap")   ? ASKS_SNAPSHOT
           : says(method, "vote") ? ASKS_VOTE
                                  : ASKS_OTHER;
}

static bool says_pre_vote(const char *name)
{
    return says(name, "prevote") || says(name, "pre_vote") ||
           strcasecmp(name, "pre") == 0 || strcasecmp(name, "is_pre") == 0;
}

bool is_pre_vote(const struct labrpc_event *rpc)
{
    struct wire_field field;
    for (size_t at = 0;
         rpc->type && wire_take_field(rpc->content, &at, &field);) {
        struct record_member member =
            record_member(rpc->type, field.number - 1);
        if (member.name && meaning_of(member) == FLAG && field.value &&
            says_pre_vote(member.name)) {
            return true;
        }
    }
    return says_pre_vote(rpc->method);
}

static enum request_kind kind_of(const struct layout *layout,
                                 const struct values *values,
                                 const char *method)
{
    if (!has(layout, TERM) || !has(layout, INDEX) || !has(layout, INDEX_TERM)) {
        return ASKS_OTHER;
    }
    if (has(layout, ENTRIES)) {
        return has(layout, COMMIT) ? ASKS_APPEND : ASKS_OTHER;
    }
    if (has(layout, DATA)) {
        return says(method, "snap") ? ASKS_SNAPSHOT : ASKS_OTHER;
    }
    return says(method, "vote") && !says(method, "pre") && !values->of[FLAG]
               ? ASKS_VOTE
               : ASKS_OTHER;
}

struct request read_request(const struct labrpc_event *rpc)
{
    struct values values;
    if (!rpc->type ||
        !read_values(layout_of(rpc->type), rpc->content, &values)) {
        return (struct request){.kind = ASKS_OTHER};
    }
    const struct layout *layout = layout_of(rpc->type);
    struct request request = {
        .kind = kind_of(layout, &values, rpc->method),
        .term = values.of[TERM],
        .index = values.of[INDEX],
        .index_term = values.of[INDEX_TERM],
        .count = values.of[ENTRIES],
        .commit = values.of[COMMIT],
        .has_candidate = has(layout, CANDIDATE),
        .candidate = (int64_t)values.of[CANDIDATE],
        .in_chunks = has(layout, OFFSET),
        .unfinished = has(layout, OFFSET) && !values.of[FLAG],
        .data_index = snapshot_end(values.data),
    };
    if (request.count > 0) {
        const struct layout *entry =
            layout_of(layout->members[ENTRIES].element);
        request.has_entry_terms = has(entry, TERM);
        request.first = read_entry(entry, values.first);
        request.last = read_entry(entry, values.last);
    }
    return request;
}

bool reads_votes(const struct labrpc_method *const *methods)
{
    const struct values none = {.data = {NULL, 0}};
    for (; methods && *methods; methods++) {
        if (kind_of(layout_of((*methods)->args), &none, (*methods)->name) ==
                ASKS_VOTE &&
            has(layout_of((*methods)->reply), TERM)) {
            return true; /* else votes may travel in calls of their own */
        }
    }
    return false;
}

struct answer read_answer(const struct labrpc_event *rpc)
{
    struct values values;
    if (!rpc->is_reply || !rpc->type ||
        !read_values(layout_of(rpc->type), rpc->content, &values)) {
        return (struct answer){.readable = false};
    }
    const struct layout *layout = layout_of(rpc->type);
    return (struct answer){
        has(layout, TERM), !has(layout, FLAG) || values.of[FLAG],
        values.of[TERM], values.of[HINT], values.of[HINT_TERM]};
}

/* ---- The saved state ----------------------------------------------------*/

struct record_type *find_disk_type(const struct labrpc_method *const *methods)
{
    struct record_type *found = NULL;
    if (!methods || !*methods) {
        return NULL;
    }
    for (struct record_type *const *type = (*methods)->args->first;
         type < (*methods)->args->last; type++) {
        const struct layout *layout = layout_of(*type);
        if (has(layout, TERM) && has(layout, VOTE) && has(layout, ENTRIES)) {
            if (found && strcmp(found->fields, (*type)->fields) != 0) {
                return NULL;
            }
            found = *type;
        }
    }
    return found;
}

static void read_log(struct disk *disk, struct disk_format *format,
                     const struct layout *layout, struct bytes state)
{
    const struct layout *entry = layout_of(layout->members[ENTRIES].element);
    struct wire_field field;
    bool first = true;
    for (size_t at = 0; wire_take_field(state, &at, &field);) {
        if (layout->meanings[field.number - 1] != ENTRIES) {
            continue;
        }
        struct logged logged = read_entry(entry, field.bytes);
        format->placeholder |= first && logged.term == 0 && disk->base == 0;
        if (!first || !format->placeholder) {
            disk->log[disk->count++] = logged;
        }
        first = false;
    }
}

void read_disk(struct disk *disk, struct disk_format *format,
               struct bytes state)
{
    struct values values;
    *disk = (struct disk){.log = disk->log, .room = disk->room};
    if (!format->type) {
        return;
    }
    struct layout layout = *layout_of(format->type); /* the cache may change */
    if (!read_values(&layout, state, &values)) {
        return;
    }
    disk->readable = true;
    disk->term = values.of[TERM];
    disk->has_vote = layout.members[VOTE].kind != RECORD_U64;
    disk->vote = (int64_t)values.of[VOTE];
    disk->base = values.of[has(&layout, INDEX) ? INDEX : OFFSET];
    disk->has_base = has(&layout, INDEX) || has(&layout, OFFSET);
    disk->has_base_term = has(&layout, INDEX_TERM);
    disk->base_term = values.of[INDEX_TERM];
    if (values.of[ENTRIES] > disk->room) {
        disk->room = 2 * values.of[ENTRIES];
        disk->log = lab_xrealloc(disk->log, disk->room * sizeof(disk->log[0]));
    }
    read_log(disk, format, &layout, state);
}
