/* test_search.c - which schedules a search tries, and which states it takes for
 * one. Layer: tests. What it finds: tests/e2e/search.sh. */
#include "tester/debug/search/search.h"

#include "tester/debug/search/shape.h"
#include "tests/support/reference.h"
#include "tests/support/suites.h"

static const struct search_bounds usual = {
    .servers = 3,
    .depth = 3,
    .commands = 2,
    .faults = 1,
    .kinds = 1 << DO_ELECT | 1 << DO_SUBMIT | 1 << DO_RESTART,
};

/* Count the steps that may follow a path, and take one of them. */
static int follow(struct path *path, size_t choice)
{
    static struct moves moves;
    int allowed = 0;
    moves_list(&usual, &moves);
    for (size_t i = 0; i < moves.count; i++) {
        allowed += path_allows(path, &usual, &moves.steps[i]);
    }
    path_add(path, &moves.steps[choice]);
    return allowed;
}

START_TEST(servers_that_nothing_tells_apart_are_not_exchanged)
{
    struct path path = {.length = 0};
    /* elect 0 by 1, or by 1 and 2; submit at 0, reaching 0 to 2 of them;
     * restart 0. Then all differ: 9 elections, 12 submissions, 3 restarts. */
    ck_assert_int_eq(follow(&path, 0), 2 + 3 + 1);
    ck_assert_int_eq(follow(&path, 0), 9 + 12 + 3);
}
END_TEST

static struct shape server(uint64_t term, int voted_for, uint64_t log)
{
    struct shape shape = {.rest = 0};
    shape_add_term(&shape, term);
    shape_add_server(&shape, voted_for);
    shape_add(&shape, log);
    return shape;
}

START_TEST(states_are_one_if_only_numbers_differ)
{
    struct shape state[] = {server(1, 0, 7), server(1, 0, 7), server(0, -1, 8)};
    struct shape same[] = {server(0, -1, 8), server(1, 2, 7), server(1, 2, 7)};
    struct shape later[] = {server(5, 0, 7), server(5, 0, 7), server(3, -1, 8)};
    struct shape latest[] = {server(9, 0, 7), server(9, 0, 7),
                             server(5, -1, 8)};
    struct shape other[] = {server(1, 1, 7), server(1, 0, 7), server(0, -1, 8)};
    uint64_t key = shapes_key(state, 3, 0);
    ck_assert_uint_eq(key, shapes_key(same, 3, 0));
    ck_assert_uint_eq(shapes_key(later, 3, 0), shapes_key(latest, 3, 0));
    ck_assert_uint_ne(key, shapes_key(later, 3, 0)); /* a term is between */
    ck_assert_uint_ne(key, shapes_key(other, 3, 0)); /* voted for itself */
}
END_TEST

static bool has_passed(const struct runner_job *job,
                       const struct verdict *verdict, void *context)
{
    (void)job, (void)context;
    ck_assert_msg(verdict->kind == VERDICT_PASS, "%s", verdict->what);
    return true;
}

static const struct board *search_reference(const struct search_bounds *bounds,
                                            int parallel)
{
    struct board *board = board_new(bounds, 100000, parallel);
    struct lab_run run = {.seed = 1, .impl = reference_open()};
    struct runner_options options = {.parallel = parallel};
    ck_assert_ptr_nonnull(board);
    ck_assert_int_eq(search_schedules(board, &run, &options, has_passed, NULL),
                     LAB_OK);
    return board;
}

START_TEST(the_result_does_not_depend_on_processors)
{
    const struct board *one = search_reference(&usual, 1);
    const struct board *three = search_reference(&usual, 3);
    ck_assert(one->complete && three->complete);
    ck_assert_int_eq(one->finding.length, 0);
    ck_assert_uint_gt(one->judged, 100);
    ck_assert_uint_eq(one->judged, three->judged);
    ck_assert_uint_eq(one->node_count, three->node_count);
    ck_assert_int_eq(three->spare, 2);
    for (uint32_t i = 0; i < one->node_count; i++) {
        ck_assert_uint_eq(one->nodes[i].parent, three->nodes[i].parent);
        ck_assert_uint_eq(one->nodes[i].move, three->nodes[i].move);
    }
}
END_TEST

/* The reduction leaves out steps, but no state. */
START_TEST(one_order_of_steps_that_commute_suffices)
{
    struct search_bounds bounds = usual;
    bounds.kinds |= 1 << DO_LEAD | 1 << DO_RELEASE;
    const struct board *reduced = search_reference(&bounds, 2);
    bounds.both_orders = true;
    const struct board *all = search_reference(&bounds, 2);
    ck_assert(reduced->complete && all->complete);
    ck_assert_uint_lt(reduced->judged, all->judged);
    ck_assert_uint_eq(reduced->node_count, all->node_count);
}
END_TEST

START_TEST(each_crash_point_is_a_state_of_its_own)
{
    struct search_bounds bounds = usual;
    bounds.kinds = 1 << DO_CRASH_AT;
    ck_assert_uint_eq(search_reference(&bounds, 1)->node_count, 1 + 2 * POINTS);
}
END_TEST

START_TEST(one_server_alone_is_elected_and_takes_commands)
{
    struct search_bounds bounds = usual;
    bounds.servers = 1;
    bounds.kinds = 1 << DO_ELECT | 1 << DO_SUBMIT;
    ck_assert_uint_eq(search_reference(&bounds, 1)->node_count, 4);
}
END_TEST

START_TEST(steps_of_different_servers_commute)
{
    struct scenario_step elect = {.kind = DO_ELECT, .server = 0, .with = 2};
    struct scenario_step restart = {.kind = DO_RESTART, .server = 2};
    struct scenario_step submit = {.kind = DO_SUBMIT, .server = 2};
    struct scenario_step other = {.kind = DO_SUBMIT, .server = 1};
    struct scenario_step release = {.kind = DO_RELEASE, .from = 1, .to = 2};
    struct scenario_step stand = {.kind = DO_STAND, .server = 1};
    ck_assert(steps_commute(&elect, &restart));
    ck_assert(steps_commute(&submit, &elect));
    ck_assert(!steps_commute(&release, &elect));
    ck_assert(!steps_commute(&submit, &other));
    ck_assert(!steps_commute(&restart, &stand));
}
END_TEST

SUITE(tester_search)
{
    Suite *suite = suite_create("tester_search");
    TCase *states = tcase_create("states");
    tcase_add_test(states, servers_that_nothing_tells_apart_are_not_exchanged);
    tcase_add_test(states, states_are_one_if_only_numbers_differ);
    tcase_add_test(states, steps_of_different_servers_commute);
    tcase_add_test(states, one_order_of_steps_that_commute_suffices);
    tcase_add_test(states, the_result_does_not_depend_on_processors);
    tcase_add_test(states, each_crash_point_is_a_state_of_its_own);
    tcase_add_test(states, one_server_alone_is_elected_and_takes_commands);
    suite_add_tcase(suite, states);
    return suite;
}
