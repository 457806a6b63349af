/* lateness.c - how late each item of a rubric is, over all uploads of a term.
 * Layer: tester/grade. See lateness.h. */
#include "tester/grade/lateness.h"

#include <string.h>
#include <sys/param.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

enum { DAY_S = 86400 };

/* Uploads are numbered from 0, and the standing itself describes the last. */
struct term {
    const json_t *standing;
    const struct rubric *rubric;
    size_t now;
};

static struct term term_of(const json_t *standing, const struct rubric *rubric)
{
    return (struct term){standing, rubric,
                         json_array_size(json_object_get(standing, "uploads"))};
}

static const json_t *upload_at(const struct term *term, size_t number)
{
    LAB_ASSERT(number <= term->now);
    return number == term->now ? term->standing
                               : member_at(term->standing, "uploads", number);
}

static bool lists(const struct term *term, size_t number, const char *set,
                  const struct item *item)
{
    return number == term->now ||
           member_flag(json_object_get(upload_at(term, number), set),
                       item->name);
}

static bool was_handed_in(const struct term *term, size_t number)
{
    return number == term->now ||
           member_flag(upload_at(term, number), "handed_in");
}

static time_t deadline_of_upload(const struct term *term, size_t number)
{
    time_t own = (time_t)member_number(upload_at(term, number), "deadline");
    return own != 0 ? own : rubric_last_deadline(term->rubric);
}

/* ---- Deadlines ----------------------------------------------------------*/

static time_t longest_grant(const struct term *term, const char *member,
                            const struct item *item)
{
    time_t longest = 0;
    bool was_due = false;
    for (size_t number = 0; number <= term->now; number++) {
        const json_t *upload = upload_at(term, number);
        if (!json_object_get(upload, member)) {
            was_due |= lists(term, number, "due", item);
            continue;
        }

        if (!was_due && lists(term, number, "due", item)) {
            longest = MAX(longest, standing_get(upload, member, STANDING_DUE));
            was_due = true;
        }
        longest = MAX(longest, standing_get(upload, member, ""));
        for (const struct item *at = item; at;
             at = standing_due_with(term->rubric, at)) {
            longest = MAX(longest, standing_get(upload, member, at->part));
        }
    }
    return longest;
}

static time_t extended_deadline(const struct term *term,
                                const struct item *item)
{
    if (item->deadline == 0) {
        return 0;
    }

    time_t until = longest_grant(term, "until", item);
    time_t by_seconds = item->deadline + longest_grant(term, "extension", item);
    time_t extra = longest_grant(term, "extra_days", item), by_days = 0;
    if (extra > 0) {
        by_days = timestamp_add_days(item->deadline, (int)(extra / DAY_S),
                                     member_text(term->standing, "zone")) +
                  extra % DAY_S;
    }
    time_t moved = MAX(by_seconds, by_days);
    return MAX(until, moved);
}

static struct lateness lateness_at(const struct term *term, time_t deadline,
                                   time_t submitted)
{
    struct lateness late = {.submitted = submitted, .deadline = deadline};
    time_t counted = submitted - 60 * (time_t)term->rubric->grace_minutes;
    if (deadline == 0 || counted <= deadline) {
        return late;
    }

    /* A change of clocks moves the end of a day by less than a day. */
    const char *zone = member_text(term->standing, "zone");
    late.days = (int)((counted - deadline) / DAY_S);
    while (timestamp_add_days(deadline, late.days, zone) < counted) {
        late.days++;
    }
    return late;
}

/* ---- An item's own upload -----------------------------------------------*/

/* If the staff have since set the time of the item's part, the uploads from
 * `first` to `last` all count as its own. */
struct own {
    size_t first, last;
    time_t submitted;
    bool has_part_time;
};

static time_t part_time(const struct term *term, size_t number,
                        const struct item *item)
{
    time_t when = 0;
    for (; item && when == 0; item = standing_due_with(term->rubric, item)) {
        when = standing_get(upload_at(term, number), "submitted", item->part);
    }
    return when;
}

static struct own own_upload(const struct term *term, const struct item *item)
{
    size_t first = 0;
    while (!lists(term, first, "due", item)) {
        first++;
    }

    struct own own = {first, first,
                      standing_get(upload_at(term, first), "submitted", ""),
                      false};
    for (size_t number = first; number <= term->now; number++) {
        if (part_time(term, number, item) != 0) {
            own = (struct own){first, number, part_time(term, number, item),
                               true};
        }
    }

    /* A batch without times deducted nothing. */
    if (own.submitted == 0 && first < term->now && was_handed_in(term, first)) {
        own.submitted = STANDING_ON_TIME;
    }
    return own;
}

time_t lateness_time_of_part(const json_t *standing,
                             const struct rubric *rubric, const char *part)
{
    struct term term = term_of(standing, rubric);
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (strcmp(item->part, part) == 0 && !standing_due_with(rubric, item)) {
            struct own own = own_upload(&term, item);
            return own.has_part_time || own.first < term.now ? own.submitted
                                                             : 0;
        }
    }
    return standing_get(standing, "submitted", part);
}

/* ---- Free days ----------------------------------------------------------*/

/* An own upload spends free days even if it is too late to earn anything, or
 * else a student could save them for a larger part by waiting longer. */
static bool takes_free_days(const struct item *item,
                            const struct lateness *late, int left)
{
    bool is_worthless = (late->days - left) * item->late_penalty >= 1 - 1e-9;
    return left > 0 && late->days > 0 && late->free_days == 0 &&
           item->late_penalty > 0 && !(late->lacks_own_upload && is_worthless);
}

/* Returns the first of an upload's items that takes any; count if none does.
 * The order ignores extensions, so that one cannot divert days. */
static size_t next_to_help(const struct rubric *rubric, const struct own *own,
                           const struct lateness *late, size_t number, int left)
{
    const struct item *items = rubric->items;
    size_t next = rubric->count;
    for (size_t i = 0; i < rubric->count; i++) {
        if (own[i].first == number &&
            takes_free_days(&items[i], &late[i], left) &&
            (next == rubric->count ||
             items[i].deadline < items[next].deadline)) {
            next = i;
        }
    }
    return next;
}

/* Items that came together share their free days. Returns those left. */
static int spend_on_upload(const struct rubric *rubric, const struct own *own,
                           struct lateness *late, size_t number, int left)
{
    const struct item *items = rubric->items;
    for (size_t next; (next = next_to_help(rubric, own, late, number, left)) <
                      rubric->count;) {
        int spent = 0;
        for (size_t i = 0; i < rubric->count; i++) {
            bool came_together = late[i].submitted == late[next].submitted &&
                                 (own[i].first == number ||
                                  items[i].deadline == items[next].deadline);
            if (came_together && takes_free_days(&items[i], &late[i], left)) {
                late[i].free_days = MIN(late[i].days, left);
                spent = MAX(spent, late[i].free_days);
            }
        }

        LAB_ASSERT(spent > 0 && spent <= left);
        left -= spent;
    }
    return left;
}

/* Fills in what was left before each upload, and returns what is left now. */
static int spend_free_days(const struct term *term, const struct own *own,
                           struct lateness *late, int *before)
{
    const json_t *granted = standing_late_days(term->standing);
    int left = granted ? (int)json_number_value(granted)
                       : (int)term->rubric->late_days;

    for (size_t number = 0; number <= term->now; number++) {
        before[number] = left;
        left = spend_on_upload(term->rubric, own, late, number, left);
    }
    return left;
}

/* ---- The other uploads --------------------------------------------------*/

/* Without a general time, an upload came with the last of its parts. "On time"
 * stands for its deadline, which says nothing about a repeated upload for an
 * item that was due then. Returns 0 if the time is unknown. */
static time_t time_of_upload(const struct term *term, size_t number,
                             const struct item *item)
{
    const json_t *upload = upload_at(term, number);
    time_t when = standing_get(upload, "submitted", "");
    if (when == STANDING_ON_TIME) {
        time_t deadline = deadline_of_upload(term, number);
        return deadline == item->deadline ? 0 : deadline;
    }

    time_t latest = when;
    for (size_t i = 0; when == 0 && i < term->rubric->count; i++) {
        const struct item *other = &term->rubric->items[i];
        time_t own = standing_get(upload, "submitted", other->part);
        own = own == STANDING_ON_TIME ? other->deadline : own;
        latest = MAX(latest, own);
    }
    return latest;
}

static int days_charged(struct lateness late)
{
    return late.days - late.free_days;
}

/* What applies to the item if the upload with this number has passed it. */
static struct lateness lateness_of_pass(const struct term *term, size_t number,
                                        const struct item *item, struct own own,
                                        struct lateness of_own, int left_before)
{
    struct lateness late = of_own;
    time_t when = time_of_upload(term, number, item);
    if (number < own.first) { /* it was graded before it was due */
        late = lateness_at(term, of_own.deadline,
                           when != 0 ? when : STANDING_ON_TIME);
        late.free_days = MIN(late.days, left_before);
    } else if (number > own.last && when != 0) {
        late = lateness_at(term, of_own.deadline, when);
        if (days_charged(late) > days_charged(of_own)) {
            late.repaired =
                number == term->now ? REPAIRED_NOW : REPAIRED_BEFORE;
        }
    }
    return late;
}

static void add_partial(const struct term *term, const struct item *item,
                        struct own own, struct lateness of_own,
                        const int *left_before, struct lateness *best)
{
    size_t count = 0;
    for (size_t number = 0; number < term->now && count < LATENESS_SHARES_MAX;
         number++) {
        double share = member_number(
            json_object_get(upload_at(term, number), "shares"), item->name);
        if (share == 0) {
            continue;
        }

        int days = days_charged(lateness_of_pass(term, number, item, own,
                                                 of_own, left_before[number]));
        if (count == 0 || share > best->partial[count - 1].share ||
            days < best->partial[count - 1].days) {
            best->partial[count].share = share;
            best->partial[count++].days = days;
        }
    }
}

static struct lateness cheapest_pass(const struct term *term,
                                     const struct item *item, struct own own,
                                     struct lateness of_own,
                                     const int *left_before)
{
    struct lateness best = of_own;
    bool has_passed = false;
    for (size_t number = 0; number <= term->now; number++) {
        if (!lists(term, number, "passed", item)) {
            continue;
        }

        struct lateness late = lateness_of_pass(term, number, item, own, of_own,
                                                left_before[number]);
        if (!has_passed || days_charged(late) < days_charged(best)) {
            best = late;
        }
        has_passed = true;
    }

    best.unavoidable_days = MIN(days_charged(best), days_charged(of_own));
    best.lacks_own_upload = of_own.lacks_own_upload;
    add_partial(term, item, own, of_own, left_before, &best);
    return best;
}

double lateness_loss(const struct lateness *late, const struct item *item,
                     double share)
{
    double lost = 0;
    for (double from = 0, to = share; from < share; from = to, to = share) {
        int days = days_charged(*late);
        for (size_t i = 0; i < LATENESS_SHARES_MAX; i++) {
            if (late->partial[i].share > from) {
                days = MIN(days, late->partial[i].days);
                to = MIN(to, late->partial[i].share);
            }
        }
        lost += (to - from) / share * MIN(1, days * item->late_penalty);
    }
    return lost;
}

/* ---- All items ----------------------------------------------------------*/

/* As lateness_of_items(), but without the teams. */
static int lateness_of_uploads(const struct term *term,
                               struct lateness *of_items)
{
    const struct rubric *rubric = term->rubric;
    struct own *own = lab_xcalloc(rubric->count + 1, sizeof(*own));
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        own[i] = own_upload(term, item);
        of_items[i] =
            lateness_at(term, extended_deadline(term, item), own[i].submitted);
        of_items[i].lacks_own_upload =
            !own[i].has_part_time &&
            (!was_handed_in(term, own[i].first) ||
             item->deadline < deadline_of_upload(term, own[i].first));
    }

    int *left_before = lab_xcalloc(term->now + 1, sizeof(int));
    int left = spend_free_days(term, own, of_items, left_before);
    for (size_t i = 0; i < rubric->count; i++) {
        of_items[i] = cheapest_pass(term, &rubric->items[i], own[i],
                                    of_items[i], left_before);
    }

    free(left_before);
    free(own);
    return left;
}

static struct lateness cheaper_of(struct lateness a, struct lateness b)
{
    bool is_b = days_charged(b) < days_charged(a);
    struct lateness best = is_b ? b : a, other = is_b ? a : b;
    best.unavoidable_days = MIN(a.unavoidable_days, b.unavoidable_days);

    for (size_t i = 0, k = 0; i < LATENESS_SHARES_MAX; i++) {
        if (best.partial[i].share == 0) {
            best.partial[i] = other.partial[k++];
        }
    }
    return best;
}

/* A team counts only for the items that were due while it lasted. Otherwise
 * both members could spend its free days again after they have parted. */
static void add_team(const struct term *alone, const json_t *team,
                     struct lateness *of_items)
{
    const struct rubric *rubric = alone->rubric;
    json_t *standing = json_copy((json_t *)alone->standing);
    json_object_set(standing, "uploads", json_object_get(team, "uploads"));
    struct term term = term_of(standing, rubric);
    struct lateness *shared = lab_xcalloc(rubric->count + 1, sizeof(*shared));
    lateness_of_uploads(&term, shared);

    size_t last = (size_t)member_number(team, "last");
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (own_upload(&term, item).first <= last) {
            of_items[i] = cheaper_of(of_items[i], shared[i]);
        }
    }

    free(shared);
    json_decref(standing);
}

int lateness_of_items(const json_t *standing, const struct rubric *rubric,
                      struct lateness *of_items)
{
    struct term term = term_of(standing, rubric);
    int left = lateness_of_uploads(&term, of_items);

    const json_t *team;
    for (size_t i = 0; (team = member_at(standing, "teams", i)); i++) {
        add_team(&term, team, of_items);
    }
    return left;
}
