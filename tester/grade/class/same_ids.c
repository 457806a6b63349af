/* same_ids.c - recognizes a column of ids by its numbers.
 * Layer: tester/grade/class. See same_ids.h. */
#include "tester/grade/class/same_ids.h"

#include <string.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/grade/class/matching.h"
#include "tester/util/text.h"

enum {
    PROOFS_MIN = 2, /* a single equal number may be chance */
    /* Row numbers, scores and years are shorter, and may equal small ids in
     * every row. A shorter number is proof only beside its owner's name. */
    LONG_NUMBER_DIGITS = 5
};

/* ---- The roster's numbers -----------------------------------------------*/

/* `owners` has, for each kind, an object from numbers to people. */
static void add_owner(json_t *owners, const char *kind, const char *number,
                      size_t person)
{
    json_object_update_missing_new(owners, json_pack("{s:{}}", kind));
    json_object_set_new(json_object_get(owners, kind), number,
                        json_integer((json_int_t)person));
}

static void add_numbers_of(json_t *owners, const struct person *person,
                           size_t number)
{
    static const char prefix[] = "number "; /* see matching_kind_key() */
    const char *kind, *key;
    json_t *ids, *flag;
    json_object_foreach(person->ids, kind, ids)
    {
        if (text_begins_with(kind, prefix)) {
            json_object_foreach(ids, key, flag)
            {
                add_owner(owners, kind + strlen(prefix), key, number);
            }
        }
    }

    /* The entries of a plain folder may be named by student numbers. */
    if (person->student && matching_is_number(person->student->name)) {
        OWNED char *own = matching_id_key(person->student->name);
        add_owner(owners, "submission", own, number);
    }
}

/* ---- The identity of a row ----------------------------------------------*/

static json_t *no_ids_like(json_t *identity)
{
    json_t *copy = json_copy(identity);
    json_object_set_new(copy, "ids", json_array());
    json_object_set_new(copy, "kinds", json_array());
    json_object_del(copy, "columns");
    return copy;
}

/* `kinds` is as in table->same_ids. With NULL, no number is left. */
static json_t *translated_by(const json_t *kinds, json_t *identity)
{
    if (!json_object_get(identity, "columns")) {
        return json_incref(identity);
    }

    json_t *id, *translated = no_ids_like(identity);
    for (size_t i = 0; (id = member_at(identity, "ids", i)); i++) {
        json_int_t column =
            json_integer_value(member_at(identity, "columns", i));
        const char *kind =
            json_string_value(json_array_get(kinds, (size_t)column));
        if (kind || !matching_is_number(json_string_value(id))) {
            json_array_append(json_object_get(translated, "ids"), id);
            json_array_append_new(
                json_object_get(translated, "kinds"),
                kind ? json_string(kind)
                     : json_incref(member_at(identity, "kinds", i)));
        }
    }
    return translated;
}

json_t *same_ids_translate(const struct table *table, json_t *identity)
{
    return table->same_ids ? translated_by(table->same_ids, identity)
                           : json_incref(identity);
}

struct witness {
    json_t *identity; /* of a row, without numbers; or NULL */
    int person;       /* whom that fits */
};

static struct witness witness_of(const struct roster *roster,
                                 const struct table *table, size_t row,
                                 const bool *other)
{
    json_auto_t *whole = matching_identity(table, row, other);
    json_t *identity = translated_by(NULL, whole);
    return (struct witness){identity, matching_find(roster, identity).person};
}

static bool is_namesake(const struct witness *witness,
                        const struct person *person)
{
    json_auto_t *ours =
        matching_name_keys(member_text(witness->identity, "label"), true);
    json_auto_t *theirs = matching_name_keys(person->name, true);

    bool is = false;
    for (size_t i = 0; i < json_array_size(ours); i++) {
        is |= json_equal(json_array_get(ours, i), json_array_get(theirs, 0));
    }
    return is;
}

/* ---- One column ---------------------------------------------------------*/

struct search {
    const struct roster *roster;
    const struct table *table;
    json_t *owners;
    struct witness *witnesses; /* for each row */
};

/* For each row, its number as a key, or null. The caller owns the list. */
static json_t *numbers_in(const struct table *table, size_t column)
{
    json_t *numbers = json_array();
    for (size_t row = 0; row < table->count; row++) {
        OWNED char *cell = matching_id_cell(table, row, column);
        const char *digits = matching_is_participant(cell)
                                 ? cell + strcspn(cell, "0123456789")
                                 : cell;
        OWNED char *key = row >= table->first && matching_is_number(digits)
                              ? matching_id_key(digits)
                              : NULL;

        json_array_append_new(numbers, key ? json_string(key) : json_null());
    }
    return numbers;
}

/* The number of people for whom a column agrees with one kind of id, or 0
 * unless these are most of them. A person may have several rows. */
static size_t agreement(const struct search *search, const json_t *numbers,
                        const json_t *owners)
{
    json_auto_t *listed = json_object(), *agreeing = json_object(),
                *proven = json_object();
    for (size_t row = 0; row < json_array_size(numbers); row++) {
        const char *number = json_string_value(json_array_get(numbers, row));
        if (!number) {
            continue;
        }
        json_object_set(listed, number, json_true());

        const struct witness *witness = &search->witnesses[row];
        const json_t *owner = json_object_get(owners, number);
        int person = (int)json_integer_value(owner);
        if (!owner || (witness->person >= 0 && witness->person != person)) {
            continue;
        }

        json_object_set(agreeing, number, json_true());
        if (witness->person == person || strlen(number) >= LONG_NUMBER_DIGITS ||
            is_namesake(witness, search->roster->people[person])) {
            json_object_set(proven, number, json_true());
        }
    }

    size_t count = json_object_size(agreeing);
    bool is_most = 2 * count > json_object_size(listed) ||
                   2 * count > json_object_size(owners);
    bool is_proven = json_object_size(proven) >= PROOFS_MIN;

    return is_most && is_proven ? count : 0;
}

/* The kind of id with which a column agrees best. */
struct column_match {
    const char *kind; /* borrowed from the search; NULL: none */
    size_t agreement;
    json_t *numbers; /* see numbers_in() */
};

static struct column_match best_match(const struct search *search,
                                      size_t column)
{
    struct column_match best = {.numbers = numbers_in(search->table, column)};
    const char *kind;
    json_t *owners;

    json_object_foreach(search->owners, kind, owners)
    {
        size_t count = agreement(search, best.numbers, owners);
        if (count > best.agreement) {
            best.kind = kind;
            best.agreement = count;
        }
    }
    return best;
}

/* ---- The table ----------------------------------------------------------*/

static bool contradict(const struct column_match *a,
                       const struct column_match *b)
{
    for (size_t row = 0; row < json_array_size(a->numbers); row++) {
        const json_t *one = json_array_get(a->numbers, row),
                     *other = json_array_get(b->numbers, row);
        if (json_is_string(one) && json_is_string(other) &&
            !json_equal(one, other)) {
            return true;
        }
    }
    return false;
}

/* A person has one id of a kind. If two columns give them different ones, the
 * column that agrees less does so by chance; after a tie, either may. */
static bool is_by_chance(const struct column_match *column,
                         const struct column_match *all, size_t count)
{
    for (size_t k = 0; k < count; k++) {
        if (all[k].kind && strcmp(all[k].kind, column->kind) == 0 &&
            all[k].agreement >= column->agreement &&
            contradict(&all[k], column)) {
            return true;
        }
    }
    return false;
}

/* For each column, its kind or null. NULL: no column agrees with any kind. */
static json_t *kinds_in(const struct search *search, const bool *other)
{
    size_t count = search->table->columns;
    OWNED struct column_match *all = lab_xcalloc(count + 1, sizeof(*all));
    bool has_any = false;
    for (size_t k = 0; k < count; k++) {
        if (!other[k] &&
            !table_column_is(search->table, k, HEADINGS_OF_NAMES)) {
            all[k] = best_match(search, k);
        }
        has_any |= all[k].kind != NULL;
    }

    json_t *kinds = has_any ? json_array() : NULL;
    for (size_t k = 0; has_any && k < count; k++) {
        bool is_id = all[k].kind && !is_by_chance(&all[k], all, count);
        json_array_append_new(kinds,
                              is_id ? json_string(all[k].kind) : json_null());
    }

    for (size_t k = 0; k < count; k++) {
        json_decref(all[k].numbers);
    }
    return kinds;
}

void same_ids_find(const struct roster *roster, struct table *table,
                   const bool *other)
{
    /* Without headings, any cell may name a person already. The grades of a
     * batch have the ids of its own download. */
    if (table_column(table, HEADINGS_OF_PEOPLE) < 0 ||
        matching_is_grades(table)) {
        return;
    }

    struct search search = {
        roster, table, json_object(),
        lab_xcalloc(table->count + 1, sizeof(struct witness))};
    for (size_t i = 0; i < roster->people_count; i++) {
        add_numbers_of(search.owners, roster->people[i], i);
    }

    bool has_numbers = json_object_size(search.owners) > 0;
    for (size_t row = table->first; has_numbers && row < table->count; row++) {
        search.witnesses[row] = witness_of(roster, table, row, other);
    }
    table->same_ids = has_numbers ? kinds_in(&search, other) : NULL;

    for (size_t row = 0; row < table->count; row++) {
        json_decref(search.witnesses[row].identity);
    }
    free(search.witnesses);
    json_decref(search.owners);
}

const char *same_ids_kind(const struct table *table, size_t column)
{
    return json_string_value(json_array_get(table->same_ids, column));
}
