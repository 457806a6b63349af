/* raftlog_apply.c - the log: applying and reading entries.
 * Layer: raftcore. raftcore/SPEC.md §4.4; etcd's log.go. */
#include "base/assert.h"
#include "raftcore/fatal.h"
#include "raftcore/format.h"
#include "raftcore/inline.h"
#include "raftcore/raftlog.h"

/* ---- Applying ------------------------------------------------------------*/

/* How much is handed out is paced by bytes: accept_applying() counts a batch,
 * this takes it off again. While the limit is reached nothing more is handed
 * out, so that an application which is slow to apply does not collect the log
 * in memory. Only a
 * batch of one entry may exceed it. */
ALWAYS_INLINE void raftlog_applied_to(struct raftlog *log, uint64_t index,
                                      uint64_t bytes)
{
    if (index > log->committed || index < log->applied) {
        failure_set(log->failure, RC_STORAGE_BROKEN,
                    "applied(" D64 ") is out of range [prevApplied(" D64
                    "), committed(" D64 ")]",
                    index, log->applied, log->committed);
        return;
    }
    log->applied = index;
    if (log->applying < index) { /* by a snapshot, which was not handed out */
        log->applying = index;
    }
    log->applying_bytes =
        log->applying_bytes > bytes ? log->applying_bytes - bytes : 0;
    log->applying_paused = log->applying_bytes >= log->applying_bytes_max;
}

/* With synchronous writes an entry may be handed out to be applied together
 * with being handed out to be written: the application does the one after the
 * other. With asynchronous writes it has to be durable first, as nothing orders
 * the two threads; a node must not apply what a crash may take from its log. */
static uint64_t max_appliable_index(const struct raftlog *log,
                                    bool allow_unstable)
{
    uint64_t stable = log->unstable.offset - 1;
    return allow_unstable || log->committed < stable ? log->committed : stable;
}

ALWAYS_INLINE void raftlog_accept_applying(struct raftlog *log, uint64_t index,
                                           uint64_t bytes, bool allow_unstable)
{
    if (index > log->committed) {
        rc_fatal("applying(" D64 ") is out of range [prevApplying(" D64
                 "), committed(" D64 ")]",
                 index, log->applying, log->committed);
    }
    LAB_ASSERT(index >= log->applying);
    log->applying = index;
    log->applying_bytes += bytes;
    /* Pause also if the entry after index did not fit: else it would be handed
     * out at once as the first of a batch of its own, and the limit would be
     * exceeded by an entry. */
    log->applying_paused = log->applying_bytes >= log->applying_bytes_max ||
                           index < max_appliable_index(log, allow_unstable);
}

/* A snapshot has to be applied before entries that follow it. */
static bool may_apply(const struct raftlog *log)
{
    return !log->applying_paused && !log->unstable.snapshot;
}

bool raftlog_has_next_committed(const struct raftlog *log, bool allow_unstable)
{
    return may_apply(log) &&
           log->applying < max_appliable_index(log, allow_unstable);
}

ALWAYS_INLINE struct rc_entries
raftlog_next_committed(const struct raftlog *log, bool allow_unstable)
{
    struct rc_entries entries = {NULL, NULL, 0};
    if (!raftlog_has_next_committed(log, allow_unstable)) {
        return entries;
    }
    uint64_t hi = max_appliable_index(log, allow_unstable) + 1;
    if (log->applying_bytes >= log->applying_bytes_max) {
        rc_fatal("applying entry size (" D64 "-" D64 ")=%" PRId64
                 " not positive",
                 log->applying_bytes_max, log->applying_bytes,
                 (int64_t)(log->applying_bytes_max - log->applying_bytes));
    }
    enum rc_error error =
        raftlog_slice(log, log->applying + 1, hi,
                      log->applying_bytes_max - log->applying_bytes, &entries);
    if (error != RC_OK) {
        failure_set(log->failure, RC_STORAGE_BROKEN,
                    "unexpected error when getting unapplied entries (%s)",
                    rc_error_text(error));
    }
    return entries;
}

/* ---- Reading -------------------------------------------------------------*/

/* Check [lo, hi) against the log, fatally if it is behind its end. Whether lo
 * is compacted the storage will say when it is asked for entries: asking it
 * here for its first index would cost a call more for each message. */
static ALWAYS_INLINE enum rc_error check_bounds(const struct raftlog *log,
                                                uint64_t lo, uint64_t hi)
{
    uint64_t last = raftlog_last_index(log);
    if (lo > hi) {
        rc_fatal("invalid slice " D64 " > " D64, lo, hi);
    }
    if (log->unstable.snapshot && lo < log->unstable.offset) {
        return RC_COMPACTED;
    }
    if (hi > last + 1) {
        uint64_t first = raftlog_first_index(log);
        if (lo < first) {
            return RC_COMPACTED;
        }
        rc_fatal("slice[" D64 "," D64 ") out of bound [" D64 "," D64 "]", lo,
                 hi, first, last);
    }
    return RC_OK;
}

/* Return true if they are the first of lo .. hi - 1, at least one. */
static bool is_part(const struct rc_entries *entries, uint64_t lo, uint64_t hi)
{
    const struct rc_entry *entry = entries->at, *end = entry + entries->count;
    uint64_t term = 1;
    if (entries->count - 1 >= hi - lo) {
        return false;
    }
    do {
        if (entry->index != lo++ || entry->term < term) {
            return false;
        }
        term = entry->term;
    } while (++entry < end);
    return true;
}

static ALWAYS_INLINE enum rc_error read_stable(const struct raftlog *log,
                                               uint64_t lo, uint64_t hi,
                                               uint64_t max_bytes,
                                               struct rc_entries *entries)
{
    enum rc_error error =
        log->storage.entries(log->storage.self, lo, hi, max_bytes, entries);
    if (error == RC_UNAVAILABLE) {
        failure_set(log->failure, RC_STORAGE_BROKEN,
                    "entries[" D64 ":" D64 ") is unavailable from storage", lo,
                    hi);
    } else if (error != RC_OK && error != RC_COMPACTED) {
        failure_set(log->failure, RC_STORAGE_BROKEN, "unexpected error (%s)",
                    rc_error_text(error));
    } else if (error == RC_OK && !is_part(entries, lo, hi)) {
        failure_set(log->failure, RC_STORAGE_BROKEN,
                    "the storage has other entries than " D64 " to " D64
                    " where these should be",
                    lo, hi - 1);
        rc_entries_release(entries);
        error = RC_UNAVAILABLE;
    }
    return error;
}

static ALWAYS_INLINE struct rc_entries read_unstable(const struct raftlog *log,
                                                     uint64_t lo, uint64_t hi,
                                                     uint64_t max_bytes)
{
    struct rc_entries entries = unstable_slice(&log->unstable, lo, hi);
    rc_entries_cut(&entries,
                   rc_entries_within(entries.at, entries.count, max_bytes));
    return entries;
}

/* Add unstable entries behind what the storage returned, within the limit. One
 * entry that exceeds it is taken only as the first of all. */
static NEVER_INLINE void add_unstable(const struct raftlog *log, uint64_t hi,
                                      uint64_t max_bytes,
                                      struct rc_entries *entries)
{
    LAB_ASSERT(hi > log->unstable.offset);
    uint64_t size = max_bytes == RC_NO_LIMIT
                        ? 0
                        : rc_entries_size(entries->at, entries->count);
    if (size >= max_bytes) {
        return;
    }
    struct rc_entries more =
        read_unstable(log, log->unstable.offset, hi, max_bytes - size);
    if (more.count > 1 || max_bytes == RC_NO_LIMIT ||
        size + rc_entries_size(more.at, more.count) <= max_bytes) {
        struct rc_entries all = rc_entries_join(entries, &more);
        rc_entries_release(entries);
        *entries = all;
    }
    rc_entries_release(&more);
}

ALWAYS_INLINE enum rc_error raftlog_slice(const struct raftlog *log,
                                          uint64_t lo, uint64_t hi,
                                          uint64_t max_bytes,
                                          struct rc_entries *entries)
{
    uint64_t offset = log->unstable.offset;
    *entries = (struct rc_entries){NULL, NULL, 0};
    enum rc_error error = check_bounds(log, lo, hi);
    if (error == RC_OK && lo == hi && lo < raftlog_first_index(log)) {
        error = RC_COMPACTED;
    }
    if (error != RC_OK || lo == hi) {
        return error;
    }
    if (lo >= offset) {
        *entries = read_unstable(log, lo, hi, max_bytes);
        return RC_OK;
    }
    uint64_t cut = hi < offset ? hi : offset;
    error = read_stable(log, lo, cut, max_bytes, entries);
    /* Fewer than asked for: the limit was reached in the storage's part. */
    if (error == RC_OK && hi > offset && entries->count == cut - lo) {
        add_unstable(log, hi, max_bytes, entries);
    }
    return error;
}

ALWAYS_INLINE enum rc_error raftlog_entries(const struct raftlog *log,
                                            uint64_t lo, uint64_t max_bytes,
                                            struct rc_entries *entries)
{
    uint64_t last = raftlog_last_index(log);
    *entries = (struct rc_entries){NULL, NULL, 0};
    return lo > last ? RC_OK
                     : raftlog_slice(log, lo, last + 1, max_bytes, entries);
}

enum rc_error raftlog_scan(
    const struct raftlog *log, uint64_t lo, uint64_t hi, uint64_t page_bytes,
    bool (*found)(void *context, const struct rc_entries *page), void *context)
{
    while (lo < hi) {
        struct rc_entries page;
        enum rc_error error = raftlog_slice(log, lo, hi, page_bytes, &page);
        if (error != RC_OK) {
            return error;
        }
        size_t count = page.count;
        bool done = found(context, &page);
        rc_entries_release(&page);
        if (done) {
            return RC_OK;
        }
        LAB_ASSERT(count > 0 && count <= hi - lo);
        lo += count;
    }
    return RC_OK;
}
