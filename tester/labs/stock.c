/* stock.c - the data that a sharded service holds before its shards move.
 * Layer: tester/labs. See stock.h. */
#include "tester/labs/stock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/labs/background.h"
#include "tester/util/append.h"

enum { BYTES_MOST = 300000 /* of all values, and so of one: S11 */ };

static struct {
    struct key {
        char text[KEY_BYTES];
    } *keys;
    size_t count;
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
static void write_key(struct cluster *c, struct client *client, int shard,
                      size_t size)
{
    struct key key = new_key(c, shard);
    *APPEND_TO(stock.keys, stock.count) = key;

    size_t length = strlen(key.text);
    struct bytes value = {lab_xcalloc(1, length + size + 1), length + size};
    memcpy(value.data, key.text, length);
    for (size_t i = 0; i < size; i++) {
        value.data[length + i] = (uint8_t)('a' + i % 23);
    }

    if (client->impl->versioned_put) {
        client_put_bytes(c, client, bytes_of_text(key.text), value, 0);
    } else {
        kv_put(c, client, key.text, (const char *)value.data);
    }
    bytes_free(&value);
}

void stock_add(struct cluster *c, struct client *client, int shard)
{
    write_key(c, client, shard, 0);
}

size_t stock_write(struct cluster *c, int keys_most, int shard)
{
    int keys = draw_amount(c, keys_most);
    if (keys == 0) {
        return 0;
    }
    int clerks = chance_log(c, keys);
    size_t size = (size_t)(draw_amount(c, BYTES_MOST) / keys);
    bool is_spread = chance_one_in(c, 4);

    struct client *client = client_new(c, NULL);
    for (int i = 0; i < keys; i++) {
        if (i > 0 && i < clerks) {
            client_free(c, client);
            client = client_new(c, NULL);
        }
        uint64_t shards = (uint64_t)service_of(c)->shards;
        write_key(c, client, is_spread ? (int)lab_random(c, shards) : shard,
                  size);
    }
    client_free(c, client);
    return size * (size_t)keys;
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

    for (size_t i = 0; i < stock.count; i++) {
        client_read(HERE(c), reader, stock.keys[i].text);
    }
    free(stock.keys);
}
