/* traffic.c - compares what a server reports with how much it has received.
 * Layer: tester/run/judge. A listener; see traffic.h. */
#include "tester/run/judge/traffic.h"

#include <string.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/own.h"
#include "tester/util/wire_field.h"

/* A value with fewer new pairs could be a word that every server knows. */
enum { NEW_PAIRS_MIN = 12, VALUES_KEPT = 32 };

struct received {
    uint64_t messages, bytes;
};

/* A TEXT or BYTES that the test has given to a server. */
struct value {
    struct bytes content;
    size_t least_bytes; /* in which we assume that it can be encoded */
    struct received before[LAB_SERVERS_MAX];
};

static struct traffic {
    struct received received[LAB_SERVERS_MAX];
    struct value values[VALUES_KEPT]; /* the latest ones */
    size_t value_count;
    bool has_pair[256][256];
    struct unexplained_value first;
} *traffic;

/* Note the pairs of adjacent bytes, and count those that no value of the run
 * has had. Repetitions add none, so compression cannot save on them. */
static size_t add_pairs(struct bytes content)
{
    size_t count = 0;
    for (size_t i = 1; i < content.size; i++) {
        bool *has = &traffic->has_pair[content.data[i - 1]][content.data[i]];
        count += !*has;
        *has = true;
    }
    return count;
}

static void given(struct bytes content)
{
    size_t pairs = add_pairs(content);
    if (pairs >= NEW_PAIRS_MIN) {
        struct value *value =
            &traffic->values[traffic->value_count++ % VALUES_KEPT];
        bytes_free(&value->content);
        value->content = bytes_copy(content);
        value->least_bytes = pairs / 2; /* two digits fit into a byte */
        memcpy(value->before, traffic->received, sizeof(value->before));
    }
}

static void reported(int server, struct bytes content)
{
    const struct received *now = &traffic->received[server];
    add_pairs(content);
    for (size_t i = 0; i < traffic->value_count && i < VALUES_KEPT; i++) {
        const struct value *value = &traffic->values[i];
        uint64_t messages = now->messages - value->before[server].messages;
        uint64_t bytes = now->bytes - value->before[server].bytes;
        /* Even an empty message says something, so each counts as a byte. */
        if (traffic->first.size == 0 && messages + bytes < value->least_bytes &&
            bytes_equal(content, value->content)) {
            traffic->first = (struct unexplained_value){
                .size = (uint32_t)content.size,
                .server = (uint16_t)server,
                .received = (uint16_t)bytes, /* below half of all pairs */
            };
        }
    }
}

static void visit(int server, bool to_server, struct record_type *type,
                  struct bytes packed)
{
    struct wire_field field;
    for (size_t at = 0; wire_take_field(packed, &at, &field);) {
        if (field.bytes.size == 0) {
            continue;
        }
        struct record_member member = record_member(type, field.number - 1);
        if (member.kind == RECORD_LIST) {
            visit(server, to_server, member.element, field.bytes);
        } else if (to_server) {
            given(field.bytes);
        } else {
            reported(server, field.bytes);
        }
    }
}

static void receives(int host, size_t bytes)
{
    if (host < lab_running()->count) { /* else it is a clerk */
        traffic->received[host].messages++;
        traffic->received[host].bytes += bytes;
    }
}

/* A record counts after its values are noted, so that it explains them. */
static void hear_tester(int server, bool to_server, struct record_type *type,
                        const void *record)
{
    struct bytes packed = record_pack(type, record);
    visit(server, to_server, type, packed);
    if (to_server) {
        receives(server, packed.size);
    }
    bytes_free(&packed);
}

static void hear(void *, const struct event *event)
{
    if (event->kind == EVENT_RPC && event->rpc->what == LABRPC_DELIVERED) {
        receives(event->rpc->to, event->rpc->content.size);
    } else if (event->kind == EVENT_RPC &&
               event->rpc->what == LABRPC_RETURNED) {
        receives(event->rpc->from, event->rpc->content.size);
    } else if ((event->kind == EVENT_CALL || event->kind == EVENT_RETURN) &&
               event->call.client >= 0) {
        add_pairs(event->call.key); /* servers may know these already */
        add_pairs(event->call.value);
    }
}

void traffic_begin(const struct lab_test *test)
{
    if (test->own && test->own->lab) {
        traffic = lab_xcalloc(1, sizeof(*traffic));
        own_listener = hear_tester;
        observe(hear, NULL);
    }
}

struct unexplained_value traffic_unexplained(void)
{
    return traffic ? traffic->first : (struct unexplained_value){.size = 0};
}
