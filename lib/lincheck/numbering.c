/* numbering.c - numbers 0, 1, 2, ... for few of many values, as keys or states.
 * Layer: lincheck. */
#include "lincheck/numbering.h"

#include <stdlib.h>

#include "base/assert.h"
#include "base/bytes.h"

void numbering_init(struct numbering *numbering, size_t most)
{
    *numbering = (struct numbering){.capacity = 16};
    while (numbering->capacity < 2 * most) {
        numbering->capacity *= 2;
    }
    numbering->at = lab_xcalloc(numbering->capacity, sizeof(uint32_t));
    numbering->values = lab_xcalloc(most + 1, sizeof(uint32_t));
}

void numbering_release(struct numbering *numbering)
{
    free(numbering->at);
    free(numbering->values);
}

/* Return the place of a value, or the free one for it. */
static uint32_t *place_of(const struct numbering *numbering, uint32_t value)
{
    size_t i =
        value * UINT64_C(0x9e3779b97f4a7c15) >> 32 & (numbering->capacity - 1);
    while (numbering->at[i] &&
           numbering->values[numbering->at[i] - 1] != value) {
        i = (i + 1) & (numbering->capacity - 1);
    }
    return &numbering->at[i];
}

uint32_t numbering_add(struct numbering *numbering, uint32_t value)
{
    uint32_t *place = place_of(numbering, value);
    if (*place == 0) {
        LAB_ASSERT(numbering->count < numbering->capacity / 2);
        numbering->values[numbering->count++] = value;
        *place = numbering->count;
    }
    return *place - 1;
}

uint32_t numbering_find(const struct numbering *numbering, uint32_t value)
{
    return *place_of(numbering, value) - 1; /* 0 - 1: none */
}
