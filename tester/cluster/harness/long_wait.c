/* long_wait.c - lets up to an hour pass for little CPU time.
 * Layer: tester/cluster/harness. See long_wait.h.
 *
 * A correct ticker may make up for each period that it has missed, and after an
 * hour's pause it would exceed the limits on threads and messages. So pauses
 * double from a second, and only while the burst after them is small. The time
 * between them also lets a backoff grow as it would without pauses. */
#include "tester/cluster/harness/long_wait.h"

#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/observe.h"

enum { AWAKE_S = 120, BURST_MS = 10, BETWEEN_MS = 200 };

/* In scheduling steps. sim/sched.c warns of a busy wait at 10,000. */
enum { AWAKE_STEPS = 20000, BURST_STEPS = 4000, ALL_STEPS = 300000 };

/* Each call to a blocked server may leave two threads waiting. */
enum { THREADS_MOST = 2000 };

static sim_ns passed;

sim_ns time_passed(void)
{
    return passed;
}

static void wait_within(sim_ns span, sim_ns end)
{
    if (sim_now() < end) {
        span = span < end - sim_now() ? span : end - sim_now();
        sim_extend_limit(span);
        sim_sleep(span);
        passed += span;
    }
}

/* Return how many threads there are. */
static size_t pause_all(struct lab *lab, uint64_t awake, sim_ns span,
                        sim_ns end)
{
    struct sim_node *paused[LAB_SERVERS_MAX + 1];
    size_t count = 0, threads = 0;
    for (int i = 0; i < lab->count + (lab->clients != NULL); i++) {
        struct sim_node *node =
            i < lab->count ? lab->servers[i].node : lab->clients->node;
        threads += sim_node_threads(node);
        if (!(awake >> i & 1) && !sim_node_paused(node)) {
            sim_node_pause(node);
            paused[count++] = node;
        }
    }
    wait_within(span, end);
    while (count > 0) {
        sim_node_resume(paused[--count]);
    }
    return threads;
}

void pass_time(struct cluster *c, uint64_t seconds, unsigned awake)
{
    tell_step("pass_time", -1,
              ARGS(NUMBER("s", seconds), NUMBER("awake", awake)));
    sim_ns end = sim_now() + seconds * SIM_SECOND, span = SIM_SECOND;
    uint64_t first = sim_steps();
    size_t threads = 0;
    for (int s = 0; s < AWAKE_S && sim_steps() - first < AWAKE_STEPS; s++) {
        wait_within(SIM_SECOND, end);
    }
    while (sim_now() < end && sim_steps() - first < ALL_STEPS &&
           threads < THREADS_MOST) {
        uint64_t before = sim_steps();
        c->lab->last_step = end; /* the oracle must expect no calm: calm.h */
        threads = pause_all(c->lab, awake, span, end);
        wait_within(BURST_MS * SIM_MS, end);
        span *= sim_steps() - before < BURST_STEPS ? 2 : 1;
        wait_within(BETWEEN_MS * SIM_MS, end);
    }
    c->lab->last_step = sim_now();

    if (sim_now() < end) {
        struct short_outages *sums = &c->lab->verdict->stats.short_outages;
        sums->planned_s += seconds;
        sums->played_s +=
            (sim_now() - (end - seconds * SIM_SECOND)) / SIM_SECOND;
    }
}
