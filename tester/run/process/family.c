/* family.c - what a run and its copies take of the machine, as /proc tells.
 * Layer: tester/run/process. See family.h. */
#include "tester/run/process/family.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

uint64_t family_member_bytes(pid_t pid)
{
    static const char *const names[] = {"VmRSS:", "VmPTE:", "VmSwap:"};
    char line[128];
    uint64_t kib = 0;
    snprintf(line, sizeof(line), "/proc/%d/status", (int)pid);
    FILE *file = fopen(line, "re");
    while (file && fgets(line, sizeof(line), file)) {
        for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
            if (strncmp(line, names[i], strlen(names[i])) == 0) {
                kib += strtoull(line + strlen(names[i]), NULL, 10);
            }
        }
    }
    if (file) {
        fclose(file);
    }
    return kib * 1024;
}

/* proc(5): the state follows the name, which may hold any character. */
bool family_member_sleeps(pid_t pid)
{
    char line[128];
    snprintf(line, sizeof(line), "/proc/%d/stat", (int)pid);
    FILE *file = fopen(line, "re");
    size_t size = file ? fread(line, 1, sizeof(line) - 1, file) : 0;
    if (file) {
        fclose(file);
    }
    line[size] = '\0';
    const char *name_end = strrchr(line, ')');
    return name_end && strncmp(name_end, ") S", 3) == 0;
}

struct family family_count(pid_t group, pid_t other_group)
{
    struct family family = {0, 0};
    DIR *all = opendir("/proc");
    for (struct dirent *entry; all && (entry = readdir(all));) {
        pid_t pid = (pid_t)atoi(entry->d_name);
        pid_t its = pid > 0 ? getpgid(pid) : -1;
        if (its > 0 && (its == group || its == other_group)) {
            family.processes++;
            family.bytes += family_member_bytes(pid);
        }
    }
    if (all) {
        closedir(all);
    }
    return family;
}
