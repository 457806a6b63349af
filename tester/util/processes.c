/* processes.c - lists processes without reading all of /proc.
 * Layer: tester/util. See processes.h. */
#include "tester/util/processes.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/owned.h"

void pids_add(struct pids *pids, pid_t pid)
{
    pids->at = lab_xrealloc(pids->at, (pids->count + 1) * sizeof(pid_t));
    pids->at[pids->count++] = pid;
}

static void add_numbered_entries(struct pids *pids, const char *path)
{
    DIR *folder = opendir(path);
    if (!folder) {
        return;
    }

    for (struct dirent *entry; (entry = readdir(folder)) != NULL;) {
        long number = strtol(entry->d_name, NULL, 10);
        if (number > 0) {
            pids_add(pids, (pid_t)number);
        }
    }
    closedir(folder);
}

bool pids_have_children(void)
{
    return access("/proc/thread-self/children", R_OK) == 0;
}

static void add_children_of_thread(struct pids *pids, pid_t parent,
                                   pid_t thread)
{
    char path[64];
    snprintf(path, sizeof(path), "/proc/%d/task/%d/children", (int)parent,
             (int)thread);
    FILE *file = fopen(path, "re");
    if (!file) {
        return;
    }

    OWNED char *word = NULL;
    size_t room = 0;
    while (getdelim(&word, &room, ' ', file) > 0) {
        pids_add(pids, (pid_t)strtol(word, NULL, 10));
    }
    fclose(file);
}

void pids_add_children(struct pids *pids, pid_t parent)
{
    char path[32];
    snprintf(path, sizeof(path), "/proc/%d/task", (int)parent);

    struct pids threads = {NULL, 0};
    add_numbered_entries(&threads, path);
    for (size_t i = 0; i < threads.count; i++) {
        add_children_of_thread(pids, parent, threads.at[i]);
    }
    free(threads.at);
}

void pids_add_descendants(struct pids *pids)
{
    for (size_t i = 0; i < pids->count; i++) {
        pids_add_children(pids, pids->at[i]);
    }
}

void pids_add_all(struct pids *pids)
{
    add_numbered_entries(pids, "/proc");
}
