/* values.c - keys and values that are empty, large or contain zero bytes.
 * Layer: tester/cluster/harness/clients. See values.h. */
#include "tester/cluster/harness/clients/values.h"

#include <inttypes.h>
#include <stdcountof.h>
#include <string.h>

#include "tester/cluster/harness/clients/versions.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/partition.h"

/* A beginning, and then so many bytes that run through all 256 values. */
struct shape {
    const char *start;
    size_t start_size, filling;
};
#define SHAPE(literal, filling) {literal, sizeof(literal) - 1, filling}
#define TEXT_OF(literal)        SHAPE(literal, 0)

/* Each sample has one peculiarity, which a failure names. The first has none,
 * so a service that loses everything is not told to look for zero bytes. The
 * last is larger than any limit on the log, so a snapshot covers the others. */
static const struct sample {
    const char *what;
    struct shape key, value, change; /* which is appended, or else put */
} samples[] = {
    {"an ordinary key", TEXT_OF("plain"), TEXT_OF("text"), TEXT_OF("more")},
    {"a value with a zero byte in the middle", TEXT_OF("a-"), TEXT_OF("a\0b"),
     TEXT_OF("a\0c")},
    {"a value that begins and ends with a zero byte", TEXT_OF("b-"),
     TEXT_OF("\0b\0"), TEXT_OF("\0")},
    {"a value with all 256 bytes", TEXT_OF("c-"), SHAPE("", 256),
     TEXT_OF(" \n")},
    {"a value that was empty at first", TEXT_OF("d-"), TEXT_OF(""),
     TEXT_OF("d")},
    {"a value whose last write was empty", TEXT_OF("e-"), TEXT_OF("e"),
     TEXT_OF("")},
    {"the empty key", TEXT_OF(""), TEXT_OF("0"), TEXT_OF("1")},
    {"the key that is one zero byte", TEXT_OF("\0"), TEXT_OF("2"),
     TEXT_OF("3")},
    {"one of two keys that differ by a final zero byte", TEXT_OF("i"),
     TEXT_OF("I"), TEXT_OF("J")},
    {"one of two keys that differ by a final zero byte", TEXT_OF("i\0"),
     TEXT_OF("4"), TEXT_OF("5")},
    {"one of two keys that differ after a zero byte", TEXT_OF("f\0a"),
     TEXT_OF("6"), TEXT_OF("7")},
    {"one of two keys that differ after a zero byte", TEXT_OF("f\0b"),
     TEXT_OF("8"), TEXT_OF("9")},
    {"a key of 999 bytes with all 256 values", SHAPE("\xff", 998), TEXT_OF("A"),
     TEXT_OF("B")},
    {"a key of 1000 bytes that extends another key", SHAPE("\xff", 999),
     TEXT_OF("C"), TEXT_OF("D")},
    {"a value that was small at first", TEXT_OF("g-"), TEXT_OF("g"),
     SHAPE("G", 70000)},
    {"a value that was large at first", TEXT_OF("h-"), SHAPE("h", 270000),
     TEXT_OF("H")},
};
enum { SAMPLES = countof(samples) };

struct values {
    struct client *writer, *reader;
    bool has_versions;
    struct bytes keys[SAMPLES];
    struct versioned expected[SAMPLES]; /* version 0 in a service without */
};

/* A zero byte follows the result, which is the caller's. */
static struct bytes make(struct shape shape)
{
    size_t size = shape.start_size + shape.filling;
    struct bytes made = {lab_xcalloc(1, size + 1), size};
    memcpy(made.data, shape.start, shape.start_size);
    for (size_t i = 0; i < shape.filling; i++) {
        made.data[shape.start_size + i] = (uint8_t)(i + 1 + i / 256);
    }
    return made;
}

static const char *rule_of(int sample)
{
    return sample == 0 ? "a get returns what was put"
                       : "keys and values are any bytes";
}

/* Frees got. */
static void compare(struct cluster *c, const struct values *v, int i,
                    struct versioned got, const char *call, const char *after)
{
    struct versioned expected = v->expected[i];
    size_t same = 0;
    while (same < got.value.size && same < expected.value.size &&
           got.value.data[same] == expected.value.data[same]) {
        same++;
    }
    REQUIRE(c, bytes_equal(got.value, expected.value), rule_of(i),
            "after %s, %s of %s returned a result that is wrong from byte %zu "
            "on\nits size is %zu, and should be %zu",
            after, call, samples[i].what, same, got.value.size,
            expected.value.size);
    REQUIRE(c, got.version == expected.version, rule_of(i),
            "after %s, %s of %s returned version %" PRIu64 "%s, not %" PRIu64,
            after, call, samples[i].what, got.version,
            got.version ? "" : " (KV_NO_KEY)", expected.version);
    bytes_free(&got.value);
}

static void check_all(struct cluster *c, const struct values *v,
                      const char *after)
{
    for (int i = 0; i < SAMPLES; i++) {
        struct versioned got = {.version = 0};
        if (v->has_versions) {
            got = client_get_bytes(c, v->reader, v->keys[i]);
        } else {
            got.value = client_call(c, v->reader, CLERK_GET, v->keys[i],
                                    bytes_of_text(""));
        }
        compare(c, v, i, got, "a get", after);
    }
}

/* The only writer may be told KV_MAYBE, but its put has taken effect then. */
static void put(struct cluster *c, struct values *v, int i, struct shape shape)
{
    struct versioned *expected = &v->expected[i];
    bytes_free(&expected->value);
    expected->value = make(shape);
    if (!v->has_versions) {
        client_call(c, v->writer, CLERK_PUT, v->keys[i], expected->value);
        return;
    }
    enum kv_status status = client_put_bytes(
        c, v->writer, v->keys[i], expected->value, expected->version);
    REQUIRE(c, status == KV_OK || status == KV_MAYBE, rule_of(i),
            "a put of %s at its current version, %" PRIu64 ", returned %s",
            samples[i].what, expected->version, status_name(status));
    expected->version++;
}

static void append(struct cluster *c, struct values *v, int i)
{
    struct bytes piece = make(samples[i].change),
                 *value = &v->expected[i].value;
    struct versioned old = {
        .value = client_call(c, v->writer, CLERK_APPEND, v->keys[i], piece)};
    if (c->lab->test->service == ROLE_KVSRV) {
        compare(c, v, i, old, "an append", "the puts");
    }
    value->data = lab_xrealloc(value->data, value->size + piece.size + 1);
    memcpy(value->data + value->size, piece.data, piece.size);
    value->size += piece.size;
    bytes_free(&piece);
}

static void write_all(struct cluster *c, struct values *v, bool again)
{
    for (int i = 0; i < SAMPLES; i++) {
        if (again && !v->has_versions) {
            append(c, v, i);
        }
        /* The appended value is read back, unless an empty put is the point. */
        if (!again || v->has_versions || samples[i].change.start_size == 0) {
            put(c, v, i, again ? samples[i].change : samples[i].value);
        }
    }
}

void values_test(struct cluster *c,
                 void (*disturb)(struct cluster *c, void *context),
                 void *context, const char *disturbed)
{
    struct values v = {
        .has_versions =
            role_function(c->lab->test->service, SLOT(versioned_put)) != NULL,
    };
    v.writer = client_new(c, NULL);
    v.reader = client_new(c, NULL);
    for (int i = 0; i < SAMPLES; i++) {
        v.keys[i] = make(samples[i].key);
    }
    for (int round = 0; round < 2; round++) {
        write_all(c, &v, round == 1);
        check_all(c, &v, round == 0 ? "the puts" : "a second round of writes");
        if (disturb) {
            disturb(c, context);
            check_all(c, &v, disturbed);
        }
    }
    for (int i = 0; i < SAMPLES; i++) {
        bytes_free(&v.keys[i]);
        bytes_free(&v.expected[i].value);
    }
    client_free(c, v.writer);
    client_free(c, v.reader);
}

static void restart_all(struct cluster *c, void *)
{
    shutdown_all(c);
    start_all(c);
}

void restarted_values_test(struct cluster *c)
{
    values_test(c, restart_all, NULL, "a restart of all servers");
}
