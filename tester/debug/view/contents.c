/* contents.c - commands, messages and saved logs as items of a sheet.
 * Layer: tester/debug/view. See contents.h. It reads the wire form of records
 * (base/record_pack.c), because the type of the saved state is on no tape. */
#include "tester/debug/view/contents.h"

#include <inttypes.h>

#include "base/record_fields.h"
#include "tester/debug/view/quote.h"
#include "tester/debug/view/reading.h"
#include "tester/util/wire_field.h"

enum { FIELDS_SHOWN = 24, BYTES_SHOWN = 40, ENTRIES_SHOWN = 6 };

/* ---- Commands ------------------------------------------------------------*/

int64_t contents_submit(struct contents *contents, struct bytes command)
{
    int64_t *number = map_at(&contents->commands, command, sizeof(*number));
    if (*number == 0) {
        *number = ++contents->command_count;
    }
    return *number;
}

int64_t contents_command(const struct contents *contents, struct bytes bytes)
{
    const int64_t *number = map_find(contents->commands, bytes);
    return number ? *number : 0;
}

struct entry {
    uint64_t term;
    int64_t command; /* 0: none; -1: these bytes are no entry */
};

static uint64_t *index_of(struct contents *contents, struct entry entry)
{
    return map_at(&contents->indexes, KEY(entry), sizeof(uint64_t));
}

/* A command that was taken twice in a term tells no index. */
void contents_place(struct contents *contents, int64_t command, uint64_t term,
                    uint64_t index)
{
    uint64_t *known = index_of(contents, (struct entry){term, command});
    *known = *known == 0 ? index : UINT64_MAX;
}

/* ---- The wire form -------------------------------------------------------*/

/* The term is the first number, unless messages show another field. */
static struct entry entry_of(const struct contents *contents, struct bytes from)
{
    struct entry entry = {0, 0};
    struct wire_field field;
    for (size_t at = 0; at < from.size;) {
        if (!wire_take_field(from, &at, &field)) {
            return (struct entry){0, -1};
        }
        if (field.bytes.size > 0 && entry.command <= 0) {
            int64_t command = contents_command(contents, field.bytes);
            entry.command = command > 0 ? command : -1;
        } else if (!field.bytes.data &&
                   (entry.term == 0 || field.number == contents->term_field)) {
            entry.term = field.value;
        }
    }
    /* A term is never negative, so its zigzag form is even. */
    if (contents->term_signed && entry.term % 2 == 0) {
        entry.term /= 2;
    }
    return entry;
}

static void write_entry(struct entry entry, FILE *to)
{
    fprintf(to, "[%" PRIu64 ",%" PRId64 "]", entry.term, entry.command);
}

/* ---- Messages ------------------------------------------------------------*/

static void write_bytes(struct bytes bytes, FILE *to)
{
    bool readable = bytes.size <= BYTES_SHOWN;
    for (size_t i = 0; readable && i < bytes.size; i++) {
        readable = bytes.data[i] >= ' ' && bytes.data[i] <= '~';
    }
    if (readable) {
        quote_bytes(bytes, to);
    } else {
        char brief[2 * BYTES_SHOWN] = "";
        put_brief(&(struct text){brief, brief + sizeof(brief)}, bytes,
                  BYTES_SHOWN / 2);
        quote_text(brief, sizeof(brief), to);
    }
}

static void write_scalar(enum record_kind kind, struct wire_field field,
                         FILE *to)
{
    if (kind == RECORD_TEXT || kind == RECORD_BYTES) {
        write_bytes(field.bytes, to);
    } else if (kind == RECORD_BOOL) {
        fputs(field.value ? "true" : "false", to);
    } else { /* JavaScript rounds large numbers */
        const char *quote = field.value >> 53 ? "\"" : "";
        bool negative = kind != RECORD_U64 && field.value % 2 == 1;
        fprintf(to, "%s%s%" PRIu64 "%s", quote, negative ? "-" : "",
                kind == RECORD_U64 ? field.value : field.value / 2 + negative,
                quote);
    }
}

/* The term of an entry is the field that is named so, or else the first number
 * of a record that has room for a command. */
static void learn_term(struct contents *contents, struct record_type *element)
{
    bool has_bytes = false, has_number = false, first_signed = false;
    size_t term_field = term_field_of(element);
    for (size_t i = 0; record_member(element, i).name; i++) {
        struct record_member member = record_member(element, i);
        bool is_signed = member.kind == RECORD_INT || member.kind == RECORD_I64;
        if (i + 1 == term_field) {
            contents->term_field = i + 1;
            contents->term_signed = is_signed;
        }
        if (!has_number && (is_signed || member.kind == RECORD_U64)) {
            has_number = true;
            first_signed = is_signed;
        }
        has_bytes |= member.kind == RECORD_BYTES;
    }
    if (contents->term_field == 0 && has_bytes && has_number) {
        contents->term_signed = first_signed;
    }
}

/* [the first entries..., how many there are]. True: one has a command. */
static bool write_list(struct contents *contents, struct record_type *element,
                       size_t number, struct bytes message, FILE *to)
{
    size_t count = 0;
    bool has_command = false;
    struct wire_field field;
    learn_term(contents, element);
    putc('[', to);
    for (size_t at = 0; wire_take_field(message, &at, &field);) {
        if (field.number == number && count++ < ENTRIES_SHOWN) {
            struct entry entry = entry_of(contents, field.bytes);
            has_command |= entry.command > 0;
            write_entry(entry, to);
            putc(',', to);
        }
    }
    fprintf(to, "%zu]", count);
    return has_command;
}

/* An append's values end with its previous index and its last index. */
static void write_reach(const struct labrpc_event *rpc, FILE *to)
{
    if (rpc->what == LABRPC_SENT) {
        struct request request = read_request(rpc);
        if (request.kind == ASKS_APPEND && request.has_log) {
            fprintf(to, ",{\"previous\":%" PRIu64 ",\"last\":%" PRIu64 "}",
                    request.index, request_end(&request));
        }
    }
}

struct content contents_message(struct contents *contents,
                                const struct labrpc_event *rpc)
{
    size_t count = 0;
    while (rpc->type && count < FIELDS_SHOWN &&
           record_member(rpc->type, count).name) {
        count++;
    }
    struct wire_field fields[FIELDS_SHOWN] = {{0}}, field;
    struct content content = {.item = NULL};
    for (size_t at = 0; wire_take_field(rpc->content, &at, &field);) {
        if (field.number >= 1 && field.number <= count) {
            fields[field.number - 1] = field;
        }
    }
    FILE *to = sheet_draft(contents->sheet);
    enum request_kind kind = method_kind(rpc->method);
    fprintf(to,
            "{\"term\":%zu,\"vote\":%d,\"pre\":%d,\"snapshot\":%d,\"names\":[",
            term_field_of(rpc->type), kind == ASKS_VOTE, is_pre_vote(rpc),
            kind == ASKS_SNAPSHOT);
    for (size_t i = 0; i < count; i++) {
        fputs(i > 0 ? "," : "", to);
        quote_text(record_member(rpc->type, i).name, BYTES_SHOWN, to);
    }
    fputs("]}", to);
    struct view_item *names = sheet_item(contents->sheet, NULL);
    putc('[', sheet_draft(contents->sheet));
    for (size_t i = 0; i < count; i++) {
        struct record_member member = record_member(rpc->type, i);
        fputs(i > 0 ? "," : "", to);
        if (member.kind == RECORD_LIST) {
            content.has_command |=
                write_list(contents, member.element, i + 1, rpc->content, to);
        } else {
            write_scalar(member.kind, fields[i], to);
            content.says_no |= member.kind == RECORD_BOOL && !fields[i].value;
        }
    }
    write_reach(rpc, to);
    putc(']', to);
    content.item = sheet_item(contents->sheet, names);
    return content;
}

/* ---- Saved logs ----------------------------------------------------------*/

/* An entry needs the one before it, so all logs share their common prefixes. */
struct view_item *contents_log(struct contents *contents,
                               struct saved_entries *log,
                               const struct persister_event *save)
{
    if (log->term_signed != contents->term_signed) {
        log->term_signed = contents->term_signed;
        log->count = 0; /* they were read before a message showed their type */
    }
    while (log->count > 0 && log->entries[log->count - 1].end > save->same) {
        log->count--;
    }
    size_t at = log->count > 0 ? log->entries[log->count - 1].end : 0;
    struct view_item *last =
        log->count > 0 ? log->entries[log->count - 1].item : NULL;
    for (struct wire_field field; wire_take_field(save->state, &at, &field);) {
        struct entry entry = entry_of(contents, field.bytes);
        if (entry.term == 0) {
            continue;
        }
        write_entry(entry, sheet_draft(contents->sheet));
        last = sheet_item(contents->sheet, last);
        last->index = index_of(contents, entry);
        if (log->count == log->room) {
            log->room = 2 * log->room + 16;
            log->entries =
                lab_xrealloc(log->entries, log->room * sizeof(log->entries[0]));
        }
        log->entries[log->count].end = at;
        log->entries[log->count++].item = last;
    }
    return last;
}

void contents_release(struct contents *contents)
{
    map_free(&contents->commands);
    map_free(&contents->indexes);
}
