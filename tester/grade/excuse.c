/* excuse.c - which inapplicable tests are left out of the total.
 * Layer: tester/grade. See excuse.h. */
#include "tester/grade/excuse.h"

#include <math.h>
#include <string.h>

#include "tester/util/text.h"

/* A leader that begins with an empty entry rules out two scripts. Where a
 * rubric sets no limit, the staff hear of any more. */
enum { USUAL_EXCUSES = 2 };

static bool wants_excuse(const struct mark *mark)
{
    return mark->state == MARK_NOT_APPLICABLE && !mark->blocker &&
           mark->item->kind != ITEM_SEARCH && !mark->item->prerequisite &&
           !mark_has_test_fault(mark);
}

static bool is_cheaper(const struct item *a, const struct item *b)
{
    return a->points != b->points ? a->points < b->points
                                  : strcmp(a->name, b->name) < 0;
}

/* The cheapest tests are excused. Beyond the limit, dodging one more test then
 * costs at least its points, as failing it would. */
static bool is_within(const struct sheet *sheet, const struct mark *mark,
                      uint64_t limit)
{
    uint64_t cheaper = 0;
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        const struct mark *other = &sheet->marks[i];
        cheaper += wants_excuse(other) &&
                   other->item->file == mark->item->file &&
                   is_cheaper(other->item, mark->item);
    }
    return cheaper < limit;
}

bool excuse_depends_on_later(const struct sheet *sheet, const struct mark *mark)
{
    if (!wants_excuse(mark) || mark->item->excused_tests == EXCUSE_ALL ||
        standing_accepts(sheet->standing, ACCEPT_INAPPLICABLE)) {
        return false;
    }

    bool does = false;
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        const struct mark *other = &sheet->marks[i];
        does |=
            other->shown > mark->shown && is_cheaper(other->item, mark->item);
    }
    return does;
}

const char *excuse_reason(const struct mark *mark)
{
    return mark->item->kind == ITEM_RACES
               ? "is incomplete, because most of its runs failed early"
               : "cannot be played with this solution";
}

void excuse_marks(struct sheet *sheet)
{
    bool accepted = standing_accepts(sheet->standing, ACCEPT_INAPPLICABLE);
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        struct mark *mark = &sheet->marks[i];
        if (!wants_excuse(mark)) {
            continue;
        }
        bool excused =
            accepted || is_within(sheet, mark, mark->item->excused_tests);
        mark->possible = excused ? 0 : mark->item->points;
        snprintf(mark->why, sizeof(mark->why), "%s, and %s",
                 excuse_reason(mark),
                 excused ? "is not in the total"
                         : "earns nothing until the staff accept that");
    }
}

bool excuse_awaits_staff(const struct sheet *sheet, const struct mark *mark)
{
    return mark->state == MARK_NOT_APPLICABLE && !mark->blocker &&
           mark->possible > 0 &&
           !standing_accepts(sheet->standing, ACCEPT_INAPPLICABLE);
}

void excuse_report(const struct sheet *sheet, json_t *report)
{
    json_auto_t *names = json_array();
    double unexcused = 0, points = 0;
    size_t without_limit = 0;
    bool of_search = false;
    for (size_t i = 0; i < sheet->rubric->count; i++) {
        const struct mark *mark = &sheet->marks[i];
        if (!mark_is_inapplicable(mark)) {
            continue;
        }
        json_array_append_new(names, json_string(mark->item->name));
        of_search |= mark->item->kind == ITEM_SEARCH;
        without_limit += mark->item->excused_tests == EXCUSE_ALL;
        if (wants_excuse(mark) && mark->possible > 0) {
            unexcused++;
            points += mark->possible;
        }
    }
    if (json_array_size(names) > 0) {
        bool for_staff =
            (unexcused > 0 || of_search || without_limit > USUAL_EXCUSES) &&
            !standing_accepts(sheet->standing, ACCEPT_INAPPLICABLE);
        json_t *all =
            json_pack("{s:O, s:b}", "tests", names, "for_staff", for_staff);
        member_set_number(all, "unexcused", unexcused);
        member_set_number(all, "points", round(100 * points) / 100);
        json_object_set_new(report, "inapplicable", all);
    }
}
