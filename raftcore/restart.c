/* restart.c - refuses a start at which the node would forget members.
 * Layer: raftcore. raftcore/SPEC.md §5.1.
 *
 * The storage has the members as of its snapshot, and no entry up to
 * config.applied is handed out again. A change between the two would never take
 * effect, and the node could commit with a quorum of its former members. It
 * cannot make the change itself, because the application may have rejected it.
 *
 * DEVIATION: etcd starts with the former members. */
#include "base/assert.h"
#include "raftcore/core.h"
#include "raftcore/must.h"

enum { PAGE_BYTES = 1 << 20 };

/* The application must have rejected a change that is malformed or impossible,
 * so such a change is skipped. */
static bool replay_page(void *tracker, const struct rc_entries *page)
{
    for (size_t i = 0; i < page->count; i++) {
        struct rc_conf_change cc;
        struct rc_text why = {NULL, 0, 0};
        if (page->at[i].type == RC_ENTRY_NORMAL) {
            continue;
        }

        enum rc_error error = rc_conf_change_decode(&page->at[i], &cc);
        must_have_memory(error);
        if (error == RC_OK) {
            (void)rc_reconfigure(tracker, page->at[i].index, &cc, &why);
        }
        rc_conf_change_release(&cc);
        rc_text_release(&why);
    }
    return false;
}

/* Would the applied entries from this index on lead to other members? */
static bool would_change(struct core *core, const struct rc_conf_state *stored,
                         uint64_t from)
{
    struct rc_tracker tracker = {.max_inflight = 1};
    struct rc_text why = {NULL, 0, 0};
    bool restored = rc_reconfigure_restore(&tracker, from, stored, &why);
    LAB_ASSERT(restored);

    enum rc_error error = raftlog_scan(&core->log, from, core->log.applied + 1,
                                       PAGE_BYTES, replay_page, &tracker);
    if (error != RC_OK) {
        failure_set(&core->failure, RC_STORAGE_BROKEN,
                    "error scanning applied entries from " D64 ": %s", from,
                    rc_error_text(error));
    }

    struct rc_conf_state after = rc_tracker_conf_state(&tracker);
    bool differs = !rc_conf_state_equivalent(stored, &after);
    rc_conf_state_release(&after);
    rc_tracker_release(&tracker);
    return differs;
}

static bool are_outdated(struct core *core, const struct rc_conf_state *stored)
{
    const struct rc_storage *storage = &core->config.storage;
    uint64_t first = raftlog_first_index(&core->log);
    struct rc_snapshot *snapshot = NULL;

    /* The log is asked first, because a snapshot may be expensive to load. */
    if (!would_change(core, stored, first)) {
        return false;
    }
    if (!storage->snapshot ||
        storage->snapshot(storage->self, &snapshot) != RC_OK || !snapshot) {
        return true;
    }

    /* A storage whose members are not the snapshot's keeps them up to date by
     * itself. And the log may begin before the snapshot. */
    bool outdated = rc_conf_state_equivalent(stored, &snapshot->conf_state) &&
                    (snapshot->index < first ||
                     would_change(core, stored, snapshot->index + 1));
    rc_snapshot_drop(snapshot);
    return outdated;
}

void core_check_stored_members(struct core *core,
                               const struct rc_conf_state *stored)
{
    if (core->failure.error == RC_OK && are_outdated(core, stored)) {
        failure_set(&core->failure, RC_STORAGE_BROKEN,
                    "the log changes the members between the snapshot and "
                    "config.applied (" D64 "); restart at the snapshot's "
                    "index, or pass the members as of config.applied to "
                    "rc_rawnode_resume()",
                    core->log.applied);
    }
}
