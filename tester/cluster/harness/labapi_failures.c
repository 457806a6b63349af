/* labapi_failures.c - the steps of labapi/test_failures.h.
 * Layer: tester/cluster/harness. See labapi_failures.h.
 *
 * Servers report their recovery instead of being asked. So the count is known
 * at every crash, even while a server is paused or a tape replaces the body. */
#include "tester/cluster/harness/labapi_failures.h"

#include "base/assert.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/own.h"
#include "tester/cluster/harness/server_calls.h"
#include "tester/cluster/harness/servers.h"

static const struct sim_event_kind event_erase = {"erase_disk", {"server"}};

/* One run per process. */
static struct failure_limits allowed;            /* all zero: no limit */
static uint64_t recovered_life[LAB_SERVERS_MAX]; /* the last that has */

static bool has_failed(const struct server *server)
{
    if (server->life == 0) {
        return false;
    }
    return !sim_node_up(server->node) ||
           (server->life > 1 && recovered_life[server->index] != server->life);
}

static unsigned all_failed(const struct lab *lab)
{
    unsigned failed = 0;
    for (int i = 0; i < lab->count; i++) {
        failed |= has_failed(lab_server(lab, i)) ? 1U << i : 0;
    }
    return failed;
}

bool failures_allow_crash(const struct cluster *c, int server)
{
    return allowed.at_once == 0 || lab_server(c->lab, server)->life == 0 ||
           __builtin_popcount(all_failed(c->lab) | 1U << server) <=
               allowed.at_once;
}

bool failures_allow_empty_disks(void)
{
    return allowed.empty_disks;
}

void failures_check_crash(struct cluster *c, int server)
{
    if (!c->lab->body_done && !failures_allow_crash(c, server)) {
        test_does_not_apply(c,
                            "a crash of server %d would exceed the limit of %d "
                            "in limit_failures()",
                            server, allowed.at_once);
    }
}

void cluster_erase_disk(struct cluster *c, int index)
{
    struct server *server = lab_server(c->lab, index);
    if (!role_is_own(server->group->role)) {
        return;
    }

    cluster_crash(c, index);
    LAB_ASSERT(!sim_node_up(server->node));
    tell_step("erase_disk", index, NO_ARGS);
    sim_event(&event_erase, (uint64_t)index, 0, 0, 0);

    persister_free(server->wired.persister);
    server->wired.persister = persister_new();
    persister_slow(server->wired.persister, server->save_ms * SIM_MS);
}

/* ---- The steps of a test -------------------------------------------------*/

void test_limit_failures(struct cluster *c, const struct failure_limits *limits)
{
    if (c->lab->servers) {
        own_mistake(c, "call limit_failures() in the test's .setup, because "
                       "scenarios do not run its body");
    }
    own_check_range(c, ".at_once", limits->at_once, 1, c->lab->count);

    allowed = *limits;
}

void test_has_recovered(struct cluster *c, int index, uint64_t id)
{
    own_check_server(c, index);

    const struct server *server = lab_server(c->lab, index);
    if (id == server_own_id(server)) {
        recovered_life[index] = server->life;
    }
}

unsigned test_failed_servers(struct cluster *c)
{
    own_check_server(c, 0);
    return all_failed(c->lab);
}

void test_erase_disk(struct cluster *c, int server)
{
    own_check_server(c, server);
    if (!role_is_own(c->lab->test->service)) {
        own_mistake(c, "erase_disk() is for the tests of your own lab");
    }

    cluster_erase_disk(c, server);
}
