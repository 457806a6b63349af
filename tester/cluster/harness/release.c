/* release.c - frees a hosted run.
 * Layer: tester/cluster/harness. See test.h. A run may end anywhere, and its
 * stacks are not unwound, so all that it owns hangs from struct lab. */
#include <stdlib.h>

#include "base/assert.h"
#include "base/owned.h"
#include "raftapi/service.h"
#include "sim/plugin.h"
#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/driven.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/oracle/oracle.h"

static void remove_hooks(void)
{
    observe_end();
    lab_state_observe(NULL);
    lab_log_select(NULL, NULL);
    apply_observe(NULL);
    labrpc_stamp(NULL, NULL);
    persister_count(NULL);
    record_set_complaint(NULL);
}

static void release_clients(struct clients *clients)
{
    while (clients->youngest) {
        OWNED struct client *client = clients->youngest;
        clients->youngest = client->older;
        free(client->ends);
        free(client->shuffled);
        free(client->end_names);
    }

    lin_result_release(&clients->decided);
    lin_history_free(clients->history);
    sim_node_free(clients->node);
    free(clients->faults);
    free(clients);
}

static void release_server(struct server *server)
{
    if (server->wired.apply) {
        apply_channel_free(server->wired.apply);
    }
    impl_release(&server->impl);
    lab_peer_release(&server->wired);
    sim_node_free(server->node);
}

static void release_cluster(struct lab *lab)
{
    labrpc_forget_calls(lab->net);
    if (lab->clients) {
        release_clients(lab->clients);
    }
    appliers_release(lab);
    driven_release(lab);

    for (int i = 0; i < lab->count && lab->servers[i].node; i++) {
        release_server(&lab->servers[i]);
        free(lab->servers[i].faults.at);
    }
    free(lab->faults.of_cluster.at);
    bytes_free(&lab->durable.command);
    oracle_free(lab->oracle);
    labrpc_free(lab->net);
}

void lab_test_release(void)
{
    OWNED struct lab *lab = lab_running();
    LAB_ASSERT(lab->run->hosted && !lab->run->real);
    LAB_ASSERT(!lab->flows && lab->group_count <= 1);

    remove_hooks();
    if (lab->servers) { /* else the machine had no memory to begin with */
        release_cluster(lab);
    }
    sim_plugin_recycle();

    lab_set_running(NULL);
    free(lab->servers);
    free(lab->names);
}
