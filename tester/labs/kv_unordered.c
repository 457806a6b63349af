/* kv_unordered.c - part U, "unordered": a key/value service whose log may have
 * no order.
 * Layer: tester/labs. docs/labs.md §8.
 *
 * Such a service executes commands as soon as those of other keys cannot tell,
 * so it has no apply channel, and no rule about indexes holds. What clerks see
 * must be linearizable all the same. Any right service passes. */
#include <stdio.h>

#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/clients/values.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/partition.h"
#include "tester/labs/kv_generic.h"
#include "tester/labs/registry.h"

enum { SERVERS = 5, VOTERS_LEAST = 3, WRITERS = 6, READERS = 3 };

#define UNORDERED_TEST(test, title, ...)                                       \
    LAB_TEST(test, title, .part = "U", .servers = SERVERS, .service = ROLE_KV, \
             .unordered = true, .points = 0, __VA_ARGS__)

UNORDERED_TEST(TestLossUnordered, "unreliable network, many clients, own keys",
               .unreliable = true)
{
    generic_test(c, .clients = 15);
}

UNORDERED_TEST(TestFaultsUnordered,
               "unreliable network, restarts, partitions, snapshots, shared "
               "keys",
               .unreliable = true, .max_raft_state = 1000)
{
    generic_test(c, .clients = 15, .crash = true, .partitions = true,
                 .random_keys = true);
}

UNORDERED_TEST(TestValuesUnordered, "S11: keys and values are any bytes",
               .max_raft_state = 1000)
{
    restarted_values_test(c);
}

/* Each helper below ends when the flag in its argument is set. */

/* ---- Leases --------------------------------------------------------------*/

/* A leader that answers reads because nobody else can lead yet counts time by
 * its own clock. Let that be the slowest, by a tenth, and cut the leader off:
 * the others elect a new one as early as they can. */
static void cut_slow_leaders_off(struct cluster *c, void *argument)
{
    const bool *over = argument;
    while (!*over) {
        int leader = check_one_leader(c);
        for (int i = 0; i < SERVERS; i++) {
            set_clock(c, i, i == leader ? 10 : 11, 10);
        }
        sleep_ms(700 + lab_random(c, 100));
        partition(c, SIDE_OF(1U << leader));
        sleep_ms(1000);
        connect_all(c);
    }
}

/* Whoever also writes soon waits for the new leader. */
static void read_only(struct cluster *c, void *argument)
{
    const bool *over = argument;
    struct client *client = client_new(c, NULL);
    while (!*over) {
        char key[KEY_BYTES];
        snprintf(key, sizeof(key), "%d", (int)lab_random(c, WRITERS));
        client_read(HERE(c), client, key);
    }
    client_free(c, client);
}

UNORDERED_TEST(TestClocksUnordered,
               "leaders whose clocks are a tenth slower are cut off")
{
    bool over = false;
    struct helper *helpers[1 + READERS] = {
        spawn(c, cut_slow_leaders_off, &over)};
    for (int i = 1; i <= READERS; i++) {
        helpers[i] = spawn(c, read_only, &over);
    }
    generic_test(c, .clients = WRITERS, .random_keys = true);
    over = true;
    join_all(helpers, 1 + READERS);
}

/* ---- Members -------------------------------------------------------------*/

/* A put of the key "voters" lists the servers that are to vote from then on.
 * For a service that does not know it, it is a key like any other. */
static void change_voters(struct cluster *c, void *argument)
{
    const bool *over = argument;
    struct client *client = client_new(c, NULL);
    while (!*over) {
        char voters[2 * SERVERS + 1] = "";
        int count = 0;
        for (int i = 0; i < SERVERS; i++) {
            /* Each, if the others would not do. */
            bool needed = count + SERVERS - i <= VOTERS_LEAST;
            if (needed || lab_random(c, 2) == 0) {
                snprintf(voters + 2 * count++, 3, "%d ", i);
            }
        }
        kv_put(c, client, "voters", voters);
        sleep_ms(lab_random(c, 300));
    }
    client_free(c, client);
}

UNORDERED_TEST(TestMembersUnordered,
               "unreliable network, restarts, partitions, and other servers "
               "vote again and again",
               .unreliable = true, .max_raft_state = 1000)
{
    bool over = false;
    struct helper *helper = spawn(c, change_voters, &over);
    generic_test(c, .clients = 10, .crash = true, .partitions = true,
                 .random_keys = true);
    over = true;
    join(helper);
}
