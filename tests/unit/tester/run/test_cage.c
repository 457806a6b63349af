/* test_cage.c - what a process in the cage has given up before its door closes.
 * Layer: tests. Nothing here changes anything if it succeeds; attacks that
 * would are in tests/e2e/cage.sh. */
#include "tests/support/suites.h"

#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <seccomp.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/descriptors.h"
#include "sim/plugin.h"
#include "tester/run/cage/cage.h"
#include "tester/run/cage/kernel.h"
#include "tester/run/cage/survey.h"
#include "tester/run/process/ruling.h"
#include "tester/run/process/runner_child.h"
#include "tester/run/process/setup_error.h"
#include "tester/suite/fingerprint.h"
#include "tests/support/plugin_path.h"
#include "tests/support/runner_helper.h"

static void holds_in_cage(enum cage_form form, bool (*fact)(void))
{
    int status = 0;
    ck_assert(cage_has(CAGE_SECCOMP));
    pid_t pid = fork();
    if (pid == 0) {
        cage_enter(form);
        _exit(fact() ? 0 : 1);
    }
    ck_assert_int_eq(waitpid(pid, &status, 0), pid);
    ck_assert_int_eq(status, 0);
}

/* The filter answers EPERM; the kernel would find no such file or process. */
static bool arguments_are_checked(void)
{
    struct rlimit limit;
    return open("", O_WRONLY) < 0 && errno == EPERM &&
           prlimit(-1, RLIMIT_CORE, NULL, &limit) < 0 && errno == EPERM &&
           prctl(PR_GET_DUMPABLE) < 0 && errno == EPERM;
}

/* The second line of defence, should code of a plug-in run while it is mapped.
 */
START_TEST(the_first_filter_looks_at_arguments)
{
    holds_in_cage(CAGE_OF_LAUNCHER, arguments_are_checked);
}
END_TEST

static bool limit_stops_fork(void)
{
    struct rlimit limit, one = {1, 1};
    getrlimit(RLIMIT_NPROC, &limit);
    setrlimit(RLIMIT_NPROC, &one);
    return limit.rlim_max != RLIM_INFINITY && fork() < 0 && errno == EAGAIN;
}

/* Not in a container whose only user is root. */
static bool can_be_limited(void)
{
    uid_t user = getuid();
    return user != 0 || (setresuid(65534, (uid_t)-1, (uid_t)-1) == 0 &&
                         setresuid(user, (uid_t)-1, (uid_t)-1) == 0);
}

START_TEST(processes_and_threads_are_limited_for_root_too)
{
    if (can_be_limited()) {
        holds_in_cage(CAGE_OF_LAUNCHER, limit_stops_fork);
        holds_in_cage(CAGE_OF_THREADS, limit_stops_fork);
    }
}
END_TEST

/* Replace the hash table by one whose only chain is a cycle. */
static void make_lookups_endless(uint8_t *file)
{
    static const uint32_t cycle[] = {1, 2, 1, 0, 1};
    ElfW(Phdr) *ph = (void *)(file + ((ElfW(Ehdr) *)(void *)file)->e_phoff);
    while (ph->p_type != PT_DYNAMIC) {
        ph++;
    }
    ElfW(Dyn) *entry = (void *)(file + ph->p_offset);
    while (entry->d_tag != DT_GNU_HASH) {
        entry++;
    }
    for (ElfW(Dyn) *later = entry + 1; later->d_tag != DT_NULL; later++) {
        later->d_tag = later->d_tag == DT_HASH ? DT_DEBUG : later->d_tag;
    }
    entry->d_tag = DT_HASH;
    memcpy(file + entry->d_un.d_ptr, cycle, sizeof(cycle));
}

START_TEST(a_linker_that_never_returns_does_not_hang_the_runner)
{
    static const char *const none[] = {NULL};
    char error[256];
    size_t size;
    struct runner_options options = {.parallel = 1, .limit_s = 1, .copies = 1};
    struct sim_plugin *plugin =
        sim_plugin_open(plugin_path("raft.so"), none, error, sizeof(error));
    ck_assert_msg(plugin != NULL, "%s", error);
    make_lookups_endless((uint8_t *)(uintptr_t)sim_plugin_file(plugin, &size));
    struct runner_job job = {.run = {.impl = plugin}};
    ck_assert_int_eq(runner_run(&options, &job, 1, done, NULL), LAB_EIO);
    sim_plugin_free(plugin);
}
END_TEST

/* From now on this process and its children fail at one system call. */
static void refuse(const char *call, unsigned conditions,
                   struct scmp_arg_cmp when)
{
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
    ck_assert_int_eq(seccomp_rule_add(filter, SCMP_ACT_ERRNO(EINVAL),
                                      seccomp_syscall_resolve_name(call),
                                      conditions, when),
                     0);
    ck_assert_int_eq(seccomp_load(filter), 0);
    seccomp_release(filter);
}

static void refuse_always(const char *call)
{
    refuse(call, 0, (struct scmp_arg_cmp){0});
}

static void pass_at_once(const struct runner_job *job, struct verdict *verdict,
                         void *context)
{
    (void)job, (void)context;
    verdict->kind = VERDICT_PASS;
}

static enum lab_err run_in_cage(bool real)
{
    static const char *const none[] = {NULL};
    static struct seen seen;
    char error[256];
    struct runner_options options = {
        .parallel = 1, .copies = 1, .child = pass_at_once};
    struct runner_job job = {.run = {.real = real}};
    job.run.impl =
        sim_plugin_open(plugin_path("raft.so"), none, error, sizeof(error));
    return runner_run(&options, &job, 1, done, &seen);
}

START_TEST(filters_load_where_their_flag_is_refused)
{
    refuse("seccomp", 1, SCMP_A1(SCMP_CMP_NE, 0, 0));
    ck_assert(cage_has(CAGE_SECCOMP));
    holds_in_cage(CAGE_OF_LAUNCHER, arguments_are_checked);
}
END_TEST

/* With a launcher, and in a real run, which cages itself. */
START_TEST(a_surveyed_part_that_does_not_load_stops_the_runner)
{
    bool landlock = _i >= 2;
    ck_assert(cage_has(landlock ? CAGE_LANDLOCK : CAGE_SECCOMP));
    refuse_always(landlock ? "landlock_restrict_self" : "seccomp");
    ck_assert_int_eq(run_in_cage(_i % 2), LAB_EIO);
    ck_assert_ptr_nonnull(
        strstr(setup_error(), landlock ? "Landlock" : "seccomp"));
}
END_TEST

START_TEST(a_namespace_that_a_run_lacked_is_not_reported)
{
    cage_has(CAGE_NET_NS);
    refuse_always("unshare");
    ck_assert_int_eq(run_in_cage(false), LAB_OK);
    ck_assert(!cage_has(CAGE_NET_NS));
}
END_TEST

START_TEST(descriptors_are_closed_without_close_range)
{
    int kept = fcntl(STDERR_FILENO, F_DUPFD, 100);
    int closed = fcntl(STDERR_FILENO, F_DUPFD, kept + 1);
    refuse_always("close_range");
    ck_assert(descriptors_close_from(closed));
    ck_assert_int_ge(fcntl(kept, F_GETFD), 0);
    ck_assert_int_eq(fcntl(closed, F_GETFD), -1);
}
END_TEST

START_TEST(a_killed_judge_does_not_accuse_the_run)
{
    static struct verdict claimed = {.kind = VERDICT_PASS}, found;
    runner_judge(&found, W_EXITCODE(0, SIGKILL), RUNNER_STOP_NONE,
                 &(struct runner_options){.parallel = 1});
    ruling_make(&claimed, &found);
    ck_assert_int_eq(claimed.kind, VERDICT_INTERNAL);
}
END_TEST

START_TEST(a_starved_run_is_not_called_nondeterministic)
{
    static struct verdict starved = {.kind = VERDICT_INTERNAL,
                                     .run.end = SIM_BUG};
    fingerprint_compare(
        &starved, &(struct fingerprint){.kind = VERDICT_PASS, .end = SIM_DONE});
    ck_assert_int_eq(starved.kind, VERDICT_INTERNAL);
}
END_TEST

static void allocate_on_a_full_machine(void *unused)
{
    (void)unused;
    refuse_always("mmap");
    refuse_always("mprotect");
    void *volatile block = malloc(100 << 20);
    free(block);
}

START_TEST(memory_denied_below_the_limit_is_the_fault_of_the_machine)
{
    static struct sim_result result;
    ck_assert_int_eq(setrlimit(RLIMIT_DATA, &(struct rlimit){1 << 30, 1 << 30}),
                     0);
    sim_run(&(struct sim_options){.seed = 1}, allocate_on_a_full_machine, NULL,
            &result);
    ck_assert_int_eq(result.end, SIM_BUG);
    ck_assert(sim_is_starved());
}
END_TEST

SUITE(tester_cage)
{
    Suite *suite = suite_create("tester_cage");
    TCase *entered = tcase_create("entered");
    tcase_add_test(entered, a_killed_judge_does_not_accuse_the_run);
    tcase_add_test(entered, a_starved_run_is_not_called_nondeterministic);
    /* cage_has() would keep its answer, which some tests need to change. */
    if (seccomp_api_get() < 2) {
        suite_skip("the cage", "no seccomp", 11);
    } else if (!CAGE_SANITIZED) {
        if (kernel_landlock_version() <= 0) {
            suite_skip("failures to load Landlock", "no Landlock", 2);
        }
        tcase_add_test(entered, the_first_filter_looks_at_arguments);
        tcase_add_test(entered, processes_and_threads_are_limited_for_root_too);
        tcase_add_test(
            entered, memory_denied_below_the_limit_is_the_fault_of_the_machine);
        tcase_add_test(entered,
                       a_linker_that_never_returns_does_not_hang_the_runner);
        tcase_add_test(entered, filters_load_where_their_flag_is_refused);
        tcase_add_loop_test(entered,
                            a_surveyed_part_that_does_not_load_stops_the_runner,
                            0, kernel_landlock_version() > 0 ? 4 : 2);
        tcase_add_test(entered, a_namespace_that_a_run_lacked_is_not_reported);
        tcase_add_test(entered, descriptors_are_closed_without_close_range);
    }
    suite_add_tcase(suite, entered);
    return suite;
}
