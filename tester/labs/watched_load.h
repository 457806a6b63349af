/* watched_load.h - a run's workload, with one more clerk that reads its keys.
 * Layer: tester/labs. A run has one. Call it on the test's own thread. */
#ifndef TESTER_LABS_WATCHED_LOAD_H
#define TESTER_LABS_WATCHED_LOAD_H

#include "tester/cluster/harness/clients/workload.h"

/* Make the clients, as workload_new() does, and then the reader. */
struct kv_workload *load_begin(struct cluster *c, int clients, int keys);
struct client *load_reader(void);

/* These two need a cluster without faults, and fail after 60 s. The reader gets
 * each key; the second first stops the workload, and then checks the history.
 */
void load_read(struct cluster *c);
void load_settle(struct cluster *c);

/* Free the clients of a workload that has stopped. */
void load_end(struct cluster *c);

#endif
