/* compiler_headers.h - which of the system's headers a caged compiler sees.
 * Layer: tester/run/cage, internal. Blocks on the disk; not thread-safe.
 *
 * A compiler also searches folders such as /usr/local/include, into which the
 * staff may have installed anything. So only those count in which it finds the
 * headers of the language, of the C library or of the kernel. */
#ifndef TESTER_RUN_CAGE_COMPILER_HEADERS_H
#define TESTER_RUN_CAGE_COMPILER_HEADERS_H

#include "tester/run/cage/file_view.h"

/* A source in C and C++ that includes a header of each of these kinds. */
extern const char compiler_headers_sample[];

/* Add those folders, and the headers to which links in them lead. `answer` is
 * what the compiler has printed for the sample, with the options -v and -H.
 * gcc also needs -fno-canonical-system-headers, or it would hide the links. */
void compiler_headers_add(struct file_view *view, const char *answer);

#endif
