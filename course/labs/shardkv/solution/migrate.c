/* migrate.c - the threads that fetch configurations and send shards away.
 * Layer: shardkv.
 *
 * They only propose commands, and take all that they know from the replicated
 * state. So a new leader goes on where the old one stopped, and a deposed one
 * does no harm. */
#include "kvraft/clock.h"
#include "course/labs/shardkv/solution/owner.h"
#include "course/labs/shardkv/solution/server.h"

#define POLL_MS 100

static bool commit(struct shardkv *kv, struct shard_command command)
{
    return shardkv_submit(kv, &command).done;
}

/* ---- Configurations ------------------------------------------------------*/

static bool is_killed(struct shardkv *kv)
{
    pthread_mutex_lock(&kv->mu);
    bool killed = kv->killed;
    pthread_mutex_unlock(&kv->mu);
    return killed;
}

/* False: the group is not ready for it, or there is none. */
static bool adopt_next(struct shardkv *kv)
{
    struct configuration next = {0};
    bool adopted = false;

    pthread_mutex_lock(&kv->mu);
    int number = kv->config.number + 1;
    bool ready = shardkv_is_settled(kv);
    pthread_mutex_unlock(&kv->mu);
    if (ready && ctrler_try_query(kv->ctrler, number, &next) &&
        next.number == number) {
        struct shard_command command = {SHARD_ADOPT, .number = number};
        command.value = PACK(configuration, &next);
        adopted = commit(kv, command);
        bytes_free(&command.value);
    }
    FREE(configuration, &next);
    return adopted;
}

/* A leader commits the entries of earlier terms only with one of its own (paper
 * §5.4.2). Without the no-op, a restarted group that no clerk asks would wait
 * for ever for a shard that is in its log already. */
static void *poll_ctrler(void *argument)
{
    struct shardkv *kv = argument;
    uint64_t term = 0; /* of the last no-op */

    while (!is_killed(kv)) {
        struct raft_state state = rsm_raft_state(kv->rsm);
        if (state.is_leader && state.term != term) {
            term = state.term;
            commit(kv, (struct shard_command){.op = SHARD_NO_OP});
        } else if (!state.is_leader || !adopt_next(kv)) {
            clock_sleep_ms(POLL_MS);
        }
    }
    return NULL;
}

/* ---- Shards --------------------------------------------------------------*/

/* False: the server is killed. */
static bool await_frozen(struct shardkv *kv, int shard)
{
    pthread_mutex_lock(&kv->mu);
    while (!kv->killed && kv->shards[shard].phase != FROZEN) {
        pthread_cond_wait(&kv->changed, &kv->mu);
    }
    bool killed = kv->killed;
    pthread_mutex_unlock(&kv->mu);
    return !killed;
}

/* Send the shard, and delete it once its new owner has committed it. */
static bool hand_over(struct shardkv *kv, int shard)
{
    struct shard_command command = {SHARD_INSTALL, .shard = shard};
    struct request request = {"ShardKV.Install", &rpc_Install, &command,
                              .rounds = 1};
    struct shard_reply reply = {0};
    struct replicas *owner = NULL;
    bool installed = false;

    pthread_mutex_lock(&kv->mu);
    if (kv->shards[shard].phase == FROZEN) {
        command.number = kv->config.number;
        command.value = shard_pack(&kv->shards[shard]);
        owner = owner_replicas(&kv->config, shard, &kv->directory);
    }
    pthread_mutex_unlock(&kv->mu);
    if (owner) {
        installed = replicas_call(owner, &request, &reply);
        replicas_free(owner);
    }
    bytes_free(&command.value);
    command.op = SHARD_DELETE;
    return installed && commit(kv, command);
}

static void *send_shard(void *argument)
{
    const struct sender *sender = argument;
    struct shardkv *kv = sender->kv;

    while (await_frozen(kv, sender->shard)) {
        if (!rsm_raft_state(kv->rsm).is_leader ||
            !hand_over(kv, sender->shard)) {
            clock_sleep_ms(POLL_MS);
        }
    }
    return NULL;
}

/* ---- Creating and ending -------------------------------------------------*/

static void start(pthread_t *thread, void *(*run)(void *), void *argument)
{
    int err = pthread_create(thread, NULL, run, argument);

    if (err != 0) {
        LAB_BUG("pthread_create: error %d", err);
    }
}

void migrate_begin(struct shardkv *kv)
{
    start(&kv->poller, poll_ctrler, kv);
    for (int i = 0; i < SHARD_COUNT; i++) {
        kv->senders[i] = (struct sender){.kv = kv, .shard = i};
        start(&kv->senders[i].thread, send_shard, &kv->senders[i]);
    }
}

void migrate_end(struct shardkv *kv)
{
    pthread_mutex_lock(&kv->mu);
    kv->killed = true;
    pthread_cond_broadcast(&kv->changed);
    pthread_mutex_unlock(&kv->mu);
    rsm_refuse(kv->rsm);
    pthread_join(kv->poller, NULL);
    for (int i = 0; i < SHARD_COUNT; i++) {
        pthread_join(kv->senders[i].thread, NULL);
    }
}
