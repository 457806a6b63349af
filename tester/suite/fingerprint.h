/* fingerprint.h - how a run ended, to be compared with another run of its seed
 * (--verify).
 * Layer: tester/suite. */
#ifndef TESTER_SUITE_FINGERPRINT_H
#define TESTER_SUITE_FINGERPRINT_H

#include "tester/cluster/harness/verdict.h"

struct fingerprint {
    enum verdict_kind kind;
    enum sim_end end;
    uint64_t hash, steps;
    sim_ns now;
};

struct fingerprint fingerprint_of(const struct verdict *verdict);

/* Make the verdict "nondeterministic" if the first run ended differently. A run
 * that was stopped ended at a random place, and is not compared. */
void fingerprint_compare(struct verdict *verdict,
                         const struct fingerprint *first);

#endif
