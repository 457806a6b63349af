/* dynamic.h - what the dynamic linker does with a file when it maps it.
 * Layer: sim/image. Any thread. Reads what the linker reads (segments, not
 * sections), so that no file can show the checks one thing and the linker
 * another. */
#ifndef SIM_IMAGE_DYNAMIC_H
#define SIM_IMAGE_DYNAMIC_H

#include "sim/image/elf.h"

/* Can the linker map this file without running code of it, and without writing
 * anywhere but into its writable segments? The file has passed
 * dynamic_disarm(), then elf_open(). NULL if so; else a reason that completes
 * "the file ...". */
const char *dynamic_refusal(const struct elf_file *elf);

/* The code that the linker would run after mapping, as addresses in the file: a
 * function, or 0, and a table of functions. */
struct constructors {
    uint64_t first, more;
    size_t count;
};

/* Take the constructors out of the file, and what makes the linker look for
 * other libraries. Destructors go, too. Bytes are those of the elf_file. */
struct constructors dynamic_disarm(const struct elf_file *elf, uint8_t *bytes);

#endif
