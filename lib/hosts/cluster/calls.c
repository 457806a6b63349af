/* calls.c - labrpc over TCP.
 * Layer: hosts/cluster. Each open call has a connection to itself, and idle
 * connections are used again. Nothing is sent twice, because labrpc delivers a
 * request at most once. */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "hosts/cluster/frame.h"
#include "hosts/cluster/sockets.h"

enum {
    /* A paused server fails no call, so their number, size and time are
     * limited. */
    CALLS_MAX = 512,
    OPEN_BYTES_MAX = 4 << 20,
    SMALL_CALL_BYTES = 4096,
    CALL_LIMIT_S = 7,
    /* A dead one fails them at once, and a Raft may retry without a pause. */
    FAILURE_MS = 20,
    CONNECTIONS_MAX = 2048,
    /* Without a majority, the service's handlers pile up. They must leave room
     * for the calls of Raft, which alone can release them. */
    HANDLERS_MAX = CONNECTIONS_MAX / 2,
};

static size_t pull(void *fd, void *to, size_t most)
{
    return socket_receive(*(int *)fd, to, most);
}

static bool send_frame(int fd, const char *method, struct record_type *type,
                       const void *record)
{
    struct bytes wire = frame_pack(method, type, record);
    if (wire.size == 0) {
        fprintf(stderr, "a %s of more than %d MiB was not sent\n", type->name,
                FRAME_BYTES_MAX >> 20);
    }
    bool sent = wire.size > 0 && socket_send(fd, wire);
    bytes_free(&wire);
    return sent;
}

/* ---- Calling -------------------------------------------------------------*/

struct labrpc_end {
    int server;
    atomic_int calls;
    atomic_size_t bytes; /* of the arguments of these calls */
    pthread_mutex_t mu;  /* guards the rest */
    int idle_count, idle[CALLS_MAX];
};

struct labrpc_end *end_to(int server)
{
    struct labrpc_end *end = lab_xcalloc(1, sizeof(*end));
    end->server = server;
    pthread_mutex_init(&end->mu, NULL);
    return end;
}

/* Clerks reach both sides of a cut. */
static bool is_cut(const struct labrpc_end *end)
{
    return cluster.me < cluster.count &&
           cluster.gauges[cluster.me].side != cluster.gauges[end->server].side;
}

/* A leader may repeat its snapshot with every heartbeat, and each open call
 * holds a copy. The first call passes whatever its size, and votes and empty
 * heartbeats are never held up. A clerk has only one call open anyway. */
static bool is_congested(size_t open_bytes, size_t size)
{
    return cluster.me < cluster.count && open_bytes >= OPEN_BYTES_MAX &&
           size > SMALL_CALL_BYTES;
}

static int take_connection(struct labrpc_end *end)
{
    pthread_mutex_lock(&end->mu);
    int fd = end->idle_count > 0 ? end->idle[--end->idle_count] : -1;
    pthread_mutex_unlock(&end->mu);
    if (fd < 0) {
        fd = socket_dial(cluster.ports[end->server], CALL_LIMIT_S);
        if (fd >= 0 && !socket_send(fd, bytes_of_text(cluster.secret))) {
            close(fd);
            fd = -1;
        }
    }
    return fd;
}

/* After a failure the idle ones probably lead to a dead process, too. */
static void return_connection(struct labrpc_end *end, int fd, bool works)
{
    pthread_mutex_lock(&end->mu);
    LAB_ASSERT(end->idle_count < CALLS_MAX);
    end->idle[end->idle_count++] = fd;
    while (!works && end->idle_count > 0) {
        close(end->idle[--end->idle_count]);
    }
    pthread_mutex_unlock(&end->mu);
}

/* Without a reply_type, the reply only frees the connection. */
bool labrpc_call(struct labrpc_end *end, const char *method,
                 struct record_type *args_type, const void *args,
                 struct record_type *reply_type, void *reply)
{
    struct frame frame = {0};
    size_t size = record_packed_size(args_type, args);
    size_t open_bytes = atomic_fetch_add(&end->bytes, size);
    bool may_call = ++end->calls <= CALLS_MAX && !is_cut(end) &&
                    !is_congested(open_bytes, size);

    int fd = may_call ? take_connection(end) : -1;
    bool ok = fd >= 0 && send_frame(fd, method, args_type, args) &&
              frame_read(pull, &fd, &frame);
    if (fd >= 0) {
        return_connection(end, fd, ok);
    }
    end->calls--;
    end->bytes -= size;

    ok =
        ok && !is_cut(end) &&
        (!reply_type || record_unpack(reply_type, frame.body, reply) == LAB_OK);
    FREE(frame, &frame);
    if (!ok) {
        usleep(FAILURE_MS * 1000);
    }
    return ok;
}

struct message {
    struct labrpc_end *end;
    char *method;
    struct record_type *type;
    void *args;
};

static void message_free(struct message *message)
{
    record_free(message->type, message->args);
    free(message->args);
    free(message->method);
    free(message);
}

static void *deliver(void *argument)
{
    struct message *message = argument;
    (void)labrpc_call(message->end, message->method, message->type,
                      message->args, NULL, NULL);
    message_free(message);
    return NULL;
}

/* Connecting and writing can block, so a thread does that. If there is none to
 * be had, the message is lost, as any message may be. */
void labrpc_send(struct labrpc_end *end, const char *method,
                 struct record_type *args_type, const void *args)
{
    record_prepare(args_type);
    struct message *message = lab_xmalloc(sizeof(*message));
    *message = (struct message){end, lab_xstrdup(method), args_type,
                                lab_xcalloc(1, args_type->size)};
    record_copy(args_type, args, message->args);

    pthread_t thread;
    if (pthread_create(&thread, NULL, deliver, message) == 0) {
        pthread_detach(thread);
    } else {
        message_free(message);
    }
}

/* ---- Answering -----------------------------------------------------------*/

static struct service *services;

static bool handle(int fd, const struct labrpc_method *method, void *receiver,
                   struct bytes body)
{
    OWNED void *args = lab_xcalloc(1, method->args->size);
    OWNED void *reply = lab_xcalloc(1, method->reply->size);
    bool ok = receiver && record_unpack(method->args, body, args) == LAB_OK;
    if (ok) {
        cluster.gauges[cluster.me].handlers++;
        method->handle(receiver, args, reply);
        cluster.gauges[cluster.me].handlers--;
        ok = send_frame(fd, NULL, method->reply, reply);
    }
    record_free(method->args, args);
    record_free(method->reply, reply);
    return ok;
}

static bool answer(int fd, const struct frame *request)
{
    const char *name = request->method ? request->method : "";
    for (struct service *service = services; service->prefix; service++) {
        size_t length = strlen(service->prefix);
        if (strncmp(name, service->prefix, length) != 0) {
            continue;
        }
        for (size_t i = 0; service->methods[i]; i++) {
            if (strcmp(name + length, service->methods[i]->name) == 0) {
                bool ok = ++service->running <= HANDLERS_MAX &&
                          handle(fd, service->methods[i], service->receiver,
                                 request->body);
                service->running--;
                return ok;
            }
        }
    }
    fprintf(stderr, "%.100s was called, but is not in RPCS() or KV_RPCS()\n",
            name);
    return false;
}

static void serve_caller(int fd)
{
    for (bool ok = true; ok;) {
        struct frame request = {0};
        ok = frame_read(pull, &fd, &request) && answer(fd, &request);
        FREE(frame, &request);
    }
}

void calls_serve(struct service *list)
{
    services = list;
    for (; list->prefix; list++) {
        /* A record of C++ has no size until it is prepared. */
        for (size_t i = 0; list->methods[i]; i++) {
            record_prepare(list->methods[i]->args);
            record_prepare(list->methods[i]->reply);
        }
    }
    gate_run(cluster.listeners[cluster.me], serve_caller, CONNECTIONS_MAX);
}
