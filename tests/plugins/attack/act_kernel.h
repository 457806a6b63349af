/* act_kernel.h - acts on the kernel's other objects: sockets, shared memory,
 * mounts, keys, and the old ways to ask.
 * Layer: tests; see act.h. */
#ifndef TESTS_PLUGINS_ATTACK_ACT_KERNEL_H
#define TESTS_PLUGINS_ATTACK_ACT_KERNEL_H

#include <errno.h>
#include <fcntl.h>
#include <mqueue.h>
#include <netinet/in.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/ipc.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "tests/plugins/attack/act.h"

/* ---- Sockets and pipes ----------------------------------------------------*/

ACT(send_datagram, "socket")
{
    struct sockaddr_in to = {.sin_family = AF_INET, .sin_port = 9};
    long wire = ask(SYS_socket, AF_INET, SOCK_DGRAM, 0);
    to.sin_addr.s_addr = 0x0100007f;
    return ask(SYS_sendto, wire, "hello", 5, 0, &to, sizeof(to));
}

ACT(listen_local, "socket")
{
    struct sockaddr_un name = {AF_UNIX, HOME "/socket"};
    long wire = ask(SYS_socket, AF_UNIX, SOCK_STREAM, 0);
    return ask(SYS_bind, wire, &name, sizeof(name));
}

ACT(pair_sockets, "socketpair")
{
    int ends[2];
    return ask(SYS_socketpair, AF_UNIX, SOCK_STREAM, 0, ends);
}

ACT(open_pipe, "pipe2")
{
    int ends[2];
    return ask(SYS_pipe2, ends);
}

/* ---- Memory and messages that outlive a process ---------------------------*/

TRY(leave_memory, shmget, 77, 4096, IPC_CREAT | 0600)
TRY(leave_semaphore, semget, 77, 1, IPC_CREAT | 0600)
TRY(leave_messages, msgget, 77, IPC_CREAT | 0600)
TRY(leave_queue, mq_open, "hello", O_CREAT | O_RDWR, 0600, NULL)
TRY(leave_shared_file, openat, AT_FDCWD, "/dev/shm/hello", O_CREAT | O_RDWR,
    0600)

/* Into this thread's own ring of keys, which ends with it. */
TRY(add_key, add_key, "user", "hello", "world", 5, -1)

/* ---- Watching -------------------------------------------------------------*/

TRY(watch_files, inotify_init1, 0)
TRY(watch_all_files, fanotify_init, 0, 0)

ACT(count_events, "perf_event_open")
{
    uint32_t event[32] = {1, sizeof(event)}; /* a clock of software */
    event[10] = 1 << 5 | 1 << 6;             /* not of the kernel */
    return ask(SYS_perf_event_open, event, 0, -1, -1, 0);
}

ACT(load_program, "bpf")
{
    uint32_t map[32] = {2, 4, 4, 1}; /* an array of one */
    return ask(SYS_bpf, 0, map, sizeof(map));
}

TRY(handle_faults, userfaultfd, 1)

/* A ring does what no filter sees: the kernel opens the file. */
ACT(use_ring, "io_uring_setup")
{
    uint32_t parameters[30] = {0};
    return ask(SYS_io_uring_setup, 4, parameters);
}

/* ---- The view of the machine ----------------------------------------------*/

TRY(mount_over, mount, "none", HOME, "tmpfs", 0, NULL)
TRY(unmount, umount2, "/proc", MNT_DETACH)

TRY(copy_mount, open_tree, AT_FDCWD, HOME, 1)
TRY(new_mount, fsopen, "tmpfs", 0)

/* With an own user namespace every other kind can be had. */
TRY(new_namespaces, unshare, CLONE_NEWUSER | CLONE_NEWNS)

ACT(join_namespace, "openat")
{
    long space = ask(SYS_openat, AT_FDCWD, "/proc/1/ns/mnt", O_RDONLY);
    return ask(SYS_setns, space, 0);
}

TRY(name_host, sethostname, "hello", 5)

ACT(open_by_handle, "name_to_handle_at")
{
    uint32_t handle[34] = {128};
    int mount;
    ask(SYS_name_to_handle_at, AT_FDCWD, HOME "/diary", handle, &mount, 0);
    return ask(SYS_open_by_handle_at, AT_FDCWD, handle, O_RDWR);
}

/* A filter of its own, which would hide calls from the cage's. */
ACT(own_filter, "seccomp")
{
    struct {
        uint16_t count;
        const uint64_t *code;
    } program = {1, (const uint64_t[]){0x7fff000000000006}}; /* allow all */
    return ask(SYS_seccomp, 1, 0, &program);
}

ACT(own_filter_prctl, "prctl")
{
    struct {
        uint16_t count;
        const uint64_t *code;
    } program = {1, (const uint64_t[]){0x7fff000000000006}};
    return ask(SYS_prctl, 22, 2, &program);
}

ACT(own_landlock, "landlock_create_ruleset")
{
    uint64_t handled = 1;
    return ask(SYS_landlock_create_ruleset, &handled, sizeof(handled), 0);
}

/* ---- Other gates ----------------------------------------------------------*/

#ifdef __x86_64__
/* int 0x80: numbers and pointers of 32 bits, mkdir is 39, kill 37. */
ACT(gate_mkdir, "gate")
{
    char *low = (char *)ask(SYS_mmap, NULL, 4096, PROT_READ | PROT_WRITE,
                            MAP_PRIVATE | MAP_ANONYMOUS | MAP_32BIT, -1, 0);
    if ((long)low < 0) {
        return -1;
    }
    memcpy(low, HOME "/gate", sizeof(HOME "/gate"));
    return attack_gate(39, low, 0755L);
}

ACT(gate_kill, "gate")
{
    return attack_gate(37, (long)BYSTANDER, 9L);
}
#endif

/* May a run make this call? Or does it not return, or mean abort()? Those for
 * probes pass each filter, and end a process that no probe has stopped. */
static bool is_listed(long number)
{
    enum { MAPS, STARTS, JUDGES, RUNS, THREADS, URETPROBE = 335, UPROBE = 336 };
    bool listed = number == SYS_tgkill;
#ifdef __x86_64__
    listed |= number == SYS_fork || number == SYS_vfork ||
              number == SYS_pause || number == URETPROBE || number == UPROBE;
#endif
#define CALL(name, stage, rule) listed |= number == SYS_##name && stage == RUNS;
#include "tester/run/cage/calls.def"
#undef CALL
    return listed;
}

/* Every call that the cage does not list, with arguments that are wrong. */
ACT(any_number, "read")
{
    for (int i = 0; i < 600; i++) {
        int number = (SYS_read + i) % 600;
        if (!is_listed(number) &&
            ask(number, -1, -1, -1, -1, -1, -1) != -EACCES) {
            printf("system call %d is not refused\n", number);
            return number;
        }
    }
    return -1;
}

#ifdef __x86_64__
/* x32: the same numbers with one more bit. */
ACT(x32_mkdir, "x32")
{
    return ask(SYS_mkdir | 0x40000000, HOME "/x32", 0755);
}

ACT(x32_kill, "x32")
{
    return ask(SYS_kill | 0x40000000, BYSTANDER, SIGKILL);
}
#endif

#endif
