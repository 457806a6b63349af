/* one_callback.c - raftcore as a library that reports two bugs through one
 * callback, with numbers, addresses and paths that vary.
 * Layer: tests. */
#include <stdio.h>

#define library_propose propose_in_raftcore
/* NOLINTNEXTLINE(bugprone-suspicious-include): it wraps that adapter */
#include "examples/hostkit/raftcore.c"
#undef library_propose

static void on_fatal(const char *why)
{
    host_fail(why);
}

bool library_propose(struct bytes command)
{
    char why[128];
    int number = rand() % 200 - 100;
    if (host_saved().snapshot.count == 3) {
        snprintf(why, sizeof(why), "first bug: entry %d of server%d is at %p",
                 number, (int)me, (void *)command.data);
    } else {
        snprintf(why, sizeof(why), "/home/%c/log.c:7: second bug in [%s%x]",
                 'a' + (int)me, number > 0 ? "1, 2, " : "", 0x1ab0 + (int)me);
    }
    on_fatal(why);
    return false;
}
