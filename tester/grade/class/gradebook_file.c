/* gradebook_file.c - the file that brings a batch's scores to a platform.
 * Layer: tester/grade/class. See gradebook_file.h. */
#include "tester/grade/class/gradebook_file.h"

#include <fnmatch.h>
#include <stdcountof.h>
#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/class_list.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/same_ids.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

/* ---- The columns --------------------------------------------------------*/

struct column {
    int number;          /* in the export; -1: it is empty */
    const char *heading; /* NULL: that of the export */
};

struct columns {
    struct column *at;
    size_t count;
};

static bool has_heading(const struct table *table, size_t column,
                        const char *pattern)
{
    OWNED char *heading = table_cell(table, table->first - 1, column);
    return fnmatch(pattern, heading, 0) == 0;
}

/* Canvas finds these by their places, and rejects a file without "Section"
 * (lib/gradebook_importer.rb of canvas-lms). The staff may have moved them. */
static struct columns canvas_columns(const struct gradebook *book)
{
    static const char *const order[] = {
        "student",   "lastname",   "firstname",     "id",
        "sisuserid", "sisloginid", "integrationid", "rootaccount"};
    const struct table *table = &book->table;
    struct columns columns = {NULL, 0};

    for (size_t i = 0; i < countof(order); i++) {
        int number = table_column(table, order[i]);
        if (number >= 0) {
            *APPEND_TO(columns.at, columns.count) =
                (struct column){number, NULL};
        }
    }

    *APPEND_TO(columns.at, columns.count) =
        (struct column){table_column(table, "section"), "Section"};
    *APPEND_TO(columns.at, columns.count) =
        (struct column){(int)book->column, NULL};
    return columns;
}

/* Moodle needs "Last modified (grade)" (importgradeslib.php of its offline
 * feedback). Other languages keep the parenthesis, as they do for the time of
 * the submission, which Moodle does not import. */
static bool moodle_requires(const struct table *table, size_t column)
{
    int english = table_column(table, "lastmodifiedgrade");
    return english >= 0 ? column == (size_t)english
                        : has_heading(table, column, "*(*)") ||
                              has_heading(table, column, "*（*）");
}

/* Blackboard needs only "Username". The other two words are Brightspace's. */
static struct columns other_columns(const struct gradebook *book)
{
    const struct table *table = &book->table;
    bool is_moodle = class_list_origin(table) == LAYOUT_MOODLE;
    struct columns columns = {NULL, 0};

    for (size_t k = 0; k < table->columns; k++) {
        OWNED char *first = table_cell(table, table->first, k);
        if (k == book->column || same_ids_kind(table, k) ||
            table_column_is(table, k,
                            HEADINGS_OF_PEOPLE
                            " orgdefinedid endoflineindicator") ||
            (is_moodle &&
             (matching_is_participant(first) || moodle_requires(table, k)))) {
            *APPEND_TO(columns.at, columns.count) =
                (struct column){(int)k, NULL};
        }
    }
    return columns;
}

/* ---- The text -----------------------------------------------------------*/

struct writer {
    const struct gradebook *book;
    struct columns columns;
    bool quotes_all;
    FILE *to;
};

/* Students choose their names, and a spreadsheet would execute a formula there.
 * No platform imports a name. */
static bool needs_apostrophe(const struct table *table, size_t column,
                             const char *cell)
{
    const char *start = cell + strspn(cell, " \t\n");
    return table_column_is(table, column,
                           HEADINGS_OF_NAMES " firstname lastname surname") &&
           strspn(start, "=+-@") > 0 && start[1] != '\0';
}

static void write_cell(const struct writer *writer, size_t column,
                       const char *cell)
{
    const struct table *table = &writer->book->table;
    const char special[] = {'"', '\n', table->delimiter, '\0'};
    const char *quote =
        writer->quotes_all || strpbrk(cell, special) ? "\"" : "";

    fprintf(writer->to, "%s%s", quote,
            needs_apostrophe(table, column, cell) ? "'" : "");
    for (; *cell != '\0'; cell++) {
        fprintf(writer->to, "%s%c", *cell == '"' ? "\"" : "", *cell);
    }
    fputs(quote, writer->to);
}

/* Without a score, this is the row of headings. */
static void write_row(const struct writer *writer, size_t row,
                      const char *score)
{
    const struct table *table = &writer->book->table;
    const json_t *cells = json_array_get(table->rows, row);

    for (size_t i = 0; i < writer->columns.count; i++) {
        const struct column *column = &writer->columns.at[i];
        size_t number = (size_t)column->number;
        const char *cell = json_string_value(json_array_get(cells, number));
        if (score && number == writer->book->column) {
            cell = score;
        } else if (!score && column->heading) {
            cell = column->heading;
        }

        fprintf(writer->to, "%.*s", i > 0, &table->delimiter);
        write_cell(writer, number, cell ? cell : "");
    }
    fputs("\r\n", writer->to);
}

struct bytes gradebook_file(const struct gradebook *book)
{
    const struct table *table = &book->table;
    char *text = NULL;
    size_t size = 0;
    struct writer writer = {
        .book = book,
        .columns = class_list_origin(table) == LAYOUT_CANVAS &&
                           table_column(table, "student lastname") >= 0
                       ? canvas_columns(book)
                       : other_columns(book),
        /* Blackboard's manual asks for that, unless tabs separate the cells. */
        .quotes_all = table->delimiter != '\t' &&
                      has_heading(table, book->column, "*|[0-9]*"),
        .to = text_stream(&text, &size)};

    fputs(table->marked ? "\xef\xbb\xbf" : "", writer.to);
    write_row(&writer, table->first - 1, NULL);
    for (size_t row = table->first; row < table->count; row++) {
        if (book->scores[row]) {
            write_row(&writer, row, book->scores[row]);
        }
    }

    fclose(writer.to);
    free(writer.columns.at);
    return bytes_of(text, size);
}

/* ---- What Moodle may skip -----------------------------------------------*/

static bool has_zero(const struct gradebook *book, size_t row)
{
    double score;
    return table_number(book->scores[row], &score) && score == 0;
}

/* The grade's date follows the submission's, and is "-" until there is one. */
static bool has_foreign_date(const struct gradebook *book, size_t row)
{
    const struct table *table = &book->table;
    if (table_column(table, "lastmodifiedgrade lastmodifiedsubmission") >= 0) {
        return false;
    }

    for (size_t k = table->columns; k-- > 0;) {
        if (moodle_requires(table, k)) {
            OWNED char *date = table_cell(table, row, k);
            return date[strspn(date, "-")] != '\0';
        }
    }
    return false;
}

/* No content of a cell avoids these (locallib.php and importgradeslib.php of
 * Moodle's offline feedback). Newer versions test the number for truth, however
 * it is spelt. All read only English dates, and take any other for older than
 * the grade; a date of our own would let the import undo a marker's change. */
static const struct {
    bool (*concerns)(const struct gradebook *book, size_t row);
    const char *advice;
} moodle_skips[] = {
    {has_zero, "Moodle may skip a score of 0, so check these after the import, "
               "and enter them by hand if necessary"},
    {has_foreign_date,
     "Moodle may skip rows whose dates are not in English. Unless somebody "
     "has edited a grade since the export, let the upload update records that "
     "were modified more recently in Moodle. This concerns"},
};

/* The caller frees it. */
static char *name_in(const struct table *table, size_t row)
{
    int column = table_column(table, HEADINGS_OF_NAMES);
    OWNED char *cell = table_cell(table, row, column >= 0 ? (size_t)column : 0);
    return text_as_line(cell);
}

json_t *gradebook_file_advice(const struct gradebook *book)
{
    const struct table *table = &book->table;
    json_t *lines = json_array();
    if (!table->path || class_list_origin(table) != LAYOUT_MOODLE) {
        return lines;
    }

    for (size_t i = 0; i < countof(moodle_skips); i++) {
        OWNED char *names = NULL;
        for (size_t row = table->first; row < table->count; row++) {
            if (book->scores[row] && moodle_skips[i].concerns(book, row)) {
                OWNED char *name = name_in(table, row);
                text_add(&names, "%s%s", names ? "; " : "", name);
            }
        }

        if (names) {
            OWNED char *line = text_of("%s: %s", moodle_skips[i].advice, names);
            json_array_append_new(lines, text_json(line));
        }
    }
    return lines;
}
