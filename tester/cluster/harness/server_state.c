/* server_state.c - the state of each server, for a verdict.
 * Layer: tester/cluster/harness. See server_state.h. */
#include "tester/cluster/harness/server_state.h"

#include "tester/cluster/harness/flows.h"
#include "tester/cluster/oracle/oracle.h"

static enum server_life life_of(const struct server *server)
{
    if (server_runs(server)) {
        return server->connected ? SERVER_CONNECTED : SERVER_DISCONNECTED;
    }
    return server->life == 0 ? SERVER_UNSTARTED
           : server->making  ? SERVER_STARTING
           : server->apply   ? SERVER_WITHOUT_RAFT
                             : SERVER_CRASHED;
}

static struct server_state state_of_server(const struct server *server,
                                           bool with_saved)
{
    const struct oracle *oracle = server->group->oracle;
    struct oracle_view view = oracle_look(oracle, server->index);
    bool has_raft = role_has_raft(server->group->role);
    struct server_state state = {
        .life = life_of(server),
        .known = !has_raft       ? KNOWN_NO_RAFT
                 : !server->raft ? KNOWN_APPLIED
                 : view.reported ? KNOWN_REPORTED
                 : view.asked    ? KNOWN_ASKED
                                 : KNOWN_RUNNING,
        .index = server->index,
        .gid = server->group->gid > 0
                   ? server->group->gid
                   : -(server->lab->group_count > 1 && !server->lab->test->own),
        .closed = closed_links(server->lab, server->index),
        .leads = view.role == LAB_LEADER,
        .stands = view.role == LAB_CANDIDATE,
        .has_sizes = has_raft && with_saved,
        .at = view.at,
        .applied = view.delivered > 0 ? view.delivered
                                      : oracle_applied(oracle, server->index),
        .term = view.term,
        .commit_index = view.commit_index,
        .last_index = view.last_index,
    };
    if (state.has_sizes) {
        state.state_bytes = persister_state_bytes(server->persister);
        state.snapshot_bytes = persister_snapshot_bytes(server->persister);
    }
    return state;
}

void lab_describe_servers(struct lab *lab, bool with_saved)
{
    struct verdict *verdict = lab->verdict;
    verdict->state_count = 0;
    /* The run may have ended before the servers existed. */
    for (int i = 0; lab->servers && lab->oracle && i < lab->count; i++) {
        if (lab->servers[i].persister && i < VERDICT_SERVERS) {
            verdict->states[verdict->state_count++] =
                state_of_server(&lab->servers[i], with_saved);
        }
    }
}
