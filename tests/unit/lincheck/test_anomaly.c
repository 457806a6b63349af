/* test_anomaly.c - the proofs that some transactions have no serial order.
 * Layer: tests. */
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/random.h"
#include "lincheck/anomaly.h"
#include "lincheck/explain.h"
#include "lincheck/txn_infer.h"
#include "tests/support/history_text.h"
#include "tests/support/suites.h"
#include "tests/support/txn_history.h"

enum { TRANSACTIONS = 7, STEPS = 3, KEYS = 2, TEXT_BYTES = 128 };
enum fate { FATE_OPEN, FATE_COMMITTED, FATE_ABORTED };

struct sample {
    size_t count;
    const char *initial;
    struct transaction {
        enum fate fate;
        int64_t called, returned;
        char steps[STEPS * (TEXT_BYTES + 8)];
    } all[TRANSACTIONS];
};

static void add_step(struct sample *sample, char sign, int key,
                     const char *value)
{
    char *steps = sample->all[sample->count - 1].steps;
    snprintf(steps + strlen(steps), TEXT_BYTES + 8, "%c %c %s ",
             sign == '?'   ? 'r'
             : sign == '=' ? 'w'
                           : 'a',
             "xy"[key], value);
}

static void add(struct sample *sample, enum fate fate, int64_t called,
                int64_t returned)
{
    sample->all[sample->count++] =
        (struct transaction){fate, called, returned, ""};
}

/* Without the returns after `until`. */
static struct lin_history *history_of(const struct sample *sample,
                                      int64_t until)
{
    struct lin_history *history = lin_history_new(&lin_registers);
    if (sample->initial) {
        ck_assert(lin_parse_initial(history, sample->initial));
    }
    for (size_t i = 0; i < sample->count; i++) {
        const struct transaction *own = &sample->all[i];
        struct bytes steps = bytes_of_text(own->steps);
        lin_call(history, &(struct lin_request){.at = own->called,
                                                .function = LIN_TXN,
                                                .value = &steps});
        if (own->fate == FATE_ABORTED) {
            lin_withdraw(history, i);
        } else if (own->fate == FATE_COMMITTED && own->returned <= until) {
            lin_return(
                history, i,
                &(struct lin_response){.at = own->returned, .value = &steps});
        }
    }
    return history;
}

static struct lin_label label_of(size_t op)
{
    return (struct lin_label){(int64_t)op + 1, 0};
}

/* Transactions overlap unless ";" separates them, "!" marks an abort, and "~"
 * one that never returned. */
static const struct {
    const char *history, *proof;
    size_t suspect;
} cases[] = {
    {"=x1 =y1,?x ?y1",
     "T2 read \"x\" without T1's write, but T2 read T1's write to \"y\"", 0},
    {"?x =y1,?y =x2",
     "T2 read \"y\" without T1's write, but T1 read \"x\" without T2's write",
     0},
    {"=x1;=x2;?x1",
     "T3 read \"x\" without T2's write, but T2 had returned before T3 began",
     1},
    {"+x1 +y1,+x2 +y2,?x12 ?y21",
     "T2 wrote \"y\" before T1 (as T3 saw), but T1 wrote \"x\" before T2 (as "
     "T3 saw)",
     1},
    {"=x1 =y1,=x2 =y2;?x1 ?y2",
     "T3 read \"y\" without T1's write, but T1 had returned before T3 began",
     0},
    {"! =x1,?x1", "in \"x\", T2 read the write of T1, which was aborted", 0},
    {"! =x1,! =x1,?x1",
     "T3 read a value of \"x\" that needs the write of an aborted transaction",
     2},
    {"! +x1;+x1;?x1;?x",
     "T4 read \"x\" without T2's write, but T2 had returned before T4 began",
     1},
    {"~ +x1;?x1;?x",
     "T3 read \"x\" without T1's write, T2 read T1's write to \"x\", but T2 "
     "had returned before T3 began",
     0},
    {"+x1,?x11", "in \"x\", T2 read the write of T1 twice", 0},
    {"?x1 =x1", "in \"x\", T1 read the write of T1 before that write was made",
     0},
    {"+x1 +x2,?x1",
     "T2 read a value of \"x\" that no sequence of whole transactions writes",
     1},
    {"=x1 ?x",
     "T1 read a value of \"x\" that contradicts its own earlier write", 0},
};

START_TEST(a_proof_names_the_transactions_and_their_keys)
{
    struct sample sample = {0};
    int64_t now = 0;
    add(&sample, FATE_COMMITTED, now, now + 1);
    for (const char *at = cases[_i].history; *at; at++) {
        char value[8] = "";
        if (*at == ',' || *at == ';') {
            now += *at == ';' ? 2 : 0;
            add(&sample, FATE_COMMITTED, now, now + 1);
        } else if (*at == '!' || *at == '~') {
            sample.all[sample.count - 1].fate =
                *at == '!' ? FATE_ABORTED : FATE_OPEN;
        } else if (strchr("?=+", *at)) {
            memcpy(value, at + 2, strspn(at + 2, "12"));
            add_step(&sample, *at, at[1] - 'x', value);
        }
    }
    char proof[512] = "";
    struct lin_history *history = history_of(&sample, INT64_MAX);
    struct lin_result result;
    struct lin_anomaly anomaly;
    lin_check(history, &lin_default_options, &result);
    ck_assert(lin_anomaly_find(history, result.keys, &anomaly));
    lin_anomaly_put(&(struct text){proof, proof + sizeof(proof)}, history,
                    &anomaly, label_of);
    ck_assert_ptr_nonnull(strstr(proof, "\nT"));
    *strchr(proof, '\n') = '\0';
    ck_assert_str_eq(proof, cases[_i].proof);
    ck_assert_uint_eq(anomaly.suspect, cases[_i].suspect);
    lin_anomaly_release(&anomaly);
    lin_result_release(&result);
    lin_history_free(history);
}
END_TEST

static uint64_t draws;

static int draw(int bound)
{
    return (int)random_below(random_at(1, draws++), (uint64_t)bound);
}

/* Runs the transactions in turn, but a few read an earlier state. Some samples
 * repeat values, or have empty ones. */
static void draw_sample(struct sample *sample, const char *signs,
                        bool is_unique)
{
    static const enum fate rare[] = {FATE_OPEN, FATE_ABORTED};
    char states[TRANSACTIONS + 1][KEYS][TEXT_BYTES] = {0};
    if (draw(8) == 0) {
        sample->initial = "z";
        states[0][0][0] = states[0][1][0] = 'z';
    }
    for (int i = 0; i < TRANSACTIONS; i++) {
        enum fate fate = draw(6) == 0 ? rare[draw(2)] : FATE_COMMITTED;
        int called = 10 * i - draw(30);
        add(sample, fate, called, 10 * i + 1 + draw(30));
        memcpy(states[i + 1], states[i], sizeof(states[i]));
        for (int k = 1 + draw(STEPS); k > 0; k--) {
            int key = draw(KEYS);
            char sign = signs[draw(4)], value[TEXT_BYTES];
            char *own = states[i + 1][key];
            if (sign == '?') {
                add_step(sample, sign, key,
                         draw(6) == 0 ? states[draw(i + 1)][key] : own);
                continue;
            }
            snprintf(value, sizeof(value), "%.*s", is_unique ? 2 : draw(3),
                     is_unique ? (char[]){(char)('a' + i), (char)('0' + k), 0}
                               : "aa");
            add_step(sample, sign, key, value);
            size_t kept = sign == '+' ? strlen(own) : 0;
            memcpy(own + kept, value, strlen(value) + 1);
        }
        if (fate != FATE_COMMITTED && draw(2) == 0) {
            memcpy(states[i + 1], states[i], sizeof(states[i]));
        }
    }
}

/* By the search alone, or by inference alone. Frees the history. */
static enum lin_verdict verdict_of(struct lin_history *history, bool searches)
{
    uint32_t *ops = lab_xcalloc(2 * history->count, sizeof(*ops));
    for (uint32_t i = 0; i < history->count; i++) {
        ops[i] = i;
    }
    struct partition part;
    struct search_result found = {.verdict = LIN_UNKNOWN};
    struct search_options options = {.limits = &lin_default_options,
                                     .steps = &(uint64_t){0},
                                     .bytes_peak = &(size_t){0}};
    partition_init(&part, history, ops, history->count, ops + history->count);
    if (searches) {
        search_run(&part, history, &options, &found);
    } else {
        txn_infer_run(&part, history, options.limits, &found);
    }
    free(found.order);
    free(ops);
    partition_release(&part);
    lin_history_free(history);
    return found.verdict;
}

/* A refuted history has a proof, and `blocked` ends its shortest wrong prefix.
 */
static void check_refuted(const struct sample *sample)
{
    struct lin_history *history = history_of(sample, INT64_MAX);
    struct lin_result result;
    lin_check(history, &lin_default_options, &result);
    int64_t at = sample->all[result.keys->blocked].returned;
    ck_assert_int_eq(verdict_of(history_of(sample, at), true),
                     LIN_NOT_LINEARIZABLE);
    ck_assert_int_eq(verdict_of(history_of(sample, at - 1), true),
                     LIN_LINEARIZABLE);
    json_t *report = lin_explain_json(history, &result);
    ck_assert_int_eq(
        json_unpack(report, "{s:[{s:{}}]}", "violations", "anomaly"), 0);
    json_decref(report);
    lin_result_release(&result);
    lin_history_free(history);
}

enum { ROUNDS = 1500 };

static const struct {
    const char *signs;
    bool is_unique;
    int undecided_most;
} workloads[] = {
    {"++??", true, 0},
    {"==??", true, ROUNDS / 100},
    {"=+??", true, ROUNDS / 100},
    {"=+??", false, ROUNDS * 2 / 3},
};

START_TEST(inference_agrees_with_the_search)
{
    int counts[LIN_UNKNOWN + 1] = {0};
    draws = 0;
    for (int round = 0; round < ROUNDS; round++) {
        struct sample sample = {0};
        draw_sample(&sample, workloads[_i].signs, workloads[_i].is_unique);
        enum lin_verdict inferred =
            verdict_of(history_of(&sample, INT64_MAX), false);
        ck_assert_msg(inferred == LIN_UNKNOWN ||
                          inferred ==
                              verdict_of(history_of(&sample, INT64_MAX), true),
                      "round %d", round);
        if (inferred == LIN_NOT_LINEARIZABLE) {
            check_refuted(&sample);
        }
        counts[inferred]++;
    }
    ck_assert_int_gt(counts[LIN_LINEARIZABLE], ROUNDS / 10);
    ck_assert_int_gt(counts[LIN_NOT_LINEARIZABLE], ROUNDS / 20);
    ck_assert_int_le(counts[LIN_UNKNOWN], workloads[_i].undecided_most);
}
END_TEST

START_TEST(fifty_clients_need_no_search)
{
    struct txn_history shape = {3000, 50, _i & 1, _i & 2};
    char *text;
    size_t size;
    FILE *to = open_memstream(&text, &size);
    txn_history_write(&shape, 1, to);
    fclose(to);
    ck_assert_int_eq(verdict_of(parse_bytes(bytes_of(text, size)), false),
                     shape.is_wrong ? LIN_NOT_LINEARIZABLE : LIN_LINEARIZABLE);
    free(text);
}
END_TEST

static const char *const spellings[] = {
    "[[:append :p 1] [:r :p [1 -2]] [:r :q []] [:r :q nil] [:r :q]]",
    "[[:write 1 \"1,2,\"] [:read \"a b\" [\"c, d\" \"\\\\\"]] [:w 2 [3]]]",
    "[[:w :x 1] [:w \"x\" \"1\"] [:append 1 :a] [:r \"#\" [\"\" nil :a 1]]]",
};

START_TEST(steps_are_printed_as_in_the_file)
{
    char text[256], expected[256];
    snprintf(text, sizeof(text), "{:process 0 :type :invoke :value %s}",
             spellings[_i]);
    snprintf(expected, sizeof(expected), "T0 %s (never returned)",
             spellings[_i]);
    struct lin_history *history = parse_bytes(bytes_of_text(text));
    ck_assert_msg(history, "%s", message);
    lin_op_brief(history, 0, text, sizeof(text));
    ck_assert_str_eq(text, expected);
    lin_history_free(history);
}
END_TEST

SUITE(lincheck_anomaly)
{
    Suite *suite = suite_create("lincheck_anomaly");
    TCase *proofs = tcase_create("proofs");
    tcase_set_timeout(proofs, 120);
    tcase_add_loop_test(proofs, a_proof_names_the_transactions_and_their_keys,
                        0, countof(cases));
    tcase_add_loop_test(proofs, inference_agrees_with_the_search, 0,
                        countof(workloads));
    tcase_add_loop_test(proofs, fifty_clients_need_no_search, 0, 4);
    tcase_add_loop_test(proofs, steps_are_printed_as_in_the_file, 0,
                        countof(spellings));
    suite_add_tcase(suite, proofs);
    return suite;
}
