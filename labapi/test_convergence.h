/* test_convergence.h - checks that a grow-only set or a counter converges.
 * Layer: labapi; public to labs. The guide: docs/own-labs.md. test.h, which
 * this header includes, says how threads and errors work.
 *
 *     converging_counter(c, only_sums, nothing_is_lost);      in .setup
 *     converges_within(c, 10000, read_value, servers_agree);
 *
 *     TEST_WATCH(Add) { record_amount(c, args->value); }
 *     TEST_WATCH(Value)
 *     {
 *         if (reply) {
 *             record_sum(c, reply->value);
 *         }
 *     }
 *
 *     await_convergence(c);                                   in .settle
 *
 * Each server is a replica. A read may lack the updates of other servers, but
 * breaks the first rule if it has one that no client has made, or has one
 * twice. It breaks the second if it lacks an update that the same server had
 * acknowledged or shown before the read began, even before a restart. An update
 * that was never acknowledged may take effect or not.
 *
 * A run has one such history. Only await_convergence() waits, and each step
 * copies what it is given. The steps record_...() belong in a TEST_WATCH(),
 * from which they learn the server and the times of the call. */
#ifndef LABAPI_TEST_CONVERGENCE_H
#define LABAPI_TEST_CONVERGENCE_H

#include "labapi/test_answers.h"

/* ---- A grow-only set -----------------------------------------------------*/

struct set_element {
    uint64_t id;
    struct bytes content; /* may be empty; the same whenever this id is added */
};

/* Failures call an element by the noun, as in "rumour 7". `raftlab why` seeks
 * its id in the members of this name, in all records and their lists. */
#define converging_set(c, noun, member, invented_rule, lost_rule)              \
    test_convergence_begin(TEST_AT(c), noun, member, &rule_##invented_rule,    \
                           &rule_##lost_rule)

/* Before a call: it adds an element, and its reply will acknowledge that.
 * Saying so again when the reply has come changes nothing. */
#define record_element(c, id, content)                                         \
    test_record_update(TEST_AT(c), &(struct set_element){id, content}, 0)

/* The reply lists this array of struct set_element, in any order. */
#define record_elements(c, elements, count)                                    \
    test_record_elements(TEST_AT(c), elements, count)

/* ---- A counter -----------------------------------------------------------*/

/* A value shows an amount only if no other choice of amounts has the same sum.
 * So the check is sharpest if each amount is plus or minus another power of 3.
 * Dozens of large random amounts can make it give up, with the verdict
 * "unknown". */
#define converging_counter(c, invented_rule, lost_rule)                        \
    test_convergence_begin(TEST_AT(c), NULL, NULL, &rule_##invented_rule,      \
                           &rule_##lost_rule)

/* As for a set. Each call adds its own amount, which may be negative or 0. The
 * absolute amounts of a run must add up to less than 2^63. */
#define record_amount(c, amount) test_record_update(TEST_AT(c), NULL, amount)
#define record_sum(c, value)     test_record_sum(TEST_AT(c), value)

/* For either: this reply does not acknowledge its update. */
#define record_refusal(c) test_record_refusal(TEST_AT(c))

/* ---- Agreement -----------------------------------------------------------*/

/* In .setup: say how long the servers may take to agree, and by which rule they
 * fail otherwise. read(c, server) makes a call whose watch records a read. Like
 * a watch, it must not rely on the body, since shrinking calls it too. */
#define converges_within(c, ms, read, rule)                                    \
    test_converges_within(TEST_AT(c), ms, read, &rule_##rule)

/* End all faults and updates first, and a partition by connect_all(). This
 * repeats ask_each_server(c, read) until those servers return the same, with
 * each update that any server has acknowledged or shown, or until that time is
 * up. */
#define await_convergence(c) test_await_convergence(TEST_AT(c))

/* ---- What these macros expand to. Use only the macros. -------------------*/

void test_convergence_begin(struct cluster *c, const char *noun,
                            const char *member,
                            const struct test_rule *invented,
                            const struct test_rule *lost);
void test_record_update(struct cluster *c, const struct set_element *element,
                        int64_t amount);
void test_record_elements(struct cluster *c, const struct set_element *elements,
                          size_t count);
void test_record_refusal(struct cluster *c);
void test_record_sum(struct cluster *c, int64_t value);
void test_converges_within(struct cluster *c, int ms,
                           void (*read)(struct cluster *c, int server),
                           const struct test_rule *rule);
void test_await_convergence(struct cluster *c);

#endif
