/* winnow.h - the fingerprints of a source file.
 * Layer: tester/grade/similar; includes base. Any thread.
 *
 * Schleimer, Wilkerson and Aiken, "Winnowing: local algorithms for document
 * fingerprinting" (SIGMOD 2003): hash each run of WINNOW_TOKENS tokens, and
 * keep the least of each WINNOW_WINDOW consecutive hashes. Files that share a
 * run of WINNOW_TOKENS + WINNOW_WINDOW - 1 tokens then share a fingerprint; a
 * run shorter than WINNOW_TOKENS never counts. */
#ifndef TESTER_GRADE_SIMILAR_WINNOW_H
#define TESTER_GRADE_SIMILAR_WINNOW_H

#include "base/bytes.h"

enum { WINNOW_TOKENS = 24, WINNOW_WINDOW = 8 }; /* three lines; one more */

struct gram {
    uint64_t hash;
    uint32_t first_line, last_line;
};

/* The fingerprints of bytes of any origin, in their order; with a window of 1
 * the hashes of all runs. The caller frees the array. */
struct gram *winnow(struct bytes source, size_t window, size_t *count);

#endif
