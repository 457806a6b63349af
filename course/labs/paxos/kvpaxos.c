/* kvpaxos.c - your key/value server, and its clerk. README.md has the tasks.
 *
 * They run on different machines. They share this file, but no variable. */
#include <unistd.h>

#include "labs/paxos/paxos.h"
#include "raftapi/lab_helpers.h"

enum { GET, PUT, APPEND };

/* Your code here (store): what a server needs to recognize a retry. */
RECORD(request, INT(kind) BYTES(key) BYTES(value));
RECORD(answer, BYTES(value));

SERVER_RPC(kvpaxos, Perform, request, answer);
SERVER_RPCS(kvpaxos, &rpc_Perform);

/* ---- The server ----------------------------------------------------------*/

struct kvpaxos {
    struct paxos *px;
    pthread_mutex_t mu; /* guards what follows */
    /* Your code here (store). */
};

struct kvpaxos *kvpaxos_make(const struct server_config *config)
{
    struct kvpaxos *kv = LAB_NEW(struct kvpaxos);
    pthread_mutex_init(&kv->mu, NULL);
    kv->px = paxos_make(config);
    SERVER_EMBED(config, paxos, kv->px); /* so that its peers can call it */
    return kv;
}

void on_Perform(struct kvpaxos *kv, const struct request *request,
                struct answer *answer)
{
    (void)kv, (void)request, (void)answer; /* Your code here (store). */
}

/* ---- The clerk -----------------------------------------------------------*/

struct kvpaxos_clerk {
    struct clerk_config config;
    /* Your code here (store). */
};

struct kvpaxos_clerk *kvpaxos_clerk_make(const struct clerk_config *config)
{
    struct kvpaxos_clerk *ck = LAB_NEW(struct kvpaxos_clerk);
    ck->config = *config;
    return ck;
}

/* Return the value in the answer, the caller's to free. */
static struct bytes perform(struct kvpaxos_clerk *ck, struct request request)
{
    struct answer answer = {0};
    /* Your code here (store): try the servers in turn. */
    (void)call_Perform(ck->config.servers[0], &request, &answer);
    return answer.value;
}

struct bytes kvpaxos_get(struct kvpaxos_clerk *ck, struct bytes key)
{
    return perform(ck, (struct request){.kind = GET, .key = key});
}

void kvpaxos_put(struct kvpaxos_clerk *ck, struct bytes key, struct bytes value)
{
    perform(ck, (struct request){.kind = PUT, .key = key, .value = value});
}

void kvpaxos_append(struct kvpaxos_clerk *ck, struct bytes key,
                    struct bytes value)
{
    perform(ck, (struct request){.kind = APPEND, .key = key, .value = value});
}
