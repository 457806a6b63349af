/* descriptors.c - closes the descriptors that a new process must not keep.
 * Layer: base. See descriptors.h. */
#include "base/descriptors.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

/* RLIMIT_NOFILE is no bound for a loop: containers set it to a billion, and it
 * may have been lowered after a descriptor was opened. */
static bool close_listed(int first)
{
    DIR *list = opendir("/proc/self/fd");
    if (!list) {
        return false;
    }
    struct dirent *entry;
    for (errno = 0; (entry = readdir(list)) != NULL; errno = 0) {
        long fd = strtol(entry->d_name, NULL, 10);
        if (entry->d_name[0] != '.' && fd >= first && fd != dirfd(list)) {
            close((int)fd);
        }
    }
    int error = errno;
    closedir(list);
    errno = error;
    return error == 0;
}

bool descriptors_close_from(int first)
{
    /* gVisor rejects an upper end above INT_MAX. */
    return close_range((unsigned)first, INT_MAX, 0) == 0 || close_listed(first);
}
