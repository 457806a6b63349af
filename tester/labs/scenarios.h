/* scenarios.h - the directed tests that are scenario files.
 * Layer: tester/labs. */
#ifndef TESTER_LABS_SCENARIOS_H
#define TESTER_LABS_SCENARIOS_H

struct test_file {
    const char *path; /* below the root of the sources */
    const char *text; /* its content */
};

/* tester/labs/scenarios/, in the order of the names; the last one has no
 * path. The file TestX.json is test TestX. tools/scenarios.sh writes the table.
 */
extern const struct test_file test_files[];

#endif
