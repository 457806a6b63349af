/* cage.c - a process gives up, for good, what code under test must not do.
 * Layer: tester/run/cage. See cage.h. */
#include "tester/run/cage/cage.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/landlock.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <seccomp.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/descriptors.h"
#include "tester/run/cage/kernel.h"
#include "tester/run/cage/mount_api.h"
#include "tester/run/cage/survey.h"

/* Avoids stdio streams, whose system calls an earlier filter may trap. */
static void must(bool done, const char *step)
{
    if (!done) {
        char text[160];
        snprintf(text, sizeof(text), "the cage cannot be set up: %s: %s\n",
                 step, strerrordesc_np(errno));
        ssize_t written = write(STDERR_FILENO, text, strlen(text));
        (void)written; /* the exit status reports the failure */
        _exit(CAGE_STATUS_FAILED);
    }
}

/* ---- Filters ------------------------------------------------------------*/

enum stage { MAPS, STARTS, RUNS, THREADS, JUDGES };

enum rule {
    ALWAYS,
    NOT_EXECUTABLE,
    PRIVATE_NOT_EXECUTABLE,
    READ_ONLY,
    WAKES,           /* one thread alone would wait for ever */
    END_WITH_PARENT, /* prctl() can do many things; this is the only one */
    OWN,             /* prlimit() can change other processes */
    SAME_NAMESPACES,
    THREAD,
    UNKNOWN, /* fails as in a kernel that does not have it */
};

static const struct call {
    int number;
    enum stage stage;
    enum rule rule;
} calls[] = {
#define CALL(name, stage, rule) {SCMP_SYS(name), stage, rule},
#include "tester/run/cage/calls.def"
#undef CALL
};
enum { CALLS = sizeof(calls) / sizeof(calls[0]), INSTRUCTIONS_MAX = 512 };

struct program {
    struct sock_filter code[INSTRUCTIONS_MAX];
    unsigned short count;
};

/* The arguments for which a call is allowed; return how many are looked at.
 * Where one number is compared, the last one is unused. */
static unsigned conditions(enum rule rule, struct scmp_arg_cmp at[2])
{
    switch (rule) {
    case NOT_EXECUTABLE:
        at[0] = SCMP_A2(SCMP_CMP_MASKED_EQ, PROT_EXEC, 0);
        return 1;
    case PRIVATE_NOT_EXECUTABLE:
        at[0] = SCMP_A2(SCMP_CMP_MASKED_EQ, PROT_EXEC, 0);
        at[1] = SCMP_A3(SCMP_CMP_MASKED_EQ, MAP_SHARED, 0);
        return 2;
    case READ_ONLY:
        at[0] = SCMP_A2(SCMP_CMP_MASKED_EQ, O_ACCMODE | O_CREAT | O_TRUNC, 0);
        return 1;
    case WAKES:
        at[0] = SCMP_A1(SCMP_CMP_MASKED_EQ, FUTEX_CMD_MASK & 0xff, FUTEX_WAKE);
        return 1;
    case END_WITH_PARENT:
        at[0] = SCMP_A0(SCMP_CMP_EQ, PR_SET_PDEATHSIG, 0);
        at[1] = SCMP_A1(SCMP_CMP_EQ, SIGKILL, 0);
        return 2;
    case OWN:
        at[0] = SCMP_A0(SCMP_CMP_EQ, 0, 0);
        return 1;
    case SAME_NAMESPACES: /* a new user namespace would give rights back */
        at[0] = SCMP_A0(SCMP_CMP_MASKED_EQ, CLONE_NEWUSER, 0);
        return 1;
    case THREAD:
        at[0] = SCMP_A0(SCMP_CMP_MASKED_EQ, CLONE_THREAD, CLONE_THREAD);
        return 1;
    default:
        return 0;
    }
}

static void add(scmp_filter_ctx filter, const struct call *call)
{
    struct scmp_arg_cmp arguments[2];
    unsigned count = conditions(call->rule, arguments);
    uint32_t action =
        call->rule == UNKNOWN ? SCMP_ACT_ERRNO(ENOSYS) : SCMP_ACT_ALLOW;
    int error =
        seccomp_rule_add_array(filter, action, call->number, count, arguments);
    LAB_ASSERT(error == 0 || error == -EEXIST); /* a call may have two lines */
}

static scmp_filter_ctx make_filter(enum stage stage, enum cage_form form)
{
    bool threads = form == CAGE_OF_THREADS;
    bool fails = stage == MAPS || form == CAGE_OF_READER;
    scmp_filter_ctx filter =
        seccomp_init(fails ? SCMP_ACT_ERRNO(EPERM) : SCMP_ACT_TRAP);
    LAB_ASSERT(filter != NULL);
    seccomp_attr_set(filter, SCMP_FLTATR_CTL_OPTIMIZE, 2);
    for (size_t i = 0; i < CALLS; i++) {
        if (calls[i].stage >= stage && (calls[i].stage != THREADS || threads) &&
            (calls[i].stage != JUDGES || form == CAGE_OF_JUDGES)) {
            add(filter, &calls[i]);
        }
    }
    return filter;
}

/* libseccomp writes programs into files only. */
static void compile(enum stage stage, enum cage_form form,
                    struct program *program)
{
    scmp_filter_ctx filter = make_filter(stage, form);
    int fd = memfd_create("filter", MFD_CLOEXEC);
    must(fd >= 0, "memfd_create");
    int error = seccomp_export_bpf(filter, fd);
    ssize_t bytes = pread(fd, program->code, sizeof(program->code), 0);
    must(error == 0 && bytes > 0, "compiling a seccomp filter");
    LAB_ASSERT((size_t)bytes < sizeof(program->code));
    program->count = (unsigned short)((size_t)bytes / sizeof(program->code[0]));
    close(fd);
    seccomp_release(filter);
}

static void load(struct sock_filter *code, unsigned short count)
{
    struct sock_fprog all = {count, code};
    must(!cage_has(CAGE_SECCOMP) || kernel_load_filter(&all),
         "loading a seccomp filter");
}

/* ---- Files and namespaces -----------------------------------------------*/

/* but_own: the process may still read its own part of /proc. Landlock ignores
 * files without a path, such as images in memory. */
static void refuse_files(bool but_own)
{
    const uint64_t reading =
        LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR;
    int rules = kernel_deny_files();
    must(rules >= 0 &&
             (!but_own || kernel_allow_path(rules, "/proc/self", reading)) &&
             kernel_enforce(rules),
         "loading Landlock rules");
}

/* The first process of a pid namespace: when it ends, the system kills all
 * others in it. It ends with its parent, also with one that ends before
 * prctl(): then nobody can read what is written. */
static _Noreturn void be_first(int told)
{
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (write(told, "", 1) != 1 || !descriptors_close_from(0)) {
        _exit(0);
    }
    while (true) {
        pause();
    }
}

static void start_first(void)
{
    int ends[2];
    char told;
    must(pipe2(ends, O_CLOEXEC) == 0, "making a pipe");
    pid_t pid = fork();
    must(pid >= 0, "starting a process");
    if (pid == 0) {
        close(ends[0]);
        be_first(ends[1]);
    }
    close(ends[1]);
    must(read(ends[0], &told, 1) == 1, "starting a pid namespace");
    close(ends[0]);
}

/* Landlock has no right for modes, owners and times. */
static bool make_files_constant(void)
{
    struct mount_attr constant = {.attr_set = MOUNT_ATTR_RDONLY};
    /* glibc has a function for it since 2.36; handouts run with 2.34. */
    return mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0 &&
           syscall(SYS_mount_setattr, AT_FDCWD, "/", AT_RECURSIVE, &constant,
                   sizeof(constant)) == 0;
}

static bool entered(enum cage_part_id id, bool done)
{
    if (!done) {
        cage_refusals.error[id] = errno;
        must(!cage_is_promised(id), "entering a namespace");
    }
    return done;
}

/* Rights in a user namespace of its own are enough to make the others. */
static void enter_namespaces(void)
{
    entered(CAGE_USER_NS, unshare(CLONE_NEWUSER) == 0);
    entered(CAGE_NET_NS, unshare(CLONE_NEWNET) == 0);
    entered(CAGE_IPC_NS, unshare(CLONE_NEWIPC) == 0);
    entered(CAGE_MOUNT_NS, unshare(CLONE_NEWNS) == 0 && make_files_constant());
    if (entered(CAGE_PID_NS, unshare(CLONE_NEWPID) == 0)) {
        start_first();
    }
}

/* Root without its rights: for the limits, if there is no user namespace. */
static void drop_capabilities(void)
{
    struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
    struct __user_cap_data_struct none[2] = {{0, 0, 0}, {0, 0, 0}};
    must(syscall(SYS_capset, &header, none) == 0 || geteuid() != 0,
         "dropping capabilities");
}

/* ---- A root folder of its own --------------------------------------------*/

/* It has only what /proc says of this process. For runs that may open files,
 * where there is no Landlock to tell these from others. */

/* This user stays itself: others cannot make a folder. */
static bool enter_as_same_user(void)
{
    char user[64], group[64];
    snprintf(user, sizeof(user), "%u %u 1", geteuid(), geteuid());
    snprintf(group, sizeof(group), "%u %u 1", getegid(), getegid());
    return unshare(CLONE_NEWUSER | CLONE_NEWNS) == 0 &&
           kernel_write_file("/proc/self/setgroups", "deny") &&
           kernel_write_file("/proc/self/uid_map", user) &&
           kernel_write_file("/proc/self/gid_map", group);
}

/* Enter it, in namespaces for users and mounts. While there is one thread, and
 * before the process gives up privileges: with them it could leave again. False
 * where survey.h says that one of these namespaces is unavailable: then files
 * stay in reach. */
static bool own_root_enter(void)
{
    if (!enter_as_same_user()) {
        return false;
    }
    /* In place of /proc, a folder that each system has. */
    int own = (int)syscall(SYS_open_tree, AT_FDCWD, "/proc/self",
                           OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC);
    bool entered = own >= 0 &&
                   mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0 &&
                   mount("raftlab", "/proc", "tmpfs", 0, "size=4k") == 0 &&
                   chdir("/proc") == 0 && mkdir("proc", 0755) == 0 &&
                   mkdir("proc/self", 0755) == 0 &&
                   syscall(SYS_move_mount, own, "", AT_FDCWD, "proc/self",
                           MOVE_MOUNT_F_EMPTY_PATH) == 0 &&
                   chroot(".") == 0;
    if (own >= 0) {
        close(own);
    }
    return entered;
}

/* ---- Processes and threads ----------------------------------------------*/

enum {
    PROCESSES_MAX = 1024, /* of a launcher: its runs and their copies */
    THREADS_MAX = 8192,   /* a thread for each call, which may take 7 s */
    NOBODY = 65534,
};

/* Linux does not limit the processes whose real user is root. The effective
 * user stays, so that the runner can still kill this process. */
static void leave_root(void)
{
    if (getuid() == 0) {
        syscall(SYS_setresuid, NOBODY, -1, -1);
    }
}

/* Linux counts all processes and threads of the user, before version 5.14
 * even those of other namespaces. So allow for all that the machine has now. */
static void limit_tasks(rlim_t most)
{
    struct sysinfo machine;
    struct rlimit limit;
    if (sysinfo(&machine) == 0) {
        most += machine.procs;
    }
    if (getrlimit(RLIMIT_NPROC, &limit) == 0) {
        limit.rlim_cur = limit.rlim_cur < most ? limit.rlim_cur : most;
        limit.rlim_max = limit.rlim_cur;
        must(setrlimit(RLIMIT_NPROC, &limit) == 0, "limiting processes");
    }
}

/* ---- The steps ----------------------------------------------------------*/

static struct program door; /* compiled when files can still be made */

void cage_enter(enum cage_form form)
{
    struct program first = {.count = 0};
    bool threads = form == CAGE_OF_THREADS;
    bool launches = form == CAGE_OF_LAUNCHER || form == CAGE_OF_JUDGES;
    bool filters = cage_has(CAGE_SECCOMP);
    bool landlock = cage_has(CAGE_LANDLOCK);
    bool namespaces = launches && cage_can_launch();
    bool own_root = threads && !landlock && cage_has(CAGE_USER_NS) &&
                    cage_has(CAGE_MOUNT_NS);
    if (filters) {
        compile(MAPS, form, &first);
        compile(launches ? STARTS : RUNS, form, &door);
    }
    if (launches) {
        leave_root();
        if (namespaces) {
            enter_namespaces();
        }
        limit_tasks(PROCESSES_MAX);
    } else if (threads) {
        leave_root();
        limit_tasks(THREADS_MAX);
    }
    must(!own_root || own_root_enter(), "hiding the file system");
    /* This gives the process's files in /proc to root, and a real run reads
     * them to find a deadlock (sim/real/stuck.c). */
    if (form != CAGE_OF_DEBUGGED && !threads) {
        must(prctl(PR_SET_DUMPABLE, 0) == 0 || !filters, "PR_SET_DUMPABLE");
    }
    drop_capabilities();
    must(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 || !filters,
         "no_new_privs");
    if (landlock) {
        refuse_files(threads);
    }
    load(first.code, first.count);
}

void cage_close_door(void)
{
    load(door.code, door.count);
}

/* Where in struct seccomp_data the two halves of a number are. */
#define LOW(field)  (uint32_t) offsetof(struct seccomp_data, field)
#define HIGH(field) (LOW(field) + 4)
#define LOAD(at)    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, at)
#define IS(number, then, otherwise)                                            \
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (uint32_t)(number), then, otherwise)

static void leave_fork(uintptr_t from)
{
    struct sock_filter code[] = {
        LOAD(LOW(nr)),
        IS(SYS_seccomp, 8, 0),
        IS(SYS_clone, 0, 6),
        LOAD(LOW(instruction_pointer)),
        IS(from, 0, 5),
        LOAD(HIGH(instruction_pointer)),
        IS(from >> 32, 0, 3),
        LOAD(LOW(args[0])),
        IS(SIGCHLD, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP),
    };
    load(code, sizeof(code) / sizeof(code[0]));
}

/* The kernel needs the longer for a filter the longer it is. So this one looks
 * for the calls that only the stage before may make; the other filters still
 * stand, and check the rest. */
void cage_begin_run(const void *fork_door)
{
    struct sock_filter code[] = {
        LOAD(LOW(nr)),
        IS(SYS_clone, 1, 0),
        IS(SYS_seccomp, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    if (fork_door) {
        leave_fork((uintptr_t)fork_door);
    } else {
        load(code, sizeof(code) / sizeof(code[0]));
    }
}
