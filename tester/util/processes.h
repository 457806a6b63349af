/* processes.h - lists processes without reading all of /proc.
 * Layer: tester/util. Thread-safe; blocks on /proc, and finds nothing without
 * it. A list is no snapshot: it may lack a process that starts or changes its
 * parent meanwhile, and may have one that has ended. */
#ifndef TESTER_UTIL_PROCESSES_H
#define TESTER_UTIL_PROCESSES_H

#include <sys/types.h>

/* Begin with all zero, and free `at`. */
struct pids {
    pid_t *at;
    size_t count;
};

void pids_add(struct pids *pids, pid_t pid);

/* Does the kernel list a process's children? That takes CONFIG_PROC_CHILDREN
 * (proc_tid_children(5)). If not, the next two functions add nothing. */
bool pids_have_children(void);

/* Add the children of all threads of a process. */
void pids_add_children(struct pids *pids, pid_t parent);

/* Add the descendants of those that are listed. */
void pids_add_descendants(struct pids *pids);

/* Add every process, which takes long on a busy machine. */
void pids_add_all(struct pids *pids);

struct process {
    long pid, parent;
    double cpu_s; /* with that of the children it has waited for */
    bool asleep;
};

/* Return the sum of a process and its descendants. */
struct process process_tree(pid_t root);

#endif
