/* server_text.c - the state of each server, as text for a verdict.
 * Layer: tester/cluster/harness. See server_text.h. */
#include "tester/cluster/harness/server_text.h"

#include "tester/cluster/harness/flows.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/util/safe_text.h"

static const char *role_text(const struct oracle_view *view)
{
    if (view->role == LAB_LEADER) {
        return ", leader in term ";
    }
    if (!view->reported) { /* raft_get_state() does not tell more */
        return ", not leader, in term ";
    }
    return view->role == LAB_CANDIDATE ? ", candidate in term "
                                       : ", follower in term ";
}

static const char *state_text(const struct server *server)
{
    if (server_runs(server)) {
        return server->connected ? ": up, connected" : ": up, disconnected";
    }
    if (server->life == 0) {
        return ": not started";
    }
    return server->making  ? ": starting"
           : server->apply ? ": without a Raft"
                           : ": crashed";
}

static void put_state(struct safe_text *text, const struct server *server)
{
    unsigned closed = closed_links(server->lab, server->index);
    if (closed == 0 || !server_runs(server) || !server->connected) {
        safe_put(text, state_text(server));
        return;
    }
    const char *before = ": up, cannot send to server ";
    for (; closed != 0; closed &= closed - 1, before = " or ") {
        safe_put_number(text, before, (uint64_t)__builtin_ctz(closed));
    }
}

/* Seconds with three decimals. */
static void put_time(struct safe_text *text, const char *before, sim_ns at)
{
    uint64_t ms = at / SIM_MS;
    safe_put_number(text, before, ms / 1000);
    safe_put_number(text,
                    ms % 1000 < 10    ? ".00"
                    : ms % 1000 < 100 ? ".0"
                                      : ".",
                    ms % 1000);
    safe_put(text, " s");
}

static void put_server(struct safe_text *text, const struct server *server,
                       bool with_saved)
{
    struct oracle_view view = oracle_look(server->group->oracle, server->index);
    safe_put_number(text, "server ", (uint64_t)server->index);
    put_state(text, server);
    if (server->group->gid > 0) {
        safe_put_number(text, ", in group ", (uint64_t)server->group->gid);
    } else if (server->lab->group_count > 1) {
        safe_put(text, ", keeps the configuration");
    }
    if (!role_has_raft(server->group->role)) {
        safe_put(text, "\n");
        return;
    }
    if (server->raft && (view.reported || view.asked)) {
        safe_put_number(text, role_text(&view), view.term);
    }
    if (server->raft && !view.reported && view.asked) {
        put_time(text, " when asked at ", view.at);
    } else if (server->raft && !view.reported) {
        safe_put(text, ", term unknown");
    }
    if (server->raft && view.reported) {
        safe_put_number(text, ", commit index ", view.commit_index);
        safe_put_number(text, ", last index ", view.last_index);
    }
    safe_put_number(text, ", applied ",
                    oracle_applied(server->group->oracle, server->index));
    if (with_saved) {
        safe_put_number(text, ", saved ",
                        persister_state_bytes(server->persister));
        safe_put_number(text, " bytes of state, ",
                        persister_snapshot_bytes(server->persister));
        safe_put(text, " of snapshot");
    }
    safe_put(text, "\n");
}

void lab_describe_servers(struct lab *lab, bool with_saved)
{
    struct verdict *verdict = lab->verdict;
    verdict->servers[0] = '\0';
    struct safe_text text =
        safe_text_in(verdict->servers, sizeof(verdict->servers));
    /* The run may have ended before the servers existed. */
    for (int i = 0; lab->servers && lab->oracle && i < lab->count; i++) {
        if (lab->servers[i].persister) {
            put_server(&text, &lab->servers[i], with_saved);
        }
    }
}
