/* livelock.c - keeps a runner from waiting for several endless loops.
 * Layer: tester/run/process. See livelock.h. */
#include "tester/run/process/livelock.h"

bool livelock_holds_up(const struct slot *slots, size_t count,
                       const struct slot *slot)
{
    for (const struct slot *other = slots; other < slots + count; other++) {
        bool is_earlier = !slot->repeats || other->number < slot->number;
        bool may_loop =
            other->has_looped || (slot->has_looped && slot_is_busy(other));
        if (is_earlier && may_loop) {
            return true;
        }
    }
    return false;
}

size_t livelock_drop_unwanted(struct slot *slots, size_t count,
                              runner_wanted wanted, void *context)
{
    size_t killed = 0;
    for (struct slot *slot = slots; slot < slots + count; slot++) {
        bool has_job = slot_is_busy(slot) || slot->repeats || slot->shortened;
        if (!has_job || wanted(slot->job, context)) {
            continue;
        }

        killed += slot_is_busy(slot);
        slot->repeats = slot->shortened = slot->has_looped = false;
        slot_dismiss(slot);
        if (slot->partner) {
            slot_dismiss(slot->partner);
        }
    }
    return killed;
}
