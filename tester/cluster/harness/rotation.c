/* rotation.c - which server plays which role of a built-in test.
 * Layer: tester/cluster/harness. See rotation.h. */
#include "tester/cluster/harness/rotation.h"

#include "base/assert.h"
#include "tester/cluster/harness/lab.h"

int rotation_at(const struct lab_test *test, uint64_t seed)
{
    uint64_t count = (uint64_t)test->servers;
    LAB_ASSERT(count > 0);
    return test->rotates ? (int)((seed % count + count - 1) % count)
                         : test->rotation;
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
        LAB_ASSERT(server < 32);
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
