/* test_observe.c - what an observer sees of each call (labrpc/observe.h).
 * Layer: tests. A call is shown as a word of letters, one for each event:
 *
 *     S sent  D delivered  A answered  L late  R returned
 *     u unreachable  l lost  d dropped  g server gone  c caller gone */
#include "labrpc/observe.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "labrpc/flow.h"
#include "tests/support/junk.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

/* This handler answers with the number of the call that it serves. */
struct informant {
    struct labrpc_network *net;
};
LABRPC_METHOD(informant, Net, Whose, junk_number, junk_number);

void on_Whose(struct informant *self, const struct junk_number *args,
              struct junk_number *reply)
{
    (void)args;
    reply->number = (int64_t)labrpc_served_here(self->net);
}

enum { CALLS = 1000, WORD = 16 };

static char words[CALLS][WORD];
static char printed[256]; /* the fields of the last message */
static int from, to;

static void see(const struct labrpc_event *event)
{
    static const char what[] = "SDALR", why[] = "?uldgc";
    LAB_ASSERT(event->call < CALLS); /* ck_assert() takes a lock */
    char *word = words[event->call];
    size_t used = strlen(word);
    LAB_ASSERT(used < WORD - 1);
    word[used] =
        event->what == LABRPC_FAILED ? why[event->why] : what[event->what];
    from = event->from;
    to = event->to;
    if (event->content.size > 0) {
        char *text = labrpc_print(event);
        snprintf(printed, sizeof(printed), "%s %s", event->method, text);
        free(text);
    }
}

/* ---- One call ------------------------------------------------------------*/

static struct world *world_seen(void)
{
    struct world *w = world_new(1, true);
    labrpc_assign_end(w->net, "end", 4, 7);
    memset(words, 0, sizeof(words));
    labrpc_observe(see);
    return w;
}

static void end_world(struct world *w)
{
    world_free(w);
    labrpc_observe(NULL);
}

static void good_call(void)
{
    struct world *w = world_seen();
    ck_assert(junk_print(w->end, 3));
    ck_assert_str_eq(words[1], "SDAR");
    ck_assert_str_eq(printed, "Junk.Print {\"text\":\"handler2-3\"}");
    ck_assert_int_eq(from, 4);
    ck_assert_int_eq(to, 7);
    end_world(w);
}

START_TEST(a_call_is_sent_delivered_answered_and_returned)
{
    in_sim(1, SIM_RANDOM, good_call);
}
END_TEST

static void dead_end(void)
{
    struct world *w = world_seen();
    labrpc_enable(w->net, "end", false);
    ck_assert(!junk_print(w->end, 3));
    ck_assert_str_eq(words[1], "Su");
    ck_assert_str_eq(printed, "Junk.Print {\"number\":3}");
    end_world(w);
}

START_TEST(a_call_on_a_disabled_end_is_unreachable)
{
    in_sim(1, SIM_RANDOM, dead_end);
}
END_TEST

static void dropped(void)
{
    struct world *w = world_new(1, true);
    labrpc_assign_end(w->net, "end", 0, 1);
    flow_control(w->net, 2);
    memset(words, 0, sizeof(words));
    labrpc_observe(see);
    flow_set(w->net, 0, 1, FLOW_REQUESTS, FLOW_DROP);
    ck_assert(!junk_print(w->end, 1));
    ck_assert_str_eq(words[1], "Sd");
    flow_set(w->net, 0, 1, FLOW_REQUESTS, FLOW_DUPLICATE);
    ck_assert(junk_print(w->end, 2));
    sim_sleep(SIM_MS);
    /* The copy is delivered and answered, too, but to nobody. */
    ck_assert_int_eq(strlen(words[2]), strlen("SDDAAR"));
    flow_set(w->net, 0, 1, FLOW_REQUESTS, FLOW_PASS);
    flow_set(w->net, 1, 0, FLOW_REPLIES, FLOW_DROP);
    ck_assert(!junk_print(w->end, 3));
    ck_assert_str_eq(words[3], "SDAd");
    end_world(w);
}

START_TEST(the_test_drops_and_copies_messages)
{
    in_sim(1, SIM_RANDOM, dropped);
}
END_TEST

/* ---- Crashes -------------------------------------------------------------*/

static void server_crashes(void)
{
    struct world *w = world_seen();
    struct asked asked = {.w = w};
    w->junk->work = SIM_SECOND;
    ask_and_see_started(&asked, w, 1);
    labrpc_delete_server(w->net, "server");
    sim_node_crash(w->node);
    sim_sleep(SIM_SECOND);
    ck_assert(asked.over && !asked.ok);
    ck_assert_str_eq(words[1], "SDg");
    labrpc_server_free(w->server);
    sim_node_boot(w->node);
    w->server = world_server(w);
    labrpc_add_server(w->net, "server", w->server);
    end_world(w);
}

START_TEST(a_call_whose_server_crashes_says_so)
{
    in_sim(1, SIM_RANDOM, server_crashes);
}
END_TEST

static void call_work(void *argument)
{
    struct world *w = argument;
    sim_ns returned;
    junk_work(w->end, 1, &returned);
}

static void caller_crashes(void)
{
    struct world *w = world_seen();
    struct sim_node *caller = sim_node_new("caller", 1);
    w->junk->work = 10 * SIM_MS;
    sim_node_boot(caller);
    sim_node_spawn(caller, "caller", call_work, w);
    sim_sleep(10 * SIM_MS + 300 * SIM_US); /* answered, under way or not */
    while (!strchr(words[1], 'A')) {
        sim_sleep(10 * SIM_US);
    }
    sim_node_crash(caller);
    sim_sleep(SIM_SECOND);
    ck_assert_str_eq(words[1], "SDAc");
    sim_node_free(caller);
    end_world(w);
}

START_TEST(a_reply_to_a_caller_that_has_crashed_says_so)
{
    in_sim(1, SIM_RANDOM, caller_crashes);
}
END_TEST

/* ---- All -----------------------------------------------------------------*/

/* 900 calls over a network that loses, delays and disconnects. */
static void many_calls(void)
{
    struct world *w = world_new(1, true);
    labrpc_reliable(w->net, false);
    labrpc_long_reordering(w->net, true);
    for (int i = 1; i < 900; i++) {
        labrpc_enable(w->net, "end", i % 10 != 0);
        junk_print(w->end, i);
    }
    world_free(w);
}

START_TEST(each_message_has_one_fate)
{
    static const char *const lawful[] = {"SDAR", "SDALR", "Su", "Sl", "SDAl"};
    int seen[5] = {0};
    memset(words, 0, sizeof(words));
    labrpc_observe(see);
    in_sim(1, SIM_RANDOM, many_calls);
    labrpc_observe(NULL);
    for (int i = 1; i < 900; i++) {
        int k = 0;
        while (k < 5 && strcmp(words[i], lawful[k]) != 0) {
            k++;
        }
        ck_assert_msg(k < 5, "call %d: %s", i, words[i]);
        seen[k]++;
    }
    for (int k = 0; k < 5; k++) {
        ck_assert_int_gt(seen[k], 20);
    }
}
END_TEST

START_TEST(a_run_is_the_same_with_and_without_an_observer)
{
    uint64_t hash = in_sim(1, SIM_RANDOM, many_calls);
    memset(words, 0, sizeof(words));
    labrpc_observe(see);
    ck_assert_uint_eq(in_sim(1, SIM_RANDOM, many_calls), hash);
    labrpc_observe(NULL);
}
END_TEST

static int64_t ask_whose(struct labrpc_end *end)
{
    struct junk_number reply = {0};
    ck_assert(call_Whose(end, &(struct junk_number){0}, &reply));
    return reply.number;
}

static void ask_handlers(void)
{
    static const struct labrpc_method *const methods[] = {&rpc_Whose, NULL};
    struct world *w = world_new(1, true);
    struct informant receiver = {w->net};
    labrpc_server_add(w->server, "Net", &receiver, methods);
    struct labrpc_end *direct = world_end(w, "direct", "server");
    labrpc_make_direct(direct);

    ck_assert_int_eq(ask_whose(w->end), 1);
    ck_assert_int_eq(ask_whose(direct), 0);
    ck_assert_int_eq(ask_whose(w->end), 2);
    ck_assert_uint_eq(labrpc_served_here(w->net), 0);
    world_free(w);
}

START_TEST(only_the_handler_of_a_counted_call_serves_one)
{
    in_sim(1, SIM_FIFO, ask_handlers);
}
END_TEST

SUITE(labrpc_observe)
{
    Suite *suite = suite_create("labrpc_observe");
    TCase *one = tcase_create("one call");
    tcase_add_test(one, a_call_is_sent_delivered_answered_and_returned);
    tcase_add_test(one, a_call_on_a_disabled_end_is_unreachable);
    tcase_add_test(one, the_test_drops_and_copies_messages);
    tcase_add_test(one, a_call_whose_server_crashes_says_so);
    tcase_add_test(one, a_reply_to_a_caller_that_has_crashed_says_so);
    tcase_add_test(one, only_the_handler_of_a_counted_call_serves_one);
    suite_add_tcase(suite, one);

    TCase *all = tcase_create("all");
    tcase_add_test(all, each_message_has_one_fate);
    tcase_add_test(all, a_run_is_the_same_with_and_without_an_observer);
    suite_add_tcase(suite, all);
    return suite;
}
