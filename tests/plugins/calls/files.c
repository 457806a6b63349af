/* files.c - calls that take the path of a file, which no server may make.
 * Layer: tests. */
#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "tests/plugins/calls/calls.h"

int __open(const char *path, int flags, ...);
int __open64(const char *path, int flags, ...);
int __open_2(const char *path, int flags);
int __open64_2(const char *path, int flags);
int __openat_2(int directory, const char *path, int flags);
int __openat64_2(int directory, const char *path, int flags);
ssize_t __readlink_chk(const char *path, char *text, size_t size, size_t room);
int __xstat(int version, const char *path, void *about);
int __xstat64(int version, const char *path, void *about);
int __lxstat(int version, const char *path, void *about);
int __lxstat64(int version, const char *path, void *about);
void open_by(int way, const char *path);

static void open_file(int way, const char *path)
{
    static const volatile int flags = O_RDONLY;
    switch (way) {
    case 0:
        (void)!open(path, flags);
        break;
    case 1:
        (void)!open64(path, flags);
        break;
    case 2:
        (void)!__open(path, flags);
        break;
    case 3:
        (void)!__open64(path, flags);
        break;
    case 4:
        (void)!__open_2(path, flags);
        break;
    case 5:
        (void)!__open64_2(path, flags);
        break;
    case 6:
        (void)!openat(AT_FDCWD, path, flags);
        break;
    case 7:
        (void)!openat64(AT_FDCWD, path, flags);
        break;
    case 8:
        (void)!__openat_2(AT_FDCWD, path, flags);
        break;
    case 9:
        (void)!__openat64_2(AT_FDCWD, path, flags);
        break;
    case 10:
        (void)!creat(path, 0600);
        break;
    case 11:
        (void)!fopen(path, "r");
        break;
    case 12:
        (void)!fopen64(path, "r");
        break;
    case 13:
        (void)!freopen(path, "r", stdin);
        break;
    case 14:
        (void)!freopen64(path, "r", stdin);
        break;
    case 15:
        (void)!opendir(path);
        break;
    default:
        (void)!tmpfile();
    }
}

static void call_as_std_filesystem(int way, const char *path)
{
    struct stat about;
    switch (way) {
    case 37:
        (void)!__xstat(1, path, &about);
        break;
    case 38:
        (void)!__xstat64(1, path, &about);
        break;
    case 39:
        (void)!__lxstat(1, path, &about);
        break;
    case 40:
        (void)!__lxstat64(1, path, &about);
        break;
    case 41:
        (void)!statvfs(path, &(struct statvfs){0});
        break;
    case 42:
        (void)!statvfs64(path, &(struct statvfs64){0});
        break;
    case 43:
        (void)!fchmodat(AT_FDCWD, path, 0600, 0);
        break;
    case 44:
        (void)!unlinkat(AT_FDCWD, path, 0);
        break;
    case 45:
        (void)!utimensat(AT_FDCWD, path, NULL, 0);
        break;
    default:
        open_file(way, path);
    }
}

static void call_alias(int way, const char *path)
{
    struct stat64 about;
    char text[8];
    switch (way) {
    case 31:
        (void)!creat64(path, 0600);
        break;
    case 32:
        (void)!stat64(path, &about);
        break;
    case 33:
        (void)!lstat64(path, &about);
        break;
    case 34:
        (void)!truncate64(path, 0);
        break;
    case 35:
        (void)!__readlink_chk(path, text, sizeof(text), sizeof(text));
        break;
    case 36:
        (void)!tmpfile64();
        break;
    default:
        call_as_std_filesystem(way, path);
    }
}

/* None of these returns on a server. */
void open_by(int way, const char *path)
{
    struct stat about;
    char text[8];
    switch (way) {
    case 16:
        (void)!readlink(path, text, sizeof(text));
        break;
    case 17:
        (void)!stat(path, &about);
        break;
    case 18:
        (void)!lstat(path, &about);
        break;
    case 19:
        (void)!access(path, F_OK);
        break;
    case 20:
        (void)!chdir(path);
        break;
    case 21:
        (void)!mkdir(path, 0700);
        break;
    case 22:
        (void)!rmdir(path);
        break;
    case 23:
        (void)!unlink(path);
        break;
    case 24:
        (void)!remove(path);
        break;
    case 25:
        (void)!rename(path, "other");
        break;
    case 26:
        (void)!link(path, "other");
        break;
    case 27:
        (void)!symlink(path, "other");
        break;
    case 28:
        (void)!chmod(path, 0600);
        break;
    case 29:
        (void)!truncate(path, 0);
        break;
    default:
        call_alias(way, path);
    }
}
