/* versions.h - steps of a test on clerks whose values have versions.
 * Layer: tester/cluster/harness/clients. Beside clients.h; kvsrv1/versioned.h
 * says what the calls mean. */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_VERSIONS_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_VERSIONS_H

#include "lincheck/lincheck.h"
#include "tester/cluster/harness/clients/clients.h"

/* The value is the caller's. Version 0: there is no such key. */
#define get_versioned(c, client, key)                                          \
    client_get_versioned(HERE(c), (client), (key))
struct versioned client_get_versioned(struct cluster *c, struct client *client,
                                      const char *key);

/* The same without the value. */
#define get_version(c, client, key) client_get_version(HERE(c), (client), (key))
uint64_t client_get_version(struct cluster *c, struct client *client,
                            const char *key);

#define put_versioned(c, ...) client_put_versioned(HERE(c), __VA_ARGS__)
enum kv_status client_put_versioned(struct cluster *c, struct client *client,
                                    const char *key, const char *value,
                                    uint64_t version);

/* The same with any bytes. A zero byte must follow the key, for messages. */
struct versioned client_get_bytes(struct cluster *c, struct client *client,
                                  struct bytes key);
enum kv_status client_put_bytes(struct cluster *c, struct client *client,
                                struct bytes key, struct bytes value,
                                uint64_t version);

/* A get must return this value and version; a put this status. */
#define expect_get(c, ...) client_expect_get(HERE(c), __VA_ARGS__)
#define expect_put(c, ...) client_expect_put(HERE(c), __VA_ARGS__)
void client_expect_get(struct cluster *c, struct client *client,
                       const char *key, const char *value, uint64_t version);
void client_expect_put(struct cluster *c, struct client *client,
                       const char *key, const char *value, uint64_t version,
                       enum kv_status expected);

/* What kv_put() does with such a clerk: put and get until the key has had the
 * value. */
void client_overwrite(struct cluster *c, struct client *client, const char *key,
                      const char *value);

/* "KV_OK", ... Of any number. */
const char *status_name(uint64_t status);

/* What the status of a put says of its effect. */
enum lin_outcome status_outcome(uint64_t status);

#endif
