/* rubric.c - where rubrics come from, and questions about them.
 * Layer: tester/run/rubric. See rubric.h; rubric_read.c reads them. */
#include "tester/run/rubric/rubric.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/own.h"
#include "tester/cluster/scenario/format/kinds.h"
#include "tester/cluster/scenario/format/scenario.h"
#include "tester/labs/registry.h"
#include "tester/labs/scenarios.h"
#include "tester/labs/years.h"
#include "tester/run/rubric/description.h"
#include "tester/run/rubric/rubric_settings.h"
#include "tester/util/seal.h"
#include "tester/util/text.h"

/* The files of rubrics/. The Makefile writes this table. */
extern const struct test_file rubric_files[];

const char *const item_words[] = {"test", "scenario", "races", "search", NULL};
const char *const visibility_words[] = {"visible", "after_due_date",
                                        "after_published", "hidden", NULL};
const char *const feedback_words[] = {"nothing", "rule", "message", "picture",
                                      NULL};

static uint64_t hundredths(double points)
{
    return (uint64_t)llround(100 * points);
}

void rubric_share(struct rubric *rubric, size_t first, size_t end,
                  const json_t *fixed, double total)
{
    uint64_t left = hundredths(total), weights = 0, count = 0;
    for (size_t i = first; i < end; i++) {
        if (!json_object_get(fixed, rubric->items[i].name)) {
            weights += hundredths(rubric->items[i].points);
            count++;
        }
    }
    bool equally = weights == 0;
    weights = equally ? count : weights;
    for (size_t i = first; i < end && weights > 0; i++) {
        struct item *item = &rubric->items[i];
        if (!json_object_get(fixed, item->name)) {
            uint64_t weight = equally ? 1 : hundredths(item->points);
            uint64_t share = left * weight / weights;
            item->points = (double)share / 100;
            left -= share;
            weights -= weight;
        }
    }
}

bool rubric_add_file(struct rubric *rubric, const char *path)
{
    json_t *top = rubric_load(path, "a rubric",
                              "a JSON object with a list of \"parts\" (see "
                              "'raftlab help rubric')",
                              rubric->error, sizeof(rubric->error));
    bool added = top && rubric_add_json(rubric, path, NULL, top);
    json_decref(top);
    return added;
}

static bool is_of_lab(const struct test_file *file, const char *lab)
{
    const char *name = text_base_name(file->path);
    return strcspn(name, ".") == strlen(lab) && text_begins_with(name, lab);
}

const char *rubric_text_of_lab(const char *lab)
{
    const struct test_file *file = rubric_files;
    while (file->path && !is_of_lab(file, lab)) {
        file++;
    }
    return file->text ? file->text : shipped_file(lab, "rubric.json");
}

/* The name of a lab's rubric, which built-in labs may share. */
static const char *file_of(const char *lab)
{
    return lab_built_in(lab) ? member_text(lab_built_in(lab), "rubric") : lab;
}

/* The lab that owns this part of a file, and all rows that need it. */
static const char *owner_of(const char *file, const char *part)
{
    for (size_t i = 0; shipped_lab_at(i); i++) {
        const char *lab = member_text(shipped_lab_at(i), "name");
        if (strcmp(file_of(lab), file) == 0 &&
            description_has(shipped_lab_at(i), "parts", part)) {
            return lab;
        }
    }
    return file;
}

static void keep_rows_of(const char *lab, const char *file, json_t *part)
{
    json_t *rows = json_object_get(part, "tests");
    for (size_t i = json_array_size(rows); i-- > 0;) {
        const char *needs = member_text(json_array_get(rows, i), "needs");
        needs = needs[0] ? needs : member_text(part, "needs");
        needs = needs[0] ? needs : member_text(part, "name");
        if (strcmp(owner_of(file, needs), lab) != 0) {
            json_array_remove(rows, i);
        }
    }
}

json_t *rubric_file_of_lab(const char *lab)
{
    const char *file = file_of(lab);
    const char *text = rubric_text_of_lab(file);
    char error[256];
    json_t *top = text ? rubric_parse(file, text, error, sizeof(error)) : NULL;
    json_t *parts = json_object_get(top, "parts");
    for (size_t i = json_array_size(parts); i-- > 0;) {
        keep_rows_of(lab, file, json_array_get(parts, i));
        if (!member_at(json_array_get(parts, i), "tests", 0)) {
            json_array_remove(parts, i);
        }
    }
    if (json_array_size(parts) == 0) {
        json_decref(top);
        return NULL;
    }
    return top;
}

char *rubric_lab_names(void)
{
    char *labs = text_of("%s", "");
    for (size_t i = 0; shipped_lab_at(i); i++) {
        const char *lab = member_text(shipped_lab_at(i), "name");
        if (rubric_text_of_lab(file_of(lab))) { /* a handout has only some */
            text_add(&labs, " %s", lab);
        }
    }
    return labs;
}

/* Keep that part, and the items that need it. */
static void keep_part(struct rubric *rubric, const char *part)
{
    size_t kept = 0;
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (strcmp(item->needs ? item->needs : item->part, part) == 0) {
            rubric->items[kept++] = *item;
        }
    }
    rubric->count = kept;
}

/* The warm-up has the functions of a Raft, so it counts only by name. */
static bool add_all_labs(struct rubric *rubric)
{
    bool added = true;
    for (const struct test_file *file = rubric_files; file->path; file++) {
        if (added && !is_of_lab(file, "0-warmup")) {
            added = rubric_add_text(rubric, file->path, file->text, true);
        }
    }
    rubric->title = "raftlab";
    return added;
}

bool rubric_add_lab(struct rubric *rubric, const char *lab)
{
    if (!lab) {
        return add_all_labs(rubric);
    }
    const char *file = file_of(lab), *text = rubric_text_of_lab(file);
    if (!text) {
        char *labs = rubric_lab_names();
        snprintf(rubric->error, sizeof(rubric->error),
                 "there is no lab '%s'; labs:%s" RUBRIC_OWN_LAB_HINT, lab,
                 labs);
        free(labs);
        return false;
    }
    rubric->lab = lab;
    bool added = rubric_add_text(rubric, file, text, true);
    if (strcmp(file, lab) != 0) {
        LAB_ASSERT(!member_at(shipped_lab(lab), "parts", 1));
        rubric->title = description_word(shipped_lab(lab), "parts", 0);
        keep_part(rubric, rubric->title);
    }
    return added;
}

void rubric_note_row(json_t **notes, const char *item, const char *file,
                     const char *path)
{
    char *row = text_of("%s: %s", file, path);
    if (!*notes) {
        *notes = json_object();
    }
    member_set_text(*notes, item, row);
    free(row);
}

void rubric_free(struct rubric *rubric)
{
    free(rubric->items);
    json_decref(rubric->built_in_rows);
    json_decref(rubric->documents);
    json_decref(rubric->named);
    json_decref(rubric->without_points);
    json_decref(rubric->passed_over);
    *rubric = (struct rubric){.count = 0};
}

bool rubric_row_is_built_in(const struct rubric *rubric, const json_t *row)
{
    bool is = false;
    for (size_t i = 0; i < json_array_size(rubric->built_in_rows); i++) {
        is |= json_array_get(rubric->built_in_rows, i) == row;
    }
    return is;
}

bool rubric_selects(const struct rubric *rubric, bool built_in,
                    const char *word, const struct lab_test *exact,
                    const struct lab_test *test)
{
    const char *lab = test->own ? test->own->lab : NULL;
    if (lab && rubric->lab && strcmp(lab, rubric->lab) != 0) {
        return false;
    }
    if (built_in && test->own && !lab &&
        (!lab_part_is_shared(test->part) || (exact && test->hides))) {
        return false;
    }
    if (exact || strchr(test->name, '/')) { /* a scenario of an earlier row */
        return test == exact;
    }
    return fnmatch(word, test->name, 0) == 0 || year_selects(word, test) ||
           (strcasecmp(word, lab_part_name(test->part)) == 0 &&
            (test->own || built_in || !lab_part_is_own(word, rubric->lab)));
}

const struct item *rubric_find(const struct rubric *rubric,
                               const struct lab_test *test)
{
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (item->kind <= ITEM_SCENARIO && item->tests[0] == test) {
            return item;
        }
    }
    return NULL;
}

static bool has_points(const struct lab_test *test)
{
    return test->points > 0 || test->own;
}

bool rubric_passes_over(const struct rubric *rubric, bool built_in,
                        const char *word, const struct lab_test *test)
{
    if (has_points(test) || rubric_find(rubric, test)) {
        return false;
    }

    size_t count;
    const struct lab_test *const *tests = lab_tests(&count);
    const struct lab_test *exact = lab_test_find(word);
    for (size_t i = 0; i < count; i++) {
        if (has_points(tests[i]) &&
            rubric_selects(rubric, built_in, word, exact, tests[i])) {
            return true;
        }
    }
    return false;
}

void rubric_cover_hidden_tests(struct rubric *rubric)
{
    for (size_t i = 0; i < rubric->count; i++) {
        struct item *item = &rubric->items[i];
        for (size_t k = 0; item_is_open(item) && k < item->test_count; k++) {
            const struct item *own = rubric_find(rubric, item->tests[k]);
            if (own && own->visibility != VISIBLE) {
                item->feedback = FEEDBACK_RULE;
            }
        }
    }
}

void rubric_note_naming(struct rubric *rubric, const struct item *item,
                        const struct lab_test *test, bool exactly)
{
    rubric->named = rubric->named ? rubric->named : json_object();
    json_t *earlier = json_object_get(rubric->named, test->name);
    if (!earlier || (item->kind == ITEM_TEST && !rubric_find(rubric, test))) {
        json_object_set_new_nocheck(
            rubric->named, test->name,
            json_integer(exactly ? NAMED_EXACTLY : NAMED_IN_GROUP));
    } else if (item->kind == ITEM_TEST && item->visibility != VISIBLE &&
               json_integer_value(earlier) == NAMED_IN_GROUP) {
        json_integer_set(earlier, NAMED_TO_HIDE);
    }
}

bool rubric_has_private_secret(const struct rubric *rubric)
{
    return rubric->secret &&
           strcmp(rubric->secret, "raftlab new --course writes a random one") !=
               0 &&
           strcmp(rubric->secret,
                  "replace this with the output of: openssl rand -hex 16") != 0;
}

const struct item *rubric_item_named(const struct rubric *rubric,
                                     const char *name)
{
    for (size_t i = 0; i < rubric->count; i++) {
        if (strcmp(rubric->items[i].name, name) == 0) {
            return &rubric->items[i];
        }
    }
    return NULL;
}

uint64_t rubric_seed_of(const char *text)
{
    enum { DIGITS = 13 }; /* 52 bits */
    struct digest digest = digest_of(bytes_of_text(text));
    digest.hex[DIGITS] = '\0';
    return strtoull(digest.hex, NULL, 16);
}

uint64_t rubric_first_seed(const struct rubric *rubric, const struct item *item)
{
    if (rubric->first_seeds) {
        return rubric->first_seeds[item_is_open(item)];
    }
    if (!rubric->secret) {
        return rubric->seed;
    }

    char *text = text_of("%d %" PRIu64 " %s", item_is_open(item), rubric->seed,
                         rubric->secret);
    uint64_t seed = rubric_seed_of(text);
    free(text);
    return seed;
}

char *scenario_text_of(const struct lab_test *test)
{
    return test->scenario ? scenario_text(test->scenario) : NULL;
}

/* Settings that are newer than 0.8 enter a hash by name, and only if they are
 * set, so that older rubrics keep their hashes. */
static void add_newer_settings(json_t *essence, const struct rubric *rubric,
                               const struct item *item, unsigned left_out)
{
    for (const struct setting *at = rubric_settings; at->name; at++) {
        json_t *value = setting_value(at, setting_field(at, rubric, item));
        if (!(at->traits & (HASHED_IN_PLACE | left_out)) &&
            !setting_is_default(at, value, item->kind)) {
            json_array_append_new(essence, json_pack("{s:O}", at->name, value));
        }
        json_decref(value);
    }
}

/* Stored reports and batches hold hashes of this list, so its form is fixed. */
static json_t *item_essence(const struct rubric *rubric,
                            const struct item *item)
{
    json_t *essence = json_pack(
        "[i, s, s, s, s?, I, s?, f, I, I, f, i, i, I, f]", (int)item->kind,
        item->name, item->label, item->part, item->needs,
        (json_int_t)item->states, item->steps, item->points,
        (json_int_t)rubric_first_seed(rubric, item), (json_int_t)item->seeds,
        item->required, (int)item->visibility, (int)item->feedback,
        (json_int_t)item->deadline, item->late_penalty);
    for (size_t i = 0; i < item->test_count; i++) {
        char *scenario = scenario_text_of(item->tests[i]);
        json_array_append_new(
            essence, json_string(scenario ? scenario : item->tests[i]->name));
        free(scenario);
    }
    /* Only where they are set, so that older rubrics keep their hashes. */
    if (item->gate || item->only_races ||
        item->state_warns == (item->kind == ITEM_SCENARIO)) {
        json_array_append_new(essence,
                              json_pack("[b, b, b]", item->gate,
                                        item->only_races, item->state_warns));
    }
    if (rubric->accepted_traits != 0) {
        json_array_append_new(essence, json_integer(rubric->accepted_traits));
    }
    return essence;
}

json_t *item_run_essence(const struct rubric *rubric, const struct item *item)
{
    struct item bare = *item;
    bare.label[0] = '\0';
    bare.part = "";
    for (const struct setting *at = rubric_settings; at->name; at++) {
        if ((at->traits & KEEPS_RUNS) && !at->of_rubric) {
            memset(setting_field(at, NULL, &bare), 0, at->size);
        }
    }

    json_t *essence = item_essence(rubric, &bare);
    add_newer_settings(essence, rubric, item, KEEPS_RUNS);
    return essence;
}

json_t *rubric_essence(const struct rubric *rubric)
{
    json_t *essence = json_pack("[s, O?, I]", rubric->title, rubric->files,
                                (json_int_t)rubric->stopped_tests);
    for (size_t i = 0; i < rubric->count; i++) {
        json_t *of_item = item_essence(rubric, &rubric->items[i]);
        add_newer_settings(of_item, rubric, &rubric->items[i], 0);
        json_array_append_new(essence, of_item);
    }
    if (rubric->safety_cap < 1 || !rubric->reference_raft) {
        json_array_append_new(essence, json_pack("[f, b]", rubric->safety_cap,
                                                 rubric->reference_raft));
    }
    if (rubric->late_days > 0 || rubric->grace_minutes > 0) {
        json_array_append_new(essence,
                              json_pack("[I, I]", (json_int_t)rubric->late_days,
                                        (json_int_t)rubric->grace_minutes));
    }
    if (rubric->count > 0 && rubric->items[0].budget_s > 0) {
        json_array_append_new(
            essence, json_integer((json_int_t)rubric_budget_s(rubric)));
    }
    uint64_t excused =
        rubric->count > 0 ? rubric->items[0].excused_tests : EXCUSE_ALL;
    if (rubric->cap_crashes || rubric->cap_unfinished ||
        excused != EXCUSE_ALL) {
        json_array_append_new(
            essence,
            json_pack("[b, b, I]", rubric->cap_crashes, rubric->cap_unfinished,
                      excused == EXCUSE_ALL ? -1 : (json_int_t)excused));
    }
    return essence;
}

/* The default must not cut short a rubric that was written without a budget:
 * the most expensive run of a correct solution takes a few seconds. */
uint64_t rubric_budget_s(const struct rubric *rubric)
{
    enum { BASE_S = 600, RUN_S = 5, STATES_PER_S = 100 };
    uint64_t sum = 0;
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (i == 0 || item->file != item[-1].file) {
            sum += item->budget_s ? item->budget_s : BASE_S;
        }
        if (!item->budget_s) {
            sum += item->kind == ITEM_SEARCH ? item->states / STATES_PER_S
                                             : item_runs(item) * RUN_S;
        }
    }
    return sum;
}

time_t rubric_last_deadline(const struct rubric *rubric)
{
    time_t last = 0;
    for (size_t i = 0; i < rubric->count; i++) {
        last =
            rubric->items[i].deadline > last ? rubric->items[i].deadline : last;
    }
    return last;
}

void item_make_prerequisite(struct item *item)
{
    item->prerequisite = true;
    item->points = 0;
    item->deadline = 0;
}

unsigned item_roles(const struct item *item)
{
    unsigned roles = 0;
    for (size_t i = 0; i < item->test_count; i++) {
        roles |= lab_test_roles(item->tests[i]);
    }
    if (item->kind == ITEM_SEARCH) {
        char error[KINDS_ERROR_BYTES];
        unsigned kinds = 0;
        bool clerks = item->steps && kinds_read(item->steps, &kinds, error) &&
                      (kinds & (1U << DO_APPEND | 1U << DO_GET)) != 0;
        roles = clerks ? ROLE_KV : ROLE_RAFT;
    }
    return roles;
}

bool item_runs_on_raft(const struct item *item)
{
    for (unsigned left = item_roles(item) & SERVICE_ROLES; left;
         left &= left - 1) {
        if (role_has_raft(left & -left)) {
            return true;
        }
    }
    return false;
}

uint64_t item_runs(const struct item *item)
{
    return item->kind == ITEM_SEARCH ? 1 : item->seeds * item->test_count;
}

uint64_t item_quota(const struct item *item, uint64_t runs)
{
    /* In binary, 0.55 times 100 is a little more than 55. */
    return (uint64_t)ceil(item->required * (double)runs - 1e-9);
}
