/* kv_memory.h - what the tests of a single server's memory share.
 * Layer: tester/labs. docs/labs.md §10.1. */
#ifndef TESTER_LABS_KV_MEMORY_H
#define TESTER_LABS_KV_MEMORY_H

#include "tester/cluster/harness/clients/clients.h"

/* For LAB_TEST(): a history would need far more memory than the server. */
#define MEMORY_TEST .exact = true, .no_history = true, .time_limit_s = 36000

/* Random letters, the caller's to free. */
char *random_text(struct cluster *c, size_t size);

/* The bytes that server 0 has allocated, once its handlers have ended. */
size_t heap_in_use(struct cluster *c);

/* Many clerks, one after the other, each make call(c, client, its number,
 * value), with a value of 1000 bytes; all still exist at the end. The server's
 * heap may grow by `bytes_each` for each. */
void many_clerks_test(struct cluster *c, size_t clerks, size_t bytes_each,
                      void (*call)(struct cluster *, struct client *, uint64_t,
                                   const char *));

#endif
