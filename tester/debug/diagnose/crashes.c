/* crashes.c - what a server was working on when it crashed.
 * Layer: tester/debug/diagnose. See witness.h. These are circumstances, which a
 * correct Raft meets, too; they tell which case the code did not handle. */
#include "sim/site.h"
#include "tester/debug/diagnose/witness.h"

/* The special case of Figure 2 or 13 that the last message presents; NULL:
 * none. */
static const char *special_case(const struct witness *w, int server,
                                const struct disk *log)
{
    const struct seen *seen = &w->servers[server];
    const struct passage *p = &seen->input;
    const struct request *request = &p->request;
    const struct logged *first = disk_entry(log, request->index + 1);
    const struct logged *last = disk_entry(log, request_end(request));
    if (seen->input_kind == A_CALL && seen->handlers > 0 && p->arrival == 0) {
        return "arrived while another handler was running";
    }
    if (seen->input_kind != A_CALL || seen->handlers == 0 ||
        seen->saves != p->saves_before || request->term < p->term_before) {
        return NULL;
    }
    if (request->kind == ASKS_SNAPSHOT) {
        return request->index <= log->base ? "is no newer than its own snapshot"
               : request->index > disk_last(log) ? "ends beyond its log"
                                                 : "ends within its log";
    }
    if (request->kind != ASKS_APPEND) {
        return NULL;
    }
    if (request->index > disk_last(log)) {
        return "starts beyond the end of its log";
    }
    if (request->index < log->base) {
        return "starts within its snapshot";
    }
    if (p->mismatched) {
        return "does not match its log";
    }
    return request->count > 0 && request->has_entry_terms &&
                   ((first && first->term != request->first.term) ||
                    (last && last->term != request->last.term))
               ? "makes it truncate its log at a conflict"
               : NULL;
}

static bool compacts_late(const struct seen *seen)
{
    const struct pending *compaction = &seen->pending[CALLS_SNAPSHOT];
    return compaction->number != 0 && compaction->index < seen->disk.base;
}

static bool has_just_trimmed(const struct witness *w, const struct seen *seen)
{
    return seen->kept_until > seen->disk.base &&
           (seen->pending[CALLS_SNAPSHOT].number == 0 ||
            seen->pending[CALLS_SNAPSHOT].index == seen->disk.base) &&
           seen->trimmed_at + SILENCE_MOST / 2 > w->now;
}

/* Work that was left to do at an index which the snapshot has replaced. */
static void put_unfinished(const struct witness *w, struct text *text,
                           const struct seen *seen)
{
    if (compacts_late(seen)) {
        text_put(text,
                 "; raft_snapshot() was running for index %" PRIu64
                 ", which that snapshot already covers",
                 seen->pending[CALLS_SNAPSHOT].index);
    } else if (seen->delivered < seen->disk.base) {
        text_put(text,
                 "; it had not yet delivered that snapshot, which had replaced "
                 "the next entry to apply, at index %" PRIu64,
                 seen->delivered + 1);
    } else if (has_just_trimmed(w, seen)) {
        text_put(text,
                 "; it had just trimmed its log, which moved the entries up to "
                 "index %" PRIu64,
                 seen->kept_until);
    }
}

/* A follower for which a leader's nextIndex may lie outside its log. */
static void put_follower(const struct witness *w, struct text *text, int leader)
{
    const struct seen *seen = &w->servers[leader];
    const struct group *group = group_of(w, leader);
    for (int i = group->first; i < group_end(group); i++) {
        const struct link *link = link_of(w, leader, i);
        uint64_t former =
            link->term < seen->led ? link->confirmed : link->former.index;
        if (former > disk_last(&seen->disk)) {
            text_put(text,
                     "; in an earlier term, server %d had acknowledged index "
                     "%" PRIu64 " to it, which is now beyond its log",
                     i, former);
            return;
        }
        if (link->term == seen->led && link->refusals > 0 &&
            link->confirmed < seen->disk.base) {
            text_put(text,
                     "; server %d had refused its entries, and had "
                     "acknowledged only index %" PRIu64
                     ", which that snapshot covers",
                     i, link->confirmed);
            return;
        }
    }
}

void put_last_seen(const struct witness *w, struct text *text, int server)
{
    const struct seen *seen = &w->servers[server];
    const struct disk *log = log_of(w, server);
    if (seen->input.call != 0) {
        text_put(text, "its last message, at %.3f s, was ",
                 seconds(seen->input_at));
        put_input(w, text, server);
        const char *special = log ? special_case(w, server, log) : NULL;
        if (special) {
            text_put(text, ", which %s", special);
        }
    } else {
        text_put(text, "it had received nothing from its peers since its %s",
                 seen->life > 1 ? "restart" : "start");
    }
    if (seen->has_delivered && seen->snapshot_put != 0) {
        text_put(text,
                 ", it had last delivered a snapshot up to index %" PRIu64,
                 seen->delivered);
    }
    if (log) {
        text_put(text, ", and its saved log had %zu %s", log->count,
                 log->count == 1 ? "entry" : "entries");
    }
    if (log && log->base > 0) {
        text_put(text, " after a snapshot up to index %" PRIu64, log->base);
        put_unfinished(w, text, seen);
    }
    put_stray_index(w, text, server);
    if (sim_argument_owner()) {
        text_put(text,
                 "; the argument of its thread points to a local variable of "
                 "%s, which may be gone",
                 sim_argument_owner());
    }
    if (log && leads(seen) && !w->blind) {
        put_follower(w, text, server);
    }
}

bool is_in_special_case(const struct witness *w, int server)
{
    const struct seen *seen = &w->servers[server];
    const struct disk *log = log_of(w, server);
    return log && (special_case(w, server, log) || compacts_late(seen) ||
                   seen->delivered < log->base || has_just_trimmed(w, seen));
}
