/* ledger_words.c - the words for operations, messages and restores.
 * Layer: tester/diagnose. See ledger.h. */
#include <ctype.h>
#include <string.h>

#include "base/random.h"
#include "tester/diagnose/ledger.h"
#include "tester/util/wire_field.h"

enum { SHOWN_BYTES = 24, FIELDS_MAX = 16 };

void put_bytes(struct text *text, struct bytes bytes)
{
    text_put(text, "\"");
    for (size_t i = 0; i < bytes.size && i < SHOWN_BYTES; i++) {
        uint8_t byte = bytes.data[i];
        text_put(text, "%c", isascii(byte) && isprint(byte) ? byte : '?');
    }
    text_put(text, bytes.size > SHOWN_BYTES ? "\"..." : "\"");
}

void put_order(struct text *text, const struct order *order)
{
    static const char *const verbs[] = {"get", "put", "append", "operation"};
    text_put(text, "the %s", verbs[order->kind]);
    if (order->kind == PUTS || order->kind == APPENDS) {
        text_put(text, " of ");
        put_bytes(text, order->value);
    }
}

void put_message(struct text *text, struct message message)
{
    struct quote quote;
    quote_take(&quote, &(struct labrpc_event){.type = message.type,
                                              .content = message.bytes});
    put_quote(text, &quote);
}

/* A field that is zero is not on the wire. */
static uint64_t bits_at(struct message message, size_t i)
{
    struct wire_field field;
    uint64_t value = 0;
    for (size_t at = 0; wire_take_field(message.bytes, &at, &field);) {
        value = field.number == i + 1 ? field.value : value;
    }
    return value;
}

static int64_t number_at(struct message message, size_t i)
{
    uint64_t value = bits_at(message, i);
    return (int64_t)(record_member(message.type, i).kind == RECORD_U64
                         ? value
                         : value >> 1 ^ (0 - (value & 1)));
}

static bool has_field(struct message message, size_t i)
{
    return message.type && i < FIELDS_MAX &&
           record_member(message.type, i).name;
}

static bool is_wanted(struct message message, size_t i, enum numbers which)
{
    /* These say what to do, or where. */
    static const char *const others[] = {"type", "kind", "shard", "gid",
                                         "version"};
    struct record_member member = record_member(message.type, i);
    if (member.kind > RECORD_INT || strcasecmp(member.name, "op") == 0) {
        return false;
    }
    if (which == ALL_NUMBERS) {
        return number_at(message, i) != 0 || strcasestr(member.name, "shard");
    }
    for (size_t k = 0; k < sizeof(others) / sizeof(others[0]); k++) {
        if (strcasestr(member.name, others[k])) {
            return false;
        }
    }
    return true;
}

void put_numbers(struct text *text, struct message message, enum numbers which)
{
    const char *before = "";
    text_put(text, " {");
    for (size_t i = 0; has_field(message, i); i++) {
        if (is_wanted(message, i, which)) {
            text_put(text, "%s%s: %" PRId64, before,
                     record_member(message.type, i).name,
                     number_at(message, i));
            before = ", ";
        }
    }
    text_put(text, "}");
}

uint64_t numbers_of(struct message message, enum numbers which)
{
    uint64_t digest = 0;
    for (size_t i = 0; has_field(message, i); i++) {
        if (is_wanted(message, i, which)) {
            digest =
                random_key(digest + i, (uint64_t)number_at(message, i)) | 1;
        }
    }
    return digest;
}

void put_restore(const struct ledger *ledger, struct text *text,
                 const struct restore *restore)
{
    uint64_t overtaken =
        ledger_committed(ledger, restore->server, restore->index)->overtaken;
    text_put(text,
             restore->by_restart ? "server %d restarted at %.3f s from"
                                 : "server %d's service was handed at %.3f s",
             restore->server, seconds(restore->at));
    text_put(text, " a snapshot up to index %" PRIu64, restore->index);
    if (overtaken != 0) {
        text_put(text,
                 ", which a service had passed to raft_snapshot() when it had "
                 "already taken index %" PRIu64,
                 overtaken);
    }
}

bool put_restored(const struct ledger *ledger, struct text *text, int server,
                  sim_ns from, sim_ns to)
{
    const struct restore *restore = last_restore(ledger, server, to);
    if (!restore || restore->index == 0 || restore->at < from) {
        return false;
    }
    text_put(text, "; before that, ");
    put_restore(ledger, text, restore);
    return true;
}

static bool means_no(const char *name)
{
    static const char *const words[] = {"wrong", "err",    "not",  "fail",
                                        "refus", "reject", "retry"};
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strcasestr(name, words[i])) {
            return true;
        }
    }
    return false;
}

bool says_no(struct message reply)
{
    for (size_t i = 0; has_field(reply, i); i++) {
        struct record_member member = record_member(reply.type, i);
        if (member.kind == RECORD_BOOL &&
            (bits_at(reply, i) != 0) == means_no(member.name)) {
            return true;
        }
    }
    return false;
}

bool is_of_other_shard(const struct ledger *ledger, struct message message,
                       struct bytes key)
{
    const struct role_info *service = role_info(ledger->w->lab->test->service);
    for (size_t i = 0; service->shard_of && has_field(message, i); i++) {
        struct record_member member = record_member(message.type, i);
        if (member.kind <= RECORD_INT && strcasestr(member.name, "shard")) {
            return number_at(message, i) != service->shard_of(key);
        }
    }
    return false;
}
