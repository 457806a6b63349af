/* test_survey.c - which parts of a cage are available here.
 * Layer: tests. */
#include "tests/support/suites.h"

#include <dirent.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tester/run/cage/survey.h"

/* A part that does not stand says why: raftlab doctor shows that. */
START_TEST(each_part_stands_or_says_why)
{
    size_t count = 0;
    const struct cage_part *parts = cage_survey(&count);
    ck_assert_uint_eq(count, CAGE_PARTS);
    for (size_t i = 0; i < count; i++) {
        ck_assert_ptr_nonnull(parts[i].name);
        ck_assert_msg(parts[i].stands == (parts[i].why[0] == '\0'), "%s: '%s'",
                      parts[i].name, parts[i].why);
        ck_assert(parts[i].stands == cage_has((enum cage_part_id)i));
    }
    ck_assert(parts[CAGE_LANDLOCK].stands ==
              (parts[CAGE_LANDLOCK].version > 0));
}
END_TEST

static int open_descriptors(void)
{
    int count = 0;
    DIR *folder = opendir("/proc/self/fd");
    ck_assert_ptr_nonnull(folder);
    while (readdir(folder)) {
        count++;
    }
    closedir(folder);
    return count;
}

/* What is tried is tried in children: this process keeps its rights, its
 * namespaces, its mounts, its descriptors, and has no child left. */
START_TEST(asking_changes_nothing)
{
    char before[64] = "";
    char after[64] = "";
    size_t count;
    int descriptors = open_descriptors();
    ck_assert(readlink("/proc/self/ns/mnt", before, sizeof(before) - 1) > 0);
    cage_survey(&count);
    ck_assert(readlink("/proc/self/ns/mnt", after, sizeof(after) - 1) > 0);
    ck_assert_str_eq(before, after);
    ck_assert_int_eq(open_descriptors(), descriptors);
    ck_assert_int_eq(access("/proc/self/exe", R_OK), 0);
    ck_assert_int_eq(waitpid(-1, NULL, WNOHANG), -1);
}
END_TEST

SUITE(tester_survey)
{
    Suite *suite = suite_create("tester_survey");
    TCase *parts = tcase_create("parts");
    tcase_add_test(parts, each_part_stands_or_says_why);
    tcase_add_test(parts, asking_changes_nothing);
    suite_add_tcase(suite, parts);
    return suite;
}
