/* texts.h - functions of libc that print texts or parse numbers.
 * Layer: sim, internal to race/. */
#ifndef SIM_RACE_TEXTS_H
#define SIM_RACE_TEXTS_H

#include <stdarg.h>
#include <stdint.h>

/* Report that the code at pc reads the text of each %s. It gives up at a
 * conversion that it does not know, such as %1$s. `arguments` stays unused. */
void race_reads_format(const char *format, va_list arguments, const void *pc);

/* For imports_redirect(): the function that replaces this one; 0: none. */
uintptr_t race_text_function(const char *name);

#endif
