/* journal_format.c - records of a journal, and how a torn one is recognized.
 * Layer: hosts/cluster. See journal.h. */
#include <endian.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "base/assert.h"
#include "hosts/cluster/journal.h"

enum { HEAD = JOURNAL_HEAD_BYTES, SECTOR = 512, SIZE_BITS = 36 };

void saved_apply(struct saved *saved, const struct change *change)
{
    LAB_ASSERT(change->offset <= saved->state.size);
    saved->servers = change->servers;
    saved->state.size = change->offset + change->end.size;
    saved->state.data = lab_xrealloc(saved->state.data, saved->state.size + 1);
    if (change->end.size > 0) {
        memcpy(saved->state.data + change->offset, change->end.data,
               change->end.size);
    }
    if (change->has_snapshot) {
        bytes_free(&saved->snapshot);
        saved->snapshot = bytes_copy(change->snapshot);
    }
}

void saved_release(struct saved *saved)
{
    free(saved->state.data);
    free(saved->snapshot.data);
    *saved = (struct saved){.servers = 0};
}

/* In how many sectors are these bytes, at this position, all zero? */
static uint64_t blank_sectors(const uint8_t *data, size_t size, size_t position)
{
    static const uint8_t zeros[SECTOR];
    uint64_t count = 0;
    for (size_t at = 0, share; at < size; at += share) {
        share = SECTOR - (position + at) % SECTOR;
        share = share < size - at ? share : size - at;
        count += memcmp(data + at, zeros, share) == 0;
    }
    return count;
}

void journal_seal(uint8_t *record, size_t body_bytes, size_t position)
{
    LAB_ASSERT((uint64_t)body_bytes >> SIZE_BITS == 0);
    uint64_t blanks = blank_sectors(record + HEAD, body_bytes, position + HEAD);
    uint64_t head[3] = {htole64(blanks << SIZE_BITS | body_bytes),
                        htole64(XXH3_64bits(record + HEAD, body_bytes))};
    head[2] = htole64(XXH3_64bits_withSeed(head, 16, position));
    memcpy(record, head, HEAD);
}

static uint64_t number_at(struct bytes file, size_t at)
{
    uint64_t number;
    memcpy(&number, file.data + at, sizeof(number));
    return le64toh(number);
}

/* The size of the body; 0 if no intact head is at this position. */
static uint64_t body_bytes_at(struct bytes file, size_t at)
{
    bool intact = file.size - at >= HEAD && number_at(file, at) > 0 &&
                  number_at(file, at + 16) ==
                      XXH3_64bits_withSeed(file.data + at, 16, at);
    return intact ? number_at(file, at) % (UINT64_C(1) << SIZE_BITS) : 0;
}

static bool is_blank_from(struct bytes file, size_t at)
{
    while (at < file.size && file.data[at] == 0) {
        at++;
    }
    return at == file.size;
}

/* A crash leaves a record that is cut off or has further blank sectors, as in
 * etcd's isTornEntry(). A later record proves that this one had been synced. */
static bool is_torn(struct bytes file, size_t at)
{
    size_t left = file.size - at;
    uint64_t size = body_bytes_at(file, at);
    if (left < HEAD || size > left - HEAD) {
        return true;
    }
    for (size_t later = at + HEAD + size; later < file.size; later++) {
        if (body_bytes_at(file, later) > 0) {
            return false;
        }
    }
    if (size == 0) {
        return blank_sectors(file.data + at, HEAD, at) > 0;
    }
    return blank_sectors(file.data + at + HEAD, size, at + HEAD) >
           number_at(file, at) >> SIZE_BITS;
}

/* Return the position of the next record; 0 if this one is not valid. */
static size_t replay_record(struct bytes file, size_t at, struct saved *saved)
{
    struct change change = {0};
    uint64_t size = body_bytes_at(file, at);
    if (size == 0 || size > file.size - at - HEAD) {
        return 0;
    }
    struct bytes body = bytes_of(file.data + at + HEAD, size);
    bool valid = number_at(file, at + 8) == XXH3_64bits(body.data, size) &&
                 UNPACK(change, body, &change) == LAB_OK &&
                 change.servers > 0 && change.offset <= saved->state.size;
    if (valid) {
        saved_apply(saved, &change);
    }
    FREE(change, &change);
    return valid ? at + HEAD + size : 0;
}

bool journal_replay(struct bytes file, struct saved *saved, char *why,
                    size_t why_bytes)
{
    size_t first = strlen(JOURNAL_TITLE), at = first, next;
    size_t words = first - strlen("2\n");
    bool has_title =
        file.size >= first && memcmp(file.data, JOURNAL_TITLE, words) == 0;
    int version = has_title ? file.data[words] - '0' : 0;
    if (version < 1 || version > 2 || file.data[first - 1] != '\n') {
        bool is_newer = version > 2 && version <= 9;
        snprintf(why, why_bytes, "%s",
                 is_newer ? "was written by a newer raftlab"
                          : "does not begin as a journal does");
        return false;
    }
    while ((next = replay_record(file, at, saved)) > 0) {
        at = next;
    }
    /* The first record was synced before the file got its name. */
    if (at == first || !is_torn(file, at)) {
        snprintf(why, why_bytes, "is damaged in the record at byte %zu", at);
        saved_release(saved);
        return false;
    }
    why[0] = '\0';
    if (!is_blank_from(file, at)) {
        snprintf(why, why_bytes,
                 "ends with an incomplete or damaged record at byte %zu", at);
    }
    return true;
}
