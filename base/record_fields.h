/* record_fields.h - the fields of a record type, for readers of its wire form.
 * Layer: base. */
#ifndef BASE_RECORD_FIELDS_H
#define BASE_RECORD_FIELDS_H

#include "base/record.h"

enum record_kind {
    RECORD_U64,
    RECORD_I64,
    RECORD_INT,
    RECORD_BOOL,
    RECORD_TEXT,
    RECORD_BYTES,
    RECORD_LIST,
};

/* Wire types of protobuf. Only VARINT and DELIMITED are written. */
enum {
    WIRE_VARINT = 0,
    WIRE_FIXED64 = 1,
    WIRE_DELIMITED = 2,
    WIRE_FIXED32 = 5
};

/* Borrowed from the type. */
struct record_member {
    const char *name; /* NULL: there is no such field */
    enum record_kind kind;
    struct record_type *element; /* of a LIST */
};

/* Return field 0, 1, ...; on the wire its number is one higher. */
struct record_member record_member(struct record_type *type, size_t i);

/* Whether the content of a BYTES field counts, or only its size. */
enum record_depth { RECORD_SIZES, RECORD_CONTENT };

/* Call visit for the record's own memory, and then for all that it points to.
 * Each range is visited before a pointer in it is followed. */
void record_visit(struct record_type *type, const void *record,
                  enum record_depth depth,
                  void (*visit)(const void *at, size_t size,
                                const void *context),
                  const void *context);

#endif
