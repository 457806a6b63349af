/* checkup.h - compiles and runs a tiny plug-in, for raftlab doctor.
 * Layer: tester/run/setup. One thread; forks. */
#ifndef TESTER_RUN_SETUP_CHECKUP_H
#define TESTER_RUN_SETUP_CHECKUP_H

#include "tester/run/setup/options.h"

enum checkup_step {
    CHECKUP_COMPILE, /* by cc with the options of "raftlab flags" */
    CHECKUP_RUN,     /* that plug-in, in the cage */
    CHECKUP_BUILD,   /* compile it again, as "raftlab build --cage=weak" does */
    CHECKUP_HANDIN,  /* write its source into a zip file, and find it there */
    CHECKUP_PLAY,    /* serve a connection from this machine, as to a browser */
    CHECKUP_STEPS
};

struct checkup {
    bool is_tried; /* false: a step that it needs has failed */
    bool works;
    char why[512]; /* it does not; safe to print */
};

/* Try each step in a temporary directory, which is removed afterwards. */
void checkup_run(const struct options *options,
                 struct checkup steps[CHECKUP_STEPS]);

/* Likewise, compile and link a file in C++ as a grade does. */
struct checkup checkup_cxx(const struct options *options);

/* Is a compiler for C++ installed, or named by CXX? It may still not work. */
bool checkup_has_cxx(void);

#endif
