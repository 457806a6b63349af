/* test_misuse.c - a wrong argument ends the run with a sentence, not a crash.
 * Layer: tests. */
#include "sim/node.h"
#include "tests/support/junk.h"
#include "tests/support/rows.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

static struct world *world; /* static, because no run gets to free it */

/* ---- Ends ----------------------------------------------------------------*/

static void call_on(void *end)
{
    junk_print(end, 1);
}

static void send_on(void *end)
{
    labrpc_send(end, "Junk.Print", &record_junk_number,
                &(struct junk_number){1});
}

/* Behind an array of ends may lie a null pointer, or a small number. */
static const struct {
    void (*use)(void *end);
    uintptr_t end;
} bad_ends[] = {{call_on, 0}, {call_on, 4088}, {send_on, 0}, {send_on, 4088}};

START_TEST(an_end_that_is_no_pointer_is_named)
{
    void *end;
    memcpy(&end, &bad_ends[_i].end, sizeof(end));
    sim_ends(SIM_MISUSE, "call of Junk.Print: the end is no valid pointer",
             bad_ends[_i].use, end);
}
END_TEST

/* ---- The network and its servers -----------------------------------------*/

static void serve_on_crashed_node(void)
{
    sim_node_crash(world->node);
    labrpc_server_new(world->node);
}

static void free_bound_server(void)
{
    labrpc_server_free(world->server);
}

static void reverse_latencies(void)
{
    labrpc_latency(world->net, 2, 1);
}

static const struct mistake {
    void (*make)(void);
    const char *words;
} mistakes[] = {
    {serve_on_crashed_node, "node 0 is down; boot it first"},
    {free_bound_server, "freed while it is bound to a name"},
    {reverse_latencies, "the least latency is above the most"},
};

static void make_mistake(void *mistake)
{
    world = world_new(1, true);
    ((struct mistake *)mistake)->make();
}

START_TEST(a_mistake_of_the_harness_is_named)
{
    struct mistake mistake = mistakes[_i];
    sim_ends(SIM_MISUSE, mistake.words, make_mistake, &mistake);
}
END_TEST

#define HOUR (3600 * SIM_SECOND)

static const struct {
    struct labrpc_faults faults;
    const char *words; /* NULL: they make sense */
} faults[] = {
    {{0, 0, 0}, NULL},
    {{1, HOUR, HOUR}, NULL},
    {{-0.1, 0, 0}, "the drop rate is -0.1"},
    {{1.1, 0, 0}, "the drop rate is 1.1"},
    {{0, 2 * SIM_MS, SIM_MS}, "the delays range from 2 ms to 1 ms"},
    {{0, 0, HOUR + 1}, "at most an hour"},
};

static void set_faults(void *chosen)
{
    world = world_new(1, false);
    labrpc_set_faults(world->net, 0, 1, *(struct labrpc_faults *)chosen);
    world_free(world);
}

START_TEST(faults_must_make_sense)
{
    struct labrpc_faults chosen = faults[_i].faults;
    if (faults[_i].words) {
        sim_ends(SIM_MISUSE, faults[_i].words, set_faults, &chosen);
    } else {
        sim_ok(1, SIM_RANDOM, set_faults, &chosen);
    }
}
END_TEST

/* ---- Records -------------------------------------------------------------*/

/* The address sanitizer replaces the servers' heaps, and these checks. */
#ifndef __SANITIZE_ADDRESS__
static void pass_too_much(void *is_one_way)
{
    struct junk_pieces args = {.raw = {lab_xcalloc(1, 16), 17}}, reply = {0};
    if (*(int *)is_one_way) {
        labrpc_send(world->end, "Junk.Turn", &record_junk_pieces, &args);
    } else {
        (void)call_Turn(world->end, &args, &reply);
    }
}

static void pass_on_server(void *is_one_way)
{
    world = world_new(1, true);
    sim_node_call(world->node, "caller", pass_too_much, is_one_way);
}

/* _i: the message is one-way. */
START_TEST(a_field_beyond_its_block_is_named)
{
    int is_one_way = _i;
    sim_ends(SIM_HEAP, "passes junk_pieces.raw with 17 bytes", pass_on_server,
             &is_one_way);
}
END_TEST
#endif

SUITE(labrpc_misuse)
{
    Suite *suite = suite_create("labrpc_misuse");
    TCase *all = tcase_create("misuse");
    add_table_test(all, an_end_that_is_no_pointer_is_named, bad_ends);
    add_table_test(all, a_mistake_of_the_harness_is_named, mistakes);
    add_table_test(all, faults_must_make_sense, faults);
#ifndef __SANITIZE_ADDRESS__
    tcase_add_loop_test(all, a_field_beyond_its_block_is_named, 0, 2);
#endif
    suite_add_tcase(suite, all);
    return suite;
}
