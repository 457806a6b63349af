/* decisions.c - reads the term's one table of extensions and corrections.
 * Layer: tester/grade/term. See decisions.h. */
#include "tester/grade/term/decisions.h"

#include <string.h>
#include <sys/stat.h>

#include "tester/grade/class/corrections.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/standing.h"
#include "tester/util/text.h"

#define HEADINGS_OF_GRANTS  "until " HEADINGS_OF_DAYS " " HEADINGS_OF_LATE_DAYS
#define HEADINGS_OF_AMOUNTS "points score accept"
#define HEADINGS_OF_REST                                                       \
    "deadline part reason note notes comment comments remarks"

static bool has_table(const struct term *term)
{
    struct stat about;
    return lstat(term->decisions, &about) == 0 && about.st_size > 0;
}

/* The deadline whose uploads a row is about. That of a part without a folder is
 * the next one of its lab. NULL: the row waits. */
static const struct due *due_for(const struct term *term,
                                 const struct due *named)
{
    for (const struct due *due = named; due < term->dues + term->count; due++) {
        if (due->lab == named->lab && due_is_graded(due)) {
            return due;
        }
    }
    return NULL;
}

static bool is_filled(const struct table *table, size_t row,
                      const char *headings)
{
    bool is = false;
    for (size_t k = 0; !is && k < table->columns; k++) {
        char *cell = table_cell(table, row, k);
        is = !cell_is_blank(cell) &&
             (!headings || table_column_is(table, k, headings));
        free(cell);
    }
    return is;
}

/* ---- The whole table ------------------------------------------------------*/

/* A mistyped heading must not cost a student the decision. */
static bool check_headings(const struct table *table)
{
    if (table_column(table, "deadline") < 0) {
        complain("%s needs a row of headings: " DECISIONS_HEADINGS,
                 table->path);
        return false;
    }

    bool ok = true;
    for (size_t k = 0; ok && k < table->columns; k++) {
        bool is_known = table_column_is(
            table, k,
            HEADINGS_OF_PEOPLE " " HEADINGS_OF_GRANTS " " HEADINGS_OF_AMOUNTS
                               " " HEADINGS_OF_REST);
        bool is_first = table_column(table, table_heading(table, k)) == (int)k;
        for (size_t row = table->first; ok && row < table->count; row++) {
            char *cell = table_cell(table, row, k);
            char *heading = table_cell(table, table->first - 1, k);
            ok = (is_known && is_first) || cell_is_blank(cell) ||
                 table_complain(
                     table, row,
                     "'%s' stands in column %zu, whose heading '%s' is "
                     "%s; the headings are " DECISIONS_HEADINGS
                     ", and perhaps part, late days and note",
                     cell, k + 1, heading, is_known ? "repeated" : "unknown");
            free(heading);
            free(cell);
        }
    }
    return ok;
}

/* `waiting` counts the rows of each deadline that has no uploads yet. */
static bool check_row(const struct term *term, const struct table *table,
                      size_t row, json_t *waiting)
{
    const struct roster nobody = {.layout = LAYOUT_PLAIN};
    if (!is_filled(table, row, NULL) ||
        matching_is_filler(&nobody, table, row)) {
        return true;
    }

    char *name =
        table_cell(table, row, (size_t)table_column(table, "deadline"));
    const struct due *due = term_find(term, name);
    if (!due) {
        char *advice = term_names_advice(term);
        table_complain(table, row, "there is no deadline '%s'; %s", name,
                       advice);
        free(advice);
    } else if (!due_for(term, due)) {
        member_set_number(waiting, due->name,
                          member_number(waiting, due->name) + 1);
    }
    free(name);

    return due &&
           (is_filled(table, row, HEADINGS_OF_GRANTS " " HEADINGS_OF_AMOUNTS) ||
            table_complain(table, row,
                           "this row decides nothing; fill in days, until, "
                           "points, score or accept, or remove it"));
}

bool decisions_check(const struct term *term)
{
    if (!has_table(term)) {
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

/* ---- One deadline ---------------------------------------------------------*/

struct deciding {
    const struct term *term;
    const struct due *due;
    const struct rubric *lab;
    struct staff_tables tables;
    json_t *first_graded; /* the set of the tests that no earlier one graded */
};

static const struct due *named_in(const struct reading *r)
{
    const struct deciding *deciding = r->context;
    char *name = reading_cell(r, table_column(&r->table, "deadline"));
    const struct due *due = term_find(deciding->term, name);
    free(name);
    return due;
}

static bool is_of_deadline(struct reading *r)
{
    const struct deciding *deciding = r->context;
    const struct due *named = named_in(r);
    return named && due_for(deciding->term, named) == deciding->due;
}

/* *part becomes "" for all parts, and NULL for the deadline's own tests. */
static bool read_part(const struct reading *r, const char **part)
{
    const struct deciding *deciding = r->context;
    const struct due *named = named_in(r);
    char *cell = reading_cell(r, table_column(&r->table, "part"));
    bool ok = true;

    if (cell_is_blank(cell)) {
        *part = named == deciding->due ? NULL : named->part;
    } else if (strcasecmp(cell, DECISIONS_ALL) == 0) {
        *part = "";
        ok = !is_filled(&r->table, r->row, "points score") ||
             table_complain(&r->table, r->row,
                            "only an extension can cover '" DECISIONS_ALL
                            "'; write '" DECISIONS_TOTAL "' to correct this "
                            "deadline alone, or leave the part empty");
    } else if (strcasecmp(cell, DECISIONS_TOTAL) == 0) {
        *part = "";
        ok = !is_filled(&r->table, r->row, "until " HEADINGS_OF_DAYS) ||
             table_complain(&r->table, r->row,
                            "only a correction can be of the '" DECISIONS_TOTAL
                            "'; write '" DECISIONS_ALL "' to extend every "
                            "deadline of the lab, or leave the part empty");
    } else {
        *part = staff_tables_part(r->tables->rubric, cell);
        ok = *part ||
             table_complain(&r->table, r->row,
                            "the lab %s has no part '%s'; leave the cell "
                            "empty for the tests of this deadline",
                            named->lab, cell);
    }
    free(cell);
    return ok;
}

/* A part such as "strict" grows at each deadline, and a correction covers only
 * the tests that it has at its own. */
static bool read_correction(struct reading *r, const char *part)
{
    struct deciding *deciding = r->context;
    deciding->tables.whole = r->tables->rubric;
    r->part = part ? part : deciding->due->name;
    r->tests = !part     ? json_incref(deciding->first_graded)
               : part[0] ? standing_tests_of_part(r->tables->rubric, part)
                         : NULL;

    if (part && part[0] && json_object_size(r->tests) == 0) {
        json_object_update_new(r->tests,
                               standing_tests_of_part(deciding->lab, part));
        deciding->tables.whole = deciding->lab;
    }

    bool ok =
        (!r->tests || json_object_size(r->tests) > 0 ||
         table_complain(
             &r->table, r->row,
             "%s has no tests of its own to correct; name "
             "another part in a column \"part\", or write " DECISIONS_TOTAL
             " there",
             r->part)) &&
        corrections_collect(r);
    json_decref(r->tests);
    return ok;
}

static bool read_row(struct reading *r)
{
    const char *part;
    return read_part(r, &part) &&
           reading_extension(r, "until", part ? part : STANDING_DUE) &&
           (!is_filled(&r->table, r->row, HEADINGS_OF_AMOUNTS) ||
            read_correction(r, part));
}

static json_t *first_graded(const struct due *due, const struct rubric *rubric,
                            const json_t *earlier)
{
    json_t *tests = json_object();
    for (size_t i = 0; i < rubric->count; i++) {
        bool is_new = true;
        for (size_t k = 0; k < json_array_size(earlier); k++) {
            const json_t *deadline = json_array_get(earlier, k);
            is_new &= !member_is(deadline, "lab", due->lab) ||
                      !json_object_get(json_object_get(deadline, "tests"),
                                       rubric->items[i].name);
        }
        if (is_new) {
            json_object_set_new(tests, rubric->items[i].name, json_true());
        }
    }
    return tests;
}

bool decisions_read(const struct term *term, const struct due *due,
                    const struct staff_tables *tables, const json_t *earlier,
                    const struct rubric *lab)
{
    if (!has_table(term)) {
        return true;
    }

    struct deciding deciding = {term, due, lab, *tables, NULL};
    struct reading *r =
        reading_begin(&deciding.tables, term->decisions, "deadline");
    if (!r) {
        return false;
    }

    for (size_t k = 0; k < r->table.columns; k++) {
        r->other[k] = !table_column_is(&r->table, k, HEADINGS_OF_PEOPLE);
    }
    r->part_column = -1;
    r->is_grant = true;
    r->is_wanted = is_of_deadline;
    r->context = &deciding;
    json_t *corrections = r->collected = json_array();
    deciding.first_graded = first_graded(due, tables->rubric, earlier);

    bool ok =
        reading_end(r, reading_rows(r, read_row) && reading_knows_all(r)) &&
        corrections_apply(corrections);
    json_decref(deciding.first_graded);
    json_decref(corrections);
    return ok;
}
