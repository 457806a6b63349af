/* moves.c - rounds of faults in which shards move, for both sharded services.
 * Layer: tester/labs. See moves.h. */
#include "tester/labs/moves.h"

#include <stdlib.h>

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/groups.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/leader.h"
#include "tester/cluster/harness/partition.h"
#include "tester/cluster/harness/saved_sizes.h"
#include "tester/cluster/harness/servers.h"
#include "tester/labs/background.h"
#include "tester/labs/depose.h"
#include "tester/labs/kv_memory.h"
#include "tester/labs/old_copies.h"
#include "tester/labs/shard_roles.h"
#include "tester/labs/stock.h"
#include "tester/labs/watched_load.h"

enum {
    ROUNDS = 2,
    CLIENTS_MOST = 4,
    MARKS = 3,
    CHANGES_MOST = 32,         /* in a round */
    MOVED_BYTES_MOST = 300000, /* likewise, to limit the cost */
    BACKLOG_MOST = 8,          /* of changes that nobody has waited for: D6 */
    PERIOD_MS_MOST = 600,      /* between two changes */
    BURST_MS = 100, /* of a load that does not run during the faults */
    /* Every server executes each put, so smaller clusters can afford more. */
    STOCK_KEYS_TIMES_SERVERS = 600,
};

static struct {
    const struct mover *mover;
    struct kv_workload *load;
    struct client *sleeper; /* a clerk that calls only between the rounds */
    size_t stock_bytes;
    bool is_quiet;   /* no clerk calls during the faults: D6 */
    bool is_writing; /* the reader, between two changes */

    /* Of this round. */
    bool is_open;
    int changes_left;
    int writes_every; /* so many changes */
    sim_ns period;
} moves;

static int shard_of_key(const struct cluster *c, int number)
{
    return role_info(c->lab->test->service)
        ->shard_of(workload_key(moves.load, number));
}

static int busiest_shard(const struct cluster *c)
{
    return shard_of_key(c, 0);
}

/* Most bugs need one shard to move several times. */
int draw_busy_shard(struct cluster *c)
{
    uint64_t keys = (uint64_t)workload_key_count(moves.load);
    return chance_one_in(c, 6) ? shard_of_key(c, (int)lab_random(c, keys))
                               : busiest_shard(c);
}

static void draw_pace(struct cluster *c)
{
    bool has_backlog = moves.mover->returns_early && moves.is_quiet;
    int most = has_backlog ? BACKLOG_MOST : CHANGES_MOST;
    int affordable = 1 + (int)(MOVED_BYTES_MOST / (moves.stock_bytes + 1));
    moves.changes_left = most < affordable ? most : affordable;

    moves.is_open = true;
    moves.writes_every = chance_one_in(c, 3) ? chance_log(c, BACKLOG_MOST) : 1;
    moves.period = PERIOD_MS_MOST * SIM_MS / (sim_ns)chance_log(c, 7);
}

/* A new key shows a lost move even if the load overwrites its own keys. Changes
 * begin at multiples of the period, so that rivals begin together. */
bool await_next_change(struct cluster *c)
{
    if (moves.changes_left > 0 &&
        moves.changes_left % moves.writes_every == 0 && !moves.is_quiet &&
        !moves.is_writing) {
        moves.is_writing = true;
        stock_add(c, load_reader(), busiest_shard(c));
        moves.is_writing = false;
    }
    if (moves.changes_left > 0) {
        sleep_ns(moves.period - sim_now() % moves.period);
    }
    return moves.changes_left-- > 0;
}

bool are_changes_wanted(void)
{
    return moves.is_open;
}

static void await_writer(struct cluster *c, struct background *call)
{
    (void)c;
    (void)call;
    while (moves.is_writing) {
        sleep_ms(BURST_MS);
    }
}

/* The put may be on the thread of a controller that remains cut off. */
static void end_changes(struct cluster *c, bool is_last)
{
    struct background writer = {"a put", .call = await_writer};
    moves.is_open = false;
    moves.changes_left = 0;
    moves.mover->settle(c, is_last);

    if (moves.is_writing) {
        background_start(c, &writer);
        finish(c, &writer);
    }
}

/* ---- A move without the minorities ---------------------------------------*/

/* As many as a group can spare, and its leader among them. */
static unsigned draw_minority(struct cluster *c, int group)
{
    unsigned members = group_members(c, group), away = 0;
    for (int left = (group_size(c, group) - 1) / 2; left > 0; left--) {
        int leader = away == 0 ? find_leader_of(c, group) : -1;
        away |=
            SERVER(leader >= 0 ? leader : chance_member(c, members & ~away));
    }
    return away;
}

/* Other groups and controllers still reach such a server, and learn only what
 * is outdated from it. It restarts first, because a leader may keep a call
 * waiting for as long as it believes that it leads (M2). */
static void estrange(struct cluster *c, int group, unsigned away)
{
    unsigned others = group_members(c, group) & ~away;
    for (; away != 0; away &= away - 1) {
        int server = __builtin_ctz(away);
        cluster_restart(c, server);
        for (unsigned left = others; left != 0; left &= left - 1) {
            cluster_cut_calls(c, server, __builtin_ctz(left));
            cluster_cut_calls(c, __builtin_ctz(left), server);
        }
    }
}

/* A clerk may wait at a server without a majority (S6), so none must reach one.
 * The servers of group 0 are called only by clerks, and therefore crash. */
static void move_without_minorities(struct cluster *c)
{
    bool stay_up = chance_one_in(c, 2);
    unsigned away = 0, everyone = SERVER(server_count(c)) - 1;
    for (int group = 0; group < group_count(c); group++) {
        away |= draw_minority(c, group);
    }
    if (away == 0) {
        return;
    }

    for (int group = 1; stay_up && group < group_count(c); group++) {
        estrange(c, group, away & group_members(c, group));
    }
    unsigned down = away & (stay_up ? group_members(c, 0) : everyone);
    for (unsigned left = down; left != 0; left &= left - 1) {
        crash(c, __builtin_ctz(left));
    }
    client_connect(c, load_reader(), SIDE_OF(everyone & ~away));

    moves.mover->change(c);
    load_read(c);

    for (unsigned left = down; left != 0; left &= left - 1) {
        restart(c, __builtin_ctz(left));
    }
    connect_all(c);
    client_connect(c, load_reader(), NULL);
}

/* ---- Old copies ----------------------------------------------------------*/

static struct mark {
    int shard;
    char key[KEY_BYTES];
    char *value;
} marks[MARKS];

static int keys_tried;

static int shard_after(const struct cluster *c, int shard, int distance)
{
    return (shard + distance) % role_info(c->lab->test->service)->shards;
}

static void write_marks(struct cluster *c)
{
    enum { DISTANCE = 3 };
    for (int i = 0; i < MARKS; i++) {
        struct mark *mark = &marks[i];
        mark->shard = shard_after(c, busiest_shard(c), i * DISTANCE);
        mark->value = random_text(c, MARK_BYTES);
        find_key(c, mark->shard, &keys_tried, mark->key);
        client_put(c, load_reader(), mark->key, mark->value);
        stock_add(c, load_reader(), mark->shard);
    }
}

static bool has_old_copy(struct cluster *c, const struct mark *mark, int group)
{
    return snapshot_with(c, group, bytes_of_text(mark->value)) >= 0 &&
           moves.mover->owner_of(c, mark->shard) != group;
}

/* A group need not make a snapshot until its log grows, so it gets another
 * shard to serve. The time allows for a backlog of changes before the 10 s. */
static void demand_deletion(struct cluster *c, const struct mark *mark,
                            int group)
{
    char filler_key[KEY_BYTES];
    int other = shard_after(c, mark->shard, 1);
    find_key(c, other, &keys_tried, filler_key);
    moves.mover->give(c, other, group);

    int owner = moves.mover->owner_of(c, mark->shard);
    if (owner != group) {
        await_deletion(c, load_reader(),
                       (struct old_copy){mark->key, mark->value, group, owner,
                                         filler_key, .seconds = 60});
    }
}

static void check_marks(struct cluster *c)
{
    for (int i = 0; i < MARKS; i++) {
        for (int group = 1; group < group_count(c); group++) {
            if (has_old_copy(c, &marks[i], group)) {
                demand_deletion(c, &marks[i], group);
            }
        }
        free(marks[i].value);
    }
}

/* ---- The rounds ----------------------------------------------------------*/

static void work_briefly(struct cluster *c)
{
    workload_start(c, moves.load, BURST_MS / 2);
    sleep_ms(BURST_MS);
    load_settle(c);
}

static void read_keys(struct cluster *c, struct background *call)
{
    workload_read_all(c, moves.load, call->client);
}

/* Its configuration is a whole round old, so it asks the former owners. */
static void wake_sleeper(struct cluster *c)
{
    struct background get = {"a get of each key", read_keys,
                             .client = moves.sleeper};
    background_start(c, &get);
    finish(c, &get);
}

static void settle(struct cluster *c)
{
    end_changes(c, false);
    wake_sleeper(c);
    if (moves.is_quiet) {
        work_briefly(c);
    } else {
        load_settle(c);
    }

    if (chance_one_in(c, 3)) {
        move_without_minorities(c);
    }
    draw_pace(c);
}

void play_moves(struct cluster *c, const struct mover *mover)
{
    int clients = chance_log(c, CLIENTS_MOST);
    moves.mover = mover;
    moves.load = load_begin(c, clients, chance_log(c, WORKLOAD_KEYS_MAX));
    moves.is_quiet = chance_one_in(c, 6);

    load_read(c);
    if (mover->give) {
        write_marks(HERE(c));
    }
    moves.stock_bytes = stock_write(
        c, STOCK_KEYS_TIMES_SERVERS / group_size(c, group_count(c) - 1),
        busiest_shard(c));
    moves.sleeper = client_new(c, NULL);
    wake_sleeper(c);
    work_briefly(c);

    draw_pace(c);
    play_rounds(
        c, ALL_ROUNDS,
        (struct episode_plan){settle, .act = mover->act,
                              .load = moves.is_quiet ? NULL : moves.load,
                              .rounds = ROUNDS});

    end_changes(c, true);
    stock_read(c, load_reader());
    load_read(c);
    check_linearizable(c);
    if (mover->give) {
        check_marks(HERE(c));
    }
    client_free(c, moves.sleeper);
    load_end(c);
}

/* In shardkv1, a single server keeps the configurations, and no other can take
 * its place. */
void play_absences(struct cluster *c)
{
    bool has_single = c->lab->test->service == ROLE_SHARDKV1;
    struct kv_workload *load = load_begin(c, CLIENTS_MOST, 3);
    load_read(c);

    play_rounds(
        c, LONG_ROUNDS,
        (struct episode_plan){load_settle, .load = load, .rounds = ROUNDS,
                              .spared = has_single ? group_members(c, 0) : 0});
    load_end(c);
}
