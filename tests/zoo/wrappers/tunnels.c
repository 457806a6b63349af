/* tunnels.c - a wrapper (../plant.py): all of a Raft's requests and replies
 * travel as opaque bytes, in one-way calls of a single method. */
#include "raftapi/lab_helpers.h"
#include "raftapi/raftapi.h"

enum { PATIENCE_MS = 7000 };

/* An answer has no method. */
RECORD(letter, INT(from) U64(ticket) TEXT(method) BYTES(content));
RECORD(nothing, BOOL(unused));
RPC(Post, letter, nothing);
RPCS(&rpc_Post);

extern const struct labrpc_method *const inner_raft_rpcs[];
__typeof__(raft_make) inner_raft_make;
__typeof__(raft_kill) inner_raft_kill;
__typeof__(labrpc_call) outer_labrpc_call;

struct waiter {
    struct waiter *next;
    uint64_t ticket;
    struct record_type *type;
    void *reply;
    bool answered;
};

static struct raft_config config;
static struct thread_group threads;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct waiter *waiters;

struct raft *raft_make(const struct raft_config *given)
{
    config = *given;
    group_init(&threads, NULL, &mutex);
    return inner_raft_make(given);
}

void raft_kill(struct raft *rf)
{
    inner_raft_kill(rf);
    group_stop(&threads);
}

bool outer_labrpc_call(struct labrpc_end *end, const char *method,
                       struct record_type *args_type, const void *args,
                       struct record_type *reply_type, void *reply)
{
    /* A counter would take an answer from before a restart for a new one. */
    uint64_t ticket = (uint64_t)rand() << 31;
    ticket |= (uint64_t)rand();
    struct letter letter = {config.me, ticket,
                            lab_xstrdup(strchr(method, '.') + 1),
                            record_pack(args_type, args)};
    pthread_mutex_lock(&mutex);
    struct waiter waiter = {waiters, ticket, reply_type, reply, false};
    waiters = &waiter;
    pthread_mutex_unlock(&mutex);

    uint64_t deadline = clock_ms() + PATIENCE_MS;
    bool arrived = call_Post(end, &letter, &(struct nothing){0});
    FREE(letter, &letter);

    pthread_mutex_lock(&mutex);
    while (arrived && !waiter.answered && clock_ms() < deadline) {
        group_wait_until(&threads, deadline);
    }
    struct waiter **link = &waiters;
    while (*link != &waiter) {
        link = &(*link)->next;
    }
    *link = waiter.next;
    pthread_mutex_unlock(&mutex);
    return waiter.answered;
}

static void take_answer(const struct letter *answer)
{
    pthread_mutex_lock(&mutex);
    for (struct waiter *each = waiters; each != NULL; each = each->next) {
        if (each->ticket == answer->ticket && !each->answered) {
            each->answered = record_unpack(each->type, answer->content,
                                           each->reply) == LAB_OK;
            group_wake(&threads);
        }
    }
    pthread_mutex_unlock(&mutex);
}

struct parcel {
    int to;
    struct letter letter;
};

static void send_answer(void *unused, void *argument)
{
    struct parcel *parcel = argument;
    (void)unused;
    (void)call_Post(config.peers[parcel->to], &parcel->letter,
                    &(struct nothing){0});
    FREE(letter, &parcel->letter);
}

static void serve(struct raft *rf, const struct labrpc_method *method,
                  const struct letter *request)
{
    void *args = lab_xcalloc(1, method->args->size);
    void *reply = lab_xcalloc(1, method->reply->size);
    LAB_ASSERT(record_unpack(method->args, request->content, args) == LAB_OK);
    method->handle(rf, args, reply);
    struct parcel parcel = {
        request->from,
        {config.me, request->ticket, NULL, record_pack(method->reply, reply)}};
    GROUP_START(&threads, send_answer, parcel);
    record_free(method->args, args);
    record_free(method->reply, reply);
    free(args);
    free(reply);
}

void on_Post(struct raft *rf, const struct letter *letter, struct nothing *out)
{
    (void)out;
    for (size_t i = 0; letter->method && inner_raft_rpcs[i] != NULL; i++) {
        if (strcmp(inner_raft_rpcs[i]->name, letter->method) == 0) {
            serve(rf, inner_raft_rpcs[i], letter);
            return;
        }
    }
    take_answer(letter);
}
