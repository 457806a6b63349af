/* txn_table.h - what transactions read and write, and from which writes a value
 * comes.
 * Layer: lincheck, internal.
 *
 * In a serial order no transaction sees a part of another. So all steps of one
 * transaction on one register count as a single write, which either replaces
 * the value or appends to it. Likewise, a read tells about other transactions
 * only what remains after its own transaction's appends are taken off.
 *
 * An operation of the model kv counts as a transaction with one step. */
#ifndef LINCHECK_TXN_TABLE_H
#define LINCHECK_TXN_TABLE_H

#include "lincheck/history.h"

#define TXN_NONE UINT32_MAX

struct txn {
    int64_t call, ret; /* LIN_OPEN if it is open or aborted */
    uint32_t op;       /* in the history */
    bool is_aborted;
    uint32_t first_read, first_write; /* the next transaction's are the ends */
};

struct txn_write {
    uint32_t txn, reg;
    bool replaces;
    struct bytes text; /* not empty, unless it replaces */
};

/* Only committed transactions have reads. */
struct txn_read {
    uint32_t txn, reg;
    bool contradicts_own_write;
    struct bytes value;
};

struct txn_table {
    struct txn *txns; /* in the order of their calls, and one for the ends */
    struct txn_write *writes;
    struct txn_read *reads;
    uint32_t count, write_count, read_count, reg_count;
    struct values *names; /* a register's number is that of its name */
    struct bytes initial; /* of each register */
    /* For txn_sources_of(): */
    const struct txn_write **sorted; /* by group, then by text */
    uint32_t *group_start;
    struct txn_split *splits;
    uint32_t *sources;
};

/* The table borrows from the history, whose values may grow. */
void txn_table_init(struct txn_table *table, const struct lin_history *history,
                    const uint32_t *ops, size_t count);
void txn_table_release(struct txn_table *table);

struct txn_sources {
    enum { SOURCES_NONE, SOURCES_UNIQUE, SOURCES_AMBIGUOUS } kind;
    const uint32_t *writes; /* if unique, in order; valid until the next call */
    size_t count;
};

/* A register's value is the initial one or the text of the last write that
 * replaced it, followed by the appends since. Find the sequences of writes that
 * spell the value of this read. If there is only one, every serial order has
 * exactly these writes last before the read. A write may occur twice in it, so
 * that the caller can name that fault.
 *
 * The work is subtracted from *budget. If that runs out, the result is
 * SOURCES_AMBIGUOUS, from which nothing follows. */
struct txn_sources txn_sources_of(struct txn_table *table,
                                  const struct txn_read *read,
                                  bool with_aborted, int64_t *budget);

#endif
