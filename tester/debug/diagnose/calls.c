/* calls.c - compares what the functions of raftapi.h do and return with the
 * role that their server has shown.
 * Layer: tester/debug/diagnose. See witness.h. */
#include "tester/debug/diagnose/witness.h"

#include <string.h>

#include "tester/cluster/oracle/oracle.h"

const char *const function_names[FUNCTIONS] = {
    [CALLS_MAKE] = "raft_make",           [CALLS_START] = "raft_start",
    [CALLS_GET_STATE] = "raft_get_state", [CALLS_SNAPSHOT] = "raft_snapshot",
    [CALLS_SUBMIT] = "rsm_submit",        [CALLS_READ] = "raft_read",
};

/* FUNCTIONS: it is none of these. */
static enum function function_of(const struct event_call *call)
{
    int function = 0;
    while (function < FUNCTIONS &&
           strcmp(function_names[function], call->function) != 0) {
        function++;
    }
    return (enum function)function;
}

void calls_see_call(struct witness *w, int server,
                    const struct event_call *call)
{
    struct seen *seen = &w->servers[server];
    enum function function = function_of(call);
    if (function == FUNCTIONS) {
        return;
    }
    if (function == CALLS_MAKE && !w->has_names) {
        names_declare(w, server);
        w->has_names = true;
    }
    struct pending *pending = &seen->pending[function];
    if (pending->number != 0) {
        pending->undisturbed = false;
    } else {
        *pending = (struct pending){
            .number = call->number,
            .at = w->now,
            .index = call->index,
            .last_before = disk_last(&seen->disk),
            .arrivals = seen->arrivals,
            .undisturbed = seen->handlers == 0 && w->starting == 0,
        };
    }
    if (function == CALLS_SNAPSHOT) {
        seen->compacted = call->index;
    } else if (function == CALLS_START) {
        seen->offered = command_mark(call->value);
        w->starting++;
        seen->starting++;
    } else if (function == CALLS_MAKE && w->lab->queues_writes) {
        snprintf(w->unread[OF_SAVES], CLAIM_BYTES,
                 "the saved state, because the Raft queues its writes");
    } else if (function == CALLS_MAKE && !w->format.type &&
               w->bytes_read == 0) {
        w->format.type = find_disk_type(w->lab->servers[server].impl.rpcs);
    }
}

/* A server that saves late may store an earlier submission of the same command
 * during this call, so only one that owed no entry is judged. */
static void check_appended(struct witness *w, int server,
                           const struct event_call *call)
{
    const struct seen *seen = &w->servers[server];
    const struct pending *pending = &seen->pending[CALLS_START];
    uint64_t command = command_mark(call->value), copies = 0;
    if (!pending->undisturbed || pending->arrivals != seen->arrivals ||
        seen->started > pending->last_before || command == 0 ||
        seen->holds.sure.index > pending->last_before || !knows(w, OF_LOG) ||
        w->lab->test->service) {
        return;
    }
    for (uint64_t i = pending->last_before; i < disk_last(&seen->disk); i++) {
        const struct logged *entry = disk_entry(&seen->disk, i + 1);
        copies += entry && entry->command == command;
    }
    if (copies > 1 && call->yes) {
        forbidden_step_in(
            w, WRONG_START, server, "raft_start",
            to_entries_from(pending->last_before + 1),
            "one call of raft_start() on server %d appended its command "
            "%" PRIu64 " times",
            server, copies);
    } else if (copies > 0 && !call->yes && !seen->has_led) {
        forbidden_step_in(
            w, WRONG_START, server, "raft_start",
            to_entries_from(pending->last_before + 1),
            "raft_start() on server %d appended its command to the log, "
            "although that server was not the leader",
            server);
    }
}

/* A leader never overwrites an entry, so an index and a term name one command,
 * however the log is numbered. */
static void see_index(struct witness *w, int server,
                      const struct event_call *call)
{
    struct slot *slot = slot_of(w, server, call->index);
    uint64_t command = command_mark(call->value);
    if (slot->is_started && slot->command != command &&
        slot->starter == server && slot->started_in == call->term &&
        !w->lab->test->fixed_leader) {
        forbidden_step_in(
            w, WRONG_START, server, "raft_start", to_entries_from(call->index),
            "two calls of raft_start() on server %d returned index "
            "%" PRIu64 " and term %" PRIu64 " for different commands",
            server, call->index, call->term);
    }
    if (!slot->is_started) {
        slot->first_started_in = call->term;
    }
    slot->is_started = true;
    slot->started_in = call->term;
    slot->command = command;
    slot->starter = server;
    slot->size = (uint32_t)call->value.size;
}

static void see_role(struct witness *w, int server,
                     const struct event_call *call)
{
    struct seen *seen = &w->servers[server];
    saves_see_term(w, server, call->term);
    raise_to(&seen->term, call->term);
    raise_to(&history_of(w, server)->highest_term, call->term);
    if (call->yes && call->term == 0 && !w->lab->test->fixed_leader) {
        forbidden_step_in(w, LEADER_WITHOUT_VOTES, server, call->function,
                          to_terms_from(0),
                          "%s() said that server %d was the leader of term 0",
                          call->function, server);
    } else if (call->yes) {
        votes_see_leader(w, server, call->term, call->function);
    }
}

/* These functions wait neither for the network nor for time (R10). */
static void see_duration(struct witness *w, int server, enum function function)
{
    sim_ns since = w->servers[server].pending[function].at;
    if (function <= CALLS_SNAPSHOT && since + SILENCE_MOST / 4 < w->now &&
        !w->lab->stalling && !w->unsteady) {
        claim(w, NO_MISTAKE, &w->slow_call, server, NULL,
              "the call of %s() on server %d at %.3f s took %" PRIu64 " ms",
              function_names[function], server, seconds(since),
              (w->now - since) / SIM_MS);
    }
}

/* With joint consensus for every change, this is safe. */
static void see_change(struct witness *w, int server,
                       const struct event_call *call)
{
    const struct seen *seen = &w->servers[server];
    struct raft_members to;
    if (seen->reported && leads(seen) &&
        seen->report.commit_index == seen->elected_with &&
        oracle_is_change(group_of(w, server)->oracle, call->value, &to)) {
        claim(w, NO_MISTAKE, &w->hints[HINT_EARLY_CHANGE], server, NULL,
              "server %d accepted a change of members in term %" PRIu64
              " before it had reported a commit in that term",
              server, seen->led);
    }
}

void calls_see_return(struct witness *w, int server,
                      const struct event_call *call)
{
    struct seen *seen = &w->servers[server];
    enum function function = function_of(call);
    if (function == FUNCTIONS) {
        return;
    }
    if (seen->pending[function].number == call->number) {
        if (function == CALLS_START) {
            check_appended(w, server, call);
        }
        see_duration(w, server, function);
        seen->pending[function].number = 0;
    }
    seen->denials[function] =
        !call->yes && leads(seen) ? seen->denials[function] + 1 : 0;
    if (function == CALLS_START && seen->starting > 0) {
        w->starting--;
        seen->starting--;
    }
    if (function == CALLS_MAKE) {
        saves_see_restart(w, server);
    } else if (function == CALLS_GET_STATE) {
        see_role(w, server, call);
    } else if (function == CALLS_START && call->yes) {
        see_role(w, server, call);
        see_change(w, server, call);
        see_index(w, server, call);
        holdings_see_start(w, server, call);
        saves_see_start(w, server, call);
        senders_see_start(w, server, call);
    }
}
