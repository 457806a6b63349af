/* decisions.c - applies a deadline's rows of the table of decisions.
 * Layer: tester/grade/term. See decisions.h. */
#include "tester/grade/term/decisions.h"

#include <string.h>
#include <sys/param.h>

#include "base/owned.h"
#include "tester/grade/class/corrections.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/remarks.h"
#include "tester/grade/term/addressees.h"
#include "tester/grade/term/owners.h"
#include "tester/util/text.h"

struct deciding {
    const struct term *term;
    const struct due *due;
    size_t page;
    struct addressees addressees;
    struct grants *grants;
};

static const struct due *named_in(const struct reading *r)
{
    const struct deciding *deciding = r->context;
    OWNED char *name = reading_cell(r, table_column(&r->table, "deadline"));
    return term_find(deciding->term, name);
}

static bool is_of_deadline(struct reading *r)
{
    const struct deciding *deciding = r->context;
    const struct due *named = named_in(r);
    return named && owner_of_part(deciding->term, named) == deciding->due;
}

static void identify(struct reading *r, const json_t *identity,
                     struct match match)
{
    struct deciding *deciding = r->context;
    addressees_find(&deciding->addressees, r, identity, match);
}

static bool is_filled(const struct reading *r, const char *headings)
{
    return decisions_have_cell(&r->table, r->row, headings);
}

/* ---- What a row covers ----------------------------------------------------*/

struct scope {
    enum { OF_DEADLINE, OF_TOTAL, OF_PART, OF_LAB } kind;
    const char *part;
    json_t *tests; /* the set of those that earn points at this deadline */
};

/* In 0.10, a part also covered every test that needs it. */
static json_t *tests_of(const struct reading *r, const char *part)
{
    const struct rubric *rubric = r->tables->rubric;
    bool is_converted = r->tables->options->term.is_converted;
    json_t *tests = json_object();
    for (const struct item *item = rubric->items;
         item < rubric->items + rubric->count; item++) {
        const struct item *home =
            due_home(rubric, item, (struct word_list){NULL, 0});
        if (!item->prerequisite &&
            (!part || strcmp(item->part, part) == 0 ||
             strcmp(home->part, part) == 0 ||
             (is_converted && item->needs && strcmp(item->needs, part) == 0))) {
            json_object_set_new(tests, item->name, json_true());
        }
    }
    return tests;
}

static bool read_kind(const struct reading *r, const char *cell,
                      struct scope *scope)
{
    const struct deciding *deciding = r->context;
    const struct due *named = named_in(r);
    if (cell_is_blank(cell)) {
        scope->kind = named == deciding->due ? OF_DEADLINE : OF_PART;
        scope->part = named == deciding->due ? NULL : named->part;
        return true;
    }

    if (strcasecmp(cell, DECISIONS_ALL) == 0) {
        scope->kind = OF_LAB;
        return !is_filled(r, "points score") ||
               table_complain(&r->table, r->row,
                              "only an extension can cover '" DECISIONS_ALL
                              "'; leave the part empty to correct this "
                              "deadline");
    }
    if (strcasecmp(cell, DECISIONS_TOTAL) == 0) {
        scope->kind = OF_TOTAL;
        return !is_filled(r, "until " HEADINGS_OF_DAYS) ||
               table_complain(
                   &r->table, r->row,
                   "only a correction can be of the '" DECISIONS_TOTAL
                   "'; write '" DECISIONS_ALL "' to extend every "
                   "deadline of the lab, or leave the part empty");
    }

    scope->kind = OF_PART;
    scope->part = staff_tables_part(r->tables->rubric, cell);
    return scope->part ||
           table_complain(&r->table, r->row,
                          "the lab %s has no part '%s'; leave the cell empty "
                          "for the tests of this deadline",
                          named->lab, cell);
}

/* The caller releases its tests in any case. */
static bool read_scope(const struct reading *r, struct scope *scope)
{
    const struct deciding *deciding = r->context;
    char *cell = reading_cell(r, table_column(&r->table, "part"));
    bool ok = read_kind(r, cell, scope);
    free(cell);

    scope->tests = tests_of(r, scope->part);
    return ok &&
           (json_object_size(scope->tests) > 0 ||
            due_is_converted(deciding->due) ||
            table_complain(&r->table, r->row,
                           "no test of part %s earns points at %s; name the "
                           "deadline that has that part",
                           scope->part, deciding->due->name));
}

/* ---- Extensions and free days ---------------------------------------------*/

static bool read_amounts(const struct reading *r, struct grant *grant)
{
    time_t until = 0, extra, days;
    char *cell = reading_cell(r, table_column(&r->table, "until"));
    bool ok = (cell_is_blank(cell) || reading_deadline(r, cell, &until)) &&
              reading_days(r, HEADINGS_OF_DAYS, false, &extra) &&
              reading_days(r, HEADINGS_OF_LATE_DAYS, true, &days);
    free(cell);

    if (ok) {
        grant->extension = (struct extension){until, MAX(0, extra)};
        grant->late_days = days < 0 ? NO_LATE_DAYS : (int)days;
    }
    return ok;
}

/* Two rows with the same subject must not give it different values. */
static bool is_consistent(struct reading *r, const char *what, const char *part,
                          time_t value)
{
    OWNED char *key =
        text_of("%d %d %s %s", r->person, r->names_submission, what, part);
    bool is = !json_object_get(r->given, key) ||
              member_number(r->given, key) == (double)value;
    member_set_number(r->given, key, (double)value);

    return is || table_complain(&r->table, r->row,
                                "an earlier line says something else about "
                                "'%s'; keep only the row that should count",
                                r->label);
}

static bool agrees_with_earlier(struct reading *r, const struct scope *scope,
                                const struct grant *grant)
{
    const char *part = scope->kind == OF_LAB ? "/"
                       : scope->part         ? scope->part
                                             : "";
    struct extension extension = grant->extension;
    return (extension.until == 0 ||
            is_consistent(r, "until", part, extension.until)) &&
           (extension.extra_days == 0 ||
            is_consistent(r, "days", part, extension.extra_days)) &&
           (grant->late_days == NO_LATE_DAYS ||
            is_consistent(r, "late days", "", grant->late_days));
}

/* In 0.10, a row could extend another deadline's part, and a member's row
 * extended the whole team. Both decide who has free days left. */
static bool read_grant(struct reading *r, const struct scope *scope)
{
    const struct deciding *deciding = r->context;
    const struct term *term = deciding->term;
    const struct due *due = deciding->due;
    struct grant grant = {.only = scope->kind == OF_LAB ? NULL : due};
    if (!read_amounts(r, &grant) || !agrees_with_earlier(r, scope, &grant)) {
        return false;
    }

    time_t until = grant.extension.until;
    if (until != 0 && until <= r->tables->deadline && grant.only &&
        !due_is_converted(due)) {
        remark(REMARK_INPUT, NULL,
               "%s:%d: the time under \"until\" is not after the deadline of "
               "%s, so it extends nothing; correct it, or remove it",
               COURSE_DECISIONS, table_line(&r->table, r->row), due->name);
    }

    if (scope->part && json_object_size(scope->tests) == 0) {
        const struct due *part = term_part(term, due->lab, scope->part);
        const struct due *owner = owner_of_part(term, part);
        grant.only = owner ? owner : part;
    }

    const struct roster *roster = r->tables->roster;
    const struct student *student = roster->people[r->person]->student;
    for (size_t i = 0; i < roster->people_count; i++) {
        if (addressees_have(&deciding->addressees, r, i) ||
            (due_is_converted(due) && student && !roster->people[i]->is_team &&
             roster->people[i]->student == student)) {
            grant.who = (struct person_at){deciding->page, i};
            *APPEND_TO(deciding->grants->at, deciding->grants->count) = grant;
        }
    }

    /* The team's own report shows what was granted to all of it. */
    if (r->names_submission && student && (!grant.only || grant.only == due)) {
        standing_extend(student->standing, grant.extension);
    }
    return true;
}

/* ---- Corrections ----------------------------------------------------------*/

/* Has it covered tests of other deadlines in 0.10, and cannot be divided? */
static bool is_of_history(const struct reading *r, const struct scope *scope)
{
    const struct deciding *deciding = r->context;
    const struct due *due = deciding->due;
    if (!due_is_converted(due) || is_filled(r, "accept")) {
        return false;
    }

    bool has_earlier = false;
    for (const struct due *at = deciding->term->dues; at < due; at++) {
        has_earlier |= at->lab == due->lab && at->recorded &&
                       (scope->kind == OF_TOTAL ||
                        (scope->part && due_has_part(at, scope->part)));
    }
    return json_object_size(scope->tests) == 0 ||
           (has_earlier && is_filled(r, "score"));
}

/* A team's members may have several uploads, or none. */
static bool correct_each(struct reading *r)
{
    const struct deciding *deciding = r->context;
    const struct roster *roster = r->tables->roster;
    json_auto_t *corrected = json_object();
    struct reading one = *r;
    bool ok = true;

    for (size_t i = 0; ok && i < roster->people_count; i++) {
        const struct student *student = roster->people[i]->student;
        if (addressees_have(&deciding->addressees, r, i) &&
            !(student && json_object_get(corrected, student->name))) {
            one.person = (int)i;
            ok = corrections_collect(&one);
            if (student) {
                json_object_set_new(corrected, student->name, json_true());
            }
        }
    }
    return ok;
}

static bool read_correction(struct reading *r, const struct scope *scope)
{
    const struct deciding *deciding = r->context;
    if (is_of_history(r, scope)) {
        remark(REMARK_INPUT, NULL,
               "%s: the correction for '%s' at %s covers tests of other "
               "deadlines, so it counts only through the difference in "
               "term.csv; to change a score, name the deadline that has it",
               COURSE_DECISIONS, r->label, deciding->due->name);
        return true;
    }

    r->part = scope->part ? scope->part : deciding->due->name;
    r->tests = scope->tests;
    return correct_each(r);
}

static bool read_row(struct reading *r)
{
    struct scope scope = {.part = NULL};
    bool ok =
        read_scope(r, &scope) &&
        (!is_filled(r, HEADINGS_OF_GRANTS) || read_grant(r, &scope)) &&
        (!is_filled(r, HEADINGS_OF_AMOUNTS) || read_correction(r, &scope));
    json_decref(scope.tests);
    return ok;
}

/* Points alone would be lost, since there is no score to add them to. */
static bool has_score_for_points(const struct term *term, const struct due *due,
                                 const struct person *person)
{
    const json_t *correction, *standing = roster_own_standing(person);
    bool has_points = false, has_score = person->student || person->is_team;
    for (size_t i = 0; (correction = member_at(standing, "corrections", i));
         i++) {
        has_points |= json_object_get(correction, "points") != NULL;
        has_score |= json_object_get(correction, "score") != NULL;
    }

    if (has_points && !has_score) {
        complain(
            "%s: %s has handed in nothing for %s, so there is no score to "
            "add points to; put the number under score, or remove that row",
            term->decisions, person->name, due->name);
        return false;
    }
    return true;
}

bool decisions_read(const struct term *term, const struct due *due,
                    const struct staff_tables *tables, size_t page,
                    struct grants *grants)
{
    if (!decisions_exist(term)) {
        return true;
    }

    struct staff_tables own = *tables;
    own.whole = own.rubric;
    struct reading *r = reading_begin(&own, term->decisions, "deadline");
    if (!r) {
        return false;
    }

    struct deciding deciding = {term, due, page, .grants = grants};
    for (size_t k = 0; k < r->table.columns; k++) {
        r->other[k] = !table_column_is(&r->table, k, HEADINGS_OF_PEOPLE);
    }
    r->part_column = -1;
    r->is_grant = true;
    r->is_wanted = is_of_deadline;
    r->identify = identify;
    r->context = &deciding;
    json_auto_t *corrections = r->collected = json_array();

    /* A conversion needs the rows as 0.10 has counted them. */
    bool ok =
        reading_end(r, reading_rows(r, read_row) && reading_knows_all(r)) &&
        (term->is_converting || corrections_differ(corrections)) &&
        corrections_apply(corrections);
    addressees_free(&deciding.addressees);

    /* In 0.10, such points were added to the score of the deadline before. */
    const struct roster *roster = tables->roster;
    for (size_t i = 0; ok && !due_is_converted(due) && i < roster->people_count;
         i++) {
        ok = has_score_for_points(term, due, roster->people[i]);
    }
    return ok;
}
