/* counter_cases.c - raftcore's example is safe to copy: it keeps its term and
 * vote, and goes on after removing its leader, which keeps running.
 * Layer: tests. */
#define main example_main
/* NOLINTNEXTLINE(bugprone-suspicious-include): its functions are static. */
#include "examples/counter/raftcore.c"
#undef main

static void restart(struct server *s)
{
    struct rc_hard_state before = rc_rawnode_basic_status(s->node).hard_state;
    crash(s);
    start(s);

    struct rc_hard_state after = rc_rawnode_basic_status(s->node).hard_state;
    require(rc_hard_state_equal(before, after), "the term or vote is lost");
}

int main(void)
{
    for (int i = 0; i < SERVERS; i++) {
        start(&servers[i]);
    }
    check(rc_rawnode_campaign(servers[0].node));
    run(5);

    /* The leader's last Ready has an entry, and an empty hard state. */
    check(rc_rawnode_propose(servers[0].node, rc_bytes_of(NULL, 0)));
    do_duties(&servers[0]);
    restart(&servers[0]);
    run(100);
    check(rc_rawnode_transfer_leader(servers[0].node, 1));
    run(5);
    require(rc_rawnode_basic_status(servers[0].node).soft_state.lead == 1,
            "server 1 does not lead");

    struct rc_change removal = {RC_REMOVE_NODE, 1};
    struct rc_conf_change change = {.changes = &removal, .count = 1};
    check(rc_rawnode_propose_conf_change(servers[0].node, &change, false));
    run(100);

    add(&servers[1], 7);
    run(100);
    printf("%zu voters count %" PRId64 "\n", servers[2].members.voters.count,
           servers[2].counter);
    return 0;
}
