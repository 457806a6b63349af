/* deadline.c - describes the class at one deadline.
 * Layer: tester/grade/class. See deadline.h. */
#include "tester/grade/class/deadline.h"

#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "tester/grade/class/ids.h"
#include "tester/grade/class/layouts.h"
#include "tester/util/text.h"

/* ---- The terms ----------------------------------------------------------*/

json_t *deadline_of_terms(const struct terms *terms)
{
    const struct rubric *rubric = &terms->rubric;
    const struct options *options = &terms->options;
    json_t *names = json_array(), *parts = json_array(), *tests = json_object();
    json_t *deadline =
        json_pack("{s:s, s:o, s:o, s:o}", "rubric_hash", terms->hash.hex,
                  "names", names, "parts", parts, "tests", tests);

    member_set_text(deadline, "name", options->term.deadline);
    member_set_text(deadline, "lab", terms->lab);
    member_set_number(deadline, "late_days", (double)rubric->late_days);
    member_set_text(deadline, "zone", options->grade.zone);
    for (int i = 0; i < options->name_count; i++) {
        json_array_append_new(names, text_json(options->names[i]));
    }
    for (size_t i = 0; i < rubric->count; i++) {
        const char *part = rubric->items[i].part;
        if (i == 0 || strcmp(part, rubric->items[i - 1].part) != 0) {
            json_array_append_new(parts, json_string(part));
        }
        member_set_text(tests, rubric->items[i].name, rubric->items[i].part);
    }
    return deadline;
}

/* ---- The class ----------------------------------------------------------*/

static const char *const inputs[] = {"submitted",  "until",     "extension",
                                     "extra_days", "late_days", "corrections",
                                     NULL};

static const char *const facts[] = {
    "content",         "file",          "tag", "sources_hash",
    "is_resubmission", "platform_time", NULL};

static json_t *inputs_of(const json_t *standing)
{
    json_auto_t *shared = json_object();
    members_copy(shared, standing, inputs);

    return json_deep_copy(shared);
}

static json_t *entry_of(const struct person *person)
{
    json_t *entry = json_deep_copy(person->known);
    member_set_text(entry, "name", person->name[0] ? person->name : person->id);
    member_set_text(entry, "submission",
                    person->student ? person->student->name : NULL);
    member_set_text(entry, "id", person->id);
    member_set_text(entry, "team", person->team);
    if (person->book_row != 0) {
        member_set_number(entry, "book_row", (double)person->book_row);
    }
    if (person->is_team) {
        json_object_set_new(entry, "is_team", json_true());
    }

    json_auto_t *own = inputs_of(person->standing);
    if (json_object_size(own) > 0) {
        json_object_set(entry, "own", own);
    }
    return entry;
}

void deadline_set_class(json_t *deadline, const struct roster *roster)
{
    json_t *uploads = json_object(), *people = json_array();
    for (size_t i = 0; i < roster->student_count; i++) {
        const struct student *student = roster->students[i];
        json_t *upload = inputs_of(student->standing);
        members_copy(upload, student->facts, facts);
        member_set_text(upload, "canvas_file", student->upload);
        json_object_set_new(uploads, student->name, upload);
    }
    for (size_t i = 0; i < roster->people_count; i++) {
        json_array_append_new(people, entry_of(roster->people[i]));
    }

    json_object_set_new(deadline, "uploads", uploads);
    json_object_set_new(deadline, "people", people);
    member_set_text(deadline, "layout", layout_name(roster->layout));
    if (layout_id_kind(roster->layout) != ID_KINDS) {
        member_set_text(deadline, "platform", layout_name(roster->layout));
    }
}

char *deadline_sources(const json_t *upload, const char *sources)
{
    const char *content = member_text(upload, "content");
    const char *file = member_text(upload, "file");
    return content[0] == '\0' ? lab_xstrdup("")
                              : text_of("%s/%s%s%s", sources, content,
                                        file[0] ? "/" : "", file);
}

static void get_upload(const json_t *upload, const char *name,
                       const char *sources, struct roster *roster)
{
    char *path = deadline_sources(upload, sources);
    struct student *student = roster_add_student(roster, name, path);
    free(path);

    json_object_update_new(student->standing, inputs_of(upload));
    members_copy(student->facts, upload, facts);
    if (json_object_get(upload, "canvas_file")) {
        student->upload = lab_xstrdup(member_text(upload, "canvas_file"));
    }
}

void deadline_get_class(const json_t *deadline, const char *sources,
                        struct roster *roster)
{
    const char *name;
    json_t *upload, *uploads = json_object_get(deadline, "uploads");
    json_object_foreach(uploads, name, upload)
    {
        get_upload(upload, name, sources, roster);
    }
    roster_sort(roster);

    const json_t *entry;
    for (size_t i = 0; (entry = member_at(deadline, "people", i)); i++) {
        struct person *person = roster_add_person(
            roster, roster_find(roster, member_text(entry, "submission")),
            member_text(entry, "name"), member_text(entry, "id"));
        person->is_team = member_flag(entry, "is_team");
        if (json_object_get(entry, "team")) {
            person->team = lab_xstrdup(member_text(entry, "team"));
        }
        person->book_row = (size_t)member_number(entry, "book_row");
        json_object_update_new(person->standing,
                               inputs_of(json_object_get(entry, "own")));
    }

    /* As from a class list, other ids come after everybody's first one. */
    for (size_t i = 0; (entry = member_at(deadline, "people", i)); i++) {
        roster->people[i]->is_listed = true;
        roster_learn(roster, i, entry);
    }

    for (enum layout layout = 0; layout < LAYOUTS; layout++) {
        if (member_is(deadline, "layout", layout_name(layout))) {
            roster->layout = layout;
        }
    }
}

/* ---- Results --------------------------------------------------------------*/

void deadline_add_outcome(json_t *deadline, const char *submission,
                          const json_t *summary)
{
    json_t *upload =
        json_object_get(json_object_get(deadline, "uploads"), submission);
    LAB_ASSERT(upload);

    member_set_text(upload, "status", member_text(summary, "status"));
    members_copy(upload, summary, (const char *[]){"sources_hash", NULL});
}
