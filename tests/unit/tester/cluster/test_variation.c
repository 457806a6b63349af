/* test_variation.c - the variations that a hunt draws of a story.
 * Layer: tests.
 *
 * Law: A variation depends only on the story and the seed. It differs from the
 * story, has none of its demands, and keeps its changes of members. */
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/cluster/scenario/timed/from_options.h"
#include "tester/cluster/scenario/timed/variation.h"
#include "tests/support/seeds.h"
#include "tests/support/suites.h"
#include <check.h>

enum { VARIATIONS = 100 };

static struct scenario story_with_members(void)
{
    struct fault_options options = {
        .servers = 4,
        .timed = {{OPTION_CUT, "follower-to-leader@2s-4s"},
                  {OPTION_ADD, "3@2500ms"},
                  {OPTION_REMOVE, "0@2600ms"},
                  {OPTION_CRASH, "leader@3s-5s"},
                  {OPTION_EXPECT, "commits@7s-9s"}},
        .timed_count = 5};
    struct scenario story;
    char error[SCENARIO_ERROR_BYTES] = "";

    ck_assert_msg(scenario_from_options(&options, FOR_FULLRAFT, &story, error),
                  "%s", error);
    return story;
}

static void check_changes(const struct scenario *scenario)
{
    struct scenario_step changes[2];
    size_t count = 0;
    for (size_t i = 0; i < scenario->count; i++) {
        if (step_changes_members(&scenario->steps[i])) {
            ck_assert(count < countof(changes));
            changes[count++] = scenario->steps[i];
        }
    }

    ck_assert(count == countof(changes));
    ck_assert(changes[0].kind == DO_ADD && changes[0].with == 1U << 3);
    ck_assert(changes[1].kind == DO_REMOVE && changes[1].with == 1U << 0);
}

static char *text_of_steps(struct scenario scenario)
{
    scenario.title = "";
    scenario.seed = 0;
    return scenario_text(&scenario);
}

START_TEST(a_variation_keeps_what_it_must)
{
    struct scenario story = story_with_members();
    OWNED char *told = text_of_steps(story);

    for (uint64_t i = 0; i < VARIATIONS; i++) {
        uint64_t seed = (uint64_t)_i * VARIATIONS + i;
        struct variation first, second;
        ck_assert(variation_draw(&story, seed, &first));
        ck_assert(variation_draw(&story, seed, &second));

        OWNED char *text = text_of_steps(first.scenario);
        OWNED char *again = text_of_steps(second.scenario);
        ck_assert_str_eq(text, again);
        ck_assert_str_ne(text, told);
        ck_assert(first.scenario.seed == seed);
        ck_assert(!strchr(first.difference, '\n'));

        ck_assert(!scenario_has(&first.scenario, DO_EXPECT));
        ck_assert(first.scenario.steps[first.scenario.count - 1].kind ==
                  DO_DEMAND);
        check_changes(&first.scenario);

        variation_release(&first);
        variation_release(&second);
    }
    scenario_release(&story);
}
END_TEST

static const char *const edits[] = {
    "all times are", " s instead of ",       "(in the story, ",
    "the load ends", "takes a snapshot",     "the interval of snapshots",
    "crashes",       "no regular snapshots", "separates the leader",
};

START_TEST(every_edit_is_drawn)
{
    struct scenario story = story_with_members();
    bool was_drawn = false;

    for (uint64_t seed = 0; seed < 3 * VARIATIONS && !was_drawn; seed++) {
        struct variation variation;
        ck_assert(variation_draw(&story, seed, &variation));
        was_drawn = strstr(variation.difference, edits[_i]) != NULL;
        variation_release(&variation);
    }

    ck_assert_msg(was_drawn, "%s", edits[_i]);
    scenario_release(&story);
}
END_TEST

SUITE(tester_variation)
{
    Suite *suite = suite_create("tester_variation");
    TCase *cases = tcase_create("draws");
    tcase_add_loop_test(cases, a_variation_keeps_what_it_must, 0,
                        (int)test_seeds(5));
    tcase_add_loop_test(cases, every_edit_is_drawn, 0, countof(edits));
    suite_add_tcase(suite, cases);
    return suite;
}
