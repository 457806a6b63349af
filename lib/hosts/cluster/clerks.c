/* clerks.c - the solution's clerks, each with a thread of its own.
 * Layer: hosts/cluster. See clerks.h. */
#include "hosts/cluster/clerks.h"

#include <errno.h>
#include <string.h>
#include <sys/eventfd.h>
#include <utlist.h>

#include "hosts/cluster/sockets.h"

static struct {
    typeof(clerk_make) *make;
    typeof(clerk_get) *get;
    typeof(clerk_put) *put, *append;
    struct labrpc_end *ends[SERVERS_MAX];
} service;

struct worker {
    struct worker *next; /* among the idle or the finished */
    int number;
    sem_t begun;
    struct operation operation;
    void *client; /* only the main thread uses it */
};

/* Each clerk stays in the servers' duplicate table, so idle ones are reused. */
static struct worker *idle;
static struct worker *_Atomic finished;
static int finished_event;

static void perform(struct clerk *clerk, int number, struct operation *op)
{
    if (op->kind == OP_GET) {
        history_add(number, false, "get", op->key, NULL);
        bytes_free(&op->value);
        op->value = service.get(clerk, op->key);
        history_add(number, true, "get", op->key, &op->value);
    } else if (op->kind == OP_PUT || op->kind == OP_APPEND) {
        bool puts = op->kind == OP_PUT;
        const char *name = puts ? "put" : "append";
        history_add(number, false, name, op->key, &op->value);
        (puts ? service.put : service.append)(clerk, op->key, op->value);
        history_add(number, true, name, op->key, &op->value);
    } else {
        /* A get goes first, so that PONG says that the cluster works. */
        struct bytes value = service.get(clerk, bytes_of_text("PING"));
        bytes_free(&value);
    }
}

static void *work(void *argument)
{
    struct worker *worker = argument;
    /* A counted id would be in the duplicate table already after a restart. */
    struct clerk_config config = {
        .count = cluster.count, .servers = service.ends, .id = fresh_number()};
    struct clerk *clerk = service.make(&config);
    for (;;) {
        thread_await(&worker->begun);
        perform(clerk, worker->number, &worker->operation);
        struct worker *others = finished;
        do {
            worker->next = others;
        } while (!atomic_compare_exchange_weak(&finished, &others, worker));
        if (!others && eventfd_write(finished_event, 1) != 0) {
            give_up("cannot wake the front: %s", strerror(errno));
        }
    }
    return NULL;
}

int clerks_open(void)
{
    void *plugin = plugin_load(cluster.service_path);
    service.make = PLUGIN_FIND(plugin, clerk_make);
    service.get = PLUGIN_FIND(plugin, clerk_get);
    service.put = PLUGIN_FIND(plugin, clerk_put);
    service.append = PLUGIN_FIND(plugin, clerk_append);
    for (int i = 0; i < cluster.count; i++) {
        service.ends[i] = end_to(i);
    }
    finished_event = eventfd(0, EFD_NONBLOCK);
    if (finished_event < 0) {
        give_up("cannot start the front: %s", strerror(errno));
    }
    return finished_event;
}

struct worker *clerks_begin(const struct operation *operation, void *client)
{
    static int made;
    if (!idle && made < CLERKS_MAX) {
        idle = lab_xcalloc(1, sizeof(*idle));
        idle->number = made++;
        sem_init(&idle->begun, 0, 0);
        thread_start(work, idle);
    }
    struct worker *worker = idle;
    if (worker) {
        idle = worker->next;
        worker->client = client;
        worker->operation =
            (struct operation){operation->kind, bytes_copy(operation->key),
                               bytes_copy(operation->value)};
        sem_post(&worker->begun);
    }
    return worker;
}

void clerks_abandon(struct worker *worker)
{
    worker->client = NULL;
}

void clerks_collect(void (*finish)(void *client, const struct operation *done))
{
    if (eventfd_read(finished_event, &(eventfd_t){0}) != 0) {
        return;
    }
    struct worker *all = atomic_exchange(&finished, NULL), *worker, *next;
    LL_FOREACH_SAFE(all, worker, next)
    {
        if (worker->client) {
            finish(worker->client, &worker->operation);
        }
        bytes_free(&worker->operation.key);
        bytes_free(&worker->operation.value);
        LL_PREPEND(idle, worker);
    }
}
