/* system_header.h - tells the system's headers from a user's files.
 * Layer: tester/util. Any thread may call this. */
#ifndef TESTER_UTIL_SYSTEM_HEADER_H
#define TESTER_UTIL_SYSTEM_HEADER_H

#include <fnmatch.h>

/* Does this path, as a compiler reports it, name a header of the C library, the
 * compiler or the C++ library? The last two may lie under any prefix. */
static inline bool is_system_header(const char *path)
{
    return fnmatch("/usr/include/*", path, 0) == 0 ||
           fnmatch("/*/lib/gcc/*/include/*", path, 0) == 0 ||
           fnmatch("/*/include/c++/*", path, 0) == 0;
}

#endif
