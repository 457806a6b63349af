/* people.c - which entries of a term's deadlines are the same person.
 * Layer: tester/grade/class. See people.h. */
#include "tester/grade/class/people.h"

#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "tester/grade/class/matching.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

/* More people than this with one name are not compared in pairs. */
enum { NAMESAKES_MAX = 100 };

/* The entries of one person form a ring, and have at most one per deadline. */
struct entry {
    struct person_at at;
    const json_t *json;
    size_t person, next;
    bool has_submission_name; /* it is the first of its submission */
};

struct doubt {
    enum doubt_kind kind;
    size_t a, b; /* entries */
};

/* How often a kind of id agrees between those who have one name at two
 * deadlines. */
struct tally {
    size_t agree, differ;
};

struct people {
    const json_t *deadlines;
    size_t deadline_count, count;
    size_t *first; /* entry of each deadline */
    struct entry *entries;
    struct tally *tallies;
    struct doubt *doubts;
    size_t doubt_count;
};

/* ---- Comparing two entries ------------------------------------------------*/

static bool overlap(const json_t *a, const json_t *b)
{
    for (size_t i = 0; i < json_array_size(a); i++) {
        for (size_t k = 0; k < json_array_size(b); k++) {
            if (json_equal(json_array_get(a, i), json_array_get(b, k))) {
                return true;
            }
        }
    }
    return false;
}

static struct tally *tally_of(const struct people *people, enum id_kind kind,
                              const struct entry *a, const struct entry *b)
{
    size_t x = a->at.deadline, y = b->at.deadline, n = people->deadline_count;
    return &people->tallies[(kind * n + (x < y ? x : y)) * n + (x < y ? y : x)];
}

static const char *platform_of(const struct people *people,
                               const struct entry *entry)
{
    return member_text(json_array_get(people->deadlines, entry->at.deadline),
                       "platform");
}

/* If most people of one name have different ids at two deadlines, then those
 * ids come from different systems, and say nothing. */
static bool are_comparable(const struct people *people, enum id_kind kind,
                           const struct entry *a, const struct entry *b)
{
    const struct tally *tally = tally_of(people, kind, a, b);
    const char *platform = platform_of(people, a);
    if (kind == ID_OTHER) {
        return tally->differ <= tally->agree ||
               (platform[0] && strcmp(platform, platform_of(people, b)) == 0);
    }
    return tally->differ <= tally->agree || tally->differ == 1;
}

static bool differ_in(const struct people *people, enum id_kind kind,
                      const struct entry *a, const struct entry *b)
{
    const json_t *x = ids_of(a->json, kind), *y = ids_of(b->json, kind);
    return x && y && are_comparable(people, kind, a, b) && !overlap(x, y);
}

/* ---- Comparing two people -------------------------------------------------*/

/* NULL: the ring is back at its start. */
static const struct entry *next_in_ring(const struct people *people,
                                        const struct entry *at, size_t start)
{
    return at->next == start ? NULL : &people->entries[at->next];
}

/* Are they two people, whom no deadline lists side by side? */
static bool are_apart(const struct people *people, size_t a, size_t b)
{
    for (const struct entry *x = &people->entries[a]; x;
         x = next_in_ring(people, x, a)) {
        for (const struct entry *y = &people->entries[b]; y;
             y = next_in_ring(people, y, b)) {
            if (x->at.deadline == y->at.deadline) {
                return false;
            }
        }
    }
    return true;
}

/* Does an id of one of the kinds before `end` tell them apart? */
static bool ids_differ(const struct people *people, size_t a, size_t b,
                       enum id_kind end)
{
    for (const struct entry *x = &people->entries[a]; x;
         x = next_in_ring(people, x, a)) {
        for (const struct entry *y = &people->entries[b]; y;
             y = next_in_ring(people, y, b)) {
            for (enum id_kind kind = 0; kind < end; kind++) {
                if (differ_in(people, kind, x, y)) {
                    return true;
                }
            }
        }
    }
    return false;
}

/* Has this person had different ids of one kind? */
static bool was_renumbered(const struct people *people, size_t a,
                           enum id_kind kind)
{
    bool was = false;
    for (const struct entry *x = &people->entries[a]; x;
         x = next_in_ring(people, x, a)) {
        was |= differ_in(people, kind, x, &people->entries[a]);
    }
    return was;
}

static bool may_be_one(const struct people *people, size_t a, size_t b)
{
    return are_apart(people, a, b) && !ids_differ(people, a, b, ID_KINDS);
}

static void join(struct people *people, size_t a, size_t b)
{
    struct entry *entries = people->entries;
    LAB_ASSERT(entries[a].person != entries[b].person);
    for (const struct entry *y = &people->entries[b]; y;
         y = next_in_ring(people, y, b)) {
        entries[y - entries].person = entries[a].person;
    }

    size_t next = entries[a].next;
    entries[a].next = entries[b].next;
    entries[b].next = next;
}

static void add_doubt(struct people *people, enum doubt_kind kind, size_t a,
                      size_t b)
{
    *APPEND_TO(people->doubts, people->doubt_count) =
        (struct doubt){kind, a, b};
}

/* ---- Keys -----------------------------------------------------------------*/

/* After the kinds of ids, from the closest to the loosest. */
enum { BY_NAME = ID_KINDS, BY_SUBMISSION, BY_LOOSE_NAME, KEY_KINDS };

static void add_keys_of_texts(json_t *keys, const json_t *texts, bool loose)
{
    for (size_t i = 0; i < json_array_size(texts); i++) {
        json_auto_t *own = matching_name_keys(
            json_string_value(json_array_get(texts, i)), loose);
        json_array_extend(keys, own);
    }
}

static json_t *keys_of(const struct entry *entry, unsigned kind)
{
    json_t *keys = json_array();
    if (kind < ID_KINDS) {
        json_array_extend(keys, (json_t *)ids_of(entry->json, kind));
    } else if (kind == BY_SUBMISSION && entry->has_submission_name) {
        json_array_append(keys, json_object_get(entry->json, "submission"));
    } else if (kind != BY_SUBMISSION && !member_flag(entry->json, "is_team")) {
        add_keys_of_texts(keys, json_object_get(entry->json, "names"),
                          kind == BY_LOOSE_NAME);
    }

    /* A folder is often named after a login. */
    for (enum id_kind id = 0; kind == BY_LOOSE_NAME && id < ID_KINDS; id++) {
        add_keys_of_texts(keys, ids_of(entry->json, id), true);
    }
    return keys;
}

static size_t entry_in(const json_t *list, size_t i)
{
    return (size_t)json_integer_value(json_array_get(list, i));
}

/* For each key, the list of the entries that have it, in order. */
static json_t *index_by(const struct people *people, unsigned kind)
{
    json_t *index = json_object();
    for (size_t i = 0; i < people->count; i++) {
        json_auto_t *keys = keys_of(&people->entries[i], kind);
        for (size_t k = 0; k < json_array_size(keys); k++) {
            const char *key = json_string_value(json_array_get(keys, k));
            json_t *list = json_object_get(index, key);
            if (!list) {
                json_object_set_new(index, key, list = json_array());
            }

            size_t size = json_array_size(list);
            if (size == 0 || entry_in(list, size - 1) != i) {
                json_array_append_new(list, json_integer((json_int_t)i));
            }
        }
    }
    return index;
}

/* Does another entry of the same deadline have this key, too? */
static bool is_shared(const struct people *people, const json_t *list, size_t i)
{
    size_t own = people->entries[entry_in(list, i)].at.deadline;
    return (i > 0 &&
            people->entries[entry_in(list, i - 1)].at.deadline == own) ||
           (i + 1 < json_array_size(list) &&
            people->entries[entry_in(list, i + 1)].at.deadline == own);
}

/* Remove those, since the key does not identify them. */
static json_t *without_shared(const struct people *people, const json_t *list)
{
    json_t *rest = json_array();
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (!is_shared(people, list, i)) {
            json_array_append(rest, json_array_get(list, i));
        }
    }
    return rest;
}

/* ---- Joining --------------------------------------------------------------*/

static void count_agreement(struct people *people, const json_t *of_one_name)
{
    json_auto_t *list = without_shared(people, of_one_name);
    for (size_t i = 0; i < json_array_size(list); i++) {
        for (size_t k = 0; k < i; k++) {
            const struct entry *a = &people->entries[entry_in(list, i)];
            const struct entry *b = &people->entries[entry_in(list, k)];
            for (enum id_kind kind = 0; kind < ID_KINDS; kind++) {
                const json_t *x = ids_of(a->json, kind),
                             *y = ids_of(b->json, kind);
                struct tally *tally = tally_of(people, kind, a, b);
                tally->agree += overlap(x, y);
                tally->differ += x && y && !overlap(x, y);
            }
        }
    }
}

static bool have_one_name(const struct entry *a, const struct entry *b)
{
    json_auto_t *x = keys_of(a, BY_NAME), *y = keys_of(b, BY_NAME);
    return overlap(x, y);
}

/* An id outranks a name. But it may have been given to somebody else, if a more
 * reliable id differs as well, and that somebody may be a namesake. */
static void join_by_id(struct people *people, enum id_kind kind, size_t a,
                       size_t b)
{
    const struct entry *x = &people->entries[a], *y = &people->entries[b];
    if (x->person == y->person || !are_apart(people, a, b) ||
        (kind != ID_EMAIL && !are_comparable(people, kind, x, y))) {
        return;
    }

    if (ids_differ(people, a, b, kind)) {
        if (was_renumbered(people, a, kind) ||
            was_renumbered(people, b, kind)) {
            return;
        }
        if (!have_one_name(x, y)) {
            add_doubt(people, DOUBT_ID_ALONE, a, b);
        }
    }
    join(people, a, b);
}

static void join_all_by_id(struct people *people, enum id_kind kind,
                           const json_t *with_one_id)
{
    json_auto_t *list = without_shared(people, with_one_id);
    for (size_t i = 1; i < json_array_size(list); i++) {
        for (size_t k = i; k-- > 0;) {
            join_by_id(people, kind, entry_in(list, k), entry_in(list, i));
        }
    }
}

/* Could a third person with this name be one of the two, but not both? */
static bool has_rival(const struct people *people, const json_t *list, size_t a,
                      size_t b)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        size_t third = entry_in(list, i),
               person = people->entries[third].person;
        if (person != people->entries[a].person &&
            person != people->entries[b].person &&
            may_be_one(people, third, a) != may_be_one(people, third, b)) {
            return true;
        }
    }
    return false;
}

static void join_by_name(struct people *people, unsigned kind,
                         const json_t *list, size_t a, size_t b)
{
    if (people->entries[a].person == people->entries[b].person ||
        !are_apart(people, a, b)) {
        return;
    }

    if (ids_differ(people, a, b, ID_KINDS)) {
        add_doubt(people, kind == BY_NAME ? DOUBT_OTHER_ID : DOUBT_NONE, a, b);
    } else if (has_rival(people, list, a, b)) {
        add_doubt(people, DOUBT_NAMESAKES, a, b);
    } else {
        join(people, a, b);
    }
}

static void join_all_by_name(struct people *people, unsigned kind,
                             const json_t *list)
{
    size_t count = json_array_size(list);
    bool is_crowd = count > NAMESAKES_MAX * people->deadline_count;
    for (size_t i = 1; i < count; i++) {
        if (is_crowd) {
            add_doubt(people, DOUBT_NAMESAKES, entry_in(list, 0),
                      entry_in(list, i));
        }
        for (size_t k = i; !is_crowd && k-- > 0;) {
            join_by_name(people, kind, list, entry_in(list, k),
                         entry_in(list, i));
        }
    }
}

static void add_entries(struct people *people, size_t deadline)
{
    const json_t *json, *listing = json_array_get(people->deadlines, deadline);
    json_auto_t *seen = json_object();
    people->first[deadline] = people->count;

    for (size_t i = 0; (json = member_at(listing, "people", i)); i++) {
        const char *submission = member_text(json, "submission");
        size_t number = people->count++;
        people->entries[number] = (struct entry){
            {deadline, i},
            json,
            number,
            number,
            submission[0] != '\0' && !json_object_get(seen, submission)};
        json_object_set_new(seen, submission, json_true());
    }
}

struct people *people_join(const json_t *deadlines)
{
    size_t count = json_array_size(deadlines), entries = 0;
    for (size_t i = 0; i < count; i++) {
        entries += json_array_size(
            json_object_get(json_array_get(deadlines, i), "people"));
    }

    struct people *people = lab_xcalloc(1, sizeof(*people));
    *people = (struct people){
        .deadlines = deadlines,
        .deadline_count = count,
        .first = lab_xcalloc(count + 1, sizeof(size_t)),
        .entries = lab_xcalloc(entries + 1, sizeof(struct entry)),
        .tallies =
            lab_xcalloc(ID_KINDS * count * count + 1, sizeof(struct tally))};
    for (size_t i = 0; i < count; i++) {
        add_entries(people, i);
    }
    if (count < 2) {
        return people;
    }

    const char *key;
    json_t *list, *names = index_by(people, BY_NAME);
    json_object_foreach(names, key, list)
    {
        count_agreement(people, list);
    }

    for (unsigned kind = 0; kind < KEY_KINDS; kind++) {
        json_auto_t *index =
            kind == BY_NAME ? json_incref(names) : index_by(people, kind);
        json_object_foreach(index, key, list)
        {
            if (kind < ID_KINDS) {
                join_all_by_id(people, kind, list);
            } else {
                join_all_by_name(people, kind, list);
            }
        }
    }
    json_decref(names);
    return people;
}

void people_free(struct people *people)
{
    if (people) {
        free(people->doubts);
        free(people->tallies);
        free(people->entries);
        free(people->first);
        free(people);
    }
}

/* ---- Questions ------------------------------------------------------------*/

bool people_find(const struct people *people, struct person_at who,
                 size_t deadline, struct person_at *found)
{
    size_t start = people->first[who.deadline] + who.index;
    for (const struct entry *entry = &people->entries[start]; entry;
         entry = next_in_ring(people, entry, start)) {
        if (entry->at.deadline == deadline) {
            *found = entry->at;
            return true;
        }
    }
    return false;
}

const json_t *people_entry(const struct people *people, struct person_at who)
{
    return people->entries[people->first[who.deadline] + who.index].json;
}

/* A doubt is settled if the two were joined later, or cannot be one any more.
 */
enum doubt_kind people_doubt(const struct people *people, struct person_at who,
                             struct person_at *other)
{
    size_t own = people->first[who.deadline] + who.index;
    size_t person = people->entries[own].person;

    for (size_t i = 0; i < people->doubt_count; i++) {
        const struct doubt *doubt = &people->doubts[i];
        bool is_b = people->entries[doubt->b].person == person;
        bool is_a = people->entries[doubt->a].person == person;
        bool stands =
            doubt->kind == DOUBT_ID_ALONE
                ? doubt->b == own
                : is_a != is_b && are_apart(people, doubt->a, doubt->b);
        if (doubt->kind != DOUBT_NONE && stands) {
            *other = people->entries[is_b ? doubt->a : doubt->b].at;
            return doubt->kind;
        }
    }
    return DOUBT_NONE;
}

bool people_ignore_ids(const struct people *people, size_t one, size_t other,
                       enum id_kind kind)
{
    const struct entry a = {.at = {one, 0}}, b = {.at = {other, 0}};
    return !are_comparable(people, kind, &a, &b);
}
