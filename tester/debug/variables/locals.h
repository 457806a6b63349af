/* locals.h - the arguments and local variables of a plug-in's functions.
 * Layer: tester/debug/variables, also for follow. Nothing blocks or shares
 * state. As with a layout, only a caged process reads the debug information,
 * and only the run itself looks at the types. */
#ifndef TESTER_DEBUG_VARIABLES_LOCALS_H
#define TESTER_DEBUG_VARIABLES_LOCALS_H

#include "sim/probe.h"
#include "tester/cluster/harness/verdict.h"
#include "tester/debug/variables/layout.h"

enum { LOCALS_MAX = 8192 };

enum local_base {
    LOCAL_UNKNOWN, /* it cannot be read, but hides others of its name */
    LOCAL_AT_CANONICAL,
    LOCAL_AT_POINTER,
};

struct local {
    char name[LAYOUT_NAME_BYTES];
    uint32_t line; /* of its declaration */
    /* A variable is listed once for each range of code in its scope. */
    struct layout_function function, scope;
    uint32_t depth; /* of that scope within the function */

    enum local_base base; /* a member of struct sim_frame */
    int32_t offset;
    uint32_t size, shape; /* of a reference, those of what it refers to */
    uint8_t is_argument, is_reference;
};

/* It holds no pointers, so that it can pass between processes. */
struct locals {
    struct layout layout; /* their types, and the variables at file scope */
    uint32_t count;
    struct local at[LOCALS_MAX]; /* within a function, as they are declared */
};

/* Fill zeroed locals from the content of an ELF file. Only those in the site's
 * function and its callers get a shape. Optimized functions are left out,
 * because their frames need not hold the current values. */
void locals_read(struct locals *locals, const void *file, size_t bytes,
                 const struct code_site *scene);

/* Bound the count of locals from the cage, and make their names printable. */
void locals_check(struct locals *locals);

static inline bool range_has(struct layout_function range, uint32_t offset)
{
    return range.low <= offset && offset < range.high;
}

/* Where it lies in a frame of its function; NULL: that is not known. */
const char *local_address(const struct local *local,
                          const struct sim_frame *frame);

#endif
