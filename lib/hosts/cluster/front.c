/* front.c - the connections of Redis clients, and their limits.
 * Layer: hosts/cluster. One thread serves them all, and blocks only in poll().
 * A client has one operation at a time, so a pipeline takes effect in order. */
#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include <utlist.h>

#include "hosts/cluster/clerks.h"
#include "hosts/cluster/sockets.h"

enum {
    CLIENTS_MAX = CLERKS_MAX,
    AHEAD_BYTES = 1 << 20,         /* of one client's requests, or replies */
    REPLIES_BYTES_MAX = 128 << 20, /* that wait for all clients together */
    STRANGER_BYTES_MAX = 16 << 10, /* that may come before the secret */
    LINGER_MS = 1000,
};

/* An owner has presented the secret, and has one of CLIENTS_MAX places. Each
 * other open connection has a deadline. */
enum standing { STRANGER, OWNER, CLOSED };

struct client {
    struct client *prev, *next;
    int fd;
    enum standing standing;
    int64_t deadline_ms;
    struct queue input;
    size_t parsed_bytes;
    bool input_ended, output_ended, is_congested;
    struct resp *resp;
    struct session session;
    struct operation operation; /* the current one; it borrows from resp */
    struct worker *worker;      /* NULL until a clerk has begun it */
};

static struct client *clients; /* the oldest first */
static int counts[CLOSED + 1];

/* ---- Places --------------------------------------------------------------*/

static void set_standing(struct client *client, enum standing standing)
{
    counts[client->standing]--;
    client->standing = standing;
    counts[standing]++;
}

static size_t unsent(const struct client *client)
{
    return client->session.replies.bytes.size;
}

/* The client stays in the list until the end of the round. */
static void disconnect(struct client *client)
{
    LAB_ASSERT(client->standing != CLOSED);
    if (client->worker) {
        clerks_abandon(client->worker);
    }
    close(client->fd);
    resp_free(client->resp);
    queue_drop(&client->input, client->input.bytes.size);
    queue_drop(&client->session.replies, unsent(client));
    set_standing(client, CLOSED);
}

/* Over TCP, a client that has left looks like one that has only shut down its
 * output and awaits its replies. So both are served until a place is needed.
 * Then one goes that has certainly left, or else the newest. */
static void make_room(void)
{
    struct client *client, *ended = NULL;
    DL_FOREACH (clients, client) {
        struct pollfd state = {.fd = client->fd, .events = POLLRDHUP};
        if (client->standing == OWNER && poll(&state, 1, 0) == 1) {
            ended = client;
            if (state.revents & (POLLHUP | POLLERR)) {
                break;
            }
        }
    }
    if (ended) {
        disconnect(ended);
    }
}

/* A refusal replaces the replies after the first `kept` bytes. */
static void admit(struct client *client, size_t kept)
{
    if (counts[OWNER] == CLIENTS_MAX) {
        make_room();
    }
    if (counts[OWNER] < CLIENTS_MAX) {
        set_standing(client, OWNER);
    } else {
        client->session.replies.bytes.size = kept;
        session_quit(&client->session, "-ERR max number of clients reached");
    }
}

static void limit_replies(void)
{
    for (;;) {
        struct client *client, *worst = clients;
        size_t total = 0;
        DL_FOREACH (clients, client) {
            total += unsent(client);
            worst = unsent(client) > unsent(worst) ? client : worst;
        }
        if (total <= REPLIES_BYTES_MAX) {
            return;
        }
        fprintf(stderr,
                "more than %d MiB of replies were unread, so the client with "
                "the most was disconnected\n",
                REPLIES_BYTES_MAX >> 20);
        disconnect(worst);
    }
}

/* ---- One client ----------------------------------------------------------*/

static bool wants_input(const struct client *client)
{
    return !client->input_ended &&
           (client->session.has_quit || client->input.bytes.size < AHEAD_BYTES);
}

/* Requests wait for a slow reader. But most libraries write a whole pipeline
 * before they read, so once the input is full, it is the replies that wait. */
static bool may_parse(const struct client *client)
{
    return client->operation.kind == OP_NONE && !client->session.has_quit &&
           client->input.bytes.size > 0 &&
           (unsent(client) < AHEAD_BYTES ||
            client->input.bytes.size >= AHEAD_BYTES);
}

static void receive(struct client *client)
{
    static uint8_t buffer[64 << 10];
    ssize_t size = recv(client->fd, buffer, sizeof(buffer), MSG_DONTWAIT);
    if (size > 0 && !client->session.has_quit) {
        queue_add(&client->input, bytes_of(buffer, (size_t)size));
    }
    client->input_ended = size == 0 || (size < 0 && errno != EAGAIN);
}

static void parse_request(struct client *client)
{
    struct session *session = &client->session;
    struct bytes rest = client->input.bytes;
    struct request request;
    enum resp_result result = resp_read(client->resp, &rest, &request);
    size_t size = client->input.bytes.size - rest.size, kept = unsent(client);
    queue_drop(&client->input, size);
    client->parsed_bytes += size;
    if (!session->is_trusted && client->parsed_bytes > STRANGER_BYTES_MAX) {
        session_quit(session, "-NOAUTH Authentication required.");
    } else if (result == RESP_TOO_LARGE) {
        session_quit(session, "-ERR Protocol error: the request exceeds 1 MiB");
    } else if (result == RESP_MALFORMED) {
        session_quit(session, "-ERR Protocol error: expected an array of at "
                              "most 1024 strings, or a line without quotes");
    } else if (result == RESP_REQUEST) {
        client->operation = session_obey(session, &request);
        if (session->is_trusted && client->standing == STRANGER) {
            admit(client, kept);
        }
    }
}

static void finish_operation(void *argument, const struct operation *done)
{
    struct client *client = argument;
    session_finish(&client->session, done);
    client->operation.kind = OP_NONE;
    client->worker = NULL;
    limit_replies();
}

/* False: the client has left. */
static bool send_replies(struct client *client)
{
    struct queue *replies = &client->session.replies;
    if (unsent(client) == 0 || client->is_congested) {
        return true;
    }
    ssize_t size = send(client->fd, replies->bytes.data, replies->bytes.size,
                        MSG_DONTWAIT | MSG_NOSIGNAL);
    if (size < 0 && errno != EAGAIN) {
        return false;
    }
    queue_drop(replies, size > 0 ? (size_t)size : 0);
    client->is_congested = unsent(client) > 0;
    return true;
}

static bool is_served(const struct client *client)
{
    return client->operation.kind == OP_NONE && unsent(client) == 0 &&
           !may_parse(client);
}

static void serve(struct client *client, short events)
{
    enum { REQUESTS_PER_TURN = 256 };
    if (events & ~POLLIN) {
        client->is_congested = false;
    }
    if ((events & ~POLLOUT) && wants_input(client)) {
        receive(client);
    }
    for (int i = 0; i < REQUESTS_PER_TURN && may_parse(client); i++) {
        parse_request(client);
    }
    if (client->operation.kind != OP_NONE && !client->worker) {
        client->worker = clerks_begin(&client->operation, client);
    }
    if (!send_replies(client) || (client->input_ended && is_served(client))) {
        disconnect(client);
    } else if (client->session.has_quit && is_served(client) &&
               !client->output_ended) {
        /* After close(), a client that is still sending would get a reset in
         * place of its last reply. */
        shutdown(client->fd, SHUT_WR);
        client->output_ended = true;
        client->deadline_ms = now_ms() + LINGER_MS;
        set_standing(client, STRANGER);
    }
}

/* ---- All clients ---------------------------------------------------------*/

/* redis-benchmark takes a password only on its command line, which all users
 * can read. So on the folder's socket, the kernel vouches for the owner. */
static bool is_own_process(int fd)
{
    struct ucred peer;
    socklen_t size = sizeof(peer);
    return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 &&
           peer.uid == geteuid();
}

/* A program that reads the secret's file also gets its line end. */
static bool is_password(struct bytes offered)
{
    offered.size -= offered.size > 0 && offered.data[offered.size - 1] == '\n';
    return is_secret(offered);
}

static void accept_client(int listener)
{
    static uint64_t accepted;
    int fd = socket_accept(listener);
    if (fd < 0) {
        return;
    }
    struct client *client = lab_xmalloc(sizeof(*client));
    *client = (struct client){
        .fd = fd,
        .deadline_ms = now_ms() + SECRET_WAIT_MS,
        .resp = resp_new(),
        .session = {.id = ++accepted, .is_secret = is_password}};
    DL_APPEND(clients, client);
    counts[STRANGER]++;
    if (listener == cluster.local_listener && is_own_process(fd)) {
        client->session.is_trusted = true;
        admit(client, 0);
    }
    serve(client, POLLIN);
}

/* Close the strangers that are late or too many, and forget what is closed. */
static void end_round(void)
{
    struct client *client, *next;
    int64_t now = now_ms();
    limit_replies();
    DL_FOREACH_SAFE(clients, client, next)
    {
        if (client->standing == STRANGER &&
            (counts[STRANGER] > STRANGERS_MAX || now >= client->deadline_ms)) {
            disconnect(client);
        }
        if (client->standing == CLOSED) {
            counts[CLOSED]--;
            DL_DELETE(clients, client);
            free(client);
        }
    }
}

enum { CLERKS, TCP, LOCAL, FIRST_CLIENT };

static void await_events(struct pollfd *watched)
{
    struct client *client;
    nfds_t count = FIRST_CLIENT;
    int wait_ms = counts[STRANGER] > 0 ? DEADLINE_CHECK_MS : -1;
    LAB_ASSERT(counts[OWNER] + counts[STRANGER] <= CLIENTS_MAX + STRANGERS_MAX);
    DL_FOREACH (clients, client) {
        short events = (short)((wants_input(client) ? POLLIN : 0) |
                               (unsent(client) > 0 ? POLLOUT : 0));
        /* poll() reports a hang-up even if no event is wanted. */
        watched[count++] = (struct pollfd){events ? client->fd : -1, events, 0};
        wait_ms = may_parse(client) ? 0 : wait_ms;
    }
    if (poll(watched, count, wait_ms) < 0 && errno != EINTR) {
        give_up("cannot watch the clients: %s", strerror(errno));
    }
}

void front_main(void)
{
    /* A woken thread would preempt its waker, only to wait for a mutex that the
     * waker still holds. Without this policy, the front is merely slower. The
     * servers go without it, because on a busy machine it delays each sync. */
    (void)sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0});
    struct pollfd watched[FIRST_CLIENT + CLIENTS_MAX + STRANGERS_MAX] = {
        [CLERKS] = {clerks_open(), POLLIN, 0},
        [TCP] = {cluster.listeners[cluster.me], POLLIN, 0},
        [LOCAL] = {cluster.local_listener, POLLIN, 0}};
    for (;; end_round()) {
        await_events(watched);
        if (watched[CLERKS].revents) {
            clerks_collect(finish_operation);
        }
        const struct pollfd *its = &watched[FIRST_CLIENT];
        for (struct client *at = clients; at; at = at->next, its++) {
            if (at->standing != CLOSED) {
                serve(at, its->revents);
            }
        }
        for (int i = TCP; i <= LOCAL; i++) {
            if (watched[i].revents) {
                accept_client(watched[i].fd);
            }
        }
    }
}
