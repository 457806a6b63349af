/* protocol.h - what the measurement asks of a protocol, and the other way.
 * Layer: hosts/compare; inner. */
#ifndef HOSTS_COMPARE_PROTOCOL_H
#define HOSTS_COMPARE_PROTOCOL_H

#include "hosts/compare/compare.h"

struct world;

/* A server is what make() returned; a message what was given to world_send().
 * Servers are numbered from 1. */
struct protocol {
    void *(*make)(int id, int servers, uint64_t seed);
    void (*free)(void *server);
    void (*free_message)(void *message);

    /* Events. Messages are borrowed. */
    int64_t (*deadline)(const void *server);
    void (*tick)(void *server, int64_t now);
    void (*step)(void *server, int64_t now, const void *message);
    /* False: not now. */
    bool (*propose)(void *server, int64_t now, int64_t command, int64_t key);

    bool (*leads)(const void *server);
    /* Do what the server asks for, by the two functions below. */
    void (*perform)(void *server, struct world *world);
};

/* Send a message, which has so many records. */
void world_send(struct world *world, int to, void *message, size_t records);

/* The server has applied a command; -1: a record without one. */
void world_apply(struct world *world, int64_t command);

enum {
    LEASE_MS = 1000, /* without a leader, until an election */
    RESEND_MS = 60   /* without an answer, until a message is sent again; also
                        between heartbeats, by which raftcore finds out */
};
#define MS INT64_C(1000000)

#endif
