/* crash_values.c - says what a crash has found in its variables.
 * Layer: tester/debug/follow. See explanation.h. */
#include <stdio.h>
#include <string.h>

#include "tester/debug/follow/explanation.h"
#include "tester/util/text.h"

void crash_values_put(struct text *to, const struct crash_values *values,
                      const struct statement *statement, bool are_arguments)
{
    static const char *const verbs[IS_KINDS] = {[IS_ARGUMENT] = "is",
                                                [IS_READ] = "is",
                                                [IS_LENGTH] = "has length",
                                                [IS_ROOM] = "has room for"};
    const char *begin = to->at;

    for (uint32_t i = 0; i < values->count; i++) {
        const struct crash_value *value = &values->at[i];
        char words[3 * CRASH_NAME_BYTES];
        snprintf(words, sizeof(words), "%s%s %s %s", to->at > begin ? ", " : "",
                 value->name, verbs[value->kind], value->value);

        if (value->file == statement->file && value->line == statement->first &&
            (value->kind == IS_ARGUMENT) == are_arguments &&
            strlen(words) < (size_t)(to->end - to->at)) {
            text_put(to, "%s", words);
        }
    }
}
