/* batch_times.c - which times of the last batch a regrade replaces.
 * Layer: tester/cli. See batch_times.h. */
#include "tester/cli/batch_times.h"

#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "tester/cli/cmd.h"
#include "tester/grade/class/records.h"
#include "tester/grade/class/staff_tables.h"
#include "tester/grade/earlier.h"
#include "tester/util/text.h"

/* Add the parts that have rows or columns of their own, if it is a table. */
static bool add_timed_parts(const char *folder, const char *when, json_t *parts)
{
    if (access(when, R_OK) != 0 || text_ends_with(when, ".json")) {
        return true;
    }

    /* Today's rubric may need another program, which is not yet chosen. */
    struct rubric graded = {.documents = earlier_rubrics(folder)};
    bool read = staff_tables_add_timed_parts(&graded, when, parts);
    rubric_free(&graded);
    return read;
}

bool batch_times_compare(const char *folder, const char *value,
                         bool *is_replaced)
{
    struct submitted old = records_split_submitted(value);
    json_auto_t *old_parts = json_object(), *new_parts = json_object();
    bool ok = true, has_same_part = false;

    for (const struct given_option *at = command_given(); ok && at->row; at++) {
        if (strcmp(at->row->name, "--submitted") == 0) {
            struct submitted new = records_split_submitted(at->value);
            has_same_part |= strcasecmp(new.part, old.part) == 0;
            ok = add_timed_parts(folder, new.when, new_parts);
            free(new.part);
        }
    }
    ok = ok && (!has_same_part || add_timed_parts(folder, old.when, old_parts));

    size_t covered = json_object_size(new_parts);
    json_object_update(new_parts, old_parts);
    *is_replaced = has_same_part && json_object_size(new_parts) == covered;

    free(old.part);
    return ok;
}
