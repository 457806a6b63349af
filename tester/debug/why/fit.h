/* fit.h - fits steps and an explanation into the rows that a screen has left.
 * Layer: tester/debug/why, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_WHY_FIT_H
#define TESTER_DEBUG_WHY_FIT_H

#include "tester/debug/follow/explanation.h"
#include "tester/debug/shrink/retold.h"
#include "tester/debug/view/passages.h"
#include "tester/debug/why/remarks.h"

struct room {
    size_t rows, width; /* once the terminal has wrapped the lines */
};

/* Print the remarks that fit, then every numbered step, and between the steps
 * the items that fit. */
void fit_print(const struct remarks *remarks, const struct retold *steps,
               const struct explanation *explanation, struct room room,
               struct passages *to);

#endif
