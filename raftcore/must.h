/* must.h - memory that a call cannot do without.
 * Layer: raftcore; inner.
 *
 * In the middle of a rule there is no way back, so none of these returns NULL:
 * they end in rc_fatal() (fatal.h). What copies or decodes input before
 * anything has changed returns RC_NO_MEMORY instead. */
#ifndef RAFTCORE_MUST_H
#define RAFTCORE_MUST_H

#include <stdlib.h>

#include "raftcore/error.h"
#include "raftcore/fatal.h"

static inline void must_have_memory(enum rc_error error)
{
    if (error == RC_NO_MEMORY) {
        rc_fatal("%s", rc_error_text(error));
    }
}

/* Return what was just allocated. */
static inline void *must(void *memory)
{
    must_have_memory(memory ? RC_OK : RC_NO_MEMORY);
    return memory;
}

static inline void *must_malloc(size_t size)
{
    return must(malloc(size ? size : 1));
}

static inline void *must_calloc(size_t count, size_t size)
{
    return must(calloc(count ? count : 1, size));
}

static inline void *must_realloc(void *old, size_t size)
{
    return must(realloc(old, size ? size : 1));
}

#endif
