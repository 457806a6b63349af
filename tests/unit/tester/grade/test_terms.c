/* test_terms.c - how a command line changes the terms of a grade.
 * Layer: tests. The notation is that of grade_tables.h. */
#include "tests/support/suites.h"

#include <errno.h>
#include <string.h>
#include <sys/resource.h>

#include "tester/cluster/harness/impl.h"
#include "tester/grade/terms.h"
#include "tester/run/cage/survey.h"
#include "tester/run/rubric/course.h"
#include "tester/util/files.h"
#include "tester/util/text.h"
#include "tests/support/grade_tables.h"

enum { NAMES_MAX = 2 };

struct example {
    const char *name;
    const char *terms; /* the members of summary_of(); NULL: they are refused */
    const char *names[NAMES_MAX];
    struct options options;
};

static json_t *summary_of(const struct terms *terms)
{
    json_t *items = json_array(), *work = json_array(), *raced = json_array();
    for (size_t i = 0; i < terms->rubric.count; i++) {
        const struct item *item = &terms->rubric.items[i];
        uint64_t own = item->kind == ITEM_SEARCH ? item->states : item->seeds;
        json_array_append_new(items, json_string(item->name));
        json_array_append_new(work, json_integer((json_int_t)own));
        for (size_t k = 0; item->kind == ITEM_RACES && k < item->test_count;
             k++) {
            json_array_append_new(raced, json_string(item->tests[k]->name));
        }
    }

    json_t *summary = json_pack(
        "{s:o, s:o, s:o, s:I, s:f, s:b, s:b, s:s}", "items", items, "work",
        work, "raced", raced, "seed", (json_int_t)terms->rubric.seed,
        "budget_s", terms_budget_s(terms), "by_roles", terms->by_roles, "warns",
        example_has_printed(), "title",
        terms->rubric.title ? terms->rubric.title : "");
    terms_stamp(terms, summary);
    terms_seal(terms, summary);
    ck_assert(member_is(summary, "rubric_hash", terms->hash.hex));
    ck_assert(member_is(summary, "build", terms->build));
    return summary;
}

/* NULL: the terms are refused. */
static json_t *open_summary(struct options options)
{
    struct terms terms;
    options.weak_cage = true;    /* so that any machine will do */
    options.grade.expand = true; /* without warnings about the rubric */
    example_has_printed();

    json_t *summary = terms_open(&terms, &options) ? summary_of(&terms) : NULL;
    ck_assert_msg(summary || example_has_printed(),
                  "a refusal gives no reason");
    terms_close(&terms);
    return summary;
}

/* Without parts, the options name no rubric's file. */
static void check(const char *parts, const struct example *examples,
                  size_t count)
{
    if (parts) {
        example_write("rubric.json",
                      example_document("'budget_s': 100", parts));
    }

    for (const struct example *at = examples; at < examples + count; at++) {
        char *names[NAMES_MAX] = {example_text(at->names[0]),
                                  example_text(at->names[1])};
        struct options options = at->options;
        options.grade.rubric = parts ? "rubric.json" : NULL;
        options.names = (const char *const *)names;
        options.name_count = (at->names[0] != NULL) + (at->names[1] != NULL);

        json_t *summary = open_summary(options);
        ck_assert_msg(!summary == !at->terms, "%s: wrongly %s", at->name,
                      summary ? "accepted" : "refused");
        if (summary) {
            example_expect(at->name, summary, at->terms);
        }

        json_decref(summary);
        free(names[0]);
        free(names[1]);
    }
}

START_TEST(names_select_items_and_what_needs_them)
{
    static const struct example examples[] = {
        {"none",
         .terms = "'items': ['$a', '$b', '$d', '$c', 'races'], 'warns': false,"
                  "'raced': ['$a', '$d', '$e'], 'by_roles': false"},
        {"a test", "'items': ['$b'], 'warns': false", .names = {"$b"}},
        {"a whole part",
         "'items': ['$a', '$b', '$c', 'races'], 'raced': ['$a', '$e']",
         .names = {"A"}},
        {"all tests of a part", "'items': ['$a', '$b', '$c', 'races']",
         .names = {"$a", "$b"}},
        {"a pattern", "'items': ['$d']", .names = {"TestBasicA*"}},
        {"a test with some of what it needs",
         "'items': ['$a', '$c'], 'warns': false", .names = {"$a", "$c"}},
        {"with nothing of it", "'items': ['$d'], 'warns': true",
         .names = {"$d", "$c"}},
        {"with nothing else", "'items': ['$c'], 'warns': true",
         .names = {"$c"}},
        {"an item that is no test", "'items': ['races']", .names = {"races"}},
        {"classic", "'items': ['$a', '$b', '$d']", .options.classic = true},
        {"nothing is left", NULL, {"$c"}, .options.classic = true},
        {"a test without points", NULL, .names = {"$a", "$e"}},
        {"an unknown name", NULL, .names = {"$a", "TestNone"}},
    };
    check("'A': ['$a', '$b'], 'B': ['$d'], 'C': [{'test': '$c', 'needs': 'A'},"
          "{'races': ['$a', '$d', '$e'], 'needs': 'A', 'name': 'races'}]",
          examples, ROWS(examples));

    static const struct example unnarrowed[] = {
        {"a check for races keeps its tests if none is chosen",
         "'raced': ['$a', '$b']", .names = {"R"}},
    };
    check("'A': ['$a', '$b'], 'R': [{'races': ['$a', '$b']}]", unnarrowed,
          ROWS(unnarrowed));
}
END_TEST

START_TEST(options_change_the_work_and_the_budget_with_it)
{
    static const struct example examples[] = {
        {"none",
         "'work': [4, 2, 2, 100], 'seed': 1, 'budget_s': 100, 'judged': true",
         .options = {.seed = 9, .seeds = 9, .search.states = 9}},
        {"--seed", "'seed': 9", .options = {.seed_given = true, .seed = 9}},
        {"--seeds lowers every number",
         "'work': [1, 1, 1, 100], 'budget_s': 100",
         .options = {.seeds_given = true, .seeds = 1}},
        {"but raises only defaults", "'work': [6, 2, 6, 100], 'budget_s': 300",
         .options = {.seeds_given = true, .seeds = 6}},
        {"--search", "'work': [4, 2, 2, 250], 'budget_s': 250",
         .options.search = {.states_given = true, .states = 250}},
        {"--verify", "'budget_s': 400", .options.verify = true},
        {"--race", "'budget_s': 5000", .options.settings.race = true},
        {"every access", "'budget_s': 5000",
         .options.settings.every_access = true},
        {"--no-judge", "'judged': false", .options.unjudged = true},
    };
    check("'A': ['$a', {'test': '$b', 'seeds': 2}, {'test': '$c', 'seeds': 2,"
          "'seeds_are_default': true}, {'search': 100}]",
          examples, ROWS(examples));
}
END_TEST

/* A regrade reuses the runs of an item whose hash is the same. */
START_TEST(only_options_that_decide_runs_change_their_hash)
{
    static const struct {
        bool changes_terms, changes_runs;
        struct options options;
    } examples[] = {
        {false, false, {.parallel = 2, .verbose = true}},
        {true, false, {.search = {.states_given = true, .states = 250}}},
        {true, true, {.seed_given = true, .seed = 9}},
        {true, true, {.seeds_given = true, .seeds = 9}},
        {true, true, {.mixed = true}},
        {true, true, {.verify = true}},
        {true, true, {.settings.time_limit_s = 9}},
        {true, true, {.settings.race = true}},
        {true, true, {.settings.every_access = true}},
    };
    struct terms plain, other;
    struct options options = {.grade.rubric = "rubric.json", .weak_cage = true};
    example_write("rubric.json",
                  example_document(NULL, "'A': ['$a', {'search': 100}]"));
    ck_assert(terms_open(&plain, &options));

    for (size_t i = 0; i < ROWS(examples); i++) {
        options = examples[i].options;
        options.grade.rubric = "rubric.json";
        options.weak_cage = true;
        ck_assert(terms_open(&other, &options));

        bool terms = strcmp(plain.hash.hex, other.hash.hex) != 0;
        bool runs = strcmp(plain.runs_hashes->hex, other.runs_hashes->hex) != 0;
        ck_assert_msg(terms == examples[i].changes_terms, "row %zu", i);
        ck_assert_msg(runs == examples[i].changes_runs, "row %zu", i);
        ck_assert_str_eq(plain.build, other.build);
        terms_close(&other);
    }
    ck_assert_str_ne(plain.build, "");
    terms_close(&plain);
}
END_TEST

/* Do the terms have a test of the key/value service? */
static bool has_service(const struct terms *terms)
{
    return rubric_item_named(&terms->rubric, "TestOnePartition3A") != NULL;
}

START_TEST(without_a_lab_only_a_plugin_chooses_its_own)
{
    static const struct example examples[] = {
        {"the reference", .terms = "'title': 'Raft', 'by_roles': false"},
        {"sources", "'title': 'Raft', 'by_roles': false",
         .options.impl = "kv.c"},
        {"a named lab", "'by_roles': false",
         .options = {.impl = "kv.so", .grade.lab = "raft"}},
        {"a test of any lab",
         "'items': ['$k'], 'by_roles': false",
         {"$k"},
         .options.impl = "kv.so"},
        {"tests of two labs", "'items': ['$a', '$k']", .names = {"$a", "$k"}},
    };
    check(NULL, examples, ROWS(examples));

    static const unsigned roles[] = {ROLE_RAFT, ROLE_KV};
    for (size_t i = 0; i < ROWS(roles); i++) {
        struct terms terms;
        ck_assert(terms_open(
            &terms, &(struct options){.impl = "a.so", .weak_cage = true}));
        struct digest of_all = terms.hash;
        ck_assert(terms_fit(&terms, roles[i]));

        ck_assert(has_service(&terms) == (roles[i] == ROLE_KV));
        ck_assert_str_ne(terms.hash.hex, of_all.hex);
        ck_assert(roles[i] == ROLE_KV ||
                  rubric_item_named(&terms.rubric, "search"));
        for (size_t k = 0; k < terms.rubric.count; k++) {
            const struct item *item = &terms.rubric.items[k];
            ck_assert(item->test_count == 0 || !item->tests[0]->voters);
        }
        terms_close(&terms);
    }
}
END_TEST

/* Otherwise a Raft would have full marks for a lab of which it lacks half. */
START_TEST(a_named_lab_keeps_the_tests_that_a_plugin_lacks)
{
    struct terms terms;
    example_write("rubric.json", example_document(NULL, "'A': ['$a', '$k']"));
    ck_assert(
        terms_open(&terms, &(struct options){.impl = "a.so",
                                             .weak_cage = true,
                                             .grade.rubric = "rubric.json"}));
    ck_assert(terms_fit(&terms, ROLE_RAFT) && has_service(&terms));
    terms_close(&terms);
}
END_TEST

START_TEST(a_part_of_several_labs_means_the_first_that_has_all_names)
{
    static const char *const names[][NAMES_MAX] = {
        {"2A", "strict"},
        {"strict", "TestOnePartition3A"},
        {"strict", "strict"}};
    for (size_t i = 0; i < ROWS(names); i++) {
        struct terms terms;
        ck_assert(terms_open(&terms, &(struct options){.names = names[i],
                                                       .name_count = 2,
                                                       .weak_cage = true}));
        const struct item *items = terms.rubric.items;
        ck_assert(has_service(&terms) == (i == 1));
        ck_assert_uint_eq(items[0].file, items[terms.rubric.count - 1].file);
        terms_close(&terms);
    }
}
END_TEST

#define PUBLIC                                                                 \
    "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

static const char secret[SEAL_SECRET_MIN] = "a secret";

static void write_key(const char *path, size_t size)
{
    ck_assert(file_write(".", path, bytes_of(secret, size)));
}

START_TEST(only_a_judged_grade_is_sealed_and_only_with_a_good_key)
{
    static const struct example examples[] = {
        {"no key", .terms = "'seal': null"},
        {"a key", "'seal': {}", .options.grade.key = "key"},
        {"a short one", NULL, .options.grade.key = "short"},
        {"a missing one", NULL, .options.grade.key = "none"},
        {"--no-judge", NULL, .options = {.unjudged = true, .grade.key = "key"}},
        {"a public key", "'seal': null", .options.grade.public_key = PUBLIC},
        {"a damaged one", NULL, .options.grade.public_key = "0123"},
        {"both", NULL, .options.grade = {.key = "key", .public_key = PUBLIC}},
    };
    write_key("key", SEAL_SECRET_MIN);
    write_key("short", SEAL_SECRET_MIN - 1);
    check("'A': ['$a']", examples, ROWS(examples));

    static const struct example of_course[] = {
        {"a course's key", "'seal': {}", .options.grade.course = "."},
        {"--seal comes first", NULL,
         .options.grade = {.course = ".", .key = "short"}},
        {"so does a public key", "'seal': null",
         .options.grade = {.course = ".", .public_key = PUBLIC}},
        {"a preview", "'seal': null",
         .options = {.unjudged = true, .grade.course = "."}},
    };
    write_key(COURSE_KEY_FILE, SEAL_SECRET_MIN);
    example_write(COURSE_FILE, example_json("'format': '" COURSE_FORMAT
                                            "', 'labs': {'raft': {}}"));
    check(NULL, of_course, ROWS(of_course));
}
END_TEST

START_TEST(a_seal_is_made_with_the_key_in_the_file)
{
    write_key("key", SEAL_SECRET_MIN);
    json_t *summary = open_summary((struct options){.grade.key = "key"});

    struct seal_key key = seal_key_of(bytes_of(secret, sizeof(secret)));
    ck_assert_pstr_eq(seal_flaw(summary, &key), NULL);
    json_decref(summary);
}
END_TEST

static bool machine_suffices(bool weak_cage)
{
    struct terms terms;
    bool does = terms_open(&terms, &(struct options){.weak_cage = weak_cage});
    terms_close(&terms);
    return does;
}

START_TEST(workers_are_promised_every_part_of_the_cage_that_stands)
{
    unsetenv(CAGE_PROMISE);
    ck_assert(machine_suffices(true));

    ck_assert_ptr_nonnull(getenv(CAGE_PROMISE));
    for (enum cage_part_id id = 0; id < CAGE_PARTS; id++) {
        bool is_promised = cage_is_promised(id);
        ck_assert_msg(is_promised == cage_has(id), "part %d", (int)id);
    }
}
END_TEST

START_TEST(a_machine_without_seccomp_grades_only_in_the_weak_cage)
{
    ck_assert(machine_suffices(false) == cage_has(CAGE_SECCOMP));

    cage_refusals.error[CAGE_SECCOMP] = EPERM;
    ck_assert(!machine_suffices(false));
    ck_assert(machine_suffices(true));
}
END_TEST

START_TEST(a_shell_with_narrow_limits_does_not_grade)
{
    enum { FEW_FILES = 24 };
    ck_assert_int_eq(
        setrlimit(RLIMIT_NOFILE, &(struct rlimit){FEW_FILES, FEW_FILES}), 0);
    ck_assert(!machine_suffices(true));
    ck_assert(example_has_printed());
}
END_TEST

SUITE(tester_terms)
{
    Suite *suite = suite_create("tester_terms");
    TCase *tc = tcase_create("terms");
    tcase_add_checked_fixture(tc, example_enter_folder, example_leave_folder);
    tcase_add_test(tc, names_select_items_and_what_needs_them);
    tcase_add_test(tc, options_change_the_work_and_the_budget_with_it);
    tcase_add_test(tc, only_options_that_decide_runs_change_their_hash);
    tcase_add_test(tc, without_a_lab_only_a_plugin_chooses_its_own);
    tcase_add_test(tc, a_named_lab_keeps_the_tests_that_a_plugin_lacks);
    tcase_add_test(tc,
                   a_part_of_several_labs_means_the_first_that_has_all_names);
    tcase_add_test(tc, only_a_judged_grade_is_sealed_and_only_with_a_good_key);
    tcase_add_test(tc, workers_are_promised_every_part_of_the_cage_that_stands);
    tcase_add_test(tc, a_machine_without_seccomp_grades_only_in_the_weak_cage);
    tcase_add_test(tc, a_shell_with_narrow_limits_does_not_grade);
    tcase_add_test(tc, a_seal_is_made_with_the_key_in_the_file);
    suite_add_tcase(suite, tc);
    return suite;
}
