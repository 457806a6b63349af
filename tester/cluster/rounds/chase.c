/* chase.c - a round that deposes one leader after another.
 * Layer: tester/cluster/rounds. See round.h.
 *
 * A round knows no leader, but a server that sends requests probably leads, or
 * is about to. Cutting each such server off in turn leaves entries of several
 * terms on minorities, as in Figure 8 of the Raft paper. */
#include "tester/cluster/rounds/round.h"

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"

enum { CUTS = 12, BROADCASTS_MOST = 3 };

/* The server that was cut off before returns at the same moment. */
static void op_cut_off_sender(struct round *r, int victim)
{
    struct cluster *c = r->c;
    unsigned away = c->lab->partitioned ? (unsigned)c->lab->side : 0;
    unsigned watched = round_running(r, r->victims & ~away);
    uint64_t nth = 1 + lab_random(c, BROADCASTS_MOST * (uint64_t)c->lab->count);
    for (unsigned left = watched; left != 0; left &= left - 1) {
        pause_at(c, __builtin_ctz(left), SIM_AFTER_SEND, nth);
    }

    int sender = round_await_stop(r, watched, r->most_ms);
    test_partition(c, SERVER(sender >= 0 ? sender : victim));
    for (unsigned left = watched; left != 0; left &= left - 1) {
        pause_at(c, __builtin_ctz(left), SIM_AFTER_SEND, 0);
        resume_server(c, __builtin_ctz(left));
    }

    if (chance_one_in(c, 2)) {
        round_act(r);
    }
}

void round_play_chase(struct round *r)
{
    r->most_ms = TIMEOUTS_PER_WAIT * r->plan->timeout_ms;
    if (r->plan->load) {
        round_start_load(r, (uint64_t)r->plan->timeout_ms);
    }

    for (int i = 0; i < CUTS; i++) {
        round_play(r, op_cut_off_sender);
    }
}
