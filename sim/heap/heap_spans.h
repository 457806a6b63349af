/* heap_spans.h - the memory of servers' heaps, in spans of whole units.
 * Layer: sim/heap, internal to heap_*.c and rewind.c. See heap_blocks.h. */
#ifndef SIM_HEAP_HEAP_SPANS_H
#define SIM_HEAP_HEAP_SPANS_H

#include "sim/heap/heap_blocks.h"

/* Reserve the addresses of all heaps, once; else the first span does. */
bool heap_reserve(void);

/* Give the heap another span, for blocks of this class. False if there is no
 * memory. */
bool heap_span_add(struct heap *heap, unsigned number, size_t stride);

#endif
