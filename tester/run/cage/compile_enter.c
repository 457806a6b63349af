/* compile_enter.c - the process of compile() enters its cage.
 * Layer: tester/run/cage. See compile.h. */
#include "tester/run/cage/compile_enter.h"
#include "tester/run/cage/cage.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <linux/landlock.h>
#include <sched.h>
#include <seccomp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/bytes.h"
#include "tester/run/cage/kernel.h"
#include "tester/run/cage/survey.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

static _Noreturn void give_up(const char *what)
{
    dprintf(STDERR_FILENO, "%s: %s\n", what, strerror(errno));
    _exit(COMPILE_NOT_STARTED);
}

static void must(bool ok, const char *what)
{
    if (!ok) {
        give_up(what);
    }
}

static int remove_one(const char *path, const struct stat *about, int kind,
                      struct FTW *place)
{
    (void)about, (void)kind, (void)place;
    return remove(path);
}

void remove_folder(const char *path)
{
    enum { OPEN = 8 };
    nftw(path, remove_one, OPEN, FTW_DEPTH | FTW_PHYS);
}

void discard_folder(char *path)
{
    if (path) {
        remove_folder(path);
    }
    free(path);
}

/* Tool chains differ too much for a list of allowed calls. This filter denies
 * what none of them needs and what Landlock, in some version, lets through. */
static scmp_filter_ctx make_filter(void)
{
    static const char *const denied[] = {
        "socket",
        "io_uring_setup",
        "ptrace",
        "process_vm_readv",
        "process_vm_writev",
        "kill",
        "pidfd_open",
        "truncate",
        "chown",
        "lchown",
        "fchownat",
        "setxattr",
        "lsetxattr",
        "mount",
        "unshare",
        "setns",
        "bpf",
        "perf_event_open",
        "userfaultfd",
        "keyctl",
        "add_key",
        "request_key",
    };
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
    must(filter != NULL, "making a seccomp filter");
    for (size_t i = 0; i < sizeof(denied) / sizeof(denied[0]); i++) {
        errno = -seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM),
                                  seccomp_syscall_resolve_name(denied[i]), 0);
        must(errno == 0, denied[i]);
    }
    return filter;
}

/* ---- The command --------------------------------------------------------*/

static void add_all(struct word_list *arguments, const char *const *words)
{
    for (; *words; words++) {
        words_add(arguments, *words);
    }
}

#define ADD(arguments, ...)                                                    \
    add_all(arguments, (const char *[]){__VA_ARGS__, NULL})

/* Run the compiler, behind the arguments that are there already. */
static _Noreturn void execute(struct word_list *arguments,
                              const struct compile_job *job, const char *output,
                              char *const *environment)
{
    add_all(arguments, job->command);
    ADD(arguments, "-o", text_of("%s/" COMPILE_OUTPUT, output));
    execve(arguments->at[0], (char *const *)arguments->at, environment);
    give_up(arguments->at[0]);
}

/* This limit counts all processes of the user, unless it is set after the
 * process has entered a user namespace. 0 means this process. */
static bool limit_processes(pid_t pid)
{
    struct rlimit limits;
    if (getrlimit(RLIMIT_NPROC, &limits) != 0) {
        return false;
    }

    if (limits.rlim_max > COMPILE_PROCESSES) {
        limits.rlim_max = COMPILE_PROCESSES;
    }
    limits.rlim_cur = limits.rlim_max;
    return prlimit(pid, RLIMIT_NPROC, &limits, NULL) == 0;
}

static sigset_t awaited_signals(void)
{
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGCHLD);
    sigaddset(&signals, SIGTERM);
    return signals;
}

/* Fork a process that takes all others with it when it ends: it will be
 * bubblewrap, or the first of a pid namespace. */
static pid_t start_first_process(void)
{
    sigset_t wanted = awaited_signals(), before;
    sigprocmask(SIG_BLOCK, &wanted, &before);
    must(prctl(PR_SET_PDEATHSIG, SIGTERM) == 0, "PR_SET_PDEATHSIG");

    pid_t pid = fork();
    must(pid >= 0, "starting a process");
    if (pid == 0) {
        sigprocmask(SIG_SETMASK, &before, NULL);
        must(prctl(PR_SET_PDEATHSIG, SIGKILL) == 0, "PR_SET_PDEATHSIG");
    }
    return pid;
}

/* Return its exit status as a shell would. If raftlab dies, end it, and remove
 * the folder in raftlab's place. */
static int await_first_process(pid_t pid, const char *scratch)
{
    sigset_t wanted = awaited_signals();
    bool orphan = sigwaitinfo(&wanted, NULL) == SIGTERM;
    if (orphan) {
        kill(pid, SIGKILL);
    }

    int status = 0;
    waitpid(pid, &status, 0);
    if (orphan) {
        remove_folder(scratch);
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + SIGKILL;
}

/* ---- Bubblewrap ---------------------------------------------------------*/

static void add_view(struct word_list *arguments, const struct file_view *view)
{
    for (size_t i = 0; i < view->count; i++) {
        const struct view_entry *entry = &view->at[i];
        if (file_view_tree_above(view, entry->path)) {
            continue;
        }

        if (entry->kind == VIEW_LINK) {
            ADD(arguments, "--symlink", entry->target, entry->path);
        } else if (entry->kind == VIEW_FILE || entry->kind == VIEW_TREE) {
            ADD(arguments, "--ro-bind", entry->path, entry->path);
        } else {
            ADD(arguments, "--dir", entry->path);
        }
    }
}

static void add_descriptor(struct word_list *arguments, const char *option,
                           int fd)
{
    must(fcntl(fd, F_SETFD, 0) == 0, option);
    ADD(arguments, option, text_of("%d", fd));
}

static void add_filter(struct word_list *arguments)
{
    int fd = memfd_create("filter", 0);
    must(fd >= 0 && seccomp_export_bpf(make_filter(), fd) == 0 &&
             lseek(fd, 0, SEEK_SET) == 0,
         "compiling a seccomp filter");
    add_descriptor(arguments, "--seccomp", fd);
}

/* Its root is an empty file system in memory, to which the compiler writes. */
static _Noreturn void execute_bubblewrap(const struct compile_job *job,
                                         const struct compiler_needs *needs,
                                         int reports, int gate)
{
    static const char output[] = "/.raftlab-output";
    struct word_list arguments = {NULL, 0};
    ADD(&arguments, CAGE_BWRAP, "--unshare-all", "--die-with-parent");
    add_descriptor(&arguments, "--json-status-fd", reports);
    add_descriptor(&arguments, "--block-fd", gate);
    if (cage_has(CAGE_SECCOMP)) {
        add_filter(&arguments);
    }

    add_view(&arguments, &needs->view);
    ADD(&arguments, "--dir", "/tmp");
    ADD(&arguments, "--ro-bind", job->copy->files, job->copy->files);
    ADD(&arguments, "--bind", job->copy->output, output);

    ADD(&arguments, "--setenv", "PATH", needs->programs);
    ADD(&arguments, "--setenv", "LD_LIBRARY_PATH", needs->libraries);
    ADD(&arguments, "--setenv", "TMPDIR", "/tmp");
    ADD(&arguments, "--chdir", job->copy->start, "--");
    execute(&arguments, job, output, (char *[]){NULL});
}

/* Wait for the report that has this member (man 1 bwrap). -1: none has. */
static int read_report(int reports, const char *member)
{
    int value = -1;
    for (json_t *report;
         value < 0 &&
         (report = json_loadfd(reports, JSON_DISABLE_EOF_CHECK, NULL));) {
        if (json_object_get(report, member)) {
            value = (int)member_number(report, member);
        }
        json_decref(report);
    }
    return value;
}

/* The process in the cage waits at a gate until its limit is set. */
static _Noreturn void enter_bubblewrap(const struct compile_job *job,
                                       const struct compiler_needs *needs)
{
    int reports[2], gate[2];
    must(pipe2(reports, O_CLOEXEC) == 0 && pipe2(gate, O_CLOEXEC) == 0,
         "making a pipe");
    pid_t pid = start_first_process();
    if (pid == 0) {
        execute_bubblewrap(job, needs, reports[1], gate[0]);
    }
    close(reports[1]);

    pid_t caged = read_report(reports[0], "child-pid");
    if (caged <= 0) {
        _exit(COMPILE_NOT_STARTED); /* bubblewrap has said why */
    }
    if (!limit_processes(caged) && errno != ESRCH) {
        kill(caged, SIGKILL);
        give_up("limiting processes");
    }
    must(write(gate[1], "x", 1) == 1, "starting the compiler");

    /* If bubblewrap itself fails, it has the status of a compiler that refuses
     * its sources, but reports no exit. */
    int status = await_first_process(pid, job->copy->scratch);
    bool has_failed = status == 1 && read_report(reports[0], "exit-code") < 0;
    _exit(has_failed ? COMPILE_NOT_STARTED : status);
}

/* ---- Namespaces and Landlock --------------------------------------------*/

/* Root needs no user namespace, and would lose the right to enter the folders
 * of others in one. Return true if there is one. */
static bool leave_namespaces(void)
{
    int flags = (cage_has(CAGE_NET_NS) ? CLONE_NEWNET : 0) |
                (cage_has(CAGE_IPC_NS) ? CLONE_NEWIPC : 0) |
                (cage_has(CAGE_PID_NS) ? CLONE_NEWPID : 0);
    if (flags == 0 || unshare(flags) == 0) {
        return false;
    }
    must(unshare(flags | CLONE_NEWUSER) == 0, "making namespaces");
    return true;
}

static void grant(int rules, const char *path, uint64_t access)
{
    must(kernel_allow_path(rules, path, access), path);
}

static void give_up_files(const struct private_copy *copy,
                          const struct file_view *view)
{
    static const uint64_t rights[] = {
        [VIEW_NAMES] = LANDLOCK_ACCESS_FS_READ_DIR,
        [VIEW_FILE] = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_EXECUTE,
        [VIEW_TREE] =
            LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR,
    };
    int rules = kernel_deny_files();
    must(rules >= 0, "Landlock");

    for (size_t i = 0; i < view->count; i++) {
        if (rights[view->at[i].kind] != 0) {
            grant(rules, view->at[i].path, rights[view->at[i].kind]);
        }
    }
    grant(rules, copy->files, LANDLOCK_ACCESS_FS_READ_FILE);
    grant(rules, copy->output, kernel_file_rights());
    must(kernel_enforce(rules), "Landlock");

    /* The copy itself may be on a file system where rules grant nothing. */
    must(open(copy->output, O_RDONLY | O_DIRECTORY | O_CLOEXEC) >= 0,
         "set TMPDIR to a folder on a local file system, because Landlock "
         "cannot grant access to the present one");
}

static _Noreturn void enter_namespaces(const struct compile_job *job,
                                       const struct compiler_needs *needs,
                                       enum compile_cage cage)
{
    struct word_list arguments = {NULL, 0};
    must(chdir(job->copy->start) == 0, job->copy->start);
    bool own_users = leave_namespaces();
    pid_t pid = start_first_process();
    if (pid > 0) {
        _exit(await_first_process(pid, job->copy->scratch));
    }

    must(!own_users || limit_processes(0), "limiting processes");
    if (cage != COMPILE_UNCAGED) {
        give_up_files(job->copy, &needs->view);
    }
    if (cage_has(CAGE_SECCOMP)) {
        errno = -seccomp_load(make_filter());
        must(errno == 0, "loading a seccomp filter");
    }

    char *environment[] = {text_of("PATH=%s", needs->programs),
                           text_of("LD_LIBRARY_PATH=%s", needs->libraries),
                           text_of("TMPDIR=%s", job->copy->output), NULL};
    execute(&arguments, job, job->copy->output, environment);
}

/* At the hard limit on CPU time the signal is SIGKILL, which would look like a
 * fault of the machine. So the soft limit is lower, by enough for clang to
 * print its stack, which takes about a second. */
enum { CPU_GRACE_S = 10 };

static void limit(int resource, rlim_t most)
{
    struct rlimit limits;
    must(getrlimit(resource, &limits) == 0, "getrlimit");
    if (limits.rlim_max > most) {
        limits.rlim_max = most;
    }
    limits.rlim_cur = limits.rlim_max;
    if (resource == RLIMIT_CPU) {
        rlim_t half = limits.rlim_max / 2;
        limits.rlim_cur -= half < CPU_GRACE_S ? half : CPU_GRACE_S;
    }
    must(setrlimit(resource, &limits) == 0, "setrlimit");
}

void compile_enter(const struct compile_job *job,
                   const struct compiler_needs *needs, enum compile_cage cage)
{
    const rlim_t mib = 1 << 20;
    signal(SIGPIPE, SIG_DFL);
    must(prctl(PR_SET_PDEATHSIG, SIGKILL) == 0, "PR_SET_PDEATHSIG");
    limit(RLIMIT_CPU, COMPILE_CPU_S + CPU_GRACE_S);
    limit(RLIMIT_CORE, 0);
    limit(RLIMIT_FSIZE, COMPILE_FILE_MIB * mib);
    if (!CAGE_SANITIZED) { /* a sanitizer's shadow memory is far larger */
        limit(RLIMIT_AS, COMPILE_MEMORY_MIB * mib);
    }
    if (cage == COMPILE_BUBBLEWRAP) {
        enter_bubblewrap(job, needs);
    }
    enter_namespaces(job, needs, cage);
}
