/* test_answers.h - demands that servers answer, whatever their links do.
 * Layer: labapi; public to labs. The guide: docs/own-labs.md. test.h, which
 * this header includes, says how threads and errors work.
 *
 *     demand_answers(c, 50, answers_at_once);       in the test's .setup
 *     ask_each_server(c, read_from);                in an episode's .act
 *
 * A deadline is from 1 to 100,000 ms, and counts only the time in which the
 * server could run. It stands still while the server is paused or stalled, or
 * waits for its disk or for a TESTER_HANDLER(). Computing costs it nothing, and
 * a crash cancels it. It does run while the server waits for a peer, even for
 * one that is paused. */
#ifndef LABAPI_TEST_ANSWERS_H
#define LABAPI_TEST_ANSWERS_H

#include "labapi/test_more.h"

/* Give every later call_server() this deadline, and fail by the rule if one
 * misses it. It does not wait. Call it in .setup, so that failures shrink. */
#define demand_answers(c, ms, rule)                                            \
    test_demand_answers(TEST_AT(c), ms, &rule_##rule)

/* Like call_server(), with a deadline of its own. */
#define call_server_within(c, ms, rule, server, method, args, reply)           \
    test_call_within(TEST_AT(c), ms, &rule_##rule, server, &test_rpc_##method, \
                     (const test_args_##method *){args},                       \
                     (test_reply_##method *){reply})

/* Run ask(c, server) for each server that is running and not paused, all at
 * once on threads of their own, and wait for them. */
#define ask_each_server(c, ask) test_ask_each(TEST_AT(c), ask)

/* ---- What these macros expand to. Use only the macros. -------------------*/

void test_demand_answers(struct cluster *c, int ms,
                         const struct test_rule *rule);
bool test_call_within(struct cluster *c, int ms, const struct test_rule *rule,
                      int server, const struct test_rpc *rpc, const void *args,
                      void *reply);
void test_ask_each(struct cluster *c,
                   void (*ask)(struct cluster *c, int server));

#endif
