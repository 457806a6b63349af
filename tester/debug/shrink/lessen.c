/* lessen.c - makes the numbers in a step about shards smaller.
 * Layer: tester/debug/shrink. See lessen.h. */
#include "tester/debug/shrink/lessen.h"

#include "tester/cluster/harness/message_faults.h"

enum { BACKLOG_MOST = 8 }; /* of changes that nobody has waited for: D6 */

static bool clear(int *number)
{
    bool was_set = *number != 0;
    *number = 0;
    return was_set;
}

static bool clear_flag(bool *flag)
{
    bool was_set = *flag;
    *flag = false;
    return was_set;
}

static bool halve(int *number)
{
    bool is_large = *number > 1;
    *number -= *number / 2;
    return is_large;
}

/* Leave the lowest or the highest of several bits out. */
static bool drop_bit(uint32_t *set, uint32_t among, bool is_lowest)
{
    unsigned bits = *set & among;
    if (__builtin_popcount(bits) < 2) {
        return false;
    }
    *set &=
        ~(1U << (is_lowest ? __builtin_ctz(bits) : 31 - __builtin_clz(bits)));
    return true;
}

static bool lessen_fill(struct scenario_step *step, int way)
{
    return way == 0   ? clear(&step->count)
           : way == 1 ? clear(&step->fill.bytes)
           : way == 2 ? halve(&step->fill.keys)
                      : halve(&step->fill.bytes);
}

static bool lessen_changes(struct scenario_step *step, int way)
{
    int *times = &step->reshard.times;
    if (way == 0 && halve(times)) {
        if (*times == 1) {
            *times = step->ms = 0;
        }
        return true;
    }
    return way == 1 ? *times <= BACKLOG_MOST && clear_flag(&step->and_put)
                    : way == 2 && clear_flag(&step->and_recover);
}

bool lessen_step(struct scenario_step *step, int way)
{
    switch (step->kind) {
    case LIKE_FILL:
        return lessen_fill(step, way);
    case LIKE_MOVE_SHARD:
    case LIKE_REGROUP:
        return lessen_changes(step, way);
    case LIKE_OUTAGE:
        return way < 2 && drop_bit(&step->outage.groups, INT32_MAX, way == 0);
    case LIKE_DISTURB:
        return way < 2 &&
               drop_bit(&step->disturb.faults, MESSAGE_FAULTS, way == 0);
    case LIKE_DEMAND_MOVE:
        *step = (struct scenario_step){LIKE_DEMAND_KEYS,
                                       .after_ms = step->after_ms};
        return true;
    default:
        return false;
    }
}
