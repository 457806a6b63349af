/* symbols.h - functions and places of addresses, for reports.
 * Layer: sim/image. One OS thread adds images; then async-signal-safe, but for
 * functions of libraries, whose names the dynamic linker looks up. */
#ifndef SIM_IMAGE_SYMBOLS_H
#define SIM_IMAGE_SYMBOLS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "sim/image/place.h"

/* The name of the function at this address, from the full symbol tables of the
 * images, or else from the dynamic linker. NULL if unknown. */
const char *symbols_find(const void *function);

/* The symbol of the function or variable at this place of a plug-in; NULL if
 * unknown. */
const char *symbols_at(struct sim_place place);

/* Copy the name that a reader would know, never a mangled one. False: there is
 * none. */
bool symbols_readable(const void *function, char *name, size_t bytes);

/* The same; "thread" if there is none. */
void symbols_name(const void *function, char *name, size_t bytes);

/* The place of an address in code. */
struct sim_place symbols_place(uintptr_t address);

/* How many bytes of an image's segment follow this address; 0: it lies in no
 * readable one. */
size_t symbols_room(uintptr_t address);

/* Add a loaded image: the number of its plug-in, its ELF file in memory, which
 * must stay valid until symbols_forget(), and its addresses. The file must have
 * passed elf_open(). */
void symbols_add(uint32_t plugin, const uint8_t *file, size_t bytes,
                 uintptr_t base, size_t mapped_bytes);

/* Remove the images of this file. */
void symbols_forget(const uint8_t *file);

#endif
