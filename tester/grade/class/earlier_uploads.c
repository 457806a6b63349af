/* earlier_uploads.c - derives from the deadlines of a term what came before.
 * Layer: tester/grade/class. See earlier_uploads.h. */
#include "tester/grade/class/earlier_uploads.h"

#include "base/bytes.h"
#include "tester/grade/class/deadline.h"
#include "tester/util/text.h"

struct earlier_uploads earlier_uploads_of(const json_t *deadlines,
                                          const struct rubric *rubric)
{
    size_t count = json_array_size(deadlines);
    return (struct earlier_uploads){.deadlines = deadlines,
                                    .now = count - 1,
                                    .people = people_join(deadlines),
                                    .view = term_view_of(deadlines, rubric),
                                    .members =
                                        lab_xcalloc(count, sizeof(json_t *)),
                                    .passed = json_object()};
}

void earlier_uploads_free(struct earlier_uploads *past)
{
    for (size_t i = 0; i <= past->now; i++) {
        json_decref(past->members[i]);
    }
    free(past->members);
    term_view_free(&past->view);
    json_decref(past->passed);
    people_free(past->people);
}

const json_t *earlier_uploads_entry(const struct earlier_uploads *past,
                                    size_t person, const struct term_step *step)
{
    struct person_at then;
    return people_find(past->people, (struct person_at){past->now, person},
                       step->number, &then)
               ? people_entry(past->people, then)
               : NULL;
}

/* ---- One upload ---------------------------------------------------------*/

static void raise_to(json_t *object, const char *member, double value)
{
    if (!json_object_get(object, member) ||
        member_number(object, member) < value) {
        member_set_number(object, member, value);
    }
}

/* For a member that has a number for each part or test. */
static void raise_each(json_t *slot, const char *member, const json_t *upload)
{
    const char *name;
    json_t *value, *values = json_object_get(upload, member);
    json_object_foreach(values, name, value)
    {
        json_object_update_missing_new(slot, json_pack("{s:{}}", member));
        raise_to(json_object_get(slot, member), name, json_number_value(value));
    }
}

/* Most uploads pass the same tests as some other one, and then share its set.
 */
static void add_passes(struct earlier_uploads *past,
                       const struct term_step *step, const json_t *upload,
                       json_t *slot)
{
    json_t *outcome = json_pack("{s:I}", "deadline", (json_int_t)step->number);
    members_copy(outcome, upload,
                 (const char *[]){"passed_any", "not_passed", NULL});
    char *key = json_dumps(outcome, JSON_COMPACT);
    json_decref(outcome);

    if (!json_object_get(past->passed, key)) {
        json_object_set_new(past->passed, key, term_view_passed(step, upload));
    }
    json_t *passed = json_object_get(past->passed, key);
    json_t *before = json_object_get(slot, "passed");
    free(key);

    if (json_object_size(before) == 0 || before == passed) {
        json_object_set(slot, "passed", passed);
    } else {
        json_t *both = json_copy(before);
        json_object_update(both, passed);
        json_object_set_new(slot, "passed", both);
    }
    raise_each(slot, "shares", upload);
}

static void add_grants(const json_t *upload, json_t *slot)
{
    raise_each(slot, "until", upload);
    raise_each(slot, "extension", upload);
    raise_each(slot, "extra_days", upload);
    if (json_object_get(upload, "late_days")) {
        raise_to(slot, "late_days", member_number(upload, "late_days"));
    }
}

/* ---- Free days ----------------------------------------------------------*/

static json_t *no_uploads(const struct term_view *view)
{
    json_t *uploads = json_array();
    for (const struct term_step *at = view->steps;
         at < view->steps + view->count; at++) {
        json_array_append_new(uploads, json_pack("{s:I, s:O, s:{}}", "deadline",
                                                 (json_int_t)at->due_time,
                                                 "due", at->due, "passed"));
    }
    return uploads;
}

/* One person's uploads are being added to a list of them. */
struct gathering {
    struct earlier_uploads *past;
    struct person_at who;
    json_t *uploads;
};

/* The steps up to `last` are of other labs. The latest of them that knows the
 * person says what is left. Somebody whom none knows has spent nothing, and
 * gets what the others began with, unless this lab has days of its own. */
static void add_other_labs(const struct gathering *to, size_t last)
{
    const struct earlier_uploads *past = to->past;
    const struct term_view *view = &past->view;
    json_t *slot = json_array_get(to->uploads, last);
    for (size_t i = last + 1; i-- > 0;) {
        struct person_at then;
        const json_t *result =
            people_find(past->people, to->who, view->steps[i].number, &then)
                ? json_object_get(people_entry(past->people, then), "result")
                : NULL;
        if (json_object_get(result, "late_days_left")) {
            raise_to(slot, "late_days",
                     member_number(result, "late_days_left"));
            return;
        }
    }

    for (size_t i = 0; view->rubric->late_days == 0 && i <= last; i++) {
        double days = member_number(view->steps[i].deadline, "late_days");
        if (days > 0) {
            raise_to(slot, "late_days", days);
            return;
        }
    }
}

/* ---- All uploads --------------------------------------------------------*/

static void add_own_lab(const struct gathering *to, size_t place)
{
    struct earlier_uploads *past = to->past;
    const struct term_step *step = &past->view.steps[place];
    struct person_at then;
    if (!people_find(past->people, to->who, step->number, &then)) {
        return;
    }

    const json_t *entry = people_entry(past->people, then);
    const json_t *upload = deadline_upload_of(step->deadline, entry);
    json_t *slot = json_array_get(to->uploads, place);
    add_grants(upload, slot);

    if (json_object_get(entry, "submission")) {
        json_object_set_new(slot, "handed_in", json_true());
        raise_each(slot, "submitted", upload);
        add_passes(past, step, upload, slot);
    }
}

/* Add those of the steps before `end`. */
static void add_uploads(const struct gathering *to, size_t end)
{
    const struct term_view *view = &to->past->view;
    for (size_t i = 0; i < end; i++) {
        if (view->steps[i].is_same_lab) {
            add_own_lab(to, i);
        } else if (i + 1 == view->count || view->steps[i + 1].is_same_lab) {
            add_other_labs(to, i);
        }
    }
}

/* ---- Teams --------------------------------------------------------------*/

static json_t *members_by_person(const json_t *deadline)
{
    json_t *all = json_array(), *by_submission = json_object();
    const json_t *entry;
    for (size_t i = 0; (entry = member_at(deadline, "people", i)); i++) {
        const char *submission = member_text(entry, "submission");
        json_t *members = json_object_get(by_submission, submission);
        if (!members || submission[0] == '\0') {
            members = json_array();
            json_object_set_new(by_submission, submission, members);
        }

        json_array_append_new(members, json_integer((json_int_t)i));
        json_array_append(all, members);
    }
    json_decref(by_submission);
    return all;
}

static const json_t *members_with(struct earlier_uploads *past,
                                  struct person_at who)
{
    json_t **known = &past->members[who.deadline];
    if (!*known) {
        *known =
            members_by_person(json_array_get(past->deadlines, who.deadline));
    }
    return json_array_get(*known, who.index);
}

const json_t *earlier_members(struct earlier_uploads *past, size_t person)
{
    return members_with(past, (struct person_at){past->now, person});
}

static bool is_team(const struct earlier_uploads *past, struct person_at who)
{
    return member_flag(people_entry(past->people, who), "is_team");
}

/* A team's name stands in for its members only where they were not known. */
static bool stands_in(const struct earlier_uploads *past, struct person_at team)
{
    bool does = false;
    for (size_t deadline = 0; deadline < team.deadline; deadline++) {
        struct person_at then;
        does |= people_find(past->people, team, deadline, &then) &&
                !is_team(past, then);
    }
    return does;
}

/* Add what the others of this person's submission had before the step `end`:
 * the team's name, and if asked for, the partners. */
static void add_others(const struct gathering *to, size_t end,
                       bool with_partners)
{
    const json_t *members = members_with(to->past, to->who);
    for (size_t i = 0; i < json_array_size(members); i++) {
        struct gathering other = *to;
        other.who.index =
            (size_t)json_integer_value(json_array_get(members, i));
        if (other.who.index != to->who.index &&
            (is_team(to->past, other.who) ? stands_in(to->past, other.who)
                                          : with_partners)) {
            add_uploads(&other, end);
        }
    }
}

static json_t *uploads_now(struct earlier_uploads *past, size_t person,
                           bool with_partners)
{
    const struct term_view *view = &past->view;
    struct gathering to = {past, {past->now, person}, no_uploads(view)};
    if (!is_team(past, to.who) || stands_in(past, to.who) ||
        json_array_size(members_with(past, to.who)) == 1) {
        add_uploads(&to, view->count);
    }
    add_others(&to, view->count, with_partners);
    return to.uploads;
}

json_t *earlier_own_uploads(struct earlier_uploads *past, size_t person)
{
    return uploads_now(past, person, false);
}

json_t *earlier_team_uploads(struct earlier_uploads *past, size_t person)
{
    return uploads_now(past, person, true);
}

/* A team that goes on has one element, whose "last" grows. */
static void add_team(json_t *teams, json_t *uploads, size_t last)
{
    json_t *team = json_array_get(teams, json_array_size(teams) - 1);
    if (!json_equal(json_object_get(team, "uploads"), uploads)) {
        team = json_pack("{s:O}", "uploads", uploads);
        json_array_append_new(teams, team);
    }
    member_set_number(team, "last", (double)last);
}

json_t *earlier_teams(struct earlier_uploads *past, size_t person)
{
    const struct term_view *view = &past->view;
    struct person_at now = {past->now, person};
    json_t *teams = json_array(), *own = NULL;

    /* The last turn is for the present team. */
    for (size_t place = 1; place <= view->count; place++) {
        struct gathering to = {past, now, NULL};
        bool was_there = place == view->count ||
                         (view->steps[place].is_same_lab &&
                          people_find(past->people, now,
                                      view->steps[place].number, &to.who));
        if (!was_there || json_array_size(members_with(past, to.who)) < 2) {
            continue;
        }

        own = own ? own : earlier_own_uploads(past, person);
        to.uploads = earlier_own_uploads(past, person);
        add_others(&to, place, true);
        if (!json_equal(to.uploads, own)) {
            add_team(teams, to.uploads, place);
        }
        json_decref(to.uploads);
    }
    json_decref(own);
    return teams;
}
