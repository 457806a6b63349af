/* test_converge.c - histories of a grow-only set and of a counter.
 * Layer: tests. */
#include <check.h>
#include <stdcountof.h>

#include "base/random.h"
#include "lincheck/converge.h"
#include "lincheck/subset_sum.h"
#include "tests/support/suites.h"

enum { SERVERS = 3, ALL = 7, MS = 1000000 };

static struct convergence *history;
static uint64_t now, draws;

static int64_t draw(uint64_t bound)
{
    return (int64_t)random_below(random_at(1, draws++), bound);
}

static void begin(const char *noun)
{
    history = converge_new(SERVERS, noun);
    now = 0;
}

static struct converge_call call_at(int server, bool returns)
{
    now += 2 * MS;
    return (struct converge_call){server, now - MS, returns ? now : 0};
}

static void update(int server, bool returns, uint64_t id, int64_t amount)
{
    struct converge_update is = {id, bytes_of_text("x"), amount};
    struct converge_call call = call_at(server, returns);
    ck_assert(converge_update(history, call, is));
    if (returns) {
        converge_acknowledge(history, call, id);
    }
}

/* Each digit is an id. */
static struct converge_finding lists(struct converge_call call, const char *ids,
                                     const char *content)
{
    struct converge_update elements[10];
    size_t count = 0;
    for (; ids[count] != '\0'; count++) {
        elements[count] = (struct converge_update){(uint64_t)(ids[count] - '0'),
                                                   bytes_of_text(content), 0};
    }
    return converge_read_set(history, call, elements, count);
}

static struct converge_finding sums(int server, int64_t value)
{
    return converge_read_sum(history, call_at(server, true), value);
}

static const char *told(struct converge_finding finding)
{
    static char text[400];
    text[0] = '\0';
    if (finding.kind != CONVERGE_FINE) {
        converge_explain(history, &finding,
                         &(struct text){text, text + sizeof(text)});
    }
    return text;
}

START_TEST(a_wrong_read_of_a_set_is_explained)
{
    static const char *const rows[][3] = {
        {"21", "x", ""},
        {"1", "x", ""},
        {"13", "x", "server 0 lists word 3, which no client has added"},
        {"121", "x", "server 0 lists word 1 twice"},
        {"1", "y",
         "server 0 lists word 1 with other bytes than the client gave it"},
        {"1", "",
         "server 0 lists word 1 with 0 bytes, but the client gave it 1"},
        {"2", "x", "server 0 lacks word 1, which it acknowledged at 0.002 s"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        begin("word");
        update(0, true, 1, 0);
        update(0, false, 2, 0);
        ck_assert_str_eq(told(lists(call_at(0, true), rows[i][0], rows[i][1])),
                         rows[i][2]);
        converge_free(history);
    }
}
END_TEST

START_TEST(an_open_update_binds_all_servers_once_it_is_shown)
{
    begin("word");
    update(0, false, 1, 0);
    struct converge_call slow = call_at(1, false);
    ck_assert_str_eq(told(lists(call_at(0, true), "", "x")), "");
    ck_assert_str_eq(told(converge_compare(history, 1)), "");
    ck_assert_str_eq(told(lists(call_at(1, true), "1", "x")), "");
    ck_assert_str_eq(told(converge_compare(history, 3)),
                     "server 0 lacks word 1, which server 1 listed at 0.008 s");
    slow.returned = now + 1;
    ck_assert_str_eq(told(lists(slow, "", "x")), "");
    ck_assert_int_eq(lists(call_at(1, true), "", "x").kind, CONVERGE_LOST);
    converge_free(history);
}
END_TEST

START_TEST(a_wrong_sum_is_explained)
{
    begin(NULL);
    update(0, true, 1, 1);
    update(1, true, 2, -3);
    update(2, false, 3, 9);
    ck_assert_str_eq(told(sums(0, 10)), "");
    ck_assert_str_eq(told(converge_compare(history, 1)),
                     "server 0 returned 10, a sum that lacks the amount -3, "
                     "which server 1 acknowledged at 0.004 s");
    ck_assert_str_eq(told(sums(0, -2)),
                     "server 0 returned -2, a sum that lacks the amount 9, "
                     "which it counted at 0.008 s");
    ck_assert_int_eq(sums(1, -6).kind, CONVERGE_INVENTED);
    ck_assert_int_eq(sums(0, INT64_MIN).kind, CONVERGE_INVENTED);
    ck_assert_int_eq(sums(1, INT64_MAX).kind, CONVERGE_INVENTED);
    ck_assert(!converge_update(
        history, call_at(0, false),
        (struct converge_update){4, .amount = INT64_MAX - 12}));
    converge_free(history);
}
END_TEST

START_TEST(possible_sums_must_also_be_equal)
{
    begin(NULL);
    update(0, false, 1, 5);
    update(0, false, 2, 5);
    ck_assert_str_eq(told(sums(0, 5)), "");
    ck_assert_str_eq(told(sums(1, 0)), "");
    ck_assert_str_eq(told(converge_compare(history, 3)),
                     "server 1 returned 0, but server 0 returned 5");
    converge_free(history);
}
END_TEST

/* All amounts are even, and the value is odd. */
START_TEST(a_hard_sum_is_undecided)
{
    int64_t half = 0;
    begin(NULL);
    for (uint64_t id = 0; id < 60; id++) {
        int64_t amount = draw(UINT64_C(1) << 50);
        update(0, true, id, 2 * amount);
        half += amount;
    }
    ck_assert_int_eq(sums(1, half | 1).kind, CONVERGE_UNDECIDED);
    converge_free(history);
}
END_TEST

static int64_t sum_of(const int64_t *amounts, uint64_t set)
{
    int64_t sum = 0;
    for (; set != 0; set &= set - 1) {
        sum += amounts[__builtin_ctzll(set)];
    }
    return sum;
}

/* Servers learn any updates in any order, and small amounts are ambiguous. */
START_TEST(correct_counters_are_never_accused)
{
    for (int run = 0; run < 1000; run++) {
        int64_t amounts[20], most = 1 + draw(UINT64_C(1) << draw(8));
        uint64_t has[SERVERS] = {0};
        begin(NULL);
        for (uint64_t id = 0; id < 20; id++) {
            int server = (int)draw(SERVERS), reader = (int)draw(SERVERS);
            int64_t fate = draw(4); /* 0: it is lost; 1: its reply is */
            amounts[id] = draw(2 * (uint64_t)most + 1) - most;
            update(server, fate > 1, id, amounts[id]);
            has[server] |= (uint64_t)(fate > 0) << id;
            has[reader] |= has[server] & (uint64_t)draw(1 << 20);
            if (sums(reader, sum_of(amounts, has[reader])).kind !=
                CONVERGE_FINE) {
                ck_abort_msg("run %d is accused", run);
            }
        }
        for (int i = 0; i < SERVERS; i++) {
            ck_assert_str_eq(
                told(sums(i, sum_of(amounts, has[0] | has[1] | has[2]))), "");
        }
        ck_assert_str_eq(told(converge_compare(history, ALL)), "");
        converge_free(history);
    }
}
END_TEST

START_TEST(the_search_for_a_sum_agrees_with_all_subsets)
{
    for (int run = 0; run < 5000; run++) {
        struct summand summands[8];
        int64_t amounts[8], value = draw(41) - 20;
        size_t count = (size_t)draw(9), fitting = 0;
        uint64_t marked = 0;
        for (size_t i = 0; i < count; i++) {
            amounts[i] = 1 + draw(15);
            amounts[i] *= draw(2) ? 1 : -1;
            summands[i] = (struct summand){amounts[i], i, false};
        }
        for (uint64_t set = 0; set < UINT64_C(1) << count; set++) {
            fitting += sum_of(amounts, set) == value;
        }
        ck_assert_int_eq(subset_sum(summands, count, value),
                         fitting < 2 ? fitting : SUBSETS_SOME);
        for (size_t i = 0; i < count; i++) {
            marked |= (uint64_t)summands[i].is_taken << summands[i].number;
        }
        ck_assert(fitting == 0 || sum_of(amounts, marked) == value);
    }
}
END_TEST

SUITE(lincheck_converge)
{
    Suite *suite = suite_create("lincheck_converge");
    TCase *tcase = tcase_create("converge");
    tcase_add_test(tcase, a_wrong_read_of_a_set_is_explained);
    tcase_add_test(tcase, an_open_update_binds_all_servers_once_it_is_shown);
    tcase_add_test(tcase, a_wrong_sum_is_explained);
    tcase_add_test(tcase, possible_sums_must_also_be_equal);
    tcase_add_test(tcase, a_hard_sum_is_undecided);
    tcase_add_test(tcase, correct_counters_are_never_accused);
    tcase_add_test(tcase, the_search_for_a_sum_agrees_with_all_subsets);
    suite_add_tcase(suite, tcase);
    return suite;
}
