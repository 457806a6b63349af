/* survey.h - which parts of a cage are available on this machine.
 * Layer: tester/run/cage.
 *
 * What may be used differs: old kernels, containers and distributions forbid
 * one part or another, and not always where one would look for it. So each part
 * is really tried, in a child process that ends with what it has made. That
 * happens when a part is first asked about, once in a process; it takes less
 * than a millisecond, for bubblewrap a few. */
#ifndef TESTER_RUN_CAGE_SURVEY_H
#define TESTER_RUN_CAGE_SURVEY_H

#include <stdbool.h>
#include <stddef.h>

/* Not looked up in PATH, which a shell may have from anywhere. */
#define CAGE_BWRAP "/usr/bin/bwrap"

enum cage_part_id {
    CAGE_SECCOMP,  /* a filter of system calls, with no_new_privs */
    CAGE_LANDLOCK, /* no access to files but those that are granted */
    /* Namespaces. The others count as standing if they can be made together
     * with a user namespace or, where that is forbidden, without one. */
    CAGE_USER_NS, /* with this user mapped to itself */
    CAGE_PID_NS,
    CAGE_NET_NS,
    CAGE_IPC_NS,
    CAGE_MOUNT_NS,   /* in which file systems can be mounted */
    CAGE_BUBBLEWRAP, /* the program bwrap, with all these namespaces */
    CAGE_PARTS
};

struct cage_part {
    const char *name; /* one word, the same in all versions: for reports */
    bool stands;
    int version;   /* Landlock: its ABI, from 1; 0 for all others */
    char why[128]; /* why the part does not stand; else empty */
};

/* Try the parts that were not asked about yet. Return all of them, in the order
 * of enum cage_part_id; they stay valid. Call this and
 * cage_has() from one thread. */
const struct cage_part *cage_survey(size_t *count);

/* Try one part, unless it has been tried. */
bool cage_has(enum cage_part_id id);

/* Bind the raftlab programs that this process executes to the parts found
 * so far: they survey none of these again, and fail if one cannot be entered.
 * For a process that reports on the runs of others. False: out of memory. */
#define CAGE_PROMISE "RAFTLAB_CAGE_PARTS" /* the variable that carries it */
bool cage_promise(void);
bool cage_is_promised(enum cage_part_id id);

/* Can a process fork a sibling (CLONE_PARENT)? qemu-user and gVisor cannot.
 * Without that there is no launcher, and so runs have no namespaces. */
bool cage_can_launch(void);

/* The errno with which a launcher was refused each namespace, or 0. The
 * launcher records these and sends them to the runner. A refused part no longer
 * stands, whatever the survey found, so reports describe the cage that runs
 * had. */
struct cage_refusals {
    int error[CAGE_PARTS];
};
extern struct cage_refusals cage_refusals;

#endif
