/* oracle_state.c - what all parts of the oracle need.
 * Layer: tester/cluster/oracle. See oracle_state.h. */
#include "tester/cluster/oracle/oracle_state.h"

#include "tester/util/text.h"

void oracle_complain(struct oracle *oracle, const char *rule,
                     const char *format, ...)
{
    char sentence[512];
    FORMAT_INTO(sentence, format);
    oracle->broken(oracle->context, rule, sentence);
}

void *oracle_grow(void *array, size_t count, size_t *room, size_t element)
{
    if (count < *room) {
        return array;
    }
    *room = *room ? 2 * *room : 64;
    return lab_xrealloc(array, *room * element);
}
