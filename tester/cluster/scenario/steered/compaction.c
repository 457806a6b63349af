/* compaction.c - waits until a snapshot of the service has taken effect.
 * Layer: tester/cluster/scenario/steered. See compaction.h. */
#include "tester/cluster/scenario/steered/compaction.h"

#include "persister/store.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/play.h"
#include "tester/cluster/scenario/steered/steer.h"

enum { COMPACTION_MS = 10100 }; /* R22, with a margin for slow tickers */

uint64_t saved_snapshot_index(const struct cluster *c, int server)
{
    return oracle_snapshot_index(
        persister_borrow_snapshot(c->lab->servers[server].wired.persister));
}

bool is_snapshot_pending(const struct cluster *c, int server)
{
    return is_running(c, server) &&
           saved_snapshot_index(c, server) <
               oracle_results(c->lab->oracle, server).snapshot;
}

static bool wait_by(struct cluster *c, int server,
                    void (*pass)(struct cluster *c, uint64_t ms))
{
    for (int ms = 0; ms < COMPACTION_MS && is_snapshot_pending(c, server);
         ms += REACTION_MS) {
        pass(c, REACTION_MS);
    }
    return !is_snapshot_pending(c, server);
}

static void only_sleep(struct cluster *, uint64_t ms)
{
    sleep_ms(ms);
}

bool sleep_until_compacted(struct cluster *c, int server)
{
    return wait_by(c, server, only_sleep);
}

/* The server that leads in this server's term; -1: none does. */
static int leader_of(struct cluster *c, int server)
{
    for (int i = 0; i < server_count(c); i++) {
        if (state_of(c, i).is_leader && compare_terms(c, i, server) == 0) {
            return i;
        }
    }
    return -1;
}

/* No follower is, if the script has left entries uncommitted at the leader. */
static bool is_up_to_date(struct cluster *c, int follower, int leader)
{
    uint64_t applied = oracle_applied(c->lab->oracle, leader);
    return follower != leader && applied > 0 &&
           applied >= oracle_results(c->lab->oracle, leader).took &&
           is_running(c, follower) && compare_terms(c, follower, leader) == 0 &&
           has_stored(c, follower,
                      oracle_command(c->lab->oracle, applied).value);
}

/* A script may rely on what the leader has not heard yet. So the leader gets
 * only the answers that check-quorum needs, and those of `server` last. */
static void keep_in_office(struct cluster *c, int leader, int server)
{
    int missing = c->lab->test->voters ? server_count(c) : server_count(c) / 2;
    for (int i = 0; i < server_count(c) && missing > 0; i++) {
        if (i != server && is_up_to_date(c, i, leader)) {
            set_links(c, leader, SERVER(i), FLOW_PASS);
            missing--;
        }
    }
    if (server != leader) {
        set_links(c, leader, SERVER(server), FLOW_PASS);
        set_answers(c, server, leader, missing > 0 ? FLOW_PASS : FLOW_DROP);
    }
    run_clock(c, leader);
}

bool run_until_compacted(struct cluster *c, int server)
{
    if (is_snapshot_pending(c, server)) {
        settle(c); /* enough for a thread that saves in the background */
    }
    if (!is_snapshot_pending(c, server)) {
        return true;
    }
    int leader = leader_of(c, server);
    if (leader >= 0) {
        keep_in_office(c, leader, server);
    }
    run_clock(c, server);
    bool compacted = wait_by(c, server, pass_ms);
    settle(c);
    return compacted;
}

void must_compact(struct cluster *c, int server,
                  bool (*wait)(struct cluster *c, int server))
{
    if (!wait(c, server) && !c->lab->test->episode) {
        c->lab->uncompacted = lab_server(c->lab, server);
    }
}
