/* staff_tables.c - reads the staff's tables of times and extensions.
 * Layer: tester/grade/class. See staff_tables.h. */
#include "tester/grade/class/staff_tables.h"

#include <fnmatch.h>
#include <string.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/resubmissions.h"
#include "tester/grade/class/same_ids.h"
#include "tester/grade/class/staff_rows.h"
#include "tester/grade/remarks.h"
#include "tester/grade/standing.h"
#include "tester/run/rubric/course.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

#define HEADINGS_OF_TIMES                                                      \
    "time submitted submittedat submissiontime lastmodifiedsubmission "        \
    "timestamp createdat datetime"
#define HEADINGS_OF_DEADLINES "until deadline due duedate newdeadline"

const char *staff_tables_part(const struct rubric *rubric, const char *name)
{
    for (size_t i = 0; i < json_array_size(rubric->documents); i++) {
        const json_t *parts =
            json_object_get(json_array_get(rubric->documents, i), "parts");
        for (size_t k = 0; k < json_array_size(parts); k++) {
            const char *part = member_text(json_array_get(parts, k), "name");
            if (strcasecmp(part, name) == 0) {
                return part;
            }
        }
    }
    return NULL;
}

static bool is_chosen(const struct rubric *rubric,
                      const struct options *options, const struct item *item)
{
    bool is = options->name_count == 0;
    for (int i = 0; i < options->name_count; i++) {
        is |= !staff_tables_part(rubric, options->names[i]) ||
              strcasecmp(options->names[i], item->part) == 0;
    }
    return is;
}

time_t staff_tables_deadline(const struct rubric *rubric,
                             const struct options *options)
{
    time_t last = 0;
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (item->deadline > last && is_chosen(rubric, options, item)) {
            last = item->deadline;
        }
    }
    return last;
}

/* ---- Times --------------------------------------------------------------*/

bool staff_tables_are_grades(const char *path)
{
    struct table table;
    struct table_file file = {.path = path, .is_skimmed = true};
    bool are =
        table_read(&table, file, "submission") && matching_is_grades(&table);
    table_free(&table);
    return are;
}

bool staff_tables_is_worksheet(const struct table *table)
{
    return table_column(table, "lastmodifiedsubmission") >= 0;
}

static bool looks_like_time(const char *cell)
{
    return fnmatch("*[0-9]:[0-9][0-9]*", cell, 0) == 0 ||
           strncasecmp(cell, "on time", strlen("on time")) == 0;
}

static bool has_time(struct reading *r, size_t column)
{
    bool has = false;
    for (r->row = r->table.first; !has && r->row < r->table.count; r->row++) {
        OWNED char *cell = reading_cell(r, (int)column);
        has = looks_like_time(cell);
    }
    return has;
}

/* Without headings, a column of parts shows by its first cell. */
static void find_part_column(struct reading *r)
{
    r->row = r->table.first;
    for (size_t k = 1; !r->table.headings && k < r->table.columns; k++) {
        OWNED char *cell = reading_cell(r, (int)k);
        if (staff_tables_part(r->tables->rubric, cell)) {
            r->part_column = (int)k;
            r->other[k] = true;
        }
    }
}

/* Times are in the columns named after parts, and in one more: the one with a
 * fitting heading, or else the only one that has times. */
static bool find_time_columns(struct reading *r)
{
    const struct table *table = &r->table;
    int general = -1, unnamed = 0, of_parts = 0;
    for (size_t k = 0; k < table->columns; k++) {
        OWNED char *heading = table_cell(table, table->first - 1, k);
        if (has_time(r, k)) {
            r->time_parts[k] = staff_tables_part(r->tables->rubric, heading);
            r->other[k] = r->time_parts[k] != NULL;
            of_parts += r->other[k];
            unnamed += !r->other[k];
            general = r->other[k] ? general : (int)k;
        }
    }
    if (table_column(table, HEADINGS_OF_TIMES) >= 0) {
        general = table_column(table, HEADINGS_OF_TIMES);
    } else if (unnamed > 1 || table->columns < 2) {
        return table_complain(table, table->first,
                              unnamed > 1 ? "several columns have times; head "
                                            "the one to use \"submitted\""
                                          : "must be name,time");
    } else if (unnamed + of_parts == 0) {
        general = (int)table->columns - 1; /* its first cell gets the blame */
    }
    r->date_column = table_column(table, "date");
    r->date_column = r->date_column == general ? -1 : r->date_column;
    if (general >= 0) {
        r->time_parts[general] = "";
        r->other[general] = true;
    }
    return true;
}

/* The later of a student's extension and due date; 0 if there is neither.
 * Moodle adds the column of due dates if any user or group has an override. */
static bool read_moodle_deadline(const struct reading *r, time_t *until)
{
    static const char words[] = "Extension granted until: ";
    const struct table *table = &r->table;
    OWNED char *status = reading_cell(r, table_column(table, "status"));
    char *granted = strstr(status, words);
    char *end = granted ? strstr(granted, " - ") : NULL;
    if (end) {
        *end = '\0';
    }

    bool is_worksheet = staff_tables_is_worksheet(table);
    OWNED char *due =
        reading_cell(r, is_worksheet ? table_column(table, "duedate") : -1);

    time_t extended = 0, overridden = 0;
    bool ok =
        (!granted || reading_deadline(r, granted + strlen(words), &extended)) &&
        (cell_is_blank(due) || reading_deadline(r, due, &overridden));
    *until = extended > overridden ? extended : overridden;

    return ok;
}

/* Moodle's worksheet is about the parts that are due now. A part such as
 * "strict" has tests of several deadlines, which follow the parts that they
 * need. */
static bool read_moodle_extension(struct reading *r)
{
    const struct rubric *rubric = r->tables->rubric;
    time_t until;
    bool ok = read_moodle_deadline(r, &until);
    for (size_t i = 0; ok && i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        bool is_meant = r->part[0] ? strcmp(item->part, r->part) == 0
                                   : !standing_due_with(rubric, item) &&
                                         item->deadline >= r->tables->deadline;
        if (is_meant && until > item->deadline) {
            ok = reading_give(r, "until", item->part, until);
        }
    }
    return ok;
}

static bool is_after_a_deadline(const struct reading *r, time_t when)
{
    const struct rubric *rubric = r->tables->rubric;
    bool is = false;
    for (size_t i = 0; !is && i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        is = item->deadline != 0 && item->deadline < when &&
             (r->part[0] == '\0' || strcmp(item->part, r->part) == 0);
    }
    return is;
}

/* Classroom 50's time is the date of a commit, which its author chooses. The
 * platform's own tags hold the time at which it began to grade the push. */
static void compare_with_tag(struct reading *r)
{
    enum { QUEUE_S = 600 }; /* allowed for the wait for a runner */
    const struct student *student =
        r->tables->roster->people[r->person]->student;
    time_t counted = standing_get(reading_standing(r), "submitted", r->part);
    if (!student || counted <= STANDING_ON_TIME) {
        return;
    }
    OWNED char *tag = reading_cell(r, table_column(&r->table, "submissiontag"));
    OWNED char *key = text_of("warned %s", student->name);
    struct tm date = {.tm_sec = 0};
    time_t tagged =
        strptime(tag, "submit/%Y-%m-%dT%H-%M-%SZ", &date) ? timegm(&date) : 0;
    if (tagged > counted + QUEUE_S && is_after_a_deadline(r, tagged) &&
        !json_object_get(r->given, key)) {
        json_object_set_new(r->given, key, json_true());
        OWNED char *claimed = lab_xstrdup(timestamp_text(counted));
        remark(REMARK_DOUBTFUL_TIME, student->name,
               "it counts as handed in at %s, but its tag says %s. Students "
               "can set a commit's date, so check when it was pushed, and "
               "correct \"datetime\" in %s:%d",
               claimed, timestamp_text(tagged), r->table.path,
               table_line(&r->table, r->row));
    }
}

/* A time with a tag is about that upload alone, and so outranks any other. */
static bool give_time(struct reading *r, const char *part, char *cell)
{
    struct student *student = r->tables->roster->people[r->person]->student;
    const struct options *options = r->tables->options;
    if (part[0] && options->term.deadline && !options->term.is_converted) {
        return table_complain(&r->table, r->row,
                              "this is a time for part %s, but a deadline has "
                              "one upload and one time; keep only the columns "
                              "name and submitted",
                              part);
    }

    const char *tag = tag_cut(cell);
    bool is_clock = fnmatch("*[0-9][0-9][0-9][0-9]*:*", cell, 0) != 0;
    OWNED char *date = reading_cell(r, is_clock ? r->date_column : -1);
    OWNED char *text = text_of("%s%s%s", date, date[0] ? " " : "", cell);
    OWNED char *confirmed =
        text_of("confirmed %s/%s", part, student ? student->name : "");

    time_t when;
    bool ok = reading_time(r, text, &when);
    if (ok && tag && student && tag_fits(tag, student)) {
        standing_set(student->standing, "submitted", part, when);
        json_object_set_new(r->given, confirmed, json_true());
        student->is_confirmed = true;
    } else if (ok && !tag && !json_object_get(r->given, confirmed)) {
        ok = reading_give(r, "submitted", part, when);
    }

    if (ok && student && !part[0] && staff_tables_is_worksheet(&r->table)) {
        member_set_number(
            student->facts, "platform_time",
            (double)standing_get(student->standing, "submitted", ""));
    }

    return ok;
}

static bool read_time_row(struct reading *r)
{
    bool ok = read_moodle_extension(r);
    for (size_t k = 0; ok && k < r->table.columns; k++) {
        const char *part = r->time_parts[k];
        OWNED char *cell = part ? reading_cell(r, (int)k) : NULL;
        if (cell && !cell_is_blank(cell)) {
            ok = give_time(r, part[0] ? part : r->part, cell);
        }
    }
    if (ok) {
        compare_with_tag(r);
    }
    return ok;
}

/* The class may no longer have the person of such a row. */
static bool is_no_withdrawal(struct reading *r)
{
    bool is_withdrawal = false;
    for (size_t k = 0; k < r->table.columns; k++) {
        OWNED char *cell = r->time_parts[k] ? reading_cell(r, (int)k) : NULL;
        if (cell &&
            strncasecmp(cell, TAG_WITHDRAWN, strlen(TAG_WITHDRAWN)) == 0) {
            json_object_set_new(r->tables->withdrawn,
                                cell + strlen(TAG_WITHDRAWN), json_true());
            is_withdrawal = true;
        }
    }
    return !is_withdrawal;
}

/* Headings in another language name nobody and hold no time. */
static void skip_unknown_headings(struct reading *r)
{
    bool has_digits = false;
    r->row = 0;
    for (size_t k = 0; k < r->table.columns; k++) {
        OWNED char *cell = reading_cell(r, (int)k);
        has_digits |= strpbrk(cell, "0123456789") || looks_like_time(cell);
    }
    r->table.first += !r->table.headings && !has_digits && r->table.count > 1;
}

/* A misspelt name would leave a late upload with the platform's time. */
static bool has_no_strangers(const struct reading *r)
{
    if (!r->strangers || !r->tables->rubric->is_strict ||
        strcasecmp(text_base_name(r->table.path), COURSE_TIMES) != 0) {
        return true;
    }

    complain("in %s, nobody is known as %s; write each name as this deadline's "
             "download, book.csv or teams.csv has it, or remove its row",
             r->table.path, r->strangers);
    return false;
}

bool staff_tables_read_times(const struct staff_tables *tables,
                             const char *path, const char *part)
{
    struct reading *r =
        reading_begin(tables, path, HEADINGS_OF_PEOPLE " " HEADINGS_OF_TIMES);
    if (!r) {
        return false;
    }
    r->file_part = part;
    r->is_wanted = is_no_withdrawal;
    skip_unknown_headings(r);
    find_part_column(r);
    return reading_end(r,
                       r->table.count == 0 || (find_time_columns(r) &&
                                               reading_rows(r, read_time_row) &&
                                               has_no_strangers(r)));
}

bool staff_tables_add_timed_parts(const struct rubric *rubric, const char *path,
                                  json_t *parts)
{
    struct staff_tables tables = {.rubric = rubric};
    struct reading *r =
        reading_skim(&tables, path, HEADINGS_OF_PEOPLE " " HEADINGS_OF_TIMES);
    if (!r) {
        return false;
    }
    skip_unknown_headings(r);
    find_part_column(r);

    for (size_t k = 0; k < r->table.columns; k++) {
        OWNED char *heading = table_cell(&r->table, r->table.first - 1, k);
        if (staff_tables_part(rubric, heading) && has_time(r, k)) {
            json_object_set(parts, staff_tables_part(rubric, heading),
                            json_true());
        }
    }

    for (r->row = r->table.first; r->row < r->table.count; r->row++) {
        OWNED char *cell = reading_cell(r, r->part_column);
        if (staff_tables_part(rubric, cell)) {
            json_object_set(parts, staff_tables_part(rubric, cell),
                            json_true());
        }
    }
    return reading_end(r, true);
}

/* ---- Extensions ---------------------------------------------------------*/

static bool read_extension_row(struct reading *r)
{
    return reading_extension(r, HEADINGS_OF_DEADLINES, r->part);
}

/* A mistyped heading must not cost a student the extension. */
static void warn_of_unknown_columns(const struct reading *r)
{
    bool has_names = table_column(&r->table, HEADINGS_OF_PEOPLE) >= 0;
    for (size_t k = 0; has_names && k < r->table.columns; k++) {
        OWNED char *heading = table_cell(&r->table, r->table.first - 1, k);
        if (!r->other[k] && heading[0] != '\0' &&
            !same_ids_kind(&r->table, k) &&
            !table_column_is(&r->table, k,
                             HEADINGS_OF_PEOPLE " reason note notes comment")) {
            remark(REMARK_INPUT, NULL,
                   "%s: the column '%s' is ignored; the known ones "
                   "are part, days, until and late days",
                   r->table.path, heading);
        }
    }
}

bool staff_tables_read_extensions(const struct staff_tables *tables,
                                  const char *path)
{
    struct reading *r = reading_begin(
        tables, path,
        HEADINGS_OF_DEADLINES " " HEADINGS_OF_DAYS " " HEADINGS_OF_LATE_DAYS);
    if (!r) {
        return false;
    }
    r->is_grant = true;
    int columns = reading_use_column(r, HEADINGS_OF_DEADLINES) +
                  reading_use_column(r, HEADINGS_OF_DAYS) +
                  reading_use_column(r, HEADINGS_OF_LATE_DAYS);
    if (columns == 0) {
        complain(
            "%s needs a row of headings with \"days\", \"until\" or \"late "
            "days\", such as: name,part,days",
            path);
    }

    bool ok = columns > 0 && reading_rows(r, read_extension_row);
    if (ok) {
        warn_of_unknown_columns(r);
    }

    return reading_end(r, ok && (r->table.is_old || reading_knows_all(r)));
}
