/* staff_rows.c - goes through the rows of one of the staff's tables.
 * Layer: tester/grade/class. See staff_rows.h. */
#include "tester/grade/class/staff_rows.h"

#include <math.h>
#include <string.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/grade/class/given_table.h"
#include "tester/grade/class/ids.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/mentions.h"
#include "tester/grade/class/others.h"
#include "tester/grade/class/same_ids.h"
#include "tester/grade/remarks.h"
#include "tester/grade/standing.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

char *reading_cell(const struct reading *r, int column)
{
    return table_cell(&r->table, r->row, (size_t)column);
}

bool cell_is_blank(const char *cell)
{
    return cell[0] == '\0' || strcmp(cell, "-") == 0;
}

json_t *reading_standing(const struct reading *r)
{
    const struct person *person = r->tables->roster->people[r->person];
    return roster_standing(person);
}

bool reading_give(struct reading *r, const char *member, const char *part,
                  time_t value)
{
    const struct student *student =
        r->tables->roster->people[r->person]->student;
    OWNED char *own = text_of("%d %s %s", r->person, member, part);
    OWNED char *shared =
        text_of("/%s/%s %s", student ? student->name : own, member, part);
    bool ok = !json_object_get(r->given, own) ||
              member_number(r->given, own) == (double)value ||
              matching_lists_uploads(&r->table) ||
              table_complain(&r->table, r->row,
                             "an earlier line says something else about '%s'; "
                             "keep only the row that should count",
                             r->label);
    const json_t *days = json_object_get(reading_standing(r), member);
    if (json_is_number(days) && json_number_value(days) != (double)value &&
        !json_object_get(r->given, shared)) {
        remark(REMARK_INPUT, NULL,
               "%s:%d: the %ld free late days of '%s' replace the %.0f of an "
               "earlier file",
               r->table.path, table_line(&r->table, r->row), (long)value,
               r->label, json_number_value(days));
    }
    member_set_number(r->given, own, (double)value);
    if (!json_object_get(r->given, shared) ||
        member_number(r->given, shared) < (double)value) {
        member_set_number(r->given, shared, (double)value);
        if (strcmp(member, "late_days") == 0) {
            member_set_number(reading_standing(r), member, (double)value);
        } else if (strcmp(member, "submitted") == 0 ||
                   value >= standing_get(reading_standing(r), member, part)) {
            standing_set(reading_standing(r), member, part, value);
        }
    }
    return ok;
}

bool reading_time(const struct reading *r, const char *text, time_t *when)
{
    *when = STANDING_ON_TIME;
    const char *flaw = strcasecmp(text, "on time") == 0
                           ? NULL
                           : timestamp_parse(text, r->tables->hints, when);
    return !flaw || table_complain(&r->table, r->row, "'%s' %s", text, flaw);
}

bool reading_deadline(const struct reading *r, const char *text, time_t *when)
{
    if (!reading_time(r, text, when)) {
        return false;
    }

    *when += r->tables->rubric->is_strict && *when % 60 == 0 ? 59 : 0;
    return true;
}

bool reading_give_time(struct reading *r, const char *member, const char *part,
                       const char *text)
{
    time_t when;
    return reading_time(r, text, &when) && reading_give(r, member, part, when);
}

bool reading_days(const struct reading *r, const char *headings, bool are_free,
                  time_t *value)
{
    enum { DAYS_MAX = 365, DAY_S = 86400 };
    double days = 0;
    OWNED char *cell = reading_cell(r, table_column(&r->table, headings));
    bool ok = cell_is_blank(cell) ||
              (table_number(cell, &days) && days >= 0 && days <= DAYS_MAX &&
               (!are_free || days == floor(days))) ||
              table_complain(&r->table, r->row,
                             "'%s' must be a %snumber of days from 0 to %d",
                             cell, are_free ? "whole " : "", DAYS_MAX);

    *value = cell_is_blank(cell) || !ok
                 ? -1
                 : (time_t)round(days * (are_free ? 1 : DAY_S));
    return ok;
}

/* Without a part, they are free late days. */
static bool give_days(struct reading *r, const char *headings, const char *part)
{
    time_t value;
    return reading_days(r, headings, !part, &value) &&
           (value < 0 || reading_give(r, part ? "extra_days" : "late_days",
                                      part ? part : "", value));
}

bool reading_extension(struct reading *r, const char *headings_of_until,
                       const char *part)
{
    OWNED char *until =
        reading_cell(r, table_column(&r->table, headings_of_until));
    return (cell_is_blank(until) ||
            reading_give_time(r, "until", part, until)) &&
           give_days(r, HEADINGS_OF_DAYS, part) &&
           give_days(r, HEADINGS_OF_LATE_DAYS, NULL);
}

static bool read_part(struct reading *r)
{
    OWNED char *cell = reading_cell(r, r->part_column);
    r->part = cell_is_blank(cell) || strcasecmp(cell, "all") == 0
                  ? r->file_part
                  : staff_tables_part(r->tables->rubric, cell);
    return r->part ||
           table_complain(&r->table, r->row,
                          "the rubric has no part '%s'; leave the cell empty "
                          "for all parts",
                          cell);
}

/* Rows that say nothing, such as Moodle's for those who handed in nothing, need
 * not fit anybody. */
static bool says_something(const struct reading *r)
{
    bool does = false;
    for (size_t k = 0; !does && k < r->table.columns; k++) {
        OWNED char *cell = r->other[k] ? reading_cell(r, (int)k) : NULL;
        does = cell && (int)k != r->part_column && !cell_is_blank(cell);
    }
    return does;
}

struct mentions {
    struct mention *at;
    size_t count;
};

static void add_mention(struct mentions *all, size_t row, json_t *identity)
{
    all->at = lab_xrealloc(all->at, (all->count + 1) * sizeof(*all->at));
    all->at[all->count++] = (struct mention){.row = row, .identity = identity};
}

static struct mentions mentions_of(struct reading *r)
{
    struct mentions all = {NULL, 0};
    for (r->row = r->table.first; r->row < r->table.count; r->row++) {
        if (matching_is_filler(r->tables->roster, &r->table, r->row) ||
            (r->is_wanted && !r->is_wanted(r))) {
            continue;
        }
        json_auto_t *identity = matching_identity(&r->table, r->row, r->other);
        if (!says_something(r)) {
            if (identity && r->is_grant) {
                remark(REMARK_INPUT, NULL,
                       "%s:%d: the row for '%s' is empty, so it "
                       "changes nothing",
                       r->table.path, table_line(&r->table, r->row),
                       member_text(identity, "label"));
            } else if (identity) {
                others_add_row(r->tables->others, identity);
            }
        } else {
            add_mention(&all, r->row, json_incref(identity));
        }
    }
    return all;
}

/* A submission often has the login of one of its members as its name. Under a
 * heading such as "login", that word means the person. */
static bool names_submission(const struct reading *r)
{
    bool may = table_column(&r->table, HEADINGS_OF_PEOPLE) < 0;
    for (size_t k = 0; !may && k < r->table.columns; k++) {
        OWNED char *cell = reading_cell(r, (int)k);
        may = table_column_is(&r->table, k, "submission name id identifier") &&
              strcmp(cell, r->label) == 0;
    }
    return may && roster_find(r->tables->roster, r->label) != NULL;
}

/* A row that names a team's submission need not be about its first member. */
static void learn_ids(const struct reading *r, const struct mention *mention)
{
    const struct roster *roster = r->tables->roster;
    const struct person *person = roster->people[r->person];
    bool is_sure = mention->match.person >= 0 && !person->is_team;

    /* Only then can another person have that submission. */
    bool may_be_team = mention->match.by_submission &&
                       member_at(mention->identity, "ids", 0) &&
                       roster->people_count > roster->student_count;
    for (size_t i = 0; may_be_team && i < roster->people_count; i++) {
        is_sure &= roster->people[i] == person ||
                   roster->people[i]->student != person->student;
    }

    if (is_sure) {
        json_auto_t *ids = json_copy(mention->identity);
        json_object_del(ids, "names");
        ids_add_row(person->known, ids);
    }
}

/* Somebody without an upload may get a score, or an extension for a whole lab.
 */
static bool may_enrol(const struct reading *r)
{
    return r->is_grant && r->tables->is_whole_class && !r->table.is_old;
}

/* A member who has handed in for the team of this name. */
static int member_with_upload(const struct roster *roster, const char *name)
{
    OWNED char *team = matching_folded(name);
    int found = MATCH_NOBODY;
    for (size_t i = 0; found == MATCH_NOBODY && i < roster->people_count; i++) {
        const struct person *person = roster->people[i];
        if (person->student && person->team &&
            strcmp(person->team, team) == 0) {
            found = (int)i;
        }
    }
    return found;
}

static bool read_mention(struct reading *r, const struct mention *mention,
                         bool (*read_row)(struct reading *))
{
    r->row = mention->row;
    r->label = member_text(mention->identity, "label");
    r->person = mention->match.person;
    r->names_submission = names_submission(r);
    if (r->person == MATCH_NOBODY) {
        /* Without the class list, a team is known only by its submission. */
        OWNED char *submission = matching_repository(&r->table, r->row);
        if (roster_find(r->tables->roster, submission)) {
            r->person =
                matching_find_name(r->tables->roster, submission).person;
        }
    }
    if (r->person == MATCH_NOBODY && may_enrol(r)) {
        r->person = others_enrol(r->tables->others, mention->identity,
                                 r->tables->roster);
    }

    if (r->identify) {
        r->identify(r, mention->identity, mention->match);
    } else if (r->person == MATCH_NOBODY && r->tables->roster->is_of_term) {
        r->person = member_with_upload(r->tables->roster, r->label);
        r->names_submission = r->person >= 0;
        if (r->names_submission) {
            return read_part(r) && read_row(r);
        }
    }

    if (r->person >= 0) {
        if (!r->identify || !r->names_submission) {
            learn_ids(r, mention);
        }
        return read_part(r) && read_row(r);
    }
    if (r->person == MATCH_SEVERAL) {
        return table_complain(&r->table, r->row,
                              "'%s' fits several people; use the name of the "
                              "submission in grades.csv, or an id",
                              r->label);
    }
    if (!mention->identity) {
        return table_complain(&r->table, r->row,
                              "this row names nobody; give it a name or an id");
    }
    text_add(&r->strangers, "%s'%s'", r->strangers ? ", " : "", r->label);
    return true;
}

static bool has_only_parts(struct reading *r, size_t column)
{
    size_t filled = 0, parts = 0;
    for (r->row = r->table.first; r->row < r->table.count; r->row++) {
        OWNED char *cell = reading_cell(r, (int)column);
        filled += !cell_is_blank(cell) && strcasecmp(cell, "all") != 0;
        parts += staff_tables_part(r->tables->rubric, cell) != NULL;
    }
    return parts > 0 && parts == filled;
}

/* Without its part, a row would apply to the whole lab. */
static bool overlooks_no_parts(struct reading *r)
{
    if (!r->is_grant || r->part_column >= 0 || r->table.is_old) {
        return true;
    }

    for (size_t k = 0; k < r->table.columns; k++) {
        if (!r->other[k] &&
            !table_column_is(&r->table, k, HEADINGS_OF_PEOPLE) &&
            has_only_parts(r, k)) {
            OWNED char *heading = table_cell(&r->table, r->table.first - 1, k);
            table_complain(&r->table, r->table.first - 1,
                           "the column '%s' names parts; head it \"part\", or "
                           "remove it if the rows are about all parts",
                           heading);
            return false;
        }
    }
    return true;
}

bool reading_rows(struct reading *r, bool (*read_row)(struct reading *))
{
    if (!overlooks_no_parts(r)) {
        return false;
    }

    same_ids_find(r->tables->roster, &r->table, r->other);
    struct mentions all = mentions_of(r);
    bool ok = mentions_match(r->tables->roster, &r->table, all.at, all.count);
    for (size_t i = 0; i < all.count; i++) {
        ok = ok && read_mention(r, &all.at[i], read_row);
        json_decref(all.at[i].identity);
    }
    free(all.at);
    return ok;
}

/* Takes over the table. NULL: it was not read. */
static struct reading *reading_of(const struct staff_tables *tables,
                                  struct table *table, bool was_read)
{
    if (!was_read) {
        table_free(table);
        return NULL;
    }

    struct reading *r = lab_xcalloc(1, sizeof(*r));
    r->tables = tables;
    r->table = *table;
    r->file_part = "";
    r->given = json_object();
    r->part_column = table_column(&r->table, "part");
    reading_use_column(r, "part");
    return r;
}

struct reading *reading_begin(const struct staff_tables *tables,
                              const char *path, const char *headings)
{
    struct table table;
    bool was_read = given_table_read(&table, tables->options, path, headings);
    if (was_read && matching_is_grades(&table)) {
        complain("%s has the grades of a batch, and %s", path, ADVICE_ON_TERMS);
        was_read = false;
    }
    return reading_of(tables, &table, was_read);
}

struct reading *reading_skim(const struct staff_tables *tables,
                             const char *path, const char *headings)
{
    struct table table;
    struct table_file file = {.path = path, .is_skimmed = true};
    bool was_read = table_read(&table, file, headings);
    return reading_of(tables, &table, was_read);
}

int reading_use_column(struct reading *r, const char *headings)
{
    int column = table_column(&r->table, headings);
    if (column >= 0) {
        r->other[column] = true;
    }
    return column >= 0;
}

bool reading_knows_all(const struct reading *r)
{
    if (!r->strangers || !r->tables->is_whole_class) {
        return true;
    }

    complain(
        "in %s, nobody is known as %s; use the names in grades.csv. To "
        "add somebody who has handed in nothing, %s with a column \"name\"",
        r->table.path, r->strangers,
        r->tables->options->term.deadline ? "give that deadline a teams.csv"
                                          : "give --class a list");
    return false;
}

bool reading_end(struct reading *r, bool ok)
{
    if (ok && r->strangers && r->tables->is_whole_class) {
        remark(REMARK_INPUT, NULL, "in %s, nobody is known as %s",
               r->table.path, r->strangers);
    } else if (ok && r->strangers && r->is_grant) {
        remark(REMARK_INPUT, NULL,
               "in %s, the rows for %s do not apply, because no "
               "submission here has such a name%s%s",
               r->table.path, r->strangers,
               r->tables->roster->student_count == 1 ? "; this one is " : "",
               r->tables->roster->student_count == 1
                   ? r->tables->roster->students[0]->name
                   : "");
    }
    table_free(&r->table);
    json_decref(r->given);
    free(r->strangers);
    free(r);
    return ok;
}
