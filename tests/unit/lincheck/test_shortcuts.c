/* test_shortcuts.c - what makes the search fast never changes a verdict.
 * Layer: tests. A model that does not tell what operations need, leave and may
 * reach turns all short cuts off but those of Wing, Gong and Lowe. Both
 * searches judge the same random histories. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/random.h"
#include "lincheck/model.h"
#include "tests/support/seeds.h"
#include "tests/support/suites.h"

struct draws {
    uint64_t key, count;
};

static int draw(struct draws *draws, int bound)
{
    return (int)random_below(random_at(draws->key, draws->count++),
                             (uint64_t)bound);
}

/* 0: nil. */
static const struct bytes *value_of(int number, struct bytes *value)
{
    static const char letters[] = "abcdefghijklmnop";
    *value = bytes_of(letters + number, 1);
    return number ? value : NULL;
}

static enum lin_function draw_function(struct draws *draws,
                                       const struct lin_model *model,
                                       int shares[LIN_FUNCTION_COUNT])
{
    enum lin_function function;
    do {
        function = (enum lin_function)draw(draws, LIN_FUNCTION_COUNT);
    } while (!lin_model_has(model, function) ||
             draw(draws, 4) >= shares[function]);
    return function;
}

/* Few values, times and functions, so that a share of the histories is right by
 * luck, and many operations are equal. In every fourth each value is written
 * once. */
static struct lin_history *history_of(const struct lin_model *model,
                                      uint64_t seed)
{
    struct draws draws = {random_key_text(seed, "shortcuts"), 0};
    struct lin_history *history = lin_history_new(model);
    int count = 2 + draw(&draws, 12), values = 1 + draw(&draws, 3);
    bool once = seed % 4 == 0;
    int open_in = 2 + draw(&draws, 10), span = 2 + draw(&draws, 14);
    int shares[LIN_FUNCTION_COUNT] = {[LIN_READ] = 1 + draw(&draws, 4)};
    for (int f = LIN_READ + 1; f < LIN_FUNCTION_COUNT; f++) {
        shares[f] = draw(&draws, 5);
    }
    shares[LIN_WRITE] += shares[LIN_WRITE] == 0;
    shares[LIN_APPEND] *= !once;
    for (int i = 0; i < count; i++) {
        enum lin_function function = draw_function(&draws, model, shares);
        int number = draw(&draws, once ? i + 2 : values + 1);
        struct bytes value, expected;
        int at = once ? 2 * i : draw(&draws, 2 * count);
        int compared = draw(&draws, values + 1);
        struct lin_request request = {
            .at = at,
            .client = (uint32_t)i,
            .function = function,
            .value =
                value_of(once && function != LIN_READ ? i + 1 : number, &value),
            .expected = value_of(compared, &expected),
            .version = (uint64_t)draw(&draws, 3),
        };
        size_t op = lin_call(history, &request);
        const struct lin_signature *signature =
            signature_of(model, &history->ops[op]);
        if (draw(&draws, open_in) == 0) {
            continue;
        }
        int duration = draw(&draws, span);
        lin_return(history, op,
                   &(struct lin_response){
                       .at = request.at + duration,
                       .outcome = signature->has_outcomes
                                      ? (enum lin_outcome)draw(&draws, 3)
                                      : LIN_OK,
                       .value = request.value,
                       .version = request.version,
                   });
    }
    return history;
}

/* A real execution of overlapping appends, with some puts and few gets, so that
 * many texts are overwritten unread. At odd seeds one operation takes effect,
 * although it is recorded at another time. */
static struct lin_history *appends_of(const struct lin_model *model,
                                      uint64_t seed)
{
    enum { MOST = 14 };
    struct draws draws = {random_key_text(seed, "appends"), 0};
    struct lin_history *history = lin_history_new(model);
    int count = 5 + draw(&draws, MOST - 4), letters = 1 + draw(&draws, 8);
    int span = 1 + draw(&draws, 10), moved = draw(&draws, count);
    char text[MOST];
    size_t size = 0;
    for (int i = 0; i < count; i++) {
        static const enum lin_function functions[] = {
            LIN_APPEND, LIN_APPEND, LIN_APPEND, LIN_WRITE, LIN_READ, LIN_READ};
        enum lin_function function = functions[draw(&draws, 6)];
        char letter = (char)('a' + draw(&draws, letters));
        struct bytes value = bytes_of(&letter, 1);
        int moment = 2 * (seed % 2 && i == moved ? draw(&draws, count) : i);
        struct lin_request request = {.at = moment + span - draw(&draws, span),
                                      .client = (uint32_t)i,
                                      .function = function,
                                      .value = &value};
        size_t op = lin_call(history, &request);
        size = function == LIN_WRITE ? 0 : size;
        if (function == LIN_READ) {
            value = bytes_of(text, size);
        } else {
            text[size++] = letter;
        }
        int end = moment + span + draw(&draws, span);
        if (draw(&draws, 12) != 0) {
            lin_return(history, op,
                       &(struct lin_response){.at = end, .value = &value});
        }
    }
    return history;
}

/* Takes over the history. */
static enum lin_verdict check(struct lin_history *history, size_t *blocked)
{
    struct lin_result result;
    lin_check(history, &lin_default_options, &result);
    enum lin_verdict verdict = result.verdict;
    *blocked = result.keys[0].blocked;
    if (verdict == LIN_NOT_LINEARIZABLE) {
        ck_assert(result.keys[0].is_certain);
    }
    lin_result_release(&result);
    lin_history_free(history);
    return verdict;
}

static const struct {
    const struct lin_model *model;
    struct lin_history *(*history_of)(const struct lin_model *, uint64_t);
} kinds[] = {{&lin_register, history_of},
             {&lin_kv, history_of},
             {&lin_versioned, history_of},
             {&lin_kv, appends_of}};
enum { KINDS = sizeof(kinds) / sizeof(kinds[0]) };

START_TEST(the_plain_search_agrees)
{
    uint64_t histories = test_seeds(30000);
    const struct lin_model *model = kinds[_i].model;
    struct lin_model plain = *model;
    uint64_t right = 0;
    plain.needs = NULL;
    plain.leaves = NULL;
    plain.may_reach = NULL;
    for (uint64_t seed = 1; seed <= histories; seed++) {
        size_t blocked, expected;
        enum lin_verdict fast =
            check(kinds[_i].history_of(model, seed), &blocked);
        enum lin_verdict slow =
            check(kinds[_i].history_of(&plain, seed), &expected);
        ck_assert_msg(slow == fast, "%s, seed %llu: %s", plain.name,
                      (unsigned long long)seed, lin_verdict_text(fast));
        ck_assert_msg(blocked == expected,
                      "%s, seed %llu: blocked %zu, expected %zu", plain.name,
                      (unsigned long long)seed, blocked, expected);
        right += fast == LIN_LINEARIZABLE;
    }
    ck_assert_uint_gt(right, histories / 20);
    ck_assert_uint_lt(right, histories - histories / 20);
}
END_TEST

SUITE(lincheck_shortcuts)
{
    Suite *suite = suite_create("lincheck_shortcuts");
    TCase *tcase = tcase_create("shortcuts");
    tcase_add_loop_test(tcase, the_plain_search_agrees, 0, KINDS);
    suite_add_tcase(suite, tcase);
    return suite;
}
