/* compile_enter.c - the process of compile() enters its cage.
 * Layer: tester/run/cage. See compile.h. */
#include "tester/run/cage/compile_enter.h"
#include "tester/run/cage/cage.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <glob.h>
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
#include "base/descriptors.h"
#include "tester/run/cage/kernel.h"
#include "tester/run/cage/survey.h"
#include "tester/util/append.h"

/* Where compilers, their headers and libraries lie. Not all of /usr/lib: the
 * reference solutions may be installed there. Since Debian 13, <asm/errno.h>
 * and the kernel's other headers for a processor are links into
 * /usr/lib/linux/uapi. */
static const char *const system_folders[] = {
    "/usr/bin",         "/usr/include",          "/usr/lib64",
    "/usr/lib/gcc",     "/usr/lib/clang",        "/usr/lib/llvm-*",
    "/usr/libexec/gcc", "/usr/lib/*-linux-gnu*", "/usr/lib/linux/uapi",
};

static _Noreturn void give_up(const char *what)
{
    dprintf(STDERR_FILENO, "%s: %s\n", what, strerror(errno));
    _exit(1);
}

static void must(bool ok, const char *what)
{
    if (!ok) {
        give_up(what);
    }
}

static void find_system_folders(glob_t *found)
{
    size_t count = sizeof(system_folders) / sizeof(system_folders[0]);
    for (size_t i = 0; i < count; i++) {
        int error =
            glob(system_folders[i], i > 0 ? GLOB_APPEND : 0, NULL, found);
        must(error == 0 || error == GLOB_NOMATCH, "looking for compilers");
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

/* The limit on processes counts those of the user; in a user namespace, which
 * bubblewrap makes, only those in there: so it is set behind that door. */
static void add_command(struct word_list *arguments,
                        const struct compile_job *job)
{
    static const char script[] =
        "[ -z \"$PROCESSES\" ] || case $BASH_VERSION in"
        " '') ulimit -p $PROCESSES;; *) ulimit -u $PROCESSES;; esac;"
        " printf x >&3;"
        " \"$@\" -o \"$TMPDIR/plugin.so\" 3>&- && cat \"$TMPDIR/plugin.so\" "
        ">&3";
    words_add(arguments, "/bin/sh");
    words_add(arguments, "-c");
    words_add(arguments, script);
    words_add(arguments, "sh");
    for (size_t i = 0; job->command[i]; i++) {
        words_add(arguments, job->command[i]);
    }
}

static _Noreturn void execute(struct word_list *arguments, const char *scratch,
                              bool own_users)
{
    char folder[4096];
    char processes[32] = "PROCESSES=";
    char path[] = "PATH=/usr/bin:/bin";
    char *environment[] = {path, folder, processes, NULL};
    snprintf(folder, sizeof(folder), "TMPDIR=%s", scratch);
    if (own_users) {
        snprintf(processes, sizeof(processes), "PROCESSES=%d",
                 COMPILE_PROCESSES);
    }
    execve(arguments->at[0], (char *const *)arguments->at, environment);
    give_up(arguments->at[0]);
}

/* Return in a new process, which takes all others with it when it ends: it will
 * be bubblewrap, or the first of a pid namespace. This one waits for it. If
 * raftlab dies, it ends it, and removes the folder in raftlab's place. */
static void start_first_process(const char *scratch)
{
    int status = 0;
    sigset_t wanted;
    sigset_t before;
    sigemptyset(&wanted);
    sigaddset(&wanted, SIGCHLD);
    sigaddset(&wanted, SIGTERM);
    sigprocmask(SIG_BLOCK, &wanted, &before);
    must(prctl(PR_SET_PDEATHSIG, SIGTERM) == 0, "PR_SET_PDEATHSIG");
    pid_t pid = fork();
    must(pid >= 0, "starting a process");
    if (pid == 0) {
        sigprocmask(SIG_SETMASK, &before, NULL);
        must(prctl(PR_SET_PDEATHSIG, SIGKILL) == 0, "PR_SET_PDEATHSIG");
        return;
    }
    /* The readers of the pipes wait until every writer has closed them. */
    must(descriptors_close_from(STDIN_FILENO), "closing descriptors");
    bool orphan = sigwaitinfo(&wanted, NULL) == SIGTERM;
    if (orphan) {
        kill(pid, SIGKILL);
    }
    waitpid(pid, &status, 0);
    if (orphan) {
        remove_folder(scratch);
    }
    _exit(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + SIGKILL);
}

/* ---- Bubblewrap ---------------------------------------------------------*/

static void add_readable(struct word_list *arguments, const char *folder)
{
    words_add(arguments, "--ro-bind");
    words_add(arguments, folder);
    words_add(arguments, folder);
}

static void add_filter(struct word_list *arguments)
{
    static char number[16];
    int fd = memfd_create("filter", 0);
    must(fd >= 0 && seccomp_export_bpf(make_filter(), fd) == 0 &&
             lseek(fd, 0, SEEK_SET) == 0,
         "compiling a seccomp filter");
    snprintf(number, sizeof(number), "%d", fd);
    words_add(arguments, "--seccomp");
    words_add(arguments, number);
}

/* Its root is an empty file system in memory, to which the compiler writes. */
static _Noreturn void enter_bubblewrap(const struct compile_job *job)
{
    static const char *const beginning[] = {
        CAGE_BWRAP, "--unshare-all", "--die-with-parent", "--symlink",
        "usr/bin",  "/bin",          "--symlink",         "usr/lib",
        "/lib",     "--symlink",     "usr/lib64",         "/lib64",
        "--dir",    "/tmp",
    };
    struct word_list arguments = {NULL, 0};
    glob_t folders;
    start_first_process(job->copy->scratch);
    for (size_t i = 0; i < sizeof(beginning) / sizeof(beginning[0]); i++) {
        words_add(&arguments, beginning[i]);
    }
    find_system_folders(&folders);
    for (size_t i = 0; i < folders.gl_pathc; i++) {
        add_readable(&arguments, folders.gl_pathv[i]);
    }
#ifdef __aarch64__ /* its dynamic linker is in none of these folders */
    words_add(&arguments, "--ro-bind");
    words_add(&arguments, "/lib/ld-linux-aarch64.so.1");
    words_add(&arguments, "/usr/lib/ld-linux-aarch64.so.1");
#endif
    add_readable(&arguments, job->copy->files);
    if (cage_has(CAGE_SECCOMP)) {
        add_filter(&arguments);
    }
    words_add(&arguments, "--chdir");
    words_add(&arguments, job->copy->start);
    words_add(&arguments, "--");
    add_command(&arguments, job);
    execute(&arguments, "/tmp", true);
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

static void give_up_files(const struct private_copy *copy)
{
    glob_t folders;
    int rules = kernel_deny_files();
    must(rules >= 0, "Landlock");
    find_system_folders(&folders);
    for (size_t i = 0; i < folders.gl_pathc; i++) {
        grant(rules, folders.gl_pathv[i],
              LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE |
                  LANDLOCK_ACCESS_FS_READ_DIR);
    }
    grant(rules, copy->files, LANDLOCK_ACCESS_FS_READ_FILE);
#ifdef __aarch64__
    grant(rules, "/lib/ld-linux-aarch64.so.1",
          LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE);
#endif
    grant(rules, copy->output, kernel_file_rights());
    must(kernel_enforce(rules), "Landlock");

    /* The copy itself may be on a file system where rules grant nothing. */
    must(open(copy->output, O_RDONLY | O_DIRECTORY | O_CLOEXEC) >= 0,
         "set TMPDIR to a folder on a local file system, because Landlock "
         "cannot grant access to the present one");
}

static _Noreturn void enter_landlock(const struct compile_job *job)
{
    struct word_list arguments = {NULL, 0};
    must(chdir(job->copy->start) == 0, job->copy->start);
    bool own_users = leave_namespaces();
    start_first_process(job->copy->scratch);
    if (!job->trusted || cage_has(CAGE_LANDLOCK)) {
        give_up_files(job->copy);
    }
    if (cage_has(CAGE_SECCOMP)) {
        errno = -seccomp_load(make_filter());
        must(errno == 0, "loading a seccomp filter");
    }
    add_command(&arguments, job);
    execute(&arguments, job->copy->output, own_users);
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

void compile_enter(const struct compile_job *job)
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
    if (cage_has(CAGE_BUBBLEWRAP)) {
        enter_bubblewrap(job);
    }
    enter_landlock(job);
}
