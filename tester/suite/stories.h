/* stories.h - stories for the failures of a suite.
 * Layer: tester/suite.
 *
 * With --explain DIR the first failure of each test gets one. Without it, the
 * first failure of `raftlab test` on a terminal does. */
#ifndef TESTER_SUITE_STORIES_H
#define TESTER_SUITE_STORIES_H

#include "tester/suite/suite.h"

/* Make the folder of --explain. False: one line says why it cannot be used. */
bool stories_prepare(const struct options *options);

/* A test has ended: give its failure a story and a picture, if one is due. That
 * changes no verdict, even if it goes wrong. */
void stories_add(struct suite *suite, const struct tally *result);

#endif
