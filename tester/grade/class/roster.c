/* roster.c - the submissions of a class, and the people behind them.
 * Layer: tester/grade/class. See roster.h. */
#include "tester/grade/class/roster.h"

#include <string.h>

#include "base/bytes.h"
#include "tester/grade/class/layouts.h"
#include "tester/grade/class/matching.h"
#include "tester/run/cage/compile_enter.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

struct student *roster_add_student(struct roster *roster, const char *name,
                                   const char *path)
{
    struct student *student = lab_xcalloc(1, sizeof(*student));
    student->name = lab_xstrdup(name);
    student->path = lab_xstrdup(path);
    student->standing = json_object();
    student->facts = json_object();
    *APPEND_TO(roster->students, roster->student_count) = student;
    return student;
}

struct person *roster_add_person(struct roster *roster, struct student *student,
                                 const char *name, const char *id)
{
    struct person *person = lab_xcalloc(1, sizeof(*person));
    *person = (struct person){.name = text_as_line(name),
                              .id = text_as_line(id),
                              .student = student,
                              .ids = json_object(),
                              .standing = json_object(),
                              .known = ids_new()};
    *APPEND_TO(roster->people, roster->people_count) = person;
    matching_add_name(roster, roster->people_count - 1, person->name);
    matching_add_id(roster, roster->people_count - 1, "id", person->id);

    /* Canvas numbers anonymous submissions anew. The id is also added without
     * its kind, as a batch of an earlier release has it. */
    enum id_kind kind = layout_id_kind(roster->layout);
    ids_add_name(person->known, person->name);
    if (kind != ID_KINDS && !text_begins_with(person->id, "anon_")) {
        ids_add(person->known, kind, person->id);
        ids_add(person->known, ID_OTHER, person->id);
    }

    if (student) {
        matching_add_exact(roster, roster->people_count - 1, student->name);
    }
    return person;
}

void roster_learn(struct roster *roster, size_t person, const json_t *known)
{
    const json_t *text;
    json_t *own = roster->people[person]->known;
    for (size_t i = 0; (text = member_at(known, "names", i)); i++) {
        ids_add_name(own, json_string_value(text));
        matching_add_name(roster, person, json_string_value(text));
    }

    for (enum id_kind kind = 0; kind < ID_KINDS; kind++) {
        for (size_t i = 0; (text = json_array_get(ids_of(known, kind), i));
             i++) {
            ids_add(own, kind, json_string_value(text));
            matching_add_id(roster, person, id_words[kind],
                            json_string_value(text));
        }
    }
}

json_t *roster_standing(const struct person *person)
{
    return person->student ? person->student->standing : person->standing;
}

json_t *roster_own_standing(const struct person *person)
{
    return person->alone ? person->alone : roster_standing(person);
}

size_t roster_members(const struct roster *roster,
                      const struct student *student)
{
    size_t count = 0;
    for (size_t i = 0; student && i < roster->people_count; i++) {
        count += roster->people[i]->student == student &&
                 !roster->people[i]->is_team;
    }
    return count;
}

static void student_free(struct student *student)
{
    free(student->name);
    free(student->path);
    free(student->time);
    free(student->upload);
    json_decref(student->standing);
    json_decref(student->facts);
    free(student);
}

void roster_replace(struct roster *roster, struct student *old,
                    struct student *kept)
{
    size_t count = 0;
    for (size_t i = 0; i < roster->people_count; i++) {
        if (roster->people[i]->student == old) {
            roster->people[i]->student = kept;
        }
    }
    for (size_t i = 0; i < roster->student_count; i++) {
        if (roster->students[i] != old) {
            roster->students[count++] = roster->students[i];
        }
    }
    roster->student_count = count;
    student_free(old);
}

static int by_name(const void *a, const void *b)
{
    return strcmp((*(struct student *const *)a)->name,
                  (*(struct student *const *)b)->name);
}

void roster_sort(struct roster *roster)
{
    if (roster->student_count > 0) {
        qsort(roster->students, roster->student_count, sizeof(struct student *),
              by_name);
    }
}

struct student *roster_find(const struct roster *roster, const char *name)
{
    const struct student *key = &(struct student){.name = (char *)name};
    struct student **found =
        roster->student_count == 0
            ? NULL
            : bsearch(&key, roster->students, roster->student_count,
                      sizeof(struct student *), by_name);
    return found ? *found : NULL;
}

void roster_free(struct roster *roster)
{
    for (size_t i = 0; i < roster->student_count; i++) {
        student_free(roster->students[i]);
    }
    for (size_t i = 0; i < roster->people_count; i++) {
        free(roster->people[i]->name);
        free(roster->people[i]->id);
        free(roster->people[i]->team);
        free(roster->people[i]->feedback);
        json_decref(roster->people[i]->ids);
        json_decref(roster->people[i]->standing);
        json_decref(roster->people[i]->known);
        json_decref(roster->people[i]->alone);
        free(roster->people[i]);
    }
    discard_folder(roster->scratch);
    free(roster->students);
    free(roster->people);
    json_decref(roster->index);
    *roster = (struct roster){.layout = LAYOUT_PLAIN};
}
