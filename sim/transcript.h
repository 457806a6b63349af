/* transcript.h - a stream of bytes and numbers from one process to another.
 * Layer: sim, internal; door.h says what is in it. A process either writes or
 * reads one. Nothing here changes errno or uses the heap of a server. */
#ifndef SIM_TRANSCRIPT_H
#define SIM_TRANSCRIPT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

void transcript_open(int fd);

/* Append to the stream. If its reader is gone, the rest is dropped. */
void transcript_put(const void *data, size_t size);
void transcript_put_number(uint64_t number);

/* Write what is still buffered, and close the descriptor. */
void transcript_close(void);

/* Wait for the next bytes, and borrow them until the next call. NULL or false:
 * the stream ends before. The reader needs memory for the longest piece that
 * it takes and that has arrived, however long the stream is. */
uint8_t *transcript_take(size_t size);
bool transcript_take_number(uint64_t *number);

#endif
