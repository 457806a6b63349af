/* replicas_rpc.c - one RPC to one server, on a thread of its own.
 * Layer: kvraft. An RPC may take seconds to fail (labrpc.h), and meanwhile
 * the caller asks other servers. */
#include "kvraft/replicas_state.h"

#include <stdlib.h>
#include <string.h>

#include "kvraft/clock.h"

struct rpc {
    struct operation *op;
    int server;
};

/* Call the server, and take its result if it is the first. Needs rs->mu, and
 * releases it in between. */
static void call(struct operation *op, int server)
{
    struct replicas *rs = op->rs;
    struct labrpc_end *end = rs->servers[server];
    const struct labrpc_method *rpc = op->rpc;
    void *reply = lab_xcalloc(1, rpc->reply->size);
    const bool *done = reply; /* its first field */

    op->copies++;
    pthread_mutex_unlock(&rs->mu);
    (void)labrpc_call(end, op->method, rpc->args, op->args, rpc->reply, reply);
    pthread_mutex_lock(&rs->mu);
    if (*done && !op->over) {
        op->over = true;
        memcpy(op->reply, reply, rpc->reply->size);
        rs->took_ms[1] = server == rs->leader ? rs->took_ms[0] : 0;
        rs->took_ms[0] =
            (clock_now_ns() - op->attempts[server].since_ns) / NS_PER_MS;
        rs->leader = server;
    } else {
        record_free(rpc->reply, reply);
    }
    free(reply);
}

/* The thread of the RPC. */
static void *call_server(void *argument)
{
    struct rpc rpc = *(struct rpc *)argument;
    struct operation *op = rpc.op;

    free(argument);
    pthread_mutex_lock(&op->rs->mu);
    if (!op->over) {
        call(op, rpc.server);
    }
    LAB_ASSERT(op->attempts[rpc.server].outstanding > 0);
    op->attempts[rpc.server].outstanding--;
    pthread_cond_signal(&op->rs->replied);
    operation_unref_and_unlock(op);
    return NULL;
}

void operation_call(struct operation *op, int server)
{
    struct rpc *rpc = lab_xcalloc(1, sizeof(*rpc));
    pthread_t thread;

    LAB_ASSERT(server >= 0);
    LAB_ASSERT(server < op->rs->count);
    *rpc = (struct rpc){op, server};
    op->refs++;
    op->attempts[server].last_ns = clock_now_ns();
    if (op->attempts[server].outstanding++ == 0) {
        op->attempts[server].since_ns = op->attempts[server].last_ns;
    }
    int err = pthread_create(&thread, NULL, call_server, rpc);
    if (err != 0) {
        LAB_BUG("pthread_create: error %d", err);
    }
    pthread_detach(thread);
}
