/* deployment.h - a running shardkv1 service: what parts 5A to 5C share.
 * Layer: tester/labs. docs/labs.md §10.5. */
#ifndef TESTER_LABS_DEPLOYMENT_H
#define TESTER_LABS_DEPLOYMENT_H

#include "tester/cluster/harness/clients/controllers.h"
#include "tester/cluster/harness/clients/layout.h"
#include "tester/cluster/harness/groups.h"
#include "tester/labs/background.h"
#include "tester/labs/kv_versioned.h"
#include "tester/labs/registry.h"

/* A test with the kvsrv1 server and so many groups, which are down at first. */
#define SHARDKV1_TEST(test, title, gids, ...)                                  \
    static const struct lab_groups groups_##test[] = {                         \
        {ROLE_KVSRV1, .count = 1, .servers = 1},                               \
        {ROLE_SHARDKV1, (gids), 3, SHARDKV1_FIRST_GID, .down = true},          \
        {0},                                                                   \
    };                                                                         \
    LAB_TEST(test, title, .service = ROLE_SHARDKV1, .servers = 1 + 3 * (gids), \
             .groups = groups_##test, __VA_ARGS__)

/* For tests with many operations, lest a Raft that saves its whole log with
 * each entry need minutes. */
#define SHORT_LOGS .max_raft_state = 4000

#define UNRELIABLE .unreliable = true, .time_limit_s = 900

enum { KEYS = 5 * SHARDKV1_SHARDS, WRITERS_MAX = 10, SETTLE_MS = 200 };

struct deployment {
    struct client *clerk, *controller;
    char keys[KEYS][KEY_BYTES];
    char *values[KEYS]; /* at version 1 */
    struct background writers[WRITERS_MAX];
    int writer_count;
    bool ending;
};

/* Start group 1, give it all shards, and put a value of so many bytes (SMALL
 * for most tests) into each key. */
enum { SMALL = 20 };
struct deployment *deploy(struct cluster *c, size_t value_bytes);

/* Stop the writers, check values and history, free everything. */
void deployment_end(struct cluster *c, struct deployment *d);

/* Each key has its value; no group that owns one is down. */
#define check_keys(c, d) deployment_check(HERE(c), (d))
void deployment_check(struct cluster *c, struct deployment *d);

/* The clerk gets this key in time, whichever configuration it knows. */
void check_served(struct cluster *c, struct deployment *d, char *key);

/* Each shard must answer soon (ownership.h). */
void check_answers(struct cluster *c, struct deployment *d);

/* Start groups that are down, and check_answers(). */
void heal_groups(struct cluster *c, struct deployment *d, int first, int last);

/* Until the end, clerks update 60 further keys, which cover all shards. */
void start_writers(struct cluster *c, struct deployment *d, int count);

/* A new controller, which has finished what others have begun. */
struct client *take_over(struct cluster *c);

/* Make this the current configuration, when no other controller tries to. */
void change_to(struct cluster *c, struct client *controller,
               struct layout next);

/* One after the other, start these groups and let them join; let them leave
 * and crash them. */
void join_groups(struct cluster *c, struct deployment *d, int first, int last);
void leave_groups(struct cluster *c, struct deployment *d, int first, int last);

/* A change to *next by a new controller, for background_start(). */
struct background change_call(struct cluster *c, struct layout *next);

/* Start a change that needs a group which is down. It must still wait after so
 * many milliseconds. */
void start_stuck(struct cluster *c, struct background *change, uint64_t ms);

#endif
