/* strict_slow.c - progress on a network that is slow but loses nothing.
 * Layer: tester/labs. docs/raft-contract.md, R25.
 *
 * Whole directions of links are delayed, so it does not matter whether an
 * answer travels as a reply or in a call of its own. */
#include <inttypes.h>

#include "tester/labs/registry.h"
#include "tester/labs/strict.h"

enum {
    ROUND_TRIP_MS = 130, /* fits into the paper's shortest election timeout */
    LATE_MOST_MS = 400,  /* longer than any heartbeat interval (R5) */
    LATE_STEP_MS = 50,   /* a larger step could look like a silence */
    PATIENCE_MS = 20000,
    LOOK_MS = 50,
};

static void delay_towards(struct cluster *c, int to, uint64_t ms)
{
    struct flow_delay delay = {FLOW_CONSTANT, ms * SIM_MS, ms * SIM_MS};
    for (int from = 0; from < server_count(c); from++) {
        if (from != to) {
            set_delay(c, from, to, delay);
        }
    }
}

static bool stays_in_office(struct cluster *c, int leader, uint64_t term)
{
    return all_in_term(c, term) && state_of(c, leader).is_leader;
}

/* The followers hear the leader as promptly as before, so none of them has a
 * reason to stand. The leader may step down (thesis §6.2), but may not stay in
 * office and commit nothing. */
static void answer_late(struct cluster *c, int leader)
{
    for (int ms = LATE_STEP_MS; ms <= LATE_MOST_MS; ms += LATE_STEP_MS) {
        delay_towards(c, leader, (uint64_t)ms);
        sleep_ms(LATE_MOST_MS);
    }
    struct raft_start start = submit(c, leader, random_value(c));
    for (int ms = 0; start.is_leader && committed(c, start.index) == 0 &&
                     stays_in_office(c, leader, start.term);
         ms += LOOK_MS) {
        REQUIRE(c, ms < PATIENCE_MS, "commands of a stable leader are applied",
                "server %d led for %d s without committing index %" PRIu64
                "\nevery answer reached it %d ms late and none was lost",
                leader, PATIENCE_MS / 1000, start.index, LATE_MOST_MS);
        sleep_ms(LOOK_MS);
    }
}

LAB_TEST(TestContractSlowReplies,
         "R25: commands are committed when answers take longer than a "
         "heartbeat interval",
         .part = "C", .exact = true, .servers = 3, .before_saving = true)
{
    control_flows(c);
    favour_a(c);
    agree(c, random_value(c), ALL_SERVERS, RETRY);
    answer_late(c, check_one_leader(c));

    /* Now no server has fast links, so a change of leader does not help. */
    for (int i = 0; i < server_count(c); i++) {
        delay_towards(c, i, ROUND_TRIP_MS / 2);
    }
    sleep_ms(LATE_MOST_MS);
    agree(c, random_value(c), ALL_SERVERS, RETRY);
}
