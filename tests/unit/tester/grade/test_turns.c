/* test_turns.c - one test cannot take another's points, for drawn costs.
 * Layer: tests. The time in which a worker sleeps stands in for its work.
 *
 * Laws:
 * - Tests that fit the budget together all finish, and an endless one loses
 *   only its own points.
 * - A regrade repeats a stopped test only if more time is left for it, and
 *   the tests that wait for it lose nothing by that. */
#include <check.h>
#include <math.h>
#include <stdcountof.h>
#include <stdio.h>

#include "base/random.h"
#include "tester/grade/turns.h"
#include "tests/support/suites.h"

enum { TESTS_MAX = 60, BUDGET_MS = 270000, DRAWS = 300 };

struct plan {
    size_t count;
    double cost_ms[TESTS_MAX];
    size_t gate[TESTS_MAX]; /* an earlier test for which it waits, or itself */
};

struct played {
    bool finished[TESTS_MAX];
    size_t count, finished_count;
    double spent_ms; /* with the attempts that were stopped */
    json_t *record;
};

static uint64_t draws;

static size_t below(size_t bound)
{
    return (size_t)random_below(random_mix(++draws), bound);
}

/* The costs span four orders of magnitude, and come to about total_ms. */
static struct plan draw_plan(double total_ms, bool has_gates)
{
    struct plan plan = {.count = 2 + below(TESTS_MAX - 1)};
    double sum = 0;
    for (size_t i = 0; i < plan.count; i++) {
        plan.cost_ms[i] = pow(10, (double)below(400) / 100);
        plan.gate[i] = has_gates ? below(i + 1) : i;
        sum += plan.cost_ms[i];
    }
    for (size_t i = 0; i < plan.count; i++) {
        plan.cost_ms[i] =
            1 + floor(plan.cost_ms[i] / sum * (total_ms - (double)plan.count));
    }
    return plan;
}

/* Work until the test has finished, or its share is spent. */
static bool work(struct budget *budget, double cost_ms)
{
    double used_ms = 0;
    for (int step_ms = 1 << 20; step_ms > 0; step_ms /= 2) {
        used_ms += budget_affords(budget, used_ms + step_ms) ? step_ms : 0;
    }
    budget->asleep_s += fmin(cost_ms, used_ms + 1) / 1e3;
    return cost_ms <= used_ms;
}

/* As exam_run() does. earlier: the grade that is reused, or NULL. */
static struct played play(const struct plan *plan, double budget_ms,
                          const struct played *earlier)
{
    struct played played = {.count = plan->count, .record = json_object()};
    struct budget budget = budget_begin(budget_ms / 1e3);
    budget.slowness = 1;
    budget.record = played.record;
    budget.earlier = earlier ? earlier->record : NULL;

    struct turn at[TESTS_MAX];
    struct turns turns = {&budget, at, .count = plan->count};
    for (size_t i = 0; i < plan->count; i++) {
        at[i] = (struct turn){
            .was_stopped =
                earlier && i < earlier->count && !earlier->finished[i],
            .least_ms = earlier && earlier->finished[i] ? plan->cost_ms[i] : 1};
        at[i].earlier_ms =
            earlier && earlier->finished[i] ? plan->cost_ms[i] : 0;
        at[i].waits = plan->gate[i] != i;
    }

    for (struct turn *turn; (turn = turns_next(&turns)) != NULL;) {
        size_t i = (size_t)(turn - at);
        char name[24];
        snprintf(name, sizeof(name), "%zu", i);

        if (!turns_offer(&turns, turn)) {
            turns_set_aside(&turns, turn, 0, false);
        } else if (earlier && earlier->finished[i]) {
            budget_reuse(&budget, name);
            played.finished[i] = true;
        } else if (work(&budget, plan->cost_ms[i])) {
            budget_record(&budget, name, 0);
            played.finished[i] = true;
        } else {
            turns_set_aside(&turns, turn, budget_forgive(&budget, 0),
                            turn->round > TURN_FIRST || below(2));
        }

        turn->round = played.finished[i] ? TURN_OVER : turn->round;
        played.finished_count += played.finished[i];
        for (size_t k = 0; k < plan->count; k++) {
            at[k].waits =
                plan->gate[k] != k && at[plan->gate[k]].round != TURN_OVER;
        }
    }

    budget_close(&budget);
    played.spent_ms = 1e3 * budget.asleep_s;
    ck_assert_double_le(played.spent_ms, 3 * budget_ms + 3 * TESTS_MAX);
    return played;
}

START_TEST(tests_that_fit_the_budget_all_finish)
{
    for (int i = 0; i < DRAWS; i++) {
        struct plan plan = draw_plan(BUDGET_MS, i % 2);
        struct played played = play(&plan, BUDGET_MS, NULL);
        ck_assert_uint_eq(played.finished_count, plan.count);
        json_decref(played.record);
    }
}
END_TEST

/* Each endless test has a right to as much as all the others together. */
START_TEST(endless_tests_lose_only_their_own_points)
{
    for (int i = 0; i < DRAWS; i++) {
        size_t endless = 1 + below(4);
        struct plan plan = draw_plan(BUDGET_MS / (double)(endless + 1), false);
        for (size_t k = 0; k < endless; k++) {
            plan.cost_ms[below(plan.count)] = INFINITY;
        }

        struct played played = play(&plan, BUDGET_MS, NULL);
        for (size_t k = 0; k < plan.count; k++) {
            ck_assert(played.finished[k] == !isinf(plan.cost_ms[k]));
        }
        json_decref(played.record);
    }
}
END_TEST

START_TEST(a_regrade_runs_nothing_unless_the_budget_has_grown)
{
    for (int i = 0; i < DRAWS; i++) {
        double total_ms = BUDGET_MS + 1000 * (double)(1 + below(500));
        struct plan plan = draw_plan(total_ms, i % 2);
        struct played first = play(&plan, BUDGET_MS, NULL);
        ck_assert_uint_lt(first.finished_count, plan.count);

        struct played same = play(&plan, BUDGET_MS, &first);
        ck_assert_mem_eq(same.finished, first.finished, sizeof(first.finished));
        ck_assert_double_eq(same.spent_ms, 0);

        struct played raised = play(&plan, total_ms, &same);
        ck_assert_uint_eq(raised.finished_count, plan.count);
        json_decref(first.record);
        json_decref(same.record);
        json_decref(raised.record);
    }
}
END_TEST

/* The rubric gains a test that waits for an endless one. */
START_TEST(a_regrade_runs_a_new_test_behind_a_stopped_one)
{
    for (int i = 0; i < DRAWS; i++) {
        struct plan plan = draw_plan(BUDGET_MS / 100.0, i % 2);
        size_t added = --plan.count;
        plan.gate[added] = below(added);
        plan.cost_ms[plan.gate[added]] = INFINITY;
        struct played first = play(&plan, BUDGET_MS, NULL);

        plan.count++;
        struct played second = play(&plan, BUDGET_MS, &first);
        ck_assert_uint_eq(second.finished_count, plan.count - 1);
        ck_assert_double_eq_tol(second.spent_ms, plan.cost_ms[added], 1);
        json_decref(first.record);
        json_decref(second.record);
    }
}
END_TEST

START_TEST(each_round_has_its_own_share)
{
    static const struct {
        enum turn_round round;
        size_t tests;
        double least_s, lost_s; /* of each test; in this round */
        double share_s;         /* of 80 s; 0: the test does not run */
    } examples[] = {
        {TURN_FIRST, 4, 0, 0, 20},
        {TURN_FIRST, 4, 0, 20, 15},
        {TURN_FIRST, 10, 0, 0, 10}, /* at least an eighth */
        {TURN_EQUAL, 10, 8, 0, 8},
        {TURN_EQUAL, 10, 9, 0, 0},
        {TURN_REST, 10, 8, 0, 80},
        {TURN_REST, 10, 9, 0, 0}, /* they cannot all finish */
    };
    for (size_t i = 0; i < countof(examples); i++) {
        struct budget budget = budget_begin(80);
        budget.slowness = 1;

        struct turn at[TESTS_MAX];
        struct turns turns = {&budget, at, .count = examples[i].tests};
        turns.lost_ms[examples[i].round] = 1e3 * examples[i].lost_s;
        for (size_t k = 0; k < turns.count; k++) {
            at[k] = (struct turn){examples[i].round,
                                  .least_ms = 1e3 * examples[i].least_s};
        }

        double share_ms = 1e3 * examples[i].share_s;
        bool runs = turns_offer(&turns, at);
        ck_assert_msg(runs == (share_ms > 0), "row %zu", i);
        ck_assert_msg(!runs || (budget_affords(&budget, share_ms) &&
                                !budget_affords(&budget, share_ms + 1)),
                      "row %zu", i);
    }
}
END_TEST

SUITE(tester_turns)
{
    Suite *suite = suite_create("tester_turns");
    TCase *tc = tcase_create("turns");
    tcase_add_test(tc, tests_that_fit_the_budget_all_finish);
    tcase_add_test(tc, endless_tests_lose_only_their_own_points);
    tcase_add_test(tc, a_regrade_runs_nothing_unless_the_budget_has_grown);
    tcase_add_test(tc, a_regrade_runs_a_new_test_behind_a_stopped_one);
    tcase_add_test(tc, each_round_has_its_own_share);
    suite_add_tcase(suite, tc);
    return suite;
}
