/* applies.c - compares what a server delivers with what it has saved.
 * Layer: tester/debug/diagnose. See witness.h. Paper: Figure 2, the first rule
 * for all servers, and step 8 of Figure 13. */
#include "tester/cluster/oracle/oracle_apply.h"
#include "tester/debug/diagnose/witness.h"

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

/* The oracle says that the order is wrong; this says where it went wrong. After
 * a restart, the service may have read the snapshot itself. */
static void check_order(struct witness *w, int server,
                        const struct apply_msg *msg)
{
    const struct seen *seen = &w->servers[server];
    const char *what = msg->is_snapshot ? "a snapshot up to " : "";
    bool skips = !msg->is_snapshot && msg->index > seen->delivered + 1;
    bool again = msg->is_snapshot && msg->index == seen->delivered &&
                 seen->snapshot_put == seen->arrivals + 1;
    if (!skips && !again && msg->index + msg->is_snapshot > seen->delivered) {
        return;
    }
    enum mistake kind =
        msg->is_snapshot || (skips && seen->saved_snapshot > seen->delivered)
            ? WRONG_SNAPSHOT_DELIVERY
            : DELIVERY_OUT_OF_ORDER;
    if (seen->has_delivered) {
        forbidden_step(w, kind, server, NULL, to_entries_from(msg->index),
                       "server %d put %sindex %" PRIu64
                       " on its apply channel after index %" PRIu64,
                       server, what, msg->index, seen->delivered);
    } else if (seen->life == 1) {
        forbidden_step(w, kind, server, NULL, to_entries_from(msg->index),
                       "server %d began by delivering %sindex %" PRIu64, server,
                       what, msg->index);
    } else if (!again && log_of(w, server) && w->indexes == AGREES &&
               !w->lab->test->service &&
               seen->disk.base == seen->saved_snapshot) {
        forbidden_step(
            w, DELIVERY_OUT_OF_ORDER, server, NULL, to_entries_from(msg->index),
            "after a restart, server %d began by delivering %sindex %" PRIu64
            ", but its log started at index %" PRIu64,
            server, what, msg->index, seen->delivered + 1);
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
        forbidden_step(w, WRONG_SNAPSHOT_DELIVERY, server, NULL,
                       to_entries_from(msg->index),
                       "server %d delivered its snapshot up to index %" PRIu64
                       " as a command, without setting is_snapshot",
                       server, msg->index);
    } else if (is_saved && msg->is_snapshot &&
               msg->index != seen->saved_snapshot &&
               seen->disk.base == seen->saved_snapshot &&
               !is_made(&seen->debts[OWES_ENTRY].claim)) {
        forbidden_step(
            w, WRONG_SNAPSHOT_DELIVERY, server, NULL,
            to_entries_from(msg->index),
            "server %d delivered its saved snapshot, which ends at index "
            "%" PRIu64 ", with index %" PRIu64,
            server, seen->saved_snapshot, msg->index);
    } else if (msg->is_snapshot && msg->index == seen->saved_snapshot &&
               oracle_snapshot_index(msg->bytes) != msg->index) {
        forbidden_step(w, WRONG_SNAPSHOT_DELIVERY, server, NULL,
                       to_entries_from(msg->index),
                       "server %d delivered %s for index %" PRIu64
                       " in place of the snapshot that it had saved",
                       server,
                       msg->bytes.size == 0 ? "no bytes" : "other bytes",
                       msg->index);
    }
}

static void check_command(struct witness *w, int server,
                          const struct apply_msg *msg)
{
    const struct disk *log = log_of(w, server);
    const struct logged *entry = log ? disk_entry(log, msg->index) : NULL;
    uint64_t command = command_mark(msg->bytes);
    struct slot *slot = slot_of(w, server, msg->index);
    if (!entry || (msg->is_snapshot &&
                   (entry->command != command || w->lab->test->service))) {
        return;
    }
    uint64_t other = command == 0 ? 0 : find_command(log, command);
    if (msg->is_snapshot) {
        forbidden_step(w, WRONG_DELIVERY, server, NULL,
                       to_entries_from(msg->index),
                       "server %d delivered the command at index %" PRIu64
                       " with is_snapshot set",
                       server, msg->index);
    } else if (entry->command == command) {
        slot->term = entry->term;
        slot->applied = command;
    } else if (entry->command == 0 || entry->command != slot->command) {
        return; /* the saved entry is not known to be the right one */
    } else if (other > 0) {
        forbidden_step(w, WRONG_DELIVERY, server, NULL,
                       to_entries_from(msg->index),
                       "server %d delivered index %" PRIu64
                       " with the command that it had saved at index %" PRIu64,
                       server, msg->index, other);
    } else {
        forbidden_step(
            w, WRONG_DELIVERY, server, NULL, to_entries_from(msg->index),
            "server %d delivered %s for index %" PRIu64
            " in place of the command that it had saved there",
            server, command == 0 ? "no bytes" : "other bytes", msg->index);
    }
}

/* A test that waits for the entry meanwhile sees only needless heartbeats. */
static void see_delay(struct witness *w, int server,
                      const struct apply_msg *msg)
{
    struct seen *seen = &w->servers[server];
    sim_ns since = seen->behind_since;
    bool is_calm = !w->lab->stalling && !w->unsteady && !w->lab->test->service;
    if (is_calm && w->sent_indexes == AGREES &&
        msg->index == seen->undelivered.index &&
        seen->undelivered.at + SILENCE_MOST / 4 < w->now) {
        claim(w, NO_MISTAKE, &w->hints[HINT_LATE_DELIVERY], server, NULL,
              "server %d delivered index %" PRIu64 ", %" PRIu64
              " ms after a request had told it that this index was committed",
              server, msg->index, (w->now - seen->undelivered.at) / SIM_MS);
    } else if (is_calm && since != 0 && since + SILENCE_MOST / 4 < w->now) {
        claim(w, NO_MISTAKE, &w->hints[HINT_LATE_DELIVERY], server, NULL,
              "server %d delivered index %" PRIu64
              ", but committed entries had been waiting since %.3f s",
              server, msg->index, seconds(since));
    }
    if (msg->index >= seen->report.commit_index) {
        seen->behind_since = 0;
    }
}

static void see_content(struct witness *w, int server,
                        const struct apply_msg *msg)
{
    const struct seen *seen = &w->servers[server];
    struct slot slot = *slot_of(w, server, msg->index);
    const struct logged *entry = disk_entry(&seen->disk, msg->index);
    if (seen->reported && msg->index > seen->report.commit_index) {
        claim(w, EARLY_DELIVERY, &w->early_put, server, NULL,
              "server %d delivered %sindex %" PRIu64
              " when its reported commit index was %" PRIu64,
              server, msg->is_snapshot ? "a snapshot up to " : "", msg->index,
              seen->report.commit_index);
    }
    if (msg->is_snapshot || w->starting > 0) {
        return;
    }
    /* A follower may only pass on what the leader has sent. */
    if (!slot.is_started && msg->bytes.size == 0 && entry &&
        entry->command == 0 && seen->led == entry->term) {
        claim(w, OWN_ENTRY_DELIVERED, &w->own_entry, server, NULL,
              "server %d delivered an empty entry at index %" PRIu64
              ", which no call of raft_start() had returned",
              server, msg->index);
    } else if (slot.is_started && slot.starter == server &&
               slot.started_in == seen->term && msg->bytes.size != slot.size) {
        claim(w, WRONG_DELIVERY, &w->own_entry, server, NULL,
              "server %d delivered %zu bytes for index %" PRIu64
              ", but the command given to raft_start() had %" PRIu32,
              server, msg->bytes.size, msg->index, slot.size);
    }
}

void applies_see(struct witness *w, int server, const struct apply_msg *msg)
{
    struct seen *seen = &w->servers[server];
    check_snapshot(w, server, msg);
    check_order(w, server, msg);
    see_content(w, server, msg);
    see_delay(w, server, msg);
    seen->delivered_at = w->now;
    seen->delivered = msg->index;
    seen->has_delivered = true;
    seen->snapshot_put = msg->is_snapshot ? seen->arrivals + 1 : 0;
    commits_see_delivery(w, server, msg->index);
    check_command(w, server, msg);
}
