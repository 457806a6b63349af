/* tokens.h - C source as tokens that a disguise does not change.
 * Layer: tester/grade/similar; includes base. Any thread.
 *
 * All names and integer types are one token; so are all numbers, and all
 * strings. Comments, layout, braces and qualifiers are no tokens. Each other
 * keyword or character is a token of its own. */
#ifndef TESTER_GRADE_SIMILAR_TOKENS_H
#define TESTER_GRADE_SIMILAR_TOKENS_H

#include "base/bytes.h"

struct token {
    uint32_t kind;
    uint32_t line; /* from 1 */
};

/* Split bytes of any origin. The caller frees the array. */
struct token *tokens_of(struct bytes source, size_t *count);

#endif
