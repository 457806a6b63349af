/* values.h - keys and values that are empty, large or contain zero bytes.
 * Layer: tester/cluster/harness/clients. docs/raft-contract.md, S11. For any
 * key/value service. */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_VALUES_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_VALUES_H

#include "tester/cluster/harness/test_thread.h"

/* Write such keys and values and read them back; then change them and read them
 * again. Unless it is NULL, disturb(c, context) runs after each of the two
 * rounds, and must lose nothing. In failures, `disturbed` follows "after". */
void values_test(struct cluster *c,
                 void (*disturb)(struct cluster *c, void *context),
                 void *context, const char *disturbed);

/* The same with one group, all of whose servers restart. */
void restarted_values_test(struct cluster *c);

#endif
