/* aliases.c - lets a deadline know its people as the other deadlines do.
 * Layer: tester/grade/term. See aliases.h. */
#include "tester/grade/term/aliases.h"

#include "tester/grade/class/matching.h"
#include "tester/grade/class/others.h"
#include "tester/util/text.h"

static void add_aliases(struct roster *roster, size_t person,
                        const json_t *texts, bool are_ids)
{
    for (size_t i = 0; i < json_array_size(texts); i++) {
        matching_add_alias(roster, person,
                           json_string_value(json_array_get(texts, i)),
                           are_ids);
    }
}

/* An id of no particular kind may be another system's by now. */
static void add_aliases_of(struct roster *roster, size_t person,
                           const json_t *entry)
{
    add_aliases(roster, person, json_object_get(entry, "names"), false);
    for (enum id_kind kind = 0; kind < ID_OTHER; kind++) {
        add_aliases(roster, person, ids_of(entry, kind), true);
    }
}

/* All deadlines, by how well they describe a person at the one at `now`. */
static size_t deadline_at(size_t rank, size_t now)
{
    return rank <= now ? now - rank : rank;
}

static bool is_listed_before(const struct people *people, struct person_at who,
                             size_t rank, size_t now)
{
    bool is = false;
    for (size_t better = 0; better < rank; better++) {
        struct person_at found;
        is |= people_find(people, who, deadline_at(better, now), &found);
    }
    return is;
}

/* If that is in doubt, a second row would hide the doubt from the staff. */
static bool may_be_present(const struct roster *roster,
                           const struct people *people, size_t now,
                           const json_t *entry)
{
    struct person_at other;
    int namesake =
        matching_find_name(roster, member_text(entry, "name")).person;
    bool is_listed = namesake >= 0 && roster->people[namesake]->is_listed;
    return namesake == MATCH_SEVERAL ||
           (is_listed &&
            people_doubt(people, (struct person_at){now, (size_t)namesake},
                         &other) != DOUBT_NONE);
}

static void add_absent(const struct staff_tables *tables, const json_t *all,
                       size_t now, const struct people *people)
{
    const json_t *own = json_array_get(all, now), *entry;
    for (size_t rank = 1; rank < json_array_size(all); rank++) {
        size_t number = deadline_at(rank, now);
        const json_t *deadline = json_array_get(all, number);
        bool joins = number < now && !json_object_get(own, "book") &&
                     member_is(deadline, "lab", member_text(own, "lab"));

        for (size_t i = 0; (entry = member_at(deadline, "people", i)); i++) {
            if (member_flag(entry, "is_team") ||
                is_listed_before(people, (struct person_at){number, i}, rank,
                                 now)) {
                continue;
            }
            others_add_known(
                joins && !may_be_present(tables->roster, people, now, entry)
                    ? tables->roster
                    : tables->others,
                entry);
        }
    }
}

void aliases_add(const struct staff_tables *tables, const json_t *all,
                 const struct people *people, size_t now)
{
    for (size_t i = 0; i < tables->roster->people_count; i++) {
        for (size_t k = 0; k < json_array_size(all); k++) {
            struct person_at then;
            if (k != now &&
                people_find(people, (struct person_at){now, i}, k, &then)) {
                add_aliases_of(tables->roster, i, people_entry(people, then));
            }
        }
    }

    add_absent(tables, all, now, people);
}
