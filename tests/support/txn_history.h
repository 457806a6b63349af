/* txn_history.h - histories of transactions, as Elle's workloads produce them.
 * Layer: tests. */
#ifndef TESTS_SUPPORT_TXN_HISTORY_H
#define TESTS_SUPPORT_TXN_HISTORY_H

#include <stdint.h>
#include <stdio.h>

/* The clients are always busy. A transaction has one to four steps on ten keys,
 * each of which is replaced by a new key after 32 writes. One in 50 fails, and
 * one in 50 never returns; half of the latter take effect. */
struct txn_history {
    int transactions, clients;
    bool overwrites; /* registers instead of lists */
    bool is_wrong;   /* near the end, a read misses a write that has returned */
};

/* Write it as EDN. */
void txn_history_write(const struct txn_history *shape, uint64_t seed,
                       FILE *to);

#endif
