/* effort.c - what a run spent its CPU time on.
 * Layer: tester/cluster/harness. See effort.h. */
#include "tester/cluster/harness/effort.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

#include "tester/cluster/harness/lab.h"

/* What each costs in nanoseconds, roughly: only the order matters. */
enum {
    SAVED_BYTE_NS = 3, /* packed, copied and hashed */
    SENT_BYTE_NS = 3,  /* packed, copied and unpacked */
    CALL_NS = 10000,   /* a thread, and what it waits for */
    STEP_NS = 200,
};

struct effort {
    uint64_t saved_bytes, saving_ns, calling_ns, stepping_ns;
};

static struct effort effort_of(const struct lab *lab)
{
    const struct verdict *verdict = lab->verdict;
    const struct lab_stats *stats = &verdict->stats;
    struct effort effort = {
        .calling_ns = stats->rpc_bytes * SENT_BYTE_NS + stats->rpcs * CALL_NS,
        .stepping_ns = verdict->run.steps * STEP_NS,
    };
    for (int i = 0; lab->servers && i < lab->count; i++) {
        if (lab->servers[i].wired.persister) {
            effort.saved_bytes +=
                persister_whole_bytes(lab->servers[i].wired.persister);
        }
    }
    effort.saving_ns = effort.saved_bytes * SAVED_BYTE_NS;
    return effort;
}

uint64_t effort_cpu_us(void)
{
    struct rusage usage;
    if (getrusage(RUSAGE_SELF, &usage) != 0) {
        return 0;
    }
    return (uint64_t)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1000000 +
           (uint64_t)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
}

void effort_add(const struct lab *lab, uint64_t cpu_us, char *text, size_t size)
{
    const struct lab_stats *stats = &lab->verdict->stats;
    struct effort effort = effort_of(lab);
    size_t used = strlen(text);
    text += used;
    size -= used;
    if (cpu_us < 500000) {
        return; /* its test has spent the time on other seeds */
    }

    uint64_t most = cpu_us * 1000 / 8; /* to be worth a word */
    most = effort.saving_ns > most ? effort.saving_ns : most;
    most = effort.calling_ns > most ? effort.calling_ns : most;
    most = effort.stepping_ns > most ? effort.stepping_ns : most;
    if (most == effort.saving_ns) {
        snprintf(text, size,
                 "\n%.1f GB went through persister_save_state; see "
                 "persister_save_end, which saves only what is new",
                 (double)effort.saved_bytes / 1e9);
    } else if (most == effort.calling_ns && lab->test->service) {
        snprintf(text, size, "\nservers and clerks made %" PRIu64 " calls",
                 stats->rpcs);
    } else if (most == effort.calling_ns) {
        snprintf(text, size,
                 "\nthe servers made %" PRIu64 " calls with %.1f GB; are "
                 "entries sent again before the peer could answer?",
                 stats->rpcs, (double)stats->rpc_bytes / 1e9);
    } else if (most == effort.stepping_ns) {
        snprintf(text, size,
                 "\nthe scheduler ran %.1f million times; does a thread poll?",
                 (double)lab->verdict->run.steps / 1e6);
    } else {
        snprintf(text, size,
                 "\nits saves and calls account for little of that time");
    }
}
