/* shard_file.c - the result of one shard.
 * Layer: tester/suite/sweep. See shard_file.h. */
#include "tester/suite/sweep/shard_file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "tester/util/checked_json.h"

/* ---- Counts ---------------------------------------------------------------*/

#define NUMBERS(X)                                                             \
    X(passed) X(failed) X(not_applicable) X(not_judged) X(not_run) X(warned)

void counts_add(struct counts *sum, const struct counts *more)
{
#define ADD(name) sum->name += more->name;
    NUMBERS(ADD)
    sum->digest += more->digest;
}

uint64_t counts_runs(const struct counts *counts)
{
    return counts->passed + counts->failed + counts->not_applicable +
           counts->not_judged + counts->not_run;
}

json_t *counts_put(json_t *object, const struct counts *counts)
{
#define PUT(name)                                                              \
    json_object_set_new(object, #name, json_integer((json_int_t)counts->name));
    NUMBERS(PUT)
    json_object_set_new(object, "digest",
                        json_sprintf("%016" PRIx64, counts->digest));
    return object;
}

static bool get(const json_t *number, uint64_t most, uint64_t *to)
{
    *to = (uint64_t)json_integer_value(number);
    return json_is_integer(number) && *to <= most;
}

bool counts_get(const json_t *object, uint64_t runs, struct counts *counts)
{
    const char *digest = json_string_value(json_object_get(object, "digest"));
    bool valid = digest != NULL;
#define GET(name)                                                              \
    valid &= get(json_object_get(object, #name), runs, &counts->name);
    NUMBERS(GET)
    counts->digest = digest ? strtoull(digest, NULL, 16) : 0;
    return valid && counts_runs(counts) == runs;
}

/* ---- The file -------------------------------------------------------------*/

void shard_file_path(char path[PATH_MAX], const char *folder, size_t number)
{
    snprintf(path, PATH_MAX, "%s/shards/%zu.json", folder, number);
}

/* ---- Writing ------------------------------------------------------------*/

json_t *shard_file_new(const struct plan *plan, size_t number)
{
    struct plan_shard shard = plan_shard(plan, number);
    return json_pack("{sI ss ss ss s[]}", "shard", (json_int_t)number,
                     "program", plan_file(plan->program, 0).hash, "plugin",
                     plan_file(plan->plugins, shard.plugin).hash, "plan",
                     plan->hash.text, "tests");
}

void shard_file_add_test(json_t *result, const struct counts *counts)
{
    json_array_append_new(json_object_get(result, "tests"),
                          counts_put(json_pack("{s[]}", "failures"), counts));
}

void shard_file_add_failure(json_t *result, struct shard_failure failure)
{
    json_t *tests = json_object_get(result, "tests");
    json_t *test = json_array_get(tests, json_array_size(tests) - 1);
    json_t *seed = json_sprintf("%" PRIu64, failure.seed);
    json_array_append_new(json_object_get(test, "failures"),
                          json_pack("{so ss ss}", "seed", seed, "cause",
                                    failure.cause, "what", failure.what));
}

static struct hash checksum_of(json_t *result)
{
    json_t *content = json_copy(result);
    json_object_del(content, "checksum");
    struct hash hash = hash_json(content);
    json_decref(content);
    return hash;
}

void shard_file_seal(json_t *result, const char *host, uint64_t cpu_ms)
{
    json_object_set_new(result, "host", json_string(host));
    json_object_set_new(result, "cpu_ms", json_integer((json_int_t)cpu_ms));
    struct hash checksum = checksum_of(result);
    json_object_set_new(result, "checksum", json_string(checksum.text));
}

/* ---- Reading ------------------------------------------------------------*/

bool shard_file_failure(const json_t *test, size_t index,
                        struct shard_failure *failure)
{
    const char *seed;
    if (json_unpack(json_array_get(json_object_get(test, "failures"), index),
                    "{ss ss ss}", "seed", &seed, "cause", &failure->cause,
                    "what", &failure->what) != 0) {
        return false;
    }
    failure->seed = strtoull(seed, NULL, 10);
    return true;
}

static bool is_sealed(json_t *result)
{
    const char *host, *stored;
    json_int_t cpu_ms;
    if (json_unpack(result, "{ss sI ss}", "host", &host, "cpu_ms", &cpu_ms,
                    "checksum", &stored) != 0) {
        return false;
    }
    struct hash checksum = checksum_of(result);
    return strcmp(stored, checksum.text) == 0;
}

static const char *difference(const json_t *result, const struct plan *plan,
                              size_t number)
{
    static const char *const keys[] = {"shard", "program", "plugin", "plan"};
    const char *found = NULL;
    json_t *expected = shard_file_new(plan, number);
    for (size_t i = 0; !found && i < sizeof(keys) / sizeof(keys[0]); i++) {
        if (!json_equal(json_object_get(result, keys[i]),
                        json_object_get(expected, keys[i]))) {
            found = keys[i];
        }
    }
    json_decref(expected);
    return found;
}

static bool accounts_for_all(const json_t *test, struct plan_shard shard)
{
    struct counts counts;
    struct shard_failure failure;
    size_t listed = 0;
    for (; shard_file_failure(test, listed, &failure); listed++) {
        if (failure.seed - shard.first_seed >= shard.seeds) {
            return false;
        }
    }
    return counts_get(test, shard.seeds, &counts) &&
           listed == counts.failed + counts.not_judged;
}

enum shard_file_state shard_file_check(json_t *result, const struct plan *plan,
                                       size_t number, const char **differs)
{
    if (!is_sealed(result)) {
        return SHARD_FILE_DAMAGED;
    }
    *differs = difference(result, plan, number);
    if (*differs) {
        return SHARD_FILE_FOREIGN;
    }
    const json_t *tests = json_object_get(result, "tests");
    bool valid = json_array_size(tests) == plan->test_count;
    for (size_t i = 0; valid && i < plan->test_count; i++) {
        valid = accounts_for_all(json_array_get(tests, i),
                                 plan_shard(plan, number));
    }
    return valid ? SHARD_FILE_VALID : SHARD_FILE_DAMAGED;
}

enum shard_file_state shard_file_read(const char *folder,
                                      const struct plan *plan, size_t number,
                                      json_t **result,
                                      char error[SWEEP_ERROR_BYTES])
{
    char path[PATH_MAX];
    const char *differs = "";
    *result = NULL;
    shard_file_path(path, folder, number);
    FILE *file = fopen(path, "re");
    if (!file) {
        return SHARD_FILE_ABSENT;
    }
    json_t *json = json_loadf(file, 0, NULL);
    fclose(file);
    enum shard_file_state state =
        shard_file_check(json, plan, number, &differs);
    if (state == SHARD_FILE_VALID) {
        *result = json_incref(json);
    } else if (state == SHARD_FILE_FOREIGN) {
        sweep_fail(error,
                   "%s is the result of another %s; remove it, and the sweep "
                   "runs this shard again",
                   path, differs);
    }
    json_decref(json);
    return state;
}
