/* taped.h - a tape on the command line, in place of a test and a seed.
 * Layer: tester/run/setup. */
#ifndef TESTER_RUN_SETUP_TAPED_H
#define TESTER_RUN_SETUP_TAPED_H

#include "tester/cluster/harness/test.h"
#include "tester/run/setup/options.h"
#include "tester/util/hash.h"

/* Does this argument name a tape? It ends with ".tape", or the file begins as
 * one. */
bool taped_is(const char *name);

/* The test of a tape: its body does what the test did there. */
struct taped {
    struct lab_test test;
    char hash[17];                       /* of the run on the tape */
    bool has_passed;                     /* that run */
    char impl[256];                      /* the name of its plug-in */
    char raftlab[32];                    /* the version that recorded it */
    struct hash program_hash, impl_hash; /* empty: unknown */
};

/* Do these options leave the run to a tape? If not, one line was printed. */
bool taped_allows(const struct options *given);

/* Read the tape, and set the options with which it was recorded. False: it
 * cannot be played, and one line was printed. One per process. */
bool taped_open(const char *path, struct options *options, struct taped *taped);

/* Was a replay with this hash the run on the tape? */
bool taped_is_same(const struct taped *taped, uint64_t hash);

/* Print whether a replay with this hash was the run on the tape, and if not,
 * what has changed since. impl: the path of the plug-in that was replayed. */
void taped_compare(const struct taped *taped, uint64_t hash, const char *impl);

#endif
