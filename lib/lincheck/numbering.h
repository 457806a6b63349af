/* numbering.h - numbers 0, 1, 2, ... for few of many values, as keys or states.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_NUMBERING_H
#define LINCHECK_NUMBERING_H

#include <stddef.h>
#include <stdint.h>

#define NUMBERING_NONE UINT32_MAX

/* A hash table with open addressing. */
struct numbering {
    uint32_t *at;    /* number + 1; 0: free */
    size_t capacity; /* a power of two, at least twice the numbers */
    uint32_t *values;
    uint32_t count;
};

/* most: as many values may be added. */
void numbering_init(struct numbering *numbering, size_t most);
void numbering_release(struct numbering *numbering);

/* Return the number of a value, a new one if it has none. */
uint32_t numbering_add(struct numbering *numbering, uint32_t value);

/* Return the number of a value, or NUMBERING_NONE. */
uint32_t numbering_find(const struct numbering *numbering, uint32_t value);

#endif
