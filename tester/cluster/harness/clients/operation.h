/* operation.h - one call of a clerk on a key: made, checked and recorded.
 * Layer: tester/cluster/harness/clients, internal. Call it on fibers of the
 * tester. */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_OPERATION_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_OPERATION_H

#include "tester/cluster/harness/clients/clients_state.h"

/* Bytes that a clerk has returned. */
struct returned {
    struct bytes bytes; /* in the framework's heap */
    bool broken;        /* they cannot be a value: never read them */
};

/* Take them from the clerk, on its thread. */
struct returned returned_value(struct bytes value);

/* Fail the test if they are broken. */
void require_value(struct cluster *c, const char *function,
                   struct returned value);

struct operation_kind {
    const char *event; /* the function's name for listeners (observe.h) */
    enum lin_function function;
    size_t slot;
    void (*run)(void *operation); /* calls the clerk and stores the results */
};

struct operation {
    const struct operation_kind *kind;
    struct client *client;
    struct bytes key, value;
    uint64_t version; /* that a put expects, or a get has returned */
    enum kv_status status;
    struct returned result; /* the caller's to free */
};

/* Wait until the clerk has returned. */
void operation_run(struct cluster *c, struct operation *op);

#endif
