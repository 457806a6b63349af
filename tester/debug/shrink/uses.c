/* uses.c - which parts of the Raft lab a run needs.
 * Layer: tester/debug/shrink. See uses.h. */
#include "tester/debug/shrink/uses.h"

#include <stdcountof.h>
#include <string.h>

#include "tester/cluster/oracle/command.h"
#include "tester/cluster/oracle/oracle_members.h"
#include "tester/debug/shrink/prober.h"

static const struct named_use {
    const char *name; /* of a call, or of news of a write */
    enum use use;
} named_uses[] = {
    {"raft_start", USES_COMMANDS},       {"raft_snapshot", USES_SNAPSHOTS},
    {"raft_transfer", USES_TRANSFERS},   {"raft_read", USES_READS},
    {"write_begins", USES_WRITES},       {"write_is_held", USES_WRITES},
    {"write_fails", USES_FAILED_WRITES},
};

static unsigned use_of_name(const char *name)
{
    for (size_t i = 0; i < countof(named_uses); i++) {
        if (strcmp(name, named_uses[i].name) == 0) {
            return named_uses[i].use;
        }
    }
    return 0;
}

/* voters: those of the change before, which this replaces. */
static unsigned use_of_change(const struct event_call *call, uint64_t *voters)
{
    struct command command;
    struct raft_members to;
    if (!command_unpack(call->value, &command) ||
        !change_of_value(command.value, &to)) {
        return 0;
    }
    bool is_joint = __builtin_popcountll(*voters ^ to.voters) > 1;
    *voters = to.voters;
    return USES_CHANGES | (to.learners != 0 ? USES_LEARNERS : 0) |
           (is_joint ? USES_JOINT : 0);
}

static unsigned use_of(const struct event *event, uint64_t *voters)
{
    switch (event->kind) {
    case EVENT_STEP:
        return strcmp(event->step.name, "start") == 0 &&
                       event->step.args[0].value > 1
                   ? USES_RESTARTS
                   : 0;
    case EVENT_THREAD:
        return use_of_name(event->step.name);
    case EVENT_CALL:
        return use_of_name(event->call.function) |
               (*voters != 0 ? use_of_change(&event->call, voters) : 0);
    default:
        return 0;
    }
}

unsigned uses_of(FILE *file, uint64_t voters)
{
    struct tape *tape = probed_tape(file);
    const struct event *event;
    unsigned uses = 0;
    while (tape && (event = tape_next(tape))) {
        uses |= use_of(event, &voters);
    }
    tape_close(tape);
    return uses;
}
