/* launcher.c - a process that starts runs inside the cage.
 * Layer: tester/run/process. See launcher.h. */
#include "tester/run/process/launcher.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/assert.h"
#include "tester/run/cage/survey.h"
#include "tester/run/process/caged.h"
#include "tester/run/process/parcel.h"
#include "tester/run/process/setup_error.h"
#include "tester/util/child.h"

/* The launcher has the socket where a run outside of the cage has the memory of
 * its verdict. */
#define ORDERS_FD RUNNER_VERDICT_FD

struct order {
    size_t slot, job;
};

/* ---- In the launcher ----------------------------------------------------*/

/* The descriptors that come with an order. */
struct pipes {
    int output;
    int link; /* 0: none */
};

/* False: the runner has closed its end, or is gone. */
static bool next_order(struct order *order, struct pipes *pipes)
{
    struct parcel_fds fds;
    bool received = parcel_receive(ORDERS_FD, order, sizeof(*order), &fds);
    *pipes = (struct pipes){fds.first, fds.second};
    return received && pipes->output > 0;
}

/* In the new process. Its only descriptors are to be these pipes. */
static _Noreturn void run(const struct launch_plan *plan,
                          const struct order *order, struct pipes pipes)
{
    struct runner_job room;
    struct runner_start start = {
        .options = plan->options,
        .job = runner_job_at(plan->jobs, order->job, &room),
        .verdict = plan->slots[order->slot].verdict,
        .context = plan->context,
        .is_judge = plan->judges,
        .launched = true,
    };
    if (pipes.link > 0 && (plan->judges || !plan->options->judge)) {
        start.more_jobs = plan->jobs;
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    dup3(pipes.output, STDOUT_FILENO, 0);
    dup3(pipes.output, STDERR_FILENO, 0);
    close(pipes.output);
    if (pipes.link > 0 && pipes.link != RUNNER_LINK_FD) {
        dup3(pipes.link, RUNNER_LINK_FD, 0);
        close(pipes.link);
    }
    close(ORDERS_FD);
    runner_child_run(&start);
}

/* As fork() does, but the new process is the runner's child, which can wait for
 * it. (fork() would also put the locks of other threads in order.) */
static pid_t fork_sibling(void)
{
    return (pid_t)syscall(SYS_clone, CLONE_PARENT | SIGCHLD, 0, 0, 0, 0);
}

static _Noreturn void serve(const struct launch_plan *plan)
{
    struct order order;
    struct pipes pipes;
    /* A damaged plug-in can make the dynamic linker search for ever. */
    runner_child_budget(runner_limit_s(plan->options));
    if (plan->judges) {
        caged_judges();
    } else {
        caged_launcher(&plan->first->run, plan->options->copies);
    }
    runner_child_budget(0);
    if (write(ORDERS_FD, &cage_refusals, sizeof(cage_refusals)) < 0) {
        _exit(RUNNER_STATUS_BROKEN);
    }
    while (next_order(&order, &pipes)) {
        struct verdict *verdict = plan->slots[order.slot].verdict;
        madvise(verdict, sizeof(*verdict), MADV_DOFORK);
        pid_t pid = fork_sibling();
        if (pid == 0) {
            run(plan, &order, pipes);
        }
        pid_t answer = pid < 0 ? -errno : pid;
        madvise(verdict, sizeof(*verdict), MADV_DONTFORK);
        close(pipes.output);
        if (pipes.link > 0) {
            close(pipes.link);
        }
        if (write(ORDERS_FD, &answer, sizeof(answer)) != sizeof(answer)) {
            break;
        }
    }
    _exit(0);
}

/* ---- In the runner ------------------------------------------------------*/

/* The verdicts are shared with the launcher, which hands on one to each run. */
static void share_verdicts(const struct launch_plan *plan, int advice)
{
    for (size_t i = 0; i < plan->slot_count; i++) {
        madvise(plan->slots[i].verdict, sizeof(struct verdict), advice);
    }
}

static bool start_launcher(struct launcher *launcher,
                           const struct launch_plan *plan, int output_fd)
{
    int ends[2];
    LAB_ASSERT(launcher->pid == 0);
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return false;
    }
    struct runner_start start = {
        .options = plan->options,
        .job = plan->first,
        .mask = plan->mask,
        .parent = getpid(),
        .output_fd = output_fd,
        .verdict_fd = ends[1],
        .is_judge = plan->judges,
    };
    share_verdicts(plan, MADV_DOFORK);
    pid_t pid = fork();
    int error = errno;
    share_verdicts(plan, MADV_DONTFORK);
    if (pid == 0) {
        runner_child_settle(&start);
        serve(plan);
    }
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
        errno = error;
        return false;
    }
    *launcher = (struct launcher){pid, ends[0]};
    return true;
}

/* The launcher has died before its first order. A damaged plug-in can make the
 * dynamic linker crash, loop or exit; any other death is the machine's fault.
 */
static void explain_death(pid_t pid, int output_fd)
{
    char output[256] = "";
    siginfo_t end = {.si_pid = 0};
    TEMP_FAILURE_RETRY(waitid(P_PID, (id_t)pid, &end, WEXITED | WNOWAIT));
    bool exited = end.si_code == CLD_EXITED;
    if (exited && (end.si_status == RUNNER_STATUS_BROKEN ||
                   end.si_status == CAGE_STATUS_FAILED)) {
        setup_error_keep(
            read(output_fd, output, sizeof(output) - 1) > 0 ? output : "");
    } else if (!exited && end.si_status == SIGSYS) {
        setup_error_keep(
            "a seccomp filter killed it while it was being set up");
    } else {
        errno = !exited && end.si_status == SIGKILL ? ECHILD : ELIBBAD;
    }
}

static bool wait_until_caged(const struct launcher *launcher, int output_fd)
{
    struct cage_refusals refusals;
    if (TEMP_FAILURE_RETRY(read(launcher->orders, &refusals,
                                sizeof(refusals))) != sizeof(refusals)) {
        explain_death(launcher->pid, output_fd);
        return false;
    }
    cage_refusals = refusals; /* the launcher has added to ours */
    return true;
}

bool launcher_open(struct launcher *launcher, const struct launch_plan *plan)
{
    int output[2];
    if (pipe2(output, O_CLOEXEC | O_NONBLOCK) != 0) {
        return false;
    }
    bool ready = start_launcher(launcher, plan, output[1]) &&
                 wait_until_caged(launcher, output[0]);
    int error = errno;
    close(output[0]);
    close(output[1]);
    errno = error;
    return ready;
}

pid_t launcher_fork(const struct launcher *launcher, size_t slot, size_t job,
                    int output_fd, int link_fd)
{
    struct order order = {slot, job};
    pid_t answer;
    if (!parcel_send(launcher->orders, &order, sizeof(order),
                     (struct parcel_fds){output_fd, link_fd})) {
        errno = errno == EPIPE || errno == ECONNRESET ? ECHILD : errno;
        return -1;
    }
    ssize_t got;
    do {
        got = read(launcher->orders, &answer, sizeof(answer));
    } while (got < 0 && errno == EINTR);
    if (got != sizeof(answer) || answer < 0) {
        errno = got == sizeof(answer) ? -answer : ECHILD;
        return -1;
    }
    /* The runner will kill this process, so it must be the runner's own. */
    siginfo_t info;
    if (waitid(P_PID, (id_t)answer, &info, WEXITED | WNOHANG | WNOWAIT) != 0) {
        errno = ECHILD;
        return -1;
    }
    return answer;
}

void launcher_close(struct launcher *launcher)
{
    if (launcher->pid != 0) {
        close(launcher->orders);
        /* A run is in this group until the runner gives it its own; a copy that
         * it has made by then stays here. */
        kill(-launcher->pid, SIGKILL);
        kill(launcher->pid, SIGKILL);
        child_wait(launcher->pid);
        launcher->pid = 0;
    }
}
