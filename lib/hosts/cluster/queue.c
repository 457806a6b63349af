/* queue.c - bytes that wait to be parsed or sent.
 * Layer: hosts/cluster. A block is at most twice as large as its content, so a
 * limit on the content is one on memory. */
#include "hosts/cluster/queue.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"

static void move_to_block_for(struct queue *queue, size_t size)
{
    size_t room = size + size / 2;
    uint8_t *block = lab_xmalloc(room);
    if (queue->block) {
        memcpy(block, queue->bytes.data, queue->bytes.size);
    }
    free(queue->block);
    *queue = (struct queue){{block, queue->bytes.size}, block, block + room};
}

void queue_add(struct queue *queue, struct bytes more)
{
    size_t size = queue->bytes.size + more.size;
    if (more.size == 0) {
        return;
    }
    if (!queue->block ||
        size > (size_t)(queue->block_end - queue->bytes.data)) {
        move_to_block_for(queue, size);
    }
    memcpy(queue->bytes.data + queue->bytes.size, more.data, more.size);
    queue->bytes.size = size;
}

void queue_drop(struct queue *queue, size_t size)
{
    LAB_ASSERT(size <= queue->bytes.size);
    if (size == queue->bytes.size) {
        free(queue->block);
        *queue = (struct queue){.block = NULL};
        return;
    }
    queue->bytes.data += size;
    queue->bytes.size -= size;
    if (2 * queue->bytes.size < (size_t)(queue->block_end - queue->block)) {
        move_to_block_for(queue, queue->bytes.size);
    }
}
