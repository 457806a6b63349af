/* bench_crowd.c - the cost of a step among the many threads of one server.
 * Layer: tests. */
#include <math.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <time.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "labrpc/network.h"
#include "sim/node.h"
#include "sim/sim.h"
#include "tests/bench/bench.h"

enum { WARM_STEPS = 100000, STEPS = 1000000, FEW = 50, MANY = 5000 };

static struct crowd {
    int threads;
    bool calls;
    struct labrpc_end *end;
    pthread_mutex_t mutex;
    double step_ns;
} crowd;

RECORD(crowd_pull, U64(number));
LABRPC_METHOD(crowd, Crowd, Pull, crowd_pull, crowd_pull);

void on_Pull(struct crowd *, const struct crowd_pull *args,
             struct crowd_pull *reply)
{
    reply->number = args->number;
}

/* Threads pile up when each repeats a call to a server that is down. A loop
 * that only sleeps does less in a step, so the cache misses weigh more. */
static void *retry(void *argument)
{
    for (;;) {
        pthread_mutex_lock(&crowd.mutex);
        long pause_ns = random() % 20000 * 1000;
        pthread_mutex_unlock(&crowd.mutex);

        if (crowd.calls) {
            struct crowd_pull args = {1}, reply = {0};
            bool is_answered = call_Pull(crowd.end, &args, &reply);
            LAB_ASSERT(!is_answered);
        } else {
            nanosleep(&(struct timespec){.tv_nsec = pause_ns}, NULL);
        }
    }
    return argument;
}

static void start_threads(void *argument)
{
    for (int i = 0; i < crowd.threads; i++) {
        pthread_t thread;
        int error = pthread_create(&thread, NULL, retry, argument);
        LAB_ASSERT(error == 0);
    }
}

/* Within a run, the clocks of bench.h show virtual time. */
static uint64_t real_cpu_ns(void)
{
    struct rusage used;
    int error = getrusage(RUSAGE_SELF, &used);
    LAB_ASSERT(error == 0);
    return (uint64_t)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) *
               SIM_SECOND +
           (uint64_t)(used.ru_utime.tv_usec + used.ru_stime.tv_usec) * SIM_US;
}

static void await_steps(uint64_t count)
{
    for (uint64_t end = sim_steps() + count; sim_steps() < end;) {
        sim_sleep(10 * SIM_MS);
    }
}

static void measure(void *argument)
{
    struct sim_node *node = sim_node_new("server", 0);
    struct labrpc_network *net = labrpc_new(1);
    crowd.end = labrpc_end_new(net, "dead");
    sim_node_boot(node);
    sim_node_call(node, "start", start_threads, argument);
    await_steps(WARM_STEPS);

    uint64_t steps = sim_steps(), began_ns = real_cpu_ns();
    await_steps(STEPS);
    crowd.step_ns =
        (double)(real_cpu_ns() - began_ns) / (double)(sim_steps() - steps);
    sim_node_free(node);
    labrpc_free(net);
}

static double step_ns(enum sim_policy policy, bool calls, int threads)
{
    struct sim_result *result = lab_xmalloc(sizeof(*result));
    crowd = (struct crowd){threads, calls, .mutex = PTHREAD_MUTEX_INITIALIZER};
    sim_run(&(struct sim_options){.seed = 1, .policy = policy}, measure, NULL,
            result);
    LAB_ASSERT(result->end == SIM_DONE);
    free(result);
    return crowd.step_ns;
}

double bench_crowd_ratio(int policy, bool calls)
{
    double few = step_ns(policy, calls, FEW),
           many = step_ns(policy, calls, MANY);
    for (int i = 0; i < 2; i++) {
        few = fmin(few, step_ns(policy, calls, FEW));
        many = fmin(many, step_ns(policy, calls, MANY));
    }
    return many / few;
}
