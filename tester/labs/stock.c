/* stock.c - the data that a sharded service holds before its shards move.
 * Layer: tester/labs. See stock.h. */
#include "tester/labs/stock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/cluster/harness/lab.h"
#include "tester/labs/background.h"

enum { BYTES_MOST = 300000 /* of all values, and so of one: S11 */ };

static struct {
    struct key {
        char text[KEY_BYTES];
    } * keys;
    int count;
} stock;

static const struct role_info *service_of(const struct cluster *c)
{
    return role_info(c->lab->test->service);
}

/* No key of a workload begins with a capital letter. */
static struct key new_key(const struct cluster *c, int shard)
{
    static int made;
    struct key key;
    do {
        snprintf(key.text, sizeof(key.text), "%c%d", 'A' + made % 26,
                 made / 26);
        made++;
    } while (service_of(c)->shard_of(bytes_of_text(key.text)) != shard);
    return key;
}

/* Draw from 0 to most. */
static int draw_amount(struct cluster *c, int most)
{
    return chance_log(c, most + 1) - 1;
}

/* Each value begins like its key, so that none is mistaken for another. */
static void write_key(struct cluster *c, struct client *client, const char *key,
                      size_t size)
{
    size_t length = strlen(key);
    char *value = lab_xmalloc(length + size + 1);
    memcpy(value, key, length);
    for (size_t i = 0; i < size; i++) {
        value[length + i] = (char)('a' + i % 23);
    }
    value[length + size] = '\0';

    kv_put(c, client, key, value);
    free(value);
}

void stock_write(struct cluster *c, int keys_most, int shard)
{
    stock.count = draw_amount(c, keys_most);
    if (stock.count == 0) {
        return;
    }
    int clerks = chance_log(c, stock.count);
    int bytes = draw_amount(c, BYTES_MOST);
    bool is_spread = chance_one_in(c, 4);

    stock.keys = lab_xcalloc((size_t)stock.count, sizeof(struct key));
    struct client *client = NULL;
    for (int i = 0; i < stock.count; i++) {
        if (i < clerks) {
            if (client) {
                client_free(c, client);
            }
            client = client_new(c, NULL);
        }

        uint64_t shards = (uint64_t)service_of(c)->shards;
        stock.keys[i] =
            new_key(c, is_spread ? (int)lab_random(c, shards) : shard);
        write_key(c, client, stock.keys[i].text, (size_t)(bytes / stock.count));
    }
    client_free(c, client);
}

static void read_key(struct cluster *c, struct background *call)
{
    client_read(c, call->client, call->argument);
}

/* Only the first get of a shard may have to wait for a move. */
void stock_read(struct cluster *c, struct client *reader)
{
    for (int shard = 0; shard < service_of(c)->shards; shard++) {
        struct key key = new_key(c, shard);
        struct background get = {"a get", read_key, reader,
                                 .argument = key.text};
        background_start(c, &get);
        finish(c, &get);
    }

    for (int i = 0; i < stock.count; i++) {
        client_read(HERE(c), reader, stock.keys[i].text);
    }
    free(stock.keys);
}
