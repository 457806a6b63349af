/* shared_folder.c - runs a command as if a folder were shared by Docker
 * Desktop. Layer: tests. Usage: shared_folder FOLDER COMMAND...
 *
 * On 9p, which shares a Windows folder, the kernel accepts a Landlock rule for
 * a file or folder, but the rule grants nothing. This program imitates that: it
 * intercepts landlock_add_rule() (man 2 seccomp_unotify), and reports success
 * without adding a rule for anything in FOLDER. tools/platforms/9p.sh runs the
 * same tests on the real file system. */
#include <errno.h>
#include <limits.h>
#include <linux/landlock.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <seccomp.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

enum { FAILED = 99 };

static void must(bool ok, const char *what)
{
    if (!ok) {
        fprintf(stderr, "shared_folder: %s: %s\n", what, strerror(errno));
        exit(FAILED);
    }
}

/* Find the path that a call's rule is for. False: errno says why not. */
static bool path_of_rule(const struct seccomp_notif *call, char path[PATH_MAX])
{
    struct landlock_path_beneath_attr rule;
    struct iovec ours = {&rule, sizeof(rule)};
    struct iovec theirs = {(void *)(uintptr_t)call->data.args[2], sizeof(rule)};
    if (process_vm_readv((pid_t)call->pid, &ours, 1, &theirs, 1, 0) < 0) {
        return false;
    }

    char link[64];
    snprintf(link, sizeof(link), "/proc/%u/fd/%d", call->pid, rule.parent_fd);
    ssize_t length = readlink(link, path, PATH_MAX - 1);
    if (length < 0) {
        return false;
    }
    path[length] = '\0';
    return true;
}

static bool is_within(const char *path, const char *folder)
{
    size_t length = strlen(folder);
    return strncmp(path, folder, length) == 0 &&
           (path[length] == '/' || path[length] == '\0');
}

/* ENOENT says that the caller has been killed meanwhile. */
static void answer(int listener, const char *folder)
{
    struct seccomp_notif call = {0};
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) {
        must(errno == ENOENT, "receiving a call");
        return;
    }

    /* A rule that cannot be examined fails, or a test could pass by it. */
    struct seccomp_notif_resp reply = {.id = call.id};
    char path[PATH_MAX];
    if (!path_of_rule(&call, path)) {
        reply.error = -errno;
    } else if (!is_within(path, folder)) {
        reply.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
    }

    must(ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &reply) == 0 ||
             errno == ENOENT,
         "answering a call");
}

/* Returns the descriptor at which the calls of all descendants arrive. */
static int intercept_rules(void)
{
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
    must(filter != NULL, "making a filter");

    errno = -seccomp_rule_add(filter, SCMP_ACT_NOTIFY,
                              SCMP_SYS(landlock_add_rule), 0);
    must(errno == 0, "adding to the filter");
    errno = -seccomp_load(filter);
    must(errno == 0, "loading the filter");

    int listener = seccomp_notify_fd(filter);
    must(listener >= 0, "listening to the filter");
    return listener;
}

static void answer_until_end(int listener, const char *folder, pid_t command)
{
    int end = (int)syscall(SYS_pidfd_open, command, 0);
    must(end >= 0, "watching the command");

    struct pollfd events[] = {{end, POLLIN, 0}, {listener, POLLIN, 0}};
    while (events[0].revents == 0) {
        must(poll(events, 2, -1) > 0, "waiting");
        if (events[1].revents & POLLIN) {
            answer(listener, folder);
        }
    }
}

int main(int argc, char **argv)
{
    if (argc < 3) {
        fputs("usage: shared_folder FOLDER COMMAND...\n", stderr);
        return FAILED;
    }
    char folder[PATH_MAX];
    must(realpath(argv[1], folder) != NULL, argv[1]);

    int listener = intercept_rules();
    pid_t command = fork();
    must(command >= 0, "starting the command");
    if (command == 0) {
        execvp(argv[2], &argv[2]);
        must(false, argv[2]);
    }

    int status;
    answer_until_end(listener, folder, command);
    must(waitpid(command, &status, 0) == command, "waiting");
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}
