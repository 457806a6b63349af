/* fuzz_course.c - libFuzzer target: a course's file, and the rubrics it makes.
 * Layer: tests. What is refused has a message that names the file. What is
 * accepted has items, and each of them can still run. A few tests stand in for
 * the registry, which would link the whole tester. Built by make fuzz. */
#include <stdcountof.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/scenario/like/like.h"
#include "tester/labs/registry.h"
#include "tester/labs/scenarios.h"
#include "tester/labs/years.h"
#include "tester/run/rubric/course.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

const struct test_file rubric_files[] = {
    {"rubrics/raft.json",
     "{\"safety_cap\": 0.9, \"parts\": ["
     "{\"name\": \"2A\", \"tests\": [{\"test\": \"2A\", \"gate\": \"TestA\"}]},"
     "{\"name\": \"2B\", \"tests\": [{\"test\": \"2B\", \"total\": 4}]},"
     "{\"name\": \"races\", \"tests\": [{\"needs\": \"2A\", \"points\": 1, "
     "\"races\": [\"TestA\", \"TestB\"]}]}]}"},
    {"rubrics/0-warmup.json",
     "{\"parts\": [{\"name\": \"0A\", \"tests\": [{\"test\": \"TestA\"}]}]}"},
    {NULL, NULL}};

static const struct lab_test *const tests[] = {
    &(struct lab_test){.name = "TestA", .part = "2A", .points = 2},
    &(struct lab_test){.name = "TestB", .part = "2B", .points = 3},
    &(struct lab_test){.name = "TestC", .part = "own"}};
enum { TESTS = countof(tests) };

const struct lab_test *const *lab_tests(size_t *count)
{
    *count = TESTS;
    return tests;
}

const struct lab_test *lab_test_find(const char *name)
{
    for (size_t i = 0; i < TESTS; i++) {
        if (strcmp(name, tests[i]->name) == 0) {
            return tests[i];
        }
    }
    return NULL;
}

bool lab_test_read(const char *path, char error[SCENARIO_ERROR_BYTES])
{
    snprintf(error, SCENARIO_ERROR_BYTES, "%s is not read here", path);
    return false;
}

const char *lab_part_name(const char *part)
{
    return part;
}

bool lab_part_is_shared(const char *part)
{
    return strcmp(part, "2A") == 0 || strcmp(part, "2B") == 0;
}

bool lab_part_is_own(const char *word, const char *)
{
    return strcmp(word, "own") == 0;
}

bool year_selects(const char *, const struct lab_test *)
{
    return false;
}

bool role_has_raft(enum role role)
{
    (void)role;
    return true;
}

const struct test_entry *like_rpc(const struct lab_test *, const char *)
{
    return NULL;
}

static void check_message(const char *error)
{
    static const char file[] = "none/" COURSE_FILE ":";
    LAB_ASSERT(strncmp(error, file, strlen(file)) == 0);
}

static void check_lab(const struct course *course, const char *lab)
{
    struct rubric rubric = {.count = 0};
    if (course_rubric(course, lab, &rubric)) {
        LAB_ASSERT(rubric.count > 0);
        for (size_t i = 0; i < rubric.count; i++) {
            LAB_ASSERT(item_runs(&rubric.items[i]) > 0);
        }
    } else {
        check_message(rubric.error);
    }
    rubric_free(&rubric);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct course course;
    const char *lab;
    json_t *changes;
    char *text = strndup((const char *)data, size);
    LAB_ASSERT(text);
    if (course_parse(&course, "none", text)) {
        json_object_foreach(course.labs, lab, changes)
        {
            if (json_is_object(changes)) { /* a string names any file */
                check_lab(&course, lab);
            }
        }
    } else {
        check_message(course.error);
    }
    course_free(&course);
    free(text);
    return 0;
}
