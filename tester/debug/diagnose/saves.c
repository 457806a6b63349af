/* saves.c - compares each save with the one before, and with what was promised.
 * Layer: tester/debug/diagnose. See witness.h. Paper: Figure 2, persistent
 * state. */
#include <string.h>

#include "tester/cluster/oracle/oracle_apply.h"
#include "tester/debug/diagnose/witness.h"

bool term_at(const struct disk *log, uint64_t index, uint64_t *term)
{
    const struct logged *entry = disk_entry(log, index);
    *term = entry ? entry->term : log->base_term;
    return entry || (index == log->base && (log->has_base_term || index == 0));
}

static bool has_indexes(const struct witness *w, const struct disk *disk)
{
    return disk->readable && (w->indexes == AGREES || disk->count == 0) &&
           (disk->base == 0 || w->base_agrees);
}

const struct disk *log_of(const struct witness *w, int server)
{
    const struct seen *seen = &w->servers[server];
    return has_indexes(w, &seen->disk) &&
                   !is_made(&seen->debts[OWES_ENTRY].claim) &&
                   (seen->started <= disk_last(&seen->disk) ||
                    seen->log_changed > seen->led)
               ? &seen->disk
               : NULL;
}

/* ---- Debts --------------------------------------------------------------*/

struct claim *debt_of(struct witness *w, int server, enum debt debt,
                      uint64_t term, uint64_t index)
{
    struct seen *seen = &w->servers[server];
    seen->debts[debt].term = term;
    seen->debts[debt].index = index;
    return &seen->debts[debt].claim;
}

static struct risk risk_of(const struct seen *seen, enum debt debt)
{
    uint64_t term = seen->debts[debt].term, index = seen->debts[debt].index;
    if (debt == OWES_VOTE) {
        return index == 0 ? to_election(term) : to_terms_from(term);
    }
    return debt == OWES_ENTRY ? to_commit(disk_last(&seen->disk), SO_FAR)
                              : to_entries_from(seen->saved_snapshot);
}

void debt_is_made(struct witness *w, int server, enum debt debt)
{
    const struct seen *seen = &w->servers[server];
    w->has_owed = true;
    if (must_save(w)) {
        forbidden_steps_add_unsaved(w, &seen->debts[debt].claim,
                                    risk_of(seen, debt));
    }
}

void debt_is_forbidden_step(struct witness *w, int server, enum debt debt)
{
    const struct seen *seen = &w->servers[server];
    struct risk risk = risk_of(seen, debt);

    /* A server that has lost an acknowledged entry may never get it again. */
    risk.kind = debt == OWES_ENTRY ? RISKS_ENTRIES : risk.kind;
    if (is_made(&seen->debts[debt].claim)) {
        forbidden_steps_add(w, &seen->debts[debt].claim, risk);
    }
}

/* A vote with an index is owed only as a later term. A Raft may keep entries
 * that its snapshot covers. */
static bool is_paid(const struct seen *seen, enum debt debt)
{
    const struct disk *disk = &seen->disk;
    uint64_t term = seen->debts[debt].term, index = seen->debts[debt].index;
    const struct logged *entry = disk_entry(disk, index);
    if (!disk->readable) {
        return true;
    }
    switch (debt) {
    case OWES_VOTE:
        return disk->term > term || (disk->term == term && index == 0 &&
                                     (!disk->has_vote || disk->vote >= 0));
    case OWES_ENTRY:
        /* A later leader may have replaced it. */
        return index <= disk->base || (entry && entry->term == term) ||
               (disk->term > seen->acknowledged_term &&
                seen->holds.leader_term > seen->acknowledged_term);
    default:
        return disk->base <= seen->saved_snapshot;
    }
}

void saves_see_crash(struct witness *w, int server)
{
    struct seen *seen = &w->servers[server];
    for (int debt = 0; debt < DEBTS; debt++) {
        seen->debts[debt].claim.proven_at = w->now;
        debt_is_forbidden_step(w, server, (enum debt)debt);
        seen->debts[debt].claim.text[0] = '\0';
    }
    seen->holds.sure = (struct position){0, 0};
}

/* ---- Saves --------------------------------------------------------------*/

/* The first command that a save holds shows whether indexes are understood. */
static void test_indexes(struct witness *w, const struct disk *disk)
{
    for (size_t i = disk->count; w->indexes == UNTESTED && i > 0; i--) {
        const struct logged *entry = &disk->log[i - 1];
        if (w->probe.index > 0 && entry->term == w->probe.entry.term &&
            entry->command == w->probe.entry.command) {
            w->indexes = disk->base + i == w->probe.index ? AGREES : DIFFERS;
        }
    }
}

void saves_see_start(struct witness *w, int server,
                     const struct event_call *call)
{
    struct seen *seen = &w->servers[server];
    if (call->term == seen->led && call->index > seen->started) {
        seen->started = call->index;
    }
    w->probe.index = call->index;
    w->probe.entry = (struct logged){call->term, command_mark(call->value)};
    test_indexes(w, &seen->disk);
    appends_catch_up(w, server);
}

static void check_term(struct witness *w, int server, const struct disk *was)
{
    const struct disk *is = &w->servers[server].disk;
    if (is->term < was->term) {
        forbidden_step(w, TERM_LOWERED, server, NULL, to_terms_from(is->term),
                       "server %d lowered its saved term from %" PRIu64
                       " to %" PRIu64,
                       server, was->term, is->term);
    }
}

static void check_base(struct witness *w, int server, const struct disk *was)
{
    const struct disk *is = &w->servers[server].disk;
    uint64_t term = slot_of(w, server, is->base)->term;
    if (is->base < was->base) {
        forbidden_step(
            w, WRONG_TRIM, server, NULL, to_entries_from(is->base),
            "server %d moved the start of its saved log back from index "
            "%" PRIu64 " to index %" PRIu64,
            server, was->base, is->base);
    } else if (is->has_base_term && term != 0 && is->base_term != term) {
        forbidden_step(w, WRONG_TRIM, server, NULL, to_entries_from(is->base),
                       "server %d saved term %" PRIu64
                       " for snapshot index %" PRIu64
                       ", which has term %" PRIu64,
                       server, is->base_term, is->base, term);
    }
}

/* Why the server had to keep an entry; NULL: it may have conflicted. */
static const char *reason_to_keep(const struct witness *w, int server,
                                  uint64_t index, struct logged entry)
{
    const struct seen *seen = &w->servers[server];
    uint64_t term = seen->disk.term;
    if (seen->restarted && seen->handlers == 0 &&
        !(seen->restored && index > disk_last(&seen->disk))) {
        return "it had saved before its crash";
    }
    if (term == seen->acknowledged_term && index <= seen->acknowledged) {
        return "it had acknowledged to its current leader";
    }
    if (leads(seen) && seen->led == term) {
        return "it had to keep as the leader of this term";
    }
    const struct group *group = group_of(w, server);
    for (int i = group->first; i < group_end(group); i++) {
        const struct disk *log = log_of(w, i);
        if (w->servers[i].led != term || !log || log->term != term) {
            continue;
        }
        const struct logged *same = disk_entry(log, index);
        if (same && same->term == entry.term) {
            return "did not conflict with the leader's log";
        }
    }
    return seen->may_truncate || !knows(w, OF_LOG) ||
                   seen->disk.base != seen->spare.base
               ? NULL
               : "no leader had told it to overwrite";
}

static void check_log(struct witness *w, int server, const struct disk *was)
{
    struct seen *seen = &w->servers[server];
    const struct disk *is = &seen->disk;
    uint64_t index = (is->base > was->base ? is->base : was->base) + 1;
    const struct logged *old, *new;
    for (;; index++) {
        old = disk_entry(was, index);
        new = disk_entry(is, index);
        if (!old || !new || old->term != new->term ||
            old->command != new->command) {
            break;
        }
    }
    const char *reason = old ? reason_to_keep(w, server, index, *old) : NULL;
    if (reason) {
        forbidden_step(w, ENTRY_REMOVED, server, NULL, to_entries_from(index),
                       "server %d %s the entry at index %" PRIu64 ", which %s",
                       server, new ? "replaced" : "removed", index, reason);
    }
}

/* Terms never decrease along a log. If an old entry now follows a later term,
 * it had to go with the entry or the log that was replaced before it. */
static void check_leftovers(struct witness *w, int server,
                            const struct disk *was)
{
    const struct disk *is = &w->servers[server].disk;
    for (uint64_t index = is->base + 1; index <= disk_last(is); index++) {
        const struct logged *entry = disk_entry(is, index);
        const struct logged *old = disk_entry(was, index);
        uint64_t before, before_was;
        if (!old || old->term != entry->term ||
            !term_at(is, index - 1, &before) || before <= entry->term ||
            !term_at(was, index - 1, &before_was) || before_was == before) {
            continue;
        }
        forbidden_step(
            w, CONFLICT_KEPT, server, NULL, to_entries_from(index),
            "server %d replaced its conflicting entry at index %" PRIu64
            "%s, but kept the entries after it",
            server, index - 1, index - 1 == is->base ? " by a snapshot" : "");
        return;
    }
}

/* Only the tester's own snapshots say where they end. */
static void check_snapshot(struct witness *w, int server)
{
    struct seen *seen = &w->servers[server];
    uint64_t base = seen->disk.base;
    if (w->lab->test->service || !w->base_agrees ||
        is_paid(seen, OWES_SNAPSHOT) ||
        (seen->input.request.kind == ASKS_SNAPSHOT &&
         seen->input.request.index == base &&
         seen->input.request.data_index ==
             seen->saved_snapshot) /* as it was sent */
        || is_made(&seen->debts[OWES_SNAPSHOT].claim)) {
        return;
    }
    struct claim *debt = debt_of(w, server, OWES_SNAPSHOT, 0, base);
    if (seen->saved_snapshot == 0) {
        claim(w, SNAPSHOT_NOT_SAVED, debt, server, NULL,
              "server %d saved a log that starts after index %" PRIu64
              " without a snapshot",
              server, base);
    } else {
        claim(w, SNAPSHOT_NOT_SAVED, debt, server, NULL,
              "server %d saved a log that starts after index %" PRIu64
              ", but its saved snapshot ends at index %" PRIu64,
              server, base, seen->saved_snapshot);
    }
}

/* A Raft may save the index of its first entry, which is one higher. Its first
 * snapshot shows whether it does: the log then seems to grow by one entry. */
/* Does the log end with the same entry, but at another index? A command that
 * was submitted again would be at both indexes. */
static bool has_moved_end(const struct disk *is, const struct disk *was)
{
    if (is->count == 0 || disk_last(was) <= is->base || was->count == 0 ||
        disk_last(is) == disk_last(was)) {
        return false;
    }

    struct logged end = is->log[is->count - 1], old = was->log[was->count - 1];
    const struct logged *kept = disk_entry(is, disk_last(was));
    const struct logged *before = disk_entry(was, disk_last(is));
    return end.command != 0 && end.command == old.command &&
           end.term == old.term && !(kept && kept->command == end.command) &&
           !(before && before->command == end.command);
}

static void check_trimming(struct witness *w, int server,
                           const struct disk *was)
{
    const struct seen *seen = &w->servers[server];
    const struct disk *is = &seen->disk;
    uint64_t index = seen->pending[CALLS_SNAPSHOT].index;
    if (w->indexes != AGREES || seen->pending[CALLS_SNAPSHOT].number == 0 ||
        w->lab->test->service || index != seen->saved_snapshot) {
        return;
    }
    bool is_exact = w->base_agrees ||
                    (was->base == 0 && disk_last(is) == disk_last(was) &&
                     seen->handlers == 0 &&
                     seen->pending[CALLS_SNAPSHOT].arrivals == seen->arrivals);
    if (is->base > was->base && is->base > index + !is_exact) {
        forbidden_step(w, WRONG_TRIM, server, NULL, to_entries_from(index),
                       "server %d trimmed its log up to index %" PRIu64
                       ", but raft_snapshot() was called for index %" PRIu64,
                       server, is->base, index);
    } else if (is->base == index && index > was->base && was->count > 0 &&
               is->count >= was->count && seen->starting == 0 &&
               seen->started <= disk_last(was) && seen->handlers == 0) {
        forbidden_step(
            w, WRONG_TRIM, server, NULL, to_entries_from(index),
            "server %d moved the start of its log in raft_snapshot() for "
            "index %" PRIu64 ", but kept its length, so it now ends at index "
            "%" PRIu64 " instead of %" PRIu64,
            server, index, disk_last(is), disk_last(was));
    } else if (is->base == index && index > was->base &&
               has_moved_end(is, was)) {
        forbidden_step(
            w, WRONG_TRIM, server, NULL, to_entries_from(index),
            "server %d trimmed its log in raft_snapshot() for index %" PRIu64
            ", and its last entry moved from index %" PRIu64
            " to index %" PRIu64,
            server, index, disk_last(was), disk_last(is));
    } else if (is->base == was->base && is->base < index &&
               index + is->count == disk_last(was)) {
        forbidden_step(w, WRONG_TRIM, server, NULL, to_entries_from(index),
                       "server %d trimmed its log in raft_snapshot() for index "
                       "%" PRIu64 ", but saved %" PRIu64
                       " as the last index of the snapshot",
                       server, index, is->base);
    }
}

/* Only a snapshot moves the start of a log, and it removes the first entries.
 * If they are all still there, each of them now has another index. */
static void check_shift(struct witness *w, int server, const struct disk *was)
{
    const struct disk *is = &w->servers[server].disk;
    if (w->indexes != AGREES || w->lab->test->service ||
        is->base <= was->base || was->count == 0 || is->count < was->count) {
        return;
    }
    for (size_t i = 0; i < was->count; i++) {
        if (was->log[i].command == 0 || is->log[i].term != was->log[i].term ||
            is->log[i].command != was->log[i].command) {
            return;
        }
    }
    forbidden_step(w, WRONG_TRIM, server, NULL, to_entries_from(was->base + 1),
                   "server %d saved %" PRIu64
                   " as the last index of its snapshot "
                   "without saving a new snapshot or trimming its log",
                   server, is->base);
}

static void check_size(struct witness *w, int server, struct bytes state)
{
    uint64_t term = w->servers[server].term;
    if (state.size == 0 && term > 0 && must_save(w)) {
        forbidden_step(
            w, STATE_DAMAGED, server, NULL, to_terms_from(0),
            "server %d passed 0 bytes to the persister as its state in "
            "term %" PRIu64,
            server, term);
    }
}

/* Each save is read whole, which takes quadratic time if a log keeps growing.
 * After a few seconds' worth, continue as if the format were unknown. */
static void limit_reading(struct witness *w, size_t bytes)
{
    enum { READ_MB_MAX = 1000, CALM_READ_MB_MAX = 40, CALM_S = 10 };
    /* The retries of a stuck service fill its log for minutes. */
    bool is_calm =
        w->lab->test->service && w->calm_since + CALM_S * SIM_SECOND < w->now;
    w->bytes_read += bytes;
    if (w->bytes_read >> 20 < (is_calm ? CALM_READ_MB_MAX : READ_MB_MAX) ||
        !w->format.type) {
        return;
    }
    w->format.type = NULL;
    snprintf(w->unread[OF_SAVES], CLAIM_BYTES,
             "the saves after the first %d MB", (int)(w->bytes_read >> 20));
    for (int i = 0; i < w->count; i++) {
        struct seen *seen = &w->servers[i];
        memset(seen->debts, 0, sizeof(seen->debts));
        seen->disk.readable = seen->spare.readable = false;
    }
    w->base_agrees = false;
}

static void note_unread(struct witness *w, bool lacks_base)
{
    struct text text = {w->unread[OF_SAVES], w->unread[OF_SAVES] + CLAIM_BYTES};
    text_put(&text, "the saved state, because ");
    w->lacks_base = lacks_base;
    if (lacks_base) {
        text_put(&text, "the record %s lacks `last_included_index`",
                 w->format.type->name);
    } else if (w->format.type) {
        text_put(&text, "it is not one %s record", w->format.type->name);
    } else {
        put_disk_gaps(&text, w->lab->servers[0].impl.rpcs);
    }
}

void saves_see(struct witness *w, int server,
               const struct persister_event *save)
{
    struct seen *seen = &w->servers[server];
    struct disk was = seen->disk;
    struct disk *is = &seen->disk;
    *is = seen->spare;
    seen->spare = was;
    limit_reading(w, save->state.size);
    read_disk(is, &w->format, save->state);
    bool is_readable = is->readable;
    if (!is->has_base && save->snapshot.size > 0) { /* where does it start? */
        *is = (struct disk){.log = is->log, .room = is->room};
    }
    seen->saves++;
    seen->saved_snapshot = oracle_snapshot_index(save->snapshot);
    bool same_snapshot = seen->snapshot_mark == command_mark(save->snapshot);
    seen->snapshot_mark = command_mark(save->snapshot);
    seen->last_save = sight(w, server, 0);
    check_size(w, server, save->state);
    /* A Raft may also change to a format of its own, so this is no forbidden
     * step. */
    if (was.readable && w->format.type && !is_readable &&
        !is_made(&w->garbled)) {
        claim(w, STATE_DAMAGED, &w->garbled, server, NULL,
              "server %d saved bytes that are no longer a valid %s record",
              server, w->format.type->name);
    }
    if (!is->readable && knows(w, OF_SAVES) && save->state.size > 0) {
        note_unread(w, is_readable);
    }
    test_indexes(w, is);
    senders_see_save(w, server);
    w->base_agrees |= is->base > 0 && is->base == seen->compacted;
    if (is->readable && was.readable) {
        check_term(w, server, &was);
        check_trimming(w, server, &was);
        if (same_snapshot && seen->pending[CALLS_SNAPSHOT].number == 0) {
            check_shift(w, server, &was);
        }
    }
    if (has_indexes(w, is) && has_indexes(w, &was)) {
        check_base(w, server, &was);
        if (!is_made(&seen->debts[OWES_ENTRY].claim)) {
            check_log(w, server, &was);
            check_leftovers(w, server, &was);
        }
    }
    if (disk_last(is) != disk_last(&was) ||
        (is->count > 0 && was.count > 0 &&
         is->log[is->count - 1].term != was.log[was.count - 1].term)) {
        seen->log_changed = is->term;
    }
    check_snapshot(w, server);
    for (int debt = 0; debt < DEBTS; debt++) {
        if (is_paid(seen, (enum debt)debt)) {
            seen->debts[debt].claim.text[0] = '\0';
        }
    }
    seen->restarted = false;
}

/* A leader never deletes entries, whether or not it saves the result. */
void saves_see_report(struct witness *w, int server,
                      struct lab_state_report was)
{
    const struct seen *seen = &w->servers[server];
    const struct disk *log = log_of(w, server);
    if (seen->reported && seen->report.role == LAB_LEADER && log &&
        w->indexes == AGREES && was.last_index == disk_last(log) &&
        seen->report.last_index < was.last_index &&
        seen->report.term == was.term) {
        forbidden_step(
            w, ENTRY_REMOVED, server, NULL,
            to_entries_from(seen->report.last_index + 1),
            "server %d cut its log from index %" PRIu64 " back to index "
            "%" PRIu64 " %s the leader of term %" PRIu64,
            server, was.last_index, seen->report.last_index,
            was.role == LAB_LEADER ? "while it was" : "when it became",
            was.term);
    }
}

/* ---- Restarts -----------------------------------------------------------*/

void saves_see_term(struct witness *w, int server, uint64_t term)
{
    const struct seen *seen = &w->servers[server];
    if (seen->restarted && seen->disk.readable && term < seen->disk.term) {
        forbidden_step_in(w, STATE_NOT_RESTORED, server, "raft_make",
                          to_terms_from(term),
                          "server %d was in term %" PRIu64
                          " after a restart, but it had saved term %" PRIu64,
                          server, term, seen->disk.term);
    }
}

/* A report of nothing at all may have come before the saved state was read. */
void saves_see_restart(struct witness *w, int server)
{
    struct seen *seen = &w->servers[server];
    const struct disk *log = log_of(w, server);
    if (!seen->restarted || !seen->reported ||
        (seen->report.term == 0 && seen->report.last_index == 0)) {
        return;
    }
    saves_see_term(w, server, seen->report.term);
    seen->restored = log && seen->report.last_index == disk_last(log);
    if (log && seen->handlers == 0 && w->reports_log && w->indexes == AGREES &&
        seen->report.last_index != disk_last(log)) {
        forbidden_step_in(
            w, STATE_NOT_RESTORED, server, "raft_make",
            to_entries_from(log->base),
            "server %d reported last index %" PRIu64
            " after a restart, but it had saved a log up to index %" PRIu64,
            server, seen->report.last_index, disk_last(log));
    }
}
