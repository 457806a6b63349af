/* interposed_raft.c - the functions of raftapi.h that a service under test
 * calls: they pass each call on to the server's Raft and show the oracle its
 * result.
 * Layer: tester/cluster/harness. Exported to plug-ins; run on threads of
 * servers.
 *
 * The dynamic linker prefers a symbol of the program to one of a plug-in. So
 * a service calls these, whether its Raft is in the same plug-in or is the
 * reference.
 *
 * They are weak, because a program that contains a Raft of its own, like the
 * unit tests, must use that. */
#include "sim/detector.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/lower_labs.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/oracle/oracle.h"

#define INTERPOSED __attribute__((weak))

/* Guards the oracle: here, not only fibers of the tester use it. */
static struct sim_mutex mutex;

static struct server *here(const char *function)
{
    struct server *server = lab_server_here();
    if (!server) {
        sim_fail(SIM_MISUSE,
                 "%s was called on a thread that belongs to no server: by a "
                 "clerk or a constructor",
                 function);
    }
    if (!role_has_raft(server->group->role)) {
        sim_fail(SIM_MISUSE, "%s was called, but this server has no Raft",
                 function);
    }
    return server;
}

static struct oracle_call call_begins(const struct server *server)
{
    sim_enter(&mutex);
    struct oracle_call call =
        oracle_call_begins(server->group->oracle, server->index);
    sim_leave(&mutex);
    return call;
}

static void enter_raft(const struct server *server)
{
    race_enter_layer(lower_lab_of(server->lab, ROLE_RAFT));
}

INTERPOSED struct raft *raft_make(const struct raft_config *config)
{
    struct server *server = here("raft_make");
    door_act(DOOR_RAFT_MAKE);
    if (server->raft) {
        sim_fail(SIM_MISUSE, "raft_make was called twice on one server");
    }
    struct event_call event = {.function = "raft_make", .client = -1};
    tell_call(server->index, &event);
    enter_raft(server);
    struct raft *raft = impl_make(&server->impl, config);
    race_leave_layer();
    tell_return(server->index, &event);
    server->raft = raft;
    return raft;
}

INTERPOSED struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    struct server *server = here("raft_start");
    if (door_act(DOOR_RAFT_START)) {
        door_bytes(&command);
    }
    struct event_call event = {
        .function = "raft_start", .client = -1, .value = command};
    tell_call(server->index, &event);
    struct oracle_call call = call_begins(server);
    enter_raft(server);
    struct raft_start result = impl_start(&server->impl, rf, command);
    race_leave_layer();
    tell_started(server->index, &event, result);
    sim_enter(&mutex);
    oracle_saw_start(server->group->oracle, &call, result);
    sim_leave(&mutex);
    return result;
}

INTERPOSED struct raft_state raft_get_state(struct raft *rf)
{
    struct server *server = here("raft_get_state");
    door_act(DOOR_RAFT_GET_STATE);
    struct event_call event = {.function = "raft_get_state", .client = -1};
    tell_call(server->index, &event);
    struct oracle_call call = call_begins(server);
    enter_raft(server);
    struct raft_state result = impl_get_state(&server->impl, rf);
    race_leave_layer();
    tell_got_state(server->index, &event, result);
    sim_enter(&mutex);
    oracle_saw_state(server->group->oracle, &call, result);
    sim_leave(&mutex);
    return result;
}

INTERPOSED void raft_snapshot(struct raft *rf, uint64_t index,
                              struct bytes snapshot)
{
    struct server *server = here("raft_snapshot");
    door_act(DOOR_RAFT_SNAPSHOT);
    log_bound_restart(server);

    sim_enter(&mutex);
    if (index > server->group->snapshot_most) {
        server->group->snapshot_most = index;
    }
    sim_leave(&mutex);

    struct event_call event = {.function = "raft_snapshot",
                               .client = -1,
                               .index = index,
                               .value = snapshot};
    tell_call(server->index, &event);
    enter_raft(server);
    server->impl.snapshot(rf, index, snapshot);
    race_leave_layer();
    event.value = (struct bytes){NULL, 0};
    tell_return(server->index, &event);
}

/* This shows the oracles nothing, so it need not pass the door. A race with it
 * may be the fault of a service that calls it too early. */
INTERPOSED void raft_kill(struct raft *rf)
{
    here("raft_kill")->impl.kill(rf);
}
