/* listing.h - prints chosen statements as a compiler quotes code.
 * Layer: tester/debug/follow, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_FOLLOW_LISTING_H
#define TESTER_DEBUG_FOLLOW_LISTING_H

#include "tester/debug/follow/excerpt.h"

struct listing {
    const struct facts *facts;
    const struct code_map *code;
    size_t width;
    int function; /* that was named last; -1: none */
};

/* Print the quotes that are marked as chosen, in rows that need no wrapping. */
void listing_print(struct listing *listing, const struct excerpt *excerpt,
                   FILE *to);

#endif
