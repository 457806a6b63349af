/* picture.h - the page of `why`, which has room for all of the evidence.
 * Layer: tester/debug/why, internal. Not on a fiber, and not thread-safe. */
#ifndef TESTER_DEBUG_WHY_PICTURE_H
#define TESTER_DEBUG_WHY_PICTURE_H

#include "tester/debug/why/evidence.h"

/* Write the page, or write it again, and store in `has_picture` what is also
 * returned. This repeats the run, and blocks. */
bool evidence_draw(struct evidence *evidence);

#endif
