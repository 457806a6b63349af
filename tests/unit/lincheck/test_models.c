/* test_models.c - locks, queues, lists, sets, counters and transactions.
 * Layer: tests. A copy of each, in a few lines of C, and all orders of its
 * operations are the judge. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/random.h"
#include "lincheck/lincheck.h"
#include "lincheck/read.h"
#include "tests/support/seeds.h"
#include "tests/support/suites.h"

enum { OPS = 7, OPEN = 1000, TEXT = 64 };

struct op {
    int call, ret; /* OPEN: never */
    enum lin_function function;
    int argument;
    char response[TEXT];
};

/* Owner, elements, sum, or the values of the registers x and y. */
struct copy {
    int items[OPS + 2];
    int count;
};

struct draws {
    uint64_t key, count;
};

static int draw(struct draws *draws, int bound)
{
    return (int)random_below(random_at(draws->key, draws->count++),
                             (uint64_t)bound);
}

/* ---- The judge -----------------------------------------------------------*/

/* A transaction has two steps; three bits of the argument are one. registers:
 * NULL at the call, when what it reads is not known. */
static void transact(int argument, int *registers, char *text)
{
    text[0] = '\0';
    for (int i = 0; i < 2; i++, argument >>= 3) {
        int *at = registers ? &registers[argument & 1] : NULL;
        bool writes = argument & 2;
        char value[8] = "";
        if (writes && at) {
            *at = 1 + (argument >> 2 & 1);
        }
        if (writes || (at && *at)) {
            snprintf(value, sizeof(value), "%d",
                     writes ? 1 + (argument >> 2 & 1) : *at);
        }
        sprintf(text + strlen(text), "%c %c %s ", writes ? 'w' : 'r',
                "xy"[argument & 1], value);
    }
}

static void put_items(const struct copy *copy, char *text)
{
    for (int i = 0; i < copy->count; i++) {
        sprintf(text + strlen(text), "%d ", copy->items[i]);
    }
}

static void add_to_set(struct copy *copy, int item)
{
    int i = copy->count;
    while (i > 0 && copy->items[i - 1] > item) {
        i--;
    }
    if (i == 0 || copy->items[i - 1] != item) {
        memmove(copy->items + i + 1, copy->items + i,
                (size_t)(copy->count - i) * sizeof(int));
        copy->items[i] = item;
        copy->count++;
    }
}

/* Execute on the copy, and write the response. Return false if it has none. */
static bool execute(const struct lin_model *model, struct copy *copy,
                    const struct op *op, char *response)
{
    response[0] = '\0';
    switch (op->function) {
    case LIN_ACQUIRE:
        copy->items[0] = op->argument;
        return copy->count++ == 0;
    case LIN_RELEASE:
        return copy->count-- == 1 &&
               (model == &lin_mutex || copy->items[0] == op->argument);
    case LIN_DEQUEUE:
        if (copy->count > 0) {
            sprintf(response, "%d", copy->items[0]);
            memmove(copy->items, copy->items + 1, OPS * sizeof(int));
            copy->count--;
        }
        return true;
    case LIN_ADD:
        if (model == &lin_counter) {
            copy->items[0] += op->argument;
        } else {
            add_to_set(copy, op->argument);
        }
        return true;
    case LIN_TXN:
        transact(op->argument, copy->items, response);
        return true;
    case LIN_READ:
        if (model == &lin_counter) {
            sprintf(response, "%d", copy->items[0]);
        } else {
            put_items(copy, response);
        }
        return true;
    default: /* enqueue, append */
        copy->items[copy->count++] = op->argument;
        return true;
    }
}

static bool may_be_next(const struct op *ops, unsigned done, int next)
{
    for (int i = 0; i < OPS; i++) {
        if (!(done >> i & 1) && ops[i].ret < ops[next].call) {
            return false;
        }
    }
    return true;
}

static bool has_order(const struct lin_model *model, const struct op *ops,
                      unsigned done, const struct copy *copy)
{
    bool over = true;
    for (int i = 0; i < OPS; i++) {
        over = over && ((done >> i & 1) || ops[i].ret == OPEN);
    }
    for (int i = 0; i < OPS && !over; i++) {
        struct copy now = *copy;
        char response[TEXT];
        over = !(done >> i & 1) && may_be_next(ops, done, i) &&
               execute(model, &now, &ops[i], response) &&
               (ops[i].ret == OPEN || strcmp(response, ops[i].response) == 0) &&
               has_order(model, ops, done | 1u << i, &now);
    }
    return over;
}

/* ---- Histories -----------------------------------------------------------*/

/* Responses are those of one order; perhaps one of them is replaced by that of
 * another copy. */
static void draw_ops(struct draws *draws, const struct lin_model *model,
                     struct op *ops)
{
    struct copy copy = {.count = 0}, other = {.count = 0};
    int wrong = draw(draws, 2 * OPS), open_in = 3 + draw(draws, 6);
    bool unique = model == &lin_queue && draw(draws, 3); /* see turns.h */
    for (int i = 0; i < OPS; i++) {
        struct op *op = &ops[i];
        char response[TEXT];
        do {
            op->function = (enum lin_function)draw(draws, LIN_FUNCTION_COUNT);
        } while (!lin_model_has(model, op->function));
        op->argument =
            unique ? 1 + i : 1 + draw(draws, op->function == LIN_TXN ? 63 : 3);
        op->call = 10 * i - draw(draws, 30);
        op->ret = draw(draws, open_in) ? 10 * i + draw(draws, 30) : OPEN;
        struct copy before = copy;
        if (!execute(model, &copy, op, op->response)) {
            copy = before;
        }
        before = other;
        if (draw(draws, 2) && !execute(model, &other, op, response)) {
            other = before;
        }
        if (i == wrong) {
            before = other;
            execute(model, &before, op, op->response);
        }
    }
}

static struct lin_history *history_of(const struct lin_model *model,
                                      const struct op *ops)
{
    struct lin_history *history = lin_history_new(model);
    for (int i = 0; i < OPS; i++) {
        char text[TEXT];
        snprintf(text, sizeof(text), "%d", ops[i].argument);
        if (ops[i].function == LIN_TXN) {
            transact(ops[i].argument, NULL, text);
        }
        struct bytes value = bytes_of_text(text);
        bool takes = model != &lin_mutex && ops[i].function != LIN_READ &&
                     ops[i].function != LIN_DEQUEUE;
        size_t op = lin_call(history, &(struct lin_request){
                                          .at = ops[i].call,
                                          .client = (uint32_t)i,
                                          .function = ops[i].function,
                                          .value = takes ? &value : NULL,
                                      });
        struct bytes response = bytes_of_text(ops[i].response);
        if (ops[i].ret != OPEN) {
            lin_return(
                history, op,
                &(struct lin_response){.at = ops[i].ret, .value = &response});
        }
    }
    return history;
}

/* Check it, and once more as written to a file and read again. */
static enum lin_verdict check(struct lin_history *history)
{
    char *text = NULL, error[256];
    size_t size = 0;
    FILE *file = open_memstream(&text, &size);
    ck_assert(lin_write(history, file));
    fclose(file);
    struct lin_history *copy =
        lin_parse("copy", bytes_of(text, size), error, sizeof(error));
    ck_assert_msg(copy, "%s\n%s", error, text);
    struct lin_result result, again;
    lin_check(history, &lin_default_options, &result);
    lin_check(copy, &lin_default_options, &again);
    enum lin_verdict verdict = result.verdict;
    ck_assert_int_eq(verdict, again.verdict);
    lin_result_release(&result);
    lin_result_release(&again);
    lin_history_free(copy);
    free(text);
    return verdict;
}

static const struct lin_model *const models[] = {
    &lin_mutex, &lin_lock,    &lin_queue,     &lin_list,
    &lin_set,   &lin_counter, &lin_registers,
};
enum { MODELS = sizeof(models) / sizeof(models[0]) };

START_TEST(brute_force_agrees)
{
    const struct lin_model *model = models[_i];
    uint64_t seeds = test_seeds(4000), right = 0;
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        struct draws draws = {random_key_text(seed, "models"), 0};
        struct copy copy = {.count = 0};
        struct op ops[OPS];
        draw_ops(&draws, model, ops);
        bool expected = has_order(model, ops, 0, &copy);
        struct lin_history *history = history_of(model, ops);
        enum lin_verdict verdict = check(history);
        ck_assert_msg((verdict == LIN_LINEARIZABLE) == expected,
                      "%s, seed %d: %s", lin_model_name(model), (int)seed,
                      lin_verdict_text(verdict));
        lin_history_free(history);
        right += expected;
    }
    ck_assert_uint_gt(right, seeds / 50);
    ck_assert_uint_lt(right, seeds - seeds / 50);
}
END_TEST

/* Pairs of concurrent enqueues, which leave in the other order than they
 * returned: 2^100 orders. Then: one value is lost, leaves twice, overtakes. */
START_TEST(long_queues_take_few_steps)
{
    for (int fault = 0; fault < 4; fault++) {
        struct lin_history *history = lin_history_new(&lin_queue);
        struct lin_options options = lin_default_options;
        struct lin_result result;
        for (int i = 0; i < 400; i++) {
            char text[TEXT];
            bool leaves = i >= 200;
            int number = leaves ? (i - 200) ^ 1 : i;
            if (fault == 1 && i == 300) {
                continue;
            }
            bool is_other =
                (fault >= 2 && i == 302) || (fault == 3 && i == 300);
            snprintf(text, sizeof(text), "%d", is_other ? number ^ 2 : number);
            struct bytes value = bytes_of_text(text);
            size_t op = lin_call(
                history, &(struct lin_request){
                             .at = leaves ? i : i / 2 * 2,
                             .function = leaves ? LIN_DEQUEUE : LIN_ENQUEUE,
                             .value = leaves ? NULL : &value,
                         });
            lin_return(history, op,
                       &(struct lin_response){.at = i, .value = &value});
        }
        options.steps = 2000;
        lin_check(history, &options, &result);
        ck_assert_int_eq(result.verdict,
                         fault ? LIN_NOT_LINEARIZABLE : LIN_LINEARIZABLE);
        lin_result_release(&result);
        lin_history_free(history);
    }
}
END_TEST

SUITE(lincheck_models)
{
    Suite *suite = suite_create("lincheck_models");
    TCase *tcase = tcase_create("models");
    tcase_add_loop_test(tcase, brute_force_agrees, 0, MODELS);
    tcase_add_test(tcase, long_queues_take_few_steps);
    suite_add_tcase(suite, tcase);
    return suite;
}
