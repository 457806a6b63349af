/* strict_commit.c - entries that seem to be committed, and are not.
 * Layer: tester/labs. Paper: §5.3, §5.4.2, Figure 8. */
#include "tester/cluster/harness/lab.h"
#include "tester/labs/registry.h"
#include "tester/labs/strict.h"

enum { REQUESTS_MOST = 40 }; /* to bring one follower up to date */

/* Let requests of a leader reach a follower, one by one, until it has stored a
 * command, and no more. The last answer stays held.
 *
 * A Raft that does not save yet gives no sign of storing. If the caller knows
 * all commands that the follower lacks, it lists them in `lacking`: a follower
 * that has received them in order has had no reason to refuse one. */
static void replicate(struct cluster *c, int leader, int follower,
                      uint64_t value, const uint64_t *lacking, size_t count)
{
    struct flow_message request;
    size_t received = 0;
    for (int i = 0;
         i < REQUESTS_MOST && next_request(c, leader, follower, &request);
         i++) {
        while (received < count &&
               carries_command(&request, lacking[received])) {
            received++;
        }
        set_answers(c, follower, leader, FLOW_HOLD);
        release_message(c, request.number);
        react(c);
        if (has_stored(c, follower, value) ||
            (count > 0 && received == count)) {
            return;
        }
        release_flow(c, follower, leader, FLOW_BOTH);
        react(c);
    }
    not_applicable(c, "replicate",
                   "server %d has not stored the command of server %d",
                   follower, leader);
}

/* Lose all further requests of the leader; its replies from the follower
 * arrive, or stay held. */
static void stop_requests(struct cluster *c, int leader, int follower,
                          bool replies_arrive)
{
    settle(c);
    discard_flow(c, leader, follower, FLOW_REQUESTS);
    if (replies_arrive) {
        release_flow(c, follower, leader, FLOW_BOTH);
        settle(c);
    }
}

/* ---- Figure 8 -----------------------------------------------------------*/

/* Steps a to c of the figure, A to E for S1 to S5. If A begins its term with
 * an empty entry, C gets that only if it travels with x; so x is long. */
static void figure_8_c(struct cluster *c)
{
    enum { X_BYTES = 1 << 16 };
    uint64_t x = random_value(c);
    strict_begin(c);
    MUST(c, ELECT, .server = A, .with = all_servers(c) & ~SERVER(A));
    insist(c, A, (struct command){x, X_BYTES});
    replicate(c, A, B, x, NULL, 0);
    stop_requests(c, A, B, true);
    tick(c, A, 100); /* it may save after it has sent (thesis §10.2.1) */
    MUST(c, RESTART, .server = A);
    MUST(c, ELECT, .server = E, .with = BOTH(C, D), .silent = true);
    TRY(c, SUBMIT, .server = E, .command = "y"); /* an empty entry will do */
    MUST(c, RESTART, .server = E);
    MUST(c, ELECT, .server = A, .with = BOTH(B, C), .silent = true);
    set_links(c, A, SERVER(B), FLOW_PASS);
    replicate(c, A, C, x, NULL, 0);
    stop_requests(c, A, C, true);
}

/* Where x has been committed, E rightly loses. */
STRICT_TEST(TestStrictFigure8EmptyEntry,
            "Figure 8 d, also for leaders that begin with an empty entry",
            .servers = 5)
{
    figure_8_c(c);
    TRY(c, LEAD, .server = A, .reach = SERVER(B));
    MUST(c, CRASH, .server = A);
    TRY(c, ELECT, .server = E, .with = BOTH(C, D));
    converge(c, BOTH(C, D) | SERVER(E));
}

STRICT_TEST(
    TestStrictFigure8Committed,
    "Figure 8 e: an entry of the leader's term protects those before it",
    .servers = 5)
{
    figure_8_c(c);
    MUST(c, SUBMIT, .server = A, .command = "w", .reach = BOTH(B, C));
    MUST(c, CRASH, .server = A);
    TRY(c, ELECT, .server = E, .with = BOTH(C, D) | SERVER(B));
    converge(c, all_servers(c));
}

/* ---- A leader for the second time ---------------------------------------*/

/* B stores entries of A. Another leader replaces them at A, which then leads
 * again and has new entries at their indexes. Only D gets these: if A counts B
 * for what it said in the first term, they seem to be on a majority. */
static void lead_twice(struct cluster *c, bool reply_is_late)
{
    enum { ENTRIES = 5 }; /* more than the empty entries of new leaders */
    strict_begin(c);
    MUST(c, ELECT, .server = A, .with = all_servers(c) & ~SERVER(A));
    uint64_t values[ENTRIES];
    uint64_t last = strict_append(HERE(c), A, ENTRIES, values);
    replicate(c, A, B, last, values, ENTRIES);
    stop_requests(c, A, B, !reply_is_late);
    MUST(c, ELECT, .server = C, .with = BOTH(D, E));
    MUST(c, SUBMIT, .server = C, .command = "y",
         .reach = BOTH(D, E) | SERVER(A));
    MUST(c, ELECT, .server = A, .with = BOTH(D, E), .silent = true);
    /* A leader may take no command until it has committed its empty entry. */
    if (!insist(c, A, (struct command){random_value(c), COMMAND_BYTES})
             .is_leader) {
        MUST(c, ELECT, .server = A, .with = BOTH(D, E));
    }
    append(c, A, ENTRIES - 1);
    release_flow(c, B, A, FLOW_BOTH);
    MUST(c, LEAD, .server = A, .reach = SERVER(D));
    converge(c, BOTH(B, C) | SERVER(E));
}

STRICT_TEST(TestStrictStaleAppendReply,
            "a reply counts only in the term of its request", .servers = 5,
            .before_saving = true)
{
    lead_twice(c, true);
}

STRICT_TEST(TestStrictLeaderAgain,
            "a new leader knows nothing of its followers", .servers = 5,
            .before_saving = true)
{
    lead_twice(c, false);
}

STRICT_TEST(TestStrictLeaderBacksUpAgain,
            "a leader replaces an entry that it sent in an earlier term",
            .servers = 5, .before_saving = true)
{
    strict_begin(c);
    MUST(c, ELECT, .server = A, .with = all_servers(c) & ~SERVER(A));
    MUST(c, SUBMIT, .server = A, .command = "x", .reach = SERVER(B));
    MUST(c, ELECT, .server = C, .with = BOTH(D, E));
    MUST(c, SUBMIT, .server = C, .command = "y",
         .reach = BOTH(D, E) | SERVER(A));
    MUST(c, ELECT, .server = A, .with = BOTH(D, E));
    converge(c, BOTH(A, B) | SERVER(D));
}

/* ---- Followers ----------------------------------------------------------*/

/* The log of A ends with entries that B has replaced elsewhere, by y and more,
 * and has committed. A gets only the requests without y: they vouch for none of
 * its own entries. */
STRICT_TEST(TestStrictCommitBehindRequest,
            "a follower commits only what the request vouches for",
            .servers = 3, .before_saving = true)
{
    struct flow_message request;
    strict_begin(c);
    MUST(c, ELECT, .server = A, .with = BOTH(B, C));
    MUST(c, SUBMIT, .server = A, .command = "a", .reach = BOTH(B, C));
    append(c, A, 3);
    MUST(c, ELECT, .server = B, .with = SERVER(C));
    uint64_t y = append(c, B, 1);
    append(c, B, 2);
    MUST(c, LEAD, .server = B, .reach = SERVER(C));
    set_links(c, B, BOTH(A, C), FLOW_PASS);
    for (int i = 0; i < REQUESTS_MOST && next_request(c, B, A, &request); i++) {
        (carries_command(&request, y) ? discard_message
                                      : release_message)(c, request.number);
        react(c);
    }
    converge(c, all_servers(c));
}

/* A forgets that the entries before its stale ones are committed. A leader that
 * backs up by terms sends all of them again, and its first batch ends there. */
STRICT_TEST(TestStrictCommitBehindBatch,
            "a follower commits only up to the end of a limited batch",
            .servers = 3)
{
    enum { COMMON = 70 }; /* more than every limit up to 64 entries */
    strict_begin(c);
    MUST(c, ELECT, .server = A, .with = BOTH(B, C));
    append(c, A, COMMON);
    MUST(c, LEAD, .server = A, .reach = BOTH(B, C));
    append(c, A, 5);
    tick(c, A, 100); /* it may save after it has sent (thesis §10.2.1) */
    MUST(c, RESTART, .server = A);
    /* The second term makes B begin behind A's stale entries. */
    for (int term = 0; term < 2; term++) {
        MUST(c, RESTART, .server = B);
        MUST(c, ELECT, .server = B, .with = SERVER(C));
        MUST(c, SUBMIT, .server = B, .command = {(char)('y' + term)},
             .reach = SERVER(C));
    }
    TRY(c, LEAD, .server = B, .reach = BOTH(A, C));
    converge(c, all_servers(c));
}

/* C has acknowledged two entries, and the first arrives again. */
static void repeat_first_entry(struct cluster *c)
{
    struct flow_message copy;
    set_flow(c, A, C, FLOW_REQUESTS, FLOW_COPY);
    set_answers(c, C, A, FLOW_HOLD);
    uint64_t second = 0;
    for (int i = 0; i < 2; i++) {
        second = append(c, A, 1);
        /* No longer than needed, since A hears no majority meanwhile. */
        for (int ms = 0; ms < HEARTBEAT_MS && !has_stored(c, C, second);
             ms += REACTION_MS) {
            tick(c, A, REACTION_MS);
        }
    }
    react(c);
    settle(c);
    release_flow(c, C, A, FLOW_BOTH);
    for (size_t at = 0;
         flow_kept(c->lab->net, at, &copy) && !carries_command(&copy, second);
         at++) {
        deliver_message(c, copy.number);
    }
    react(c);
    TRY(c, LEAD, .server = A);
}

/* C has acknowledged an entry of B, and A offers another in its place. */
static void hear_old_leader(struct cluster *c)
{
    MUST(c, ELECT, .server = B, .with = SERVER(C), .silent = true);
    struct command command = {random_value(c), COMMAND_BYTES};
    if (insist(c, B, command).is_leader) {
        replicate(c, B, C, command.value, &command.value, 1);
        stop_requests(c, B, C, true);
        TRY(c, LEAD, .server = B);
    }
    TRY(c, SUBMIT, .server = A, .command = "old", .reach = SERVER(C));
}

/* A follower that ignores whatever begins below its commit index hides these
 * bugs, as soon as it knows that the entries are committed. */
STRICT_TEST(TestStrictCommitUnknown,
            "a follower keeps entries that it does not know to be committed",
            .servers = 3, .before_saving = true)
{
    strict_begin(c);
    MUST(c, ELECT, .server = A, .with = BOTH(B, C));
    MUST(c, SUBMIT, .server = A, .command = "a", .reach = BOTH(B, C));
    hear_old_leader(c);
    converge(c, BOTH(A, C));
    converge(c, all_servers(c));
    MUST(c, ELECT, .server = A, .with = BOTH(B, C));
    MUST(c, SUBMIT, .server = A, .command = "b", .reach = BOTH(B, C));
    repeat_first_entry(c);
    converge(c, BOTH(B, C));
}
