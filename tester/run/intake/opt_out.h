/* opt_out.h - the names by which code can switch the race detector off, or can
 * tell that it was built for it (docs/grading.md).
 * Layer: tester/run/intake. Thread-safe; nothing blocks. */
#ifndef TESTER_RUN_INTAKE_OPT_OUT_H
#define TESTER_RUN_INTAKE_OPT_OUT_H

#include "base/bytes.h"

/* The name that this token of a source contains, as a static string, or NULL.
 * `rest` is the text after the token, where an attribute has its arguments. */
const char *opt_out_name(struct bytes token, struct bytes rest);

#endif
