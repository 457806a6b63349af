/* old_tables.c - reads the decisions that a batch did not record.
 * Layer: tester/grade/term. See old_tables.h. */
#include "tester/grade/term/old_tables.h"

#include <string.h>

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

    json_t *times = json_array();
    for (size_t i = 0; i < roster->student_count; i++) {
        json_array_append_new(times,
                              json_deep_copy(roster->students[i]->standing));
    }
    bool ok = !is_worksheet || staff_tables_read_times(tables, path, "");
    for (size_t i = 0; i < roster->student_count; i++) {
        members_copy(roster->students[i]->standing, json_array_get(times, i),
                     (const char *[]){"submitted", NULL});
    }
    json_decref(times);
    return ok;
}

bool old_tables_read(const struct old_batch *batch, struct staff_tables tables)
{
    bool lacks_extensions = !old_batch_has_extensions(batch);
    const char *named = lacks_extensions
                            ? out_folder_option(batch->command, "--extensions")
                            : NULL;
    named = named && strcmp(text_base_name(named), "grades.csv") != 0 ? named
                                                                      : NULL;
    char *extensions = old_batch_find(batch, named);
    char *times = lacks_extensions
                      ? old_batch_find(batch, out_folder_option(batch->command,
                                                                "--submitted"))
                      : NULL;
    char *corrections = text_of("%s/" OUT_CORRECTIONS, batch->folder);

    struct options options = *tables.options;
    options.grade.old_tables = (const char *[]){
        corrections, extensions ? extensions : "", times, NULL};
    options.grade.corrections =
        (struct decision_files){{corrections},
                                !old_batch_has_record(batch) &&
                                    out_folder_has_corrections(batch->folder)};
    options.grade.encoding = out_folder_option(batch->command, "--encoding");
    tables.options = &options;
    tables.hints.order = out_folder_option(batch->command, "--dates");

    if (named && !extensions) {
        complain("%s was graded with --extensions %s, which is gone, and that "
                 "release kept no copy; restore the file",
                 batch->folder, named);
    }
    bool ok = (!named || (extensions &&
                          staff_tables_read_extensions(&tables, extensions))) &&
              (!times || text_ends_with(times, ".json") ||
               read_worksheet(&tables, times)) &&
              corrections_read(&tables);

    free(corrections);
    free(times);
    free(extensions);
    return ok;
}
