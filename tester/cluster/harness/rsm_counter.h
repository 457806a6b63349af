/* rsm_counter.h - the state machine that tests of rsm.h replicate: a counter.
 * Layer: tester/cluster/harness. */
#ifndef TESTER_CLUSTER_HARNESS_RSM_COUNTER_H
#define TESTER_CLUSTER_HARNESS_RSM_COUNTER_H

#include "kvraft/rsm.h"

/* Commands are as long as those of the other labs, so that a hundred of them
 * require a snapshot; every byte names the operation. */
enum { COUNTER_BYTES = 32 };

enum {
    COUNTER_INC = '+',  /* add one; the result is the new value */
    COUNTER_NULL = '0', /* do nothing */
    COUNTER_DEC = '-',  /* must never be executed: fails the test */
};

/* A command of any other size but 0 that leaves the counter alone, the caller's
 * to free. It begins with a zero byte, and its result is the rest of it. */
struct bytes counter_echo(size_t size);

/* Does the machine know this command? */
bool counter_is_command(struct bytes command);

/* The command COUNTER_INC, the caller's to free. */
struct bytes counter_increment(void);

/* The machine of a server: server->counter, which it sets to 0. */
struct server;
struct rsm_machine counter_machine(struct server *server);

/* Those of its functions that change it; self is the server. */
struct bytes counter_execute(void *self, struct bytes command);
void counter_restore(void *self, struct bytes from);

#endif
