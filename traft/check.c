/* check.c - what no correct node can have sent or saved.
 * Layer: traft. See check.h. */
#include "traft/check.h"

/* No node comes near this distance between a hole and a later slot, and a
 * bitmap still has room to grow beyond it. */
enum { GAP_MAX = TB_SPAN / 4 };

/* ---- Values --------------------------------------------------------------*/

static bool command_is_sound(const struct tr_command *command)
{
    char reason[TR_REASON_SIZE];
    return command->kind != TR_CONFIG ||
           tr_cluster_check(&command->cluster, reason);
}

static enum tr_error check_record(const struct tr_record *r, int64_t end)
{
    if (r->slot < 0 || r->base < 0 || r->base > r->slot) {
        return TR_MALFORMED;
    }
    if (r->slot >= end) {
        return TR_TOO_FAR;
    }
    bool sound =
        r->slot - r->base < GAP_MAX && tb_end(&r->overrides) == r->slot + 1 &&
        tb_end(&r->depends) <= r->slot && command_is_sound(&r->command);
    return sound ? TR_OK : TR_MALFORMED;
}

enum tr_error check_records(const struct tr_records *records, int64_t end,
                            bool placeholders)
{
    int64_t last = -1;
    for (size_t i = 0; i < records->count; i++) {
        const struct tr_record *r = records->at[i];
        bool allowed = placeholders || r->command.kind != TR_PLACEHOLDER;
        enum tr_error error = check_record(r, end);
        if (error || !allowed || r->slot <= last) {
            return error ? error : TR_MALFORMED;
        }
        last = r->slot;
    }
    return TR_OK;
}

enum tr_error check_snapshot(const struct tr_snapshot *snapshot, int64_t reach)
{
    const struct tr_record *config = snapshot ? snapshot->config : NULL;
    if (!snapshot || (config && (config->command.kind != TR_CONFIG ||
                                 !command_is_sound(&config->command)))) {
        return TR_MALFORMED;
    }
    int64_t end = tb_first_hole(&snapshot->applied) + reach;
    return tb_end(&snapshot->applied) > end
               ? TR_TOO_FAR
               : check_records(&snapshot->records, end, false);
}

/* Terms grow by one; a damaged one must not use them up. */
bool is_sound_ballot(struct tr_ballot ballot)
{
    return ballot.term >= 0 && ballot.term < INT64_MAX / 2;
}

/* The log of a new node has the committer {0, 0}, even if its id is negative.
 */
bool is_promised(struct tr_ballot committer, struct tr_ballot promised)
{
    return tr_ballot_compare(committer, promised) <= 0 ||
           tr_ballot_equal(committer, (struct tr_ballot){0, 0});
}

/* ---- Saved states --------------------------------------------------------*/

/* Add the slots that a committed record covers. False: they leave a gap that no
 * log has. */
static bool add_covered(struct tail_bitmap *covered, const struct tr_record *r)
{
    if (r->slot - tb_first_hole(covered) >= GAP_MAX) {
        return false;
    }
    for (int64_t k = tb_next_member(&r->overrides, r->base); k >= 0;
         k = tb_next_member(&r->overrides, k + 1)) {
        bool fits = tb_set(covered, k);
        LAB_ASSERT(fits);
    }
    return true;
}

/* The committed slots are those that the snapshot or a committed record covers.
 */
static bool log_is_sound(const struct tr_saved *saved)
{
    struct tail_bitmap covered =
        tb_copy(saved->snapshot ? &saved->snapshot->applied : NULL);
    int64_t end = tb_first_hole(&saved->committed) + GAP_MAX;
    bool sound = saved->log_offset <= tb_first_hole(&covered);

    for (size_t i = 0; sound && i < saved->records.count; i++) {
        const struct tr_record *r = saved->records.at[i];
        if (r) {
            sound = r->slot == saved->log_offset + (int64_t)i &&
                    r->command.kind != TR_PLACEHOLDER &&
                    check_record(r, end) == TR_OK &&
                    (!tb_has(&saved->committed, r->slot) ||
                     add_covered(&covered, r));
        }
    }

    /* A node allocates each slot from log_offset to the last committed one. */
    int64_t beyond_records =
        tb_end(&covered) - saved->log_offset - (int64_t)saved->records.count;
    sound = sound && tb_equal(&covered, &saved->committed) &&
            beyond_records < GAP_MAX;
    tb_release(&covered);
    return sound;
}

bool tr_saved_check(const struct tr_saved *saved)
{
    return is_sound_ballot(saved->voted_for) &&
           is_sound_ballot(saved->committer) &&
           is_promised(saved->committer, saved->voted_for) &&
           saved->log_offset >= 0 &&
           tb_end(&saved->committed) < INT64_MAX / 2 &&
           (!saved->snapshot ||
            check_snapshot(saved->snapshot, GAP_MAX) == TR_OK) &&
           log_is_sound(saved);
}
