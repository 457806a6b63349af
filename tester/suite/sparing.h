/* sparing.h - gives the costly tests of a lab fewer seeds than the others.
 * Layer: tester/suite. Not thread-safe; only sparing_read() blocks.
 *
 * A rubric can afford only one or two seeds for a test of size, such as one
 * that builds a very long log. Further seeds tell little there, and would take
 * most of the time of a command that runs the whole lab. */
#ifndef TESTER_SUITE_SPARING_H
#define TESTER_SUITE_SPARING_H

#include "tester/run/setup/selection.h"

/* Read the rubric of --spare, if that is given, and keep it until the process
 * ends. False: one line says what is wrong. */
[[nodiscard]] bool sparing_read(const struct options *options);

/* How many seeds a test gets if the others get `asked`: from 1 to that. */
uint64_t sparing_seeds(const struct lab_test *test, uint64_t asked);

/* For --race: remove the costly tests in which a grade does not look for races
 * either, unless no other would remain. Returns their names, which the caller
 * frees; NULL: there are none. */
char *sparing_leave_out(struct selection *selection);

#endif
