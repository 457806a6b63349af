/* clients.h - the clients of both services, and what holds for each of their
 * calls in every test. It is a part of replicas.c. */
#ifndef LABS_GOSSIP_CLIENTS_H
#define LABS_GOSSIP_CLIENTS_H

#include <stdio.h>
#include <stdlib.h>

#include "labapi/test_convergence.h"
#include "labs/gossip/gossip.h"

SAFETY_RULE(nothing_invented, "GO1",
            "a read has only the clients' updates, and each at most once",
            "a rumour that arrives again is stored again\n"
            "a text is copied with strdup(), which stops at a zero byte\n"
            "a text is assigned instead of copied, and freed with its message\n"
            "a counter adds what a message says, and the message comes twice\n"
            "an id or an amount is kept in an int");
SAFETY_RULE(nothing_forgotten, "GO2",
            "a server keeps each update that it has acknowledged or shown",
            "the update is not stored, or not saved before the reply\n"
            "the saved state is not loaded after a restart\n"
            "a late message overwrites a newer number\n"
            "a counter takes the maximum of a number that can fall");
LAB_RULE(servers_converge, "GO3",
         "within 30 s after the faults, every server has every update",
         "a failed call is not repeated\n"
         "an update that arrived during a call counts as sent\n"
         "a server replies to a peer before it has saved\n"
         "a server does not resume sending after a restart\n"
         "the pause between retries grows without a limit");
LAB_RULE(answers_at_once, "GO4",
         "a server answers a client within 50 ms, whatever its peers do",
         "the handler calls a peer, or waits for one\n"
         "another thread holds the mutex during a call or a sleep");

enum { ANSWER_MS = 50, CONVERGE_MS = 30000 };
enum { UPDATES_MOST = 1200, TEXT_BYTES_MOST = 10000 };

/* The service of this run. */
static struct {
    void (*update)(struct cluster *c, int server);
    void (*read)(struct cluster *c, int server);
} service;

static bool one_in(struct cluster *c, uint64_t odds)
{
    return lab_random(c, odds) == 0;
}

static int any_server(struct cluster *c)
{
    return (int)lab_random(c, (uint64_t)cluster_size(c));
}

static void converge(struct cluster *c)
{
    await_convergence(c);
}

/* ---- Rumours -------------------------------------------------------------*/

TEST_WATCH(Broadcast)
{
    record_element(c, args->id, args->text);
}

TEST_WATCH(Read)
{
    if (reply) {
        size_t count = reply->all_count;
        struct set_element *list = lab_xcalloc(count + 1, sizeof(*list));
        for (size_t i = 0; i < count; i++) {
            list[i].id = reply->all[i].id;
            list[i].content = reply->all[i].text;
        }
        record_elements(c, list, count);
        free(list);
    }
}

/* Rumour n of a run has the id first + n * step. */
static struct {
    uint64_t first, step;
    size_t count;
    struct bytes texts[UPDATES_MOST];
} told;

static void broadcast(struct cluster *c, int server, size_t number)
{
    struct rumour rumour = {told.first + number * told.step,
                            told.texts[number]};
    call_server(c, server, Broadcast, &rumour, &(struct nothing){0});
}

/* Return the number of a new rumour. Its text cannot be compressed. */
static size_t draw_rumour(struct cluster *c, size_t size)
{
    LAB_ASSERT(told.count < UPDATES_MOST && size <= TEXT_BYTES_MOST);
    uint8_t *text = lab_xmalloc(size + 1);
    for (size_t i = 0; i < size; i++) {
        text[i] = (uint8_t)lab_random(c, 256);
    }
    told.texts[told.count] = bytes_of(text, size);
    return told.count++;
}

/* Different rumours often have the same text, and some are told again. */
static void tell_any(struct cluster *c, int server)
{
    static const char *const words[] = {"", "rain", "snow", "sunshine"};
    if (told.count == UPDATES_MOST || (told.count > 0 && one_in(c, 8))) {
        broadcast(c, server, lab_random(c, told.count));
    } else if (one_in(c, 8)) {
        size_t most = one_in(c, 16) ? TEXT_BYTES_MOST : 300;
        broadcast(c, server, draw_rumour(c, lab_random(c, most + 1)));
    } else {
        told.texts[told.count] = bytes_of_text(words[lab_random(c, 4)]);
        broadcast(c, server, told.count++);
    }
}

static void read_rumours(struct cluster *c, int server)
{
    struct rumours reply = {0};
    call_server(c, server, Read, &(struct nothing){0}, &reply);
    FREE(rumours, &reply);
}

/* Ids rise from 0 or 1, fall, differ only in their high bits, or are spread
 * over the whole range. */
enum { SHORT_ID_FORMS = 3, ID_FORMS = 6 };
static void use_ids(uint64_t form)
{
    static const uint64_t forms[ID_FORMS][2] = {
        {1, 1},
        {0, 1},
        {2000, UINT64_MAX},
        {7, UINT64_C(1) << 32},
        {UINT64_MAX, UINT64_MAX},
        {UINT64_C(1) << 63, UINT64_C(0x9e3779b97f4a7c15)}};
    told.first = forms[form][0];
    told.step = forms[form][1];
}

static void begin_gossip(struct cluster *c)
{
    service.update = tell_any;
    service.read = read_rumours;
    use_ids(lab_random(c, SHORT_ID_FORMS));
    converging_set(c, "rumour", "id", nothing_invented, nothing_forgotten);
    converges_within(c, CONVERGE_MS, service.read, servers_converge);
    demand_answers(c, ANSWER_MS, answers_at_once);
}

/* ---- Amounts -------------------------------------------------------------*/

TEST_WATCH(Add)
{
    record_amount(c, args->value);
}

TEST_WATCH(Value)
{
    if (reply) {
        record_sum(c, reply->value);
    }
}

static void add(struct cluster *c, int server, int64_t amount)
{
    static int count;
    if (count++ < UPDATES_MOST) {
        call_server(c, server, Add, &(struct amount){amount},
                    &(struct nothing){0});
    }
}

/* These amounts repeat, and cancel each other. */
static void add_small(struct cluster *c, int server)
{
    add(c, server, (int64_t)lab_random(c, 5) - 2);
}

/* A sum of different powers of 3 tells which of them it has. The first 39 add
 * up to less than 2^61. */
enum { POWERS = 39 };
static void add_power(struct cluster *c, int server)
{
    static int64_t power = 1;
    static int count;
    if (count++ >= POWERS) {
        add_small(c, server);
        return;
    }
    int64_t amount = one_in(c, 2) ? power : -power;
    power *= 3;
    add(c, server, amount);
}

static void read_value(struct cluster *c, int server)
{
    call_server(c, server, Value, &(struct nothing){0}, &(struct amount){0});
}

static void begin_counter(struct cluster *c)
{
    service.update = add_power;
    service.read = read_value;
    converging_counter(c, nothing_invented, nothing_forgotten);
    converges_within(c, CONVERGE_MS, service.read, servers_converge);
    demand_answers(c, ANSWER_MS, answers_at_once);
}

#endif
