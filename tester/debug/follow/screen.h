/* screen.h - what an explanation is about, and the room that it has.
 * Layer: tester/debug/follow. */
#ifndef TESTER_DEBUG_FOLLOW_SCREEN_H
#define TESTER_DEBUG_FOLLOW_SCREEN_H

#include <stdio.h>

#include "tester/cluster/harness/verdict.h"

enum { TOLD_BYTES = 320 };

struct inquiry {
    enum {
        INTO_SERVICE, /* the failure of a service or of a course's protocol */
        INTO_MISTAKE, /* of a Raft, at the moment */
        INTO_STALL,   /* any other failure of a Raft; the moment may be none */
        INTO_CRASH,   /* also a deadlock or a bad access, at the sites */
        INTO_SERVER,  /* what the moment's server did last */
    } kind;
    struct moment moment;
    uint64_t last_fault; /* its time in microseconds, if there is no moment */
    /* Borrowed. The place is that of the mistake or of the bad access. */
    const struct code_site *place;
    const struct code_sites *sites;
};

/* A numbered step of a scenario, or a detail of one, with its indentation. */
struct told_line {
    uint64_t at; /* virtual microseconds */
    bool is_detail;
    char text[TOLD_BYTES];
};

struct screen {
    size_t rows, width;            /* once the terminal has wrapped the lines */
    const struct told_line *lines; /* borrowed; in their order */
    size_t line_count;
};

#endif
