/* all_checks.c - turns on every check that is sound for the solution.
 * Layer: tester/cluster/harness. See all_checks.h. */
#include "tester/cluster/harness/all_checks.h"

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/silences.h"

bool has_all_checks(const struct cluster *c)
{
    return c->lab->test->checks_all && !c->lab->run->settings.requires_optional;
}

static bool has_rafts(const struct lab *lab)
{
    bool any = false;
    for (int i = 0; i < lab->group_count; i++) {
        any |= role_has_raft(lab->groups[i].role);
    }
    return any && !lab->test->unordered && !lab->test->fixed_leader;
}

bool has_one_raft(const struct cluster *c)
{
    return has_rafts(c->lab) && c->lab->group_count == 1;
}

void watch_all(struct cluster *c)
{
    struct lab *lab = c->lab;
    struct gaps *gaps = &lab->verdict->gaps;
    if (!lab->test->checks_all) {
        return;
    }
    if (!has_all_checks(c)) {
        gaps_add_unchecked(gaps, UNCHECKED_AS_GRADED);
        return;
    }

    if (has_one_raft(c)) {
        watch_all_saves(c);
        watch_silences_unasked(c);
    } else if (has_rafts(lab)) {
        gaps_add_unchecked(gaps, UNCHECKED_GROUPS);
    }
}
