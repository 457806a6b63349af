/* rotation.h - which server plays which role of a built-in test.
 * Layer: tester/cluster/harness. Nothing here waits or draws.
 *
 * A test numbers its roles from 0, and server (role + seed - 1) % n plays each.
 * Unlike a random permutation, this gives each role to each server within any n
 * consecutive seeds, and so in every grade. Sets have a bit for each member. */
#ifndef TESTER_CLUSTER_HARNESS_ROTATION_H
#define TESTER_CLUSTER_HARNESS_ROTATION_H

#include "tester/cluster/harness/test.h"

/* The server that plays role 0 at this seed. */
int rotation_at(const struct lab_test *test, uint64_t seed);

/* A copy of a test that has the roles of this seed at every seed. */
struct lab_test rotation_fixed(const struct lab_test *test, uint64_t seed);

/* A number that is not one of the test's servers stays as it is. */
int rotated_server(const struct lab_test *test, uint64_t seed, int role);
unsigned rotated_servers(const struct lab_test *test, uint64_t seed,
                         unsigned roles);

/* The same two, during the run of this process. */
int server_in_role(int role);
unsigned servers_in_roles(unsigned roles);

/* The same rule for `count` groups, shards or tasks, which only a body knows.
 * Like that body's random choices, it follows a scenario's test_seed. */
int number_in_role(const struct cluster *c, int role, int count);

#endif
