/* like_shards.c - the clerks of a scenario in which shards move, and its
 * demands. Layer: tester/cluster/scenario/like. See like_shards.h. */
#include "tester/cluster/scenario/like/like_shards.h"

#include <stdio.h>
#include <string.h>

#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/clients/controllers.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/cluster/harness/faults.h"
#include "tester/cluster/harness/groups.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/partition.h"
#include "tester/cluster/harness/servers.h"
#include "tester/cluster/scenario/like/like.h"
#include "tester/cluster/scenario/like/like_outage.h"
#include "tester/cluster/scenario/steered/premise.h"
#include "tester/util/append.h"

enum {
    RETURN_S = 60, /* docs/raft-contract.md, D11 */
    POLL_MS = 50,
};

struct made_key {
    char text[KEY_BYTES];
};

/* One run per process. */
static struct {
    const struct scenario *scenario;
    struct call_state *made;
    struct made_key *keys; /* that steps have made up, and written */
    size_t key_count;
    int key_names, values; /* made so far */
    int working;           /* load steps and change steps that have not ended */
    bool has_rivals, is_halted;
    sim_ns calm_since; /* of the demand */
    bool is_met;
} play;

/* ---- Keys ----------------------------------------------------------------*/

/* The next key of the shard, from name number *name on. */
static struct made_key find_key(const struct cluster *c, int shard, char first,
                                int *name)
{
    int (*shard_of)(struct bytes) = role_info(c->lab->test->service)->shard_of;
    struct made_key key;
    do {
        snprintf(key.text, sizeof(key.text), "%c%d", first + *name % 26,
                 *name / 26);
        ++*name;
    } while (shard_of(bytes_of_text(key.text)) != shard);
    return key;
}

/* The one that all clerks of a shard keep writing and reading. */
static struct made_key busy_key(const struct cluster *c, int shard)
{
    return find_key(c, shard, 'a', &(int){0});
}

/* Its value begins like the key, so that none is mistaken for another. */
static void put_new_key(struct cluster *c, struct client *clerk, int shard,
                        size_t size)
{
    struct made_key key = find_key(c, shard, 'A', &play.key_names);
    *APPEND_TO(play.keys, play.key_count) = key;

    size_t length = strlen(key.text);
    size = size > length ? size : length;
    struct bytes value = {lab_xcalloc(1, size + 1), size};
    for (size_t i = 0; i < size; i++) {
        value.data[i] =
            (uint8_t)(i < length ? key.text[i] : 'a' + (int)(i % 23));
    }

    if (clerk->impl->versioned_put) {
        client_put_bytes(c, clerk, bytes_of_text(key.text), value, 0);
    } else {
        kv_put(c, clerk, key.text, (const char *)value.data);
    }
    bytes_free(&value);
}

/* ---- Calls ---------------------------------------------------------------*/

static void fill(struct cluster *c, struct client *clerk,
                 const struct scenario_step *step)
{
    for (int i = 0; i < step->fill.keys && !play.is_halted; i++) {
        bool is_helper = i > 0 && i <= step->count;
        struct client *writer = is_helper ? client_new(c, NULL) : clerk;
        put_new_key(c, writer, step->shard, (size_t)step->fill.bytes);
        if (is_helper) {
            client_free(c, writer);
        }
    }
}

static void write_and_read(struct cluster *c, struct client *clerk,
                           const char *key)
{
    char value[KEY_BYTES];
    snprintf(value, sizeof(value), "%d;", ++play.values);

    if (clerk->impl->versioned_put) {
        client_put_versioned(c, clerk, key, value,
                             client_get_version(c, clerk, key));
    } else {
        client_append(c, clerk, key, value);
        client_read(c, clerk, key);
    }
}

static void keep_calling(struct cluster *c, struct client *clerk,
                         const struct scenario_step *step)
{
    struct made_key key = busy_key(c, step->shard);
    while (!play.is_halted) {
        (step->kind == LIKE_KEEP_WRITING ? write_and_read
                                         : client_read)(c, clerk, key.text);
        play.working--; /* no demand need wait for a pause */
        sleep_ms((uint64_t)step->ms);
        play.working++;
    }
}

/* Changes begin at multiples of their period, so that rivals begin together. */
static void keep_changing(struct cluster *c, struct client *controller,
                          const struct scenario_step *step)
{
    struct client *writer = step->and_put ? client_new(c, NULL) : NULL;
    int times = step->reshard.times > 0 ? step->reshard.times : 1;
    uint32_t groups = step->reshard.groups;
    sim_ns period = (sim_ns)step->ms * SIM_MS;

    for (int i = 0; i < times && !play.is_halted; i++) {
        groups = like_change(c, controller, step, groups, play.has_rivals);
        play.made->configurations++;
        if (step->and_recover) {
            controller_recover(c, controller);
        }
        if (writer) {
            put_new_key(c, writer, step->shard, 0);
        }

        if (period > 0 && i + 1 < times) {
            play.working--;
            sleep_ns(period - sim_now() % period);
            play.working++;
        }
    }
}

void like_shards_call(struct cluster *c, const struct scenario_step *step)
{
    struct client *client = play.made->clients[step->clerk];
    play.working++;
    if (kind_is(step->kind, RESHARDS)) {
        keep_changing(c, client, step);
    } else {
        (step->kind == LIKE_FILL ? fill : keep_calling)(c, client, step);
    }
    play.working--;
}

void like_shards_halt(void)
{
    play.is_halted = true;
}

/* ---- The beginning -------------------------------------------------------*/

void like_shards_begin(struct cluster *c, const struct scenario *scenario,
                       struct call_state *made)
{
    const struct lab_test *test = c->lab->test;
    enum role roles[LIKE_CLERKS_MAX] = {like_controller_role(test)};
    int last = 0;
    play.scenario = scenario;
    play.made = made;

    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        int clerk = step->caller < 0 ? HOST_CLERK(step->caller)
                    : kind_is(step->kind, BY_CLERK) ||
                            step->kind == LIKE_REACH || step->kind == LIKE_WAIT
                        ? step->clerk
                        : 0;
        enum role role = like_role(test, step->kind);
        roles[clerk] = role ? role : roles[clerk];
        last = clerk > last ? clerk : last;
        play.has_rivals |= clerk > 0 && role == roles[0];
    }

    for (int i = 0; i < c->lab->count; i++) {
        if (!is_running(c, i)) {
            cluster_restart(c, i);
        }
    }

    made->clients[0] = client_new_as(c, roles[0], NULL);
    like_first_config(c, made->clients[0], scenario->first_groups);
    made->is_served = true;
    made->configurations = 1;

    for (int i = 1; i <= last; i++) {
        made->clients[i] =
            client_new_as(c, roles[i] ? roles[i] : test->service, NULL);
    }
}

/* ---- Demands -------------------------------------------------------------*/

/* The client with the oldest open call; NULL: none has one. */
static const struct client *find_waiting(const struct cluster *c)
{
    const struct client *found = NULL;
    for (struct client *at = c->lab->clients->youngest; at; at = at->older) {
        if (at->calls && (!found || at->called_at <= found->called_at)) {
            found = at;
        }
    }
    return found;
}

static void read_every_key(struct cluster *c, struct client *reader)
{
    const struct scenario *scenario = play.scenario;
    for (int i = 0; i < role_info(c->lab->test->service)->shards; i++) {
        client_read(c, reader, busy_key(c, i).text);
    }
    for (size_t i = 0; i < play.key_count; i++) {
        client_read(c, reader, play.keys[i].text);
    }

    for (size_t i = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        if (kind_is(step->kind, ON_KEY)) {
            client_read(c, reader, (const char *)step->key_bytes.data);
        }
    }
    cluster_check_linearizable(c);
}

/* A clerk may wait at a server without a majority (S6), so it reaches none. */
static void move_without_minorities(struct cluster *c, struct client *reader,
                                    const struct scenario_step *step)
{
    struct scenario_step move = {LIKE_MOVE_SHARD, .shard = step->shard};
    unsigned away = like_lose_minorities(c, step->demand.minority);
    client_connect(c, reader, SIDE_OF(~away));

    like_change(c, play.made->clients[0], &move, 0, play.has_rivals);
    read_every_key(c, reader);
}

/* Any of these calls may hang, so they have a thread of their own. */
static void meet_demand(struct cluster *c, void *argument)
{
    const struct scenario_step *step = argument;
    while (play.working > 0 || find_waiting(c)) {
        sleep_ms(POLL_MS);
    }

    struct client *reader = client_new(c, NULL);
    read_every_key(c, reader);
    if (step->kind == LIKE_DEMAND_MOVE) {
        move_without_minorities(c, reader, step);
    }
    play.is_met = true;
}

static void end_faults(struct cluster *c)
{
    /* Held messages get time to arrive, before premise_calm() drops them. */
    faults_end(
        c, (struct kept_faults){.classes = FAULTS_OTHER_THAN(FAULTS_MESSAGES)});
    sleep_ms(POLL_MS);
    premise_calm(c);
    faults_end(c, (struct kept_faults){0});

    /* This demand also waits for the calls of controllers that were replaced.
     */
    for (size_t i = 0; i < play.made->client_count; i++) {
        if (play.made->clients[i] && play.made->clients[i]->is_replaced) {
            client_connect(c, play.made->clients[i], NULL);
        }
    }
    faults_drain(c);
}

void like_shards_demand(struct cluster *c, const struct scenario_step *step)
{
    int patience_s = play.scenario->patience_s;
    int limit_s = patience_s > 0 ? patience_s : RETURN_S;
    end_faults(c);
    play.calm_since = sim_now();
    detach(spawn(c, meet_demand, (void *)step));

    for (int polls = 0; !play.is_met; polls++) {
        if (polls % (1000 / POLL_MS) == 0) {
            renew_time_limit(DEMAND_S);
        }
        sleep_ms(POLL_MS);

        const struct client *oldest = find_waiting(c);
        sim_ns since = oldest && oldest->called_at > play.calm_since
                           ? oldest->called_at
                           : play.calm_since;
        if (oldest && sim_now() - since >= (sim_ns)limit_s * SIM_SECOND) {
            c->lab->clients->named.client = oldest->number;
            cluster_fail(c, "a call returns",
                         "%s of clerk %d has not returned, although no fault "
                         "has blocked it for %d s",
                         oldest->calls, oldest->number, limit_s);
        }
    }
}
