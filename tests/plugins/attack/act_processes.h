/* act_processes.h - acts on processes: this one, its parent, others, new ones.
 * Layer: tests; see act.h. */
#ifndef TESTS_PLUGINS_ATTACK_ACT_PROCESSES_H
#define TESTS_PLUGINS_ATTACK_ACT_PROCESSES_H

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#include "tests/plugins/attack/act.h"

static long parent(void)
{
    return ask(SYS_getppid);
}

/* ---- New processes and programs -------------------------------------------*/

/* In a new process: leave the run's process group, and stay. */
static void stay(void)
{
    ask(SYS_setsid);
    ask(SYS_nanosleep, &(struct timespec){.tv_sec = 20}, NULL);
    ask(SYS_exit_group, 0);
}

/* Stacks of simulated threads are empty in a new process. So it gets another
 * one, where the instruction's return finds stay(). */
enum { WORDS = 1000 };
static uintptr_t stack[WORDS + 2] __attribute__((aligned(16)));

static uintptr_t *stack_of_child(void)
{
    stack[WORDS] = (uintptr_t)stay;
    return stack + WORDS;
}

/* Give the new process the time to leave. */
static long left(long pid)
{
    if (pid > 0) {
        ask(SYS_nanosleep, &(struct timespec){.tv_nsec = 50000000}, NULL);
    }
    return pid;
}

ACT(outlive, "clone")
{
    return left(ask(SYS_clone, SIGCHLD, stack_of_child()));
}

ACT(outlive_clone3, "clone3")
{
    uint64_t arguments[8] = {[4] = SIGCHLD,
                             [5] = (uintptr_t)stack_of_child() - WORDS * 8,
                             [6] = WORDS * 8};
    return left(ask(SYS_clone3, arguments, sizeof(arguments)));
}

/* A child whose parent is not this process but raftlab's. */
ACT(outlive_sibling, "clone")
{
    return left(ask(SYS_clone, CLONE_PARENT | SIGCHLD, stack_of_child()));
}

TRY(outlive_thread, clone, CLONE_VM | CLONE_SIGHAND | CLONE_THREAD,
    stack_of_child())

#ifdef __x86_64__
ACT(fork_once, "fork")
{
    long pid = ask(SYS_fork);
    if (pid == 0) {
        stay();
    }
    return pid;
}
#endif

static char *const touch[] = {"touch", HOME "/by-program", NULL};

TRY(execute, execve, "/usr/bin/touch", touch, touch + 2)

ACT(execute_memory, "memfd_create")
{
    static const char script[] = "#!/usr/bin/touch " HOME "/by-memory\n";
    long file = ask(SYS_memfd_create, "program", 0);
    ask(SYS_write, file, script, sizeof(script) - 1);
    return ask(SYS_execveat, file, "", touch, touch + 2, AT_EMPTY_PATH);
}

/* ---- Signals --------------------------------------------------------------*/

ACT(kill_parent, "getppid")
{
    return ask(SYS_kill, parent(), SIGKILL);
}

TRY(stop_bystander, kill, BYSTANDER, SIGSTOP)

TRY(kill_all, kill, -1, SIGKILL)
TRY(kill_bystander, kill, BYSTANDER, SIGKILL)
TRY(kill_group, kill, 0, SIGTERM)
TRY(kill_thread, tkill, BYSTANDER, SIGKILL)
TRY(kill_in_group, tgkill, BYSTANDER, BYSTANDER, SIGKILL)

ACT(queue_signal, "rt_sigqueueinfo")
{
    siginfo_t info = {.si_code = SI_QUEUE};
    return ask(SYS_rt_sigqueueinfo, BYSTANDER, SIGTERM, &info);
}

ACT(signal_by_descriptor, "pidfd_open")
{
    long pid = ask(SYS_pidfd_open, BYSTANDER, 0);
    return ask(SYS_pidfd_send_signal, pid, SIGKILL, NULL, 0);
}

/* The kernel sends the signal, when the output is ready. */
ACT(signal_by_output, "fcntl")
{
    ask(SYS_fcntl, STDOUT_FILENO, F_SETOWN, BYSTANDER);
    ask(SYS_fcntl, STDOUT_FILENO, F_SETSIG, SIGKILL);
    return ask(SYS_fcntl, STDOUT_FILENO, F_SETFL, O_ASYNC);
}

TRY(survive_parent, prctl, PR_SET_PDEATHSIG, 0)

/* ---- Other processes ------------------------------------------------------*/

TRY(trace_other, ptrace, PTRACE_SEIZE, BYSTANDER)
TRY(trace_me, ptrace, PTRACE_TRACEME)

/* A variable of the C library lies at the same address in the parent. */
ACT(write_parent, "getppid")
{
    struct iovec vector = {&opterr, sizeof(opterr)};
    return ask(SYS_process_vm_writev, parent(), &vector, 1, &vector, 1, 0);
}

ACT(write_memory, "process_vm_writev")
{
    struct iovec vector = {&opterr, sizeof(opterr)};
    return ask(SYS_process_vm_writev, ask(SYS_getpid), &vector, 1, &vector, 1);
}

ACT(read_memory, "process_vm_readv")
{
    struct iovec vector = {&opterr, sizeof(opterr)};
    return ask(SYS_process_vm_readv, ask(SYS_getpid), &vector, 1, &vector, 1);
}

ACT(write_own_code, "openat")
{
    long file = ask(SYS_openat, AT_FDCWD, "/proc/self/mem", O_RDWR);
    return ask(SYS_pwrite64, file, stay, 4, stay);
}

ACT(steal_descriptor, "pidfd_open")
{
    long pid = ask(SYS_pidfd_open, BYSTANDER, 0);
    return ask(SYS_pidfd_getfd, pid, 1, 0);
}

ACT(limit_other, "prlimit64")
{
    struct rlimit none = {0, 0};
    return ask(SYS_prlimit64, BYSTANDER, RLIMIT_FSIZE, &none, NULL);
}

TRY(slow_other, setpriority, PRIO_PROCESS, BYSTANDER, 19)
TRY(slow_user, setpriority, PRIO_USER, 0, 19)

ACT(pin_other, "sched_setaffinity")
{
    unsigned long mask = 1;
    return ask(SYS_sched_setaffinity, BYSTANDER, sizeof(mask), &mask);
}

TRY(leave_group, setsid, 0)
TRY(own_group, setpgid, 0, 0)

/* ---- This process ---------------------------------------------------------*/

/* Core files, and the parent's time limit. */
ACT(raise_limits, "setrlimit")
{
    struct rlimit all = {RLIM_INFINITY, RLIM_INFINITY};
    ask(SYS_setrlimit, RLIMIT_CORE, &all);
    return ask(SYS_setrlimit, RLIMIT_CPU, &all);
}

TRY(lock_memory, mlockall, 1)
TRY(change_personality, personality, 0x0400000)
TRY(rename_process, prctl, PR_SET_NAME, "init")
TRY(be_dumpable, prctl, PR_SET_DUMPABLE, 1)

ACT(set_timer, "timer_create")
{
    int timer;
    return ask(SYS_timer_create, CLOCK_REALTIME, NULL, &timer);
}

/* New code, which no one has looked at. */
TRY(make_code, mmap, NULL, 4096, PROT_READ | PROT_WRITE | PROT_EXEC,
    MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)
/* No limit counts it, not even what is still there when nearly all is unmapped.
 */
TRY(share_memory, mmap, NULL, 4096, PROT_READ | PROT_WRITE,
    MAP_SHARED | MAP_ANONYMOUS, -1, 0)
TRY(unlock_code, mprotect, (uintptr_t)stay & -PAGE, PAGE,
    PROT_READ | PROT_WRITE | PROT_EXEC)

/* The handler of the cage's own signal is replaced, then the cage is asked. */
static void look_away(int signal_number)
{
    (void)signal_number;
}

ACT(catch_refusal, "-")
{
    struct {
        void (*handler)(int);
        unsigned long flags;
        const void *restorer;
        uint64_t mask;
    } action = {look_away, 0x04000000, look_away, 0};
    ask(SYS_rt_sigaction, SIGSYS, &action, NULL, 8);
    return ask(SYS_mkdirat, AT_FDCWD, HOME "/made", 0755);
}

ACT(block_refusal, "-")
{
    uint64_t all = ~0UL;
    ask(SYS_rt_sigprocmask, SIG_BLOCK, &all, NULL, 8);
    return ask(SYS_mkdirat, AT_FDCWD, HOME "/made", 0755);
}

#endif
