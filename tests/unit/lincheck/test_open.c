/* test_open.c - the shortcuts for sets and queues never change a verdict.
 * Layer: tests. They recognize their model by its address, so a copy of it gets
 * the plain search. Both judge the same random histories. */
#include <check.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/random.h"
#include "lincheck/linearization.h"
#include "lincheck/model.h"
#include "lincheck/sets.h"
#include "tests/support/seeds.h"
#include "tests/support/suites.h"

enum { MOST = 12 };

/* The single copy: a letter for each element, in the order of arrival. */
struct maker {
    struct lin_history *history;
    uint64_t key, draws;
    bool is_set;
    char letters[MOST + 2];
};

static int draw(struct maker *maker, int bound)
{
    return (int)random_below(random_at(maker->key, maker->draws++),
                             (uint64_t)bound);
}

/* ---- Histories -----------------------------------------------------------*/

static void insert(struct maker *maker, char letter)
{
    if (!maker->is_set || !strchr(maker->letters, letter)) {
        maker->letters[strlen(maker->letters)] = letter;
    }
}

/* Return the response of a read or a dequeue, which the caller frees. A wrong
 * one has some element replaced, perhaps by one that it has already. */
static struct bytes observe(struct maker *maker, bool is_wrong)
{
    char seen[sizeof(maker->letters)];
    int count = (int)strlen(strcpy(seen, maker->letters));
    if (is_wrong && count > 0) {
        int place = draw(maker, count);
        seen[place] = (char)('a' + draw(maker, MOST));
    }

    if (!maker->is_set) {
        memmove(maker->letters, maker->letters + 1, MOST + 1);
        return bytes_copy(bytes_of(seen, count > 0));
    }

    struct bytes list = {};
    for (int i = 0, first = draw(maker, MOST); i < count; i++) {
        lin_list_add(&list, bytes_of(&seen[(first + i) % count], 1));
    }
    return list;
}

/* A real execution, in which half of the open operations take effect. One
 * operation is lost or answers wrongly, and one is recorded at another time.
 * At odd seeds values repeat. */
static struct lin_history *history_of(const struct lin_model *model,
                                      uint64_t seed)
{
    struct maker m = {.history = lin_history_new(model),
                      .key = random_key_text(seed, "open"),
                      .is_set = lin_model_has(model, LIN_ADD)};
    int count = 2 + draw(&m, MOST - 1), span = 1 + draw(&m, 8);
    int open_in = 2 + draw(&m, 5), values = 1 + draw(&m, 4);
    int wrong = draw(&m, count), moved = draw(&m, count);
    for (int i = 0; i < count; i++) {
        bool observes = draw(&m, 5) < 2, is_open = draw(&m, open_in) == 0;
        bool has_effect = !is_open || draw(&m, 2);
        char letter = (char)('a' + (seed % 2 ? draw(&m, values) : i));
        struct bytes value = bytes_of(&letter, 1), response = {};
        if (has_effect && observes) {
            response = observe(&m, i == wrong);
        } else if (has_effect && i != wrong) {
            insert(&m, letter);
        }

        int moment = 2 * (i == moved ? draw(&m, count) : i);
        int call = moment - draw(&m, span), ret = moment + draw(&m, span);
        struct lin_request request = {
            .at = call,
            .function = m.is_set ? (observes ? LIN_READ : LIN_ADD)
                                 : (observes ? LIN_DEQUEUE : LIN_ENQUEUE),
            .value = observes ? nullptr : &value,
        };
        size_t op = lin_call(m.history, &request);
        if (!is_open) {
            lin_return(m.history, op,
                       &(struct lin_response){.at = ret, .value = &response});
        }
        bytes_free(&response);
    }
    return m.history;
}

/* ---- Tests ---------------------------------------------------------------*/

static const struct lin_model *const models[] = {&lin_set, &lin_queue};

START_TEST(the_plain_search_agrees)
{
    uint64_t histories = test_seeds(30000), right = 0;
    struct lin_model plain = *models[_i];
    for (uint64_t seed = 1; seed <= histories; seed++) {
        struct lin_history *history = history_of(models[_i], seed);
        struct lin_history *copy = history_of(&plain, seed);
        struct lin_result fast, slow;
        lin_check(history, &lin_default_options, &fast);
        lin_check(copy, &lin_default_options, &slow);

        ck_assert_msg(fast.verdict == slow.verdict, "%s, seed %" PRIu64,
                      plain.name, seed);
        /* In a queue, bisection may block at a later return than the search,
         * because it leaves the responses of pending dequeues open. */
        if (models[_i] == &lin_set) {
            ck_assert_msg(fast.keys[0].blocked == slow.keys[0].blocked &&
                              fast.keys[0].is_certain ==
                                  slow.keys[0].is_certain,
                          "seed %" PRIu64, seed);
        }
        right += fast.verdict == LIN_LINEARIZABLE;

        lin_result_release(&fast);
        lin_result_release(&slow);
        lin_history_free(history);
        lin_history_free(copy);
    }
    ck_assert_uint_gt(right, histories / 10);
    ck_assert_uint_lt(right, histories - histories / 10);
}
END_TEST

/* Explanations show such an order, but do not replay its reads. */
START_TEST(the_order_of_a_set_is_a_linearization)
{
    uint64_t histories = test_seeds(30000), right = 0;
    for (uint64_t seed = 1; seed <= histories; seed++) {
        struct lin_history *history = history_of(&lin_set, seed);
        struct numbering all;
        numbering_init(&all, MOST);
        for (uint32_t i = 0; i < history->count; i++) {
            numbering_add(&all, i);
        }

        uint32_t scratch[MOST];
        struct partition part;
        struct search_result found;
        partition_init(&part, history, all.values, all.count, scratch);
        ck_assert(sets_run(&part, history, &found));

        if (found.verdict == LIN_LINEARIZABLE) {
            size_t order[MOST];
            for (size_t i = 0; i < found.order_count; i++) {
                order[i] = part.items[found.order[i]].op;
            }
            ck_assert_msg(
                is_linearization(history, &all, order, found.order_count),
                "seed %" PRIu64, seed);
            right++;
        }

        free(found.order);
        partition_release(&part);
        numbering_release(&all);
        lin_history_free(history);
    }
    ck_assert_uint_gt(right, histories / 10);
}
END_TEST

SUITE(lincheck_open)
{
    Suite *suite = suite_create("lincheck_open");
    TCase *tcase = tcase_create("open");
    tcase_add_loop_test(tcase, the_plain_search_agrees, 0, 2);
    tcase_add_test(tcase, the_order_of_a_set_is_a_linearization);
    suite_add_tcase(suite, tcase);
    return suite;
}
