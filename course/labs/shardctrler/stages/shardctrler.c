/* shardctrler.c - the skeleton of this lab, filled in one stage at a time.
 * Stages: unbalanced shardctrler
 * The first stage keeps the configurations, but never rebalances. */
#include <pthread.h>
#include <stdlib.h>
#include <time.h>

#include "shardctrler/shardctrler.h"
#include "course/stages/table.h"
#include "course/stages/waiters.h"

enum { QUERY, JOIN, LEAVE, MOVE };
enum { PAUSE_MS = 100 };

RECORD(order,
       INT(kind) INT(number) INT(shard) INT(gid) LIST(replica_group, joining)
           LIST(group_id, leaving) U64(clerk) U64(seq));
RECORD(history, LIST(configuration, configs));
RECORD(receipt, BOOL(done) BYTES(config)); /* of a query: PACK(configuration) */

CTRLER_RPC(Order, order, receipt);
CTRLER_RPCS(&rpc_Order);

/* ---- The server ----------------------------------------------------------*/

struct ctrler {
    struct kv_config config;
    struct raft *rf;
    pthread_t executor;

    struct waiters waiters;
    struct history history; /* only the executor uses these two */
    struct table clerks;
};

void on_Order(struct ctrler *ct, const struct order *order,
              struct receipt *receipt)
{
    struct bytes command = PACK(order, order);
    receipt->done =
        waiters_submit(&ct->waiters, ct->rf, command, &receipt->config);
    bytes_free(&command);
}

#if STAGE >= 2
static int load(const struct configuration *config, int gid)
{
    int count = 0;
    for (int i = 0; i < SHARD_COUNT; i++) {
        count += config->shards[i].gid == gid;
    }
    return count;
}

/* Gives one shard at a time to the group that has the fewest. */
static void rebalance(struct configuration *config)
{
    while (config->groups_count > 0) {
        int poor = config->groups[0].gid, rich = poor;
        for (size_t i = 1; i < config->groups_count; i++) {
            int gid = config->groups[i].gid;
            poor = load(config, gid) < load(config, poor) ? gid : poor;
            rich = load(config, gid) > load(config, rich) ? gid : rich;
        }
        if (load(config, 0) > 0) {
            rich = 0;
        } else if (load(config, rich) - load(config, poor) < 2) {
            return;
        }
        int shard = 0;
        while (config->shards[shard].gid != rich) {
            shard++;
        }
        config->shards[shard].gid = poor;
    }
}
#endif

static void add_group(struct configuration *config,
                      const struct replica_group *group)
{
    struct replica_group copy = {0};
    record_copy(&record_replica_group, group, &copy);
    config->groups =
        lab_xrealloc(config->groups, (config->groups_count + 1) * sizeof(copy));
    config->groups[config->groups_count++] = copy;
}

static void remove_group(struct configuration *config, int gid)
{
    for (size_t i = 0; i < config->groups_count; i++) {
        if (config->groups[i].gid == gid) {
            FREE(replica_group, &config->groups[i]);
            config->groups[i] = config->groups[--config->groups_count];
        }
    }
    for (int i = 0; i < SHARD_COUNT; i++) {
        if (config->shards[i].gid == gid) {
            config->shards[i].gid = 0;
        }
    }
}

static void publish(struct history *all, struct configuration config)
{
    config.number = (int)all->configs_count++;
    all->configs =
        lab_xrealloc(all->configs, all->configs_count * sizeof(config));
    all->configs[config.number] = config;
}

static void change(struct history *all, const struct order *order)
{
    struct configuration next = {0};
    record_copy(&record_configuration, &all->configs[all->configs_count - 1],
                &next);
    for (size_t i = 0; i < order->joining_count; i++) {
        add_group(&next, &order->joining[i]);
    }
    for (size_t i = 0; i < order->leaving_count; i++) {
        remove_group(&next, order->leaving[i].gid);
    }
    if (order->kind == MOVE) {
        next.shards[order->shard].gid = order->gid;
    }
#if STAGE >= 2
    if (order->kind != MOVE) {
        rebalance(&next);
    }
#endif
    publish(all, next);
}

static struct bytes execute(struct ctrler *ct, struct bytes command)
{
    struct order order = {0};
    enum lab_err err = UNPACK(order, command, &order);
    LAB_ASSERT(err == LAB_OK);
    struct bytes result = {0};
    if (order.kind == QUERY) {
        int last = (int)ct->history.configs_count - 1;
        int n = order.number < 0 || order.number > last ? last : order.number;
        result = PACK(configuration, &ct->history.configs[n]);
    } else if (first_time(&ct->clerks, order.clerk, order.seq)) {
        change(&ct->history, &order);
    }
    FREE(order, &order);
    return result;
}

static void *execute_log(void *argument)
{
    struct ctrler *ct = argument;
    struct apply_msg msg;
    while (apply_take(ct->config.raft.apply, &msg)) {
        waiters_deliver(&ct->waiters, &msg, execute(ct, msg.bytes));
        bytes_free(&msg.bytes);
    }
    return NULL;
}

struct ctrler *ctrler_make(const struct kv_config *config)
{
    struct ctrler *ct = lab_xcalloc(1, sizeof(*ct));
    ct->config = *config;
    waiters_init(&ct->waiters);
    struct configuration first = {.shards_count = SHARD_COUNT};
    first.shards = lab_xcalloc(SHARD_COUNT, sizeof(*first.shards));
    publish(&ct->history, first);
    ct->rf = raft_make(&config->raft);
    pthread_create(&ct->executor, NULL, execute_log, ct);
    return ct;
}

void ctrler_kill(struct ctrler *ct)
{
    pthread_join(ct->executor, NULL); /* the apply channel is closed */
    waiters_close(&ct->waiters);
    FREE(history, &ct->history);
    FREE(table, &ct->clerks);
    raft_kill(ct->rf);
    free(ct);
}

/* ---- The clerk -----------------------------------------------------------*/

struct ctrler_clerk {
    struct clerk_config config;
    uint64_t seq;
};

struct ctrler_clerk *ctrler_clerk_make(const struct clerk_config *config)
{
    struct ctrler_clerk *ck = lab_xcalloc(1, sizeof(*ck));
    ck->config = *config;
    return ck;
}

void ctrler_clerk_free(struct ctrler_clerk *ck)
{
    free(ck);
}

/* Ask each server once. *config is empty before, and unless a query is done. */
static bool try_all(struct ctrler_clerk *ck, const struct order *order,
                    struct configuration *config)
{
    bool done = false;
    for (int i = 0; i < ck->config.count && !done; i++) {
        struct receipt receipt = {0};
        done = call_Order(ck->config.servers[i], order, &receipt) &&
               receipt.done &&
               UNPACK(configuration, receipt.config, config) == LAB_OK;
        FREE(receipt, &receipt);
    }
    return done;
}

static struct configuration perform(struct ctrler_clerk *ck, struct order order)
{
    struct configuration config = {0};
    order.clerk = ck->config.id;
    order.seq = ++ck->seq;
    while (!try_all(ck, &order, &config)) {
        nanosleep(&(struct timespec){.tv_nsec = PAUSE_MS * 1000000L}, NULL);
    }
    return config;
}

void ctrler_join(struct ctrler_clerk *ck, const struct replica_group *groups,
                 size_t count)
{
    perform(ck, (struct order){.kind = JOIN,
                               .joining = (struct replica_group *)groups,
                               .joining_count = count});
}

void ctrler_leave(struct ctrler_clerk *ck, const struct group_id *groups,
                  size_t count)
{
    perform(ck, (struct order){.kind = LEAVE,
                               .leaving = (struct group_id *)groups,
                               .leaving_count = count});
}

void ctrler_move(struct ctrler_clerk *ck, int shard, int gid)
{
    perform(ck, (struct order){.kind = MOVE, .shard = shard, .gid = gid});
}

struct configuration ctrler_query(struct ctrler_clerk *ck, int number)
{
    return perform(ck, (struct order){.kind = QUERY, .number = number});
}

bool ctrler_try_query(struct ctrler_clerk *ck, int number,
                      struct configuration *config)
{
    return try_all(ck, &(struct order){.kind = QUERY, .number = number},
                   config);
}
