/* caged_symbolizer.h - a symbolizer (symbolizer.h) in a process of its own.
 * Layer: tester/run/process. One thread.
 *
 * The author of a plug-in also writes its debug information. That can name
 * other files, which libdw opens, nest until the stack overflows, or unpack to
 * any size. So a process in the cage reads it; if that process dies, a failure
 * only loses the names of its functions. */
#ifndef TESTER_RUN_PROCESS_CAGED_SYMBOLIZER_H
#define TESTER_RUN_PROCESS_CAGED_SYMBOLIZER_H

#include "tester/run/process/symbolizer.h"

enum { INLINED_MAX = 6 }; /* functions at one address */

struct caged_symbolizer;

/* Start one for the content of an ELF file. Never NULL: if no process can be
 * started, it finds nothing. */
struct caged_symbolizer *caged_symbolizer_new(const void *file, size_t bytes);

/* End its process. NULL: do nothing. */
void caged_symbolizer_free(struct caged_symbolizer *symbolizer);

/* As symbolizer_find(). The names are clean lines (clean_text.h). */
size_t caged_symbolizer_find(struct caged_symbolizer *symbolizer,
                             uint64_t offset,
                             struct code_place found[INLINED_MAX]);

#endif
