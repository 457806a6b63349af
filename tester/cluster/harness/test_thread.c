/* test_thread.c - a thread of a test: its step, verdict, time, random numbers.
 * Layer: tester/cluster/harness. See test_thread.h. */
#include "tester/cluster/harness/test_thread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/random.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/stalled_body.h"
#include "tester/util/text.h"

struct cluster *cluster_at(struct cluster *c, const char *file, int line)
{
    struct verdict *verdict = c->lab->verdict;
    stalled_body_step(c);
    if (c->lab->file != file) { /* the pointer: names are static */
        c->lab->file = file;
        snprintf(verdict->file, sizeof(verdict->file), "%s", file);
    }
    verdict->line = line;
    c->file = file;
    c->line = line;
    return c;
}

/* ---- Verdicts -----------------------------------------------------------*/

/* The server is taken from the format, so that no check can forget to list it.
 * Returns -1 if the sentence begins otherwise. */
static int server_in(const char *format, va_list arguments)
{
    static const char opening[] = "server %d";
    return strncmp(format, opening, strlen(opening)) == 0
               ? va_arg(arguments, int)
               : -1;
}

void cluster_fail(struct cluster *c, const char *rule, const char *format, ...)
{
    char sentence[512];
    FORMAT_INTO(sentence, format);
    stalled_body_excuse(c, rule, sentence);

    va_list arguments;
    va_start(arguments, format);
    c->lab->verdict->named = server_in(format, arguments) + 1;
    va_end(arguments);

    if (c->file) {
        cluster_at(c, c->file, c->line); /* not the step of another thread */
    }
    lab_fail(c->lab, rule, sentence);
}

struct cluster *concerning(struct cluster *c, int server)
{
    c->lab->verdict->blamed = server + 1;
    return c;
}

void note(struct cluster *c, const char *format, ...)
{
    char text[256];
    FORMAT_INTO(text, format);
    lab_note(c->lab, "", text, text);
}

void only_warn(struct cluster *c)
{
    tell_step("only_warn", -1, NO_ARGS);
    c->lab->only_warns = true;
}

/* ---- Time and random numbers --------------------------------------------*/

void sleep_ns(sim_ns ns)
{
    explore_sleep(lab_running());
    tell_thread("sleep", ARGS(NUMBER("ns", ns)));
    sim_sleep(ns);
}

void renew_time_limit(uint64_t seconds)
{
    tell_step("renew_time_limit", -1, ARGS(NUMBER("s", seconds)));
    sim_renew_limit(seconds * SIM_SECOND);
}

void sleep_ms(uint64_t ms)
{
    sleep_ns(ms * SIM_MS);
}

uint64_t lab_random(struct cluster *c, uint64_t bound)
{
    LAB_ASSERT(bound > 0);
    return random_below(random_at(c->key ^ c->lab->explore.salt, c->draws++),
                        bound);
}

uint64_t random_value(struct cluster *c)
{
    return lab_random(c, UINT64_C(1) << 62);
}

/* ---- Helper threads -----------------------------------------------------*/

struct helper {
    struct cluster cluster;
    void (*fn)(struct cluster *c, void *argument);
    void *argument;
    int number;
    uint64_t thread; /* sim_thread_id(); 0: it has not run yet */
    struct sim_mutex mutex;
    struct sim_queue joiner;
    bool ended, detached;
};

static void run_helper(void *argument)
{
    struct helper *helper = argument;
    helper->thread = sim_thread_id();
    tell_thread("begin", ARGS(NUMBER("thread", helper->number)));
    helper->fn(&helper->cluster, helper->argument);
    sim_enter(&helper->mutex);
    LAB_ASSERT(!helper->ended);
    helper->ended = true;
    bool detached = helper->detached;
    sim_wake_all(&helper->joiner);
    sim_leave(&helper->mutex);
    if (detached) {
        free(helper);
    }
}

struct helper *spawn(struct cluster *c,
                     void (*fn)(struct cluster *c, void *argument),
                     void *argument)
{
    struct helper *helper = lab_xcalloc(1, sizeof(*helper));
    helper->cluster = (struct cluster){
        .lab = c->lab,
        .file = c->file,
        .line = c->line,
        .key = random_key(c->key, c->children++),
    };
    helper->fn = fn;
    helper->argument = argument;
    helper->number = ++c->lab->helpers;
    tell_thread("spawn", ARGS(NUMBER("thread", helper->number)));
    sim_spawn("helper", run_helper, helper);
    return helper;
}

uint64_t awaited_thread(const struct lab *lab)
{
    return lab->joined ? lab->joined->thread : lab->body_thread;
}

void join(struct helper *helper)
{
    struct lab *lab = helper->cluster.lab;
    struct helper *before = lab->joined;
    bool holds_up_body =
        !sim_is_real() && awaited_thread(lab) == sim_thread_id();
    if (holds_up_body) {
        lab->joined = helper;
    }

    tell_thread("join", ARGS(NUMBER("thread", helper->number)));
    sim_enter(&helper->mutex);
    while (!helper->ended) {
        sim_wait(&helper->mutex, &helper->joiner, SIM_FOREVER,
                 "a thread of the test to end");
    }
    sim_leave(&helper->mutex);

    if (holds_up_body) {
        lab->joined = before;
    }
    free(helper);
}

void join_all(struct helper **helpers, int count)
{
    for (int i = 0; i < count; i++) {
        join(helpers[i]);
    }
}

void detach(struct helper *helper)
{
    LAB_ASSERT(!sim_is_real());
    helper->detached = true;
    if (helper->ended) {
        free(helper);
    }
}
