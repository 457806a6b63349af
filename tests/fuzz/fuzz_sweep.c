/* fuzz_sweep.c - libFuzzer target: a plan and the result of its shard 0, as a
 * JSON array of two.
 * Layer: tests. Whatever is accepted can be merged, and adds exactly the runs
 * of that shard, once. Built by make fuzz. */
#include "base/assert.h"
#include "tester/suite/sweep/merge.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void merge_twice(const struct plan *plan, const json_t *result)
{
    struct merge merge;
    merge_init(&merge, plan);
    for (int i = 0; i < 2; i++) {
        bool agrees = merge_add(&merge, "folder", 0, result);
        LAB_ASSERT(agrees);
        LAB_ASSERT(counts_runs(&merge.total) ==
                   plan_shard(plan, 0).seeds * plan->test_count);
    }
    json_t *report = merge_json(&merge);
    LAB_ASSERT(json_object_get(report, "results"));
    json_decref(report);
    merge_release(&merge);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char error[SWEEP_ERROR_BYTES];
    const char *differs;
    struct plan plan;
    json_t *both = json_loadb((const char *)data, size, 0, NULL);
    if (plan_take(&plan, json_incref(json_array_get(both, 0)), error)) {
        shard_file_check(json_array_get(both, 1), &plan, 0, &differs);
        /* No fuzzer guesses hashes. */
        json_t *result = shard_file_new(&plan, 0);
        json_object_update(result, json_array_get(both, 1));
        shard_file_seal(result, "host", 1);
        if (shard_file_check(result, &plan, 0, &differs) == SHARD_FILE_VALID) {
            merge_twice(&plan, result);
        }
        json_decref(result);
        plan_release(&plan);
    }
    json_decref(both);
    return 0;
}
