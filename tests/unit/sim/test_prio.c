/* test_prio.c - the priority queue agrees with a plain list.
 * Layer: tests. */
#include <check.h>

#include "base/random.h"
#include "sim/prio.h"
#include "tests/support/suites.h"

enum { ITEMS = 5 * PRIO_FRONT, STEPS = 20000 };

static struct {
    uint64_t key, added; /* added 0: it is not in the queue */
} list[ITEMS];

static uint32_t first_of_list(void)
{
    uint32_t first = ITEMS;
    for (uint32_t i = 0; i < ITEMS; i++) {
        if (list[i].added && (first == ITEMS || list[i].key < list[first].key ||
                              (list[i].key == list[first].key &&
                               list[i].added < list[first].added))) {
            first = i;
        }
    }
    return first;
}

/* The queue fills and drains in turn, so items move between front and heap. */
START_TEST(least_key_first_and_equal_keys_in_order)
{
    static const uint64_t keys[] = {1, 3, 1000};
    struct prio prio = {.front_count = 0};
    uint32_t count = 0;
    for (uint64_t step = 1; step <= STEPS || count > 0; step++) {
        uint32_t item = (uint32_t)random_below(random_at(1, step), ITEMS);
        bool drains = step > STEPS || step / 500 % 2 == 1;
        if (count > 0 && drains && random_at(2, step) % 4 != 0) {
            item = first_of_list();
            ck_assert_uint_eq(prio_first(&prio)->key, list[item].key);
            ck_assert_uint_eq(prio_take(&prio), item);
        } else if (list[item].added) {
            prio_remove(&prio, item);
        } else {
            list[item].key = random_below(random_at(3, step), keys[_i]);
            prio_add(&prio, list[item].key, item);
        }
        list[item].added = list[item].added ? 0 : step;
        count = list[item].added ? count + 1 : count - 1;
        ck_assert_uint_eq(prio_count(&prio), count);
        ck_assert(prio_empty(&prio) == (count == 0));
        ck_assert(count == 0 || list[prio_item(&prio, item % count)].added);
    }
    prio_release(&prio);
}
END_TEST

SUITE(sim_prio)
{
    Suite *suite = suite_create("sim_prio");
    TCase *tc = tcase_create("order");
    tcase_add_loop_test(tc, least_key_first_and_equal_keys_in_order, 0, 3);
    suite_add_tcase(suite, tc);
    return suite;
}
