/* shards.c - plays a scenario that has groups.
 * Layer: tester/cluster/scenario/steered. See shards.h. */
#include "tester/cluster/scenario/steered/shards.h"

#include <stdio.h>

#include "base/assert.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/clients/reconfigure.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/faults.h"
#include "tester/cluster/harness/groups.h"
#include "tester/cluster/scenario/steered/steer.h"

_Static_assert((int)SCENARIO_SHARDS == (int)SHARD_COUNT, "one lab");

enum { STEP_MS = 1000 };

struct call {
    struct call *before;
    const struct scenario_step *step;
    struct helper *thread;
};

/* Of this run: a process has one. */
static struct {
    struct client *admin;
    struct client *idle[2]; /* the clerk that has read, or written, last */
    struct call *last;
    int isolated; /* a group; 0: none */
} played;

const struct lab_groups *shards_groups(const struct scenario *scenario)
{
    struct lab_groups *groups = lab_xcalloc(3, sizeof(*groups));
    groups[0] =
        (struct lab_groups){ROLE_CTRLER, 1, .servers = scenario->servers};
    groups[1] = (struct lab_groups){ROLE_SHARDKV, scenario->groups,
                                    scenario->servers, .first_gid = 1};
    return groups;
}

static void change(struct cluster *c, struct map_call call)
{
    if (!group_has_majority(c, 0)) {
        end_not_applicable(c, "change",
                           "most servers of the controller are down");
    }
    if (!played.admin) {
        played.admin = client_new_as(c, ROLE_CTRLER, NULL);
    }
    cluster_reconfigure(c, played.admin, call);
}

static void read_shard(struct cluster *c, struct client *client, int shard)
{
    client_read(c, client, (char[]){shard_letter(shard), '\0'});
}

/* Readers and writers have clerks of their own, so that a reader can have an
 * older configuration than the last writer. */
static void run_call(struct cluster *c, void *argument)
{
    const struct scenario_step *step = ((const struct call *)argument)->step;
    struct client **idle = &played.idle[step->kind == DO_WRITE];
    struct client *client = *idle ? *idle : client_new(c, NULL);
    *idle = NULL;
    if (step->kind == DO_WRITE) {
        char piece[SCENARIO_NAME_BYTES + 1];
        snprintf(piece, sizeof(piece), "%s ", step->command);
        client_append(c, client, (char[]){shard_letter(step->shard), '\0'},
                      piece);
    } else {
        read_shard(c, client, step->shard);
    }
    *idle = client;
}

static void start_call(struct cluster *c, const struct scenario_step *step)
{
    struct call *call = lab_xmalloc(sizeof(*call));
    *call = (struct call){.before = played.last, .step = step};
    played.last = call;
    call->thread = spawn(c, run_call, call);
}

static void heal(struct cluster *c)
{
    faults_end(c, (struct kept_faults){0});
    played.isolated = 0;
}

static void shards_step(struct cluster *c, const struct scenario_step *step)
{
    switch (step->kind) {
    case DO_JOIN:
        change(c, MAP_CALL(JOIN, step->group));
        break;
    case DO_LEAVE:
        change(c, MAP_CALL(LEAVE, step->group));
        break;
    case DO_MOVE:
        change(c, MAP_CALL(MOVE, step->shard, step->group));
        break;
    case DO_READ:
    case DO_WRITE:
        start_call(c, step);
        break;
    case DO_ISOLATE:
        played.isolated = step->group;
        cluster_isolate_group(c, step->group);
        break;
    case DO_HEAL:
        heal(c);
        break;
    case DO_CRASH:
        cluster_crash(c, step->server);
        return; /* so that several can crash at once */
    case DO_RESTART:
        cluster_restart(c, step->server);
        if (played.isolated > 0) {
            cluster_isolate_group(c, played.isolated);
        }
        break;
    default:
        LAB_BUG("the reader has let step '%s' through", step_word(step->kind));
    }
    sleep_ms(STEP_MS);
    cluster_check_linearizable(c);
}

/* Heal everything, wait for all calls, read all keys, and check the history. */
static void shards_end(struct cluster *c)
{
    heal(c);
    for (struct call *call = played.last; call; call = call->before) {
        join(call->thread);
    }
    struct client *client = client_new(c, NULL);
    for (int shard = 0; shard < SHARD_COUNT; shard++) {
        read_shard(c, client, shard);
    }
    cluster_check_linearizable(c);
}

void play_shards(struct cluster *c, const struct scenario *scenario)
{
    for (size_t i = 0; i < scenario->count; i++) {
        scenario_enter(c, i);
        shards_step(c, &scenario->steps[i]);
    }
    shards_end(c);
}
