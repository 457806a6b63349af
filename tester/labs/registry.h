/* registry.h - the list of lab tests: how a test registers, how it is found.
 * Layer: tester/labs; includes harness. */
#ifndef TESTER_LABS_REGISTRY_H
#define TESTER_LABS_REGISTRY_H

#include <stddef.h>

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* For a handout, USE_TestX is defined as "unused" for each test that stays
 * behind: the compiler then drops it with all that only it refers to. */
#ifdef RAFTLAB_HANDOUT
#define LAB_TEST_USE(test) USE_##test
#else
#define LAB_TEST_USE(test) used
#endif

/* LAB_TEST(TestX2A, "what it shows", .part = "2A", .servers = 3, .points = 5)
 * { ...; } defines the body of a test and registers it: being linked in is
 * enough. The other fields are those of struct lab_test. */
#define LAB_TEST(test, text, ...)                                              \
    static void body_##test(struct cluster *c);                                \
    static const struct lab_test test = {.name = #test,                        \
                                         .title = (text),                      \
                                         .file = __FILE__,                     \
                                         .line = __LINE__,                     \
                                         .body = body_##test,                  \
                                         .rotates = true,                      \
                                         __VA_ARGS__};                         \
    static const struct lab_test *const entry_##test                           \
        __attribute__((LAB_TEST_USE(test), section("raftlab_tests"))) = &test; \
    static void body_##test(struct cluster *c)

/* All tests, those of the labs first, ordered by part, file and line, then
 * those that were read. A course's test hides a built-in one of its name. The
 * array is valid until the next lab_test_read(). */
const struct lab_test *const *lab_tests(size_t *count);

/* Read a scenario file as one more test, whose name is the path. False: error
 * says in one line what is wrong. */
bool lab_test_read(const char *path, char error[SCENARIO_ERROR_BYTES]);

/* The same under another name. */
bool lab_test_read_as(const char *name, const char *path,
                      char error[SCENARIO_ERROR_BYTES]);

/* Find the test that a scenario is "like", if it names one. False: error says
 * what is wrong, and the scenario is released. */
bool lab_scenario_bind(struct scenario *scenario, const char *name,
                       char error[SCENARIO_ERROR_BYTES]);

/* The word for a part: "strict" for "S", "2A" for "2A". Static text. */
const char *lab_part_name(const char *part);

/* May a course add its tests to the built-in part of this name? That holds only
 * for the parts of 0.4, the first version in which a course could have tests.
 */
bool lab_part_is_shared(const char *part);

/* Does the word name a part or lab of the course, and so select no built-in
 * test? If `lab` is not NULL, the course's other labs do not count. */
bool lab_part_is_own(const char *word, const char *lab);

/* Is it one of the labs' own tests, with points of the classic table? Only
 * these are run by default. */
bool lab_test_is_graded(const struct lab_test *test);

/* Find a test by its name here, else by its name in the earliest year that has
 * it, or in a given one ("2025:NAME"). NULL: none. */
const struct lab_test *lab_test_find(const char *name);

/* The same among the tests of first_steps.c alone. lab_tests() leaves these
 * out, so that no part, pattern or rubric can select them. */
const struct lab_test *lab_step_find(const char *name);

/* Those tests. The last one has no name. */
extern const struct lab_test first_steps[];

#endif
