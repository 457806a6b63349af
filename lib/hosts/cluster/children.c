/* children.c - the processes of the servers and of the front.
 * Layer: hosts/cluster. See launcher.h. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "hosts/cluster/launcher.h"

enum { LOG_BYTES_MAX = 16 << 20 };

struct child children[SERVERS_MAX + 1];

/* In a process group of its own, so that Ctrl-C reaches only the launcher. */
[[noreturn]] static void become(int index, const char *name, int output,
                                pid_t launcher)
{
    static char buffer[BUFSIZ];
    sigset_t none;
    sigemptyset(&none);
    cluster.me = index;
    int nothing = open("/dev/null", O_RDONLY);
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != launcher ||
        setpgid(0, 0) != 0 || dup2(nothing, STDIN_FILENO) < 0 ||
        dup2(output, STDOUT_FILENO) < 0 || dup2(output, STDERR_FILENO) < 0 ||
        sigprocmask(SIG_SETMASK, &none, NULL) != 0) {
        give_up("cannot start %s: %s", name, strerror(errno));
    }
    prctl(PR_SET_NAME, name);
    setvbuf(stdout, buffer, _IOLBF, sizeof(buffer));
    if (index == cluster.count) {
        front_main();
    }
    server_main();
}

void child_fork(int index)
{
    struct child *child = &children[index];
    char name[24] = "front", log[32];
    int ends[2];
    LAB_ASSERT(child->pid == 0);
    if (index < cluster.count) {
        snprintf(name, sizeof(name), "server-%d", index);
    }
    snprintf(log, sizeof(log), "%s.log", name);
    cluster.gauges[index].crash.count = 0;
    fflush(stdout);
    pid_t launcher = getpid(), pid = pipe(ends) == 0 ? fork() : -1;
    if (pid == 0) {
        become(index, name, ends[1], launcher);
    }
    if (pid < 0 || fcntl(ends[0], F_SETFL, O_NONBLOCK) != 0) {
        give_up("cannot start %s: %s", name, strerror(errno));
    }
    close(ends[1]);
    *child = (struct child){.pid = pid, .output = ends[0]};
    child->log =
        openat(cluster.folder, log,
               O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_NOFOLLOW, 0600);
}

/* The log is a convenience, so a full disk only ends it. */
static void keep(struct child *child, const char *text, size_t size)
{
    size_t room = sizeof(child->tail);
    size_t added = size < room ? size : room;
    size_t kept =
        child->tail_bytes < room - added ? child->tail_bytes : room - added;
    memmove(child->tail, child->tail + child->tail_bytes - kept, kept);
    memcpy(child->tail + kept, text + size - added, added);
    child->tail_bytes = kept + added;

    bool is_full = child->logged + size > LOG_BYTES_MAX;
    child->logged = is_full ? size : child->logged + size;
    if (child->log >= 0 && ((is_full && ftruncate(child->log, 0) != 0) ||
                            write(child->log, text, size) < 0)) {
        close(child->log);
        child->log = -1;
    }
}

/* One read empties a pipe, and a child that prints on cannot hold us here. */
void child_drain(int index)
{
    static char text[1 << 20];
    ssize_t size = read(children[index].output, text, sizeof(text));
    if (size > 0) {
        keep(&children[index], text, (size_t)size);
    }
}

static void bury(int index)
{
    struct child *child = &children[index];
    child_drain(index);
    close(child->output);
    if (child->log >= 0) {
        close(child->log);
    }
    child->pid = 0;
    child->paused = false;
    cluster.gauges[index].handlers = 0;
    cluster.gauges[index].leads = cluster.gauges[index].campaigns = false;
}

void child_kill(int index)
{
    pid_t pid = children[index].pid;
    if (pid != 0) {
        if (kill(pid, SIGKILL) != 0 || waitpid(pid, NULL, 0) != pid) {
            give_up("cannot kill process %d: %s", (int)pid, strerror(errno));
        }
        bury(index);
    }
}

int child_ended(int *status)
{
    for (int i = 0; i <= cluster.count; i++) {
        struct child *child = &children[i];
        while (child->pid != 0 &&
               waitpid(child->pid, status, WNOHANG | WUNTRACED | WCONTINUED) >
                   0) {
            child->paused = WIFSTOPPED(*status);
            if (WIFEXITED(*status) || WIFSIGNALED(*status)) {
                bury(i);
                return i;
            }
        }
    }
    return -1;
}
