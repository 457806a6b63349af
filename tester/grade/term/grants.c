/* grants.c - gives each person their extensions and free days.
 * Layer: tester/grade/term. See grants.h. */
#include "tester/grade/term/grants.h"

#include "base/assert.h"
#include "base/bytes.h"
#include "tester/util/text.h"

/* Returns the free days that were granted last to each person, for the caller
 * to free. */
static int *extend_all(struct grants grants, const struct scorebook *scorebook,
                       size_t page, const struct roster *roster)
{
    int *days = lab_xcalloc(roster->people_count + 1, sizeof(int));
    for (size_t i = 0; i < roster->people_count; i++) {
        days[i] = NO_LATE_DAYS;
    }

    for (size_t i = 0; i < grants.count; i++) {
        const struct grant *grant = &grants.at[i];
        struct person_at now;
        if (!people_find(scorebook->people, grant->who, page, &now)) {
            continue;
        }

        if (!grant->only || grant->only == scorebook->pages[page].due) {
            standing_extend(roster->people[now.index]->standing,
                            grant->extension);
        }
        if (grant->late_days != NO_LATE_DAYS) {
            days[now.index] = grant->late_days;
        }
    }
    return days;
}

void grants_apply(struct grants grants, const struct scorebook *scorebook,
                  size_t page, const struct roster *roster)
{
    const struct tally *tally = &scorebook->pages[page].tally;
    LAB_ASSERT(tally->count == roster->people_count);

    int *granted = extend_all(grants, scorebook, page, roster);
    for (size_t i = 0; i < roster->people_count; i++) {
        int days =
            scorebook_days(scorebook, (struct person_at){page, i}, granted[i]);
        if (days != NO_LATE_DAYS && !roster->people[i]->is_team) {
            member_set_number(roster->people[i]->standing, "late_days", days);
        }
    }
    free(granted);

    /* A team has no days of its own, which would hide those of its members. */
    for (size_t i = 0; tally->late_days > 0 && i < roster->student_count; i++) {
        member_set_number(roster->students[i]->standing, "late_days", 0);
    }
}

bool grants_span_deadlines(struct grants grants)
{
    bool do_span = false;
    for (size_t i = 0; i < grants.count; i++) {
        do_span |= !grants.at[i].only || grants.at[i].late_days != NO_LATE_DAYS;
    }
    return do_span;
}
