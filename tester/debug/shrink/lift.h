/* lift.h - retells a recorded run as steps without times.
 * Layer: tester/debug/shrink.
 *
 * It knows no message by name. Who leads comes from lab_state(), voters are
 * those who answered the candidate, and a leader reaches a server if that saves
 * or commits after its request. The result is a guess that a run must confirm.
 */
#ifndef TESTER_DEBUG_SHRINK_LIFT_H
#define TESTER_DEBUG_SHRINK_LIFT_H

#include "tester/debug/shrink/plan.h"

/* Append the steps to a plan with as many servers as the tape has. clerks: the
 * run has a key/value service. */
void lift(struct tape *tape, bool clerks, struct shrink_plan *plan);

#endif
