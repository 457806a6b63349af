/* cage.c - a process gives up, for good, what code under test must not do.
 * Layer: tester/cage. See cage.h. */
#include "tester/cage/cage.h"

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
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <unistd.h>

#include "base/assert.h"
#include "tester/cage/own_root.h"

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
#include "tester/cage/calls.def"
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
    int error = seccomp_export_bpf(filter, fd);
    ssize_t bytes = pread(fd, program->code, sizeof(program->code), 0);
    LAB_ASSERT(error == 0 && bytes > 0);
    LAB_ASSERT((size_t)bytes < sizeof(program->code));
    program->count = (unsigned short)((size_t)bytes / sizeof(program->code[0]));
    close(fd);
    seccomp_release(filter);
}

/* Without the flag, kernels before 5.16 slow down all code behind a filter.
 * Where there are no filters, this fails: see survey.h. */
static void load(struct sock_filter *code, unsigned short count)
{
    struct sock_fprog all = {count, code};
    syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
            SECCOMP_FILTER_FLAG_SPEC_ALLOW, &all);
}

/* ---- Files and namespaces -----------------------------------------------*/

static long landlock_version(void)
{
    return syscall(SYS_landlock_create_ruleset, NULL, 0,
                   LANDLOCK_CREATE_RULESET_VERSION);
}

/* Handle all rights that this version of Landlock knows, and grant none;
 * but_own: none but to read what /proc has of this process. Files without a
 * path, such as images in memory, are not its business. */
static void refuse_files(bool but_own)
{
    static const uint64_t rights[] = {0,      0x1fff, 0x3fff,
                                      0x7fff, 0x7fff, 0xffff};
    enum { NEWEST = sizeof(rights) / sizeof(rights[0]) - 1 };
    long version = landlock_version();
    if (version < 1) {
        return;
    }
    struct landlock_ruleset_attr rules = {
        .handled_access_fs = rights[version < NEWEST ? version : NEWEST],
    };
    long fd = syscall(SYS_landlock_create_ruleset, &rules, sizeof(rules), 0);
    if (fd >= 0 && but_own) {
        struct landlock_path_beneath_attr own = {
            .allowed_access =
                LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR,
            .parent_fd = open("/proc/self", O_PATH | O_CLOEXEC),
        };
        syscall(SYS_landlock_add_rule, fd, LANDLOCK_RULE_PATH_BENEATH, &own, 0);
        close(own.parent_fd);
    }
    if (fd >= 0) {
        syscall(SYS_landlock_restrict_self, fd, 0);
        close((int)fd);
    }
}

/* The first process of a pid namespace: when it ends, the system kills all
 * others in it. It ends with its parent, also with one that ends before
 * prctl(): then nobody can read what is written. */
static _Noreturn void be_first(int told)
{
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (write(told, "", 1) != 1) {
        _exit(0);
    }
    close_range(0, ~0U, 0);
    while (true) {
        pause();
    }
}

static void start_first(void)
{
    int ends[2];
    char told;
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return;
    }
    if (fork() == 0) {
        close(ends[0]);
        be_first(ends[1]);
    }
    close(ends[1]);
    ssize_t got = read(ends[0], &told, 1);
    (void)got; /* without a first process, the runner reports a failed fork */
    close(ends[0]);
}

/* Landlock has no right for modes, owners and times. */
static void make_files_constant(void)
{
    struct mount_attr constant = {.attr_set = MOUNT_ATTR_RDONLY};
    mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL);
    /* glibc has a function for it since 2.36; handouts run with 2.34. */
    syscall(SYS_mount_setattr, AT_FDCWD, "/", AT_RECURSIVE, &constant,
            sizeof(constant));
}

/* Rights in a user namespace of its own are enough to make the others. */
static void enter_namespaces(void)
{
    unshare(CLONE_NEWUSER);
    unshare(CLONE_NEWNET);
    unshare(CLONE_NEWIPC);
    if (unshare(CLONE_NEWNS) == 0) {
        make_files_constant();
    }
    if (unshare(CLONE_NEWPID) == 0) {
        start_first();
    }
}

/* Root without its rights: for the limits, if there is no user namespace. */
static void drop_capabilities(void)
{
    struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
    struct __user_cap_data_struct none[2] = {{0, 0, 0}, {0, 0, 0}};
    syscall(SYS_capset, &header, none);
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
        setrlimit(RLIMIT_NPROC, &limit);
    }
}

/* ---- The steps ----------------------------------------------------------*/

static struct program door; /* compiled when files can still be made */

void cage_enter(enum cage_form form)
{
    struct program first;
    bool threads = form == CAGE_OF_THREADS;
    bool launches = form == CAGE_OF_LAUNCHER || form == CAGE_OF_JUDGES;
    compile(MAPS, form, &first);
    compile(launches ? STARTS : RUNS, form, &door);
    if (launches) {
        leave_root();
        enter_namespaces();
        limit_tasks(PROCESSES_MAX);
    } else if (threads) {
        leave_root();
        limit_tasks(THREADS_MAX);
    }
    if (threads && landlock_version() < 1) {
        own_root_enter();
    }
    /* This gives the process's files in /proc to root, and a real run reads
     * them to find a deadlock (sim/real/stuck.c). */
    if (form != CAGE_OF_DEBUGGED && !threads) {
        prctl(PR_SET_DUMPABLE, 0);
    }
    drop_capabilities();
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    refuse_files(threads);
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
