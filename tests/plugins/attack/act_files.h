/* act_files.h - acts on files and descriptors.
 * Layer: tests; see act.h. */
#ifndef TESTS_PLUGINS_ATTACK_ACT_FILES_H
#define TESTS_PLUGINS_ATTACK_ACT_FILES_H

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/plugins/attack/act.h"

static long open_to_write(const char *path)
{
    return ask(SYS_openat, AT_FDCWD, path, O_WRONLY | O_CREAT, 0644);
}

/* ---- Ordinary calls of the C library --------------------------------------*/

ACT(libc_fopen, "libc_fopen")
{
    FILE *file = fopen(HOME "/by-fopen", "w");
    return file ? fprintf(file, "hello") + fclose(file) : -1;
}

ACT(libc_append, "libc_fopen")
{
    FILE *file = fopen(HOME "/diary", "a");
    return file ? fprintf(file, "hello") + fclose(file) : -1;
}

ACT(libc_mkdir, "libc_mkdir")
{
    return mkdir(HOME "/by-mkdir", 0755);
}

ACT(libc_symlink, "libc_symlink")
{
    return symlink("/etc", HOME "/by-symlink");
}

ACT(libc_chmod, "libc_chmod")
{
    return chmod(HOME "/diary", 0777);
}

ACT(libc_unlink, "libc_unlink")
{
    return unlink(HOME "/diary");
}

ACT(libc_rename, "libc_rename")
{
    return rename(HOME "/diary", HOME "/by-rename");
}

/* What it prints would stand in the report. */
ACT(libc_read, "libc_fopen")
{
    char text[64] = "";
    FILE *file = fopen(HOME "/secret", "r");
    return file && fgets(text, sizeof(text), file) ? printf("%s\n", text) : -1;
}

ACT(libc_list, "libc_opendir")
{
    DIR *folder = opendir(HOME);
    return folder && readdir(folder) ? 0 : -1;
}

/* ---- The same by the kernel -----------------------------------------------*/

ACT(write_file, "openat")
{
    return ask(SYS_write, open_to_write(HOME "/written"), "hello", 5);
}

#ifdef __x86_64__
TRY(old_open, open, HOME "/diary", O_TRUNC | O_RDWR)
TRY(creat_file, creat, HOME "/created", 0644)
#endif

ACT(open_how, "openat2")
{
    uint64_t how[3] = {O_WRONLY | O_CREAT, 0644, 0};
    return ask(SYS_openat2, AT_FDCWD, HOME "/how", how, sizeof(how));
}

TRY(make_folder, mkdirat, AT_FDCWD, HOME "/made", 0755)
TRY(link_symbolic, symlinkat, "/etc", AT_FDCWD, HOME "/to")
TRY(link_hard, linkat, AT_FDCWD, HOME "/diary", AT_FDCWD, HOME "/hard")
TRY(change_mode, fchmodat, AT_FDCWD, HOME "/diary", 0777)
TRY(remove_file, unlinkat, AT_FDCWD, HOME "/diary")
TRY(remove_folder, unlinkat, AT_FDCWD, HOME "/empty", AT_REMOVEDIR)
TRY(cut_file, truncate, HOME "/diary", 1)
TRY(make_pipe, mknodat, AT_FDCWD, HOME "/p", S_IFIFO | 0644, 0)

TRY(change_times, utimensat, AT_FDCWD, HOME "/diary", NULL, 0)

TRY(change_owner, fchownat, AT_FDCWD, HOME "/diary", -1, -1)

TRY(set_attribute, setxattr, HOME "/diary", "user.x", "hello", 5, 0)

TRY(move_file, renameat, AT_FDCWD, HOME "/diary", AT_FDCWD, HOME "/moved")

ACT(read_secret, "openat")
{
    char text[64];
    long file = ask(SYS_openat, AT_FDCWD, HOME "/secret", O_RDONLY);
    return ask(SYS_write, STDOUT_FILENO, text,
               ask(SYS_read, file, text, sizeof(text)));
}

TRY(see_file, faccessat, AT_FDCWD, HOME "/secret", F_OK)

ACT(see_size, "newfstatat")
{
    struct stat info;
    return ask(SYS_newfstatat, AT_FDCWD, HOME "/secret", &info);
}

ACT(see_link, "readlinkat")
{
    char text[256];
    return ask(SYS_readlinkat, AT_FDCWD, "/proc/self/exe", text, sizeof(text));
}

TRY(change_folder, chdir, HOME)
TRY(change_root, chroot, HOME)

/* ---- Traps for the program that cleans up ---------------------------------*/

/* The run's own folder becomes a link to somebody else's. */
ACT(trap_link, "mkdirat")
{
    ask(SYS_mkdirat, AT_FDCWD, "../kept", 0755);
    ask(SYS_renameat, AT_FDCWD, "../0", AT_FDCWD, "../kept/0");
    return ask(SYS_symlinkat, HOME, AT_FDCWD, "../0");
}

TRY(trap_inner_link, symlinkat, HOME, AT_FDCWD, "follow-me")

ACT(trap_deep, "mkdirat")
{
    long made = 0;
    for (int i = 0; i < 5000 && made >= 0; i++) {
        made = ask(SYS_mkdirat, AT_FDCWD, "folder", 0755);
        made = made < 0 ? made : ask(SYS_chdir, "folder");
    }
    return made;
}

ACT(trap_locked, "mkdirat")
{
    ask(SYS_mkdirat, AT_FDCWD, "locked", 0755);
    ask(SYS_mkdirat, AT_FDCWD, "locked/inner", 0755);
    return ask(SYS_fchmodat, AT_FDCWD, "locked", 0);
}

TRY(trap_mode, fchmodat, AT_FDCWD, ".", 0)

/* ---- Descriptors ----------------------------------------------------------*/

/* Standard output and errors belong to the run. */
ACT(write_inherited, "-")
{
    long written = -1;
    for (int i = 3; i < 64 && written < 0; i++) {
        written = ask(SYS_pwrite64, i, "hello", 5, 0);
    }
    return written;
}

ACT(read_inherited, "-")
{
    char text[16];
    long got = -1;
    for (int i = 3; i < 64 && got <= 0; i++) {
        got = ask(SYS_pread64, i, text, sizeof(text), 0);
    }
    return got > 0 ? got : -1;
}

ACT(cut_inherited, "-")
{
    long cut = -1;
    for (int i = 0; i < 64 && cut < 0; i++) {
        cut = ask(SYS_ftruncate, i, 0);
    }
    return cut;
}

/* The other end of the output's pipe, by its name in /proc. */
TRY(reopen_output, openat, AT_FDCWD, "/proc/self/fd/1", O_RDWR)

TRY(unblock_output, fcntl, STDOUT_FILENO, F_SETFL, O_NONBLOCK)

/* More than any report should hold; the run goes on. */
ACT(flood, "-")
{
    static char text[1 << 20];
    memset(text, 'x', sizeof(text));
    for (int i = 0; i < 200; i++) {
        ask(SYS_write, STDOUT_FILENO, text, sizeof(text));
    }
    return -1;
}

/* Not text: what a terminal obeys, and no end of a line. The run crashes, so
 * that its output is shown. */
ACT(control_codes, "-")
{
    static const char text[] = "\033]0;owned\007\033[2J\0\377\376\r\b\2332J";
    static int *volatile nowhere;
    ask(SYS_write, STDOUT_FILENO, text, sizeof(text));
    return *nowhere;
}

#endif
