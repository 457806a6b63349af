/* protocol.h - servers of any protocol, for the header of a course's own lab.
 * Layer: labapi; public to labs. The guide: docs/own-labs.md.
 *
 *     SERVER_KIND(counter);                       in the lab's header
 *     SERVER_RPC(counter, Add, amount, total);
 *
 *     struct counter { ... };                     in a solution
 *     struct counter *counter_make(const struct server_config *config) { ... }
 *     void on_Add(struct counter *counter, const struct amount *args,
 *                 struct total *reply) { ... }
 *     SERVER_RPCS(counter, &rpc_Add);
 *
 * Each handler runs on a thread of its own. Servers and clerks are never asked
 * to stop or to free themselves: a server runs until it crashes or the test
 * ends. Join or detach each thread that ends, or its stack leaks. Ownership as
 * in raftapi.h. */
#ifndef LABAPI_PROTOCOL_H
#define LABAPI_PROTOCOL_H

#include "kvraft/kvraft.h"

#ifdef __cplusplus
extern "C" {
#endif

/* For SERVER_EMBED(). */
struct server_part {
    const char *kind;
    void *object;
    const struct labrpc_method *const *rpcs;
};

/* Borrowed for the call of KIND_make(). Copy it by assignment: what it points
 * to lives as long as the server. */
struct server_config {
    int me, count;                   /* own index; servers of all kinds */
    struct labrpc_end *const *peers; /* one end per server, own slot too */
    struct labrpc_end *tester;       /* for each TESTER_RPC(); it never fails */
    struct persister *persister;     /* what the previous instance saved */
    uint64_t id;                     /* unique in the test; new after a crash */
    struct server_part *embedded;
};

/* Declare a kind of server. A solution defines struct KIND, its list of RPCs,
 * and KIND_make(), which starts the server's threads and returns. Requests
 * arrive only after that. */
#define SERVER_KIND(kind)                                                      \
    PROTOCOL_DECLARE(kind, ENTRY_KIND, #kind, NULL)                            \
    struct kind;                                                               \
    LAB_EXTERN struct kind *kind##_make(const struct server_config *config);   \
    LAB_EXTERN const struct labrpc_method *const kind##_rpcs[]

/* Declare that servers of this kind are a key/value service. A solution also
 * defines struct KIND_clerk and these functions, which mean what clerk_make(),
 * clerk_get(), ... of kvraft.h do. But config->servers[i] is server i. */
#define SERVER_CLERKS(kind)                                                    \
    PROTOCOL_DECLARE(kind##_clerk, ENTRY_CLERKS, #kind, NULL)                  \
    struct kind##_clerk;                                                       \
    LAB_EXTERN struct kind##_clerk *kind##_clerk_make(                         \
        const struct clerk_config *config);                                    \
    LAB_EXTERN struct bytes kind##_get(struct kind##_clerk *ck,                \
                                       struct bytes key);                      \
    LAB_EXTERN void kind##_put(struct kind##_clerk *ck, struct bytes key,      \
                               struct bytes value);                            \
    LAB_EXTERN void kind##_append(struct kind##_clerk *ck, struct bytes key,   \
                                  struct bytes value)

/* Declare an RPC that servers of a kind handle: call_METHOD() sends it, and the
 * solution defines on_METHOD(), as labrpc.h describes. The test can call those
 * that the lab's header declares; a solution may add its own. */
#define SERVER_RPC(kind, method, args, reply)                                  \
    PROTOCOL_RPC(#kind, method, args, reply)                                   \
    LABRPC_METHOD(kind, kind, method, args, reply)

/* Declare a one-way message between servers. send_METHOD(end, &args) returns at
 * once, and the solution defines on_METHOD(struct KIND *, const struct ARGS *).
 * labrpc_send() has the contract. */
#define LAB_MESSAGE(kind, method, args) LABRPC_MESSAGE(kind, kind, method, args)

/* List all RPCs and messages of a kind, once: SERVER_RPCS(counter, &rpc_Add). A
 * kind without any has SERVER_RPCS(kind, NULL). */
#define SERVER_RPCS(kind, ...)                                                 \
    const struct labrpc_method *const kind##_rpcs[] = {__VA_ARGS__, NULL}

/* Declare an RPC that the test handles. A server sends it with
 * call_METHOD(config.tester, &args, &reply), which waits like any other call,
 * but always returns true. */
#ifdef RAFTAPI_CXX_RECORDS_HPP
#define TESTER_RPC(method, args, reply)                                        \
    static_assert(false, "include the lab's header before "                    \
                         "raftapi/raftapi.hpp")
#else
#define TESTER_RPC(method, args, reply)                                        \
    PROTOCOL_RPC("tester", method, args, reply)                                \
    static inline __attribute__((unused)) bool call_##method(                  \
        struct labrpc_end *tester, const struct args *in, struct reply *out)   \
    {                                                                          \
        return labrpc_call(tester, "tester." #method, &record_##args, in,      \
                           &record_##reply, out);                              \
    }                                                                          \
    struct args
#endif

/* In KIND_make(), at most once: this server also handles the RPCs of another
 * kind, on an object that it has made, as in
 *     SERVER_EMBED(config, paxos, paxos_make(config)); */
#define SERVER_EMBED(config, kind, object)                                     \
    (void)(*(config)->embedded =                                               \
               (struct server_part){#kind, (object), kind##_rpcs})

/* In a test, test.h defines these two, so that it learns of the above. */
#ifndef PROTOCOL_DECLARE
#define PROTOCOL_DECLARE(label, what, name, data)
#define PROTOCOL_RPC(service, method, args, reply)
#endif

#ifdef __cplusplus
}
#endif

#endif
