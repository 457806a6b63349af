/* session.h - what the commands of one Redis client mean, and their replies.
 * Layer: hosts/cluster. No I/O; one thread at a time for each session. */
#ifndef HOSTS_CLUSTER_SESSION_H
#define HOSTS_CLUSTER_SESSION_H

#include "hosts/cluster/queue.h"
#include "hosts/cluster/resp.h"

/* Work for a clerk. */
struct operation {
    enum { OP_NONE, OP_GET, OP_PUT, OP_APPEND, OP_PING, OP_PING_TEXT } kind;
    struct bytes key, value; /* the value of a get is its result */
};

/* The owner sets the first three members, and drains the replies. */
struct session {
    uint64_t id;
    bool (*is_secret)(struct bytes offered);
    bool is_trusted;
    bool speaks_resp3, has_quit;
    /* A client that pipelines sends on before it sees a refusal, so commands
     * that depend on a refused MULTI or SELECT must be refused, too. */
    bool in_transaction, in_other_database;
    struct queue replies;
};

/* Either add one reply and return OP_NONE, or return an operation that borrows
 * from the request. That must be finished before the next request. */
struct operation session_obey(struct session *session,
                              const struct request *request);

/* Add the reply to an operation that a clerk has performed. */
void session_finish(struct session *session, const struct operation *done);

/* Add a last reply, which is given without its line end. */
void session_quit(struct session *session, const char *reply);

#endif
