/* tr_simulation_requests.c - random clusters of traft: what a leader is asked.
 * Layer: tests. */
#include <string.h>

#include "tests/support/tr_simulation_state.h"

void simulation_propose(struct simulation *sim, struct host *host)
{
    static const char *const ops[] = {"set", "set", "add", "get"};
    char op[500] = "",
         key[2] = {(char)('a' + simulation_below(sim, sim->keys)), '\0'};
    int64_t client = simulation_below(sim, 5) > 0
                         ? 0
                         : 1 + (int64_t)simulation_below(sim, 3);
    int64_t number = 1 + (int64_t)sim->tokens;
    memcpy(op, ops[simulation_below(sim, 4)], 4);
    if (sim->wide && op[0] == 'a') { /* a longer name makes a larger record */
        memset(op, 'a', simulation_below(sim, sizeof op));
    }
    struct tr_request request = {
        .command = {.kind = TR_NUMBER, .op = op, .key = key, .number = number},
        .client = client,
        /* Sometimes it repeats an old request. */
        .client_seq =
            client ? number / (1 + (int64_t)simulation_below(sim, 2)) : 0,
    };
    (void)tr_node_propose(host->node, simulation_clock_of(sim, host), &request,
                          simulation_token(sim, number));
}

void simulation_read(struct simulation *sim, struct host *host)
{
    uint64_t token = simulation_token(sim, 0);
    simulation_note_read(sim, token);
    (void)tr_node_read(host->node, simulation_clock_of(sim, host),
                       simulation_below(sim, 2) ? TR_READ_LEASE : TR_READ_INDEX,
                       token);
}

/* A random set of members, with majorities, or those of now and then at once;
 * or the majorities of some only. Many are refused. */
void simulation_reconfigure(struct simulation *sim, struct host *host)
{
    int64_t ids[SIM_NODES];
    size_t count = 0;
    struct tr_cluster now = tr_cluster_copy(tr_node_status(host->node).cluster);
    uint64_t members = simulation_below(sim, UINT64_C(1) << sim->count);
    for (int i = 0; i < sim->count; i++) {
        ids[i] = sim->hosts[i + 1].config.id;
    }
    count = (size_t)sim->count;
    struct tr_cluster next = tr_cluster_of(ids, count);
    char reason[TR_REASON_SIZE];
    if (tr_cluster_set_majorities(&next, members)) {
        if (simulation_below(sim, 2) == 0) {
            (void)tr_cluster_set_joint(&next, &next, &now);
        }
        (void)tr_node_reconfigure(host->node, simulation_clock_of(sim, host),
                                  &next, simulation_token(sim, 0), reason);
    }
    tr_cluster_release(&now);
    tr_cluster_release(&next);
}
