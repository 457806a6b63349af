/* cxx_functions.h - finds the functions that a user has written in C++.
 * Layer: tester/run/process; a part of symbolizer.h, with the same rules.
 *
 * dwarf_getscopes() does not look into namespaces and local classes, which is
 * where members and lambdas are. So this keeps an index of its own. */
#ifndef TESTER_RUN_PROCESS_CXX_FUNCTIONS_H
#define TESTER_RUN_PROCESS_CXX_FUNCTIONS_H

#include <elfutils/libdw.h>
#include <stdint.h>

struct cxx_functions;

/* Index the C++ units of a file, which must outlive the result. NULL: it has
 * none. Release the result with cxx_functions_free(), which takes NULL, too. */
struct cxx_functions *cxx_functions_new(Dwarf *dwarf);
void cxx_functions_free(struct cxx_functions *functions);

/* The texts are borrowed from the file. */
struct cxx_call {
    const char *function; /* "a lambda" for one */
    int function_length;  /* without template arguments */
    const char *path;
    int line;
};

/* Store the function at this offset and those into which it was inlined, the
 * innermost first, but none of a library. Returns how many, at most max, and
 * their unit; -1: the offset is in no C++ function. */
int cxx_functions_find(const struct cxx_functions *functions, uint64_t offset,
                       struct cxx_call *calls, int max, Dwarf_Die *unit);

/* The value of a numeric attribute; 0: the entry has none. */
uint64_t die_number(Dwarf_Die *die, unsigned name);

/* Is this a unit of C++? */
bool cxx_is_unit(Dwarf_Die *unit);

/* Does this entry belong to C++, and has a library declared it, or the compiler
 * generated it? */
bool cxx_is_foreign(Dwarf_Die *entry);

/* The name of a function as cxx_call has it, borrowed, and its length. */
const char *cxx_name(Dwarf_Die *function, int *length);

#endif
