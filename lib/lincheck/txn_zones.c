/* txn_zones.c - orders the puts of the model kv without a guess.
 * Layer: lincheck. See txn_zones.h. */
#include "lincheck/txn_zones.h"

#include <sys/param.h>

/* One for each transaction. A group's times are kept with its first write. */
struct txn_zone {
    uint32_t head;
    int64_t first_return, last_call;
};

static void join(struct txn_zone *zones, uint32_t head,
                 const struct txn_table *table, uint32_t member)
{
    const struct txn *txn = &table->txns[member];
    zones[member].head = head;
    zones[head].first_return = MIN(zones[head].first_return, txn->ret);
    zones[head].last_call = MAX(zones[head].last_call, txn->call);
}

struct txn_zone *txn_zones_find(struct txn_table *table, int64_t *budget)
{
    struct txn_zone *zones = lab_xcalloc(table->count + 1, sizeof(*zones));
    for (uint32_t i = 0; i < table->count; i++) {
        zones[i] =
            (struct txn_zone){i, table->txns[i].ret, table->txns[i].call};
    }

    for (uint32_t r = 0; r < table->read_count; r++) {
        const struct txn_read *read = &table->reads[r];
        struct txn_sources sources = txn_sources_of(table, read, false, budget);
        if (sources.count == 0) {
            continue;
        }

        uint32_t head = table->writes[sources.writes[0]].txn;
        join(zones, head, table, read->txn);
        for (size_t i = 1; i < sources.count; i++) {
            join(zones, head, table, table->writes[sources.writes[i]].txn);
        }
    }
    return zones;
}

/* Suppose that A must precede B, and B need not precede A. Then each of A's two
 * times is at most one of B's, and a different one, so A's earlier time is at
 * most B's. If those are equal, A's last call is before B's. */
bool txn_zones_precede(const struct txn_zone *zones, uint32_t one,
                       uint32_t other)
{
    const struct txn_zone *a = &zones[zones[one].head];
    const struct txn_zone *b = &zones[zones[other].head];
    int64_t a_begins = MIN(a->first_return, a->last_call);
    int64_t b_begins = MIN(b->first_return, b->last_call);

    if (a_begins != b_begins) {
        return a_begins < b_begins;
    }
    return a->last_call != b->last_call ? a->last_call < b->last_call
                                        : a->head < b->head;
}
