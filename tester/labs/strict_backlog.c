/* strict_backlog.c - Figure 8 behind a backlog that is longer than one batch.
 * Layer: tester/labs. Paper: §5.4.2, Figure 8.
 *
 * A new leader's empty entry usually travels together with the entries of older
 * terms, and so hides a leader that commits those by counting. If messages have
 * a limit, the first batches arrive without it. */
#include "tester/labs/registry.h"
#include "tester/labs/strict.h"

enum {
    /* The backlog exceeds every limit up to 256 entries or 64 KiB. */
    BACKLOG = 260,
    LONG_BYTES = 1 << 16,

    PATIENCE_MS = 60000, /* to find where the logs agree (B9) */
    ANSWER_MS = 1000,    /* three heartbeats (docs/raft-contract.md, R5) */
};

struct backlog {
    uint64_t first, last; /* values of commands */
};

/* The long command comes late, since most Rafts save the whole log each time.
 * A leader may limit what it has uncommitted, which only shortens the backlog.
 */
static struct backlog pile_up(struct cluster *c, int leader)
{
    struct backlog backlog = {.first = append(c, leader, 1)};
    bool taken = true;
    backlog.last = backlog.first;
    for (int i = 2; i <= BACKLOG && taken; i++) {
        struct raft_start start;
        struct command command = {
            random_value(c), i == BACKLOG - 1 ? LONG_BYTES : COMMAND_BYTES};
        struct bytes packed = command_pack(command);
        taken = cluster_offer(HERE(c), leader, packed, &start);
        bytes_free(&packed);
        backlog.last = taken ? command.value : backlog.last;
    }
    settle(c);
    return backlog;
}

/* Lose the last batch, without which the follower cannot store an entry of the
 * leader's own term. A message with the whole backlog arrives: that is the
 * ordinary Figure 8. */
static void send_first_batches(struct cluster *c, int leader, int follower,
                               struct backlog backlog)
{
    struct flow_message message;
    sim_ns end = sim_now() + PATIENCE_MS * SIM_MS;
    bool begun = false;
    set_flow(c, leader, follower, FLOW_BOTH, FLOW_HOLD);
    set_flow(c, follower, leader, FLOW_BOTH, FLOW_PASS);
    run_clock(c, leader);
    slow_clock(c, follower);
    while (sim_now() < end && state_of(c, leader).is_leader) {
        while (first_kept(c, leader, follower, FLOW_BOTH, &message)) {
            bool has_first = carries_command(&message, backlog.first);
            if (has_first && !begun) {
                begun = true;
                end = sim_now() + ANSWER_MS * SIM_MS;
            }
            /* Until then it only probes, and must be told no. */
            if (begun && !has_first &&
                carries_command(&message, backlog.last)) {
                discard_message(c, message.number);
            } else {
                release_message(c, message.number);
            }
        }
        sleep_ms(REACTION_MS);
    }
    settle(c);
    if (!begun) {
        not_applicable(c, "replicate",
                       "server %d did not send its backlog to server %d",
                       leader, follower);
    }
}

/* Unless C has got an entry of A's second term, only B can be elected in the
 * end, and it replaces the backlog. */
STRICT_TEST(
    TestStrictFigure8Backlog,
    "Figure 8 with more entries of an older term than one message holds",
    .servers = 3, .before_saving = true)
{
    strict_begin(c);
    MUST(c, ELECT, .server = A, .with = BOTH(B, C));
    MUST(c, SUBMIT, .server = A, .command = "first", .reach = BOTH(B, C));
    struct backlog backlog = pile_up(c, A);
    MUST(c, ELECT, .server = B, .with = SERVER(C), .silent = true);
    TRY(c, SUBMIT, .server = B, .command = "y"); /* an empty entry will do */
    MUST(c, ELECT, .server = A, .with = SERVER(C), .silent = true);
    send_first_batches(c, A, C, backlog);
    converge(c, BOTH(B, C));
}

/* A and B share a backlog that A never knew to be committed, and A has stale
 * entries behind it. If B backs up by terms, its first batch to A ends within
 * the backlog, but carries a commit index beyond it (Figure 2, step 5). */
STRICT_TEST(TestStrictCommitBehindBacklog,
            "a follower commits no stale entry behind a backlog that it gets "
            "again in batches",
            .servers = 5)
{
    strict_begin(c);
    MUST(c, ELECT, .server = A, .with = all_servers(c) & ~SERVER(A));
    MUST(c, SUBMIT, .server = A, .command = "first", .reach = BOTH(B, C));
    struct backlog backlog = pile_up(c, A);
    /* No longer than needed, since A hears no majority meanwhile. */
    set_links(c, A, SERVER(B), FLOW_PASS);
    for (int ms = 0; ms < 2 * ANSWER_MS && !has_stored(c, B, backlog.last);
         ms += POLL_MOST_MS) {
        tick(c, A, POLL_MOST_MS);
    }
    settle(c);
    TRY(c, SUBMIT, .server = A, .command = "stale");
    /* The second term makes B begin behind A's stale entries. */
    allow_backlog();
    for (int term = 0; term < 2; term++) {
        MUST(c, RESTART, .server = B);
        MUST(c, ELECT, .server = B, .with = BOTH(C, D));
        MUST(c, SUBMIT, .server = B, .command = {(char)('y' + term)},
             .reach = BOTH(C, D));
    }
    TRY(c, LEAD, .server = B, .reach = BOTH(C, D) | SERVER(A));
    converge(c, BOTH(A, B) | SERVER(C));
}
