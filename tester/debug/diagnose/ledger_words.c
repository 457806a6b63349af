/* ledger_words.c - the words for operations, messages and restores.
 * Layer: tester/debug/diagnose. See ledger.h. */
#include <ctype.h>
#include <string.h>

#include "base/random.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/debug/diagnose/ledger.h"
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
    static const char *const verbs[] = {"get", "put", "append"};
    if (order->kind == DOES_OTHER) {
        text_put(text, "%s(", order->function);
        if (strncmp(order->function, "kvlock_", 7) == 0) {
            put_bytes(text, order->key);
        } else if (order->key.size > 0) { /* numbers, written by the tester */
            text_put(text, "%.*s", (int)order->key.size,
                     (const char *)order->key.data);
        }
        text_put(text, ")");
        return;
    }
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
    put_status(text, message);
}

void put_status(struct text *text, struct message message)
{
    const unsigned versioned =
        ROLE_KVSRV1 | ROLE_LOCK | ROLE_KVRAFT1 | ROLE_SHARDKV1;
    int64_t status;
    /* The field may hold a service's own codes, so only state the constant. */
    if ((lab_running()->test->service & versioned) &&
        find_number(message, "status", &status) && status > KV_OK &&
        status <= KV_MAYBE) {
        text_put(text, " (%" PRId64 " is %s)", status,
                 status_name((uint64_t)status));
    }
}

void put_exchange(struct text *text, const struct exchange *copy)
{
    text_put(text, "%s", copy->method);
    put_message(text, copy->request);
    text_put(text, " with the reply");
    put_message(text, copy->reply);
}

/* A field that is zero is not on the wire. */
static struct wire_field field_at(struct message message, size_t i)
{
    struct wire_field field, found = {0};
    for (size_t at = 0; wire_take_field(message.bytes, &at, &field);) {
        found = field.number == i + 1 ? field : found;
    }
    return found;
}

static int64_t number_at(struct message message, size_t i)
{
    uint64_t value = field_at(message, i).value;
    return (int64_t)(record_member(message.type, i).kind == RECORD_U64
                         ? value
                         : value >> 1 ^ (0 - (value & 1)));
}

static bool has_field(struct message message, size_t i)
{
    return message.type && i < FIELDS_MAX &&
           record_member(message.type, i).name;
}

struct bytes bytes_named(struct message message, const char *word)
{
    for (size_t i = 0; has_field(message, i); i++) {
        struct bytes bytes = field_at(message, i).bytes;
        if (bytes.data &&
            strcasestr(record_member(message.type, i).name, word)) {
            return bytes;
        }
    }
    return (struct bytes){NULL, 0};
}

bool find_number(struct message message, const char *word, int64_t *number)
{
    for (size_t i = 0; has_field(message, i); i++) {
        struct record_member member = record_member(message.type, i);
        if (member.kind <= RECORD_INT && strcasestr(member.name, word)) {
            *number = number_at(message, i);
            return true;
        }
    }
    return false;
}

bool has_error(struct message reply)
{
    int64_t code;
    return (find_number(reply, "status", &code) ||
            find_number(reply, "err", &code)) &&
           code != 0;
}

bool is_write(const struct exchange *copy)
{
    for (size_t i = 0; has_field(copy->request, i); i++) {
        struct record_member member = record_member(copy->request.type, i);
        if (member.kind == RECORD_BOOL && strcasestr(member.name, "put")) {
            return field_at(copy->request, i).value != 0;
        }
    }
    return strcasestr(copy->method, "put") ||
           strcasestr(copy->method, "write") ||
           bytes_named(copy->request, "value").size > 0;
}

bool is_numbered_zero(struct message request)
{
    int64_t serial;
    return (find_number(request, "seq", &serial) ||
            find_number(request, "serial", &serial) ||
            find_number(request, "req", &serial)) &&
           serial == 0;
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
        return number_at(message, i) != 0 || strcasestr(member.name, "shard") ||
               strcasestr(member.name, "num");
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

static bool has_word(const char *name, const char *const *words)
{
    while (*words && !strcasestr(name, *words)) {
        words++;
    }
    return *words != NULL;
}

bool says_no(struct message reply)
{
    static const char *const of_key[] = {"found", "exist", "key", NULL};
    static const char *const no[] = {"wrong", "err",    "not",   "fail",
                                     "refus", "reject", "retry", NULL};
    static const char *const yes[] = {"ok",     "done",    "succe", "serv",
                                      "accept", "install", "appl",  "lead",
                                      "own",    "ready",   NULL};
    for (size_t i = 0; has_field(reply, i); i++) {
        struct record_member member = record_member(reply.type, i);
        bool is_set = field_at(reply, i).value != 0;
        if (member.kind == RECORD_BOOL && !has_word(member.name, of_key) &&
            (has_word(member.name, no)
                 ? is_set
                 : !is_set && has_word(member.name, yes))) {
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
