/* compiler_remarks.c - tells the staff how a submission was compiled.
 * Layer: tester/grade. See compiler_remarks.h. */
#include "tester/grade/compiler_remarks.h"

#include <string.h>

#include "tester/grade/remarks.h"
#include "tester/run/setup/building.h"
#include "tester/util/text.h"

void compiler_remarks_prepare(json_t *row, const json_t *report)
{
    members_copy(row, report,
                 (const char *[]){"grader_compiler", "uncaged", NULL});
    members_copy(row, json_object_get(report, "intake"),
                 (const char *[]){"student_compiler", NULL});
}

void compiler_remarks_add(const json_t *rows)
{
    json_auto_t *uncaged = json_array();
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        if (member_flag(row, "is_member")) { /* the team has a row, too */
            continue;
        }

        const char *ours = member_text(row, "grader_compiler");
        const char *theirs = member_text(row, "student_compiler");
        if (ours[0] != '\0' && theirs[0] != '\0' && strcmp(ours, theirs) != 0) {
            remark(REMARK_OTHER_COMPILER, member_text(row, "submission"),
                   "fails with the grader's %s, but its upload says that "
                   "\"make handin\" accepted it with %s",
                   ours, theirs);
        }
        if (member_flag(row, "uncaged")) {
            json_array_append(uncaged, json_object_get(row, "submission"));
        }
    }

    if (json_array_size(uncaged) > 0) {
        remark_on_several(REMARK_NO_CAGE, uncaged, BUILDING_UNCAGED);
    }
}
