/* strict_large.c - snapshots of every size, sent over a faulty link.
 * Layer: tester/labs. Paper: Figure 13; docs/raft-contract.md, R21 and R26.
 *
 * A snapshot may travel in chunks of any size. Each round has a larger one, so
 * that some round needs several chunks and yet ends while the faults last. The
 * oracle checks the bytes. A Raft may start a transfer again after each fault,
 * so the test demands progress only when the faults are over. */
#include <inttypes.h>

#include "base/random.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/labs/registry.h"
#include "tester/labs/strict.h"

enum {
    SERVERS = 3,
    ROUNDS = 4,    /* that draw a size; a last one has the largest */
    DOUBLINGS = 3, /* of the size, in each round */
    FIRST_BITS = SNAPSHOT_PADDED_BITS - ROUNDS * DOUBLINGS,

    FAULTS_MS = 2000,
    FAULTY_MESSAGES = 48,

    PATIENCE_MS = 20000, /* R26 */
    MS_PER_KIB = 1000,
    COMMAND_EVERY_MS = 1000,
};

struct transfer {
    int follower;
    uint64_t bytes, index; /* of the first snapshot that it lacks */
};

/* One size in three is a power of two, and so ends with a full chunk. */
static uint64_t draw_size(struct cluster *c, int round)
{
    if (round == ROUNDS) {
        return UINT64_C(1) << SNAPSHOT_PADDED_BITS;
    }
    uint64_t bits = FIRST_BITS + (uint64_t)round * DOUBLINGS;
    uint64_t half = UINT64_C(1) << (bits + lab_random(c, DOUBLINGS));
    return 2 * half - (lab_random(c, 3) == 0 ? 0 : lab_random(c, half));
}

static bool has_caught_up(const struct cluster *c, const struct transfer *t)
{
    return oracle_applied(c->lab->oracle, t->follower) >= t->index;
}

/* The other two commit a command, and discard it. Return its index. */
static uint64_t compact_without(struct cluster *c, int follower)
{
    uint64_t index = agree(c, random_value(c), SERVERS - 1, RETRY);
    for (int i = 0; i < SERVERS; i++) {
        if (i != follower) {
            cluster_snapshot(c, i);
        }
    }
    for (int i = 0; i < SERVERS; i++) {
        if (i != follower) {
            must_compact(c, i, sleep_until_compacted);
        }
    }
    return index;
}

/* Decide what happens to a held message; return whether anything has. A request
 * that is copied stays held, so its original follows. One message in eight is
 * late, and waits for 16 turns on average. */
static bool mistreat(struct cluster *c, const struct flow_message *message)
{
    bool is_late = random_key(c->lab->seed, message->number) % 8 == 0;
    if (is_late && lab_random(c, 16) != 0) {
        return false;
    }
    uint64_t fate = lab_random(c, 8);
    if (fate == 0) {
        discard_message(c, message->number);
    } else if (fate <= 2 && !message->is_reply) {
        deliver_message(c, message->number);
    } else {
        release_message(c, message->number);
    }
    return true;
}

/* Return how many of the held messages have met their fate. */
static int mistreat_all(struct cluster *c)
{
    struct flow_message message;
    size_t held = 0;
    int count = 0;
    while (flow_kept(c->lab->net, held, &message)) {
        held++;
    }
    while (held > 0 && flow_kept(c->lab->net, --held, &message)) {
        count += mistreat(c, &message);
    }
    return count;
}

/* The follower loses its chunks, or gets some of another sender or snapshot. */
static void interrupt_transfer(struct cluster *c, int follower)
{
    int leader = (follower + 1) % SERVERS;
    if (!state_of(c, leader).is_leader) {
        leader = (follower + 2) % SERVERS;
    }
    uint64_t how = lab_random(c, 3);
    if (how == 0) {
        restart(c, follower);
    } else if (how == 1) {
        restart(c, leader);
    } else {
        compact_without(c, follower);
    }
}

static void disturb_transfer(struct cluster *c, const struct transfer *t)
{
    struct flow_message message;
    int messages = 0;
    int interruption = 2 + (int)lab_random(c, FAULTY_MESSAGES);
    set_links(c, t->follower, all_servers(c), FLOW_HOLD);
    restart(c, t->follower);
    for (int ms = 0;
         ms < FAULTS_MS && messages < FAULTY_MESSAGES && !has_caught_up(c, t);
         ms += REACTION_MS) {
        int before = messages;
        sleep_ms(REACTION_MS);
        messages += mistreat_all(c);
        if (before < interruption && interruption <= messages) {
            interrupt_transfer(c, t->follower);
        }
    }
    /* The few chunks so far may all have been spared, or have been dropped by
     * the interruption. So each arrives twice for a while. */
    set_links(c, t->follower, all_servers(c), FLOW_DUPLICATE);
    while (flow_kept(c->lab->net, 0, &message)) {
        release_message(c, message.number);
    }
    for (int ms = 0; ms < FAULTS_MS && !has_caught_up(c, t);
         ms += REACTION_MS) {
        sleep_ms(REACTION_MS);
    }
    set_links(c, t->follower, all_servers(c), FLOW_PASS);
}

/* Commands keep coming, since a leader's heartbeats need not carry entries. */
static void await_transfer(struct cluster *c, const struct transfer *t)
{
    uint64_t limit_ms =
        ELECTION_MOST_MS + PATIENCE_MS + t->bytes * MS_PER_KIB / 1024;
    for (uint64_t ms = 0; !has_caught_up(c, t); ms += POLL_MOST_MS) {
        REQUIRE(c, ms < limit_ms, "a follower catches up",
                "server %d has applied only up to index %" PRIu64
                ", not %" PRIu64 "\nit needs a snapshot of %" PRIu64
                " bytes, and the network has been good for %" PRIu64 " s",
                t->follower, oracle_applied(c->lab->oracle, t->follower),
                t->index, t->bytes, limit_ms / 1000);
        for (int i = 0; ms % COMMAND_EVERY_MS == 0 && i < SERVERS; i++) {
            submit(c, i, random_value(c));
        }
        sleep_ms(POLL_MOST_MS);
    }
}

STRICT_TEST(TestStrictLargeSnapshots,
            "R21, R26: snapshots of up to 1 MiB are sent while messages are "
            "lost, late and repeated, and servers crash",
            .servers = SERVERS, .snapshots = true)
{
    bool installed = false;
    if (sim_is_real()) {
        not_applicable(c, "begin", "links of real threads cannot be steered");
    }
    favour_a(c);
    for (int i = 0; i < SERVERS; i++) {
        set_snapshots(c, i, SNAPSHOTS_NEVER, 0);
    }
    for (int round = 0; round <= ROUNDS; round++) {
        struct transfer t = {.bytes = draw_size(c, round)};
        agree(c, random_value(c), ALL_SERVERS, RETRY);
        t.follower = (check_one_leader(c) + 1) % SERVERS;
        crash(c, t.follower);
        pad_snapshots(c, t.bytes);
        t.index = compact_without(c, t.follower);
        disturb_transfer(c, &t);
        await_transfer(c, &t);
        installed |=
            oracle_results(c->lab->oracle, t.follower).snapshot >= t.index;
    }
    require_situation(c, installed, "snapshot",
                      "each follower has caught up without a snapshot");
}
