/* txn_history.c - histories of transactions, as Elle's workloads produce them.
 * Layer: tests. */
#include "tests/support/txn_history.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/random.h"

enum { STEPS = 4, KEYS = 10, WRITES = 32 };

struct key {
    int issued, length, list[WRITES];
    bool is_acknowledged; /* a write to it has returned */
};

struct client {
    enum { IDLE, CALLED, EXECUTED } phase;
    enum { COMMITS, FAILS, LOSES_REQUEST, LOSES_REPLY } fate;
    int count;
    struct step {
        int key, written; /* 0: it reads */
        int length;       /* of the list that it has read */
    } steps[STEPS];
};

struct store {
    const struct txn_history *shape;
    uint64_t seed, draws;
    struct key *keys;
    int active[KEYS], key_count, called;
    bool has_erred;
};

static int draw(struct store *store, int bound)
{
    return (int)random_below(random_at(store->seed, store->draws++),
                             (uint64_t)bound);
}

static void print_event(const struct store *store, const struct client *client,
                        int process, const char *type, FILE *to)
{
    bool overwrites = store->shape->overwrites;
    fprintf(to, "{:process %d, :type :%s, :f :txn, :value [", process, type);
    for (int i = 0; i < client->count; i++) {
        struct step step = client->steps[i];
        const int *list = store->keys[step.key].list;
        if (step.written) {
            fprintf(to, "[:%s %d %d]", overwrites ? "w" : "append", step.key,
                    step.written);
        } else if (step.length == 0) {
            fprintf(to, "[:r %d nil]", step.key);
        } else if (overwrites) {
            fprintf(to, "[:r %d %d]", step.key, list[step.length - 1]);
        } else {
            fprintf(to, "[:r %d [", step.key);
            for (int k = 0; k < step.length; k++) {
                fprintf(to, "%d%s", list[k], k + 1 < step.length ? " " : "]]");
            }
        }
    }
    fputs("]}\n", to);
}

static void call(struct store *store, struct client *client)
{
    static const int rare[] = {FAILS, FAILS, LOSES_REQUEST, LOSES_REPLY};
    const struct txn_history *shape = store->shape;
    if (++store->called > shape->transactions / 10 * 9 && shape->is_wrong &&
        !store->has_erred && store->keys[store->active[0]].is_acknowledged) {
        *client =
            (struct client){EXECUTED, COMMITS, 1, {{.key = store->active[0]}}};
        store->has_erred = true;
        return;
    }
    int chance = draw(store, 100);
    *client = (struct client){.phase = CALLED,
                              .fate = chance < 4 ? rare[chance] : COMMITS,
                              .count = 1 + draw(store, STEPS)};
    for (int i = 0; i < client->count; i++) {
        int *key = &store->active[draw(store, KEYS)];
        if (store->keys[*key].issued == WRITES) {
            *key = store->key_count++;
        }
        client->steps[i].key = *key;
        client->steps[i].written =
            draw(store, 2) ? ++store->keys[*key].issued : 0;
    }
}

static void execute(struct store *store, struct client *client)
{
    bool has_effect = client->fate == COMMITS || client->fate == LOSES_REPLY;
    for (int i = 0; i < client->count && has_effect; i++) {
        struct step *step = &client->steps[i];
        struct key *key = &store->keys[step->key];
        if (step->written) {
            key->list[key->length++] = step->written;
        } else if (client->fate == COMMITS) {
            step->length = key->length;
        }
    }
    client->phase = EXECUTED;
}

static void finish(struct store *store, struct client *client)
{
    for (int i = 0; i < client->count && client->fate == COMMITS; i++) {
        struct step step = client->steps[i];
        store->keys[step.key].is_acknowledged |= step.written != 0;
    }
    client->phase = IDLE;
}

void txn_history_write(const struct txn_history *shape, uint64_t seed, FILE *to)
{
    static const char *const types[] = {"ok", "fail", "info", "info"};
    size_t keys = KEYS + (size_t)shape->transactions * STEPS / WRITES;
    struct store store = {.shape = shape,
                          .seed = seed,
                          .keys = lab_xcalloc(keys, sizeof(struct key))};
    struct client *clients =
        lab_xcalloc((size_t)shape->clients, sizeof(*clients));
    for (; store.key_count < KEYS; store.key_count++) {
        store.active[store.key_count] = store.key_count;
    }
    for (int finished = 0; finished < shape->transactions;) {
        int process = draw(&store, shape->clients);
        struct client *client = &clients[process];
        if (client->phase == CALLED) {
            execute(&store, client);
        } else if (client->phase == EXECUTED) {
            print_event(&store, client, process, types[client->fate], to);
            finish(&store, client);
            finished++;
        }
        if (client->phase == IDLE && store.called < shape->transactions) {
            call(&store, client);
            print_event(&store, client, process, "invoke", to);
        }
    }
    free(clients);
    free(store.keys);
}
