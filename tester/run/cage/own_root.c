/* own_root.c - a root folder that has only what /proc says of this process.
 * Layer: tester/run/cage. See own_root.h. */
#include "tester/run/cage/own_root.h"

#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "tester/run/cage/mount_api.h"

static bool write_file(const char *path, const char *text)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    bool written = fd >= 0 && write(fd, text, strlen(text)) > 0;
    if (fd >= 0) {
        close(fd);
    }
    return written;
}

/* This user stays itself: others cannot make a folder. */
static bool enter_namespaces(void)
{
    char user[64], group[64];
    snprintf(user, sizeof(user), "%u %u 1", geteuid(), geteuid());
    snprintf(group, sizeof(group), "%u %u 1", getegid(), getegid());
    return unshare(CLONE_NEWUSER | CLONE_NEWNS) == 0 &&
           write_file("/proc/self/setgroups", "deny") &&
           write_file("/proc/self/uid_map", user) &&
           write_file("/proc/self/gid_map", group);
}

bool own_root_enter(void)
{
    if (!enter_namespaces()) {
        return false;
    }
    /* In place of /proc, a folder that each system has. */
    int own = (int)syscall(SYS_open_tree, AT_FDCWD, "/proc/self",
                           OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC);
    bool entered = own >= 0 &&
                   mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0 &&
                   mount("raftlab", "/proc", "tmpfs", 0, "size=4k") == 0 &&
                   chdir("/proc") == 0 && mkdir("proc", 0755) == 0 &&
                   mkdir("proc/self", 0755) == 0 &&
                   syscall(SYS_move_mount, own, "", AT_FDCWD, "proc/self",
                           MOVE_MOUNT_F_EMPTY_PATH) == 0 &&
                   chroot(".") == 0;
    if (own >= 0) {
        close(own);
    }
    return entered;
}
