/* drives.c - imitates the traits of a network drive. Layer: tests.
 * Load it with LD_PRELOAD, and list any of these words in DRIVE:
 *
 *   owner    Every file seems to belong to the account that mounted the drive.
 *   modes    Only that account may change a mode.
 *   links    There are no hard links.
 *
 * The drive holds the folder DRIVE_ROOT, which is a real path. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool applies(const char *trait, const char *path)
{
    char real[PATH_MAX];
    const char *traits = getenv("DRIVE"), *root = getenv("DRIVE_ROOT");
    return traits && root && strstr(traits, trait) && realpath(path, real) &&
           strncmp(real, root, strlen(root)) == 0;
}

static bool applies_to_open(const char *trait, int fd)
{
    char path[32];
    snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    return applies(trait, path);
}

static int describe(int folder, const char *path, struct stat *about, int flags)
{
    int result = (int)syscall(SYS_newfstatat, folder, path, about, flags);
    if (result == 0 && (path[0] != '\0' ? applies("owner", path)
                                        : applies_to_open("owner", folder))) {
        about->st_uid = geteuid() + 1;
    }
    return result;
}

int fstat(int fd, struct stat *about)
{
    return describe(fd, "", about, AT_EMPTY_PATH);
}

int stat(const char *path, struct stat *about)
{
    return describe(AT_FDCWD, path, about, 0);
}

int lstat(const char *path, struct stat *about)
{
    return describe(AT_FDCWD, path, about, AT_SYMLINK_NOFOLLOW);
}

static int refuse(void)
{
    errno = EPERM;
    return -1;
}

int fchmod(int fd, mode_t mode)
{
    return applies_to_open("modes", fd) ? refuse()
                                        : (int)syscall(SYS_fchmod, fd, mode);
}

int chmod(const char *path, mode_t mode)
{
    return applies("modes", path)
               ? refuse()
               : (int)syscall(SYS_fchmodat, AT_FDCWD, path, mode);
}

int link(const char *from, const char *to)
{
    return applies("links", from)
               ? refuse()
               : (int)syscall(SYS_linkat, AT_FDCWD, from, AT_FDCWD, to, 0);
}
