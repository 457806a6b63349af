/* merge.h - adds up the results of shards, each exactly once.
 * Layer: tester/suite/sweep.
 *
 * The sums do not depend on the order in which results arrive. Memory grows
 * with shards, plug-ins, policies, tests and causes, not with runs. */
#ifndef TESTER_SUITE_SWEEP_MERGE_H
#define TESTER_SUITE_SWEEP_MERGE_H

#include "tester/suite/sweep/shard_file.h"

/* The failures of one cell that have the same cause. */
struct merge_cause {
    char *cause;
    uint64_t runs;
    uint64_t seed; /* the lowest */
    char *what;    /* of that seed */
};

/* The runs of one plug-in, policy and test. */
struct merge_cell {
    struct counts counts;
    struct merge_cause *causes; /* by seed */
    size_t cause_count;
};

struct merge {
    const struct plan *plan;
    struct merge_cell *cells;
    struct merge_shard {
        const char *folder; /* where its result was found; NULL: missing */
        uint64_t digest;
    } * shards;
    size_t missing; /* shards */
    struct counts total;
    uint64_t cpu_ms;
    json_t *hosts; /* name -> number of shards */
};

/* The plan, and the names of folders below, must outlive the merge. */
void merge_init(struct merge *merge, const struct plan *plan);
void merge_release(struct merge *merge);

/* Count a valid result, unless its shard has one. False: it has a different
 * one. */
bool merge_add(struct merge *merge, const char *folder, size_t number,
               const json_t *result);

/* Add the results that have appeared in a folder since the last call. False:
 * error names one that is foreign or contradicts another. */
bool merge_folder(struct merge *merge, const char *folder,
                  char error[SWEEP_ERROR_BYTES]);

/* The cells of a plug-in under a policy, one for each test; and their sum. */
struct merge_cell *merge_row(const struct merge *merge, size_t plugin,
                             size_t policy);
struct counts merge_row_counts(const struct merge *merge, size_t plugin,
                               size_t policy);

/* The runs of the missing shards. */
uint64_t merge_missing_runs(const struct merge *merge);

/* The report, for the caller to own. Only its member "cost" depends on where
 * and when the shards ran. */
json_t *merge_json(const struct merge *merge);

#endif
