/* place.h - a place in a JSON document: its name and its line, for messages.
 * Layer: tester/cluster/scenario, internal. */
#ifndef TESTER_CLUSTER_SCENARIO_PLACE_H
#define TESTER_CLUSTER_SCENARIO_PLACE_H

#include <stddef.h>

/* The value of a key, or an element of an array; NULL: the document. Places lie
 * on the stack of the reader, each in the one around it. */
struct place {
    const struct place *in;
    const char *key; /* NULL: an element of an array, */
    size_t index;    /* from 0 */
};

/* Write "steps[2].with[0]: ", or "" for the document. */
void place_name(const struct place *place, char *text, size_t size);

/* Return its line, from 1. text: the document, which must be valid JSON. */
int place_line(const struct place *place, const char *text);

#endif
