/* sharing.c - lets several accounts and machines work on one course.
 * Layer: tester/grade/term. See sharing.h. */
#include "tester/grade/term/sharing.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/run/rubric/course.h"
#include "tester/run/setup/course_start.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* Of a file that does not exist, 0. */
static mode_t mode_of(const char *path)
{
    struct stat about;
    return stat(path, &about) == 0 ? about.st_mode & ALLPERMS : 0;
}

void sharing_set_umask(const char *course)
{
    umask((umask(0) & ~(mode_of(course) & S_IRWXG)) | S_IRWXO);
}

/* The group gains nothing that it could not read before. */
static void share_below(const char *path, gid_t group)
{
    struct listing folder = listing_of(lab_xstrdup(path));
    for (int i = 0; i < folder.count; i++) {
        OWNED char *entry = text_of("%s/%s", path, folder.entries[i]->d_name);
        struct stat about;
        if (lstat(entry, &about) != 0 || S_ISLNK(about.st_mode)) {
            continue;
        }

        mode_t rights = about.st_mode & (S_IWUSR | S_IRGRP | S_IWGRP);
        if (about.st_gid == group && rights == (S_IWUSR | S_IRGRP)) {
            chmod(entry,
                  (about.st_mode & ALLPERMS) | S_IWGRP); /* if it is ours */
        }
        if (S_ISDIR(about.st_mode)) {
            share_below(entry, group);
        }
    }
    listing_free(&folder);
}

void sharing_open_to_group(const char *course)
{
    struct stat about;
    if (stat(course, &about) == 0 && (about.st_mode & S_IWGRP)) {
        share_below(course, about.st_gid);
    }
}

/* NFS and SMB pass on no lock of a folder, and NFS grants an exclusive one only
 * on a file that is open for writing (flock(2)). */
bool sharing_lock(const char *course, bool is_preview)
{
    OWNED char *path = text_of("%s/" COURSE_LOCK, course);
    int fd = open(path, O_CLOEXEC | (is_preview ? O_RDONLY : O_RDWR | O_CREAT),
                  0666);
    if (fd < 0 && !is_preview) {
        complain("cannot write %s: %s; whoever grades a course needs the right "
                 "to change all of it (docs/instructor.md)",
                 path, strerror(errno));
    }
    if (fd < 0) {
        return is_preview;
    }

    int kind = is_preview ? LOCK_SH : LOCK_EX;
    if (flock(fd, kind | LOCK_NB) == 0 || errno != EWOULDBLOCK) {
        return true; /* some drives have no locks */
    }
    complain("waiting for another raftlab that works on %s", course);
    return flock(fd, kind) == 0;
}

static bool is_open_to_all(const char *path)
{
    return mode_of(path) != 0 && !file_is_private(path);
}

/* A folder above the course may hide it, but only until the course is moved. */
void sharing_hide_secrets(const char *course)
{
    OWNED char *secret = text_of("%s/" COURSE_FILE, course);
    OWNED char *key = text_of("%s/" COURSE_KEY_FILE, course);
    bool was_open = is_open_to_all(secret) || is_open_to_all(key);
    if (!(mode_of(course) & S_IXOTH) ||
        !((mode_of(secret) | mode_of(key)) & S_IROTH)) {
        return;
    }

    /* The folder also covers the rubrics, the hidden tests and the grades. */
    for (const char *const *path = (const char *[]){course, secret, key, NULL};
         *path; path++) {
        chmod(*path, mode_of(*path) & ~S_IRWXO);
    }

    if (is_open_to_all(secret) || is_open_to_all(key)) {
        complain("warning: by their modes, every account can read the secrets "
                 "in %s, and you cannot change those modes; ask its owner, or "
                 "make sure that the drive itself keeps students out",
                 course);
    } else if (was_open) {
        printf("every account could read the secrets in %s, so it is now "
               "closed to those outside its group\n",
               course);
    }
}
