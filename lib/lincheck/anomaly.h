/* anomaly.h - a short proof that no serial order fits some transactions.
 * Layer: lincheck; public, but not installed. One thread at a time may use a
 * history. Transactions are given by their numbers in the history. */
#ifndef LINCHECK_ANOMALY_H
#define LINCHECK_ANOMALY_H

#include "base/text.h"
#include "lincheck/lincheck.h"

#define LIN_NOBODY SIZE_MAX

/* `from` precedes `to` in every serial order. txn_infer.c says why. */
struct lin_dependency {
    enum lin_dependency_kind {
        LIN_WRITE_READ,  /* `to` read the write of `from` */
        LIN_WRITE_WRITE, /* `reader` saw the writes of both, in this order */
        LIN_READ_WRITE,  /* `from` read without the write of `to` */
        LIN_OVERWRITTEN, /* `reader` follows `from`, and saw `to`'s value */
        LIN_REAL_TIME,   /* `from` had returned when `to` was called */
    } kind;
    size_t from, to;
    /* For real time, these are LIN_NOBODY and 0. */
    size_t reader; /* whose read shows it */
    size_t base;   /* who had last replaced what it read, or LIN_NOBODY */
    uint32_t name; /* of the register, among the history's values */
};

struct lin_anomaly {
    enum lin_anomaly_kind {
        LIN_NO_ANOMALY,
        LIN_CYCLE,
        /* A read that is wrong in any order: */
        LIN_INTERNAL_READ,  /* it contradicts its transaction's earlier write */
        LIN_UNWRITTEN_READ, /* no whole transactions write its value */
        LIN_ABORTED_READ,
        LIN_FUTURE_READ,    /* it has a later write of its own transaction */
        LIN_DUPLICATE_READ, /* it has a write twice */
    } kind;
    /* The transaction that most likely went wrong, and one that contradicts it.
     * For a wrong read these are the writer and the reader, or the reader twice
     * if no single writer is to blame. */
    size_t suspect, witness;
    uint32_t name; /* of the register of a wrong read */
    struct lin_dependency *cycle;
    size_t length;
};

/* Look for a proof for a key that is not linearizable. False: there is no short
 * one, or the model is not lin_registers; *anomaly is then unchanged. Otherwise
 * the caller releases it. */
bool lin_anomaly_find(const struct lin_history *history,
                      const struct lin_key_result *key,
                      struct lin_anomaly *anomaly);
void lin_anomaly_release(struct lin_anomaly *anomaly);

/* What a test that records a history in ns knows beyond that history. */
struct lin_label {
    int64_t id;    /* 7 is shown as T7 */
    int64_t ended; /* when it committed or aborted */
};
typedef struct lin_label lin_labeller(size_t op);

/* Write the proof as one sentence, and then a line for each of its transactions
 * that fits. */
void lin_anomaly_put(struct text *to, const struct lin_history *history,
                     const struct lin_anomaly *anomaly, lin_labeller *label);

/* Write such a line with all steps of the transaction. */
void lin_transaction_put(struct text *to, const struct lin_history *history,
                         size_t op, lin_labeller *label);

#endif
