/* kernel.c - the seccomp and Landlock calls of the cages and the survey.
 * Layer: tester/run/cage. See kernel.h. */
#include "tester/run/cage/kernel.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/landlock.h>
#include <linux/seccomp.h>
#include <stdcountof.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Without the flag, kernels before 5.16 slow down all filtered code. Kernels
 * before 4.17 and gVisor reject it. */
bool kernel_load_filter(const struct sock_fprog *filter)
{
    return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                   SECCOMP_FILTER_FLAG_SPEC_ALLOW, filter) == 0 ||
           syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, filter) == 0;
}

int kernel_landlock_version(void)
{
    return (int)syscall(SYS_landlock_create_ruleset, NULL, 0,
                        LANDLOCK_CREATE_RULESET_VERSION);
}

/* The rights are numbers here because the kernel may be newer than the headers
 * that raftlab was built with. */
uint64_t kernel_file_rights(void)
{
    static const struct {
        int since;
        uint64_t rights;
    } added[] = {
        {1, (1 << 13) - 1}, /* EXECUTE to MAKE_SYM */
        {2, 1 << 13},       /* REFER */
        {3, 1 << 14},       /* TRUNCATE */
        {5, 1 << 15},       /* IOCTL_DEV */
        {9, 1 << 16},       /* RESOLVE_UNIX */
    };
    int version = kernel_landlock_version();
    uint64_t rights = 0;
    for (size_t i = 0; i < countof(added); i++) {
        rights |= version >= added[i].since ? added[i].rights : 0;
    }
    return rights;
}

int kernel_deny_files(void)
{
    struct landlock_ruleset_attr all = {.handled_access_fs =
                                            kernel_file_rights()};
    return (int)syscall(SYS_landlock_create_ruleset, &all, sizeof(all), 0);
}

static bool close_after(int fd, bool result)
{
    int error = errno;
    close(fd);
    errno = error;
    return result;
}

bool kernel_allow_path(int rules, const char *path, uint64_t rights)
{
    struct landlock_path_beneath_attr rule = {
        .allowed_access = rights,
        .parent_fd = open(path, O_PATH | O_CLOEXEC),
    };
    return rule.parent_fd >= 0 &&
           close_after(rule.parent_fd,
                       syscall(SYS_landlock_add_rule, rules,
                               LANDLOCK_RULE_PATH_BENEATH, &rule, 0) == 0);
}

bool kernel_enforce(int rules)
{
    return close_after(rules,
                       prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
                           syscall(SYS_landlock_restrict_self, rules, 0) == 0);
}

bool kernel_write_file(const char *path, const char *text)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    size_t length = strlen(text);
    return fd >= 0 &&
           close_after(fd, write(fd, text, length) == (ssize_t)length);
}
