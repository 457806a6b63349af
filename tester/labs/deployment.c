/* deployment.c - a running shardkv1 service: what parts 5A to 5C share.
 * Layer: tester/labs. See deployment.h. */
#include "tester/labs/deployment.h"

#include <stdio.h>
#include <stdlib.h>

#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/labs/kv_memory.h"

/* ---- Keys -----------------------------------------------------------------*/

struct deployment *deploy(struct cluster *c, size_t value_bytes)
{
    struct deployment *d = lab_xcalloc(1, sizeof(*d));
    struct layout first = layout_toggle((struct layout){0}, SHARDKV1_FIRST_GID);
    start_group(c, SHARDKV1_FIRST_GID);
    d->controller = client_new_as(c, ROLE_CONTROLLER, NULL);
    propose(c, d->controller, first);
    expect_layout(c, d->controller, first, "shardkv1_init");
    d->clerk = client_new(c, NULL);
    for (int i = 0; i < KEYS; i++) {
        snprintf(d->keys[i], KEY_BYTES, "k%d", i);
        d->values[i] = random_text(c, value_bytes);
        put_versioned(c, d->clerk, d->keys[i], d->values[i], 0);
    }
    return d;
}

void deployment_check(struct cluster *c, struct deployment *d)
{
    for (int i = 0; i < KEYS; i++) {
        client_expect_get(c, d->clerk, d->keys[i], d->values[i], 1);
    }
}

void check_served(struct cluster *c, struct deployment *d, char *key)
{
    struct background get = {"a get after a change", get_key_version, d->clerk,
                             .argument = key};
    background_start(c, &get);
    finish(c, &get);
}

void check_answers(struct cluster *c, struct deployment *d)
{
    const char *keys[SHARDKV1_SHARDS];
    for (int i = 0; i < KEYS; i++) {
        keys[shardkv1_shard_of(bytes_of_text(d->keys[i]))] = d->keys[i];
    }
    check_shards_answer(c, keys, SHARDKV1_SHARDS);
}

void heal_groups(struct cluster *c, struct deployment *d, int first, int last)
{
    for (int gid = first; gid <= last; gid++) {
        start_group(c, gid);
    }
    check_answers(c, d);
}

static void update_number(struct cluster *c, struct client *client, int number)
{
    char key[KEY_BYTES];
    snprintf(key, sizeof(key), "w%d", number);
    update(c, client, key);
}

static void keep_writing(struct cluster *c, struct background *writer)
{
    const struct deployment *d = writer->argument;
    while (!d->ending) {
        update_number(c, writer->client, (int)lab_random(c, KEYS));
    }
}

void start_writers(struct cluster *c, struct deployment *d, int count)
{
    LAB_ASSERT(count <= WRITERS_MAX);
    d->writer_count = count;
    for (int i = 0; i < count; i++) {
        d->writers[i] = (struct background){"a get or put", keep_writing,
                                            client_new(c, NULL), .argument = d};
        background_start(c, &d->writers[i]);
    }
}

void deployment_end(struct cluster *c, struct deployment *d)
{
    d->ending = true;
    for (int i = 0; i < d->writer_count; i++) {
        finish(c, &d->writers[i]);
        client_free(c, d->writers[i].client);
    }
    for (int i = 0; d->writer_count > 0 && i < KEYS; i++) {
        update_number(c, d->clerk, i); /* else a lost put may go unseen */
    }
    check_keys(c, d);
    check_linearizable(c);
    client_free(c, d->clerk);
    client_free(c, d->controller);
    for (int i = 0; i < KEYS; i++) {
        free(d->values[i]);
    }
    free(d);
}

/* ---- Changes --------------------------------------------------------------*/

struct client *take_over(struct cluster *c)
{
    struct client *controller = client_new_as(c, ROLE_CONTROLLER, NULL);
    controller_recover(HERE(c), controller);
    return controller;
}

void change_to(struct cluster *c, struct client *controller, struct layout next)
{
    propose(c, controller, next);
    expect_layout(c, controller, next, "shardkv1_change");
}

void join_groups(struct cluster *c, struct deployment *d, int first, int last)
{
    for (int gid = first; gid <= last; gid++) {
        start_group(c, gid);
        change_to(c, d->controller,
                  layout_toggle(query(c, d->controller), gid));
        sleep_ms(SETTLE_MS);
    }
}

void leave_groups(struct cluster *c, struct deployment *d, int first, int last)
{
    for (int gid = first; gid <= last; gid++) {
        change_to(c, d->controller,
                  layout_toggle(query(c, d->controller), gid));
        crash_group(c, gid);
        sleep_ms(SETTLE_MS);
    }
}

static void run_change(struct cluster *c, struct background *change)
{
    propose(c, change->client, *(struct layout *)change->argument);
}

struct background change_call(struct cluster *c, struct layout *next)
{
    return (struct background){"shardkv1_change", run_change, take_over(c),
                               .argument = next};
}

void start_stuck(struct cluster *c, struct background *change, uint64_t ms)
{
    background_start(c, change);
    sleep_ms(ms);
    REQUIRE(c, !change->returned, "a change is carried out",
            "shardkv1_change has returned, but a group that gives or takes "
            "shards has been down since before its call");
}
