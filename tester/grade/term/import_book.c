/* import_book.c - adds a batch's grade book to the record.
 * Layer: tester/grade/term. See import_book.h. */
#include "tester/grade/term/import_book.h"

#include <unistd.h>

#include "tester/grade/class/class_list.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/class/given_table.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/term/intake.h"
#include "tester/util/text.h"

/* Before 0.10, the batch's own file was the whole export with the new scores.
 */
static char *path_of_book(const struct old_batch *batch, bool *is_old)
{
    char *own = text_of("%s/" OUT_BOOK, batch->folder);
    *is_old = !out_folder_wrote_book(batch->folder);
    char *path = *is_old ? lab_xstrdup(own) : given_table_path(own);
    free(own);

    if (access(path, F_OK) != 0) {
        free(path);
        return NULL;
    }
    return path;
}

static void take_rows(json_t *deadline, const struct roster *roster,
                      const struct gradebook *book)
{
    json_t *person;
    for (size_t i = 0; (person = member_at(deadline, "people", i)); i++) {
        if (roster->people[i]->book_row != 0) {
            member_set_number(person, "book_row",
                              (double)roster->people[i]->book_row);
        }
    }

    char *heading =
        table_cell(&book->table, book->table.first - 1, book->column);
    json_object_set_new(deadline, "book",
                        json_pack("{s:s}", "column", heading));
    free(heading);
}

bool import_book(const struct term *term, const struct old_batch *batch)
{
    bool is_old;
    json_t *deadline = batch->due->recorded, *person;
    char *path = path_of_book(batch, &is_old);
    for (size_t i = 0; (person = member_at(deadline, "people", i)); i++) {
        json_object_del(person, "book_row");
    }
    if (!path) {
        return true;
    }

    struct options options = {
        .grade = {.gradebook = path,
                  .column = out_folder_option(batch->command, "--column"),
                  .encoding = out_folder_option(batch->command, "--encoding"),
                  .old_tables = (const char *[]){is_old ? path : NULL, NULL}}};
    options.grade.column = options.grade.column
                               ? options.grade.column
                               : intake_column(term, batch->due, NULL);
    struct records records = {.last = NULL};
    deadline_get_class(deadline, "", &records.roster);

    struct gradebook *book = &records.book;
    bool ok =
        gradebook_read(book, &options, member_text(batch->report, "title")) &&
        class_list_merge(&records.roster, &book->table, (int)book->column);
    if (ok) {
        char *folder = term_record_of(term, batch->due);
        take_rows(deadline, &records.roster, book);
        ok = intake_keep_book(book, &options, folder, deadline);
        free(folder);
    }

    records_free(&records);
    free(path);
    return ok;
}
