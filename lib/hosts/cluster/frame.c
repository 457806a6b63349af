/* frame.c - the messages of labrpc on a stream of bytes.
 * Layer: hosts/cluster. See frame.h. */
#include "hosts/cluster/frame.h"

#include <endian.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"

enum { HEAD = sizeof(uint32_t), FIRST_READ_BYTES = 4096 };

struct bytes frame_pack(const char *method, struct record_type *type,
                        const void *record)
{
    struct frame frame = {(char *)method, record_pack(type, record)};
    struct bytes wire = {NULL, 0};
    size_t size = record_packed_size(&record_frame, &frame);
    if (size <= FRAME_BYTES_MAX) {
        uint32_t head = htole32((uint32_t)size);
        wire = (struct bytes){lab_xmalloc(HEAD + size), HEAD + size};
        memcpy(wire.data, &head, HEAD);
        record_pack_into(&record_frame, &frame, wire.data + HEAD, size);
    }
    bytes_free(&frame.body);
    return wire;
}

/* Most frames take one system call. Memory grows with the bytes that arrive,
 * and not with the size that they claim. */
bool frame_read(frame_source *pull, void *source, struct frame *frame)
{
    size_t room = FIRST_READ_BYTES, got = 0, wanted = HEAD, n = 1;
    OWNED uint8_t *wire = lab_xmalloc(room);
    while (got < wanted && wanted - HEAD <= FRAME_BYTES_MAX && n > 0) {
        if (got == room) {
            room *= 2;
            wire = lab_xrealloc(wire, room);
        }
        n = pull(source, wire + got, room - got);
        got += n;
        if (got >= HEAD) {
            uint32_t head;
            memcpy(&head, wire, HEAD);
            wanted = HEAD + (size_t)le32toh(head);
        }
    }
    return got == wanted &&
           UNPACK(frame, bytes_of(wire + HEAD, got - HEAD), frame) == LAB_OK;
}
