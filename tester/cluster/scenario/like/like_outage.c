/* like_outage.c - faults that find their servers by their roles.
 * Layer: tester/cluster/scenario/like. See like_outage.h. */
#include "tester/cluster/scenario/like/like_outage.h"

#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/groups.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/leader.h"
#include "tester/cluster/harness/servers.h"

enum { SLOW_SAVE_MS = 300, LAG_MS_MOST = 60000 };

static bool are_forgotten; /* one run per process */

static unsigned members_of(const struct cluster *c, int group)
{
    return (SERVER(group_size(c, group)) - 1) << group_server(c, group, 0);
}

/* Its first server stands in while nobody leads. */
static int leader_of(struct cluster *c, int group)
{
    int leader = group_size(c, group) > 1 ? find_leader_of(c, group) : -1;
    return leader >= 0 ? leader : group_server(c, group, 0);
}

static unsigned find_victims(struct cluster *c, int group, enum outage_who who)
{
    if (who == WHO_ALL) {
        return members_of(c, group);
    }

    unsigned leader = SERVER(leader_of(c, group));
    unsigned followers = members_of(c, group) & ~leader;
    return who == WHO_LEADER ? leader : followers & -followers;
}

static void cut_calls_among(struct cluster *c, unsigned callers,
                            unsigned callees)
{
    for (int from = 0; from < c->lab->count; from++) {
        for (int to = 0; (callers & SERVER(from)) && to < c->lab->count; to++) {
            if (from != to && (callees & SERVER(to))) {
                cluster_cut_calls(c, from, to);
            }
        }
    }
}

static void begin_fault(struct cluster *c, int server, enum outage_how how,
                        int ms)
{
    int group = lab_server(c->lab, server)->group->index;
    switch (how) {
    case HOW_PAUSED:
        pause_server(c, server);
        break;
    case HOW_DOWN:
        cluster_crash(c, server);
        break;
    case HOW_CUT_OFF:
        cluster_disconnect(c, server);
        break;
    case HOW_MUTE:
        cut_calls_among(c, SERVER(server), members_of(c, group));
        break;
    case HOW_LAGGING:
        delay_applier(c, server, ms < LAG_MS_MOST ? ms : LAG_MS_MOST);
        break;
    default:
        set_disk(c, server, SLOW_SAVE_MS);
    }
}

/* Another step may have crashed or restarted the server meanwhile. */
static void end_fault(struct cluster *c, int server, enum outage_how how)
{
    if (how == HOW_PAUSED) {
        resume_server(c, server);
    } else if (how == HOW_SLOW) {
        set_disk(c, server, 0);
    } else if (how == HOW_LAGGING) {
        delay_applier(c, server, 0);
    } else if (how == HOW_DOWN && !is_running(c, server)) {
        cluster_restart(c, server);
    } else if (how != HOW_DOWN && is_running(c, server)) {
        cluster_connect(c, server);
    }
}

static void run_outage(struct cluster *c, void *argument)
{
    const struct scenario_step *step = argument;
    enum outage_how how = step->outage.how;
    unsigned victims = 0;
    for (int group = 0; group < group_count(c); group++) {
        if (step->outage.groups >> group & 1) {
            victims |= find_victims(c, group, step->outage.who);
        }
    }

    for (unsigned left = victims; left && !are_forgotten; left &= left - 1) {
        begin_fault(c, __builtin_ctz(left), how, step->for_ms);
    }
    sleep_ms((uint64_t)step->for_ms);
    for (unsigned left = victims; left && !are_forgotten; left &= left - 1) {
        end_fault(c, __builtin_ctz(left), how);
    }
}

void like_outage(struct cluster *c, const struct scenario_step *step)
{
    detach(spawn(c, run_outage, (void *)step));
}

void like_outages_forget(void)
{
    are_forgotten = true;
}

/* An estranged server restarts first, because a leader may keep a call waiting
 * for as long as it believes that it leads (M2). Only clerks call group 0, and
 * they may wait at a server without a majority (S6), so its minority crashes.
 */
unsigned like_lose_minorities(struct cluster *c, enum minority where)
{
    unsigned all_away = 0;
    for (int group = 0; group < group_count(c); group++) {
        unsigned others = members_of(c, group), away = 0;
        for (int left = (group_size(c, group) - 1) / 2; left > 0; left--) {
            int server = away ? __builtin_ctz(others) : leader_of(c, group);
            away |= SERVER(server);
            others &= ~away;
            (where == MINORITY_DOWN || group == 0 ? cluster_crash
                                                  : cluster_restart)(c, server);
        }

        if (where == MINORITY_ESTRANGED && group > 0) {
            cut_calls_among(c, away, others);
            cut_calls_among(c, others, away);
        }
        all_away |= away;
    }
    return all_away;
}
