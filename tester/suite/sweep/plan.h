/* plan.h - what a sweep runs, and how it is split into shards.
 * Layer: tester/suite/sweep. The format and the folder: docs/hunt.md.
 *
 * A shard is all tests for one plug-in, one policy and one block of seeds. Its
 * number alone says which. */
#ifndef TESTER_SUITE_SWEEP_PLAN_H
#define TESTER_SUITE_SWEEP_PLAN_H

#include "tester/util/hash.h"

enum {
    PLAN_VERSION = 1,
    PLAN_SEEDS_MAX = 1000000000,
    PLAN_SHARD_SEEDS_MAX = 100000,
    PLAN_SHARDS_MAX = 1000000,
    SWEEP_ERROR_BYTES = 1024,
};

/* A file that the sweep has copied into its folder. */
struct plan_file {
    const char *name; /* as the user gave it */
    const char *path; /* within the folder */
    const char *hash;
    json_t *code_ran; /* of a plug-in; NULL in a plan of 0.7 or earlier */
};

struct plan {
    json_t *json;     /* owned; all pointers below point into it */
    struct hash hash; /* of json: the name of the sweep */
    json_t *program;  /* files: raftlab, then the references beside it */
    json_t *plugins;  /* files */
    json_t *tests, *policies; /* names */
    size_t plugin_count, test_count, policy_count, shard_count;
    uint64_t first_seed, seeds, shard_seeds;
    int time_limit_s; /* as the options of `raftlab test` */
    bool race, judge;
};

struct plan_shard {
    size_t number, plugin, policy;
    uint64_t first_seed, seeds;
};

/* Check a document, and take it over. False: error says what is wrong, and
 * there is nothing to release. */
bool plan_take(struct plan *plan, json_t *json, char error[SWEEP_ERROR_BYTES]);

/* The same for plan.json of a folder. */
bool plan_read(struct plan *plan, const char *folder,
               char error[SWEEP_ERROR_BYTES]);
void plan_release(struct plan *plan);

/* Elements of the plan's lists; borrowed. */
struct plan_file plan_file(const json_t *files, size_t index);
const char *plan_name(const json_t *names, size_t index);

/* Plug-ins and policies take turns, and seeds advance last: the shards below
 * any number are a fair sample of the whole sweep. */
struct plan_shard plan_shard(const struct plan *plan, size_t number);

uint64_t plan_runs(const struct plan *plan);

/* The default for shard_seeds. pairs: plug-ins times policies. */
uint64_t plan_shard_seeds(size_t tests, size_t pairs, uint64_t seeds);

/* The first member in which two plans differ; NULL: they are equal. */
const char *plan_difference(const struct plan *a, const struct plan *b);

/* Write a message into error, and return false. */
bool sweep_fail(char error[SWEEP_ERROR_BYTES], const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
