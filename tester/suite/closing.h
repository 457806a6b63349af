/* closing.h - the last screen of `raftlab test --brief`.
 * Layer: tester/suite. It waits for processes in the cage, and changes neither
 * a verdict nor the exit status. */
#ifndef TESTER_SUITE_CLOSING_H
#define TESTER_SUITE_CLOSING_H

#include "tester/suite/suite.h"

/* Print the one thing to look at next, in at most 20 lines: the first failure,
 * a safety rule that a passing run broke, a forbidden step in a run that has
 * not failed, or the warnings. Only the step is new if the style has shown all
 * failures. */
void closing_print(struct suite *suite);

/* Print only a forbidden step of a run that was not applicable, which becomes
 * the last failure. False: none was found. */
bool closing_print_inapplicable(const struct suite *suite);

/* Print the line "Next:", with the command that explains an outcome. `options`
 * are those with which the run fails. */
void closing_print_next(struct options options, const struct lab_test *test,
                        const struct outcome *outcome);

/* Has the solution printed something? The output of a run that died may be the
 * tester's or libc's last words. */
bool outcome_has_printed(const struct outcome *outcome);

#endif
