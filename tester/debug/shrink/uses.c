/* uses.c - which parts of the Raft lab a run needs.
 * Layer: tester/debug/shrink. See uses.h. */
#include "tester/debug/shrink/uses.h"

#include <string.h>

#include "tester/debug/shrink/prober.h"

static unsigned use_of(const struct event *event)
{
    if (event->kind == EVENT_STEP) {
        bool starts = strcmp(event->step.name, "start") == 0;
        return starts && event->step.args[0].value > 1 ? USES_RESTARTS : 0;
    }
    if (event->kind != EVENT_CALL) {
        return 0;
    }
    if (strcmp(event->call.function, "raft_snapshot") == 0) {
        return USES_SNAPSHOTS;
    }
    return strcmp(event->call.function, "raft_start") == 0 ? USES_COMMANDS : 0;
}

unsigned uses_of(FILE *file)
{
    struct tape *tape = probed_tape(file);
    const struct event *event;
    unsigned uses = 0;
    while (tape && (event = tape_next(tape))) {
        uses |= use_of(event);
    }
    tape_close(tape);
    return uses;
}
