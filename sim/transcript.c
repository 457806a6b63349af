/* transcript.c - a stream of bytes and numbers from one process to another.
 * Layer: sim. One OS thread. Numbers are varints, as in base/record.h. */
#include "sim/transcript.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "sim/heap/heap.h"

/* Half of the smallest usual pipe, so that writer and reader can overlap. */
enum { BUFFER_BYTES = 32768, NUMBER_BYTES = 10 };

static struct stream {
    int fd;
    uint8_t *buffer;
    size_t room, filled, taken;
} stream;

void transcript_open(int fd)
{
    stream = (struct stream){
        .fd = fd, .buffer = lab_xmalloc(BUFFER_BYTES), .room = BUFFER_BYTES};
}

/* ---- Writing -------------------------------------------------------------*/

static __attribute__((noinline)) void flush(void)
{
    int former_errno = errno;
    for (size_t at = 0; at < stream.filled;) {
        ssize_t done = write(stream.fd, stream.buffer + at, stream.filled - at);
        if (done > 0) {
            at += (size_t)done;
        } else if (errno != EINTR) {
            break;
        }
    }
    stream.filled = 0;
    errno = former_errno;
}

void transcript_put(const void *data, size_t size)
{
    for (size_t at = 0; at < size;) {
        if (stream.filled == stream.room) {
            flush();
        }
        size_t part = stream.room - stream.filled;
        part = part < size - at ? part : size - at;
        memcpy(stream.buffer + stream.filled, (const char *)data + at, part);
        stream.filled += part;
        at += part;
    }
}

static __attribute__((noinline)) void put_any_number(uint64_t number)
{
    if (stream.room - stream.filled < NUMBER_BYTES) {
        flush();
    }
    uint8_t *to = stream.buffer + stream.filled;
    for (; number >= 0x80; number >>= 7) {
        *to++ = (uint8_t)(number | 0x80);
    }
    *to++ = (uint8_t)number;
    stream.filled = (size_t)(to - stream.buffer);
}

/* Most numbers take one byte. That case is small enough to be inlined. */
void transcript_put_number(uint64_t number)
{
    if (number < 0x80 && stream.filled < stream.room) {
        stream.buffer[stream.filled++] = (uint8_t)number;
    } else {
        put_any_number(number);
    }
}

void transcript_close(void)
{
    flush();
    close(stream.fd);
}

/* ---- Reading -------------------------------------------------------------*/

static void grow(void)
{
    void *former = heap_enter();
    stream.room *= 2;
    stream.buffer = lab_xrealloc(stream.buffer, stream.room);
    heap_use(former);
}

/* The buffer grows with what arrives, not with what is announced. */
static __attribute__((noinline)) bool refill(size_t size)
{
    int former_errno = errno;
    stream.filled -= stream.taken;
    memmove(stream.buffer, stream.buffer + stream.taken, stream.filled);
    stream.taken = 0;
    while (stream.filled < size) {
        if (stream.filled == stream.room) {
            grow();
        }
        ssize_t got = read(stream.fd, stream.buffer + stream.filled,
                           stream.room - stream.filled);
        if (got > 0) {
            stream.filled += (size_t)got;
        } else if (got == 0 || errno != EINTR) {
            break;
        }
    }
    errno = former_errno;
    return stream.filled >= size;
}

uint8_t *transcript_take(size_t size)
{
    if (stream.filled - stream.taken < size && !refill(size)) {
        return NULL;
    }
    stream.taken += size;
    return stream.buffer + stream.taken - size;
}

static __attribute__((noinline)) bool take_any_number(uint64_t *number)
{
    uint64_t sum = 0;
    uint8_t byte = 0x80;
    for (int shift = 0; byte >= 0x80 && shift < 64; shift += 7) {
        if (stream.taken == stream.filled && !refill(1)) {
            return false;
        }
        byte = stream.buffer[stream.taken++];
        sum |= (uint64_t)(byte & 0x7f) << shift;
    }
    *number = sum;
    return true;
}

bool transcript_take_number(uint64_t *number)
{
    if (stream.taken < stream.filled && stream.buffer[stream.taken] < 0x80) {
        *number = stream.buffer[stream.taken++];
        return true;
    }
    return take_any_number(number);
}
