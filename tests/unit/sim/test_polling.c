/* test_polling.c - loops that poll are cheap, and other loops are not slowed.
 * Layer: tests. */
#include <check.h>
#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <stdcountof.h>
#include <time.h>
#include <unistd.h>

#include "sim/node.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

static pthread_mutex_t mutex, outer, taken;
static pthread_rwlock_t rwlock;
static pthread_cond_t cond;
static sem_t empty;

static struct job {
    void (*round)(void);
    int threads;
    int latecomers; /* further threads, which begin after `idle` */
    long rounds;    /* 0: until the tester says so, after `idle` */
    sim_ns idle;
    bool holds, clock_stopped, signals;
} job;
static bool told;
static sim_ns ended, beat;
static int early, beats;

static void relocks(void)
{
    pthread_mutex_lock(&mutex);
    pthread_mutex_unlock(&mutex);
}

static void relocks_for_reading(void)
{
    pthread_rwlock_rdlock(&rwlock);
    pthread_rwlock_unlock(&rwlock);
}

static void tries(void)
{
    /* NOLINTNEXTLINE(bugprone-unused-return-value): it only has to poll */
    (void)pthread_mutex_trylock(&taken);
}

static void tries_a_semaphore(void)
{
    (void)sem_trywait(&empty);
}

static void yields(void)
{
    sched_yield();
}

static void sleeps_no_time(void)
{
    usleep(0);
}

static void waits_until_the_past(void)
{
    pthread_mutex_lock(&mutex);
    pthread_cond_timedwait(&cond, &mutex, &(struct timespec){.tv_sec = 1});
    pthread_mutex_unlock(&mutex);
}

static void sleeps_1_us(void)
{
    usleep(1);
}

static void relocks_and_sleeps_100_us(void)
{
    relocks();
    usleep(100);
}

static int waits_for(sim_ns duration)
{
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    sim_ns ns = (sim_ns)until.tv_nsec + duration;
    until.tv_sec += (time_t)(ns / SIM_SECOND);
    until.tv_nsec = (long)(ns % SIM_SECOND);
    pthread_mutex_lock(&mutex);
    int error = pthread_cond_timedwait(&cond, &mutex, &until);
    pthread_mutex_unlock(&mutex);
    return error;
}

static void waits_20_us(void)
{
    waits_for(20 * SIM_US);
}

static void times_out_after_100_us(void)
{
    while (waits_for(100 * SIM_US) == 0) {
    }
}

static sim_ns clock_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (sim_ns)now.tv_sec * SIM_SECOND + (sim_ns)now.tv_nsec;
}

static void checks_a_sleep(void)
{
    sim_ns end = clock_ns() + 250 * SIM_US;
    usleep(250);
    early += clock_ns() < end;
}

static void checks_a_timeout(void)
{
    sim_ns end = clock_ns() + 500 * SIM_US;
    early += waits_for(500 * SIM_US) == ETIMEDOUT && clock_ns() < end;
}

/* It keeps a rhythm, and looks at the clock only now and then. */
static void checks_a_rhythm(void)
{
    beat = (beats == 0 ? clock_ns() : beat) + 500 * SIM_US;
    struct timespec until = {(time_t)(beat / SIM_SECOND),
                             (long)(beat % SIM_SECOND)};
    clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &until, NULL);
    early += ++beats > 1000 && clock_ns() < beat;
}

static void loop(void *)
{
    if (job.holds) {
        pthread_mutex_lock(&outer);
    }
    for (volatile long i = 0; i < job.rounds; i++) {
        job.round();
    }
    while (job.rounds == 0 && !told) {
        job.round();
    }
    ended = sim_now();
    if (job.holds) {
        pthread_mutex_unlock(&outer);
    }
}

static void tester(void *)
{
    struct sim_node *node = sim_node_new("server", 0);
    mutex = outer = taken = (pthread_mutex_t)PTHREAD_MUTEX_INITIALIZER;
    rwlock = (pthread_rwlock_t)PTHREAD_RWLOCK_INITIALIZER;
    cond = (pthread_cond_t)PTHREAD_COND_INITIALIZER;
    sem_init(&empty, 0, 0);
    pthread_mutex_lock(&taken);
    sim_node_boot(node);
    if (job.clock_stopped) {
        sim_node_set_clock(node, 0, 1);
    }
    for (int i = 0; i < job.threads; i++) {
        sim_node_spawn(node, "loop", loop, NULL);
    }
    sim_sleep(job.idle);
    for (int i = 0; i < job.latecomers; i++) {
        sim_node_spawn(node, "loop", loop, NULL);
    }
    told = true;
    if (job.signals) {
        pthread_cond_broadcast(&cond);
    }
    sim_sleep(SIM_SECOND);
    pthread_mutex_unlock(&taken);
    sim_node_free(node);
}

static const struct sim_result *run(struct job wanted)
{
    job = wanted;
    told = false;
    early = beats = 0;
    ended = SIM_FOREVER;
    const struct sim_result *result = sim_of(1, SIM_RANDOM, tester, NULL);
    ck_assert_msg(result->end == SIM_DONE, "%s", result->what);
    return result;
}

static void (*const forms[])(void) = {
    relocks,
    relocks_for_reading,
    tries,
    tries_a_semaphore,
    yields,
    sleeps_no_time,
    waits_until_the_past,
    sleeps_1_us,
    relocks_and_sleeps_100_us,
    waits_20_us,
    times_out_after_100_us,
};

/* Unslowed, a second of polling takes up to a million steps. */
START_TEST(polling_is_cheap_prompt_and_noted)
{
    const struct sim_result *result =
        run((struct job){forms[_i], .threads = 2, .idle = 2 * SIM_SECOND});
    ck_assert_uint_lt(result->steps, 10000);
    ck_assert_uint_ge(ended, 2 * SIM_SECOND);
    ck_assert_uint_le(ended, 2 * SIM_SECOND + 6 * SIM_MS);
    ck_assert_uint_eq(result->advice_count, 1);
    ck_assert_str_eq(result->advice[0].rule, "busy wait");
}
END_TEST

START_TEST(a_pause_ends_although_the_clock_is_stopped)
{
    run((struct job){relocks, 1, .idle = SIM_SECOND, .clock_stopped = true});
    ck_assert_uint_le(ended, SIM_SECOND + 6 * SIM_MS);
}
END_TEST

START_TEST(a_long_finite_loop_is_neither_slowed_nor_noted)
{
    const struct sim_result *result =
        run((struct job){relocks, .threads = 2, .rounds = 1000000});
    ck_assert_uint_lt(ended, 10 * SIM_MS);
    ck_assert_uint_eq(result->advice_count, 0);
}
END_TEST

START_TEST(a_thread_that_holds_another_mutex_is_not_paused)
{
    const struct sim_result *result =
        run((struct job){relocks, 1, .idle = 100 * SIM_MS, .holds = true});
    ck_assert_uint_gt(result->steps, 99000);
    ck_assert_uint_lt(ended, 100 * SIM_MS + 20 * SIM_US);
}
END_TEST

/* A Raft may measure its election timeout in this way. */
START_TEST(short_sleeps_keep_their_sum)
{
    run((struct job){relocks_and_sleeps_100_us, 1, .rounds = 5000});
    ck_assert_uint_ge(ended, 500 * SIM_MS);
    ck_assert_uint_le(ended, 507 * SIM_MS);
}
END_TEST

START_TEST(short_timeouts_keep_their_sum)
{
    run((struct job){times_out_after_100_us, 1, .rounds = 5000});
    ck_assert_uint_ge(ended, 495 * SIM_MS);
    ck_assert_uint_le(ended, 507 * SIM_MS);
}
END_TEST

static const struct {
    void (*round)(void);
    sim_ns length;
} checking[] = {{checks_a_sleep, 250 * SIM_US},
                {checks_a_timeout, 500 * SIM_US},
                {checks_a_rhythm, 500 * SIM_US}};

/* POSIX lets neither a sleep nor a timeout end before its time. */
START_TEST(a_thread_that_reads_the_clock_is_never_woken_early)
{
    const struct sim_result *result =
        run((struct job){checking[_i].round, 1, .rounds = 1500});
    ck_assert_int_eq(early, 0);
    ck_assert_uint_le(ended, 1500 * checking[_i].length + 7 * SIM_MS);
    ck_assert_uint_eq(result->advice_count, 1);
}
END_TEST

/* Stacks begin at offsets that depend on their addresses. If that decided which
 * threads are in a known loop, one seed would give different runs. */
START_TEST(a_known_loop_is_recognized_on_every_stack)
{
    struct job late = {sleeps_1_us, 1, .rounds = 300, .idle = SIM_SECOND};
    uint64_t first = run(late)->steps;
    late.latecomers = 16;
    ck_assert_uint_lt(run(late)->steps - first, 16 * first / 4);
}
END_TEST

START_TEST(a_signal_ends_a_merged_wait_at_once)
{
    sim_ns idle = SIM_SECOND + (sim_ns)_i * SIM_MS;
    run((struct job){waits_20_us, 1, .idle = idle, .signals = true});
    ck_assert_uint_lt(ended, idle + 20 * SIM_US);
}
END_TEST

SUITE(sim_polling)
{
    Suite *suite = suite_create("sim_polling");
    TCase *tc = tcase_create("polling");
    tcase_add_loop_test(tc, polling_is_cheap_prompt_and_noted, 0,
                        countof(forms));
    tcase_add_test(tc, a_pause_ends_although_the_clock_is_stopped);
    tcase_add_test(tc, a_long_finite_loop_is_neither_slowed_nor_noted);
    tcase_add_test(tc, a_thread_that_holds_another_mutex_is_not_paused);
    tcase_add_test(tc, short_sleeps_keep_their_sum);
    tcase_add_test(tc, short_timeouts_keep_their_sum);
    tcase_add_loop_test(tc, a_thread_that_reads_the_clock_is_never_woken_early,
                        0, countof(checking));
    tcase_add_test(tc, a_known_loop_is_recognized_on_every_stack);
    tcase_add_loop_test(tc, a_signal_ends_a_merged_wait_at_once, 0, 5);
    suite_add_tcase(suite, tc);
    return suite;
}
