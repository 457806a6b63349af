/* queue.h - bytes that wait to be parsed or sent.
 * Layer: hosts/cluster. One thread at a time for each queue. */
#ifndef HOSTS_CLUSTER_QUEUE_H
#define HOSTS_CLUSTER_QUEUE_H

#include "base/bytes.h"

/* An empty queue is all zeros, and owns no memory. */
struct queue {
    struct bytes bytes; /* these lie within the block */
    uint8_t *block, *block_end;
};

/* Copy bytes to the end; remove some from the beginning. */
void queue_add(struct queue *queue, struct bytes more);
void queue_drop(struct queue *queue, size_t size);

#endif
