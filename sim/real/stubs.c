/* stubs.c - what a build for the thread sanitizer has in place of the
 * simulation. Layer: sim; real runs. The sanitizer interposes the names that
 * the simulation would, so that is left out of the program. */
#include "sim/real/mode.h"

#ifdef SIM_THREAD_SANITIZER

#include "base/bytes.h"
#include "sim/detector.h"
#include "sim/site.h"

/* The first report ends the process, unless TSAN_OPTIONS says otherwise. */
const char *__tsan_default_options(void);
const char *__tsan_default_options(void)
{
    return "halt_on_error=1 exitcode=66 atexit_sleep_ms=0";
}

void *sim_framework_alloc(size_t size)
{
    return lab_xmalloc(size);
}

void sim_lend(const char *sentence)
{
    (void)sentence;
}

void sim_warn(const char *rule, const char *what)
{
    (void)rule, (void)what;
}

void sim_check_passed(const char *what, struct bytes passed)
{
    (void)what, (void)passed;
}

/* The sanitizer itself sees what the labs' API accesses. */
void race_watch_layers(const char *(*layer_of)(int server, const char *task))
{
    (void)layer_of;
}

void race_enter_layer(const char *layer)
{
    (void)layer;
}

void race_enter_waiting_call(const char *advice)
{
    (void)advice;
}

void race_leave_layer(void)
{
}

void race_watch_api(uintptr_t (*replacement)(const char *name))
{
    (void)replacement;
}
void race_check_only_memory(void)
{
}
void race_observe(const void *at, size_t size, bool writes, const void *pc)
{
    (void)at, (void)size, (void)writes, (void)pc;
}
void race_note_save(const void *persister, const void *pc)
{
    (void)persister, (void)pc;
}

/* The mutex of the run orders enough, as the sanitizer sees. */
void sim_order_give(void)
{
}
void sim_order_take(void)
{
}

void sim_node_set_clock(struct sim_node *node, uint32_t numerator,
                        uint32_t denominator)
{
    (void)node, (void)numerator, (void)denominator;
    real_refuse("setting a server's clock");
}
void sim_node_step_clock(struct sim_node *node, int64_t by)
{
    (void)node, (void)by;
    real_refuse("setting a server's clock");
}

uint64_t sim_node_time(const struct sim_node *node)
{
    (void)node;
    real_refuse("reading a server's clock");
    return 0;
}

uint64_t sim_node_time_of_day(const struct sim_node *node)
{
    return sim_node_time(node);
}

void sim_observe_stalls(sim_stall_observer observer)
{
    (void)observer;
}

void sim_node_may_stall(struct sim_node *node)
{
    (void)node; /* the system stalls threads by itself */
}

void sim_long_stalls(bool on)
{
    (void)on;
    real_refuse("stalling servers");
}

void sim_site_here(struct sim_site *site)
{
    (void)site;
    real_refuse("diagnosing a failure");
}
struct sim_hoard sim_largest_hoard(const struct sim_node *node)
{
    (void)node;
    return (struct sim_hoard){.blocks = 0};
}
const char *sim_argument_owner(void)
{
    return NULL;
}
void sim_site_of(struct sim_site *site, const void *function)
{
    (void)site, (void)function;
    real_refuse("diagnosing a failure");
}

/* The one name that is still interposed: a thread that a server starts must be
 * counted as the server's. */
int pthread_create(pthread_t *restrict handle,
                   const pthread_attr_t *restrict attr, void *(*start)(void *),
                   void *restrict argument)
{
    return real_thread_create(handle, attr, start, argument);
}

#endif
