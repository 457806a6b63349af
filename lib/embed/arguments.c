/* arguments.c - checks how a program calls the library.
 * Layer: embed. See state.h. */
#include "embed/state.h"

#include <utlist.h>

/* Each thread draws from a stream of its own, as it will on the tape. Real
 * threads have no ids, and no tape. */
static struct cluster *handle_of_thread(void)
{
    const struct task *task;
    LL_SEARCH_SCALAR(embed_cluster.tasks, task, thread, sim_thread_id());
    return task && !sim_is_real() ? task->c : embed_cluster.body.c;
}

struct cluster *embed_enter(const struct raftlab_cluster *cluster,
                            const char *function)
{
    sim_require_run(function);
    if (cluster != &embed_cluster || !cluster->lab) {
        sim_fail(SIM_MISUSE,
                 "%s() needs the cluster that the body has received", function);
    }
    if (sim_server() >= 0) {
        sim_fail(SIM_MISUSE,
                 "%s() was called by the code of a peer or a clerk; only the "
                 "body and its threads may call it",
                 function);
    }
    return handle_of_thread();
}

struct cluster *embed_enter_peer(const struct raftlab_cluster *cluster,
                                 int peer, const char *function)
{
    struct cluster *c = embed_enter(cluster, function);
    if (peer < 0 || peer >= cluster->options.peers) {
        sim_fail(SIM_MISUSE, "%s(): there is no peer %d; the peers are 0 to %d",
                 function, peer, cluster->options.peers - 1);
    }
    return c;
}

void embed_check_bytes(struct bytes bytes, const char *function)
{
    if (bytes.size > 0 && !bytes.data) {
        sim_fail(SIM_MISUSE, "%s() got %zu bytes at a null pointer", function,
                 bytes.size);
    }
}

sim_ns embed_within_limit(sim_ns duration)
{
    sim_ns most = embed_cluster.options.time_limit + SIM_SECOND;
    return duration < most ? duration : most;
}
