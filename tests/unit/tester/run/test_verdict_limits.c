/* test_verdict_limits.c - each member of a verdict that a child may spoil.
 * Layer: tests. A possible value is kept, and any other one is replaced. */
#include <math.h>
#include <stddef.h>
#include <string.h>

#include "tester/run/process/verdict_check.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

static struct verdict shared, own;

struct member {
    const char *name;
    size_t offset, size;
};

#define MEMBER(name)                                                           \
    {#name, offsetof(struct verdict, name), sizeof(shared.name)}

/* Only the elements that a count includes are checked. */
static void begin_verdict(void)
{
    memset(&shared, 0, sizeof(shared));
    shared.state_count = shared.noted.count = shared.figures.count = 1;
    shared.run.stack_count = shared.run.advice_count = 1;
    shared.run.site_count = shared.run.origin_count = 1;
}

/* ---- Numbers -------------------------------------------------------------*/

#define END_NAME(name, text) COUNTED_##name,
enum { SIM_ENDS(END_NAME) END_COUNT };

#define TWO_DAYS ((int64_t)(2 * SIM_SECOND * 86400))

static const struct {
    struct member member;
    int64_t least, most; /* any other number becomes the least */
} numbers[] = {
    {MEMBER(kind), VERDICT_NOT_RUN, VERDICT_INTERNAL},
    {MEMBER(run.end), SIM_RUNNING, END_COUNT - 1},
    {MEMBER(line), 0, INT32_MAX},
    {MEMBER(scenario_step), 0, INT32_MAX},
    {MEMBER(state_count), 0, VERDICT_SERVERS},
    {MEMBER(states[0].life), 0, SERVER_LIVES - 1},
    {MEMBER(states[0].known), 0, KNOWN_LEVELS - 1},
    {MEMBER(noted.count), 0, VERDICT_NOTES},
    {MEMBER(covered.count), 0, OWN_COVERAGE_MAX},
    {MEMBER(figures.count), 0, FIGURES_MAX},
    {MEMBER(diagnosed.findings.at), 0, TWO_DAYS},
    {MEMBER(diagnosed.findings.kind), 0, MISTAKES_END - 1},
    {MEMBER(diagnosed.findings.indexes.count), 0, NAMED_INDEXES_MOST},
    {MEMBER(diagnosed.stuck_since), 0, TWO_DAYS},
    {MEMBER(diagnosed.moment.at), 0, TWO_DAYS},
    {MEMBER(steps.kept[0].at), 0, TWO_DAYS},
    {MEMBER(steps.kept[0].kind), 0, STEP_KINDS - 1},
    {MEMBER(stats.servers), 0, VERDICT_SERVERS},
    {MEMBER(stats.rpcs), 0, TWO_DAYS},
    {MEMBER(stats.rpc_bytes), 0, TWO_DAYS},
    {MEMBER(stats.commits), 0, TWO_DAYS},
    {MEMBER(stats.ops), 0, TWO_DAYS},
    {MEMBER(stats.terms), 0, TWO_DAYS},
    {MEMBER(stats.leaders), 0, TWO_DAYS},
    {MEMBER(stats.idle_rpcs), 0, TWO_DAYS},
    {MEMBER(stats.idle_bytes), 0, TWO_DAYS},
    {MEMBER(stats.steps_back), 0, TWO_DAYS},
    {MEMBER(stats.branches), 0, TWO_DAYS},
    {MEMBER(stats.storm_percent), 0, TWO_DAYS},
    {MEMBER(stats.short_outages.planned_s), 0, TWO_DAYS},
    {MEMBER(stats.short_outages.played_s), 0, TWO_DAYS},
    {MEMBER(run.now), 0, TWO_DAYS},
    {MEMBER(run.server), -1, VERDICT_SERVERS - 1},
    {MEMBER(run.trace_error), 0, 4095},
    {MEMBER(run.stack_count), 0, SIM_STACKS},
    {MEMBER(run.stacks[0].server), -1, VERDICT_SERVERS - 1},
    {MEMBER(run.stacks[0].frame_count), 0, SIM_FRAMES},
    {MEMBER(run.advice_count), 0, SIM_ADVICE},
    {MEMBER(run.advice[0].stack.frame_count), 0, SIM_FRAMES},
    {MEMBER(run.site_count), 0, SIM_SITES},
    {MEMBER(run.sites[0].frame_count), 0, SIM_FRAMES},
    {MEMBER(run.origin_count), 0, SIM_ORIGINS},
    {MEMBER(run.origins[0].frame_count), 0, SIM_FRAMES},
};

/* On a little-endian machine, a number of any size is a prefix of these. */
static void expect_number(struct member member, int64_t given, int64_t taken)
{
    begin_verdict();
    memcpy((char *)&shared + member.offset, &given, member.size);
    verdict_take(&own, &shared);

    ck_assert_msg(memcmp((char *)&own + member.offset, &taken, member.size) ==
                      0,
                  "%s: %lld does not become %lld", member.name,
                  (long long)given, (long long)taken);
}

START_TEST(an_impossible_number_is_replaced)
{
    for (int i = 0; i < ROW_COUNT(numbers); i++) {
        int64_t least = numbers[i].least, most = numbers[i].most;
        expect_number(numbers[i].member, most, most);
        expect_number(numbers[i].member, most + 1, least);
        expect_number(numbers[i].member, least - 1, least);
    }
}
END_TEST

START_TEST(figures_are_dropped_unless_they_are_finite)
{
    static const double tried[] = {1.5, INFINITY, NAN};
    for (int i = 0; i < ROW_COUNT(tried); i++) {
        begin_verdict();
        shared.figures.at[0].number = tried[i];
        verdict_take(&own, &shared);
        ck_assert_uint_eq(own.figures.count, i == 0);
    }
}
END_TEST

/* ---- Texts ---------------------------------------------------------------*/

#define ONE_LINE "1?2?3"
#define LINES    "1?2\n3"

static const struct {
    struct member member;
    const char *taken;
} texts[] = {
    {MEMBER(rule), ONE_LINE},
    {MEMBER(what), LINES},
    {MEMBER(file), ONE_LINE},
    {MEMBER(branch), "1"},
    {MEMBER(noted.at[0].rule), ONE_LINE},
    {MEMBER(noted.at[0].key), ONE_LINE},
    {MEMBER(noted.at[0].what), ONE_LINE},
    {MEMBER(figures.at[0].unit), ONE_LINE},
    {MEMBER(diagnosed.handler), ONE_LINE},
    {MEMBER(diagnosed.findings.step), ONE_LINE},
    {MEMBER(diagnosed.findings.place), ONE_LINE},
    {MEMBER(diagnosed.findings.seen), LINES},
    {MEMBER(diagnosed.findings.unread), LINES},
    {MEMBER(diagnosed.findings.also_found), LINES},
    {MEMBER(diagnosed.findings.access_rule), ONE_LINE},
    {MEMBER(diagnosed.findings.assumed), ONE_LINE},
    {MEMBER(diagnosed.guess), ONE_LINE},
    {MEMBER(diagnosed.other_step), ONE_LINE},
    {MEMBER(diagnosed.occasion), ONE_LINE},
    {MEMBER(diagnosed.hints), LINES},
    {MEMBER(gaps.reasons[0]), ONE_LINE},
    {MEMBER(diagnosed.script), LINES},
    {MEMBER(run.thread), ONE_LINE},
    {MEMBER(run.rule), ONE_LINE},
    {MEMBER(run.what), LINES},
    {MEMBER(run.then), ONE_LINE},
    {MEMBER(run.reason), ONE_LINE},
    {MEMBER(run.threads), LINES},
    {MEMBER(run.advice[0].rule), ONE_LINE},
    {MEMBER(run.advice[0].what), ONE_LINE},
    {MEMBER(run.advice[0].thread), ONE_LINE},
    {MEMBER(run.sites[0].thread), ONE_LINE},
    {MEMBER(run.sites[0].does), ONE_LINE},
};

START_TEST(no_text_can_command_a_terminal_or_add_a_line)
{
    static const char hostile[] = "1\a2\n3";
    for (int i = 0; i < ROW_COUNT(texts); i++) {
        begin_verdict();
        memcpy((char *)&shared + texts[i].member.offset, hostile,
               sizeof(hostile));
        verdict_take(&own, &shared);

        const char *taken = (char *)&own + texts[i].member.offset;
        ck_assert_msg(strcmp(taken, texts[i].taken) == 0, "%s is \"%s\"",
                      texts[i].member.name, taken);
    }
}
END_TEST

SUITE(tester_verdict_limits)
{
    Suite *suite = suite_create("tester_verdict_limits");
    TCase *all = tcase_create("members");
    tcase_add_test(all, an_impossible_number_is_replaced);
    tcase_add_test(all, figures_are_dropped_unless_they_are_finite);
    tcase_add_test(all, no_text_can_command_a_terminal_or_add_a_line);
    suite_add_tcase(suite, all);
    return suite;
}
