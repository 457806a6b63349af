/* record_pack.c - from records to bytes, in the wire form of protobuf.
 * Layer: base. State: the hook for what fields claim.
 *
 * The size is computed first; then the bytes are written from the end to the
 * beginning. So the length of an element is known by the time its prefix is
 * written, and no size is computed twice. */
#include <stdlib.h>

#include "base/assert.h"
#include "base/record_layout.h"

static inline size_t varint_size(uint64_t value)
{
    if (value < 0x80) {
        return 1;
    }
    /* Seven bits per byte: (bits + 6) / 7, without a division. */
    unsigned last = 63 ^ (unsigned)__builtin_clzll(value | 1);
    return (last * 9 + 73) / 64;
}

/* 0, -1, 1, -2 ... become 0, 1, 2, 3 ...: small varints either way. */
static uint64_t zigzag(int64_t value)
{
    return (uint64_t)value << 1 ^ (value < 0 ? UINT64_MAX : 0);
}

/* The varint of a scalar field; 0 is not sent. */
static inline uint64_t scalar_of(const struct record_field *field,
                                 const void *record)
{
    switch (field->kind) {
    case RECORD_U64:
        return record_get_u64(field, record);
    case RECORD_I64:
        return zigzag(record_get_i64(field, record));
    case RECORD_INT:
        return zigzag(record_get_int(field, record));
    default:
        return record_get_bool(field, record);
    }
}

/* The content of a TEXT or BYTES. */
static inline struct bytes content_of(const struct record_field *field,
                                      const void *record)
{
    if (field->kind == RECORD_BYTES) {
        return record_get_bytes(field, record);
    }
    const char *text = record_get_text(field, record);
    return text ? bytes_of_text(text) : (struct bytes){NULL, 0};
}

/* ---- Log entries -----------------------------------------------------------
 * Many a Raft packs its whole log for each save, and for each message to a peer
 * that is behind: half of the time of its tests. So the usual fields of an
 * entry are constants here, with which the compiler specializes the general
 * code. Functions take a field twice: `field` has the names, and `shape`, which
 * is the same or such a constant, all else. */

#define SPECIALIZED static inline __attribute__((always_inline))

static const struct record_field entry_shape[] = {
    {.kind = RECORD_U64, .tag = 1 << 3 | WIRE_VARINT, .tag_size = 1},
    {.kind = RECORD_BYTES,
     .tag = 2 << 3 | WIRE_DELIMITED,
     .tag_size = 1,
     .offset = sizeof(uint64_t)},
};

static inline bool is_entry(const struct record_layout *layout)
{
    return layout->count == 2 && layout->field[0].kind == entry_shape[0].kind &&
           layout->field[1].kind == entry_shape[1].kind;
}

/* ---- Sizes ---------------------------------------------------------------*/

static void (*claim_hook)(const char *record, const char *field,
                          const void *data, size_t count, size_t size);

void record_set_claim_hook(void (*hook)(const char *record, const char *field,
                                        const void *data, size_t count,
                                        size_t size))
{
    claim_hook = hook;
}

/* The size of a TEXT or BYTES. Bytes are checked when they are copied, but for
 * a size that nothing has: then there is no copy. */
SPECIALIZED size_t content_size(const struct record_layout *layout,
                                const struct record_field *field,
                                const struct record_field *shape,
                                const void *record)
{
    const void *text = record_get_text(shape, record);
    if (shape->kind == RECORD_BYTES) {
        struct bytes bytes = record_get_bytes(shape, record);
        if (bytes.size >> 31 && claim_hook) {
            claim_hook(layout->name, field->name, bytes.data, bytes.size, 1);
        }
        return bytes.size;
    }
    if (text && claim_hook) {
        claim_hook(layout->name, field->name, text, 1, 1);
    }
    return content_of(shape, record).size;
}

static size_t list_size(const struct record_layout *layout,
                        const struct record_field *field, const void *record);

/* Must agree with put_field(). */
SPECIALIZED size_t field_size(const struct record_layout *layout,
                              const struct record_field *field,
                              const struct record_field *shape,
                              const void *record)
{
    if (shape->kind <= RECORD_BOOL) {
        uint64_t value = scalar_of(shape, record);
        if (value >> 63 && claim_hook) {
            claim_hook(layout->name, field->name, (const void *)value, 0, 0);
        }
        return value ? shape->tag_size + varint_size(value) : 0;
    }
    if (shape->kind == RECORD_LIST) {
        return list_size(layout, field, record);
    }
    size_t size = content_size(layout, field, shape, record);
    return size ? shape->tag_size + varint_size(size) + size : 0;
}

SPECIALIZED size_t members_size(const struct record_layout *layout,
                                const char *record)
{
    size_t total = 0;
    const struct record_field *end = layout->field + layout->count;
    for (const struct record_field *at = layout->field; at < end; at++) {
        total += field_size(layout, at, at, record);
    }
    return total;
}

SPECIALIZED size_t entry_size(const struct record_layout *layout,
                              const char *record)
{
    size_t size = field_size(layout, layout->field, entry_shape, record);
    return size +
           field_size(layout, layout->field + 1, entry_shape + 1, record);
}

static size_t list_size(const struct record_layout *layout,
                        const struct record_field *field, const void *record)
{
    size_t count;
    const struct record_layout *element = field->element;
    const char *list = record_get_list(field, record, &count);
    if (count && claim_hook) {
        claim_hook(layout->name, field->name, list, count, element->size);
    }
    size_t total = count * field->tag_size;
    bool entries = is_entry(element);
    for (; count > 0; count--, list += element->size) {
        size_t size =
            entries ? entry_size(element, list) : members_size(element, list);
        total += varint_size(size) + size;
    }
    return total;
}

size_t record_packed_size(struct record_type *type, const void *record)
{
    return members_size(record_layout_of(type), record);
}

/* ---- Bytes, from the end -------------------------------------------------*/

/* Each function writes in front of `end` and returns the new beginning. */
static inline uint8_t *put_varint(uint8_t *end, uint64_t value)
{
    if (value < 0x80) {
        *--end = (uint8_t)value;
        return end;
    }
    uint8_t *start = end - varint_size(value);
    uint8_t *at = start;
    while (value >= 0x80) {
        *at++ = (uint8_t)(value | 0x80);
        value >>= 7;
    }
    *at = (uint8_t)value;
    return start;
}

/* The processor cannot guess where the content of an element lies, and a log is
 * larger than its cache: name the content some elements ahead. */
enum { AHEAD = 8 };

static inline void fetch_content(const struct record_layout *element,
                                 const char *record)
{
    if (element->bytes_offset != SIZE_MAX) {
        const void *data;
        memcpy(&data, record + element->bytes_offset, sizeof(data));
        __builtin_prefetch(data);
    }
}

/* Most commands are so short that a call of memcpy() takes longer than the
 * copy: two words, which may overlap. */
static inline uint8_t *put_content(uint8_t *end, struct bytes content)
{
    enum { WORD = 8 };
    uint8_t *start = end - content.size;
    if (content.size >= WORD && content.size <= 2 * WORD) {
        memcpy(start, content.data, WORD);
        memcpy(end - WORD, content.data + content.size - WORD, WORD);
    } else {
        memcpy(start, content.data, content.size);
    }
    return start;
}

static uint8_t *put_list(uint8_t *end, const struct record_field *field,
                         const char *record);

SPECIALIZED uint8_t *put_field(uint8_t *end, const struct record_layout *layout,
                               const struct record_field *field,
                               const struct record_field *shape,
                               const char *record)
{
    if (shape->kind <= RECORD_BOOL) {
        uint64_t value = scalar_of(shape, record);
        return value ? put_varint(put_varint(end, value), shape->tag) : end;
    }
    if (shape->kind == RECORD_LIST) {
        return put_list(end, field, record);
    }
    struct bytes content = content_of(shape, record);
    if (content.size == 0) {
        return end;
    }
    if (claim_hook) {
        claim_hook(layout->name, field->name, content.data, content.size, 1);
    }
    end = put_content(end, content);
    return put_varint(put_varint(end, content.size), shape->tag);
}

static uint8_t *put_members(uint8_t *end, const struct record_layout *layout,
                            const char *record)
{
    for (size_t i = layout->count; i-- > 0;) {
        const struct record_field *field = &layout->field[i];
        end = put_field(end, layout, field, field, record);
    }
    return end;
}

SPECIALIZED uint8_t *put_entry(uint8_t *end, const struct record_layout *layout,
                               const char *record)
{
    end = put_field(end, layout, layout->field + 1, entry_shape + 1, record);
    return put_field(end, layout, layout->field, entry_shape, record);
}

static uint8_t *put_list(uint8_t *end, const struct record_field *field,
                         const char *record)
{
    const struct record_layout *element = field->element;
    size_t count, size = element->size;
    const char *list = record_get_list(field, record, &count);
    bool entries = is_entry(element);
    while (count-- > 0) {
        const char *at = list + count * size;
        if (count >= AHEAD) {
            fetch_content(element, at - AHEAD * size);
        }
        uint8_t *start = entries ? put_entry(end, element, at)
                                 : put_members(end, element, at);
        end =
            put_varint(put_varint(start, (uint64_t)(end - start)), field->tag);
    }
    return end;
}

void record_pack_into(struct record_type *type, const void *record, void *to,
                      size_t size)
{
    LAB_ASSERT(to || size == 0);
    uint8_t *end = (uint8_t *)to + size;
    uint8_t *start = put_members(end, record_layout_of(type), record);
    LAB_ASSERT(start == to); /* else size was wrong, or the record changed */
}

void record_pack_onto(struct record_type *type, const void *record,
                      struct bytes *to)
{
    size_t size = record_packed_size(type, record);
    if (size == 0) {
        return; /* *to may be empty, without data */
    }
    LAB_ASSERT(to->data || to->size == 0);
    to->data = lab_xrealloc(to->data, to->size + size);
    record_pack_into(type, record, to->data + to->size, size);
    to->size += size;
}

struct bytes record_pack(struct record_type *type, const void *record)
{
    struct bytes packed = {NULL, 0};
    record_pack_onto(type, record, &packed);
    return packed;
}
