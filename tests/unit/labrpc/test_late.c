/* test_late.c - late messages, copies and full queues.
 * Layer: tests. docs/faults.md. */
#include <check.h>

#include "labrpc/flow.h"
#include "tests/support/junk.h"
#include "tests/support/suites.h"

enum { CALLS = 400 };

static void late_messages(void)
{
    struct world *w = world_new(1, true);
    uint64_t requests = 0, replies = 0;
    labrpc_late(w->net, (struct labrpc_late){.requests = 100, .replies = 50});
    for (int i = 0; i < CALLS / 2; i++) {
        struct sample s = junk_sample(w, i);
        ck_assert(s.ok);
        if (s.there > SIM_MS) {
            assert_within(s.there, SIM_SECOND, LABRPC_LATE_MOST + SIM_MS);
            requests++;
        }
        replies += s.back > SIM_SECOND;
    }
    assert_within(requests, 10, 32);
    assert_within(replies, 3, 19);
    world_free(w);
}

/* Return how many of the calls have run twice. */
static uint64_t count_copies(bool expire)
{
    struct world *w = world_new(1, true);
    uint64_t twice = 0;
    labrpc_late(w->net, (struct labrpc_late){.copies = 1000});
    for (int i = 0; i < CALLS; i++) {
        ck_assert(junk_sample(w, i).ok);
        if (expire) {
            labrpc_expire(w->end);
        }
    }
    sim_sleep(LABRPC_LATE_MOST + SIM_MS);
    for (int i = 0; i < CALLS; i++) {
        twice += w->junk->call[i].runs == 2;
    }
    world_free(w);
    return twice;
}

static void copies(void)
{
    ck_assert_uint_eq(count_copies(false), CALLS);
    assert_within(count_copies(true), CALLS / 6, CALLS / 3); /* come at once */
}

static void lossy_copies(void)
{
    struct world *w = world_new(1, true);
    uint64_t arrived[3] = {0};
    labrpc_set_faults(w->net, -1, -1, (struct labrpc_faults){.drop = 0.5});
    labrpc_late(w->net, (struct labrpc_late){.copies = 1000});
    for (int i = 0; i < CALLS; i++) {
        junk_sample(w, i);
    }
    sim_sleep(LABRPC_LATE_MOST + SIM_MS);

    for (int i = 0; i < CALLS; i++) {
        ck_assert_int_le(w->junk->call[i].runs, 2);
        arrived[w->junk->call[i].runs]++;
    }
    assert_within(arrived[0], CALLS / 6, CALLS / 3);
    assert_within(arrived[1], 2 * CALLS / 5, 3 * CALLS / 5);
    assert_within(arrived[2], CALLS / 6, CALLS / 3);
    world_free(w);
}

static void full_queue(void)
{
    struct world *w = world_new(1, true);
    struct asked asked[20];
    uint64_t arrived = 0;
    flow_control(w->net, 2);
    labrpc_assign_end(w->net, "end", 0, 1);
    flow_bandwidth(w->net, 0, 1, 10); /* five requests a second */
    for (int i = 0; i < 20; i++) {
        asked[i] = (struct asked){.w = w, .number = 1 + i};
        sim_spawn("asker", ask, &asked[i]);
    }
    sim_sleep(FLOW_QUEUE_MOST + 10 * SIM_MS);
    for (int i = 0; i < 20; i++) {
        ck_assert(asked[i].over);
        arrived += asked[i].ok;
    }
    ck_assert_uint_eq(arrived, 10);
    world_free(w);
}

START_TEST(a_share_of_the_messages_takes_seconds)
{
    in_sim(1, SIM_FIFO, late_messages);
}
END_TEST

START_TEST(a_copy_arrives_unless_it_has_expired)
{
    in_sim(1, SIM_FIFO, copies);
}
END_TEST

START_TEST(a_copy_is_lost_independently_of_its_original)
{
    in_sim(1, SIM_FIFO, lossy_copies);
}
END_TEST

START_TEST(a_full_queue_loses_messages)
{
    in_sim(1, SIM_FIFO, full_queue);
}
END_TEST

SUITE(labrpc_late)
{
    Suite *suite = suite_create("labrpc_late");
    TCase *late = tcase_create("late");
    tcase_add_test(late, a_share_of_the_messages_takes_seconds);
    tcase_add_test(late, a_copy_arrives_unless_it_has_expired);
    tcase_add_test(late, a_copy_is_lost_independently_of_its_original);
    tcase_add_test(late, a_full_queue_loses_messages);
    suite_add_tcase(suite, late);
    return suite;
}
