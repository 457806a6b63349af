/* transcribe.h - the tape of a shrunk run as a scenario that is "like" its
 * test. Layer: tester/debug/shrink. See cluster/scenario/like/like.h.
 *
 * Times are rounded and messages are named by their method, so the result is
 * another run, which may pass. */
#ifndef TESTER_DEBUG_SHRINK_TRANSCRIBE_H
#define TESTER_DEBUG_SHRINK_TRANSCRIBE_H

#include "tester/cluster/scenario/format/scenario.h"
#include "tester/debug/shrink/actions.h"

/* What becomes of messages that were lost, late or repeated by chance. A fault
 * by kind is one rule in each of these. */
enum wording {
    AS_KINDS,   /* rules for every message of a method on a link */
    AS_COUNTED, /* rules for the nth message after a step */
    AS_RULES,   /* rules for the next message after a time */
    AS_CHANCE,
};

/* The scenario that only runs the test, with its own choices as at the seed.
 * The caller releases it. */
struct scenario transcribe_whole(const struct lab_test *test, uint64_t seed);

/* The same for what the actions did on their tape. It has no steps if one of
 * them has no words in a scenario, or if this wording would change nothing. */
struct scenario transcribe(FILE *tape, const struct actions *actions,
                           enum wording wording);

#endif
