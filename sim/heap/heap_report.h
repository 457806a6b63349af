/* heap_report.h - the reports when the code under test misuses memory.
 * Layer: sim/heap, internal to heap_*.c, fence.c and race/. Each function ends
 * the run with SIM_HEAP, a rule, a sentence, and the places that explain it. */
#ifndef SIM_HEAP_HEAP_REPORT_H
#define SIM_HEAP_HEAP_REPORT_H

#include "sim/heap/heap_blocks.h"

/* The content of no living block was given back, by a call that `does` so:
 * "frees". */
_Noreturn void heap_report_no_block(const void *content, const char *does);

/* This block, living or freed, was written to where it must not. */
_Noreturn void heap_report_damage(const struct heap_block *block);

/* The same as text, for a run that ends anyway. Async-signal-safe. */
void heap_describe_damage(const struct heap_block *block,
                          struct sim_result *result);

/* The thread `does` something ("reads 8 bytes", "passes args.entries") to
 * memory at this address that is not, or not all, in a living block. */
_Noreturn void heap_report_use(const void *address, const char *does);

/* The same for memory that it passes to the framework. If that was freed, and
 * the thread holds no mutex, the report advises a copy. */
_Noreturn void heap_report_passed(const void *address, const char *does);

/* The same for memory of a stack that no function uses: `does` says all. */
_Noreturn void heap_report_stack(const char *does);

/* heap_check_object() has found the object in this block. */
_Noreturn void heap_report_object(const struct heap_block *block,
                                  const char *does, const char *thing);

/* The value that the thread `does` something with ("passes") was read from a
 * block after that was freed: it is the block's pattern. */
_Noreturn void heap_report_read(const struct heap_block *block,
                                const char *does, const char *name);

/* The thread accesses this offset from the content of a block, where it must
 * not. Describe that, and note the places. Async-signal-safe. */
void heap_describe_access(const struct heap_block *block, ptrdiff_t offset,
                          char *what, size_t bytes);

#endif
