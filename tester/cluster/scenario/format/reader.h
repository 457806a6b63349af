/* reader.h - what read.c and read_values.c share.
 * Layer: tester/cluster/scenario/format, internal. A function that returns
 * false has written the error. */
#ifndef TESTER_CLUSTER_SCENARIO_FORMAT_READER_H
#define TESTER_CLUSTER_SCENARIO_FORMAT_READER_H

#include <jansson.h>
#include <stddef.h>

#include "tester/cluster/scenario/format/table.h"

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

struct reader {
    const char *name, *text;
    char *error;
    struct scenario *scenario;        /* as far as it is known */
    const struct scenario_step *step; /* that is being read */
};

static inline bool reads_form(const struct reader *reader,
                              enum scenario_form form)
{
    return reader->scenario->form == form;
}

/* Return false. */
bool reader_refuse(const struct reader *reader, const struct place *place,
                   const char *format, ...)
    __attribute__((format(printf, 3, 4)));
#define refuse reader_refuse

/* Store the value of a key in the struct at `base`, unless it is a list of
 * steps or has keys of its own. */
bool read_value(const struct reader *reader, const struct place *place,
                json_t *from, const struct key *key, void *base);

#endif
