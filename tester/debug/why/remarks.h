/* remarks.h - the lines of a failure that its explanation must not lose.
 * Layer: tester/debug/why, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_WHY_REMARKS_H
#define TESTER_DEBUG_WHY_REMARKS_H

#include <stddef.h>

struct evidence;

enum { REMARKS_MAX = 32 };

/* A screen gives its rows to remarks in this order, and to all of them before
 * it gives any to a weak hint. */
enum weight {
    NAMES_CAUSE,      /* what was also found, or who holds an awaited mutex */
    CONCERNS_FAILURE, /* an observation about the server in question */
    LIES_BESIDE,
};

struct remarks {
    size_t count;
    struct remark {
        enum weight weight;
        char *whole; /* a line, with its end */
        char *brief; /* the same without the members of a request */
    } at[REMARKS_MAX];
};

/* The caller releases them with remarks_free(). */
struct remarks remarks_of(const struct evidence *evidence);
void remarks_free(struct remarks *remarks);

#endif
