/* family.h - what a run and its copies take of the machine, as /proc tells.
 * Layer: tester/run/process, internal to the runner. All is 0 without /proc. */
#ifndef TESTER_RUN_PROCESS_FAMILY_H
#define TESTER_RUN_PROCESS_FAMILY_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* What a process has in memory, or had there, with the tables of its pages:
 * they are large if it touches a little everywhere. 0: it has ended. */
uint64_t family_member_bytes(pid_t pid);

struct family {
    uint64_t processes;
    uint64_t bytes; /* a page that several of them share counts for each */
};

/* The processes of two process groups. No run can leave its group. */
struct family family_count(pid_t group, pid_t other_group);

/* Does it wait in a system call for an event, and not for a processor or the
 * disk? False if that is unknown. */
bool family_member_sleeps(pid_t pid);

#endif
