/* chance.c - the random choices that episodes and workloads share.
 * Layer: tester/cluster/harness. See chance.h. */
#include "tester/cluster/harness/chance.h"

#include "base/assert.h"
#include "tester/cluster/harness/lab.h"

bool chance_one_in(struct cluster *c, uint64_t n)
{
    return lab_random(c, n) == 0;
}

int chance_log(struct cluster *c, int most)
{
    LAB_ASSERT(most > 0);
    unsigned powers = 32 - (unsigned)__builtin_clz((unsigned)most);
    int low = 1 << lab_random(c, powers);
    int value = low + (int)lab_random(c, (uint64_t)low);
    return value < most ? value : most;
}

size_t chance_weighted(struct cluster *c, const unsigned *weights, size_t count)
{
    unsigned sum = 0;
    size_t at = 0;
    for (size_t i = 0; i < count; i++) {
        sum += weights[i];
    }
    LAB_ASSERT(sum > 0);
    for (uint64_t rest = lab_random(c, sum); rest >= weights[at]; at++) {
        rest -= weights[at];
    }
    LAB_ASSERT(at < count);
    return at;
}

int chance_member(struct cluster *c, unsigned set)
{
    LAB_ASSERT(set != 0);
    for (uint64_t skip = lab_random(c, (uint64_t)__builtin_popcount(set));
         skip > 0; skip--) {
        set &= set - 1;
    }
    return __builtin_ctz(set);
}

int chance_server(struct cluster *c)
{
    return (int)lab_random(c, (uint64_t)c->lab->count);
}

unsigned chance_servers(struct cluster *c, unsigned set)
{
    LAB_ASSERT(c->lab->count < 32);
    return (unsigned)lab_random(c, UINT64_C(1) << c->lab->count) & set;
}
