/* stock.h - the data that a sharded service holds before its shards move.
 * Layer: tester/labs. A run has one stock. All functions wait for the service.
 *
 * A few keys never show what goes wrong with many: a transfer in pieces, a
 * table that grows, or a count that overflows. So the numbers of keys, bytes
 * and clerks are drawn on a logarithmic scale, from none upwards. */
#ifndef TESTER_LABS_STOCK_H
#define TESTER_LABS_STOCK_H

#include "tester/cluster/harness/clients/clients.h"

/* Write up to so many keys, most of which belong to one shard. */
void stock_write(struct cluster *c, int keys_most, int shard);

/* Write one more key of this shard. Any thread may call this during faults. */
void stock_add(struct cluster *c, struct client *client, int shard);

/* Get all of them, and a key of every shard. The history judges the answers. */
void stock_read(struct cluster *c, struct client *reader);

#endif
