/* grants.c - compares extensions and corrections with an earlier batch's.
 * Layer: tester/grade/class. See grants.h. */
#include "tester/grade/class/grants.h"

#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "tester/grade/class/ledger_rows.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/records.h"
#include "tester/grade/remarks.h"
#include "tester/grade/standing.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* The batch from which a part has its times. */
struct origin {
    const struct options *options; /* of this batch */
    const char *path, *part;       /* as in --submitted PART=FILE */
    char *folder;
    json_t *command, *results; /* out_folder.h; the results may be NULL */
    json_t *said;              /* a set of the remarks so far; borrowed */
};

/* A team has a row for each member, and a file may serve several parts. */
static void remark_once(const struct origin *origin, const char *name,
                        char *text)
{
    char *key = text_of("%s/%s", name ? name : "", text);
    if (!json_object_get(origin->said, key)) {
        json_object_set_new_nocheck(origin->said, key, json_true());
        remark(REMARK_NOT_CARRIED, name, "%s", text);
    }
    free(key);
    free(text);
}

/* ---- Extensions ---------------------------------------------------------*/

/* The value that --extensions had in that batch, or NULL. */
static const char *extensions_file(const struct origin *origin)
{
    const json_t *pair;
    for (size_t i = 0; (pair = member_at(origin->command, "options", i)); i++) {
        const char *name = json_string_value(json_array_get(pair, 0));
        if (name && strcmp(name, "--extensions") == 0) {
            return json_string_value(json_array_get(pair, 1));
        }
    }
    return NULL;
}

/* Would `was` give a later deadline than `is` to an item with this part's time?
 */
static bool is_longer(const json_t *was, const json_t *is,
                      const struct rubric *rubric, const char *part)
{
    json_t *then = json_deep_copy(was), *timed = json_object();
    member_set_text(then, "zone", member_text(is, "zone"));
    standing_set(timed, "submitted", part, STANDING_ON_TIME);

    struct lateness *before = lab_xcalloc(rubric->count + 1, sizeof(*before));
    struct lateness *now = lab_xcalloc(rubric->count + 1, sizeof(*now));
    standing_lateness(then, rubric, before);
    standing_lateness(is, rubric, now);

    bool longer = false;
    for (size_t i = 0; i < rubric->count; i++) {
        longer |= before[i].deadline > now[i].deadline &&
                  standing_of_item(timed, "submitted", rubric,
                                   &rubric->items[i]) != 0;
    }

    free(now);
    free(before);
    json_decref(timed);
    json_decref(then);
    return longer;
}

static double free_days_of(const json_t *standing, const struct rubric *rubric)
{
    return json_object_get(standing, "late_days")
               ? member_number(standing, "late_days")
               : (double)rubric->late_days;
}

/* Takes over `what`. A second --extensions would replace the first. */
static void remark_on_extension(const struct origin *origin, const char *name,
                                char *what)
{
    const char *own = origin->options->grade.extensions[0];
    char *text = text_of("the batch of %s gave %s, but this one does not; if "
                         "that should still apply, %s --extensions %s",
                         origin->path, what, own ? "add it to" : "pass it with",
                         own ? own : "FILE");
    if (extensions_file(origin)) {
        text_add(&text, " (that batch had %s)", extensions_file(origin));
    }

    remark_once(origin, name, text);
    free(what);
}

static void compare_extensions(const struct origin *origin,
                               const struct rubric *rubric,
                               const struct student *student, const char *row)
{
    const json_t *was =
        json_object_get(json_object_get(origin->results, "extensions"), row);
    if (!json_is_object(was)) {
        return;
    }

    if (is_longer(was, student->standing, rubric, origin->part)) {
        remark_on_extension(origin, student->name,
                            text_of("an extension for part %s", origin->part));
    }

    double days = free_days_of(was, rubric);
    if (json_object_get(was, "late_days") &&
        days != free_days_of(student->standing, rubric)) {
        remark_on_extension(
            origin, student->name,
            text_of("%.0f free late day%s", days, days == 1 ? "" : "s"));
    }
}

/* Up to 0.6, a batch did not record whom it gave an extension. */
static void compare_options(const struct origin *origin)
{
    if (!json_object_get(origin->results, "extensions") &&
        extensions_file(origin) && !origin->options->grade.extensions[0]) {
        remark_once(origin, NULL,
                    text_of("the batch of %s had --extensions %s, but this one "
                            "has none; repeat the option if it should still "
                            "apply",
                            origin->path, extensions_file(origin)));
    }
}

/* ---- Corrections --------------------------------------------------------*/

static bool has_reason(const json_t *standing, const char *reason)
{
    return element_with(json_object_get(standing, "corrections"), "reason",
                        reason) != NULL;
}

/* The amount may have to change with the total, so the reason identifies a
 * correction. An acceptance is about the earlier code, and is left out. */
static void compare_corrections(const struct origin *origin,
                                const struct person *person, const char *row)
{
    const struct student *student = person->student;
    char *path = text_of("%s/reports/%s/report.json", origin->folder, row);
    json_t *report = file_json(path);
    const json_t *was;

    for (size_t i = 0; (was = member_at(report, "corrections", i)); i++) {
        const char *reason = member_text(was, "reason");
        if (!json_object_get(was, "accept") &&
            !has_reason(student->standing, reason) &&
            !has_reason(person->standing, reason)) {
            bool is_score = json_object_get(was, "score") != NULL;
            remark_once(
                origin, student->name,
                text_of("the batch of %s corrected the score %s %.9g (%s), but "
                        "this one does not; if that should still apply, give "
                        "--corrections a row with the same reason and the "
                        "points to add to the new total",
                        origin->path, is_score ? "to" : "by",
                        member_number(was, is_score ? "score" : "points"),
                        reason));
        }
    }

    json_decref(report);
    free(path);
}

static bool works_alone(const struct roster *roster,
                        const struct person *person)
{
    bool does = true;
    for (size_t i = 0; does && i < roster->people_count; i++) {
        const struct person *other = roster->people[i];
        does = other == person || other->is_team ||
               other->student != person->student;
    }
    return does;
}

/* A member of a team, or somebody who had handed in nothing, has no report that
 * would show the reason. So any correction of that person will do. */
static void compare_own_correction(const struct origin *origin,
                                   const struct roster *roster,
                                   const struct person *person)
{
    char *key = text_of("%s/%s", person->id, person->name);
    bool had = json_object_get(json_object_get(origin->results, "people"), key);
    free(key);

    const json_t *standing = works_alone(roster, person)
                                 ? person->student->standing
                                 : person->standing;
    bool has = json_object_get(standing, "corrections");
    if (had && !has) {
        remark_once(origin, person->student->name,
                    text_of("the batch of %s corrected the score of %s, but "
                            "this one does not; if that should still apply, "
                            "give --corrections a row for it",
                            origin->path,
                            person->name[0] ? person->name : person->id));
    }
}

/* ---- The earlier batch --------------------------------------------------*/

static bool compare_row(struct reading *r)
{
    const struct origin *origin = r->context;
    const struct person *person = r->ledger->roster->people[r->person];
    if (!person->student) {
        return true;
    }

    char *row = reading_own_cell(r, table_column(&r->table, "submission"));
    compare_extensions(origin, r->ledger->rubric, person->student, row);
    compare_corrections(origin, person, row);
    compare_own_correction(origin, r->ledger->roster, person);
    free(row);
    return true;
}

/* People are matched as for their times, since submissions may have other names
 * by now. That first reading has remarked on the rows that fit nobody. */
static bool compare_rows(const struct ledger *ledger, struct origin *origin)
{
    struct ledger quiet = *ledger;
    quiet.is_whole_class = false;
    struct reading *r = reading_begin(&quiet, origin->path, HEADINGS_OF_PEOPLE);
    if (!r) {
        return false;
    }

    /* Every row has a status, so none is skipped as empty. */
    int status = table_column(&r->table, "status");
    if (status >= 0) {
        r->other[status] = true;
    }
    r->context = origin;
    return reading_end(r, reading_rows(r, compare_row));
}

/* The folder in which the file is grades.csv, for the caller to free; or NULL.
 */
static char *folder_of_grades(const char *path)
{
    char *real = realpath(path, NULL);
    if (!real || strcmp(text_base_name(real), "grades.csv") != 0) {
        free(real);
        return NULL;
    }

    *strrchr(real, '/') = '\0';
    return real;
}

static bool compare_batch(const struct ledger *ledger, struct origin *origin)
{
    LAB_ASSERT(origin->part);
    origin->folder = folder_of_grades(origin->path);
    if (!origin->folder) {
        return true;
    }
    origin->command = out_folder_command(origin->folder);
    origin->results = out_folder_results(origin->folder);

    bool ok = !origin->command || compare_rows(ledger, origin);
    if (ok) {
        compare_options(origin);
    }

    json_decref(origin->results);
    json_decref(origin->command);
    free(origin->folder);
    return ok;
}

bool grants_compare(const struct ledger *ledger, const struct options *options)
{
    json_t *said = json_object();
    bool ok = true;
    for (int i = 0; ok && i < options->grade.submitted_count; i++) {
        struct submitted given =
            records_split_submitted(options->grade.submitted[i]);
        struct origin origin = {.options = options,
                                .path = given.when,
                                .part = ledger_part(ledger->rubric, given.part),
                                .said = said};
        ok = !origin.part || compare_batch(ledger, &origin);
        free(given.part);
    }
    json_decref(said);
    return ok;
}
