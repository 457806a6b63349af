/* rotation.c - which server plays which role of a built-in test.
 * Layer: tester/cluster/harness. See rotation.h. */
#include "tester/cluster/harness/rotation.h"

#include "base/assert.h"
#include "tester/cluster/harness/lab.h"

/* (seed - 1) % count, also for seed 0. */
static int turns_at(uint64_t seed, int count)
{
    LAB_ASSERT(count > 0);
    return seed == 0 ? count - 1 : (int)((seed - 1) % (uint64_t)count);
}

int rotation_at(const struct lab_test *test, uint64_t seed)
{
    return test->rotates ? turns_at(seed, test->servers) : test->rotation;
}

struct lab_test rotation_fixed(const struct lab_test *test, uint64_t seed)
{
    struct lab_test fixed = *test;
    fixed.rotation = rotation_at(test, seed);
    fixed.rotates = false;
    return fixed;
}

int rotated_server(const struct lab_test *test, uint64_t seed, int role)
{
    if (role < 0 || role >= test->servers) {
        return role;
    }
    return (role + rotation_at(test, seed)) % test->servers;
}

unsigned rotated_servers(const struct lab_test *test, uint64_t seed,
                         unsigned roles)
{
    unsigned servers = 0;
    for (; roles != 0; roles &= roles - 1) {
        int server = rotated_server(test, seed, __builtin_ctz(roles));
        LAB_ASSERT(server >= 0 && server < 32);
        servers |= 1U << server;
    }
    return servers;
}

int server_in_role(int role)
{
    const struct lab *lab = lab_running();
    return rotated_server(lab->test, lab->run->seed, role);
}

unsigned servers_in_roles(unsigned roles)
{
    const struct lab *lab = lab_running();
    return rotated_servers(lab->test, lab->run->seed, roles);
}

int number_in_role(const struct cluster *c, int role, int count)
{
    LAB_ASSERT(role >= 0);
    const struct lab *lab = c->lab;
    uint64_t seed = lab->test->own_seed ? lab->test->own_seed : lab->run->seed;
    return (int)(((int64_t)role + turns_at(seed, count)) % count);
}
