/* refusing.c - runs a command as if the kernel refused some system calls.
 * Layer: tests. Usage: refusing FAULT[,FAULT...] COMMAND...
 * Without a command it prints the seccomp filter, for bwrap. */
#include <errno.h>
#include <sched.h>
#include <seccomp.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static const struct fault {
    const char *name, *call;
    int error;
    struct scmp_arg_cmp when; /* all zero: always */
} faults[] = {
    {"seccomp", "seccomp", EPERM, {0}},
    {"seccomp-flags", "seccomp", EINVAL, {1, SCMP_CMP_NE, 0, 0}},
    {"landlock", "landlock_create_ruleset", EPERM, {0}},
    {"landlock-rules", "landlock_add_rule", ENOMEM, {0}},
    {"namespaces", "unshare", EPERM, {0}},
    {"namespaces", "mount", EPERM, {0}},
    {"close_range", "close_range", ENOSYS, {0}},
    {"siblings",
     "clone",
     EINVAL,
     {0, SCMP_CMP_MASKED_EQ, CLONE_PARENT, CLONE_PARENT}},
    {"copies", "clone", EAGAIN, {0, SCMP_CMP_EQ, SIGCHLD, 0}},
    {"chdir", "chdir", EACCES, {0}},
    {"listen", "listen", EACCES, {0}},
    {"mincore", "mincore", ENOSYS, {0}},
    {"stacks",
     "mmap",
     ENOMEM,
     {3, SCMP_CMP_MASKED_EQ, MAP_GROWSDOWN, MAP_GROWSDOWN}},
};

static int add(scmp_filter_ctx filter, const char *name)
{
    int added = 0;
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        const struct fault *fault = &faults[i];
        added +=
            strcmp(name, fault->name) == 0 &&
            seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(fault->error),
                                   seccomp_syscall_resolve_name(fault->call),
                                   fault->when.op != 0, &fault->when) == 0;
    }
    return added;
}

int main(int argc, char **argv)
{
    enum { FAILED = 99 };
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
    for (char *name; (name = strsep(&argv[1], ",")) != NULL;) {
        if (name[0] != '\0' && add(filter, name) == 0) {
            fprintf(stderr, "refusing: unknown fault '%s'\n", name);
            return FAILED;
        }
    }
    if (argc < 3) {
        return seccomp_export_bpf(filter, STDOUT_FILENO) == 0 ? 0 : FAILED;
    }
    if (seccomp_load(filter) == 0) {
        execvp(argv[2], &argv[2]);
    }
    perror("refusing");
    return FAILED;
}
