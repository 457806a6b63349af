/* test_node.c - the thread-safe node in simulated runs: the same seed, the same
 * run.
 * Layer: tests. */
#include "hosts/node.h"
#include "tests/support/real_nodes.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

START_TEST(in_simulated_runs)
{
    for (uint64_t seed = 1; seed <= 10; seed++) {
        uint64_t once = sim_ok(seed, SIM_RANDOM, node_bodies[_i], NULL);
        uint64_t again = sim_ok(seed, SIM_RANDOM, node_bodies[_i], NULL);
        ck_assert_uint_eq(once, again);
        sim_ok(seed, SIM_PCT, node_bodies[_i], NULL);
    }
}
END_TEST

static void resume_with_two_voters(void *voters)
{
    const char *wrong;
    struct rc_memory_storage *ms = rc_memory_storage_new();
    struct rc_conf_state members = {.voters = {(uint64_t[]){1, 2}, 2, 2}};
    struct rc_config config = {.id = 1,
                               .election_tick = 10,
                               .heartbeat_tick = 1,
                               .storage = rc_memory_storage_interface(ms),
                               .max_inflight_msgs = 1};
    struct node *node = node_resume(&config, &members, &wrong);
    struct rc_status status;
    ck_assert_int_eq(node_status(node, &status), RC_OK);
    *(size_t *)voters = status.config.voters.incoming.count;

    rc_status_release(&status);
    node_stop(node);
    node_free(node);
    rc_memory_storage_free(ms);
}

START_TEST(a_node_resumes_with_the_members_that_it_is_given)
{
    size_t voters = 0;
    sim_ok(1, SIM_RANDOM, resume_with_two_voters, &voters);
    ck_assert_uint_eq(voters, 2);
}
END_TEST

SUITE(hosts_node)
{
    Suite *suite = suite_create("hosts_node");
    TCase *tcase = tcase_create("node");
    tcase_add_loop_test(tcase, in_simulated_runs, 0, node_bodies_count);
    tcase_add_test(tcase, a_node_resumes_with_the_members_that_it_is_given);
    suite_add_tcase(suite, tcase);
    return suite;
}
