/* map_changes.c - random joins and leaves, for the controller of shardctrler.
 * Layer: tester/labs. See map_changes.h. */
#include "tester/labs/map_changes.h"

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/groups.h"

struct map_call draw_change(struct cluster *c, const int *gids, int count,
                            unsigned *joined, int kept)
{
    unsigned all = (1U << count) - 1;
    bool leaves = *joined == all ||
                  (__builtin_popcount(*joined) > kept && chance_one_in(c, 2));
    unsigned open = leaves ? *joined : all & ~*joined;
    int most = __builtin_popcount(open) - (leaves ? kept : 0);
    struct map_call call = {.op = leaves ? MAP_LEAVE : MAP_JOIN};
    call.count = chance_one_in(c, 3) ? most : chance_log(c, most);
    for (int i = 0; i < call.count; i++) {
        int member = chance_member(c, open);
        open ^= 1U << member;
        *joined ^= 1U << member;
        call.numbers[i] = gids[member];
    }
    return call;
}

struct map_call draw_group_change(struct cluster *c, unsigned *joined)
{
    int gids[CHANGE_NUMBERS_MAX], count = group_count(c) - 1;
    for (int i = 0; i < count; i++) {
        gids[i] = group_gid(c, i + 1);
    }
    return draw_change(c, gids, count, joined, 1);
}
