/* lateness.c - how late each item of a rubric is in one upload.
 * Layer: tester/grade. See lateness.h. */
#include "tester/grade/lateness.h"

#include <string.h>
#include <sys/param.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/owned.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

enum { DAY_S = 86400 };

/* ---- Deadlines and times --------------------------------------------------*/

static time_t longest_grant(const json_t *standing, const struct rubric *rubric,
                            const char *member, const struct item *item)
{
    time_t longest = standing_get(standing, member, "");
    for (; item; item = standing_due_with(rubric, item)) {
        longest = MAX(longest, standing_get(standing, member, item->part));
    }
    return longest;
}

static time_t extended_deadline(const json_t *standing,
                                const struct rubric *rubric,
                                const struct item *item)
{
    if (item->deadline == 0) {
        return 0;
    }

    time_t until = longest_grant(standing, rubric, "until", item);
    time_t by_seconds =
        item->deadline + longest_grant(standing, rubric, "extension", item);
    time_t extra = longest_grant(standing, rubric, "extra_days", item);
    time_t by_days = 0;
    if (extra > 0) {
        by_days = timestamp_add_days(item->deadline, (int)(extra / DAY_S),
                                     member_text(standing, "zone")) +
                  extra % DAY_S;
    }

    time_t moved = MAX(by_seconds, by_days);
    return MAX(until, moved);
}

static time_t part_time(const json_t *standing, const struct rubric *rubric,
                        const struct item *item)
{
    time_t when = 0;
    for (; item && when == 0; item = standing_due_with(rubric, item)) {
        when = standing_get(standing, "submitted", item->part);
    }
    return when;
}

static struct lateness lateness_of(const json_t *standing,
                                   const struct rubric *rubric,
                                   const struct item *item)
{
    time_t of_part = part_time(standing, rubric, item);
    time_t of_upload = (time_t)member_number(standing, "deadline");
    of_upload = of_upload != 0 ? of_upload : rubric_last_deadline(rubric);
    struct lateness late = {
        .submitted =
            of_part != 0 ? of_part : standing_get(standing, "submitted", ""),
        .deadline = extended_deadline(standing, rubric, item),
        .lacks_own_upload = of_part == 0 && item->deadline < of_upload};

    time_t counted = late.submitted - 60 * (time_t)rubric->grace_minutes;
    if (late.deadline == 0 || counted <= late.deadline) {
        return late;
    }

    /* A change of clocks moves the end of a day by less than a day. */
    const char *zone = member_text(standing, "zone");
    late.days = (int)((counted - late.deadline) / DAY_S);
    while (timestamp_add_days(late.deadline, late.days, zone) < counted) {
        late.days++;
    }
    return late;
}

/* ---- Free days ----------------------------------------------------------*/

/* An item's own upload spends free days even if it is too late to earn
 * anything, or else a student could save them for a larger part by waiting. */
static bool takes_free_days(const struct item *item,
                            const struct lateness *late, int left)
{
    bool is_worthless = (late->days - left) * item->late_penalty >= 1 - 1e-9;
    return left > 0 && late->days > 0 && late->free_days == 0 &&
           item->late_penalty > 0 && !(late->lacks_own_upload && is_worthless);
}

/* Returns the first item that takes any; count if none does. The order ignores
 * extensions, so that one cannot divert days. */
static size_t next_to_help(const struct rubric *rubric,
                           const struct lateness *late, int left)
{
    const struct item *items = rubric->items;
    size_t next = rubric->count;
    for (size_t i = 0; i < rubric->count; i++) {
        if (takes_free_days(&items[i], &late[i], left) &&
            (next == rubric->count ||
             items[i].deadline < items[next].deadline)) {
            next = i;
        }
    }
    return next;
}

/* Items that came together share their free days. Returns those left. */
static int spend_free_days(const struct rubric *rubric, struct lateness *late,
                           int left)
{
    for (size_t next;
         (next = next_to_help(rubric, late, left)) < rubric->count;) {
        int spent = 0;
        for (size_t i = 0; i < rubric->count; i++) {
            if (late[i].submitted == late[next].submitted &&
                takes_free_days(&rubric->items[i], &late[i], left)) {
                late[i].free_days = MIN(late[i].days, left);
                spent = MAX(spent, late[i].free_days);
            }
        }

        LAB_ASSERT(spent > 0 && spent <= left);
        left -= spent;
    }
    return left;
}

/* ---- All items ----------------------------------------------------------*/

int lateness_of_items(const json_t *standing, const struct rubric *rubric,
                      struct lateness *of_items)
{
    for (size_t i = 0; i < rubric->count; i++) {
        of_items[i] = lateness_of(standing, rubric, &rubric->items[i]);
    }

    int days = standing_late_days(standing, rubric);
    return spend_free_days(rubric, of_items, MAX(0, days));
}

int lateness_days_left(const json_t *standing, const struct rubric *rubric)
{
    OWNED struct lateness *late = lab_xcalloc(rubric->count + 1, sizeof(*late));
    int left = lateness_of_items(standing, rubric, late);
    return standing_late_days(standing, rubric) == NO_LATE_DAYS ? NO_LATE_DAYS
                                                                : left;
}

bool lateness_is_late(const json_t *standing, const struct rubric *rubric)
{
    bool is = false;
    for (const struct item *item = rubric->items;
         !is && item < rubric->items + rubric->count; item++) {
        is = item->late_penalty > 0 &&
             lateness_of(standing, rubric, item).days > 0;
    }
    return is;
}

double lateness_loss(const struct lateness *late, const struct item *item)
{
    LAB_ASSERT(late->free_days <= late->days);
    return MIN(1, (late->days - late->free_days) * item->late_penalty);
}
