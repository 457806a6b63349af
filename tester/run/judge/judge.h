/* judge.h - comes to the verdict of a run without the code under test.
 * Layer: tester/run/judge; includes harness. What it guarantees: docs/judge.md.
 */
#ifndef TESTER_RUN_JUDGE_JUDGE_H
#define TESTER_RUN_JUDGE_JUDGE_H

#include "tester/cluster/harness/test.h"

/* In the process of a run, before lab_test_run(): write the transcript to fd.
 * The run is simulated and does not explore. */
void judge_witness(const struct lab_run *run, int fd);

/* In another process, in place of lab_test_run(): run the test with puppets
 * that follow the transcript in fd, which may hold any bytes. The verdict is
 *
 *     pass, not applicable   the test ends so, and the transcript ends there
 *     unknown                likewise
 *     fail                   a rule of provenance.h is broken
 *     internal               a course's test breaks down here, too
 *     no verdict             anything else; the sentence says what
 *
 * unless a limit or a fatal signal ends the process as in any run. */
void judge_run(const struct lab_test *test, const struct lab_run *run, int fd,
               struct verdict *verdict);

#endif
