/* broken_test.c - notices that a course's test, not a server, has ended a run.
 * Layer: tester/cluster/harness. See own.h. The code under test shares this
 * process, so only what a judge finds here is a proof. */
#include "tester/cluster/harness/own.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/long_wait.h"
#include "tester/cluster/harness/test_thread.h"

enum { CALLS_AT_ONCE_MOST = 10000000 };

static struct {
    sim_ns instant;
    int calls; /* of steps and of now_ms() at that instant */
    uint64_t body_thread;
    int helpers; /* that have not returned */
    /* The sleep that crosses the time limit, and its sum with later ones. */
    uint64_t postponed_ms, skipped_ms;
} test;

void own_mistake(struct cluster *c, const char *format, ...)
{
    char sentence[256];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(sentence, sizeof(sentence), format, arguments);
    va_end(arguments);
    cluster_at(c, c->file ? c->file : c->lab->test->file,
               c->file ? c->line : c->lab->test->line);
    c->lab->verdict->misused_step = 1;
    sim_fail(SIM_BUG, "%s", sentence);
}

/* Other ends prove nothing even in a judge. A server can fill the memory, or
 * send a reply that is refused on the thread of the test. */
bool own_has_broken_down(const struct verdict *verdict)
{
    enum sim_end end = verdict->run.end;
    return (end == SIM_BUG && verdict->misused_step) ||
           (verdict->run.in_course_code && !sim_is_starved() &&
            (end == SIM_CRASHED || end == SIM_EXITED || end == SIM_BUG ||
             end == SIM_LIVELOCK));
}

/* ---- Loops in which no time passes ---------------------------------------*/

/* Counting finds these much sooner than the watch on CPU time does, and at the
 * same point on every machine. */
static void count_call(void)
{
    if (test.instant != sim_now()) {
        test.instant = sim_now();
        test.calls = 0;
    } else if (++test.calls == CALLS_AT_ONCE_MOST) {
        sim_fail(SIM_LIVELOCK,
                 "it has called now_ms() or a step %d million times without "
                 "waiting; time passes only in a step such as sleep_ms()",
                 CALLS_AT_ONCE_MOST / 1000000);
    }
}

uint64_t test_now(void)
{
    count_call();
    return sim_now() / SIM_MS + test.skipped_ms;
}

/* ---- Loops that only sleep -----------------------------------------------*/

/* A helper or a handler might end the body's loop if the servers were right. */
static bool body_is_alone(const struct lab *lab)
{
    const char *name = lab->test->own->lab;
    const struct test_entry *entry;
    for (size_t i = 0; name && (entry = own_entry(i)) != NULL; i++) {
        if (entry->kind == ENTRY_HANDLER && strcmp(entry->lab, name) == 0) {
            return false;
        }
    }
    return test.helpers == 0;
}

/* A sleep across the time limit may be the fault of slow servers. So a body
 * that nothing can influence goes on without sleeping. If it then takes a step
 * or returns, own_step() makes up for that sleep, and the run times out. */
void test_sleep(uint64_t ms)
{
    const uint64_t most_ms = OWN_TIME_LIMIT_S_MOST * UINT64_C(1000);
    const struct lab *lab = lab_running();
    /* A negative difference of two times wraps around, and does not wait. */
    bool crosses = !sim_is_real() && sim_thread_id() == test.body_thread &&
                   (int64_t)ms > 0 &&
                   (sim_now() - time_passed()) / SIM_MS + ms >
                       lab_time_limit(lab->test, lab->run) / SIM_MS;
    if (crosses && !test.postponed_ms && (ms > most_ms || body_is_alone(lab))) {
        test.postponed_ms = ms;
    }
    if (!test.postponed_ms) {
        sleep_ms(ms);
        return;
    }
    test.calls = 0;
    test.skipped_ms += (int64_t)ms > 0 ? ms : 0;
    if (test.skipped_ms > most_ms) {
        sim_fail(SIM_LIVELOCK,
                 "it does nothing but sleep for more than %d s, whatever the "
                 "servers do",
                 OWN_TIME_LIMIT_S_MOST);
    }
}

void own_step(void)
{
    count_call();
    if (test.postponed_ms) {
        sleep_ms(test.postponed_ms);
        LAB_BUG("a sleep has outlasted the time limit");
    }
}

/* ---- The threads of a test -----------------------------------------------*/

void own_run_body(struct cluster *c)
{
    const struct test_body *body = c->lab->test->own->data;
    test.body_thread = sim_thread_id();
    sim_set_course_code(true);
    body->run(c);
    own_step();
    sim_set_course_code(false);
}

struct errand {
    void (*fn)(struct cluster *c, void *argument);
    void *argument;
};

static void run_errand(struct cluster *c, void *owned)
{
    struct errand errand = *(struct errand *)owned;
    free(owned);
    sim_set_course_code(true);
    errand.fn(c, errand.argument);
    test.helpers--;
}

struct helper *test_spawn(struct cluster *c,
                          void (*fn)(struct cluster *c, void *argument),
                          void *argument)
{
    struct errand *errand = lab_xmalloc(sizeof(*errand));
    *errand = (struct errand){fn, argument};
    test.helpers++;
    return spawn(c, run_errand, errand);
}
