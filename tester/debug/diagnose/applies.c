/* applies.c - compares what a server delivers with what it has saved.
 * Layer: tester/debug/diagnose. See witness.h. Paper: Figure 2, the first rule
 * for all servers, and step 8 of Figure 13. */
#include "tester/debug/diagnose/witness.h"

#include <string.h>

#include "sim/site.h"

/* Where the log has the command; 0: nowhere. */
static uint64_t find_command(const struct disk *log, uint64_t command)
{
    for (size_t i = 0; i < log->count; i++) {
        if (log->log[i].command == command) {
            return log->base + 1 + i;
        }
    }
    return 0;
}

/* The oracle says that the order is wrong; this says where it went wrong. */
static void check_order(struct witness *w, int server,
                        const struct apply_msg *msg)
{
    const struct seen *seen = &w->servers[server];
    bool skips = !msg->is_snapshot && msg->index > seen->delivered + 1;
    bool again = msg->is_snapshot && msg->index == seen->delivered &&
                 seen->has_delivered &&
                 seen->snapshot_put == seen->arrivals + 1;
    if ((!skips && !again && msg->index + msg->is_snapshot > seen->delivered) ||
        (!seen->has_delivered && seen->life > 1 &&
         (!log_of(w, server) || w->lab->test->service))) {
        return;
    }
    struct text text = lapse_begin(w, server, NULL);
    text_put(&text, "server %d put %sindex %" PRIu64 " on its apply channel ",
             server, msg->is_snapshot ? "a snapshot up to " : "", msg->index);
    if (again) {
        text_put(&text, "twice");
    } else if (seen->has_delivered) {
        text_put(&text, "after index %" PRIu64, seen->delivered);
    } else if (seen->life > 1) {
        text_put(&text,
                 "first after a restart, although its saved log starts at "
                 "index %" PRIu64,
                 seen->delivered + 1);
    } else {
        text_put(&text, "first");
    }
    if (skips && seen->disk.base > seen->delivered) {
        text_put(&text, ", without its snapshot up to index %" PRIu64,
                 seen->disk.base);
    }
    if (seen->has_delivered &&
        strncmp(seen->put_thread, sim_thread_name(), THREAD_BYTES - 1) != 0) {
        text_put(&text, "; two threads deliver: first %s, then %s",
                 seen->put_thread, sim_thread_name());
    }
}

/* Only the tester's own snapshots say where they end. */
static void check_snapshot(struct witness *w, int server,
                           const struct apply_msg *msg)
{
    const struct seen *seen = &w->servers[server];
    bool is_saved = command_mark(msg->bytes) == seen->snapshot_mark;
    if (w->lab->test->service || seen->saved_snapshot == 0) {
        return;
    }
    if (is_saved && !msg->is_snapshot && msg->index == seen->saved_snapshot) {
        struct text text = lapse_begin(w, server, NULL);
        text_put(&text,
                 "server %d delivered its snapshot up to index %" PRIu64
                 " as a command, without setting is_snapshot",
                 server, msg->index);
    } else if (is_saved && msg->is_snapshot &&
               msg->index != seen->saved_snapshot &&
               seen->disk.base == seen->saved_snapshot &&
               seen->debts[OWES_ENTRY].claim.text[0] == '\0') {
        struct text text = lapse_begin(w, server, NULL);
        text_put(&text,
                 "server %d delivered its saved snapshot, which ends at index "
                 "%" PRIu64 ", with index %" PRIu64,
                 server, seen->saved_snapshot, msg->index);
    } else if (msg->is_snapshot && msg->index == seen->saved_snapshot &&
               snapshot_end(msg->bytes) != msg->index) {
        struct text text = lapse_begin(w, server, NULL);
        text_put(&text,
                 "for index %" PRIu64 ", server %d delivered %s instead of the "
                 "snapshot that it had saved",
                 msg->index, server,
                 msg->bytes.size == 0 ? "no bytes" : "other bytes");
    }
}

static void check_command(struct witness *w, int server,
                          const struct apply_msg *msg)
{
    const struct disk *log = log_of(w, server);
    const struct logged *entry = log ? disk_entry(log, msg->index) : NULL;
    uint64_t command = command_mark(msg->bytes);
    if (!entry || (msg->is_snapshot &&
                   (entry->command != command || w->lab->test->service))) {
        return;
    }
    if (entry->command == command && !msg->is_snapshot) {
        struct slot *slot = slot_of(w, server, msg->index);
        slot->term = entry->term;
        slot->applied = command;
        return;
    }
    uint64_t other = command == 0 ? 0 : find_command(log, command);
    /* A log may wrap commands, unless it holds the one that was submitted. */
    if (!msg->is_snapshot && other == 0 &&
        (entry->command == 0 ||
         entry->command != slot_of(w, server, msg->index)->command)) {
        return;
    }
    struct text text = lapse_begin(w, server, NULL);
    text_put(&text, "for index %" PRIu64 ", server %d delivered ", msg->index,
             server);
    if (msg->is_snapshot) {
        text_put(&text, "a command with is_snapshot set");
    } else if (other > 0) {
        text_put(&text, "the command that its log has at index %" PRIu64,
                 other);
    } else {
        text_put(&text, "%s instead of the command that it had saved there",
                 command == 0 ? "no bytes" : "other bytes");
    }
    put_trimming(w, &text, server, msg->index);
}

/* A test that waits for the entry meanwhile sees only needless heartbeats. */
static void see_delay(struct witness *w, int server,
                      const struct apply_msg *msg)
{
    struct seen *seen = &w->servers[server];
    sim_ns since = seen->behind_since;
    if (since != 0 && since + SILENCE_MOST / 4 < w->now && !w->lab->stalling &&
        !w->unsteady && !w->lab->test->service) {
        struct text text = claim_begin(w, &w->slow_put, server, NULL);
        text_put(&text,
                 "server %d delivers too late: it put index %" PRIu64
                 " on its apply channel at %.3f s, but had had committed "
                 "entries to deliver since %.3f s",
                 server, msg->index, seconds(w->now), seconds(since));
    }
    if (msg->index >= seen->report.commit_index) {
        seen->behind_since = 0;
    }
}

static void see_early(struct witness *w, int server,
                      const struct apply_msg *msg)
{
    const struct seen *seen = &w->servers[server];
    uint64_t commit = seen->report.commit_index;
    if (!seen->reported || msg->index <= commit) {
        return;
    }
    struct text text = claim_begin(w, &w->early_put, server, NULL);
    text_put(&text, "thread %s delivered %sindex %" PRIu64, sim_thread_name(),
             msg->is_snapshot ? "a snapshot up to " : "", msg->index);
    if (seen->life > 1 && !seen->has_delivered && !msg->is_snapshot &&
        commit < seen->disk.base) {
        text_put(&text,
                 " after a restart, with a commit index that was still below "
                 "its saved snapshot at index %" PRIu64,
                 seen->disk.base);
    } else {
        text_put(&text, " before its server had raised and reported its commit "
                        "index");
        put_occasion(w, &text, server);
    }
}

/* A log that has lost its commands has them at indexes from raft_start(). */
static void see_own_entry(struct witness *w, int server,
                          const struct apply_msg *msg)
{
    const struct logged *entry =
        disk_entry(&w->servers[server].disk, msg->index);
    if (!msg->is_snapshot && msg->bytes.size == 0 && entry &&
        entry->command == 0 && w->starting == 0 && w->indexes != DIFFERS &&
        slot_of(w, server, msg->index)->started_at == 0) {
        struct text text = claim_begin(w, &w->own_entry, server, NULL);
        text_put(&text,
                 "server %d delivered the empty entry of term %" PRIu64
                 " at index %" PRIu64 " of its log, which no call of "
                 "raft_start() had added (a no-op or a dummy entry?)",
                 server, entry->term, msg->index);
    }
}

static void see_size(struct witness *w, int server, const struct apply_msg *msg)
{
    struct slot slot = *slot_of(w, server, msg->index);
    if (msg->is_snapshot || slot.command == 0 || msg->bytes.size == slot.size ||
        w->indexes == DIFFERS) {
        return;
    }
    struct text text = claim_begin(w, &w->own_entry, server, NULL);
    text_put(
        &text,
        "server %d delivered index %" PRIu64 " with a size of %zu, but the "
        "command that raft_start() had accepted there has %" PRIu32 " bytes%s",
        server, msg->index, msg->bytes.size, slot.size,
        msg->bytes.size == 0 ? ""
        : msg->bytes.size - slot.text_size <= 1
            ? "; it was cut at its first zero byte, like a string"
        : msg->bytes.size == sizeof(void *) ? "; that is the size of a pointer"
                                            : "");
}

void applies_see(struct witness *w, int server, const struct apply_msg *msg)
{
    struct seen *seen = &w->servers[server];
    check_snapshot(w, server, msg);
    check_order(w, server, msg);
    see_early(w, server, msg);
    see_own_entry(w, server, msg);
    see_size(w, server, msg);
    see_delay(w, server, msg);
    seen->repeats = msg->is_snapshot && msg->index == seen->delivered
                        ? seen->repeats + 1
                        : 0;
    snprintf(seen->put_thread, THREAD_BYTES, "%s", sim_thread_name());
    seen->delivery_gap = seen->has_delivered ? w->now - seen->delivered_at : 0;
    seen->delivered_at = w->now;
    seen->delivered = msg->index;
    seen->has_delivered = true;
    seen->snapshot_put = msg->is_snapshot ? seen->arrivals + 1 : 0;
    if (w->with_sites) {
        sim_site_here(&seen->put_site);
    }
    if (w->indexes == AGREES || seen->saves == 0) {
        commits_see_delivery(w, server, msg->index);
    }
    check_command(w, server, msg);
}
