/* tally.c - each person's result at one deadline of a term.
 * Layer: tester/grade/term. See tally.h. */
#include "tester/grade/term/tally.h"

#include <stddef.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/owned.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/class/deadline_file.h"
#include "tester/grade/class/people.h"
#include "tester/grade/standing.h"
#include "tester/util/text.h"

static const struct result no_result = {.score = NO_POINTS,
                                        .told = NO_POINTS,
                                        .sum = NO_POINTS,
                                        .published = NO_POINTS,
                                        .difference = NO_POINTS,
                                        .days_left = NO_LATE_DAYS};

/* Takes over the class. */
static struct tally tally_of(json_t *class)
{
    struct tally tally = {
        class, .count = json_array_size(json_object_get(class, "people"))};
    tally.results = lab_xcalloc(tally.count + 1, sizeof(struct result));
    for (size_t i = 0; i < tally.count; i++) {
        tally.results[i] = no_result;
        tally.results[i].has_upload =
            json_object_get(tally_entry(&tally, i), "submission") != NULL;
    }
    return tally;
}

struct tally tally_begin(const json_t *deadline, const struct roster *roster)
{
    json_t *class = json_object();
    deadline_set_class(class, roster);
    json_object_del(class, "uploads");
    members_copy(class, deadline, (const char *[]){"book", NULL});

    struct tally tally = tally_of(class);
    for (size_t i = 0; i < tally.count; i++) {
        json_object_del(member_at(class, "people", i), "own");
    }
    LAB_ASSERT(tally.count == roster->people_count);
    return tally;
}

void tally_free(struct tally *tally)
{
    json_decref(tally->class);
    free(tally->results);
    *tally = (struct tally){};
}

/* ---- As JSON --------------------------------------------------------------*/

static bool is_sound(const struct result *result)
{
    return !(result->score < 0) && !(result->sum < 0) &&
           has_points(result->published) == has_points(result->difference) &&
           !(has_points(result->sum) && result->gap[0] != '\0') &&
           result->days_left >= NO_LATE_DAYS;
}

static json_t *json_of_points(double points)
{
    return has_points(points) ? json_real(points) : json_null();
}

json_t *tally_json(const struct tally *tally)
{
    json_t *results = json_array();
    for (const struct result *at = tally->results;
         at < tally->results + tally->count; at++) {
        LAB_ASSERT(is_sound(at));
        json_array_append_new(
            results,
            json_pack("{s:o, s:o, s:o, s:o, s:o, s:i, s:b, s:b, s:o}", "score",
                      json_of_points(at->score), "told",
                      json_of_points(at->told), "sum", json_of_points(at->sum),
                      "published", json_of_points(at->published), "difference",
                      json_of_points(at->difference), "days_left",
                      at->days_left, "is_excused", at->is_excused, "is_unclear",
                      at->is_unclear, "gap", text_json(at->gap)));
    }
    return json_pack("{s:O, s:o, s:f, s:i}", "class", tally->class, "results",
                     results, "max_score", tally->max_score, "late_days",
                     tally->late_days);
}

static bool read_points(const json_t *json, double *points)
{
    *points = json_is_number(json) ? json_number_value(json) : NO_POINTS;
    return json_is_number(json) || json_is_null(json);
}

static bool read_result(struct result *result, json_t *json)
{
    json_t *score, *told, *sum, *published, *difference;
    int is_excused, is_unclear;
    const char *gap;
    if (json_unpack(json, "{s:o, s:o, s:o, s:o, s:o, s:i, s:b, s:b, s:s}",
                    "score", &score, "told", &told, "sum", &sum, "published",
                    &published, "difference", &difference, "days_left",
                    &result->days_left, "is_excused", &is_excused, "is_unclear",
                    &is_unclear, "gap", &gap) != 0) {
        return false;
    }

    result->is_excused = is_excused;
    result->is_unclear = is_unclear;
    snprintf(result->gap, sizeof(result->gap), "%s", gap);
    return read_points(score, &result->score) &&
           read_points(told, &result->told) && read_points(sum, &result->sum) &&
           read_points(published, &result->published) &&
           read_points(difference, &result->difference) && is_sound(result);
}

bool tally_read(struct tally *tally, json_t *json)
{
    json_t *class, *results;
    double max_score;
    int late_days;
    *tally = (struct tally){};
    if (json_unpack(json, "{s:o, s:o, s:F, s:i}", "class", &class, "results",
                    &results, "max_score", &max_score, "late_days",
                    &late_days) != 0 ||
        !deadline_file_has_types(class)) {
        return false;
    }

    *tally = tally_of(json_incref(class));
    tally->max_score = max_score;
    tally->late_days = late_days;

    bool ok = json_array_size(results) == tally->count;
    for (size_t i = 0; ok && i < tally->count; i++) {
        ok = read_result(&tally->results[i], json_array_get(results, i));
    }
    if (!ok) {
        tally_free(tally);
    }
    return ok;
}

/* ---- People ---------------------------------------------------------------*/

const json_t *tally_entry(const struct tally *tally, size_t person)
{
    LAB_ASSERT(person < tally->count);
    return member_at(tally->class, "people", person);
}

bool tally_is_person(const struct tally *tally, size_t person)
{
    return !member_flag(tally_entry(tally, person), "is_team");
}

char *tally_label(const struct tally *tally, size_t person)
{
    const json_t *entry = tally_entry(tally, person);
    const char *name = member_text(entry, "name");
    bool has_namesake = false;
    for (size_t i = 0; !has_namesake && i < tally->count; i++) {
        has_namesake = i != person && tally_is_person(tally, i) &&
                       member_is(tally_entry(tally, i), "name", name);
    }

    const char *id = NULL;
    for (enum id_kind kind = 0; !id && kind < ID_KINDS; kind++) {
        id = json_string_value(json_array_get(ids_of(entry, kind), 0));
    }
    id = id ? id : member_text(entry, "id");
    return has_namesake && id[0] ? text_of("%s (%s)", name, id)
                                 : lab_xstrdup(name);
}

/* The caller frees it. */
static char *key_of(const json_t *entry)
{
    return text_of("%s\n%s\n%s\n%d", member_text(entry, "name"),
                   member_text(entry, "id"), member_text(entry, "submission"),
                   member_flag(entry, "is_team"));
}

/* Returns how many of `now` are left over. */
static size_t match_unchanged(const struct tally *now, const struct tally *old,
                              const struct result **matches, bool *is_taken)
{
    json_auto_t *numbers = json_object();
    for (size_t i = 0; i < old->count; i++) {
        OWNED char *key = key_of(tally_entry(old, i));
        json_object_set_new(numbers, key,
                            json_object_get(numbers, key)
                                ? json_null()
                                : json_integer((json_int_t)i));
    }

    size_t left = 0;
    for (size_t i = 0; i < now->count; i++) {
        OWNED char *key = key_of(tally_entry(now, i));
        const json_t *number = json_object_get(numbers, key);
        size_t then = (size_t)json_integer_value(number);
        if (json_is_integer(number) && !is_taken[then]) {
            matches[i] = &old->results[then];
            is_taken[then] = true;
        }
        left += !matches[i];
    }
    return left;
}

const struct result **tally_match(const struct tally *now,
                                  const struct tally *old)
{
    const struct result **matches = lab_xcalloc(now->count + 1, sizeof(void *));
    OWNED bool *is_taken = lab_xcalloc(old->count + 1, sizeof(bool));

    /* A new list of the class may give the others new names or ids. */
    if (match_unchanged(now, old, matches, is_taken) > 0 && old->count > 0) {
        json_auto_t *both = json_pack("[O, O]", old->class, now->class);
        struct people *people = people_join(both);
        for (size_t i = 0; i < now->count; i++) {
            struct person_at then;
            if (!matches[i] &&
                people_find(people, (struct person_at){1, i}, 0, &then) &&
                !is_taken[then.index]) {
                matches[i] = &old->results[then.index];
                is_taken[then.index] = true;
            }
        }
        people_free(people);
    }

    return matches;
}
