/* decisions_check.c - checks the form of a term's table of decisions.
 * Layer: tester/grade/term. See decisions.h. */
#include "tester/grade/term/decisions.h"

#include <strings.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "tester/grade/class/staff_rows.h"
#include "tester/grade/term/conversion.h"
#include "tester/grade/term/owners.h"
#include "tester/util/text.h"

#define HEADINGS_OF_REST                                                       \
    "deadline part reason note notes comment comments remarks"

bool decisions_exist(const struct term *term)
{
    struct stat about;
    return lstat(term->decisions, &about) == 0 && about.st_size > 0;
}

bool decisions_have_cell(const struct table *table, size_t row,
                         const char *headings)
{
    bool is = false;
    for (size_t k = 0; !is && k < table->columns; k++) {
        OWNED char *cell = table_cell(table, row, k);
        is = !cell_is_blank(cell) &&
             (!headings || table_column_is(table, k, headings));
    }
    return is;
}

static bool has_heading(const struct table *table, const char *words)
{
    bool has = table_column(table, words) >= 0;
    if (!has) {
        complain("%s needs a row of headings. " DECISIONS_ADVICE, table->path);
    }
    return has;
}

/* A mistyped heading must not cost a student the decision. */
static bool check_headings(const struct table *table)
{
    bool ok = has_heading(table, "deadline");
    for (size_t k = 0; ok && k < table->columns; k++) {
        bool is_known = table_column_is(
            table, k,
            HEADINGS_OF_PEOPLE " " HEADINGS_OF_GRANTS " " HEADINGS_OF_AMOUNTS
                               " " HEADINGS_OF_REST);
        bool is_first = table_column(table, table_heading(table, k)) == (int)k;
        for (size_t row = table->first; ok && row < table->count; row++) {
            OWNED char *cell = table_cell(table, row, k);
            OWNED char *heading = table_cell(table, table->first - 1, k);
            ok = (is_known && is_first) || cell_is_blank(cell) ||
                 table_complain(
                     table, row,
                     "'%s' stands in column %zu, whose heading '%s' is "
                     "%s; the headings are " DECISIONS_HEADINGS
                     ", and perhaps part, late days and note",
                     cell, k + 1, heading, is_known ? "repeated" : "unknown");
        }
    }
    return ok && has_heading(table, HEADINGS_OF_GRANTS " " HEADINGS_OF_AMOUNTS);
}

static bool is_for_whole_lab(const struct table *table, size_t row)
{
    int column = table_column(table, "part");
    OWNED char *part =
        column < 0 ? NULL : table_cell(table, row, (size_t)column);
    return (part && strcasecmp(part, DECISIONS_ALL) == 0) ||
           decisions_have_cell(table, row, HEADINGS_OF_LATE_DAYS);
}

/* A row must not wait for a folder while the deadlines that it concerns are
 * graded without it. A conversion comes first, so that the edit counts. */
static bool may_wait(const struct term *term, const struct table *table,
                     size_t row, const struct due *named)
{
    for (const struct due *due = term->dues;
         !conversion_is_pending(term) && due < term->dues + term->count;
         due++) {
        if (due->lab != named->lab || !due_is_graded(due)) {
            continue;
        }

        if (is_for_whole_lab(table, row) && !named->part) {
            return table_complain(table, row,
                                  "%s is graded in parts; under deadline, name "
                                  "one such as %s, and the row holds for the "
                                  "whole lab",
                                  named->lab, due->name);
        }
        if (named->part && due_has_part(due, named->part)) {
            return table_complain(table, row,
                                  "%s is no deadline, since others have graded "
                                  "its tests; name one such as %s, and put %s "
                                  "into a column part",
                                  named->name, due->name, named->part);
        }
    }
    return true;
}

/* `waiting` counts the rows of each deadline that has no uploads yet. */
static bool check_row(const struct term *term, const struct table *table,
                      size_t row, json_t *waiting)
{
    const struct roster nobody = {.layout = LAYOUT_PLAIN};
    if (!decisions_have_cell(table, row, NULL) ||
        matching_is_filler(&nobody, table, row)) {
        return true;
    }

    OWNED char *first = table_cell(table, row, 0);
    if (text_begins_with(first, "<<<<<<<")) {
        return table_complain(table, row,
                              "git has marked a conflict here; keep the rows "
                              "that should count, and delete its three marks");
    }

    OWNED char *name =
        table_cell(table, row, (size_t)table_column(table, "deadline"));
    const struct due *due = term_find(term, name);
    bool ok = due != NULL;
    if (!due) {
        OWNED char *advice = term_names_advice(term);
        table_complain(table, row, "there is no deadline '%s'; %s", name,
                       advice);
    } else if (!owner_of_part(term, due)) {
        ok = may_wait(term, table, row, due);
        member_set_number(waiting, due->name,
                          member_number(waiting, due->name) + 1);
    }

    return ok &&
           (decisions_have_cell(table, row,
                                HEADINGS_OF_GRANTS " " HEADINGS_OF_AMOUNTS) ||
            table_complain(table, row,
                           "this row decides nothing; fill in days, until, "
                           "points, score or accept, or remove it"));
}

bool decisions_check(const struct term *term, bool *has_rows)
{
    *has_rows = false;
    if (!decisions_exist(term)) {
        return true;
    }

    struct table table;
    struct table_file file = {
        term->decisions, .encoding = json_string_value(
                             json_object_get(term->course.top, "encoding"))};
    json_t *count, *waiting = json_object();
    bool ok = table_read(&table, file, "deadline") && check_headings(&table);
    for (size_t row = table.first; ok && row < table.count; row++) {
        ok = check_row(term, &table, row, waiting);
    }
    *has_rows = table.first < table.count;

    const char *name;
    json_object_foreach(waiting, name, count)
    {
        bool is_one = json_integer_value(count) == 1;
        if (ok) {
            printf("%d decision%s for %s/" COURSE_UPLOADS "/%s\n",
                   (int)json_integer_value(count), is_one ? " waits" : "s wait",
                   term->course.folder, name);
        }
    }

    json_decref(waiting);
    table_free(&table);
    return ok;
}
