/* members.c - calls the optional functions of raftapi/members.h.
 * Layer: tester/cluster/harness. See members.h. */
#include "tester/cluster/harness/members.h"
#include "tester/cluster/harness/subject.h"

#include <inttypes.h>
#include <stdio.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/server_calls.h"
#include "tester/cluster/harness/traits.h"
#include "tester/cluster/oracle/oracle.h"

uint64_t lab_first_voters(void)
{
    const struct lab *lab = lab_running();
    if (!lab) {
        return 1; /* a constructor, while the plug-in is only being probed */
    }
    const struct server *server = lab_server_here();
    int count = server ? server->group->count : lab->groups[0].count;
    return lab->first_voters ? lab->first_voters : (UINT64_C(1) << count) - 1;
}

bool has_call(const struct cluster *c, enum optional_call call)
{
    return c->lab->optional_calls >> call & 1;
}

void require_call(struct cluster *c, enum optional_call call)
{
    static const char *const names[] = {"raft_change", "raft_transfer",
                                        "raft_read"};
    char text[96];
    if (!has_call(c, call)) {
        snprintf(text, sizeof(text),
                 "the solution does not define %s (raftapi/members.h)",
                 names[call]);
        c->lab->not_applicable = !c->lab->run->settings.requires_optional;
        lab_fail(c->lab, MISSING_FUNCTION_RULE, text);
    }
}

bool has_trait(const struct cluster *c, unsigned traits)
{
    return (c->lab->traits & traits) != 0;
}

const char *change_obstacle(const struct lab *lab, struct raft_members to)
{
    if (!(lab->traits & TRAITS_EXCUSING)) {
        return NULL;
    }
    struct change_size size = oracle_change_size(lab->oracle, to);
    if ((lab->traits & RAFT_NO_JOINT) && size.voters > 1) {
        return "the Raft declares RAFT_NO_JOINT, and this changes several "
               "voters";
    }
    if ((lab->traits & RAFT_ONE_CHANGE) && size.servers > 1) {
        return "the Raft declares RAFT_ONE_CHANGE, and this changes several "
               "servers";
    }
    if ((lab->traits & RAFT_REMOVED_RETIRE) && size.readmits) {
        return "the Raft declares RAFT_REMOVED_RETIRE, and this may add a "
               "removed server again";
    }
    return NULL;
}

struct optional_args {
    const struct impl *impl;
    struct raft *raft;
    struct event_call event;
};

/* False: the server is down, or crashed during the call. */
static bool call_server(struct server *server, void (*run)(void *),
                        struct optional_args *args)
{
    args->impl = &server->impl;
    args->raft = server->raft;
    if (!server->raft) {
        return false;
    }
    tell_call(server->index, &args->event);
    server->open_calls++;
    bool returned = server_call(server, args->event.function, run, args);
    server->open_calls--;
    if (returned) {
        tell_return(server->index, &args->event);
    }
    return returned;
}

static void run_transfer(void *argument)
{
    struct optional_args *args = argument;
    DOOR_CALL(args->impl->transfer(args->raft, (int)args->event.index));
}

void cluster_transfer(struct cluster *c, int server, int to)
{
    struct optional_args args = {.event = {.function = "raft_transfer",
                                           .client = -1,
                                           .index = (uint64_t)to}};
    require_call(c, CALL_TRANSFER);
    call_server(lab_server(c->lab, server), run_transfer, &args);
}

static void run_read(void *argument)
{
    struct optional_args *args = argument;
    struct event_call *result = &args->event;
    DOOR_CALL(result->yes = args->impl->read(args->raft, &result->index));
    result->yes = door_number(result->yes);
    result->index = door_number(result->yes ? result->index : 0);
}

bool cluster_read(struct cluster *c, int server)
{
    static const struct sim_event_kind event_read = {"read",
                                                     {"server", "index"}};
    static const char of_leases[] =
        "\nthe test had stopped or slowed a clock; a Raft that reads by lease "
        "must define kv_drift_permille (docs/raft-contract.md, X14)";
    struct lab *lab = c->lab;
    struct optional_args args = {
        .event = {.function = "raft_read", .client = -1}};
    uint64_t least = oracle_highest(lab->oracle);
    sim_ns began = sim_now();
    bool excused =
        lab->uses_leases && leases_in_doubt(&lab->lease_clocks, lab->count);
    require_call(c, CALL_READ);
    if (!call_server(lab_server(lab, server), run_read, &args) ||
        !args.event.yes) {
        return false;
    }
    sim_event(&event_read, (uint64_t)server, args.event.index, 0, 0);
    excused |=
        lab->uses_leases && leases_in_doubt(&lab->lease_clocks, lab->count);
    if (args.event.index < least && !excused) {
        subject_is_stale_read(server, began);
        cluster_fail(c, "no stale read",
                     "raft_read on server %d returned index %" PRIu64
                     ", but index %" PRIu64
                     " had been applied before the call began at %.3f s%s",
                     server, args.event.index, least, (double)began / 1e9,
                     leases_in_doubt(&lab->lease_clocks, lab->count) ? of_leases
                                                                     : "");
    }
    return true;
}
