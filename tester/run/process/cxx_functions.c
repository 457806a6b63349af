/* cxx_functions.c - finds the functions that a user has written in C++.
 * Layer: tester/run/process. DWARF has plain names, so nothing is demangled. */
#include "tester/run/process/cxx_functions.h"

#include <dwarf.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "tester/util/append.h"
#include "tester/util/system_header.h"
#include "tester/util/text.h"

enum { NESTING_MAX = 64 };

struct cxx_functions {
    struct span {
        Dwarf_Addr low, high;
        Dwarf_Die function;
    } *spans;
    size_t count;
};

static void add_spans(struct cxx_functions *functions, Dwarf_Die *function)
{
    struct span span = {.function = *function};
    Dwarf_Addr base;
    ptrdiff_t at = 0;
    while ((at = dwarf_ranges(function, at, &base, &span.low, &span.high)) >
           0) {
        if (span.low <= 1) {
            continue; /* the linker has dropped it */
        }
        *APPEND_TO(functions->spans, functions->count) = span;
    }
}

static void add_children(struct cxx_functions *functions, Dwarf_Die *parent,
                         int depth)
{
    Dwarf_Die die;
    for (int end = dwarf_child(parent, &die); !end && depth < NESTING_MAX;
         end = dwarf_siblingof(&die, &die)) {
        if (dwarf_tag(&die) == DW_TAG_subprogram) {
            add_spans(functions, &die);
        }
        add_children(functions, &die, depth + 1);
    }
}

bool cxx_is_unit(Dwarf_Die *unit)
{
    int language = dwarf_srclang(unit);
    return language == DW_LANG_C_plus_plus ||
           language == DW_LANG_C_plus_plus_11 ||
           language == DW_LANG_C_plus_plus_14;
}

struct cxx_functions *cxx_functions_new(Dwarf *dwarf)
{
    struct cxx_functions functions = {.spans = NULL};
    Dwarf_Die unit;
    Dwarf_CU *at = NULL;
    while (dwarf_get_units(dwarf, at, &at, NULL, NULL, &unit, NULL) == 0) {
        if (cxx_is_unit(&unit)) {
            add_children(&functions, &unit, 0);
        }
    }
    return functions.count == 0 ? NULL
                                : memcpy(lab_xmalloc(sizeof(functions)),
                                         &functions, sizeof(functions));
}

void cxx_functions_free(struct cxx_functions *functions)
{
    if (functions) {
        free(functions->spans);
        free(functions);
    }
}

/* Is this a source of the C++ library, of libc, or one of our C++ headers? */
static bool is_library(Dwarf_Die *unit, const char *path)
{
    static const char *const ours[] = {
        "raftapi/raftapi.hpp",         "raftapi/lab_helpers.hpp",
        "raftapi/cxx/random",          "raftapi/cxx/records.hpp",
        "raftapi/cxx/lab_runtime.hpp", "kvraft/kvraft.hpp"};
    Dwarf_Attribute attribute;
    const char *directory =
        dwarf_formstring(dwarf_attr(unit, DW_AT_comp_dir, &attribute));
    if (!path || is_system_header(path) || strstr(path, "/libstdc++-v3/") ||
        strstr(path, "raftapi/cxx/bits/") ||
        (directory && strstr(directory, "/libstdc++-v3"))) {
        return true;
    }
    for (size_t i = 0; i < countof(ours); i++) {
        if (text_ends_with(path, ours[i]) || strcmp(path, ours[i]) == 0) {
            return true;
        }
    }
    /* The user's own folder may have any name. */
    size_t length = directory ? strlen(directory) : 0;
    path += length > 1 && strncmp(path, directory, length) == 0 ? length : 0;
    const char *include = strstr(path, "include/");
    return include && strstr(include, "/c++/");
}

static bool is_lambda(const char *name)
{
    return !name || strncmp(name, "operator()", 10) == 0 ||
           strcmp(name, "_FUN") == 0 || strcmp(name, "__invoke") == 0;
}

static bool is_initializer(const char *name)
{
    return strncmp(name, "_GLOBAL__", 9) == 0 ||
           strncmp(name, "__static_init", 13) == 0 ||
           strncmp(name, "__cxx_global", 12) == 0;
}

/* Such as the copy constructor of a record. g++ marks lambdas, too. */
static bool is_generated(Dwarf_Die *entry)
{
    const char *name = dwarf_diename(entry);
    return dwarf_hasattr_integrate(entry, DW_AT_artificial) &&
           !is_lambda(name) && !is_initializer(name);
}

bool cxx_is_foreign(Dwarf_Die *entry)
{
    Dwarf_Die unit;
    Dwarf_Addr low;
    if (!dwarf_diecu(entry, &unit, NULL, NULL) || !cxx_is_unit(&unit)) {
        return false;
    }
    const char *path = dwarf_decl_file(entry);
    if (!path && dwarf_lowpc(entry, &low) == 0) { /* a lambda names no file */
        path = dwarf_linesrc(dwarf_getsrc_die(&unit, low), NULL, NULL);
    }
    return is_generated(entry) || (path && is_library(&unit, path));
}

/* Append the inlined functions that contain the offset, outermost first. */
static size_t add_inlined(Dwarf_Die *parent, uint64_t offset, Dwarf_Die *chain,
                          size_t count, int depth)
{
    Dwarf_Die die;
    for (int end = dwarf_child(parent, &die); !end && depth < NESTING_MAX;
         end = dwarf_siblingof(&die, &die)) {
        int tag = dwarf_tag(&die);
        if (tag != DW_TAG_subprogram && dwarf_haspc(&die, offset) == 1) {
            if (tag == DW_TAG_inlined_subroutine) {
                chain[count++] = die;
            }
            return add_inlined(&die, offset, chain, count, depth + 1);
        }
    }
    return count;
}

const char *cxx_name(Dwarf_Die *function, int *length)
{
    enum { LONGEST = 200 };
    const char *name = dwarf_diename(function);
    name = is_lambda(name)        ? "a lambda"
           : is_initializer(name) ? "a static initializer"
                                  : name;
    size_t size =
        strncmp(name, "operator", 8) == 0 ? strlen(name) : strcspn(name, "<");
    *length = size < LONGEST ? (int)size : LONGEST;
    return name;
}

uint64_t die_number(Dwarf_Die *die, unsigned name)
{
    Dwarf_Attribute attribute;
    Dwarf_Word word = 0;
    dwarf_formudata(dwarf_attr(die, name, &attribute), &word);
    return word;
}

int cxx_functions_find(const struct cxx_functions *functions, uint64_t offset,
                       struct cxx_call *calls, int max, Dwarf_Die *unit)
{
    const struct span *span = functions->spans;
    while (span->low > offset || offset >= span->high) {
        if (++span == functions->spans + functions->count) {
            return -1;
        }
    }
    Dwarf_Die chain[NESTING_MAX + 1] = {span->function};
    Dwarf_Files *files = NULL;
    size_t depth = add_inlined(&chain[0], offset, chain, 1, 0), file_count;
    int count = 0, number = 0;
    if (!dwarf_diecu(&chain[0], unit, NULL, NULL) ||
        dwarf_getsrcfiles(unit, &files, &file_count) != 0) {
        return 0;
    }
    Dwarf_Line *line = dwarf_getsrc_die(unit, offset);
    const char *path = line ? dwarf_linesrc(line, NULL, NULL) : NULL;
    dwarf_lineno(line, &number);
    while (depth-- > 0 && count < max) {
        if (!is_library(unit, path) && !is_generated(&chain[depth])) {
            struct cxx_call *call = &calls[count++];
            *call = (struct cxx_call){.path = path, .line = number};
            call->function = cxx_name(&chain[depth], &call->function_length);
        }
        number = (int)die_number(&chain[depth], DW_AT_call_line);
        path = dwarf_filesrc(files, die_number(&chain[depth], DW_AT_call_file),
                             NULL, NULL);
    }
    return count;
}
