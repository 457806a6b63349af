/* unwrapped.c - loads a plug-in for --race that was linked without its flags.
 * Layer: sim. See unwrapped.h. */
#include "sim/unwrapped.h"

#include <dlfcn.h>
#include <stdio.h>
#include <string.h>

#include "sim/image/imports.h"

/* A server does not outlive its run, so it never sees the process exit. */
static int ignore_exit_handler(void (*handler)(void))
{
    (void)handler;
    return 0;
}

/* What the linker should have made of an import; 0: nothing. */
static uintptr_t replacement(const char *name)
{
    if (strcmp(name, "atexit") == 0 || strcmp(name, "at_quick_exit") == 0) {
        return (uintptr_t)ignore_exit_handler;
    }

    static const char prefix[] = "__ubsan_handle_";
    if (strncmp(name, prefix, sizeof(prefix) - 1) != 0) {
        return 0;
    }

    char wrapped[64]; /* longer than any of ours, so a cut name finds none */
    snprintf(wrapped, sizeof(wrapped), "__wrap_%s", name);
    return (uintptr_t)dlsym(RTLD_DEFAULT, wrapped);
}

bool unwrapped_allow(const struct elf_file *elf, uint8_t *bytes)
{
    if (elf_needs(elf, "libubsan.") || elf_needs(elf, "libclang_rt.")) {
        return false;
    }

    bool has_any = false;
    for (size_t i = 0; i < elf->symbol_count; i++) {
        bool defined;
        const char *name = elf_symbol(elf, i, &defined);
        if (name && !defined && replacement(name) != 0) {
            elf_bind_symbol(elf, bytes, i, STB_WEAK);
            has_any = true;
        }
    }
    return has_any;
}

void unwrapped_bind(const struct link_map *map)
{
    imports_redirect(map, replacement);
}
