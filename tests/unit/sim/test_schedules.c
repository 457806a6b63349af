/* test_schedules.c - what each policy finds in small programs with a mistake.
 * Layer: tests. The programs have the shapes of a published collection
 * (Thomson et al., "Concurrency testing using controlled schedulers", ACM TOPC
 * 2016). Each access to a shared variable is a scheduling point. */
#include <pthread.h>

#include "sim/act.h"
#include "sim/sched.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

/* ---- The programs --------------------------------------------------------*/

static struct {
    int a, b;
    bool wrong;
    pthread_mutex_t first, second;
} shared;

static int get(const int *from)
{
    sched.current->pending = (struct pending){from, OBJECT_MEMORY, true};
    sched_step();
    return *from;
}

static void set(int *to, int value)
{
    act_step_at(OBJECT_MEMORY, to);
    *to = value;
}

typedef void *(*function)(void *);

/* So many threads: all run `most`, but for the last one. */
static void run_all(function most, function last, int count)
{
    pthread_t threads[20];
    for (int i = 0; i < count; i++) {
        pthread_create(&threads[i], NULL, i < count - 1 ? most : last, NULL);
    }
    for (int i = 0; i < count; i++) {
        pthread_join(threads[i], NULL);
    }
}

/* One thread must come between two writes of another, before all others. */
static void *sets_both(void *unused)
{
    (void)unused;
    set(&shared.a, 1);
    set(&shared.b, -1);
    return NULL;
}

static void *compares(void *unused)
{
    (void)unused;
    int a = get(&shared.a);
    int b = get(&shared.b);
    shared.wrong = !((a == 0 && b == 0) || (a == 1 && b == -1));
    return NULL;
}

static void reorder(int threads)
{
    run_all(sets_both, compares, threads);
}

/* Each variable has its lock, but a reader sees the first one new and the
 * second one old. */
static void *two_stages(void *unused)
{
    (void)unused;
    pthread_mutex_lock(&shared.first);
    set(&shared.a, 1);
    pthread_mutex_unlock(&shared.first);
    pthread_mutex_lock(&shared.second);
    set(&shared.b, get(&shared.a) + 1);
    pthread_mutex_unlock(&shared.second);
    return NULL;
}

static void *reads_stages(void *unused)
{
    (void)unused;
    pthread_mutex_lock(&shared.first);
    int a = get(&shared.a);
    pthread_mutex_unlock(&shared.first);
    if (a != 0) {
        pthread_mutex_lock(&shared.second);
        shared.wrong = get(&shared.b) != a + 1;
        pthread_mutex_unlock(&shared.second);
    }
    return NULL;
}

static void twostage(int threads)
{
    run_all(two_stages, reads_stages, threads);
}

/* Two threads guard one counter by different locks. */
static void *adds_with_first(void *unused)
{
    (void)unused;
    pthread_mutex_lock(&shared.first);
    int before = get(&shared.a);
    set(&shared.a, before + 1);
    shared.wrong |= get(&shared.a) != before + 1;
    pthread_mutex_unlock(&shared.first);
    return NULL;
}

static void *adds_with_second(void *unused)
{
    (void)unused;
    pthread_mutex_lock(&shared.second);
    set(&shared.a, get(&shared.a) + 1);
    pthread_mutex_unlock(&shared.second);
    return NULL;
}

static void wronglock(int threads)
{
    run_all(adds_with_first, adds_with_second, threads);
}

/* A queue of two: its owner takes from the end, a thief from the beginning, and
 * neither looks again after it has claimed an item. */
static void *owner(void *unused)
{
    (void)unused;
    set(&shared.b, 2);
    for (int i = 0; i < 2; i++) {
        int end = get(&shared.b) - 1;
        if (get(&shared.a) <= end) {
            set(&shared.b, end);
        }
    }
    return NULL;
}

static void *thief(void *unused)
{
    (void)unused;
    int begin = get(&shared.a);
    if (begin < get(&shared.b)) {
        set(&shared.a, begin + 1);
    }
    return NULL;
}

static void stealing(int threads)
{
    run_all(owner, thief, threads);
    shared.wrong = shared.a > shared.b; /* an item was taken twice */
}

/* ---- What is found -------------------------------------------------------*/

enum { SEEDS = 2000 };

static const enum sim_policy policies[] = {SIM_RANDOM, SIM_PCT, SIM_POS,
                                           SIM_SURW};
enum { POLICIES = sizeof(policies) / sizeof(policies[0]) };

static const struct program {
    const char *name;
    void (*run)(int threads);
    int threads;
    int least[POLICIES]; /* seeds that find it: half of what was measured
                            (docs/faults.md) */
} programs[] = {
    {"reorder", reorder, 5, {18, 7, 49, 244}},
    {"reorder", reorder, 20, {0, 0, 0, 76}},
    {"twostage", twostage, 2, {143, 36, 139, 57}},
    {"twostage", twostage, 20, {0, 1, 0, 15}},
    {"wronglock", wronglock, 2, {72, 11, 66, 94}},
    {"stealing", stealing, 2, {145, 12, 59, 426}},
};
enum { PROGRAMS = sizeof(programs) / sizeof(programs[0]) };

static void run_program(void *argument)
{
    const struct program *program = argument;
    memset(&shared, 0, sizeof(shared));
    program->run(program->threads);
}

static void run_seed(struct program program, enum sim_policy policy,
                     uint64_t seed)
{
    static struct sim_profile profile;
    static struct sim_result result;
    struct sim_options options = {.seed = seed, .policy = SIM_POS};
    if (policy == SIM_SURW) {
        options.profile = memset(&profile, 0, sizeof(profile));
        sim_run(&options, run_program, &program, &result);
    }
    options.policy = policy;
    sim_run(&options, run_program, &program, &result);
    ck_assert_int_eq(result.end, SIM_DONE);
}

START_TEST(each_policy_finds_what_it_is_good_for)
{
    for (int i = 0; i < POLICIES; i++) {
        int found = 0, least = programs[_i].least[i];
        for (uint64_t seed = 1; seed <= SEEDS && found < least; seed++) {
            run_seed(programs[_i], policies[i], seed);
            found += shared.wrong;
        }
        ck_assert_msg(found >= least, "%s, policy %d: found by %d of %d seeds",
                      programs[_i].name, policies[i], found, SEEDS);
    }
}
END_TEST

static void *counts_to_nine(void *unused)
{
    for (int i = 1; i <= 9; i++) {
        set(&shared.a, i);
    }
    return unused;
}

static void *looks_once(void *unused)
{
    shared.b = get(&shared.a);
    return unused;
}

static void ten_orders(int threads)
{
    run_all(counts_to_nine, looks_once, threads);
}

/* A coin at each step would give the last order once in 512 runs. */
START_TEST(surw_makes_all_orders_equally_likely)
{
    int seen[10] = {0};
    for (uint64_t seed = 1; seed <= 1000; seed++) {
        run_seed((struct program){.run = ten_orders, .threads = 2}, SIM_SURW,
                 seed);
        seen[shared.b]++;
    }
    for (int i = 0; i < 10; i++) {
        ck_assert_msg(seen[i] > 70 && seen[i] < 130, "order %d: %d times", i,
                      seen[i]);
    }
}
END_TEST

SUITE(sim_schedules)
{
    Suite *suite = suite_create("sim_schedules");
    TCase *tc = tcase_create("schedules");
    tcase_add_loop_test(tc, each_policy_finds_what_it_is_good_for, 0, PROGRAMS);
    tcase_add_test(tc, surw_makes_all_orders_equally_likely);
    suite_add_tcase(suite, tc);
    return suite;
}
