/* test_livelock.c - which jobs wait for an endless loop to be confirmed.
 * Layer: tests. No child runs; a slot is busy if it has a pid. */
#include "tester/run/process/livelock.h"
#include "tests/support/suites.h"

enum state { FREE, RUNS, REPEATS, SUSPECTED, CONFIRMS, STATES };
enum { SLOTS = 3, LAYOUTS = STATES * STATES * STATES };

/* The digits of `layout` are the states. Jobs are numbered as their slots. */
static void lay_out(struct slot *slots, int layout)
{
    for (size_t i = 0; i < SLOTS; i++, layout /= STATES) {
        enum state state = layout % STATES;
        slots[i] = (struct slot){
            .number = i,
            .pid = state == RUNS || state == CONFIRMS,
            .repeats = state == REPEATS || state == SUSPECTED,
            .has_looped = state == SUSPECTED || state == CONFIRMS,
        };
    }
}

START_TEST(only_the_earliest_loop_is_confirmed_and_something_always_runs)
{
    struct slot slots[SLOTS];
    bool is_first = true, has_loop = false, goes_on = false;
    lay_out(slots, _i);

    for (const struct slot *slot = slots; slot < slots + SLOTS; slot++) {
        has_loop |= slot->has_looped;
    }
    for (const struct slot *slot = slots; slot < slots + SLOTS; slot++) {
        bool is_busy = slot_is_busy(slot);
        bool starts = !is_busy && !livelock_holds_up(slots, SLOTS, slot);
        if (!is_busy && slot->has_looped) {
            ck_assert_int_eq(starts, is_first);
        } else if (!is_busy && !slot->repeats) {
            ck_assert_int_eq(starts, !has_loop);
        }

        is_first &= !is_busy && !slot->has_looped;
        goes_on |= is_busy || starts;
    }
    ck_assert(goes_on);
}
END_TEST

SUITE(tester_livelock)
{
    Suite *suite = suite_create("tester_livelock");
    TCase *all = tcase_create("livelock");
    tcase_add_loop_test(
        all, only_the_earliest_loop_is_confirmed_and_something_always_runs, 0,
        LAYOUTS);
    suite_add_tcase(suite, all);
    return suite;
}
