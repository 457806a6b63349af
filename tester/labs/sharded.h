/* sharded.h - what the tests of part shardkv share: groups, keys, users.
 * Layer: tester/labs. docs/labs.md. */
#ifndef TESTER_LABS_SHARDED_H
#define TESTER_LABS_SHARDED_H

#include "tester/cluster/harness/clients/reconfigure.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/groups.h"
#include "tester/labs/registry.h"

/* A group's gid is also its index. */
enum { CTRLER, G1, G2, G3, GROUP_SIZE = 3, KEYS_MAX = 30, USERS = SHARD_COUNT };
extern const struct lab_groups sharded_groups[];

#define SHARD_TEST(test, title, ...)                                           \
    LAB_TEST(test, title, .part = "shardkv", .servers = 4 * GROUP_SIZE,        \
             .groups = sharded_groups, .service = ROLE_SHARDKV, __VA_ARGS__)

/* A thread with a clerk of its own. */
struct shard_user {
    struct sharded *s;
    int key;
    struct helper *thread;
};

struct sharded {
    struct client *admin, *clerk; /* of the controller; of the service */
    int count;
    char keys[KEYS_MAX][KEY_BYTES]; /* key i is in shard i % SHARD_COUNT */
    char *values[KEYS_MAX];         /* as expected; NULL: unknown */
    struct shard_user users[USERS];
    uint64_t pause_ms; /* between two operations of a user */
    size_t piece;      /* bytes that it appends */
    bool stop;
};

struct sharded *sharded_begin(struct cluster *c, int keys);

/* Check the values that are known, and the history. Frees s. */
#define sharded_end(c, s) sharded_finish(HERE(c), (s))
void sharded_finish(struct cluster *c, struct sharded *s);

/* CHANGE(c, s, JOIN, G1): returns the new configuration. */
#define CHANGE(c, s, ...) reconfigure((c), (s)->admin, __VA_ARGS__)

/* On one key, with so many random letters. Pass HERE(c) to all that follow. */
void put_key(struct cluster *c, struct sharded *s, int key, size_t bytes);
void append_key(struct cluster *c, struct sharded *s, struct client *ck,
                int key, size_t bytes);
void check_key(struct cluster *c, struct sharded *s, struct client *ck,
               int key);

/* On all keys; a round checks each and appends to it. */
void put_keys(struct cluster *c, struct sharded *s, size_t bytes);
void check_keys(struct cluster *c, struct sharded *s);
void append_round(struct cluster *c, struct sharded *s, size_t bytes);

/* check_shards_answer() for the shards of a group in this configuration; for
 * all. */
void expect_answers_of(struct cluster *c, struct sharded *s,
                       const struct shard_map *map, int gid);
void expect_answers(struct cluster *c, struct sharded *s);

/* Start users that each append to a key of their own; or that append (50 %),
 * put (5 %) and get on random keys. Stop them and wait for that. */
void start_appenders(struct cluster *c, struct sharded *s, uint64_t pause_ms,
                     size_t piece);
void start_mixers(struct cluster *c, struct sharded *s, uint64_t pause_ms);
void stop_users(struct sharded *s);

#endif
