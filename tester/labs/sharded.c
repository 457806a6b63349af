/* sharded.c - what the tests of part shardkv share.
 * Layer: tester/labs. See sharded.h. */
#include "tester/labs/sharded.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/cluster/harness/clients/pieces.h"
#include "tester/util/text.h"

const struct lab_groups sharded_groups[] = {
    {ROLE_CTRLER, .count = 1, .servers = GROUP_SIZE},
    {ROLE_SHARDKV, .count = 3, .servers = GROUP_SIZE, .first_gid = G1},
    {0},
};

struct sharded *sharded_begin(struct cluster *c, int keys)
{
    struct sharded *s = lab_xcalloc(1, sizeof(*s));
    s->admin = client_new_as(c, ROLE_CTRLER, NULL);
    s->clerk = client_new(c, NULL);
    s->count = keys;
    for (int i = 0; i < keys; i++) {
        snprintf(s->keys[i], KEY_BYTES, "%c%d", shard_letter(i), i);
    }
    return s;
}

void sharded_finish(struct cluster *c, struct sharded *s)
{
    check_keys(c, s);
    cluster_check_linearizable(c);
    client_free(c, s->clerk);
    client_free(c, s->admin);
    for (int i = 0; i < s->count; i++) {
        free(s->values[i]);
    }
    free(s);
}

/* ---- Keys ----------------------------------------------------------------*/

static char *letters(struct cluster *c, size_t bytes)
{
    char *text = lab_xcalloc(1, bytes + 1);
    for (size_t i = 0; i < bytes; i++) {
        text[i] = (char)('a' + lab_random(c, 26));
    }
    return text;
}

void put_key(struct cluster *c, struct sharded *s, int key, size_t bytes)
{
    free(s->values[key]);
    s->values[key] = letters(c, bytes);
    client_put(c, s->clerk, s->keys[key], s->values[key]);
}

void append_key(struct cluster *c, struct sharded *s, struct client *ck,
                int key, size_t bytes)
{
    char *piece = letters(c, bytes);
    client_append(c, ck, s->keys[key], piece);
    text_add(&s->values[key], "%s", piece);
    free(piece);
}

void check_key(struct cluster *c, struct sharded *s, struct client *ck, int key)
{
    struct bytes got = client_get(c, ck, s->keys[key]);
    const char *expected = s->values[key];
    if (expected && !bytes_equal(got, bytes_of_text(expected))) {
        cluster_fail(c, "a shard keeps its values",
                     "key \"%s\" of shard %d has a wrong value\nit should have "
                     "%zu bytes, and shardkv_get returned %zu: %s",
                     s->keys[key], key % SHARD_COUNT, strlen(expected),
                     got.size,
                     pieces_difference(got, bytes_of_text(expected)).text);
    }
    bytes_free(&got);
}

void put_keys(struct cluster *c, struct sharded *s, size_t bytes)
{
    for (int i = 0; i < s->count; i++) {
        put_key(c, s, i, bytes);
    }
}

void check_keys(struct cluster *c, struct sharded *s)
{
    for (int i = 0; i < s->count; i++) {
        check_key(c, s, s->clerk, i);
    }
}

void append_round(struct cluster *c, struct sharded *s, size_t bytes)
{
    for (int i = 0; i < s->count; i++) {
        check_key(c, s, s->clerk, i);
        append_key(c, s, s->clerk, i, bytes);
    }
}

void expect_answers_of(struct cluster *c, struct sharded *s,
                       const struct shard_map *map, int gid)
{
    const char *keys[SHARD_COUNT] = {NULL};
    int count = 0;
    for (int i = 0; i < SHARD_COUNT; i++) {
        if (!map || map->owners[i] == gid) {
            keys[count++] = s->keys[i];
        }
    }
    cluster_check_shards_answer(c, keys, count);
}

void expect_answers(struct cluster *c, struct sharded *s)
{
    expect_answers_of(c, s, NULL, 0);
}

/* ---- Users ---------------------------------------------------------------*/

static void mix(struct cluster *c, struct sharded *s, struct client *ck)
{
    int key = (int)lab_random(c, (uint64_t)s->count);
    uint64_t choice = lab_random(c, 100);
    char *piece = letters(c, s->piece);
    if (choice < 50) {
        client_append(c, ck, s->keys[key], piece);
    } else if (choice < 55) {
        client_put(c, ck, s->keys[key], piece);
    } else {
        check_key(c, s, ck, key);
    }
    free(piece);
}

static void run_user(struct cluster *c, void *argument)
{
    const struct shard_user *user = argument;
    struct sharded *s = user->s;
    struct client *ck = client_new(c, NULL);
    while (!s->stop) {
        if (s->values[user->key]) {
            append_key(c, s, ck, user->key, s->piece);
        } else {
            mix(c, s, ck);
        }
        if (s->pause_ms > 0) {
            sleep_ms(s->pause_ms);
        }
    }
    client_free(c, ck);
}

void start_appenders(struct cluster *c, struct sharded *s, uint64_t pause_ms,
                     size_t piece)
{
    s->pause_ms = pause_ms;
    s->piece = piece;
    for (int i = 0; i < USERS; i++) {
        s->users[i] = (struct shard_user){s, i, NULL};
        s->users[i].thread = spawn(c, run_user, &s->users[i]);
    }
}

void start_mixers(struct cluster *c, struct sharded *s, uint64_t pause_ms)
{
    for (int i = 0; i < s->count; i++) {
        free(s->values[i]);
        s->values[i] = NULL;
    }
    start_appenders(c, s, pause_ms, 5);
}

void stop_users(struct sharded *s)
{
    s->stop = true;
    for (int i = 0; i < USERS; i++) {
        join(s->users[i].thread);
    }
}
