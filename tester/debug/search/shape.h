/* shape.h - what a server looks like, apart from the numbers of terms and
 * servers: two clusters that differ only in these behave alike.
 * Layer: tester/debug/search; includes tester/cluster/harness. */
#ifndef TESTER_DEBUG_SEARCH_SHAPE_H
#define TESTER_DEBUG_SEARCH_SHAPE_H

#include <stddef.h>
#include <stdint.h>

#include "tester/debug/search/moves.h"

struct flow_message;
struct server;

enum { SHAPE_TERMS = 40, SHAPE_SERVERS = 8 };

struct shape {
    uint64_t rest; /* a digest of all but these numbers: */
    uint64_t terms[SHAPE_TERMS];
    int servers[SHAPE_SERVERS]; /* of other numbers: none of the cluster's */
    size_t term_count, server_count;
};

void shape_add_term(struct shape *shape, uint64_t term);
void shape_add_server(struct shape *shape, int server);
void shape_add(struct shape *shape, uint64_t number);

/* Add what the server has saved. If that is a packed RECORD of its plug-in, as
 * in most Rafts, its fields are told apart by their names: one with "term" in
 * it is a term, one with "vote", "leader" or "candidate" a server. Anything
 * else is taken as it is, so fewer states are found equal. */
void shape_add_saved(struct shape *shape, const struct server *server);

/* The same for a message that is held, from this server. */
void shape_add_message(struct shape *shape, const struct server *server,
                       const struct flow_message *message);

/* A number for all servers together that is the same for two clusters if one
 * becomes the other when servers are renumbered and terms are replaced by
 * others in the same order; terms that follow each other stay so. The first
 * `fixed` servers keep their numbers, as all must in states that hold sets of
 * them. */
uint64_t shapes_key(const struct shape *shapes, int count, int fixed);

#endif
