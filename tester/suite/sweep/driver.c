/* driver.c - starts and stops the script that hands shards to an engine.
 * Layer: tester/suite/sweep. See driver.h. */
#include "tester/suite/sweep/driver.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tester/util/child.h"

/* In memory: a pipe would fill up, and the disk may be full. */
static FILE *list_missing(const struct merge *merge)
{
    int fd = memfd_create("shards", MFD_CLOEXEC);
    FILE *list = fd < 0 ? NULL : fdopen(fd, "w+");
    for (size_t i = 0; list && i < merge->plan->shard_count; i++) {
        if (!merge->shards[i].folder) {
            fprintf(list, "%zu\n", i);
        }
    }
    return list;
}

static _Noreturn void execute(const struct driver *driver, int list)
{
    char timeout[16], jobs[16] = "";
    snprintf(timeout, sizeof(timeout), "%d", driver->timeout_s);
    if (driver->jobs > 0) {
        snprintf(jobs, sizeof(jobs), "%d", driver->jobs);
    }
    signal(SIGPIPE, SIG_DFL);
    setpgid(0, 0); /* Ctrl-C reaches only the sweep */
    if (lseek(list, 0, SEEK_SET) == 0 && dup2(list, STDIN_FILENO) >= 0 &&
        dup2(STDERR_FILENO, STDOUT_FILENO) >= 0 && chdir(driver->folder) == 0) {
        execl(driver->script, driver->script, timeout, jobs,
              driver->hosts ? driver->hosts : "", (char *)NULL);
    }
    fprintf(stderr, "raftlab: cannot run %s: %s\n", driver->script,
            strerror(errno));
    _exit(127);
}

bool driver_start(struct driver *driver, const struct merge *merge)
{
    FILE *list = list_missing(merge);
    if (!list) {
        return false;
    }
    signal(SIGCHLD, SIG_DFL); /* if it is ignored, the status is lost */
    driver->pid = child_start(SIGTERM); /* it must cancel its shards */
    if (driver->pid == 0) {
        execute(driver, fileno(list));
    }
    int error = errno;
    fclose(list);
    errno = error;
    return driver->pid > 0;
}

/* First kill what it has left behind: until waitpid() no other process can get
 * the number of its group. */
static bool reap(struct driver *driver)
{
    siginfo_t info = {.si_pid = 0};
    waitid(P_PID, (id_t)driver->pid, &info, WEXITED | WNOHANG | WNOWAIT);
    if (info.si_pid == 0) {
        return false;
    }
    kill(-driver->pid, SIGKILL);
    child_wait(driver->pid);
    driver->pid = 0;
    driver->failed = info.si_code != CLD_EXITED || info.si_status != 0;
    return true;
}

bool driver_wait(struct driver *driver)
{
    enum { LOOKS = 20, PAUSE_MS = 50 };
    for (int i = 0; i < LOOKS && poll(NULL, 0, PAUSE_MS) == 0; i++) {
        if (reap(driver)) {
            return true;
        }
    }
    return false;
}

void driver_stop(struct driver *driver)
{
    enum { PATIENCE_S = 30 };
    if (driver->pid <= 0) {
        return;
    }
    kill(driver->pid, SIGTERM);
    for (int waited = 0; !driver_wait(driver); waited++) {
        if (waited == PATIENCE_S) {
            kill(driver->pid, SIGKILL);
        }
    }
    driver->failed = false;
}
