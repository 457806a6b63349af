/* test_runner_limits.c - what surrounds a run: environment, files, limits.
 * Layer: tests. */
#include "tests/support/suites.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/support/runner_helper.h"

static void act_look_around(uint64_t tag, struct verdict *verdict)
{
    const char *zone = getenv("TZ");
    const char *language = getenv("LC_ALL");
    struct rlimit core, descriptors;
    (void)tag;
    snprintf(verdict->rule, sizeof(verdict->rule), "%s %s %s",
             zone ? zone : "-", language ? language : "-",
             getenv("RAFTLAB_TEST_SECRET") ? "leaked" : "clean");
    getrlimit(RLIMIT_CORE, &core);
    getrlimit(RLIMIT_NOFILE, &descriptors);
    if (core.rlim_max == 0 && descriptors.rlim_max <= 256) {
        pass(verdict);
    }
}

START_TEST(the_environment_is_fixed)
{
    setenv("RAFTLAB_TEST_SECRET", "1", 1);
    setenv("TZ", "Europe/Berlin", 1);
    struct seen *seen = run(act_look_around, 1, (struct runner_options){0});
    ck_assert_int_eq(seen->verdicts[0].kind, VERDICT_PASS);
    ck_assert_str_eq(seen->verdicts[0].rule, "UTC C clean");
}
END_TEST

static void act_litter(uint64_t tag, struct verdict *verdict)
{
    (void)tag;
    if (open("litter", O_CREAT | O_WRONLY, 0600) < 0 &&
        mkdir("deep", 0700) != 0) {
        pass(verdict);
    }
}

START_TEST(no_run_leaves_a_file_where_it_works)
{
    ck_assert_int_eq(run_bad(act_litter)->kind, VERDICT_PASS);
}
END_TEST

#ifndef __SANITIZE_ADDRESS__ /* the limit would forbid its shadow */
static void act_eat(uint64_t tag, struct verdict *verdict)
{
    enum { PIECE = 1 << 20, PIECES = 256 };
    static char *volatile eaten; /* else a compiler may leave it all out */
    for (int i = 0; tag == 1 && i < PIECES; i++) {
        char *piece = malloc(PIECE);
        if (!piece) {
            verdict->line = i;
            verdict->kind = VERDICT_MEMORY;
            return;
        }
        memset(piece, 1, PIECE);
        eaten = piece;
    }
    (void)eaten;
    pass(verdict);
}

START_TEST(memory_is_limited)
{
    struct seen *seen =
        run(act_eat, 3,
            (struct runner_options){.memory_bytes = UINT64_C(64) << 20});
    ck_assert_int_eq(seen->verdicts[0].kind, VERDICT_PASS);
    ck_assert_int_eq(seen->verdicts[1].kind, VERDICT_MEMORY);
    ck_assert_int_le(seen->verdicts[1].line, 64);
    ck_assert_int_eq(seen->verdicts[2].kind, VERDICT_PASS);
}
END_TEST

/* As a thousand threads with deep stacks do. */
static void act_hoard(uint64_t tag, struct verdict *verdict)
{
    const size_t size = (size_t)160 << 20;
    void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_GROWSDOWN, -1, 0);
    pass(verdict);
    if (tag == 1 && memory != MAP_FAILED) {
        memset(memory, 1, size);
        pause();
    }
}

START_TEST(memory_that_the_limit_leaves_out_is_limited_too)
{
    struct seen *seen =
        run(act_hoard, 3,
            (struct runner_options){.memory_bytes = UINT64_C(64) << 20});
    ck_assert_int_eq(seen->verdicts[0].kind, VERDICT_PASS);
    ck_assert_int_eq(seen->verdicts[1].kind, VERDICT_MEMORY);
    ck_assert_ptr_nonnull(strstr(seen->verdicts[1].what, "more than 128 MiB"));
    ck_assert_int_eq(seen->verdicts[2].kind, VERDICT_PASS);
}
END_TEST
#endif

/* With a hole, so that it takes no room here. */
static void act_fill_trace(uint64_t tag, struct verdict *verdict)
{
    (void)tag;
    lseek(RUNNER_TRACE_FD, (off_t)5 << 30, SEEK_SET);
    verdict->line = (int)write(RUNNER_TRACE_FD, "", 1);
    pass(verdict);
}

START_TEST(traces_are_limited)
{
    static struct seen seen = {.act = act_fill_trace};
    FILE *trace = tmpfile();
    ck_assert_ptr_nonnull(trace);
    struct runner_options options = {.parallel = 1, .child = child};
    struct runner_job job = {.run = {.trace_fd = fileno(trace)}};
    ck_assert_int_eq(runner_run(&options, &job, 1, done, &seen), LAB_OK);
    ck_assert_int_eq(seen.verdicts[0].kind, VERDICT_CRASH);
    ck_assert_ptr_nonnull(strstr(seen.verdicts[0].what, "trace of more than"));
    fclose(trace);
}
END_TEST

SUITE(tester_runner_limits)
{
    Suite *suite = suite_create("tester_runner_limits");
    TCase *surroundings = tcase_create("surroundings");
    tcase_add_test(surroundings, the_environment_is_fixed);
    tcase_add_test(surroundings, no_run_leaves_a_file_where_it_works);
    tcase_add_test(surroundings, traces_are_limited);
#ifndef __SANITIZE_ADDRESS__
    tcase_add_test(surroundings, memory_is_limited);
    tcase_add_test(surroundings,
                   memory_that_the_limit_leaves_out_is_limited_too);
#endif
    suite_add_tcase(suite, surroundings);
    return suite;
}
