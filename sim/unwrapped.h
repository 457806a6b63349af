/* unwrapped.h - loads a plug-in for --race that was linked without its flags.
 * Layer: sim, internal. Not thread-safe; nothing blocks.
 *
 * The compiler's checks call handlers such as __ubsan_handle_add_overflow().
 * The flags make the linker rename these calls (--wrap), because this program
 * cannot define the original names without hiding those of the real sanitizer
 * from plug-ins that use it. For a plain "cc -shared", the loader does the
 * linker's part, in two steps.
 *
 * With the flags, libc precedes the sources, so the linker takes nothing from
 * its static part. The same steps supply atexit() and at_quick_exit(). */
#ifndef SIM_UNWRAPPED_H
#define SIM_UNWRAPPED_H

#include <link.h>

#include "sim/image/elf.h"

/* Before mapping: let the handlers that this program has under another name
 * stay undefined. `bytes` are those of the file, and are changed. False: the
 * plug-in imports none of them, or links the sanitizer's library. */
[[nodiscard]] bool unwrapped_allow(const struct elf_file *elf, uint8_t *bytes);

/* If that was true, after mapping each image and before any of it runs. */
void unwrapped_bind(const struct link_map *map);

#endif
