/* failing_run.h - the failing run that a command line names.
 * Layer: tester/debug/shrink. For the commands shrink and why. */
#ifndef TESTER_DEBUG_SHRINK_FAILING_RUN_H
#define TESTER_DEBUG_SHRINK_FAILING_RUN_H

#include "tester/debug/shrink/story.h"

struct failing_run_command {
    const char *name;
    const char *output; /* without -o, which must have the same ending */
    /* Print what there is to say. False: one line says what went wrong. */
    bool (*tell)(struct story *story, const char *stem);
    /* Or, for any run and without a picture: returns the exit status. */
    int (*tell_only)(struct story *story);
};

/* Record the run, print its failure, call tell, and draw the picture. Returns
 * the exit status. */
int failing_run_main(const struct options *options,
                     const struct failing_run_command *command);

#endif
