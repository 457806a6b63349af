/* test_kept_rubric.c - a rubric that a batch has kept gives the same terms.
 * Layer: tests. The rules are those of docs/deadlines.md, "Regrading", and the
 * notation is that of grade_tables.h. */
#include "tests/support/suites.h"

#include <string.h>

#include "tester/grade/kept_rubric.h"
#include "tester/grade/terms.h"
#include "tester/util/files.h"
#include "tester/util/text.h"
#include "tests/support/grade_tables.h"

#define SECRET "'secret': 'known to the staff alone'"
#define PARTS  "'A': ['$a'], 'B': [{'test': '$b', 'visibility': 'hidden'}]"
#define HASH "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

static struct digest kept_hash;
static char kept_path[128];

/* Keep the terms of a rubric, and a report, as a batch in `out` does. */
static void keep(const char *origin, const char *name)
{
    struct terms terms;
    ck_assert(terms_open(&terms, &(struct options){.grade.rubric = origin,
                                                   .names = &name,
                                                   .name_count = name != NULL,
                                                   .weak_cage = true}));
    kept_hash = terms.hash;
    snprintf(kept_path, sizeof(kept_path), "out/rubrics/%s.json",
             kept_hash.hex);

    json_t *expanded = rubric_expanded(&terms.rubric);
    json_object_del(expanded, "secret");
    example_write(kept_path, expanded);

    const struct item *last = &terms.rubric.items[terms.rubric.count - 1];
    example_write("out/reports/ada/report.json",
                  json_pack("{s:s, s:[{s:s, s:s}]}", "rubric_hash",
                            kept_hash.hex, "tests", "name", last->name, "label",
                            last->label));
    terms_close(&terms);
}

enum regrade { REFUSED, SAME_TERMS, OTHER_TERMS };

static enum regrade regrade(const char *path, struct options options)
{
    struct terms terms;
    options.grade.rubric = "origin.json";
    options.grade.kept_rubric = path;
    options.weak_cage = true;

    enum regrade result = REFUSED;
    if (terms_open(&terms, &options)) {
        /* A table of extensions may name a part that only the origin has. */
        ck_assert_uint_eq(json_array_size(terms.rubric.documents), 2);
        result = strcmp(terms.hash.hex, kept_hash.hex) == 0 ? SAME_TERMS
                                                            : OTHER_TERMS;
    }
    terms_close(&terms);
    return result;
}

START_TEST(it_gives_its_terms_or_is_refused)
{
    static const struct {
        const char *name, *top, *parts;
        enum regrade result, of_copy;
        struct options options;
    } examples[] = {
        {"nothing has changed", SECRET, PARTS, SAME_TERMS,
         .of_copy = SAME_TERMS},
        {"the origin has other tests and points", SECRET ", 'points': 2",
         "'A': ['$a', '$c']", SAME_TERMS, .of_copy = SAME_TERMS},
        {"another secret", "'secret': 'the other one has leaked'", PARTS,
         REFUSED, .of_copy = OTHER_TERMS},
        {"no secret", NULL, PARTS, REFUSED, .of_copy = OTHER_TERMS},
        {"another seed",
         SECRET,
         PARTS,
         REFUSED,
         OTHER_TERMS,
         {.seed_given = true, .seed = 2}},
        {"a damaged origin", SECRET ", 'seeds': 0", PARTS, REFUSED,
         .of_copy = REFUSED},
    };
    example_write("origin.json", example_document(SECRET, PARTS));
    keep("origin.json", NULL);
    example_write("out/rubrics/copy.json", file_json(kept_path));

    for (size_t i = 0; i < ROWS(examples); i++) {
        struct options options = examples[i].options;
        example_write("origin.json",
                      example_document(examples[i].top, examples[i].parts));
        ck_assert_msg(regrade(kept_path, options) == examples[i].result, "%s",
                      examples[i].name);
        ck_assert_msg(regrade("out/rubrics/copy.json", options) ==
                          examples[i].of_copy,
                      "a copy: %s", examples[i].name);
    }
}
END_TEST

START_TEST(a_copy_may_have_its_own_secret_but_must_be_a_rubric)
{
    example_write("origin.json", example_document(SECRET, PARTS));
    keep("origin.json", NULL);
    example_write("copy.json",
                  example_document("'secret': 'that of a new term'", PARTS));
    example_write("damaged.json", example_document("'seeds': 0", PARTS));

    ck_assert_int_eq(regrade("copy.json", (struct options){0}), OTHER_TERMS);
    ck_assert_int_eq(regrade("damaged.json", (struct options){0}), REFUSED);
    ck_assert_int_eq(regrade("none.json", (struct options){0}), REFUSED);
}
END_TEST

/* The label of a hidden test counts the items that were not graded, too. */
START_TEST(part_of_a_lab_keeps_its_labels_and_ignores_recalled_names)
{
    static const char *const names[] = {"A"};
    struct options options = {.names = names, .name_count = 1};
    example_write("origin.json", example_document(NULL, PARTS));
    keep("origin.json", "B");

    ck_assert_int_eq(regrade(kept_path, options), REFUSED);
    options.grade.names_recalled = true;
    ck_assert_int_eq(regrade(kept_path, options), SAME_TERMS);
}
END_TEST

static void write_scenario(const char *path, int servers)
{
    json_t *scenario =
        example_json("'format': 'raftlab-scenario/1', 'title': 'ours',"
                     "'steps': [{'do': 'elect', 'server': 0, 'with': [1]}]");
    member_set_number(scenario, "servers", servers);
    example_write(path, scenario);
}

START_TEST(a_scenario_is_sought_in_the_origin_only_if_it_has_moved)
{
    write_scenario("old/ours.json", 3);
    example_write(
        "origin.json",
        example_document(NULL, "'A': [{'scenario': 'old/ours.json'}]"));
    keep("origin.json", NULL);

    write_scenario("other/ours.json", 2);
    example_write(
        "origin.json",
        example_document(NULL, "'A': [{'scenario': 'other/ours.json'}]"));
    ck_assert_int_eq(regrade(kept_path, (struct options){0}), SAME_TERMS);

    ck_assert_int_eq(rename("old", "new"), 0);
    write_scenario("new/first.json", 2);
    example_write(
        "origin.json",
        example_document(NULL,
                         "'A': [{'search': 1}, {'scenario': 'new/first.json'},"
                         "{'scenario': 'new/ours.json'}]"));
    ck_assert_int_eq(regrade(kept_path, (struct options){0}), SAME_TERMS);
}
END_TEST

/* A student can choose the hash in a report. */
START_TEST(only_a_hash_names_a_kept_rubric)
{
    example_write("out/rubrics/copy.json", json_object());
    example_write("other/rubrics/copy.json", json_object());
    ck_assert_ptr_null(kept_rubric_path("out", "copy"));
    ck_assert_ptr_null(kept_rubric_path("out", HASH));

    example_write("out/rubrics/" HASH ".json", json_object());
    char *path = kept_rubric_path("out", HASH);
    ck_assert_str_eq(path, "out/rubrics/" HASH ".json");
    ck_assert(kept_rubric_is_named(path, HASH));
    ck_assert(!kept_rubric_is_named(HASH ".old.json", HASH));

    ck_assert(kept_rubric_is_in("other/../out", path));
    ck_assert(!kept_rubric_is_in("other", path));
    ck_assert(!kept_rubric_is_in("none", path));
    ck_assert(!kept_rubric_is_in("out", "none/copy.json"));
    free(path);
}
END_TEST

START_TEST(its_lab_is_the_only_one_with_its_title_and_first_part)
{
    static const struct {
        const char *labs, *title, *part, *lab;
    } examples[] = {
        {"'kvraft': {}, 'raft': {}", "Raft", "2B", "raft"},
        {"'raft': {}", "Raft", "ours", NULL},
        {"'raft': {'parts': {'ours': {}}}", "Raft", "ours", "raft"},
        {"'raft': {'title': 'Lab 2'}", "Raft", "2B", NULL},
        {"'raft': {'title': 'Lab 2'}", "Lab 2", "2B", "raft"},
        {"'raft': 'named.json'", "Named", "A", "raft"},
        {"'raft': 'named.json', 'kvraft': 'named.json'", "Named", "A", NULL},
        {"'raft': {}, 'own': {}", "Own", "A", "own"},
        {"'kvsrv1': {}, 'lock': {}",
         "Single key/value server with versions, and a lock", "lock", "lock"},
    };
    example_write("staff/named.json",
                  example_document("'title': 'Named'", PARTS));
    example_write("staff/labs/own/rubric.json",
                  example_document("'title': 'Own'", PARTS));
    example_write("staff/labs/own/lab.json", json_object());

    for (size_t i = 0; i < ROWS(examples); i++) {
        char folder[] = "staff";
        struct course course = {.folder = folder,
                                .labs = example_json(examples[i].labs)};
        json_t *kept = json_pack("{s:s, s:[{s:s}]}", "title", examples[i].title,
                                 "parts", "name", examples[i].part);
        ck_assert_pstr_eq(kept_rubric_lab(&course, kept), examples[i].lab);
        json_decref(kept);
        json_decref(course.labs);
    }
}
END_TEST

SUITE(tester_kept_rubric)
{
    Suite *suite = suite_create("tester_kept_rubric");
    TCase *tc = tcase_create("kept_rubric");
    tcase_add_checked_fixture(tc, example_enter_folder, example_leave_folder);
    tcase_add_test(tc, it_gives_its_terms_or_is_refused);
    tcase_add_test(tc, a_copy_may_have_its_own_secret_but_must_be_a_rubric);
    tcase_add_test(tc,
                   part_of_a_lab_keeps_its_labels_and_ignores_recalled_names);
    tcase_add_test(tc, a_scenario_is_sought_in_the_origin_only_if_it_has_moved);
    tcase_add_test(tc, only_a_hash_names_a_kept_rubric);
    tcase_add_test(tc, its_lab_is_the_only_one_with_its_title_and_first_part);
    suite_add_tcase(suite, tc);
    return suite;
}
