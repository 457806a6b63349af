/* shard_roles.c - which shards and groups play the roles of a directed test.
 * Layer: tester/labs. See shard_roles.h. */
#include "tester/labs/shard_roles.h"

#include <stdio.h>

#include "tester/cluster/harness/groups.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/rotation.h"

int shard_in_role(const struct cluster *c, int role)
{
    int count = role_info(c->lab->test->service)->shards;
    int choices[] = {0, count - 1, 1 + number_in_role(c, 0, count - 2)};
    return (choices[number_in_role(c, 0, 3)] + role) % count;
}

char *moving_key(const struct cluster *c)
{
    static char key[KEY_BYTES];
    if (key[0] == '\0') {
        find_key(c, MOVING(c), &(int){BEYOND_OTHER_KEYS}, key);
    }
    return key;
}

int group_in_role(const struct cluster *c, int role)
{
    return 1 + number_in_role(c, role, group_count(c) - 1);
}

void find_key(const struct cluster *c, int shard, int *tried, char *key)
{
    const struct role_info *service = role_info(c->lab->test->service);
    do {
        snprintf(key, KEY_BYTES, "%c%d", 'a' + *tried % 26, *tried);
        ++*tried;
    } while (service->shard_of(bytes_of_text(key)) != shard);
}
