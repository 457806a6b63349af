/* labapi_goals.c - notes which rules a run evaluates, and which goals it
 * reaches. Layer: tester/cluster/harness. See own.h and labapi/test_goals.h. */
#include "tester/cluster/harness/own.h"

#include "base/random.h"
#include "tester/cluster/harness/lab.h"

/* A declaration in a header has a copy in each file, so only its name counts.
 */
static uint64_t digest_of(enum test_entry_kind kind, const char *name)
{
    return random_key_text(kind, name);
}

/* The code under test may have overwritten the count. */
static bool has_digest(const struct own_coverage *coverage, uint64_t digest)
{
    for (uint32_t i = 0; i < coverage->count && i < OWN_COVERAGE_MAX; i++) {
        if (coverage->digests[i] == digest) {
            return true;
        }
    }
    return false;
}

static void cover(struct lab *lab, enum test_entry_kind kind, const char *name)
{
    struct own_coverage *coverage = &lab->verdict->covered;
    uint64_t digest = digest_of(kind, name);

    if (coverage->count < OWN_COVERAGE_MAX && !has_digest(coverage, digest)) {
        coverage->digests[coverage->count++] = digest;
    }
}

/* A test may evaluate one rule millions of times in a loop. Hunts never use
 * real threads, which would need a lock here. */
void test_note_rule(const struct test_rule *rule)
{
    static const struct test_rule *last;
    if (rule != last && !sim_is_real()) {
        last = rule;
        cover(lab_running(), ENTRY_RULE, rule->name);
    }
}

void test_reach_goal(struct cluster *c, const struct test_entry *goal)
{
    if (!sim_is_real()) {
        cover(c->lab, RAFTLAB_ENTRY_GOAL, goal->name);
    }
}

bool own_is_covered(const struct own_coverage *coverage,
                    const struct test_entry *entry)
{
    return has_digest(coverage, digest_of(entry->kind, entry->name));
}
