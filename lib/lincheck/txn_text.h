/* txn_text.h - transactions in the notation of their file.
 * Layer: lincheck, internal. Long values are abbreviated. */
#ifndef LINCHECK_TXN_TEXT_H
#define LINCHECK_TXN_TEXT_H

#include "base/text.h"
#include "lincheck/history.h"

/* The name of a register, given as an element of list.h: :x */
void txn_put_name(struct text *to, const struct lin_history *history,
                  struct bytes name);

/* [[:append :x 3] [:r :y [1 2]]], with only the ends of long lists. */
void txn_put_steps(struct text *to, const struct lin_history *history,
                   const struct lin_op *op);

/* The same on lines of 80 columns, with much more of each list. */
void txn_print_steps(FILE *to, int indent, const struct lin_history *history,
                     const struct lin_op *op);

/* What a state holds in the registers that `op` reads: :x is [1 2], :y is 3 */
void txn_put_state(struct text *to, const struct lin_history *history,
                   uint32_t state, const struct lin_op *op);

/* Print a line, broken at spaces outside strings so that it fits 80 columns. */
void txn_print_wrapped(FILE *to, int indent, const char *line);

#endif
