/* orderly_end.c - ends the servers after the body of a test.
 * Layer: tester/cluster/harness. See lab.h. */
#include "tester/cluster/harness/lab.h"

#include <stdio.h>

#include "base/assert.h"
#include "raftapi/service.h"
#include "tester/cluster/harness/all_checks.h"
#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/faults.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/server_calls.h"

static const sim_ns kill_limit = KILL_LIMIT_S * SIM_SECOND;
static const sim_ns first_pause = 10 * SIM_MS;
static const sim_ns longest_pause = SIM_SECOND;

/* From here on nothing reaches the servers: no request, no result of
 * apply_put(), no check. */
static void isolate(struct lab *lab)
{
    for (int i = 0; i < lab->count; i++) {
        struct server *server = &lab->servers[i];
        if (!server_runs(server)) {
            continue;
        }
        apply_channel_close(server->wired.apply);
        persister_close(server->wired.persister);
        labrpc_delete_server(lab->net, server->wired.name);
        labrpc_server_free(server->wired.rpc);
        server->wired.rpc = NULL;
        server->connected = false;
        for (int k = 0; k < lab->count; k++) {
            lab_peer_reach(&server->wired, k, false);
        }
    }
}

/* A thread that sleeps by a stopped clock, or waits for a reply that is held,
 * could not end: that would be the fault of the test. A replay does this too,
 * so it is not on the tape. */
static void unblock(struct lab *lab)
{
    enum { BLOCKING = FAULTS_STALLS | FAULTS_CLOCKS | FAULTS_PAUSES };

    lab->hides_steps = true;
    faults_end(&(struct cluster){.lab = lab},
               (struct kept_faults){.classes = FAULTS_OTHER_THAN(BLOCKING)});
    lab->hides_steps = false;

    flows_release(lab);
}

static bool is_over(const struct lab *lab)
{
    for (int i = 0; i < lab->count; i++) {
        const struct server *server = &lab->servers[i];
        if (server_runs(server) &&
            (!server->kill_returned || sim_node_threads(server->node) > 0)) {
            return false;
        }
    }
    return true;
}

/* A warning; in a test of this a failure. */
static void tell_leftovers(struct lab *lab, const char *kind, const char *text)
{
    if (lab->test->orderly_end) {
        lab_fail(lab, "orderly end", text);
    }
    lab_note(lab, "orderly end", kind, text);
}

/* Report the first server that has leaked, and return whether there is one: the
 * others have most likely left the same. The result says which lines leak. */
static bool tell_leaks(struct lab *lab,
                       size_t (*count)(const struct sim_node *node),
                       const char *noun, const char *rest)
{
    for (int i = 0; i < lab->count; i++) {
        const struct server *server = &lab->servers[i];
        size_t leaks =
            server_runs(server) ? door_number(count(server->node)) : 0;
        if (leaks > 0) {
            char text[128];
            snprintf(text, sizeof(text), "server %d: %s has left %zu %s%s %s",
                     i, server_killer(server), leaks, noun,
                     leaks == 1 ? "" : "s", rest);
            tell_leftovers(lab, "memory", text);
            return true;
        }
    }
    return false;
}

/* A server on labapi/ is never asked to end, so it may still join a few threads
 * later. Only many of them show a leak. */
static void warn_of_unjoined(struct lab *lab)
{
    enum { LEAK_LEAST = 50 };
    for (int i = 0; i < lab->count; i++) {
        const struct server *server = &lab->servers[i];
        if (server_runs(server) &&
            sim_node_count_unjoined(server->node) >= LEAK_LEAST) {
            char text[128];
            snprintf(text, sizeof(text),
                     "server %d has %zu ended threads that it has neither "
                     "joined nor detached",
                     i, sim_node_unjoined(server->node));
            lab_note(lab, "leaked threads", "", text);
            return;
        }
    }
}

static void tell_threads(struct lab *lab)
{
    for (int i = 0; i < lab->count; i++) {
        const struct server *server = &lab->servers[i];
        char text[160];
        size_t threads = sim_node_threads(server->node);
        if (!server_runs(server) || (server->kill_returned && threads == 0)) {
            continue;
        }
        snprintf(
            text, sizeof(text),
            "server %d: %s %s, and 20 s later %zu of its threads still exist",
            i, server_killer(server),
            server->kill_returned ? "has returned" : "has not returned",
            threads);
        tell_leftovers(lab, "threads", text);
    }
}

static void end_real(struct lab *lab)
{
    for (int i = 0; i < lab->count; i++) {
        if (server_runs(&lab->servers[i])) {
            server_end(&lab->servers[i], server_take_parts(&lab->servers[i]));
        }
    }
}

/* The tests end when no handler has work left, so a solution need not expect
 * any. A user's scenario may end at any moment. */
static bool may_be_busy(struct lab *lab)
{
    bool is_busy = false;
    for (int i = 0; i < lab->count; i++) {
        is_busy |=
            lab->servers[i].save_ms > 0 || lab->servers[i].apply_delay > 0;
    }

    const struct client *at = lab->clients ? lab->clients->youngest : NULL;
    for (; at; at = at->older) {
        is_busy |= at->calls != NULL;
    }
    return is_busy && !lab->test->driven &&
           has_all_checks(&(struct cluster){.lab = lab});
}

void lab_orderly_end(struct lab *lab)
{
    LAB_ASSERT(!lab->body_done);
    lab->body_done = true;
    lab->body_end = sim_now();
    tell_step("end", -1, NO_ARGS);
    lab->verdict->file[0] = '\0';  /* the test executes no step */
    if (!lab->test->orderly_end) { /* what follows only the run itself sees */
        bool judges = door_replays();
        door_end();
        if (!judges && role_is_own(lab->test->service)) {
            warn_of_unjoined(lab);
        }
        if (judges || role_is_own(lab->test->service)) {
            return;
        }
    }
    if (lab->test->driven) { /* whose limit may be shorter than this end */
        sim_extend_limit(2 * kill_limit);
    }

    bool is_busy = may_be_busy(lab);
    isolate(lab);
    if (sim_is_real()) {
        end_real(lab);
        return;
    }
    unblock(lab);
    sim_sleep(HANDLERS_FINISH);
    for (int i = 0; i < lab->count; i++) {
        struct server *server = &lab->servers[i];
        /* raft_kill() would free the memory that they use. */
        if (server->open_calls > 0 || (is_busy && server_runs(server))) {
            server_take_parts(server);
            sim_node_crash(server->node);
        } else if (server_runs(server)) {
            server_kill(server);
        }
    }
    sim_ns end = sim_now() + kill_limit;
    sim_ns pause = first_pause;
    while (!is_over(lab) && sim_now() < end) {
        sim_sleep(pause);
        pause = pause < longest_pause ? 2 * pause : pause;
    }
    if (!is_over(lab)) {
        tell_threads(lab); /* they may still use their memory */
    } else if (!tell_leaks(lab, sim_node_leaks, "block", "of memory")) {
        tell_leaks(lab, sim_node_unjoined, "ended thread",
                   "neither joined nor detached");
    }
}
