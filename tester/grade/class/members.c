/* members.c - what concerns one member of a team, and not its upload.
 * Layer: tester/grade/class. See members.h. */
#include "tester/grade/class/members.h"

#include "base/assert.h"
#include "tester/grade/class/corrections.h"
#include "tester/grade/losses.h"
#include "tester/grade/remarks.h"
#include "tester/grade/sheet.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

/* ---- Corrections --------------------------------------------------------*/

static bool is_graded(const struct rubric *rubric, const json_t *correction)
{
    bool is = !json_object_get(correction, "part");
    for (size_t i = 0; !is && i < rubric->count; i++) {
        is = standing_covers(rubric, correction, &rubric->items[i]);
    }
    return is;
}

/* Takes over the list, and leaves out those of parts that are not graded. */
static void set_corrections(const struct rubric *rubric, json_t *standing,
                            json_t *all)
{
    for (size_t i = json_array_size(all); i-- > 0;) {
        if (!is_graded(rubric, json_array_get(all, i))) {
            json_array_remove(all, i);
        }
    }

    json_object_del(standing, "corrections");
    if (json_array_size(all) > 0) {
        json_object_set(standing, "corrections", all);
    }
    json_decref(all);
}

/* The caller owns the list. */
static json_t *corrections_of(const json_t *standing)
{
    json_t *list = json_array();
    json_array_extend(list, json_object_get(standing, "corrections"));
    return list;
}

static bool is_score_of_part(const json_t *correction)
{
    return json_object_get(correction, "part") &&
           json_object_get(correction, "score");
}

/* A member's own score for some tests takes the place of the team's. */
static void drop_scores_of_team(json_t *all, const struct person *person)
{
    const json_t *own;
    for (size_t i = 0; (own = member_at(person->standing, "corrections", i));
         i++) {
        for (size_t k = json_array_size(all); k-- > 0;) {
            const json_t *shared = json_array_get(all, k);
            if (is_score_of_part(own) && is_score_of_part(shared) &&
                corrections_shared_tests(own, shared) ==
                    corrections_shared_tests(shared, shared)) {
                json_array_remove(all, k);
            }
        }
    }
}

/* Two scores for one test would both count. */
static bool has_one_score_per_test(const struct person *person)
{
    const json_t *a, *standing = roster_own_standing(person);
    for (size_t i = 0; (a = member_at(standing, "corrections", i)); i++) {
        for (size_t k = 0; k < i; k++) {
            const json_t *b = member_at(standing, "corrections", k);
            if (json_object_get(a, "score") && json_object_get(b, "score") &&
                corrections_shared_tests(a, b) > 0) {
                complain(
                    "the scores of '%s' for %s and for %s have tests in "
                    "common; give one of the two corrections as \"points\"",
                    person->name, member_text(b, "part"),
                    member_text(a, "part"));
                return false;
            }
        }
    }
    return true;
}

static void remark_on_later_parts(const struct rubric *rubric,
                                  const struct person *person)
{
    const json_t *correction;
    for (size_t i = 0;
         (correction = member_at(roster_standing(person), "corrections", i));
         i++) {
        if (!is_graded(rubric, correction)) {
            remark(REMARK_INPUT, NULL,
                   "the correction for '%s' names part %s, so it applies only "
                   "where that part is graded",
                   person->name, member_text(correction, "part"));
        }
    }
}

/* ---- Standings ----------------------------------------------------------*/

/* The member's corrections of parts move here. Those of the total stay with the
 * person, since they apply after the team's. */
static json_t *standing_alone(const struct rubric *rubric,
                              struct person *person)
{
    json_t *alone = json_deep_copy(person->student->standing);
    members_copy(alone, person->standing,
                 (const char *[]){"late_days", "difference", NULL});
    standing_extend(alone, standing_extension(person->standing));

    json_t *correction, *all = corrections_of(alone), *of_total = json_array();
    drop_scores_of_team(all, person);
    for (size_t i = 0;
         (correction = member_at(person->standing, "corrections", i)); i++) {
        json_array_append(json_object_get(correction, "part") ? all : of_total,
                          correction);
    }

    set_corrections(rubric, person->standing, of_total);
    set_corrections(rubric, alone, all);
    return alone;
}

/* The team's report then has the lateness of the member with the fewest free
 * days, and says that it is nobody's own. */
static void set_apart(const struct person *person, json_t *of_team)
{
    int fewest = (int)member_number(of_team, "late_days");
    int own = (int)member_number(person->alone, "late_days");
    if (json_object_get(person->alone, "late_days") &&
        (!member_flag(of_team, "members_differ") || own < fewest)) {
        member_set_number(of_team, "late_days", own);
    }
    json_object_set_new(of_team, "members_differ", json_true());
}

/* Usually all members of a team fare alike, and one report then serves them
 * all. A batch hashes the team's standing without that. */
static void share_equal_standings(const struct roster *roster)
{
    json_auto_t *shared = json_object(); /* by submission; null: they differ */
    for (size_t i = 0; i < roster->people_count; i++) {
        const struct person *person = roster->people[i];
        if (person->student && !person->is_team) {
            json_t *own = roster_own_standing(person);
            json_t *others = json_object_get(shared, person->student->name);
            json_object_set(shared, person->student->name,
                            !others || json_equal(others, own) ? own
                                                               : json_null());
        }
    }

    for (size_t i = 0; i < roster->people_count; i++) {
        struct person *person = roster->people[i];
        if (!person->student || person->is_team) {
            continue;
        }

        if (json_is_null(json_object_get(shared, person->student->name))) {
            if (!person->alone) {
                person->alone = json_deep_copy(person->student->standing);
            }
        } else if (person->alone) {
            json_decref(person->student->standing);
            person->student->standing = person->alone;
            person->alone = NULL;
        }
    }

    for (size_t i = 0; i < roster->people_count; i++) {
        if (roster->people[i]->alone) {
            set_apart(roster->people[i], roster->people[i]->student->standing);
        }
    }
}

bool members_settle(const struct roster *roster, const struct rubric *rubric)
{
    for (size_t i = 0; i < roster->people_count; i++) {
        struct person *person = roster->people[i];
        json_t *standing = roster_standing(person);
        remark_on_later_parts(rubric, person);
        set_corrections(rubric, standing, corrections_of(standing));

        LAB_ASSERT(!person->alone);
        if (person->student && !person->is_team &&
            json_object_size(person->standing) > 0) {
            person->alone = standing_alone(rubric, person);
        }
        if (json_equal(person->alone, standing)) {
            json_decref(person->alone);
            person->alone = NULL;
        }
        if (!has_one_score_per_test(person)) {
            return false;
        }
    }

    if (roster->is_of_term) {
        share_equal_standings(roster);
    }
    return true;
}

json_t *members_report(const struct rubric *rubric, const struct person *person,
                       const json_t *of_team)
{
    static const char *const by_standing[] = {
        "score",      "score_before_corrections", "corrections", "safety_cap",
        "difference", "members_differ",           "seal",        NULL};
    LAB_ASSERT(person->alone);

    json_t *report = json_copy((json_t *)of_team);
    for (const char *const *name = by_standing; *name; name++) {
        json_object_del(report, *name);
    }

    json_object_update_new(report,
                           sheet_rescored(rubric, person->alone, of_team));
    members_copy(report, of_team, (const char *[]){"raft_below", NULL});
    json_object_set_new(report, "losses", losses_of(report, false));
    return report;
}
