/* kv_versioned.h - what the tests of all services with versions share.
 * Layer: tester/labs. docs/labs.md §10.2. */
#ifndef TESTER_LABS_KV_VERSIONED_H
#define TESTER_LABS_KV_VERSIONED_H

#include "tester/cluster/harness/clients/versions.h"

/* Get the key, and put a value that nobody else puts at that version. */
void update(struct cluster *c, struct client *client, const char *key);

/* A call for background.h, whose argument is the key. */
struct background;
void get_key_version(struct cluster *c, struct background *get);

/* One clerk meets each status. */
void status_test(struct cluster *c);

/* A put to key "k" loses its request or its reply. Before its clerk can send it
 * again, meanwhile(c, context) runs (unless NULL), and perhaps a rival puts. */
void interrupted_put_test(struct cluster *c,
                          void (*meanwhile)(struct cluster *c, void *context),
                          void *context);

/* A put is sent again for reasons that leave its outcome certain, so it must
 * not return KV_MAYBE. For an exact test. With shards, move(c, context) gives
 * key "k" to another group, and returns that group; else move is NULL. */
void certain_status_test(struct cluster *c,
                         int (*move)(struct cluster *c, void *context),
                         void *context);

#endif
