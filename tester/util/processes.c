/* processes.c - lists processes without reading all of /proc.
 * Layer: tester/util. See processes.h. */
#include "tester/util/processes.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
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

/* The fields are numbered as in proc_pid_stat(5). The second is a name that may
 * contain any character. */
static bool read_process(long pid, struct process *process)
{
    enum { PARENT = 4, UTIME = 14, CSTIME = 17 };
    char text[512];
    snprintf(text, sizeof(text), "/proc/%ld/stat", pid);
    FILE *file = fopen(text, "re");
    if (!file) {
        return false;
    }
    text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
    fclose(file);
    char *at = strrchr(text, ')');
    if (!at || strlen(at) < 3) {
        return false;
    }
    *process = (struct process){pid, .asleep = at[2] == 'S' || at[2] == 'Z'};
    at += 3;
    for (int field = PARENT; field <= CSTIME; field++) {
        long value = strtol(at, &at, 10);
        if (field == PARENT) {
            process->parent = value;
        } else if (field >= UTIME) {
            process->cpu_s += (double)value / (double)sysconf(_SC_CLK_TCK);
        }
    }
    return true;
}

struct process process_tree(pid_t root)
{
    struct pids pids = {NULL, 0};
    if (pids_have_children()) {
        pids_add(&pids, root);
        pids_add_descendants(&pids);
    } else {
        pids_add_all(&pids);
    }

    struct process *all = lab_xcalloc(pids.count + 1, sizeof(*all));
    size_t count = 0, members = 0;
    for (size_t i = 0; i < pids.count; i++) {
        count += read_process(pids.at[i], &all[count]);
    }
    free(pids.at);

    /* Move the members to the front: the root, then the children of each. */
    struct process sum = {.asleep = true};
    for (size_t next = 0; next <= members; next++) {
        for (size_t i = members; i < count; i++) {
            struct process process = all[i];
            if (next ? process.parent == all[next - 1].pid
                     : process.pid == root) {
                all[i] = all[members];
                all[members++] = process;
                sum.cpu_s += process.cpu_s;
                sum.asleep &= process.asleep;
            }
        }
    }
    free(all);
    sum.asleep &= members > 0;
    return sum;
}
