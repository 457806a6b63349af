/* addressees.c - whom a row of a term's decisions means.
 * Layer: tester/grade/term. See addressees.h. */
#include "tester/grade/term/addressees.h"

#include <string.h>

#include "base/owned.h"
#include "tester/util/text.h"

static bool is_in_team(const struct person *person, const char *name)
{
    OWNED char *folded = person->team ? matching_folded(name) : NULL;
    return folded && strcmp(person->team, folded) == 0;
}

/* Everybody keeps their number. Whoever uploads for a team may also be known by
 * the team's name, which is left out. */
static void list_people(struct roster *people, const struct roster *class)
{
    for (size_t i = people->people_count; i < class->people_count; i++) {
        const struct person *person = class->people[i];
        if (person->is_team) {
            roster_add_person(people, NULL, "", "");
            continue;
        }

        json_auto_t *known = json_deep_copy(person->known);
        json_t *names = json_object_get(known, "names");
        for (size_t k = json_array_size(names); k-- > 0;) {
            if (is_in_team(person,
                           json_string_value(json_array_get(names, k)))) {
                json_array_remove(names, k);
            }
        }
        roster_add_person(people, NULL, person->name, person->id);
        roster_learn(people, i, known);
    }
}

static bool stands_under_submission(const struct reading *r)
{
    OWNED char *cell = reading_cell(r, table_column(&r->table, "submission"));
    return strcmp(cell, r->label) == 0;
}

/* The roster takes two members of one upload for the same, so ask again. */
static bool find_person(struct addressees *addressees, struct reading *r,
                        const json_t *identity, struct match match)
{
    const struct roster *class = r->tables->roster;
    const struct person *found = class->people[r->person];
    list_people(&addressees->people, class);

    int own = matching_find(&addressees->people, identity).person;
    bool names_upload = found->is_team || match.by_submission;
    if (own == MATCH_SEVERAL && !names_upload &&
        roster_members(class, found->student) > 1) {
        r->person = MATCH_SEVERAL;
        return true;
    }

    bool is =
        own >= 0 &&
        ((found->student && class->people[own]->student == found->student) ||
         (found->is_team && !match.by_submission));
    r->person = is ? own : r->person;
    return is;
}

static bool find_team(struct addressees *addressees, struct reading *r)
{
    const struct roster *class = r->tables->roster;
    const struct person *found =
        r->person >= 0 ? class->people[r->person] : NULL;
    for (size_t i = 0; i < class->people_count; i++) {
        const struct person *member = class->people[i];
        if (is_in_team(member, r->label) &&
            (!found || (found->student && found->student == member->student))) {
            addressees->team = member->team;
            r->person = (int)i;
            return true;
        }
    }
    return false;
}

void addressees_find(struct addressees *addressees, struct reading *r,
                     const json_t *identity, struct match match)
{
    addressees->team = NULL;
    if (r->person == MATCH_SEVERAL ||
        (r->person >= 0 && !stands_under_submission(r) &&
         find_person(addressees, r, identity, match))) {
        r->names_submission = false;
        return;
    }

    r->names_submission =
        find_team(addressees, r) ||
        (r->person >= 0 && (r->tables->roster->people[r->person]->is_team ||
                            match.by_submission));
}

bool addressees_have(const struct addressees *addressees,
                     const struct reading *r, size_t person)
{
    const struct person *named = r->tables->roster->people[r->person];
    const struct person *other = r->tables->roster->people[person];
    if (other->is_team || !r->names_submission) {
        return other == named && !other->is_team;
    }
    return addressees->team
               ? other->team && strcmp(other->team, addressees->team) == 0
               : other->student == named->student;
}

void addressees_free(struct addressees *addressees)
{
    roster_free(&addressees->people);
}
