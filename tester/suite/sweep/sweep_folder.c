/* sweep_folder.c - makes the plan and the folder of a sweep.
 * Layer: tester/suite/sweep. See sweep_folder.h. */
#include "tester/suite/sweep/sweep_folder.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "tester/run/setup/implementation.h"
#include "tester/run/setup/policy.h"
#include "tester/run/setup/selection.h"
#include "tester/util/files.h"
#include "tester/util/first_build.h"
#include "tester/util/new_file.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

/* A plan in the making. */
struct draft {
    const struct options *options;
    struct selection selection;
    json_t *program, *plugins, *tests, *policies;
    json_t *sources; /* path in the folder -> the file to copy there */
};

/* ---- The plan -----------------------------------------------------------*/

static bool add_file(struct draft *draft, json_t *files, const char *name,
                     const char *source, const char *path)
{
    struct hash hash;
    if (!hash_file(source, &hash)) {
        complain("%s: %s", source, strerror(errno));
        return false;
    }
    json_t *file = (json_pack)("{ss ss ss}", "name", name, "path", path, "hash",
                               hash.text);
    if (!file) {
        complain("%s: rename it: the name is not UTF-8", name);
        return false;
    }
    json_array_append_new(files, file);
    json_object_set_new(draft->sources, path, json_string_nocheck(source));
    return true;
}

/* With the references beside it, which fill the roles that a plug-in lacks,
 * and the libraries that "make dist" puts there. */
static bool add_program(struct draft *draft)
{
    first_build_finish();
    struct listing beside = listing_of(program_directory());
    bool added = add_file(draft, draft->program, "raftlab", "/proc/self/exe",
                          "bin/raftlab");
    for (int i = 0; added && i < beside.count; i++) {
        char source[PATH_MAX], path[PATH_MAX];
        const char *name = beside.entries[i]->d_name;
        snprintf(source, sizeof(source), "%s/%s", beside.path, name);
        snprintf(path, sizeof(path), "bin/%s", name);
        if (text_ends_with(name, ".so") || strstr(name, ".so.")) {
            added = add_file(draft, draft->program, name, source, path);
        }
    }
    listing_free(&beside);
    return added;
}

/* name NULL: the reference. */
static bool add_plugin(struct draft *draft, const char *name)
{
    char path[PATH_MAX];
    struct implementation impl;
    struct options options = *draft->options;
    size_t count = json_array_size(draft->plugins);
    for (size_t i = 0; name && i < count; i++) {
        if (strcmp(name, plan_file(draft->plugins, i).name) == 0) {
            return true;
        }
    }
    options.impl = name;
    options.parallel = 1;
    bool usable = implementation_open(&options, &impl);
    struct code_ran code = impl.code;
    for (size_t i = 0; usable && i < draft->selection.count; i++) {
        usable = implementation_has(&impl, draft->selection.tests[i]);
        code_ran_add_test(&code, draft->selection.tests[i]);
    }
    snprintf(path, sizeof(path), "plugins/%zu.so", count);
    usable = usable && add_file(draft, draft->plugins,
                                name ? name : "reference", impl.path, path);
    if (usable) {
        json_object_set_new(json_array_get(draft->plugins, count), "code_ran",
                            code_ran_json(&code));
    }
    implementation_close(&impl);
    return usable;
}

/* Name all that cannot be used, not only the first: there may be hundreds. */
static bool add_plugins(struct draft *draft)
{
    bool named = false, usable = true;
    for (int i = 0; i < draft->options->name_count; i++) {
        const char *name = draft->options->names[i];
        if (text_ends_with(name, ".so")) {
            named = true;
            usable &= add_plugin(draft, name);
        }
    }
    return named ? usable : add_plugin(draft, NULL);
}

static bool add_tests(struct draft *draft)
{
    struct options options = *draft->options;
    const char **names =
        lab_xcalloc((size_t)options.name_count, sizeof(*names));
    bool built_in = true;
    options.names = names;
    options.name_count = 0;
    for (int i = 0; i < draft->options->name_count; i++) {
        const char *name = draft->options->names[i];
        built_in &= !text_ends_with(name, ".json");
        if (!text_ends_with(name, ".so")) {
            names[options.name_count++] = name;
        }
    }
    bool named = built_in && options.name_count > 0;
    if (!named) {
        complain("sweep needs tests that 'raftlab list' shows, such as 2 or "
                 "2A; it takes no scenario files");
    }
    named = named && selection_make(&options, &draft->selection);
    for (size_t i = 0; named && i < draft->selection.count; i++) {
        json_array_append_new(draft->tests,
                              json_string(draft->selection.tests[i]->name));
    }
    free(names);
    return named;
}

static void add_policies(struct draft *draft)
{
    unsigned chosen = draft->options->sweep.policies;
    for (unsigned policy = 0; policy < SIM_POLICIES; policy++) {
        if (chosen & 1u << policy) {
            json_array_append_new(draft->policies,
                                  json_string(policy_text(policy)));
        }
    }
    if (chosen == 0 || chosen & 1u << SIM_POLICIES) {
        json_array_append_new(draft->policies, json_string("mixed"));
    }
}

static bool make_plan(struct draft *draft, struct plan *plan)
{
    char error[SWEEP_ERROR_BYTES];
    const struct options *options = draft->options;
    if (!add_tests(draft) || !add_plugins(draft) || !add_program(draft)) {
        return false;
    }
    add_policies(draft);
    size_t pairs =
        json_array_size(draft->plugins) * json_array_size(draft->policies);
    uint64_t shard_seeds =
        options->sweep.shard_seeds > 0
            ? (uint64_t)options->sweep.shard_seeds
            : plan_shard_seeds(draft->selection.count, pairs, options->seeds);
    json_t *json = json_pack(
        "{si sO sO sO sO so sI sI si sb sb}", "version", PLAN_VERSION,
        "program", draft->program, "plugins", draft->plugins, "tests",
        draft->tests, "policies", draft->policies, "first_seed",
        json_sprintf("%" PRIu64, options->seed), "seeds",
        (json_int_t)options->seeds, "shard_seeds", (json_int_t)shard_seeds,
        "time_limit_s", options->settings.time_limit_s, "race",
        options->settings.race, "judge", options->judge);
    if (!plan_take(plan, json, error)) {
        complain("%s", error);
        return false;
    }
    return true;
}

/* ---- The folder ---------------------------------------------------------*/

bool sweep_folder_verify(const char *path, struct plan_file file)
{
    struct hash hash;
    if (!hash_file(path, &hash)) {
        complain("%s: %s", path, strerror(errno));
        return false;
    }
    if (strcmp(hash.text, file.hash) != 0) {
        complain("%s has the hash %s, but the sweep began with %s as %s", path,
                 hash.text, file.hash, file.path);
        return false;
    }
    return true;
}

static bool copy_file(const char *source, const char *folder, const char *name)
{
    char path[PATH_MAX], block[65536];
    struct new_file to = {.stream = NULL};
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    FILE *from = fopen(source, "re");
    bool copied = from && new_file_open(&to, path) == LAB_OK;
    while (copied && !feof(from)) {
        size_t size = fread(block, 1, sizeof(block), from);
        copied = !ferror(from) && fwrite(block, 1, size, to.stream) == size;
    }
    copied = copied && fchmod(fileno(to.stream), 0755) == 0 &&
             new_file_keep(&to) == LAB_OK;
    if (!copied) {
        complain("cannot copy %s to %s: %s", source, path, strerror(errno));
    }
    new_file_drop(&to);
    if (from) {
        fclose(from);
    }
    return copied;
}

/* The plan comes last: a folder that has one is complete. */
static bool fill(const char *folder, json_t *sources, const struct plan *plan)
{
    char path[PATH_MAX];
    struct new_file file;
    char *root = program_root();
    snprintf(path, sizeof(path), "%s/tester/suite/sweep/run-shard.sh", root);
    free(root);
    bool copied = copy_file(path, folder, "run-shard");
    for (void *at = json_object_iter(sources); at && copied;
         at = json_object_iter_next(sources, at)) {
        copied = copy_file(json_string_value(json_object_iter_value(at)),
                           folder, json_object_iter_key(at));
    }
    snprintf(path, sizeof(path), "%s/plan.json", folder);
    if (copied && (new_file_open(&file, path) != LAB_OK ||
                   new_file_keep_json(&file, plan->json, JSON_INDENT(1)))) {
        complain("cannot write %s: %s", path, strerror(errno));
        return false;
    }
    return copied;
}

/* The folder itself comes first. */
static const char *const parts[] = {"", "bin", "plugins", "shards", "logs"};
enum { PART_COUNT = sizeof(parts) / sizeof(parts[0]) };

/* The lock only saves work: two sweeps at once would write the same results. So
 * a file system without locks will do. */
static bool occupy(const char *folder, mode_t mode)
{
    for (size_t i = 0; i < PART_COUNT; i++) {
        char path[PATH_MAX];
        snprintf(path, sizeof(path), "%s/%s", folder, parts[i]);
        if (mkdir(path, mode) != 0 && errno != EEXIST) {
            complain("cannot make the folder %s: %s", path, strerror(errno));
            return false;
        }
    }
    int fd = open(folder, O_RDONLY | O_CLOEXEC);
    if (flock(fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        char *quoted = text_for_shell(folder);
        complain(
            "a sweep is running in %s; 'raftlab merge %s' shows its progress",
            folder, quoted);
        free(quoted);
        return false;
    }
    return true;
}

static bool read_plan(const char *folder, struct plan *plan)
{
    char error[SWEEP_ERROR_BYTES];
    if (!plan_read(plan, folder, error)) {
        complain("%s", error);
        return false;
    }
    return true;
}

/* A sweep that was stopped before it had a plan has left all its parts, and no
 * result. */
static bool is_half_made(const char *folder)
{
    char *shards = text_of("%s/shards", folder);
    bool is = folder_count(shards) == 0;
    free(shards);

    for (size_t i = 0; is && i < PART_COUNT; i++) {
        is = file_exists(folder, parts[i]);
    }
    return is;
}

/* Do not scatter files among the user's, or replace their bin/raftlab. */
static bool is_available(const char *folder)
{
    if (file_exists(folder, "plan.json")) {
        struct plan old;
        if (!read_plan(folder, &old)) {
            return false;
        }
        plan_release(&old);
    } else if (folder_count(folder) > 0 && !is_half_made(folder)) {
        complain("%s holds other files; name a new or empty folder", folder);
        return false;
    }
    return true;
}

/* The copies are as private as the program and the plug-ins. */
static mode_t mode_for_copies(json_t *sources)
{
    for (void *at = json_object_iter(sources); at;
         at = json_object_iter_next(sources, at)) {
        if (file_is_private(json_string_value(json_object_iter_value(at)))) {
            return 0700;
        }
    }
    return 0777;
}

static bool holds_same(const char *folder, const struct plan *plan)
{
    struct plan old;
    if (!read_plan(folder, &old)) {
        return false;
    }
    const char *differs = plan_difference(plan, &old);
    if (differs) {
        char *quoted = text_for_shell(folder);
        complain(
            "%s holds a sweep that differs in \"%s\"; name another folder, "
            "or resume that one: raftlab sweep -o %s",
            folder, differs, quoted);
        free(quoted);
    }
    plan_release(&old);
    return !differs;
}

static bool begin(const struct options *options, struct plan *plan)
{
    const char *folder = options->output_path;
    struct draft draft = {
        .options = options,
        .program = json_array(),
        .plugins = json_array(),
        .tests = json_array(),
        .policies = json_array(),
        .sources = json_object(),
    };
    bool ready =
        is_available(folder) && make_plan(&draft, plan) &&
        occupy(folder, mode_for_copies(draft.sources)) &&
        (file_exists(folder, "plan.json") ? holds_same(folder, plan)
                                          : fill(folder, draft.sources, plan));
    free(draft.selection.tests);
    json_decref(draft.program);
    json_decref(draft.plugins);
    json_decref(draft.tests);
    json_decref(draft.policies);
    json_decref(draft.sources);
    return ready;
}

static bool are_intact(const char *folder, const json_t *files)
{
    for (size_t i = 0; i < json_array_size(files); i++) {
        char path[PATH_MAX];
        snprintf(path, sizeof(path), "%s/%s", folder, plan_file(files, i).path);
        if (!sweep_folder_verify(path, plan_file(files, i))) {
            return false;
        }
    }
    return true;
}

bool sweep_folder_open(const struct options *options, struct plan *plan)
{
    const char *folder = options->output_path;
    *plan = (struct plan){.json = NULL};
    bool ready = options->name_count > 0
                     ? begin(options, plan)
                     : read_plan(folder, plan) && occupy(folder, 0777);
    if (ready && are_intact(folder, plan->program) &&
        are_intact(folder, plan->plugins)) {
        return true;
    }
    plan_release(plan);
    return false;
}
