/* calls.c - compares what the functions of raftapi.h do and return with the
 * role that their server has shown.
 * Layer: tester/debug/diagnose. See witness.h. */
#include "tester/debug/diagnose/witness.h"

#include <string.h>

#include "tester/cluster/harness/servers.h"

/* These functions wait neither for the network nor for time (R10). */
static const sim_ns overdue_after = SIM_SECOND;

enum { MANY = 3 };

static const char *const names[FUNCTIONS] = {
    [CALLS_MAKE] = "raft_make",
    [CALLS_START] = "raft_start",
    [CALLS_GET_STATE] = "raft_get_state",
    [CALLS_SNAPSHOT] = "raft_snapshot",
};

/* FUNCTIONS: it is none of Raft's. */
static enum function function_of(const struct event_call *call)
{
    int function = 0;
    while (function < FUNCTIONS &&
           strcmp(names[function], call->function) != 0) {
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
    } else if (function == CALLS_MAKE && !w->format.type &&
               w->bytes_read == 0) {
        w->format.type = find_disk_type(w->lab->servers[server].impl.rpcs);
    }
}

/* A leader that saves late may store an earlier submission of the same command
 * during this call, so only a server that owed no entry is judged. */
static void check_appended(struct witness *w, int server,
                           const struct event_call *call)
{
    const struct seen *seen = &w->servers[server];
    const struct pending *pending = &seen->pending[CALLS_START];
    uint64_t command = command_mark(call->value), copies = 0;
    if (!pending->undisturbed || pending->arrivals != seen->arrivals ||
        seen->started > pending->last_before || command == 0 || w->blind ||
        w->lab->test->service) {
        return;
    }
    for (uint64_t i = pending->last_before; i < disk_last(&seen->disk); i++) {
        const struct logged *entry = disk_entry(&seen->disk, i + 1);
        copies += entry && entry->command == command;
    }
    if (copies > 1 && call->yes) {
        struct text text = lapse_in(w, server, "raft_start");
        text_put(&text,
                 "one call of raft_start() on server %d appended its command "
                 "%" PRIu64 " times",
                 server, copies);
    } else if (copies > 0 && !call->yes && !seen->has_led) {
        struct text text = lapse_in(w, server, "raft_start");
        text_put(&text,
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
    if (slot->command != 0 && slot->command != command &&
        slot->starter == server && slot->started_in == call->term &&
        !w->lab->test->fixed_leader) {
        struct text text = lapse_in(w, server, "raft_start");
        text_put(&text,
                 "two calls of raft_start() on server %d returned the same "
                 "index, %" PRIu64 ", in term %" PRIu64
                 " for different commands",
                 server, call->index, call->term);
    }
    slot->started_at = w->now;
    slot->started_in = call->term;
    slot->command = command;
    slot->starter = server;
    slot->size = (uint32_t)call->value.size;
    slot->text_size =
        slot->size == 0
            ? 0
            : (uint32_t)strnlen((const char *)call->value.data, slot->size);
}

/* No correct server leads a term for which it has not asked for votes. */
static void check_result(struct witness *w, int server,
                         const struct event_call *call)
{
    const struct seen *seen = &w->servers[server];
    if (seen->reported && leads(seen) && call->term > seen->term &&
        seen->stood == seen->led) {
        struct text text = lapse_in(w, server, "raft_start");
        text_put(&text,
                 "raft_start() on server %d returned index %" PRIu64
                 " and term %" PRIu64 ", although its log ended at index "
                 "%" PRIu64 " and it was in term %" PRIu64,
                 server, call->index, call->term, seen->report.last_index,
                 seen->term);
    }
}

static void see_role(struct witness *w, int server,
                     const struct event_call *call)
{
    struct seen *seen = &w->servers[server];
    saves_see_term(w, server, call->term);
    seen->term = call->term > seen->term ? call->term : seen->term;
    if (call->yes && call->term == 0 && seen->led == 0 &&
        !w->lab->test->fixed_leader) {
        struct text text = lapse_begin(w, server, NULL);
        text_put(&text, "%s said that server %d leads before any election",
                 call->function, server);
    } else if (call->yes) {
        votes_see_leader(w, server, call->term, call->function);
    }
}

static struct text blame_function(const struct witness *w, struct claim *claim,
                                  int server, enum function function)
{
    struct text text = claim_begin(w, claim, server, NULL);
    claim->site.frame_count = 0;
    snprintf(claim->handler, METHOD_BYTES, "%s", names[function]);
    return text;
}

static void see_duration(struct witness *w, int server, enum function function)
{
    sim_ns since = w->servers[server].pending[function].at;
    if (since + SILENCE_MOST / 4 < w->now && !w->lab->stalling &&
        !w->unsteady) {
        struct text text = blame_function(w, &w->slow_call, server, function);
        text_put(&text,
                 "the call of %s() on server %d at %.3f s took %" PRIu64 " ms",
                 names[function], server, seconds(since),
                 (w->now - since) / SIM_MS);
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
    w->starting -= function == CALLS_START;
    seen->starting -= function == CALLS_START && seen->starting > 0;
    if (function == CALLS_MAKE) {
        saves_see_restart(w, server);
    } else if (function == CALLS_GET_STATE) {
        see_role(w, server, call);
    } else if (function == CALLS_START && call->yes) {
        check_result(w, server, call);
        see_role(w, server, call);
        see_index(w, server, call);
        saves_see_start(w, server, call);
        senders_see_start(w, server, call);
    }
}

bool stall_of_calls(const struct witness *w, struct claim *claim)
{
    /* The policy may have held the thread for seconds. */
    sim_ns patience =
        w->lab->stalling || w->unsteady ? 20 * overdue_after : overdue_after;
    for (int i = 0; i < w->count; i++) {
        for (int function = 0; function < FUNCTIONS; function++) {
            const struct pending *pending = &w->servers[i].pending[function];
            if (pending->number == 0 || pending->at + patience > w->now ||
                !server_runs(&w->lab->servers[i])) {
                continue;
            }
            struct text text =
                blame_function(w, claim, i, (enum function)function);
            claim->at = pending->at;
            text_put(&text,
                     "the call of %s() on server %d at %.3f s has not returned",
                     names[function], i, seconds(pending->at));
            return true;
        }
    }
    return false;
}

/* A server that reports nothing may have stepped down unnoticed, so it must
 * still be sending as the leader. */
bool stall_of_denials(const struct witness *w, int leader, struct claim *claim)
{
    const struct seen *seen = &w->servers[leader];
    enum function function =
        seen->denials[CALLS_START] >= MANY ? CALLS_START : CALLS_GET_STATE;
    if (seen->denials[function] < MANY ||
        seen->sent_as_leader_at + SILENCE_MOST < w->now ||
        seen->led_at + overdue_after > w->now) {
        return false;
    }
    struct text text = blame_function(w, claim, leader, function);
    claim->at = seen->led_at;
    text_put(&text,
             "server %d acts as the leader of term %" PRIu64 ", but its last "
             "%" PRIu64 " calls of %s() said that it is not the leader",
             leader, seen->led, seen->denials[function], names[function]);
    return true;
}
