/* linked_kv.c - the only member of the archives that needs a service.
 * Layer: embed. See cluster.h. */
#include "embed/code.h"
#include "kvraft/kvraft.h"

struct raftlab_result raftlab_run_kv(const struct raftlab_options *options,
                                     raftlab_body body, void *argument)
{
    static const struct sim_symbol service[] = {
        {"kv_make", kv_make},
        {"kv_kill", kv_kill},
        {"kv_rpcs", (void *)kv_rpcs},
        {"clerk_make", clerk_make},
        {"clerk_free", clerk_free},
        {"clerk_get", clerk_get},
        {"clerk_put", clerk_put},
        {"clerk_append", clerk_append},
        {NULL, NULL},
    };
    return raftlab_inner_run(options, service, body, argument);
}
