/* gaps.h - what a passing run has not tested.
 * Layer: tester/cluster/harness. Plain data, as part of a verdict. Thread-safe
 * for different values; nothing blocks.
 *
 * A pass proves less if a check was off, or if a step of its scenario did
 * nothing. Neither says anything against the code under test. */
#ifndef TESTER_CLUSTER_HARNESS_GAPS_H
#define TESTER_CLUSTER_HARNESS_GAPS_H

#include <stddef.h>
#include <stdint.h>

#include "base/text.h"

/* Why a check was off. gaps.c has a sentence for each. */
enum unchecked {
    UNCHECKED_AS_GRADED,
    UNCHECKED_GROUPS,
    UNCHECKED_SAVING_OPTIONAL,
    UNCHECKED_NOT_SAVED,
    UNCHECKED_UNSEARCHABLE,
    UNCHECKED_TIMERS,
    UNCHECKED_HELD_UP,
    UNCHECKED_NO_TIME,
    UNCHECKED_NOT_ELECTED,
    UNCHECKED_NO_TIME_TO_LEAD,
    UNCHECKED_KINDS
};

enum { GAPS_STEPS = 1000, GAPS_REASONS = 8, GAPS_REASON_BYTES = 160 };

/* All zero: there is none. */
struct gaps {
    uint32_t unchecked;       /* a bit for each enum unchecked */
    uint8_t idle[GAPS_STEPS]; /* by step: 1 + its reason; 0: it had an effect */
    char reasons[GAPS_REASONS][GAPS_REASON_BYTES];
};

void gaps_add_unchecked(struct gaps *gaps, enum unchecked why);

/* Step `at`, from 0, has had no effect. The reason is a clause, and is copied.
 */
void gaps_add_idle(struct gaps *gaps, size_t at, const char *why);

/* Why a step has had no effect; borrowed. "": the reason is not known, or not
 * the same in all runs. NULL: it has had one. */
const char *gaps_idle(const struct gaps *gaps, size_t at);

/* Add another run: keep the checks that either run has lacked, and the steps
 * that did nothing in both. */
void gaps_merge(struct gaps *all, const struct gaps *run);

/* Add the checks that were off, as words that can follow "not checked:". */
void gaps_put_unchecked(struct text *to, const struct gaps *gaps);

#endif
