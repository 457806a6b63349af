/* test_writes.c - writes that end later, or fail.
 * Layer: tests. */
#include <check.h>
#include <stdcountof.h>

#include "persister/store.h"
#include "sim/node.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

static void begin(struct persister *ps, size_t offset, const char *end)
{
    persister_begin(ps, (struct persister_write){offset + 100, offset,
                                                 bytes_of_text(end), NULL});
}

static void assert_ends(struct persister *ps, size_t offset, bool ok,
                        const char *state)
{
    struct persister_done done;
    ck_assert(persister_next(ps, &done));
    ck_assert_uint_eq(done.tag, offset + 100);
    ck_assert_int_eq(done.ok, ok);
    ck_assert(bytes_equal(persister_borrow_state(ps), bytes_of_text(state)));
}

static void write_in_order(void *)
{
    struct persister *ps = persister_new();
    struct bytes snapshot = bytes_of_text("snapshot");
    persister_slow(ps, SIM_SECOND);
    begin(ps, 0, "abc");
    begin(ps, 2, "xy");
    persister_begin(ps, (struct persister_write){104, 4, {0}, &snapshot});
    ck_assert_uint_eq(persister_state_bytes(ps), 0);
    assert_ends(ps, 0, true, "abc");
    ck_assert_uint_ge(sim_now(), SIM_SECOND);
    assert_ends(ps, 2, true, "abxy");
    ck_assert_uint_eq(persister_snapshot_bytes(ps), 0);
    assert_ends(ps, 4, true, "abxy");
    ck_assert(persister_contains(ps, snapshot));
    ck_assert_uint_lt(sim_now(), 2 * SIM_SECOND);
    persister_close(ps);
    ck_assert(!persister_next(ps, &(struct persister_done){0}));
    persister_free(ps);
}

START_TEST(writes_become_durable_in_order_when_they_end)
{
    sim_ok(1, SIM_RANDOM, write_in_order, NULL);
}
END_TEST

static void fail_and_recover(void *)
{
    struct persister *ps = persister_new();
    begin(ps, 0, "a");
    assert_ends(ps, 0, true, "a");
    persister_set_disk(ps, DISK_FAILING);
    begin(ps, 1, "b");
    begin(ps, 2, "c");
    assert_ends(ps, 1, false, "a");
    persister_set_disk(ps, DISK_OPEN);
    begin(ps, 3, "d"); /* by a thread that has not heard of the failure */
    persister_clear_error(ps);
    begin(ps, 1, "BCD");
    assert_ends(ps, 2, false, "a");
    assert_ends(ps, 3, false, "a");
    assert_ends(ps, 1, true, "aBCD");
    persister_free(ps);
}

START_TEST(a_failure_takes_all_later_writes_until_it_is_cleared)
{
    sim_ok(1, SIM_RANDOM, fail_and_recover, NULL);
}
END_TEST

struct power_cut {
    enum disk_state disk;
    unsigned sizes; /* that were kept, as bits */
};

static void lose_power(void *argument)
{
    struct power_cut *cut = argument;
    struct persister *ps = persister_new();
    persister_set_disk(ps, cut->disk);
    begin(ps, 0, "a");
    begin(ps, 1, "b");
    begin(ps, 2, "c");
    persister_lose_power(ps);
    struct bytes kept = persister_borrow_state(ps);
    ck_assert(bytes_equal(kept, bytes_of("abc", kept.size)));
    ck_assert_uint_eq(persister_open_digest(ps), 0);
    cut->sizes |= 1U << kept.size;
    persister_free(ps);
}

START_TEST(a_crash_keeps_any_prefix_unless_the_disk_is_held_or_failing)
{
    struct power_cut cut = {(enum disk_state)_i, 0};
    for (uint64_t seed = 1; seed <= 40; seed++) {
        sim_ok(seed, SIM_RANDOM, lose_power, &cut);
    }
    ck_assert_uint_eq(cut.sizes, _i == DISK_OPEN ? 0xf : 1);
}
END_TEST

static struct persister *misused;

static void write_beyond(void *)
{
    misused = persister_new();
    begin(misused, 0, "abc");
    begin(misused, 4, "x");
}

static void overtake(void *)
{
    misused = persister_new();
    begin(misused, 0, "abc");
    persister_save_state(misused, bytes_of_text("x"));
}

START_TEST(a_gap_or_an_overtaking_save_is_a_misuse)
{
    sim_ends(SIM_MISUSE, "offset 4 is beyond the state, which has 3 bytes",
             write_beyond, NULL);
    persister_free(misused);
    sim_ends(SIM_MISUSE, "a save overtakes a write", overtake, NULL);
    persister_free(misused);
}
END_TEST

static struct write_event seen;

static void see(const struct write_event *event)
{
    seen = *event;
}

static void write_twice(void *ps)
{
    begin(ps, 0, "a");
    begin(ps, 1, "b");
}

static void write_on_server(void *)
{
    struct persister *ps = persister_new();
    struct sim_node *node = sim_node_new("server", 2);
    persister_slow(ps, SIM_SECOND);

    sim_node_boot(node);
    sim_node_call(node, "writer", write_twice, ps);

    sim_node_crash(node);
    sim_node_free(node);
    persister_free(ps);
}

START_TEST(an_observer_sees_whose_write_begins)
{
    persister_observe_writes(see);
    sim_ok(1, SIM_RANDOM, write_on_server, NULL);
    persister_observe_writes(NULL);

    ck_assert_int_eq(seen.what, WRITE_BEGINS);
    ck_assert_int_eq(seen.server, 2);
    ck_assert_uint_eq(seen.number, 2);
    ck_assert_uint_eq(seen.amount, SIM_SECOND);
}
END_TEST

static void compare_digests(void *)
{
    struct bytes none = {0}, x = bytes_of_text("x"), y = bytes_of_text("y");
    const struct persister_write writes[] = {
        {.end = x},
        {.end = y},
        {.end = x, .snapshot = &none},
        {.end = x, .snapshot = &x},
        {.end = x, .snapshot = &y},
    };
    enum { COUNT = countof(writes) };
    uint64_t digests[COUNT];

    for (int i = 0; i < COUNT; i++) {
        struct persister *ps = persister_new();
        persister_set_disk(ps, DISK_FAILING);
        persister_begin(ps, writes[i]);
        digests[i] = persister_open_digest(ps);
        for (int k = 0; k < i; k++) {
            ck_assert_uint_ne(digests[k], digests[i]);
        }

        ck_assert(!persister_has_failed(ps));
        ck_assert(persister_next(ps, &(struct persister_done){0}));
        ck_assert(persister_has_failed(ps));
        ck_assert_uint_eq(persister_open_digest(ps), 0);
        persister_free(ps);
    }
}

START_TEST(the_digest_tells_open_writes_apart_and_is_0_without_any)
{
    sim_ok(1, SIM_RANDOM, compare_digests, NULL);
}
END_TEST

SUITE(persister_writes)
{
    Suite *suite = suite_create("persister_writes");
    TCase *tc = tcase_create("queued writes");
    tcase_add_test(tc, writes_become_durable_in_order_when_they_end);
    tcase_add_test(tc, a_failure_takes_all_later_writes_until_it_is_cleared);
    tcase_add_loop_test(
        tc, a_crash_keeps_any_prefix_unless_the_disk_is_held_or_failing,
        DISK_OPEN, DISK_FAILING + 1);
    tcase_add_test(tc, a_gap_or_an_overtaking_save_is_a_misuse);
    tcase_add_test(tc, an_observer_sees_whose_write_begins);
    tcase_add_test(tc, the_digest_tells_open_writes_apart_and_is_0_without_any);
    suite_add_tcase(suite, tc);
    return suite;
}
