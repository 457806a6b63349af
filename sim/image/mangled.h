/* mangled.h - plain names for the symbols of C++.
 * Layer: sim/image. Async-signal-safe, unlike __cxa_demangle(), which would
 * also need a C++ library. */
#ifndef SIM_IMAGE_MANGLED_H
#define SIM_IMAGE_MANGLED_H

#include <stddef.h>

/* Copy a symbol of any origin, cut to `bytes`, which is at least 1. A mangled
 * one loses its parameters and template arguments: "Raft::tick". False with an
 * empty name: it is mangled, and belongs to the standard library, a lambda, an
 * operator or something else that has no simple name. */
bool mangled_plain(const char *symbol, char *name, size_t bytes);

#endif
