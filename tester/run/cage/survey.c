/* survey.c - which parts of a cage are available on this machine.
 * Layer: tester/run/cage. See survey.h. */
#include "tester/run/cage/survey.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tester/run/cage/cage.h"
#include "tester/run/cage/kernel.h"
#include "tester/run/cage/mount_api.h"

/* ---- In the child -------------------------------------------------------*/

/* Say which step failed, with its errno. */
static bool failed(struct cage_part *part, const char *step)
{
    snprintf(part->why, sizeof(part->why), "%s: %s", step, strerror(errno));
    return false;
}

/* Load a filter that refuses one harmless call, and see that call refused. */
static bool try_seccomp(struct cage_part *part)
{
    if (CAGE_SANITIZED) {
        snprintf(
            part->why, sizeof(part->why),
            "this raftlab is built with a sanitizer: its runs have no cage");
        return false;
    }
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, __NR_getpgid, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EXDEV),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog program = {sizeof(code) / sizeof(code[0]), code};
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) {
        return failed(part, "no_new_privs");
    }
    if (!kernel_load_filter(&program)) {
        return failed(part, "loading a filter");
    }
    if (syscall(SYS_getpgid, 0) != -1 || errno != EXDEV) {
        snprintf(part->why, sizeof(part->why),
                 "a filter can be loaded, but has no effect");
        return false;
    }
    return true;
}

/* Give up all files, and see the root folder refused. */
static bool try_landlock(struct cage_part *part)
{
    int version = kernel_landlock_version();
    if (version < 1) {
        return failed(part, "asking for its version");
    }
    int fd = kernel_deny_files();
    if (fd < 0) {
        return failed(part, "making a set of rules");
    }
    if (!kernel_enforce(fd)) {
        return failed(part, "giving up rights");
    }
    if (open("/", O_RDONLY | O_DIRECTORY | O_CLOEXEC) >= 0) {
        snprintf(part->why, sizeof(part->why),
                 "rights can be given up, but that has no effect");
        return false;
    }
    part->version = version;
    return true;
}

/* Some systems let everybody make a user namespace, but give no rights in it:
 * the map shows that. */
static bool try_user(struct cage_part *part)
{
    char map[64];
    unsigned user = geteuid();
    snprintf(map, sizeof(map), "%u %u 1\n", user, user);
    if (unshare(CLONE_NEWUSER) != 0) {
        return failed(part, "making a user namespace");
    }
    if (!kernel_write_file("/proc/self/uid_map", map)) {
        return failed(part, "mapping this user in a user namespace");
    }
    return true;
}

/* With a user namespace, for which nobody needs rights, or without. */
static bool enter(int namespace, const char *what, struct cage_part *part)
{
    unshare(CLONE_NEWUSER); /* in two steps, as the launcher does */
    if (unshare(namespace) != 0) {
        return failed(part, what);
    }
    return true;
}

static bool try_pid(struct cage_part *part)
{
    int status = 0;
    if (!enter(CLONE_NEWPID, "making a pid namespace", part)) {
        return false;
    }
    pid_t first = fork();
    if (first == 0) {
        _exit(syscall(SYS_getpid) == 1 ? 0 : 1);
    }
    if (first < 0 || waitpid(first, &status, 0) != first) {
        return failed(part, "starting a process in a pid namespace");
    }
    if (status != 0) {
        snprintf(part->why, sizeof(part->why),
                 "the first process of a pid namespace is not number 1");
    }
    return status == 0;
}

static bool try_net(struct cage_part *part)
{
    return enter(CLONE_NEWNET, "making a net namespace", part);
}

static bool try_ipc(struct cage_part *part)
{
    return enter(CLONE_NEWIPC, "making an ipc namespace", part);
}

/* First make the mounts private: what is mounted must not reach the machine. */
static bool try_mount(struct cage_part *part)
{
    struct mount_attr constant = {.attr_set = MOUNT_ATTR_RDONLY};
    if (!enter(CLONE_NEWNS, "making a mount namespace", part)) {
        return false;
    }
    if (mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0) {
        return failed(part, "making mounts private in a mount namespace");
    }
    if (syscall(SYS_mount_setattr, AT_FDCWD, "/", AT_RECURSIVE, &constant,
                sizeof(constant)) != 0) {
        return failed(part, "making mounts read-only (Linux 5.12)");
    }
    if (mount("raftlab", "/", "tmpfs", 0, "size=4k") != 0) {
        return failed(part, "mounting in a mount namespace");
    }
    return true;
}

/* Run it with an empty environment; the first line of its complaint is why. */
static bool try_bubblewrap(struct cage_part *part)
{
    int ends[2];
    int status = 0;
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return failed(part, "making a pipe");
    }
    pid_t pid = fork();
    if (pid == 0) {
        char *nothing[] = {NULL};
        dup2(ends[1], STDERR_FILENO);
        execle(CAGE_BWRAP, "bwrap", "--unshare-all", "--die-with-parent",
               "--ro-bind", "/", "/", "--proc", "/proc", "--dev", "/dev", "--",
               "/bin/true", (char *)NULL, nothing);
        _exit(errno == ENOENT ? 127 : 126);
    }
    close(ends[1]);
    size_t used = 0;
    ssize_t n = 1;
    while (n > 0 && used < sizeof(part->why) - 1) { /* it writes in pieces */
        n = read(ends[0], part->why + used, sizeof(part->why) - 1 - used);
        used += n > 0 ? (size_t)n : 0;
    }
    part->why[strcspn(part->why, "\n")] = '\0';
    if (pid < 0 || waitpid(pid, &status, 0) != pid) {
        return failed(part, "starting a process");
    }
    if (status != 0 && part->why[0] == '\0') {
        snprintf(part->why, sizeof(part->why), "%s",
                 WIFEXITED(status) && WEXITSTATUS(status) == 127
                     ? CAGE_BWRAP " is not installed"
                     : CAGE_BWRAP " cannot be run");
    }
    return status == 0;
}

/* ---- Asking -------------------------------------------------------------*/

static struct cage_part parts[CAGE_PARTS] = {
    [CAGE_SECCOMP] = {.name = "seccomp"},
    [CAGE_LANDLOCK] = {.name = "landlock"},
    [CAGE_USER_NS] = {.name = "user-namespace"},
    [CAGE_PID_NS] = {.name = "pid-namespace"},
    [CAGE_NET_NS] = {.name = "net-namespace"},
    [CAGE_IPC_NS] = {.name = "ipc-namespace"},
    [CAGE_MOUNT_NS] = {.name = "mount-namespace"},
    [CAGE_BUBBLEWRAP] = {.name = "bubblewrap"},
};

static bool (*const trials[CAGE_PARTS])(struct cage_part *part) = {
    [CAGE_SECCOMP] = try_seccomp, [CAGE_LANDLOCK] = try_landlock,
    [CAGE_USER_NS] = try_user,    [CAGE_PID_NS] = try_pid,
    [CAGE_NET_NS] = try_net,      [CAGE_IPC_NS] = try_ipc,
    [CAGE_MOUNT_NS] = try_mount,  [CAGE_BUBBLEWRAP] = try_bubblewrap,
};

static _Noreturn void child(enum cage_part_id id, int answers)
{
    struct cage_part part = parts[id];
    part.stands = trials[id](&part);
    if (part.stands) {
        part.why[0] = '\0';
    }
    _exit(write(answers, &part, sizeof(part)) == sizeof(part) ? 0 : 1);
}

/* The child's answer fits a pipe, and comes whole or not at all: a system that
 * forbids a call by killing the caller leaves none. */
static void ask(enum cage_part_id id)
{
    struct cage_part *part = &parts[id];
    struct cage_part answer;
    int ends[2];
    int status = 0;
    if (pipe2(ends, O_CLOEXEC) != 0) {
        failed(part, "making a pipe");
        return;
    }
    pid_t pid = fork();
    if (pid == 0) {
        child(id, ends[1]);
    }
    int error = errno;
    close(ends[1]);
    if (TEMP_FAILURE_RETRY(read(ends[0], &answer, sizeof(answer))) ==
        sizeof(answer)) {
        *part = answer;
    } else if (pid < 0) {
        errno = error;
        failed(part, "starting a process");
    } else {
        snprintf(part->why, sizeof(part->why),
                 "the process that tried it was killed");
    }
    close(ends[0]);
    while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
}

/* The sibling becomes a child of this process. It is in the process group of
 * the child that forked it, by which both are collected. */
bool cage_can_launch(void)
{
    static bool asked, refused;
    if (asked || cage_is_promised(CAGE_PID_NS)) {
        return !refused;
    }
    pid_t pid = fork();
    if (pid == 0) {
        setpgid(0, 0);
        pid_t sibling =
            (pid_t)syscall(SYS_clone, CLONE_PARENT | SIGCHLD, 0, 0, 0, 0);
        if (sibling <= 0) {
            _exit(sibling < 0 && errno != EAGAIN && errno != ENOMEM);
        }
        _exit(waitpid(sibling, NULL, 0) == sibling); /* the flag was ignored */
    }
    int status = 0;
    if (pid > 0) {
        TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
        TEMP_FAILURE_RETRY(waitpid(-pid, NULL, 0));
    }
    asked = pid > 0;
    refused = status != 0;
    return !refused;
}

struct cage_refusals cage_refusals;

/* A set of bits. It can only add demands, so it may come from anywhere. */
bool cage_promise(void)
{
    char text[16];
    unsigned standing = 0;
    for (int id = 0; id < CAGE_PARTS; id++) {
        standing |= (unsigned)parts[id].stands << id;
    }
    snprintf(text, sizeof(text), "%u", standing);
    return setenv(CAGE_PROMISE, text, 1) == 0;
}

bool cage_is_promised(enum cage_part_id id)
{
    static unsigned long promised; /* outlasts the environment in a child */
    const char *text = getenv(CAGE_PROMISE);
    promised |= text ? strtoul(text, NULL, 10) : 0;
    return promised >> id & 1;
}

bool cage_has(enum cage_part_id id)
{
    static bool asked[CAGE_PARTS];
    struct cage_part *part = &parts[id];
    bool is_namespace = id >= CAGE_USER_NS && id <= CAGE_MOUNT_NS;
    if (!asked[id]) {
        asked[id] = true;
        part->stands = cage_is_promised(id);
        if (!part->stands) {
            ask(id);
        }
    }
    if (part->stands && cage_refusals.error[id] != 0) {
        errno = cage_refusals.error[id];
        part->stands = failed(part, "entering it for a run");
    } else if (part->stands && is_namespace && !cage_can_launch()) {
        errno = ENOSYS;
        part->stands = failed(part, "clone(CLONE_PARENT)");
    }
    return parts[id].stands;
}

const struct cage_part *cage_survey(size_t *count)
{
    for (int id = 0; id < CAGE_PARTS; id++) {
        cage_has((enum cage_part_id)id);
    }
    *count = CAGE_PARTS;
    return parts;
}
