/* traveller.c - a shard that goes from one group to another and back.
 * Layer: tester/labs. See traveller.h. */
#include "tester/labs/traveller.h"

#include <stdio.h>
#include <stdlib.h>

#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/groups.h"
#include "tester/cluster/harness/lab.h"
#include "tester/labs/depose.h"
#include "tester/labs/kv_memory.h"
#include "tester/labs/kv_versioned.h"
#include "tester/labs/old_copies.h"

/* Each clerk has a key of its own, so that no write hides the loss of another.
 */
enum { NEAR_KEY, FAR_KEY, MARK_KEY };

static int shard_of(const struct cluster *c, const char *key)
{
    return role_info(c->lab->test->service)->shard_of(bytes_of_text(key));
}

static void write_key(struct cluster *c, struct client *client, const char *key)
{
    if (c->lab->test->service == ROLE_SHARDKV1) {
        update(c, client, key);
    } else {
        char *piece = random_text(c, 4);
        client_append(c, client, key, piece);
        free(piece);
    }
}

static void run_write(struct cluster *c, struct background *call)
{
    write_key(c, call->client, call->argument);
}

void traveller_begin(struct cluster *c, struct traveller *t, const char *key,
                     const int *owners)
{
    int shard = shard_of(c, key), tried = BEYOND_OTHER_KEYS;
    LAB_ASSERT(owners[shard] == HOME(c));
    *t = (struct traveller){.mark = random_text(c, MARK_BYTES)};
    for (int i = NEAR_KEY; i <= MARK_KEY; i++) {
        find_key(c, shard, &tried, t->keys[i]);
    }
    for (int group = 1; group <= GROUPS; group++) {
        int other = 0;
        while (other == shard || owners[other] != group) {
            other++;
        }
        find_key(c, other, &tried, t->fixed[group]);
    }
    t->writer = client_new(c, NULL);
    t->near =
        (struct background){"a write during a move", run_write,
                            client_new(c, NULL), .argument = t->keys[NEAR_KEY]};
    t->far = (struct background){
        "a write from before its shard left and returned", run_write,
        client_new(c, NULL), .argument = t->keys[FAR_KEY]};
    /* A group may remember a clerk's latest call, so that has no mark. */
    client_put(c, t->writer, t->keys[MARK_KEY], t->mark);
    write_key(c, t->writer, t->keys[NEAR_KEY]);
    client_read(c, t->near.client, t->keys[NEAR_KEY]);
    client_read(c, t->far.client, t->keys[FAR_KEY]);
}

void traveller_end(struct cluster *c, struct traveller *t)
{
    client_check(c, t->writer, t->keys[MARK_KEY], t->mark);
    client_free(c, t->writer);
    client_free(c, t->near.client);
    client_free(c, t->far.client);
    free(t->mark);
}

/* ---- During a move --------------------------------------------------------*/

void restart_groups(struct cluster *c)
{
    for (int group = 1; group <= GROUPS; group++) {
        cluster_crash_group(c, group);
        cluster_start_group(c, group);
    }
    for (int group = 1; group <= GROUPS; group++) {
        await_one_of(c, group, group_members(c, group));
    }
}

void start_clerks(struct cluster *c, struct traveller *t)
{
    enum { POLL_MS = 50, TRY_MS = 600 };
    background_start(c, &t->near);
    background_start(c, &t->far);
    for (int ms = 0; ms < TRY_MS && !(t->near.returned && t->far.returned);
         ms += POLL_MS) {
        sleep_ms(POLL_MS);
    }
    cut_off(c, t->far.client);
}

/* ---- After it -------------------------------------------------------------*/

void use_shard(struct cluster *c, struct traveller *t, struct boundary *all,
               int count, int released)
{
    client_read(c, t->writer, t->keys[NEAR_KEY]);
    write_key(c, t->writer, t->keys[NEAR_KEY]);
    repeat_requests(c, all, count);
    for (int i = 0; i < released; i++) {
        boundary_release(c, &all[i]);
    }
    client_read(c, t->near.client, t->keys[NEAR_KEY]);
    cluster_check_linearizable(c);
}

void recall_clerk(struct cluster *c, struct traveller *t)
{
    client_connect(c, t->far.client, NULL);
    background_finish(c, &t->far);
    client_read(c, t->far.client, t->keys[FAR_KEY]);
    cluster_check_linearizable(c);
}

void check_gone(struct cluster *c, struct traveller *t, int group)
{
    struct bytes mark = bytes_of_text(t->mark);
    int owner = HOME(c) + AWAY(c) - group;
    t->mark_seen |= snapshot_with(c, group, mark) >= 0 ||
                    snapshot_with(c, owner, mark) >= 0;
    await_deletion(c, t->writer,
                   (struct old_copy){t->keys[MARK_KEY], t->mark, group, owner,
                                     t->fixed[group], .seconds = 10});
}

void note_untested(struct cluster *c, const char *what)
{
    lab_note(c->lab, "partly tested", what, what);
}

void note_unseen_mark(struct cluster *c, const struct traveller *t)
{
    if (!t->mark_seen) {
        note_untested(
            c, "no snapshot showed a value as it was written, so this test "
               "could not check that old copies are deleted");
    }
}
