/* test_helpers.c - the threads, timers and lists of lab_helpers.h.
 * Layer: tests. */
#include <check.h>
#include <stdcountof.h>

#include "base/random.h"
#include "raftapi/lab_helpers.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

/* ---- Threads and timers --------------------------------------------------*/

struct shop {
    pthread_mutex_t mu;
    struct thread_group threads;
    struct group_timer timer;
    int sum, ended, firings;
    uint64_t fired_ms[4];
};

static void open_shop(struct shop *shop)
{
    *shop = (struct shop){.mu = PTHREAD_MUTEX_INITIALIZER};
    group_init(&shop->threads, shop, &shop->mu);
    pthread_mutex_lock(&shop->mu);
}

static void close_shop(struct shop *shop)
{
    pthread_mutex_unlock(&shop->mu);
    group_stop(&shop->threads);
}

static void pass_time(struct shop *shop, uint64_t until_ms)
{
    while (clock_ms() < until_ms) {
        ck_assert(group_wait_until(&shop->threads, until_ms));
    }
}

static bool is_locked(struct shop *shop)
{
    if (pthread_mutex_trylock(&shop->mu) != 0) {
        return true;
    }
    pthread_mutex_unlock(&shop->mu);
    return false;
}

static bool is_locked_at_return(struct shop *shop)
{
    LAB_LOCKED(&shop->mu);
    return is_locked(shop);
}

static void leave_locked_blocks(void *)
{
    struct shop shop = {.mu = PTHREAD_MUTEX_INITIALIZER};
    ck_assert(is_locked_at_return(&shop) && !is_locked(&shop));

    for (int turn = 0;; turn++) {
        ck_assert(!is_locked(&shop));
        LAB_LOCKED(&shop.mu);
        if (turn == 0) {
            continue;
        }
        if (turn == 2) {
            goto left;
        }
    }
left:
    ck_assert(!is_locked(&shop));
}

START_TEST(a_scoped_lock_ends_on_every_way_out)
{
    sim_ok(1, SIM_RANDOM, leave_locked_blocks, NULL);
}
END_TEST

static void add_one(struct shop *shop)
{
    LAB_LOCKED(&shop->mu);
    shop->sum++;
}

static void add_amount(struct shop *shop, const int *amount)
{
    LAB_LOCKED(&shop->mu);
    shop->sum += *amount;
}

static void start_typed_threads(void *)
{
    struct shop shops[1], *next = shops;
    int amount = 10;
    open_shop(shops);

    LAB_THREAD_START(next++, add_amount, amount++);
    LAB_THREAD_START(shops, add_amount, amount);
    LAB_THREAD_START(shops, add_one);
    amount += 100;

    close_shop(shops);
    ck_assert(next == shops + 1 && amount == 111);
    ck_assert_int_eq(shops->sum, 10 + 11 + 1);
}

START_TEST(a_typed_thread_gets_a_copy_of_its_value)
{
    sim_ok(1, SIM_RANDOM, start_typed_threads, NULL);
}
END_TEST

/* Each way of waiting must end at the stop, long before its time. */
static void wait_in_a_long_named_way(void *owner, void *argument)
{
    struct shop *shop = owner;
    struct group_timer timer = {.on = false};
    int way = *(int *)argument;
    char name[16];
    pthread_mutex_lock(&shop->mu);
    ck_assert_int_eq(pthread_getname_np(pthread_self(), name, sizeof(name)), 0);
    ck_assert_str_eq(name, "wait_in_a_long_");
    shop->sum += way;
    if (way == 3) {
        timer_reset(&shop->threads, &timer, 100000);
    }
    while (way == 0   ? group_wait(&shop->threads)
           : way == 1 ? group_wait_until(&shop->threads, clock_ms() + 100000)
                      : timer_wait(&shop->threads, &timer)) {
        ck_assert_int_lt(way, 2);
    }
    shop->ended++;
    pthread_mutex_unlock(&shop->mu);
}

static void start_and_stop(void *pause_ms)
{
    struct shop shop;
    uint64_t until_ms = clock_ms() + *(uint64_t *)pause_ms;
    open_shop(&shop);
    for (int way = 0; way < 4; way++) {
        GROUP_START(&shop.threads, wait_in_a_long_named_way, way);
    }
    pass_time(&shop, until_ms);
    close_shop(&shop);
    ck_assert_int_eq(shop.sum, 0 + 1 + 2 + 3);
    ck_assert_int_eq(shop.ended, 4);
    ck_assert_uint_lt(clock_ms(), until_ms + 5);
}

START_TEST(a_stop_ends_every_wait_and_joins_the_threads)
{
    uint64_t pause_ms = _i % 2 ? 10 : 0; /* 0: some have not yet begun */
    sim_ok((uint64_t)_i, SIM_RANDOM, start_and_stop, &pause_ms);
}

static void note_firings(void *owner, void *)
{
    struct shop *shop = owner;
    pthread_mutex_lock(&shop->mu);
    while (timer_wait(&shop->threads, &shop->timer)) {
        ck_assert_int_lt(shop->firings, 4);
        shop->fired_ms[shop->firings++] = clock_ms();
    }
    pthread_mutex_unlock(&shop->mu);
}

static void move_timer(void *)
{
    /* When to reset it, and to how many ms; 0 cancels. */
    static const uint64_t script[][2] = {
        {10, 100},   {50, 200}, /* later: fires at 250 */
        {400, 1000}, {420, 30}, /* earlier: fires at 450 */
        {600, 50},   {620, 0},
    };
    struct shop shop;
    uint64_t begin = clock_ms();
    open_shop(&shop);
    GROUP_START(&shop.threads, note_firings, 0);
    for (size_t i = 0; i < countof(script); i++) {
        pass_time(&shop, begin + script[i][0]);
        if (script[i][1] > 0) {
            timer_reset(&shop.threads, &shop.timer, script[i][1]);
        } else {
            timer_cancel(&shop.timer);
        }
    }
    pass_time(&shop, begin + 3000);
    close_shop(&shop);
    ck_assert_int_eq(shop.firings, 2);
    ck_assert_uint_eq((shop.fired_ms[0] - begin) / 10, 25);
    ck_assert_uint_eq((shop.fired_ms[1] - begin) / 10, 45);
}

START_TEST(a_timer_fires_once_at_the_time_of_its_last_reset)
{
    sim_ok((uint64_t)_i, SIM_RANDOM, move_timer, NULL);
}

/* ---- Lists ---------------------------------------------------------------*/

RECORD(ware, U64(number) BYTES(text));
RECORD(shelf, LIST(ware, wares));

enum { MODEL_MAX = 64 };

/* Each ware's text is the bytes of its number, in memory of its own. */
static void assert_same(struct shelf *shelf, uint64_t *model, size_t count)
{
    ck_assert_uint_eq(shelf->wares_count, count);
    for (size_t i = 0; i < count; i++) {
        ck_assert_uint_eq(LIST_AT(shelf->wares, i).number, model[i]);
        ck_assert(bytes_equal(LIST_AT(shelf->wares, i).text,
                              bytes_of(&model[i], sizeof(model[i]))));
    }
}

START_TEST(lists_behave_like_arrays_of_values)
{
    struct shelf shelf = {.wares = NULL};
    uint64_t model[2 * MODEL_MAX];
    size_t count = 0;
    for (uint64_t step = 0; step < 300; step++) {
        uint64_t key = random_key((uint64_t)_i, step);
        size_t first = random_below(random_at(key, 0), count + 1);
        size_t many = random_below(random_at(key, 1), count - first + 1);
        uint64_t kind = count >= MODEL_MAX ? 0 : random_at(key, 2) % 8;
        if (kind == 0) {
            LIST_TRUNCATE(ware, shelf.wares, first);
            count = first;
        } else if (kind == 1) {
            LIST_DROP_FRONT(ware, shelf.wares, first);
            count -= first;
            memmove(model, model + first, count * sizeof(model[0]));
        } else if (kind == 2) {
            LIST_COPY(ware, shelf.wares, shelf.wares, first, many);
            memcpy(model + count, model + first, many * sizeof(model[0]));
            count += many;
        } else if (kind == 3 && first < count) {
            LIST_PUSH(ware, shelf.wares, &LIST_AT(shelf.wares, first));
            model[count++] = model[first];
        } else {
            LIST_PUSH(ware, shelf.wares,
                      &(struct ware){key, bytes_of(&key, sizeof(key))});
            model[count++] = key;
        }
        assert_same(&shelf, model, count);
    }
    FREE(shelf, &shelf);
}

static void overstep(void *which)
{
    static struct ware two[2];
    struct shelf shelf = {two, 2}, other = {.wares = NULL};
    switch (*(int *)which) {
    case 0:
        LIST_AT(shelf.wares, 2).number = 1;
        break;
    case 1:
        LIST_AT(other.wares, other.wares_count - 1).number = 1;
        break;
    case 2:
        LIST_TRUNCATE(ware, shelf.wares, 3);
        break;
    case 3:
        LIST_DROP_FRONT(ware, shelf.wares, 3);
        break;
    case 4:
        LIST_COPY(ware, other.wares, shelf.wares, 17, 0);
        break;
    case 5:
        LIST_COPY(ware, other.wares, shelf.wares, SIZE_MAX, 1);
        break;
    case 6:
        LIST_COPY(ware, other.wares, shelf.wares, 2, 1);
        break;
    case 7:
        LIST_TRUNCATE(ware, other.wares, 1);
        break;
    default:
        LIST_COPY(ware, other.wares, shelf.wares, 1, SIZE_MAX);
    }
}

START_TEST(a_bad_position_names_the_caller)
{
    static const char *const messages[] = {
        "LIST_AT: position 2 is past the end of shelf.wares, whose length is 2",
        "LIST_AT: position -1 is before the start of other.wares",
        "LIST_TRUNCATE: the count is 3, but shelf.wares has length 2",
        "overstep: LIST_DROP_FRONT: the count is 3, but shelf.wares",
        "LIST_COPY: position 17 is past the end of shelf.wares",
        "LIST_COPY: position -1 is before the start of shelf.wares",
        "has length 2, which leaves 0 from position 2",
        "LIST_TRUNCATE: the count is 1, but other.wares has length 0",
        "the count is -1, but shelf.wares has length 2, which leaves 1 from",
    };
    int which = _i;
    const char *what = sim_of(1, SIM_RANDOM, overstep, &which)->what;
    ck_assert_msg(strstr(what, messages[_i]) && strstr(what, "test_helpers.c:"),
                  "got %s", what);
}

SUITE(raftapi_helpers)
{
    Suite *suite = suite_create("raftapi_helpers");
    TCase *tc = tcase_create("helpers");
    tcase_add_test(tc, a_scoped_lock_ends_on_every_way_out);
    tcase_add_test(tc, a_typed_thread_gets_a_copy_of_its_value);
    tcase_add_loop_test(tc, a_stop_ends_every_wait_and_joins_the_threads, 1, 9);
    tcase_add_loop_test(tc, a_timer_fires_once_at_the_time_of_its_last_reset, 1,
                        4);
    tcase_add_loop_test(tc, lists_behave_like_arrays_of_values, 1, 4);
    tcase_add_loop_test(tc, a_bad_position_names_the_caller, 0, 9);
    suite_add_tcase(suite, tc);
    return suite;
}
