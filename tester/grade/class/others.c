/* others.c - people whom a batch knows of, although its class lacks them.
 * Layer: tester/grade/class. See others.h. */
#include "tester/grade/class/others.h"

#include "tester/grade/class/ids.h"
#include "tester/grade/class/matching.h"
#include "tester/util/text.h"

/* Returns the number of the new person. */
static size_t add_person(struct roster *roster, const json_t *known)
{
    const char *name = json_object_get(known, "name")
                           ? member_text(known, "name")
                           : json_string_value(member_at(known, "names", 0));
    roster_add_person(roster, NULL, name ? name : "", "");
    roster_learn(roster, roster->people_count - 1, known);
    return roster->people_count - 1;
}

void others_add_known(struct roster *others, const json_t *known)
{
    add_person(others, known);
}

void others_add_row(struct roster *others, const json_t *identity)
{
    if (matching_find(others, identity).person != MATCH_NOBODY) {
        return;
    }

    json_auto_t *known = ids_new();
    ids_add_row(known, identity);
    ids_add_name(known, member_text(identity, "label"));
    add_person(others, known);
}

int others_enrol(const struct roster *others, const json_t *identity,
                 struct roster *class)
{
    int other = matching_find(others, identity).person;
    if (other < 0) {
        return other;
    }

    /* An earlier row may have brought the same person. */
    const json_t *known = others->people[other]->known;
    for (size_t i = 0; i < class->people_count; i++) {
        if (!class->people[i]->student &&
            json_equal(class->people[i]->known, known)) {
            return (int)i;
        }
    }
    return (int)add_person(class, known);
}
