/* hash.h - names files and JSON documents by their content.
 * Layer: tester/util.
 *
 * XXH3 with 128 bits, as xxh128sum prints it. It finds mix-ups and damage, not
 * forgery: a sweep trusts its workers. Each shard hashes the whole program,
 * which has to cost less than one run. */
#ifndef TESTER_UTIL_HASH_H
#define TESTER_UTIL_HASH_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

struct hash {
    char text[33];
};

/* False with errno: the file cannot be read. */
bool hash_file(const char *path, struct hash *hash);

/* The same, but the text is empty if the file cannot be read. */
struct hash hash_file_or_empty(const char *path);

/* The hash of the running program, or empty; computed once. One thread. */
const char *hash_program(void);

/* Neither spaces nor the order of members matter. */
struct hash hash_json(const json_t *value);

/* One run's share of a digest. Shares are added, so a digest depends neither on
 * the order of the runs nor on how they were split into shards. */
uint64_t hash_run(const char *test, uint64_t seed, const char *verdict,
                  uint64_t trace_hash);

#endif
