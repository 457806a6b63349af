/* lvalue.h - finds the variable that a text such as "rf->next[peer]" denotes.
 * Layer: tester/debug/follow, internal; in a hook of the run (sim/probe.h).
 *
 * It knows names, members, and indexes that are sums of numbers and lvalues. It
 * knows no macros, casts or overloaded operators, so its caller must confirm
 * that the code has really used the address. */
#ifndef TESTER_DEBUG_FOLLOW_LVALUE_H
#define TESTER_DEBUG_FOLLOW_LVALUE_H

#include "tester/debug/variables/code_map.h"
#include "tester/debug/variables/locals.h"

/* Where names are looked up. All is borrowed. */
struct scope {
    const struct locals *locals;
    const struct sim_frame *frame;
    uint32_t offset, last_line; /* of the statement in that frame's function */
};

struct lvalue {
    const char *begin, *end;  /* its text */
    const struct local *part; /* in which it lies; NULL: it lies in no frame */

    const char *base; /* of the struct or element that it is a member of */
    uint32_t shape;
    char member[LAYOUT_NAME_BYTES]; /* as in struct leaf */
    const struct leaf *leaf;        /* NULL: it is a struct */
};

static inline const char *lvalue_address(const struct lvalue *lvalue)
{
    return lvalue->base + lvalue->leaf->offset;
}

static inline bool leaf_is_integer(const struct leaf *leaf)
{
    return leaf->kind <= LEAF_ENUM;
}

/* Take the name with which a text begins. False: it is no known variable. */
bool lvalue_begin(struct lvalue *lvalue, const struct scope *scope,
                  const char *text);

/* Take the member or index that follows. False: there is none that can be
 * followed, and the lvalue is as it was. */
bool lvalue_extend(struct lvalue *lvalue, const struct scope *scope);

/* Read the index in the brackets at *text, and move behind them. */
bool lvalue_index(const struct scope *scope, const char **text, int64_t *index);

#endif
