/* listing.h - prints chosen statements as a compiler quotes code.
 * Layer: tester/debug/why, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_WHY_LISTING_H
#define TESTER_DEBUG_WHY_LISTING_H

#include "tester/debug/follow/explanation.h"

struct listing {
    size_t width;
    const struct quote *foremost; /* whose values may take a row of their own */
    const struct quote *named; /* whose function was named last; may be NULL */
};

bool quotes_share_function(const struct quote *one, const struct quote *other);

/* Print the chosen quotes, and each unlock that lies between two of them, in
 * rows that need no wrapping. */
void listing_print(struct listing *listing, const struct excerpt *excerpt,
                   const bool chosen[QUOTES_MAX], FILE *to);

/* Print a condition with its function, its counts and the way that it went. */
void listing_print_condition(const struct condition *condition,
                             struct run_counts runs, size_t width, FILE *to);

#endif
