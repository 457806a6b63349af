/* test_snapshot.c - a run that goes on twice.
 * Layer: tests. */
#include "sim/snapshot.h"

#include <errno.h>
#include <pthread.h>
#include <seccomp.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

/* What several threads do from now on, as a number. */
struct race {
    uint64_t order;
    unsigned running;
};

static void *runner(void *argument)
{
    struct race *race = argument;
    for (uint64_t i = 0; i < 20; i++) {
        usleep(1 + (useconds_t)(rand() % 100));
        race->order = race->order * 31 + (uint64_t)pthread_self() + i;
    }
    race->running--;
    return NULL;
}

static void start(struct race *race)
{
    for (race->running = 0; race->running < 5; race->running++) {
        pthread_t thread;
        pthread_create(&thread, NULL, runner, race);
        pthread_detach(thread);
    }
    usleep(300);
}

static uint64_t finish(struct race *race)
{
    while (race->running > 0) {
        usleep(10);
    }
    return race->order;
}

static uint64_t *shared;

static void copy_threads(void *unused)
{
    struct race race = {.order = 1};
    int status = 0;
    (void)unused;
    start(&race);
    pid_t pid = sim_fork();
    if (pid == 0) {
        shared[0] = finish(&race);
        shared[1] = sim_now();
        _exit(7);
    }
    waitpid(pid, &status, 0);
    /* No assertion before the end: check locks mutexes, which takes time. */
    uint64_t before = race.order;
    uint64_t order = finish(&race);
    uint64_t end = sim_now();
    ck_assert(WIFEXITED(status) && WEXITSTATUS(status) == 7);
    ck_assert_uint_ne(before, shared[0]); /* here they had not gone on */
    ck_assert_uint_eq(order, shared[0]);
    ck_assert_uint_eq(end, shared[1]);
}

START_TEST(a_copy_goes_on_as_the_original_does)
{
    shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE,
                  MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    sim_ok(1, SIM_RANDOM, copy_threads, NULL);
    sim_ok(2, SIM_PCT, copy_threads, NULL);
}
END_TEST

/* Each copy forks again, and fails. */
static void fail_deep_down(void *unused)
{
    int status;
    (void)unused;
    for (int depth = 0; depth < 5; depth++) {
        pid_t pid = sim_fork();
        if (pid > 0) {
            waitpid(pid, &status, 0);
            ck_assert_int_eq(WEXITSTATUS(status), depth + 1);
            if (depth > 0) {
                _exit(depth);
            }
            return;
        }
    }
    sim_fail(SIM_FAILED, "at the bottom");
}

START_TEST(a_run_that_fails_in_a_copy_returns_in_it)
{
    pid_t original = getpid();
    struct sim_result *result = sim_of(1, SIM_RANDOM, fail_deep_down, NULL);
    if (getpid() != original) {
        _exit(strcmp(result->what, "at the bottom") == 0 ? 5 : 99);
    }
    ck_assert_int_eq(result->end, SIM_DONE);
}
END_TEST

static void fault_in_a_copy(void *unused)
{
    int status;
    (void)unused;
    pid_t pid = sim_fork();
    if (pid == 0) {
        *(volatile int *)NULL = 1;
    }
    waitpid(pid, &status, 0);
    ck_assert(WIFEXITED(status) && WEXITSTATUS(status) == 3);
}

START_TEST(a_fatal_signal_ends_the_copy_alone)
{
    sim_ok(1, SIM_RANDOM, fault_in_a_copy, NULL);
}
END_TEST

/* Each time the run goes on as it did the first time, whatever happened. */
static void go_back(void *unused)
{
    struct race race = {.order = 1};
    (void)unused;
    start(&race);
    char *text = strdup("as it was");
    int times = sim_mark();
    struct race spoilt;
    for (int i = 0; i < times; i++) { /* never twice the same */
        start(&spoilt);
        memset(malloc(100000), 1, 100000);
    }
    if (times > 0) {
        shared[2] += strcmp(text, "as it was") != 0;
        strcpy(text, "spoilt");
        free(text);
        finish(&race);
        if (times < 20) {
            sim_rewind();
        }
        return;
    }
    shared[0] = finish(&race);
    shared[1] = sim_now();
    free(text);
    if (!sim_rewind()) {
        shared[3] = 1; /* not in this build */
    }
}

static void go_back_the_same_way(void *unused)
{
    struct race race = {.order = 1};
    (void)unused;
    start(&race);
    uint64_t times = (uint64_t)sim_mark();
    uint64_t order = finish(&race);
    uint64_t end = sim_now();
    if (times == 0) {
        shared[0] = order;
        shared[1] = end;
    }
    shared[2] += order != shared[0] || end != shared[1];
    shared[3] = times;
    if (times < 20) {
        sim_rewind();
    }
}

START_TEST(a_run_goes_back_completely)
{
    shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE,
                  MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    sim_ok(1, SIM_RANDOM, _i == 0 ? go_back_the_same_way : go_back, NULL);
    ck_assert_uint_eq(shared[2], 0);
    if (!sim_has_address_sanitizer() && _i == 0) {
        ck_assert_uint_eq(shared[3], 20);
    }
}
END_TEST

/* One part holds data at the mark, one is untouched then, and one is allocated
 * later. All go to swap, if the machine has any. */
static void go_back_from_swap(void *unused)
{
    const size_t half = 1 << 20;
    (void)unused;
    char *block = aligned_alloc(1 << 16, 2 * half);
    memset(block, 7, half);
    madvise(block + half, half, MADV_DONTNEED);
    madvise(block, half, MADV_PAGEOUT);
    int times = sim_mark();
    char *volatile later = calloc(2, half);
    for (size_t i = 0; i < 2 * half; i += 512) {
        shared[0] += block[i] != (i < half ? 7 : 0) || later[i] != 0;
        block[i] = later[i] = 9;
    }
    madvise(block, 2 * half, MADV_PAGEOUT);
    madvise(later - (uintptr_t)later % (1 << 16), 2 * half, MADV_PAGEOUT);
    shared[1] = (uint64_t)times;
    if (times < 3) {
        sim_rewind();
    }
}

/* Without mincore() every page seems to be in swap. "make
 * platform-arm64-kernel" runs this test with real swap. */
START_TEST(pages_in_swap_go_back_too)
{
    if (_i == 1) {
        scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
        seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SCMP_SYS(mincore), 0);
        ck_assert_int_eq(seccomp_load(filter), 0);
    }
    shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE,
                  MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    sim_ok(1, SIM_RANDOM, go_back_from_swap, NULL);
    ck_assert_uint_eq(shared[0], 0);
    ck_assert_uint_eq(shared[1], 3);
}
END_TEST

/* Every third page holds one byte, at its end. The pages between them are in
 * memory but zero, so the mark discards them. */
static void go_back_over_zeros(void *unused)
{
    const size_t page = (size_t)getpagesize(), pages = 64;
    (void)unused;
    volatile char *block = aligned_alloc(page, pages * page);
    for (size_t i = 0; i < pages * page; i++) {
        block[i] = (char)((i + 1) % (3 * page) == 0);
    }
    int times = sim_mark();
    for (size_t i = 0; i < pages * page; i++) {
        shared[0] += block[i] != ((i + 1) % (3 * page) == 0);
        block[i] = 9;
    }
    shared[1] = (uint64_t)times;
    if (times < 2) {
        sim_rewind();
    }
}

START_TEST(pages_of_zeros_go_back_too)
{
    shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE,
                  MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    sim_ok(1, SIM_RANDOM, go_back_over_zeros, NULL);
    ck_assert_uint_eq(shared[0], 0);
    ck_assert_uint_eq(shared[1], 2);
}
END_TEST

/* Visit a tree with two children in each node. A level must find the writes of
 * the levels above it, and none of its siblings or of the levels below. */
static void go_back_level_by_level(void *unused)
{
    const size_t stride = 1 << 16;
    (void)unused;
    volatile char *block = calloc(SIM_MARKS, stride);
    uint64_t leaf = 0;
    sim_prepare_marks();
    for (size_t level = 0; level < SIM_MARKS; level++) {
        int child = sim_mark();
        if (child == 2) {
            sim_rewind_further();
            shared[2] = level + 1;
            return;
        }
        for (size_t i = 0; i < SIM_MARKS; i++) {
            shared[0] += (block[i * stride] != 0) != (i < level);
        }
        block[level * stride] = 1;
        leaf = 2 * leaf + (uint64_t)child;
        usleep(10);
    }
    shared[0] += leaf != shared[1]++;
    sim_rewind();
}

START_TEST(marks_nest)
{
    shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE,
                  MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    sim_ok(1, SIM_RANDOM, go_back_level_by_level, NULL);
    ck_assert_uint_eq(shared[0], 0);
    ck_assert_uint_eq(shared[1], 1 << SIM_MARKS);
    ck_assert_uint_eq(shared[2], 1); /* only the outermost mark is the last */
}
END_TEST

SUITE(sim_snapshot)
{
    Suite *suite = suite_create("sim_snapshot");
    TCase *copies = tcase_create("copies");
    tcase_add_test(copies, a_copy_goes_on_as_the_original_does);
    tcase_add_test(copies, a_run_that_fails_in_a_copy_returns_in_it);
    tcase_add_test(copies, a_fatal_signal_ends_the_copy_alone);
    tcase_add_loop_test(copies, a_run_goes_back_completely, 0, 2);
    if (!sim_has_address_sanitizer()) {
        tcase_add_loop_test(copies, pages_in_swap_go_back_too, 0, 2);
        tcase_add_test(copies, pages_of_zeros_go_back_too);
        tcase_add_test(copies, marks_nest);
    }
    suite_add_tcase(suite, copies);
    return suite;
}
