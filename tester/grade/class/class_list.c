/* class_list.c - joins a list of the class with its submissions.
 * Layer: tester/grade/class. See class_list.h. */
#include "tester/grade/class/class_list.h"

#include <string.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/grade/class/ids.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/mentions.h"
#include "tester/grade/class/same_ids.h"
#include "tester/run/intake/submission.h"
#include "tester/util/text.h"

#define HEADINGS_OF_TEAMS "team teamname group groupname"

struct row {
    json_t *identity; /* NULL: it is no person's */
    char *team;       /* without case */
    struct match match;
    struct student *of_team; /* the submission that bears the team's name */
    struct person *uploader; /* of that one */
    struct person *person;
};

static bool has_cell(const struct table *table, size_t row,
                     bool (*fits)(const char *cell))
{
    bool has = false;
    for (size_t k = 0; !has && k < table->columns; k++) {
        OWNED char *cell = table_cell(table, row, k);
        has = fits(cell);
    }
    return has;
}

bool class_list_is_assignment(const char *heading)
{
    const char *open = strrchr(heading, '(');
    return open && open[1] != ')' &&
           strcmp(open + 1 + strspn(open + 1, "0123456789"), ")") == 0;
}

static bool is_points_possible(const char *cell)
{
    return strcasecmp(cell, "Points Possible") == 0;
}

/* Canvas translates the label, but only the rows above the students lack an id.
 */
bool class_list_is_maximum(const struct table *table, size_t row)
{
    if (has_cell(table, row, is_points_possible)) {
        return true;
    }
    int column = row <= table->first + 1 ? table_column(table, "id") : -1;
    OWNED char *id = table_cell(table, row, (size_t)column);
    bool is = false;
    for (size_t k = 0; column >= 0 && !id[0] && k < table->columns; k++) {
        double points;
        OWNED char *heading = table_cell(table, table->first - 1, k);
        OWNED char *cell = table_cell(table, row, k);
        is |= class_list_is_assignment(heading) && table_number(cell, &points);
    }
    return is;
}

/* Staff may have moved columns. Canvas may put a row about posting policies
 * above the maximum. */
enum layout class_list_origin(const struct table *table)
{
    if (has_cell(table, table->first, matching_is_participant)) {
        return LAYOUT_MOODLE;
    }
    return table_column(table, "id") >= 0 &&
                   (class_list_is_maximum(table, table->first) ||
                    class_list_is_maximum(table, table->first + 1) ||
                    (table_column(table, "student lastname") == 0 &&
                     table_column(table, "section") > 0))
               ? LAYOUT_CANVAS
               : LAYOUT_PLAIN;
}

static const char *first_of(const struct row *row, const char *list)
{
    const char *text = json_string_value(
        json_array_get(json_object_get(row->identity, list), 0));
    return text ? text : "";
}

/* Moodle and Canvas name a team's submission after the team. The number beside
 * that name need not be a member's, so it must not be matched. */
static void read_row(struct roster *roster, const struct table *table,
                     const bool *other, size_t number, struct row *row)
{
    int team = table_column(table, HEADINGS_OF_TEAMS);
    char *cell = table_cell(table, number, (size_t)team);
    row->team = matching_folded(cell);
    row->identity = class_list_is_maximum(table, number) ||
                            matching_is_filler(roster, table, number)
                        ? NULL
                        : matching_identity(table, number, other);
    int named = row->identity && row->team[0] != '\0'
                    ? matching_find_name(roster, cell).person
                    : MATCH_NOBODY;
    free(cell);
    if (named >= 0 && roster->people[named]->student) {
        /* A grade book may have known the uploader by that number. */
        struct person *uploader = row->uploader = roster->people[named];
        uploader->is_team |= !(roster->is_of_term && uploader->is_listed);
        row->of_team = roster->people[named]->student;
    }
}

/* In a platform's own export the number decides, because names repeat. */
static bool is_native(const struct roster *roster, const struct table *table)
{
    return roster->layout != LAYOUT_PLAIN &&
           class_list_origin(table) == roster->layout;
}

static bool match_rows(const struct roster *roster, const struct table *table,
                       struct row *rows)
{
    OWNED struct mention *mentions =
        lab_xcalloc(table->count + 1, sizeof(*mentions));
    for (size_t i = 0; i < table->count; i++) {
        mentions[i] = (struct mention){
            i, rows[i].identity,
            matching_find_number(roster, first_of(&rows[i], "ids"))};
    }
    bool ok = is_native(roster, table) ||
              mentions_match(roster, table, mentions, table->count);
    for (size_t i = 0; i < table->count; i++) {
        int person = mentions[i].match.person;
        rows[i].match = mentions[i].match;
        if (person >= 0 && roster->people[person]->is_team) {
            rows[i].match.person = MATCH_NOBODY;
        }
    }
    return ok;
}

static bool have_same_id(const struct row *a, const struct row *b)
{
    OWNED char *x = matching_folded(first_of(a, "ids"));
    OWNED char *y = matching_folded(first_of(b, "ids"));
    return x[0] != '\0' && strcmp(x, y) == 0;
}

/* Of two rows that fit one person, the closer one is that person's. */
static bool settle_matches(const struct roster *roster,
                           const struct table *table, struct row *rows)
{
    OWNED struct row **closest =
        lab_xcalloc(roster->people_count + 1, sizeof(void *));
    bool ok = true;
    for (size_t i = table->first; ok && i < table->count; i++) {
        struct match match = rows[i].match;
        if (match.person == MATCH_SEVERAL) {
            ok = table_complain(table, i,
                                "'%s' fits several people; add a column \"id\" "
                                "or \"email\" that tells them apart",
                                member_text(rows[i].identity, "label"));
        } else if (match.person >= 0 &&
                   (!closest[match.person] ||
                    match.closeness < closest[match.person]->match.closeness)) {
            closest[match.person] = &rows[i];
        }
    }
    for (size_t i = table->first; ok && i < table->count; i++) {
        struct match *match = &rows[i].match;
        const struct row *other =
            match->person >= 0 ? closest[match->person] : NULL;
        if (!other || other == &rows[i] ||
            (matching_lists_uploads(table) && have_same_id(other, &rows[i])) ||
            json_equal(other->identity, rows[i].identity)) {
            continue;
        }
        if (other->match.closeness == match->closeness) {
            ok = table_complain(table, i,
                                "this line and an earlier one both fit '%s'; "
                                "add the id that the download has",
                                roster->people[match->person]->name);
        }
        match->person = MATCH_NOBODY;
    }
    return ok;
}

static void replace(char **text, const char *new_text)
{
    free(*text);
    *text = lab_xstrdup(new_text);
}

static void enrol(struct roster *roster, struct row *row)
{
    size_t number = row->match.person >= 0 ? (size_t)row->match.person
                                           : roster->people_count;
    const json_t *names = json_object_get(row->identity, "names");
    const json_t *ids = json_object_get(row->identity, "ids");
    struct person *person = row->person =
        row->match.person >= 0 ? roster->people[number]
                               : roster_add_person(roster, NULL, "", "");
    person->student = person->student ? person->student : row->of_team;
    if (person->name[0] == '\0' ||
        (!person->is_listed && json_array_size(names) > 0)) {
        replace(&person->name, member_text(row->identity, "label"));
    }
    if (person->id[0] == '\0') {
        replace(&person->id, first_of(row, "ids"));
        if (!json_object_get(row->identity, "participant")) {
            ids_add(person->known, ID_OTHER, person->id); /* as in roster.c */
        }
    }
    ids_add_row(person->known, row->identity);
    person->is_listed = true;
    if (row->team[0] != '\0') {
        replace(&person->team, row->team);
    }
    for (size_t i = 0; i < json_array_size(names); i++) {
        matching_add_name(roster, number,
                          json_string_value(json_array_get(names, i)));
    }
    for (size_t i = 0; i < json_array_size(ids); i++) {
        matching_add_id(roster, number,
                        json_string_value(member_at(row->identity, "kinds", i)),
                        json_string_value(json_array_get(ids, i)));
    }
}

/* A member shares the work only if the team has handed in exactly one. */
static void share_submissions(const struct table *table, const struct row *rows)
{
    json_auto_t *firsts =
        json_object(); /* by team: a row, or null for several */
    for (size_t i = table->first; i < table->count; i++) {
        const json_t *first = json_object_get(firsts, rows[i].team);
        if (!rows[i].person || !rows[i].person->student || !rows[i].team[0]) {
            continue;
        }
        if (!first) {
            member_set_number(firsts, rows[i].team, (double)i);
        } else if (json_is_integer(first) &&
                   rows[json_integer_value(first)].person->student !=
                       rows[i].person->student) {
            json_object_set_new(firsts, rows[i].team, json_null());
        }
    }
    for (size_t i = table->first; i < table->count; i++) {
        const json_t *first = json_object_get(firsts, rows[i].team);
        if (rows[i].person && !rows[i].person->student &&
            json_is_integer(first)) {
            rows[i].person->student =
                rows[json_integer_value(first)].person->student;
        }
    }
}

/* Classroom 50 repeats a team's uploads in the rows of each member. The
 * repository is named after one of them, or after nobody, as in "group-1". */
static void share_repositories(const struct roster *roster,
                               const struct table *table,
                               const struct row *rows)
{
    for (size_t i = table->first; i < table->count; i++) {
        OWNED char *name = matching_repository(table, i);
        struct student *student = roster_find(roster, name);
        if (student && rows[i].person && !rows[i].person->student) {
            rows[i].person->student = student;
            for (size_t k = 0; k < roster->people_count; k++) {
                struct person *owner = roster->people[k];
                owner->is_team |=
                    owner->student == student && !owner->is_listed;
            }
        }
    }
}

static bool have_same_sources(const struct student *a, const struct student *b)
{
    struct submission x, y;
    const struct assignment any = {.roles = 0};
    bool read = submission_read(&x, a->path, &any);
    read &= submission_read(&y, b->path, &any);
    bool same = read && !x.refusal[0] && strcmp(x.hash.hex, y.hash.hex) == 0;
    submission_free(&x);
    submission_free(&y);
    return same;
}

/* Older Moodle versions put a copy of a team's files into each member's folder,
 * so a member without a folder has no share in the work. */
static void join_copies(struct roster *roster, const struct table *table,
                        const struct row *rows)
{
    json_auto_t *firsts = json_object();
    for (size_t i = table->first; i < table->count; i++) {
        struct student *own = rows[i].person ? rows[i].person->student : NULL;
        const json_t *first = json_object_get(firsts, rows[i].team);
        if (!own || !rows[i].team[0] ||
            strcmp(rows[i].team, "default group") == 0) {
            continue;
        }
        if (!first) {
            member_set_number(firsts, rows[i].team, (double)i);
            continue;
        }
        struct student *kept = rows[json_integer_value(first)].person->student;
        if (kept != own && have_same_sources(kept, own)) {
            roster_replace(roster, own, kept);
        }
    }
}

/* A row of the team must have turned out to be its uploader. */
static bool knows_uploader(const struct table *table, const struct row *rows,
                           size_t number)
{
    const struct person *uploader = rows[number].uploader;
    return !uploader || uploader->is_team ||
           (uploader->team && strcmp(uploader->team, rows[number].team) == 0) ||
           table_complain(table, number,
                          "the upload %s bears the name of this team, but the "
                          "number of '%s', whom the team lacks; give that "
                          "person a row with the name in the grade book, or "
                          "correct the number in the upload's name",
                          uploader->student->name, uploader->name);
}

/* After share_submissions(), any upload of a partner is one of several. */
static bool knows_upload(const struct table *table, const struct row *rows,
                         size_t number)
{
    const struct row *own = &rows[number];
    for (size_t i = table->first; own->person && !own->person->student &&
                                  own->team[0] && i < table->count;
         i++) {
        if (rows[i].person && rows[i].person->student &&
            strcmp(rows[i].team, own->team) == 0) {
            return table_complain(
                table, number,
                "this team has several uploads, so it is unclear which one "
                "counts for '%s'; keep only one of them, or leave this "
                "person's team empty",
                own->person->name);
        }
    }
    return true;
}

/* Mark the columns that identify nobody, even if their numbers happen to. */
static void mark_others(const struct table *table, int scores, bool *other)
{
    int team = table_column(table, HEADINGS_OF_TEAMS);
    for (size_t k = 0; k < table->columns; k++) {
        OWNED char *heading = table_cell(table, table->first - 1, k);
        other[k] = (int)k == team || (int)k == scores ||
                   class_list_is_assignment(heading);
    }
}

bool class_list_merge(struct roster *roster, struct table *table, int scores)
{
    bool other[TABLE_COLUMNS_MAX] = {false}, is_book = scores >= 0;
    mark_others(table, scores, other);
    if (!is_native(roster, table)) {
        same_ids_find(roster, table, other);
    }

    OWNED struct row *rows = lab_xcalloc(table->count + 1, sizeof(*rows));
    for (size_t i = table->first; i < table->count; i++) {
        read_row(roster, table, other, i, &rows[i]);
    }
    bool ok =
        match_rows(roster, table, rows) && settle_matches(roster, table, rows);
    for (size_t i = table->first; ok && i < table->count; i++) {
        if (i > 0 && matching_lists_uploads(table) &&
            have_same_id(&rows[i - 1], &rows[i])) {
            rows[i].person = rows[i - 1].person;
        } else if (rows[i].identity) {
            enrol(roster, &rows[i]);
            rows[i].person->book_row = is_book ? i : rows[i].person->book_row;
        }
    }
    if (ok && class_list_origin(table) == LAYOUT_MOODLE) {
        join_copies(roster, table, rows);
    } else if (ok) {
        share_repositories(roster, table, rows);
        share_submissions(table, rows);
    }
    for (size_t i = table->first; roster->is_of_term && i < table->count; i++) {
        ok = ok && knows_uploader(table, rows, i) &&
             (is_book || class_list_origin(table) == LAYOUT_MOODLE ||
              knows_upload(table, rows, i));
    }
    for (size_t i = table->first; i < table->count; i++) {
        json_decref(rows[i].identity);
        free(rows[i].team);
    }
    return ok;
}
