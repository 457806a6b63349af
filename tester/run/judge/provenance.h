/* provenance.h - rules that servers break if they share memory.
 * Layer: tester/run/judge, internal.
 *
 * All servers of a run lie in one process. If they keep one log there, they
 * agree without any protocol, and their transcript is true. So the judge asks
 * where each thing that a server knows has come from. Unlike the rules of
 * oracle/oracle_causes.h these need no save and no lab_state(), which such
 * servers would leave out. docs/judge.md has the arguments. */
#ifndef TESTER_RUN_JUDGE_PROVENANCE_H
#define TESTER_RUN_JUDGE_PROVENANCE_H

#include "tester/cluster/harness/test.h"

/* Apply the rules to the run of this process, which has not begun. */
void provenance_begin(const struct lab_test *test);

/* Has one of them failed the run? */
bool provenance_broken(void);

#endif
