/* old_tables.c - reads the decisions that a batch did not record.
 * Layer: tester/grade/term. See old_tables.h. */
#include "tester/grade/term/old_tables.h"

#include <fnmatch.h>

#include "base/owned.h"
#include "tester/grade/class/corrections.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/out_folder.h"
#include "tester/util/text.h"

/* Its times may be newer than the grades, so only its extensions count. */
static bool read_worksheet(const struct staff_tables *tables, const char *path)
{
    const struct roster *roster = tables->roster;
    struct table table;
    bool is_worksheet =
        table_read(&table, (struct table_file){path, .is_old = true},
                   HEADINGS_OF_PEOPLE) &&
        staff_tables_is_worksheet(&table);
    table_free(&table);

    json_auto_t *times = json_array();
    for (size_t i = 0; i < roster->student_count; i++) {
        json_array_append_new(times,
                              json_deep_copy(roster->students[i]->standing));
    }
    bool ok = !is_worksheet || staff_tables_read_times(tables, path, "");
    for (size_t i = 0; i < roster->student_count; i++) {
        members_copy(roster->students[i]->standing, json_array_get(times, i),
                     (const char *[]){"submitted", NULL});
    }
    return ok;
}

/* *found becomes the file that an option has named, for the caller to free. It
 * stays NULL without such an option, and for a link. */
static bool find_table(const struct old_batch *batch, const char *option,
                       char **found)
{
    const char *named = out_folder_option(batch->command, option);
    if (!named || fnmatch("?(*[=/])grades.csv", named, FNM_EXTMATCH) == 0) {
        return true;
    }

    *found = old_batch_find(batch, named);
    if (!*found) {
        complain("%s was graded with %s %s, which is gone, and that release "
                 "kept no copy; restore the file",
                 batch->folder, option, named);
    }
    return *found != NULL;
}

static bool read_extensions(const struct old_batch *batch,
                            struct staff_tables tables)
{
    OWNED char *extensions = NULL;
    OWNED char *times =
        old_batch_find(batch, out_folder_option(batch->command, "--submitted"));
    bool ok = find_table(batch, "--extensions", &extensions);

    struct options options = *tables.options;
    options.grade.old_tables =
        (const char *[]){extensions ? extensions : "", times, NULL};
    tables.options = &options;
    ok = ok &&
         (!extensions || staff_tables_read_extensions(&tables, extensions)) &&
         (!times || text_ends_with(times, ".json") ||
          read_worksheet(&tables, times));

    return ok;
}

static bool read_corrections(const struct old_batch *batch,
                             struct staff_tables tables)
{
    OWNED char *path = text_of("%s/" OUT_CORRECTIONS, batch->folder);
    bool has_copy = out_folder_has_corrections(batch->folder);
    bool is_lost =
        !has_copy && out_folder_option(batch->command, "--corrections");
    if (is_lost) {
        complain("%s is gone, but the batch was graded with corrections; copy "
                 "their file there",
                 path);
    }

    struct options options = *tables.options;
    options.grade.old_tables = (const char *[]){path, NULL};
    options.grade.corrections = (struct decision_files){{path}, has_copy};
    tables.options = &options;
    return !is_lost && corrections_read(&tables);
}

bool old_tables_read(const struct old_batch *batch, struct staff_tables tables)
{
    struct options options = *tables.options;
    options.grade.encoding = out_folder_option(batch->command, "--encoding");
    tables.options = &options;
    tables.hints.order = out_folder_option(batch->command, "--dates");

    return (old_batch_has_extensions(batch) ||
            read_extensions(batch, tables)) &&
           (old_batch_has_record(batch) || read_corrections(batch, tables));
}
