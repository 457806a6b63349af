/* winnow.c - the fingerprints of a source file.
 * Layer: tester/grade/similar. See winnow.h. */
#include "tester/grade/similar/winnow.h"

#include <stdlib.h>

#include "base/random.h"
#include "tester/grade/similar/tokens.h"

static struct gram *all_grams(struct bytes source, size_t *count)
{
    size_t length;
    struct token *tokens = tokens_of(source, &length);
    *count = length < WINNOW_TOKENS ? 0 : length - WINNOW_TOKENS + 1;
    struct gram *grams = lab_xcalloc(*count + 1, sizeof(*grams));
    for (size_t i = 0; i < *count; i++) {
        for (size_t k = 0; k < WINNOW_TOKENS; k++) {
            grams[i].hash = random_key(grams[i].hash, tokens[i + k].kind);
        }
        grams[i].first_line = tokens[i].line;
        grams[i].last_line = tokens[i + WINNOW_TOKENS - 1].line;
    }
    free(tokens);
    return grams;
}

/* Those that are kept move to the front, which the window has left. */
struct gram *winnow(struct bytes source, size_t window, size_t *count)
{
    size_t length;
    struct gram *grams = all_grams(source, &length);
    size_t kept = SIZE_MAX;
    *count = 0;
    for (size_t first = 0; first + window <= length; first++) {
        size_t least = first;
        for (size_t i = first; i < first + window; i++) {
            least = grams[i].hash <= grams[least].hash ? i : least;
        }
        if (least != kept) {
            grams[(*count)++] = grams[least];
            kept = least;
        }
    }
    return grams;
}
