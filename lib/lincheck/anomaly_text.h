/* anomaly_text.h - the sentences of a proof, for reports on a file.
 * Layer: lincheck, internal. The operation with number 7 is called T7. */
#ifndef LINCHECK_ANOMALY_TEXT_H
#define LINCHECK_ANOMALY_TEXT_H

#include "lincheck/anomaly.h"

enum { ANOMALY_SENTENCE_BYTES = 400 };

/* What is wrong with the read of an anomaly that is no cycle. */
void anomaly_put_read(struct text *to, const struct lin_history *history,
                      const struct lin_anomaly *anomaly);

/* Why one transaction precedes another. */
void anomaly_put_dependency(struct text *to, const struct lin_history *history,
                            const struct lin_dependency *dependency);

/* Return all transactions that these sentences name, in ascending order. The
 * caller frees them. */
size_t *anomaly_transactions(const struct lin_history *history,
                             const struct lin_anomaly *anomaly, size_t *count);

/* Print the sentences on lines of 80 columns. */
void anomaly_print(FILE *to, const struct lin_history *history,
                   const struct lin_anomaly *anomaly);

#endif
