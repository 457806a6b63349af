/* shard_file.h - the result of one shard: a line of JSON, in shards/N.json.
 * Layer: tester/suite/sweep. The format: docs/hunt.md. */
#ifndef TESTER_SUITE_SWEEP_SHARD_FILE_H
#define TESTER_SUITE_SWEEP_SHARD_FILE_H

#include <limits.h>

#include "tester/suite/sweep/plan.h"

/* How a set of runs ended, in numbers that can be added. */
struct counts {
    uint64_t passed, failed, not_applicable, not_judged;
    uint64_t not_run; /* left out after runs that had to be stopped */
    uint64_t warned;  /* of those that passed */
    uint64_t digest;  /* the sum of hash_run() */
};

void counts_add(struct counts *sum, const struct counts *more);
uint64_t counts_runs(const struct counts *counts);

/* Store them as members of an object, and return it. */
json_t *counts_put(json_t *object, const struct counts *counts);

/* The reverse. False unless they account for exactly this many runs. */
bool counts_get(const json_t *object, uint64_t runs, struct counts *counts);

enum shard_file_state {
    SHARD_FILE_VALID,
    SHARD_FILE_ABSENT,
    SHARD_FILE_DAMAGED, /* as good as absent: the shard runs again */
    SHARD_FILE_FOREIGN, /* intact, but of something else: refuse it */
};

/* A run that failed or was not judged. The texts are borrowed. */
struct shard_failure {
    uint64_t seed;
    const char *cause, *what;
};

void shard_file_path(char path[PATH_MAX], const char *folder, size_t number);

/* Make a result: add the tests in the order of the plan, each followed by its
 * failures, then seal it. The caller owns it. */
json_t *shard_file_new(const struct plan *plan, size_t number);
void shard_file_add_test(json_t *result, const struct counts *counts);
void shard_file_add_failure(json_t *result, struct shard_failure failure);
void shard_file_seal(json_t *result, const char *host, uint64_t cpu_ms);

/* Is it the complete result of this shard? If it is foreign, *differs names the
 * member that shows it. */
enum shard_file_state shard_file_check(json_t *result, const struct plan *plan,
                                       size_t number, const char **differs);

/* Read and check. If it is valid, the caller owns *result, else that is NULL;
 * if it is foreign, error says why. */
enum shard_file_state shard_file_read(const char *folder,
                                      const struct plan *plan, size_t number,
                                      json_t **result,
                                      char error[SWEEP_ERROR_BYTES]);

/* Get a failure of an element of "tests". False: there are no more. */
bool shard_file_failure(const json_t *test, size_t index,
                        struct shard_failure *failure);

#endif
