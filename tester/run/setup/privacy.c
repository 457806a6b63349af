/* privacy.c - keeps the record of a run as private as its scenario or test.
 * Layer: tester/run/setup. See privacy.h. */
#include "tester/run/setup/privacy.h"

#include "base/owned.h"
#include "tester/cluster/harness/own.h"
#include "tester/run/setup/lab_program.h"
#include "tester/util/files.h"
#include "tester/util/new_file.h"
#include "tester/util/text.h"

void privacy_follow_file(const char *path)
{
    if (file_is_private(path)) {
        new_file_make_private();
    }
}

void privacy_follow_test(const struct lab_test *test)
{
    if (test->tape) {
        privacy_follow_file(test->tape);
    }
    if (test->scenario) {
        privacy_follow_file(test->file);
    }

    /* A scenario that is like a course's test has the same entry. */
    const char *course = lab_program_course();
    if (test->own && course) {
        OWNED char *path = text_of("%s/%s", course, test->own->file);
        privacy_follow_file(path);
    }
}
