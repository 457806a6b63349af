/* head.c - which run a tape has, and how it ended.
 * Layer: tester/cluster/tape. See head.h; the format is in ../README.md. */
#include "tester/cluster/tape/head.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"

/* A verdict and a scenario are smaller. */
enum { HEAD_MAX = 1 << 20, SIZE_BYTES = 4 };
enum { TAIL_BYTES = SIZE_BYTES + sizeof(TAPE_ENDS) - 1 };

bool head_write(FILE *file, const struct tape_head *head)
{
    struct bytes packed = PACK(tape_head, head);
    uint8_t size[SIZE_BYTES];
    LAB_ASSERT(packed.size <= HEAD_MAX);
    for (int i = 0; i < SIZE_BYTES; i++) {
        size[i] = (uint8_t)(packed.size >> 8 * i);
    }
    fseek(file, 0, SEEK_END); /* a pipe is at its end */
    bool written = fwrite(packed.data, 1, packed.size, file) == packed.size &&
                   fwrite(size, 1, SIZE_BYTES, file) == SIZE_BYTES &&
                   fputs(TAPE_ENDS, file) >= 0 && fflush(file) == 0;
    bytes_free(&packed);
    return written;
}

/* The size of the head; 0: the tape does not end as one does. */
static size_t head_size(FILE *file, long *events_end)
{
    uint8_t tail[TAIL_BYTES];
    size_t size = 0;
    if (fseek(file, -TAIL_BYTES, SEEK_END) != 0 ||
        (*events_end = ftell(file)) < 0 ||
        fread(tail, 1, TAIL_BYTES, file) != TAIL_BYTES ||
        memcmp(tail + SIZE_BYTES, TAPE_ENDS, strlen(TAPE_ENDS)) != 0) {
        return 0;
    }
    for (int i = 0; i < SIZE_BYTES; i++) {
        size |= (size_t)tail[i] << 8 * i;
    }
    *events_end -= (long)size;
    return size <= HEAD_MAX && *events_end >= 0 ? size : 0;
}

const char *head_read(FILE *file, struct tape_head *head, long *events_end)
{
    char begins[sizeof(TAPE_BEGINS)] = "";
    size_t version = strlen(TAPE_MAGIC);
    rewind(file);
    size_t read = fread(begins, 1, strlen(TAPE_BEGINS), file);
    *head = (struct tape_head){.test = NULL};
    if (read < version || memcmp(begins, TAPE_BEGINS, version) != 0) {
        return "is no tape";
    }
    if (strtol(&begins[version], NULL, 10) >
        strtol(&TAPE_BEGINS[version], NULL, 10)) {
        return "is a tape of a newer raftlab; upgrade to read it";
    }
    if (strcmp(begins, TAPE_BEGINS) != 0) {
        return "is a tape of another version of raftlab";
    }
    size_t size = head_size(file, events_end);
    if (size == 0 || *events_end < (long)strlen(TAPE_BEGINS)) {
        return "is cut off: a tape ends with the verdict on its run";
    }
    struct bytes packed = {lab_xmalloc(size), size};
    bool valid = fseek(file, *events_end, SEEK_SET) == 0 &&
                 fread(packed.data, 1, size, file) == size &&
                 UNPACK(tape_head, packed, head) == LAB_OK && head->test &&
                 head->servers > 0;
    bytes_free(&packed);
    if (!valid) {
        FREE(tape_head, head);
        return "is damaged: it does not say which run it has";
    }
    return fseek(file, (long)strlen(TAPE_BEGINS), SEEK_SET) == 0
               ? NULL
               : "cannot be read";
}
