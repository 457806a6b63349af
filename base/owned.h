/* owned.h - a local pointer that is freed when its block ends.
 * Layer: base. For a json_t, use jansson's json_auto_t. */
#ifndef BASE_OWNED_H
#define BASE_OWNED_H

#include <stdlib.h>
#include <string.h>

/* OWNED char *path = text_of(...);
 * It applies to every variable of the declaration, and each must be given NULL
 * or a block of malloc() at once. Never return such a pointer. Nothing is freed
 * by exit() or longjmp(), nor in a fiber that never runs again. */
#define OWNED [[gnu::cleanup(free_owned)]]

static inline void free_owned(void *variable)
{
    void *block;
    memcpy(&block, variable, sizeof(block)); /* a cast would break aliasing */
    free(block);
}

#endif
