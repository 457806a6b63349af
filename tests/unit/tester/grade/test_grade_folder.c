/* test_grade_folder.c - a grade touches no file in --out that is the user's.
 * Layer: tests. The workers are those of scripted_workers.h. */
#include "tests/support/suites.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/random.h"
#include "tester/grade/grade_folder.h"
#include "tester/grade/grading.h"
#include "tester/util/files.h"
#include "tester/util/text.h"
#include "tests/support/grade_tables.h"
#include "tests/support/scripted_workers.h"
#include "tests/support/seeds.h"

static const struct {
    const char *name;
    bool is_needed; /* a grade may write it */
} places[] = {
    {GRADE_REPORT, true},
    {GRADE_GRADESCOPE, true},
    {GRADE_CLASSROOM, true},
    {GRADE_FEEDBACK, true},
    {GRADE_JUNIT, true},
    {GRADE_TAP, true},
    {GRADE_FEEDBACK_JSON, true},
    {"case-TestInitialElection2A.tar", true},
    {"student/case-TestInitialElection2A.html", true},
    {"case-study.html", false},
    {"case-files.tar", false},
    {"student/case-study.html", false},
    {"student/case-files.tar", false},
    {"student/raft.c", false},
};

/* What people and other programs put into files with such names. */
static const char *const contents[] = {
    "Style: 8 of 10 points\nGood work.\n",
    "{\"score\": 9, \"output\": \"by hand\", \"extra_data\": {}}",
    "{\"command\": \"test\", \"program\": \"raftlab 0.9\"}",
    "<?xml version=\"1.0\"?>\n<testsuites><testsuite/></testsuites>\n",
    "TAP version 13\n1..1\nok 1 - my own test\n",
    "<!doctype html>\n<title>A case study of raftlab</title>\n",
    "[1, 2",
};

/* Grades that finish, that cannot begin, and that the machine cuts short. */
static const char *const scripts[] = {NULL, "'loads': false",
                                      "'dies at': '$b'"};

/* As cmd_grade.c does. False: the folder was refused. */
static bool grade_into(const char *out, const char *script)
{
    struct terms terms = workers_terms(NULL, "'A': ['$a', '$b']");
    terms.options.grade.out = out;
    workers_follow(script);

    bool is_usable = grade_folder_is_usable(out, &terms.rubric);
    if (is_usable) {
        json_decref(grading_run(&terms, NULL, NULL));
    }
    terms_close(&terms);
    return is_usable;
}

static void expect_content(const char *out, const char *name, const char *text)
{
    struct bytes found;
    char *path = text_of("%s/%s", out, name);
    ck_assert_msg(file_read(path, SIZE_MAX, &found), "%s is gone", path);
    ck_assert_msg(found.size == strlen(text) &&
                      memcmp(found.data, text, found.size) == 0,
                  "%s has changed", path);
    bytes_free(&found);
    free(path);
}

START_TEST(the_files_of_the_user_survive_every_grade)
{
    for (uint64_t seed = 0; seed < test_seeds(300); seed++) {
        uint64_t key = random_key(seed, 0), draws = 0;
#define BELOW(bound) random_below(random_at(key, draws++), bound)
        char *out = text_of("out%d", (int)seed);
        if (BELOW(2)) {
            ck_assert(grade_into(out, scripts[BELOW(ROWS(scripts))]));
        }

        const char *own[ROWS(places)] = {NULL};
        bool is_in_the_way = false;
        for (uint64_t left = BELOW(3); left > 0; left--) {
            size_t i = BELOW(ROWS(places));
            own[i] = contents[BELOW(ROWS(contents))];
            is_in_the_way |= places[i].is_needed;
            ck_assert(file_write(out, places[i].name, bytes_of_text(own[i])));
        }

        bool has_graded = grade_into(out, scripts[BELOW(ROWS(scripts))]);
#undef BELOW
        ck_assert_msg(has_graded != is_in_the_way, "seed %d", (int)seed);
        for (size_t i = 0; i < ROWS(places); i++) {
            if (own[i]) {
                expect_content(out, places[i].name, own[i]);
            }
        }
        free(out);
    }
}
END_TEST

START_TEST(a_link_or_a_file_in_place_of_a_folder_is_in_the_way)
{
    ck_assert(grade_into("first", NULL));
    ck_assert_int_eq(mkdir("linked", 0700), 0);
    ck_assert_int_eq(symlink("../first/report.json", "linked/report.json"), 0);
    ck_assert(!grade_into("linked", NULL));

    ck_assert(file_write("flat", "student", bytes_of_text("Ada\n")));
    ck_assert(!grade_into("flat", NULL));
}
END_TEST

SUITE(tester_grade_folder)
{
    Suite *suite = suite_create("tester_grade_folder");
    TCase *tc = tcase_create("grade_folder");
    tcase_add_checked_fixture(tc, example_enter_folder, example_leave_folder);
    tcase_add_test(tc, the_files_of_the_user_survive_every_grade);
    tcase_add_test(tc, a_link_or_a_file_in_place_of_a_folder_is_in_the_way);
    suite_add_tcase(suite, tc);
    return suite;
}
