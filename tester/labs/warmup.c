/* warmup.c - parts 0A to 0D: threads, a lost wake-up, calls, lost messages.
 * Layer: tester/labs. The tasks: course/labs/0-warmup/README.md.
 *
 * The code under test has a leader that never changes. A Raft passes, too:
 * when another term begins, a test demands nothing of the old one's commands.
 * No command is submitted twice, as that would make up for a lost wake-up. */
#include <inttypes.h>

#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/labs/registry.h"
#include "tester/labs/rounds.h"

#define WARM_UP(name, count)                                                   \
    .part = (name), .servers = (count), .fixed_leader = true, .exact = true

struct taken {
    uint64_t value;
    struct raft_start start;
};

static struct taken offer(struct cluster *c, int server)
{
    uint64_t value = random_value(c);
    return (struct taken){value, submit(c, server, value)};
}

/* Submit a new command to the leader. */
static struct taken give(struct cluster *c)
{
    enum { TRIES = 20 };
    int leader = 0;
    struct taken taken = offer(c, leader);
    for (int i = 0; !taken.start.is_leader && i < TRIES; i++) {
        leader = check_one_leader(c);
        taken = offer(c, leader);
    }
    REQUIRE(c, taken.start.is_leader, "a leader accepts commands",
            "server %d is the leader, but its raft_start returns is_leader = "
            "false",
            leader);
    return taken;
}

/* Wait until so many servers have applied it. */
static void expect(struct cluster *c, struct taken taken, int servers)
{
    uint64_t index = taken.start.index;
    uint64_t value = 0;
    if (!wait_commit(c, index, servers, taken.start.term, &value)) {
        agree(c, random_value(c), servers, RETRY);
        return;
    }
    REQUIRE(c, value == taken.value || !all_in_term(c, taken.start.term),
            "agreement",
            "raft_start returned index %" PRIu64
            " for %s, but %s was applied there",
            index, command_name(c, taken.value).text,
            command_name(c, value).text);
}

static void one_by_one(struct cluster *c, int commands)
{
    check_one_leader(c);
    for (int i = 0; i < commands; i++) {
        sleep_ms(10); /* until each thread waits: else this is part 0B */
        expect(c, give(c), ALL_SERVERS);
    }
}

/* Return the last command. */
static struct taken burst(struct cluster *c, int commands)
{
    for (int i = 1; i < commands; i++) {
        give(c);
    }
    return give(c);
}

LAB_TEST(TestOneByOne0A, "one server applies commands that come one by one",
         WARM_UP("0A", 1))
{
    one_by_one(c, 3);
}

static void give_into(struct cluster *c, void *taken)
{
    *(struct taken *)taken = give(c);
}

LAB_TEST(TestManyThreads0A, "concurrent commands get indexes of their own",
         WARM_UP("0A", 1))
{
    enum { THREADS = 8 };
    struct taken taken[THREADS];
    struct helper *helpers[THREADS];
    check_one_leader(c);
    for (int i = 0; i < THREADS; i++) {
        helpers[i] = spawn(c, give_into, &taken[i]);
    }
    join_all(helpers, THREADS);
    one_by_one(c, 1); /* wakes an applier that has the bug of part 0B */
    for (int i = 0; i < THREADS; i++) {
        expect(c, taken[i], ALL_SERVERS);
    }
}

LAB_TEST(TestBusyService0B, "a command comes while the service is busy",
         WARM_UP("0B", 1))
{
    check_one_leader(c);
    set_service(c, 0, 100);
    give(c); /* the service works on this one, */
    sleep_ms(10);
    give(c); /* and apply_put() waits with this one */
    sleep_ms(10);
    expect(c, give(c), ALL_SERVERS);
}

LAB_TEST(TestEarlyCommand0B, "a command comes as soon as the server is made",
         WARM_UP("0B", 1))
{
    expect(c, give(c), ALL_SERVERS);
}

LAB_TEST(TestForward0C, "the followers apply what the leader has taken",
         WARM_UP("0C", 3))
{
    one_by_one(c, 3);
}

LAB_TEST(TestBurst0C, "five servers apply a burst of commands in one order",
         WARM_UP("0C", 5))
{
    expect(c, burst(c, 30), ALL_SERVERS);
}

LAB_TEST(TestLostMessages0D,
         "each command is applied once although requests and replies get lost",
         WARM_UP("0D", 3), .unreliable = true)
{
    expect(c, burst(c, 50), ALL_SERVERS);
}

LAB_TEST(TestFollowerAway0D,
         "a follower that is away holds up nobody, and catches up",
         WARM_UP("0D", 3))
{
    int away = (check_one_leader(c) + 1) % 3;
    disconnect(c, away);
    struct taken last = burst(c, 5);
    expect(c, last, 2);
    connect_server(c, away);
    expect(c, last, ALL_SERVERS);
}

static void offer_to_all(struct cluster *c)
{
    for (int i = 0; i < server_count(c); i++) {
        offer(c, i);
    }
}

/* A call to a follower that was away may take 7 s to fail. */
static void catch_up(struct cluster *c)
{
    enum { CALL_FAILS_MS = 7000 };
    sleep_ms(CALL_FAILS_MS);
    expect(c, give(c), ALL_SERVERS);
}

LAB_TEST(TestRounds0D,
         "the same while links fail and threads are slow at random",
         WARM_UP("0D", 3), .random = true)
{
    check_one_leader(c);
    play_rounds(
        c, ALL_ROUNDS,
        (struct episode_plan){catch_up, .act = offer_to_all, .rounds = 2});
}
