/* interrupt.c - Ctrl-C, and limits on time.
 * Layer: tester/run/setup. See interrupt.h. */
#include "tester/run/setup/interrupt.h"

#include <math.h>
#include <stddef.h>
#include <sys/time.h>
#include <unistd.h>

#include "tester/run/process/runner.h"
#include "tester/util/child.h"
#include "tester/util/new_file.h"
#include "tester/util/processes.h"
#include "tester/util/wall_clock.h"

static volatile sig_atomic_t interrupted;

static void end(int signal_number)
{
    runner_abandon();
    new_file_abandon();
    signal(signal_number, SIG_DFL);
    raise(signal_number); /* delivered when this handler returns */
}

/* The second signal ends the program even if it hangs. */
static void note(int signal_number)
{
    if (interrupted) {
        end(signal_number);
    }
    interrupted = signal_number;
}

const volatile sig_atomic_t *interrupt_watch(void)
{
    struct sigaction action = {.sa_handler = note};
    struct sigaction last = {.sa_handler = end};
    sigaction(SIGQUIT, &last, NULL);
    sigaction(SIGABRT, &last, NULL);
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
    struct sigaction hangup;
    if (sigaction(SIGHUP, NULL, &hangup) == 0 &&
        hangup.sa_handler != SIG_IGN) { /* else nohup: keep running */
        sigaction(SIGHUP, &action, NULL);
    }
    return &interrupted;
}

/* ---- Limits on time ------------------------------------------------------*/

static struct {
    pid_t root;           /* 0: the clock shows real time */
    double wall_s, cpu_s; /* when the counting began */
    pid_t timer;          /* the process that watches the limit, if positive */
} counted;

double interrupt_clock_s(void)
{
    return counted.root == 0
               ? wall_s()
               : fmin(wall_s() - counted.wall_s,
                      process_tree(counted.root).cpu_s - counted.cpu_s);
}

void interrupt_count_cpu(void)
{
    counted.root = getpid();
    counted.wall_s = wall_s();
    counted.cpu_s = process_tree(counted.root).cpu_s;
}

/* No timer of the kernel counts the CPU time of children, and a signal handler
 * could not add it up. So a process does. */
static bool start_cpu_timer(double seconds)
{
    enum { LOOK_US = 250000 };
    double end_s = interrupt_clock_s() + seconds;
    counted.timer = child_start(SIGKILL);
    if (counted.timer != 0) {
        return counted.timer > 0;
    }

    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, NULL); /* Ctrl-C is for the parent */
    do {
        usleep(LOOK_US);
    } while (interrupt_clock_s() < end_s);
    kill(counted.root, SIGALRM);
    _exit(0);
}

static void note_alarm(int signal_number)
{
    interrupted = interrupted ? interrupted : signal_number;
}

void interrupt_after(double seconds)
{
    long microseconds = seconds > 1e-3 ? (long)(seconds * 1e6) : 1000;
    struct sigaction action = {.sa_handler = note_alarm,
                               .sa_flags = SA_RESTART};
    struct itimerval timer = {
        .it_value = {microseconds / 1000000, microseconds % 1000000}};
    bool is_set =
        sigaction(SIGALRM, &action, NULL) == 0 &&
        (counted.root != 0 ? start_cpu_timer(seconds)
                           : setitimer(ITIMER_REAL, &timer, NULL) == 0);

    /* Storing the old value again could undo a signal that has just come. */
    if (!is_set) {
        interrupted = SIGALRM;
    }
}

void interrupt_cancel_timer(void)
{
    setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {0, 0}}, NULL);
    if (counted.timer > 0) {
        kill(counted.timer, SIGKILL);
        child_wait(counted.timer);
        counted.timer = 0;
    }
    if (interrupted == SIGALRM) {
        interrupted = 0;
    }
}
