/* import_book.c - adds the grade book of imported batches to the record.
 * Layer: tester/grade/term. See import_book.h. */
#include "tester/grade/term/import_book.h"

#include <unistd.h>

#include "base/owned.h"
#include "tester/grade/class/class_list.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/class/given_table.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/term/intake.h"
#include "tester/util/append.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* ---- The book of one batch ------------------------------------------------*/

/* Before 0.10, the batch's own file was the whole export with the new scores.
 * NULL: it has none. The caller frees the result. */
static char *path_of_book(const struct old_batch *batch)
{
    char *own = text_of("%s/" OUT_BOOK, batch->folder);
    char *path = out_folder_wrote_book(batch->folder) ? given_table_path(own)
                                                      : lab_xstrdup(own);
    free(own);

    if (access(path, F_OK) != 0) {
        free(path);
        return NULL;
    }
    return path;
}

/* Old releases wrote UTF-8, whatever they had read. */
static struct table_file file_of(const struct old_batch *batch,
                                 const char *path)
{
    bool is_old = !out_folder_wrote_book(batch->folder);
    return (struct table_file){
        path, .is_old = is_old,
        .encoding =
            is_old ? NULL : out_folder_option(batch->command, "--encoding")};
}

/* ---- The books of several sections ----------------------------------------*/

static void write_row(const json_t *cells, char delimiter, FILE *to)
{
    for (size_t k = 0; k < json_array_size(cells); k++) {
        fprintf(to, "%.*s\"", k > 0, &delimiter);
        for (const char *at = json_string_value(json_array_get(cells, k)); *at;
             at++) {
            fprintf(to, "%s%c", *at == '"' ? "\"" : "", *at);
        }
        fputc('"', to);
    }
    fputs("\r\n", to);
}

/* `listed` is the set of the rows so far, since each section's book may list
 * the whole class. */
static void write_new_rows(const struct table *table, char delimiter,
                           json_t *listed, FILE *to)
{
    bool is_first = json_object_size(listed) == 0;
    for (size_t row = is_first ? 0 : table->first; row < table->count; row++) {
        json_auto_t *identity = json_pack(
            "[o?]",
            row < table->first ? NULL : matching_identity(table, row, NULL));
        struct hash key = hash_json(identity);
        if (is_first || !json_object_get(listed, key.text)) {
            write_row(json_array_get(table->rows, row), delimiter, to);
        }
        json_object_set_new(listed, key.text, json_true());
    }
}

static bool has_headings_of(const struct table *table,
                            const struct table *first, const struct due *due)
{
    bool has = json_equal(table->headings, first->headings);
    if (!has) {
        printf("%s has other columns than %s, so the grade book of %s lacks "
               "its rows; their scores are in grades.csv\n",
               table->path, first->path, due->name);
    }
    return has;
}

/* Write the first book and the further rows of the others as one table. */
static bool write_joined(const struct table *books, size_t count,
                         const struct due *due, const char *path)
{
    OWNED char *text = NULL;
    FILE *stream = text_stream(&text, NULL);
    json_auto_t *listed = json_object();
    fputs(books[0].marked ? "\xef\xbb\xbf" : "", stream);
    for (size_t i = 0; i < count; i++) {
        if (has_headings_of(&books[i], &books[0], due)) {
            write_new_rows(&books[i], books[0].delimiter, listed, stream);
        }
    }
    fclose(stream);

    return file_replace(path, bytes_of_text(text));
}

/* ---- The record -----------------------------------------------------------*/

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

    OWNED char *heading =
        table_cell(&book->table, book->table.first - 1, book->column);
    json_object_set_new(deadline, "book",
                        json_pack("{s:s}", "column", heading));
}

static bool keep_book(const struct term *term, const struct old_batch *batch,
                      const char *path)
{
    json_t *deadline = batch->due->recorded;
    const char *column = out_folder_option(batch->command, "--column");
    struct options options = {
        .grade = {.gradebook = path,
                  .column =
                      column ? column : intake_column(term, batch->due, NULL),
                  .old_tables = (const char *[]){path, NULL}}};
    struct records records = {.last = NULL};
    deadline_get_class(deadline, "", &records.roster);

    struct gradebook *book = &records.book;
    bool ok =
        gradebook_read(book, &options, member_text(batch->report, "title")) &&
        class_list_merge(&records.roster, &book->table, (int)book->column);
    if (ok) {
        OWNED char *folder = term_record_of(term, batch->due);
        take_rows(deadline, &records.roster, book);
        ok = intake_keep_book(book, &options, folder, deadline);
    }

    records_free(&records);
    return ok;
}

static void forget_rows(json_t *deadline)
{
    json_t *person;
    for (size_t i = 0; (person = member_at(deadline, "people", i)); i++) {
        json_object_del(person, "book_row");
    }
}

/* Otherwise a correction would silently miss the platform. */
static bool may_lack_book(const struct old_batch *batch)
{
    const char *given = out_folder_option(batch->command, "--gradebook");
    if (given) {
        complain("%s was graded with the grade book %s, but %s/" OUT_BOOK
                 " or that file is gone; restore it",
                 batch->folder, given, batch->folder);
    }
    return !given;
}

bool import_book(const struct term *term, const struct due *due,
                 const struct old_batch *all, size_t count)
{
    const struct old_batch *first = NULL;
    OWNED struct table *books = NULL;
    size_t book_count = 0;
    bool ok = true;
    for (const struct old_batch *at = all; ok && at < all + count; at++) {
        OWNED char *path = at->due == due ? path_of_book(at) : NULL;
        first = first || !path ? first : at;
        ok = path ? table_read(APPEND_TO(books, book_count), file_of(at, path),
                               HEADINGS_OF_PEOPLE)
                  : at->due != due || may_lack_book(at);
    }

    OWNED char *joined = text_of("%s/book of %s.csv", term->scratch, due->name);
    forget_rows(due->recorded);
    ok = ok && (!first || (write_joined(books, book_count, due, joined) &&
                           keep_book(term, first, joined)));

    for (size_t i = 0; i < book_count; i++) {
        table_free(&books[i]);
    }
    return ok;
}
