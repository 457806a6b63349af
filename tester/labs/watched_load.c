/* watched_load.c - a run's workload, with one more clerk that reads its keys.
 * Layer: tester/labs. See watched_load.h. */
#include "tester/labs/watched_load.h"

#include "tester/cluster/harness/clients/history.h"
#include "tester/labs/background.h"

enum { RETURN_MS = 60000 };

static void read_all(struct cluster *c, struct background *call)
{
    workload_read_all(c, call->argument, call->client);
}

/* Its argument is the workload. */
static struct background reader = {"a get of each key", .call = read_all};

struct kv_workload *load_begin(struct cluster *c, int clients, int keys)
{
    reader.argument = workload_new(c, clients, keys);
    reader.client = client_new(c, NULL);
    return reader.argument;
}

struct client *load_reader(void)
{
    return reader.client;
}

void load_read(struct cluster *c)
{
    background_start(c, &reader);
    finish(c, &reader);
}

void load_settle(struct cluster *c)
{
    REQUIRE(c, workload_stop(reader.argument, RETURN_MS), "a call returns",
            "a clerk's call has not returned, although no fault has blocked "
            "it for %d s",
            RETURN_MS / 1000);
    load_read(c);
    check_linearizable(c);
}

void load_end(struct cluster *c)
{
    struct client *client;
    for (int i = 0; (client = workload_client(reader.argument, i)); i++) {
        client_free(c, client);
    }
    client_free(c, reader.client);
}
