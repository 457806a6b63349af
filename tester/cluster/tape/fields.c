/* fields.c - the kinds of fields of which the events of a tape consist.
 * Layer: tester/cluster/tape. See code.h. Writing happens in the process of the
 * run, as framework code. Reading takes bytes of any origin. */
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "base/assert.h"
#include "tester/cluster/tape/code.h"

/* Larger ones are left out: nobody wants them, and a reader needs a limit. */
#define BYTES_MOST ((size_t)64 << 20)

void refuse(struct coder *coder, const char *why)
{
    LAB_ASSERT(coder->reads);
    if (!coder->wrong) {
        coder->wrong = why;
    }
    coder->at = coder->end = NULL;
}

/* Reading: bring more bytes. */
static bool refill(struct coder *coder)
{
    if (!coder->wrong && coder->turn(coder)) {
        return true;
    }
    coder->cut |= coder->wrong == NULL;
    refuse(coder, "ends within an event");
    return false;
}

/* ---- Numbers -------------------------------------------------------------*/

uint64_t read_u64(struct coder *coder)
{
    uint64_t value = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
        if (coder->at == coder->end && !refill(coder)) {
            return 0;
        }
        uint8_t byte = *coder->at++;
        value |= (uint64_t)(byte & 0x7f) << shift;
        if (byte < 0x80) {
            return value;
        }
    }
    refuse(coder, "has a number of more than 64 bits");
    return 0;
}

/* ---- Bytes and texts -----------------------------------------------------*/

void write_raw(struct coder *coder, const uint8_t *from, size_t size)
{
    while (size > 0) {
        if (coder->at == coder->end) {
            coder->turn(coder);
        }
        size_t part = (size_t)(coder->end - coder->at);
        part = part < size ? part : size;
        memcpy(coder->at, from, part);
        coder->at += part;
        from += part;
        size -= part;
    }
}

void slot_reserve(struct slot *slot, size_t size)
{
    if (slot->room < size) {
        slot->room = 2 * size;
        slot->data = lab_xrealloc(slot->data, slot->room);
    }
}

/* Memory grows with what is there, not with what the tape says. */
void read_raw(struct coder *coder, struct slot *to, size_t kept, size_t size)
{
    for (;;) {
        size_t part = (size_t)(coder->end - coder->at);
        part = part < size ? part : size;
        slot_reserve(to, kept + part + 1);
        if (part > 0) {
            memcpy(to->data + kept, coder->at, part);
            coder->at += part;
        }
        kept += part;
        size -= part;
        to->data[kept] = 0;
        to->size = kept;
        if (size == 0 || !refill(coder)) {
            return;
        }
    }
}

/* What the size of bytes says, if it is none: */
enum { IS_NULL, IS_KNOWN, SIZES };

static struct known *place_of(struct coder *coder, struct bytes bytes)
{
    return &coder->known[XXH3_64bits(bytes.data, bytes.size) % KNOWN_MAX];
}

static void remember(struct known *known, struct bytes bytes)
{
    known->size = (uint16_t)bytes.size;
    memcpy(known->data, bytes.data, bytes.size);
}

static void write_small(struct coder *coder, struct bytes bytes)
{
    struct known *known = place_of(coder, bytes);
    if (bytes.size > 2 && known->size == bytes.size &&
        memcmp(known->data, bytes.data, bytes.size) == 0) {
        write_u64(coder, IS_KNOWN);
        write_u64(coder, (uint64_t)(known - coder->known));
    } else {
        write_u64(coder, SIZES + bytes.size);
        write_raw(coder, bytes.data, bytes.size);
        remember(known, bytes);
    }
}

/* In memory of its own, because its place may get others in the same event. */
static void read_known(struct coder *coder, struct slot *to)
{
    uint64_t place = read_u64(coder);
    if (place >= KNOWN_MAX) {
        refuse(coder, "repeats bytes that it does not have");
        place = 0;
    }
    const struct known *known = &coder->known[place];
    slot_reserve(to, known->size + 1U);
    memcpy(to->data, known->data, known->size);
    to->data[known->size] = 0;
    to->size = known->size;
}

static void read_bytes(struct coder *coder, struct bytes *bytes, unsigned place)
{
    LAB_ASSERT(coder->slots < SLOTS_MAX);
    struct slot *slot = &coder->slot[coder->slots++];
    uint64_t size = read_u64(coder);
    *bytes = (struct bytes){NULL, 0};
    if (size == IS_NULL) {
        return;
    }
    if (size == IS_KNOWN) {
        read_known(coder, slot);
    } else if (size - SIZES > BYTES_MOST) {
        refuse(coder, "has too many bytes in one place");
        return;
    } else if (size - SIZES >= SIMILAR_LEAST) {
        bytes->size = size - SIZES;
        code_similar(coder, bytes, &coder->similar[place]);
        return;
    } else {
        read_raw(coder, slot, 0, size - SIZES);
        remember(place_of(coder, (struct bytes){slot->data, slot->size}),
                 (struct bytes){slot->data, slot->size});
    }
    *bytes = (struct bytes){slot->data, slot->size};
}

void code_bytes(struct coder *coder, struct bytes *bytes, unsigned place)
{
    LAB_ASSERT(place < SIMILAR_MAX);
    if (coder->reads) {
        read_bytes(coder, bytes, place);
    } else if (!bytes->data || bytes->size > BYTES_MOST) {
        write_u64(coder, IS_NULL);
    } else if (bytes->size < SIMILAR_LEAST) {
        write_small(coder, *bytes);
    } else {
        write_u64(coder, SIZES + bytes->size);
        code_similar(coder, bytes, &coder->similar[place]);
    }
}

void code_text(struct coder *coder, const char **text)
{
    struct bytes bytes = {(uint8_t *)(uintptr_t)*text,
                          !coder->reads && *text ? strlen(*text) : 0};
    code_bytes(coder, &bytes, 0);
    *text = (const char *)bytes.data;
}

/* ---- Names ---------------------------------------------------------------*/

/* Where the number of the name is, plus 1; or 0, to be set. */
static uint16_t *find_name(struct coder *coder, const char *name)
{
    enum {
        PLACES = sizeof(coder->by_hash) / sizeof(coder->by_hash[0]),
        ADDRESSES = sizeof(coder->by_address) / sizeof(coder->by_address[0]),
    };
    size_t place = (uintptr_t)name / 8 % ADDRESSES;
    uint16_t number = coder->by_address[place].number;
    if (coder->by_address[place].name == name && number != 0 &&
        strcmp(coder->name[number - 1], name) == 0) {
        return &coder->by_address[place].number;
    }
    size_t at = XXH3_64bits(name, strlen(name)) % PLACES;
    while (coder->by_hash[at] != 0 &&
           strcmp(coder->name[coder->by_hash[at] - 1], name) != 0) {
        at = (at + 1) % PLACES;
    }
    coder->by_address[place].name = name;
    coder->by_address[place].number = coder->by_hash[at];
    return &coder->by_hash[at];
}

/* Give the name the next number, if there is one. */
static uint32_t add_name(struct coder *coder, const char *name)
{
    if (coder->name_count == NAMES_MAX || coder->wrong) {
        return NAMES_MAX;
    }
    coder->name[coder->name_count] = lab_xstrdup(name);
    return coder->name_count++;
}

uint32_t code_name(struct coder *coder, const char **name)
{
    uint16_t *place = coder->reads ? NULL : find_name(coder, *name);
    uint64_t number = place ? *place : 0;
    code_u64(coder, &number);
    if (number > coder->name_count) {
        refuse(coder, "has the number of a name that it does not have");
        number = 0;
    }
    if (number > 0) {
        *name = coder->name[number - 1];
        return (uint32_t)number - 1;
    }
    code_text(coder, name);
    *name = *name ? *name : "";
    uint32_t given = add_name(coder, *name);
    if (place && given < NAMES_MAX) {
        *place = (uint16_t)(given + 1);
    }
    return given;
}
