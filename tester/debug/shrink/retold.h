/* retold.h - the steps of a scenario as lines of text, which retell.h makes.
 * Layer: tester/debug/shrink. */
#ifndef TESTER_DEBUG_SHRINK_RETOLD_H
#define TESTER_DEBUG_SHRINK_RETOLD_H

#include <stddef.h>
#include <stdint.h>

enum { TOLD_BYTES = 320 };

/* A numbered step of a scenario, or a detail of one, with its indentation. */
struct told_line {
    uint64_t at; /* virtual microseconds */
    bool is_detail;
    char text[TOLD_BYTES];
};

struct retold {
    struct told_line *lines; /* the caller frees them */
    size_t count;
};

#endif
