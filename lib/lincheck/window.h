/* window.h - proofs from few events that no order comes past a return.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_WINDOW_H
#define LINCHECK_WINDOW_H

#include "lincheck/search.h"

/* A refutation for search_options. */
bool window_refutes(const struct partition *part, struct lin_history *history,
                    uint32_t at, const struct search_options *options,
                    uint64_t steps);

#endif
