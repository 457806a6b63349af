/* turning.h - the moment at which a stalled run stopped making progress.
 * Layer: tester/debug/diagnose, internal. In the process of one run.
 *
 * The end of a wait shows only what kept repeating. The mistake usually lies
 * where the repetition began. Nothing here needs the names of fields. */
#ifndef TESTER_DEBUG_DIAGNOSE_TURNING_H
#define TESTER_DEBUG_DIAGNOSE_TURNING_H

#include "tester/debug/diagnose/witness.h"

/* Before the run, and after the witness has begun to listen. */
void turning_follow(const struct witness *w);

/* After it, each adds a line and returns its moment, or adds nothing and
 * returns a moment whose time is 0. */

/* The longest time in which a leader sent nothing, if that breaks R5. */
struct moment put_silence(struct text *text);

/* The first of the refusals with which a link between two servers ends. */
struct moment put_first_refusal(struct text *text);

#endif
