/* wire_field.h - reads the fields of a packed record without its type.
 * Layer: tester/util. The wire form is in base/record.h. The bytes may be of
 * any origin. Nothing allocates, waits or shares state. */
#ifndef TESTER_UTIL_WIRE_FIELD_H
#define TESTER_UTIL_WIRE_FIELD_H

#include "base/record_fields.h"

struct wire_field {
    uint64_t number, value;
    struct bytes bytes; /* borrowed; no data: it is a varint */
};

static inline bool wire_take_varint(struct bytes from, size_t *at,
                                    uint64_t *value)
{
    *value = 0;
    for (int shift = 0; shift < 64 && *at < from.size; shift += 7) {
        uint8_t byte = from.data[(*at)++];
        *value |= (uint64_t)(byte & 0x7f) << shift;
        if (byte < 0x80) {
            return true;
        }
    }
    return false;
}

/* Read the field at *at, and advance. False: the end, or no valid field. */
static inline bool wire_take_field(struct bytes from, size_t *at,
                                   struct wire_field *field)
{
    uint64_t tag, value;
    if (!wire_take_varint(from, at, &tag) ||
        !wire_take_varint(from, at, &value)) {
        return false;
    }
    *field = (struct wire_field){.number = tag >> 3, .value = value};
    if ((tag & 7) == WIRE_DELIMITED && value <= from.size - *at) {
        /* NOLINTNEXTLINE(*.NullPointerArithm): a tag was read from it */
        field->bytes = (struct bytes){from.data + *at, value};
        *at += value;
        return true;
    }
    return (tag & 7) == WIRE_VARINT;
}

#endif
