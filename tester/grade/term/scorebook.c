/* scorebook.c - the tallies of all deadlines of a term, joined by person.
 * Layer: tester/grade/term. See scorebook.h. */
#include "tester/grade/term/scorebook.h"

#include "base/assert.h"
#include "tester/grade/points.h"
#include "tester/grade/standing.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

struct scorebook scorebook_open(const struct term *term, const char *step)
{
    struct scorebook scorebook = {.term = term};
    for (const struct due *due = term->dues; due < term->dues + term->count;
         due++) {
        if (due_is_graded(due)) {
            struct page *page = APPEND_TO(scorebook.pages, scorebook.count);
            json_auto_t *results = term_take_over(term, due, step);
            page->due = due;
            tally_read(&page->tally, json_object_get(results, TERM_TALLY));
        }
    }
    return scorebook;
}

void scorebook_free(struct scorebook *scorebook)
{
    for (size_t i = 0; i < scorebook->count; i++) {
        tally_free(&scorebook->pages[i].tally);
    }
    free(scorebook->pages);
    people_free(scorebook->people);
    json_decref(scorebook->classes);
}

void scorebook_join(struct scorebook *scorebook, const json_t *all)
{
    LAB_ASSERT(!scorebook->people);
    scorebook->classes = json_array();
    for (size_t i = 0; i < scorebook->count; i++) {
        json_t *class = scorebook->pages[i].tally.class;
        json_array_append(scorebook->classes,
                          class ? class : json_array_get(all, i));
    }

    LAB_ASSERT(json_array_size(scorebook->classes) == scorebook->count);
    scorebook->people = people_join(scorebook->classes);
}

struct result *scorebook_result(const struct scorebook *scorebook,
                                struct person_at who, size_t page)
{
    LAB_ASSERT(page < scorebook->count && who.deadline < scorebook->count);
    const struct tally *tally = &scorebook->pages[page].tally;
    struct person_at then;
    return tally->class && people_find(scorebook->people, who, page, &then) &&
                   tally_is_person(tally, then.index)
               ? &tally->results[then.index]
               : NULL;
}

static bool have_one_lab(const struct scorebook *scorebook, size_t a, size_t b)
{
    return scorebook->pages[a].due->lab == scorebook->pages[b].due->lab;
}

/* ---- Free days ------------------------------------------------------------*/

/* A lab that was imported with carried days keeps them at its new deadlines. */
bool scorebook_carries(const struct scorebook *scorebook, size_t from,
                       size_t to)
{
    bool does = have_one_lab(scorebook, from, to) ||
                member_flag(scorebook->term->course.top, "carry_late_days");
    for (size_t i = 0; i <= to; i++) {
        does |= have_one_lab(scorebook, i, to) &&
                member_flag(scorebook->pages[i].due->recorded, "carries_days");
    }
    return does;
}

int scorebook_days(const struct scorebook *scorebook, struct person_at who,
                   int granted)
{
    size_t now = who.deadline;
    for (size_t i = now; i-- > 0 && scorebook_carries(scorebook, i, now);) {
        const struct result *result = scorebook_result(scorebook, who, i);
        if (result && result->days_left != NO_LATE_DAYS &&
            (granted == NO_LATE_DAYS || have_one_lab(scorebook, i, now))) {
            return result->days_left;
        }
    }
    if (granted != NO_LATE_DAYS) {
        return granted;
    }

    /* A newcomer has spent nothing, and gets what the others began with. */
    int days = scorebook->pages[now].tally.late_days;
    for (size_t i = 0; days == 0 && i < now; i++) {
        if (!have_one_lab(scorebook, i, now) &&
            scorebook_carries(scorebook, i, now)) {
            days = scorebook->pages[i].tally.late_days;
        }
    }
    return days > 0 ? days : NO_LATE_DAYS;
}

/* ---- Sums -----------------------------------------------------------------*/

static size_t first_of_lab(const struct scorebook *scorebook, size_t page)
{
    size_t first = page;
    while (first > 0 && have_one_lab(scorebook, first - 1, page)) {
        first--;
    }
    return first;
}

size_t scorebook_last_converted(const struct scorebook *scorebook, size_t page)
{
    size_t last = SIZE_MAX;
    for (size_t i = first_of_lab(scorebook, page); i <= page; i++) {
        last = due_is_converted(scorebook->pages[i].due) ? i : last;
    }
    return last;
}

double scorebook_maximum(const struct scorebook *scorebook, size_t page)
{
    double maximum = 0;
    for (size_t i = first_of_lab(scorebook, page); i <= page; i++) {
        maximum += scorebook->pages[i].tally.max_score;
    }
    return points_rounded(maximum);
}

double scorebook_scores(const struct scorebook *scorebook, struct person_at who)
{
    double sum = NO_POINTS;
    for (size_t i = first_of_lab(scorebook, who.deadline); i <= who.deadline;
         i++) {
        const struct result *result = scorebook_result(scorebook, who, i);
        if (result && has_points(result->score)) {
            sum = points_rounded((has_points(sum) ? sum : 0) + result->score);
        }
    }
    return sum;
}

static void find_gap(const struct scorebook *scorebook, struct person_at who,
                     char gap[GAP_BYTES])
{
    for (size_t i = first_of_lab(scorebook, who.deadline);
         gap[0] == '\0' && i <= who.deadline; i++) {
        const struct result *result = scorebook_result(scorebook, who, i);
        const char *why = NULL;
        if (result && result->is_excused) {
            why = "excused from";
        } else if (result && result->has_upload && !has_points(result->score)) {
            why = "no score yet for";
        } else if (result && result->is_unclear) {
            why = "not identified at";
        }

        if (why) {
            snprintf(gap, GAP_BYTES, "%s %s", why,
                     scorebook->pages[i].due->name);
        }
    }
}

/* A bonus may exceed the maximum, but the difference never causes that. */
static double with_difference(const struct scorebook *scorebook,
                              struct person_at who, const struct result *result)
{
    double scores = scorebook_scores(scorebook, who);
    if (!has_points(result->difference)) {
        return scores;
    }

    scores = has_points(scores) ? scores : 0;
    double most =
        fmax(scorebook_maximum(scorebook, who.deadline), result->published);
    double sum = fmin(scores + result->difference, fmax(most, scores));
    return points_rounded(fmax(0, sum));
}

void scorebook_add_up(const struct scorebook *scorebook, struct person_at who)
{
    struct result *result = scorebook_result(scorebook, who, who.deadline);
    LAB_ASSERT(result);

    result->gap[0] = '\0';
    if (!has_points(result->published) ||
        !due_is_converted(scorebook->pages[who.deadline].due)) {
        find_gap(scorebook, who, result->gap);
    }
    result->sum = result->gap[0] == '\0'
                      ? with_difference(scorebook, who, result)
                      : NO_POINTS;
}
