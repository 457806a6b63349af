/* given_table.c - reads a CSV file that an option names.
 * Layer: tester/grade/class. See given_table.h. */
#include "tester/grade/class/given_table.h"

#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/relocation.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* NULL: the last batch in that folder had no grade book. */
static char *export_of(const char *folder)
{
    json_auto_t *command = out_folder_command(folder);
    const char *recorded = out_folder_option(command, "--gradebook");
    return recorded ? relocation_find(command, folder, recorded) : NULL;
}

char *given_table_path(const char *path)
{
    const char *name = text_base_name(path);
    OWNED char *folder = text_of("%.*s.", (int)(name - path), path);

    /* An interrupted batch has removed its old file, and written no new one. */
    bool is_output = strcmp(name, OUT_BOOK) == 0 &&
                     (access(path, F_OK) != 0 || out_folder_wrote_book(folder));
    char *export = is_output ? export_of(folder) : NULL;

    return export ? export : lab_xstrdup(path);
}

char *given_table_lasting_path(const char *path, const char *out)
{
    char *meant = given_table_path(path), *book = text_of("%s/" OUT_BOOK, out);
    if (file_is_same(meant, book)) {
        free(meant);
        meant = text_of("%s/" OUT_EXPORT, out);
    }
    free(book);
    return meant;
}

struct table_file given_table_file(const struct options *options,
                                   const char *path)
{
    struct table_file file = {.path = path,
                              .encoding = options->grade.encoding};
    for (const char *const *old = options->grade.old_tables; old && *old;
         old++) {
        file.is_old |= strcmp(*old, path) == 0;
    }
    return file;
}

bool given_table_read(struct table *table, const struct options *options,
                      const char *path, const char *headings)
{
    OWNED char *meant = given_table_path(path);
    struct table_file file = given_table_file(options, path);
    file.path = meant;

    return table_read(table, file, headings);
}
