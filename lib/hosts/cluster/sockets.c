/* sockets.c - connections on 127.0.0.1, and threads.
 * Layer: hosts/cluster. See sockets.h. */
#include "hosts/cluster/sockets.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

int64_t now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static struct sockaddr_in loopback(int port)
{
    return (struct sockaddr_in){.sin_family = AF_INET,
                                .sin_port = htons((uint16_t)port),
                                .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

static bool send_at_once(int fd)
{
    return setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)) ==
           0;
}

/* Accepted sockets inherit TCP_NODELAY, but not O_NONBLOCK. With
 * TCP_DEFER_ACCEPT, a client has a second to send the secret before it counts
 * as a stranger, whom others could displace. */
int socket_listen(int *port)
{
    struct sockaddr_in address = loopback(0);
    socklen_t size = sizeof(address);
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (fd < 0 || !send_at_once(fd) ||
        setsockopt(fd, IPPROTO_TCP, TCP_DEFER_ACCEPT, &(int){1}, sizeof(int)) !=
            0 ||
        bind(fd, (struct sockaddr *)&address, size) != 0 ||
        listen(fd, SOMAXCONN) != 0 ||
        getsockname(fd, (struct sockaddr *)&address, &size) != 0) {
        give_up("cannot listen on 127.0.0.1: %s", strerror(errno));
    }
    *port = ntohs(address.sin_port);
    return fd;
}

/* Without descriptors, the listener would be ready in a loop. */
int socket_accept(int listener)
{
    int fd = accept(listener, NULL, NULL);
    if (fd < 0 && errno != EAGAIN && errno != ECONNABORTED) {
        usleep(1000);
    }
    return fd;
}

int socket_dial(int port, int limit_s)
{
    struct sockaddr_in address = loopback(port);
    struct timeval limit = {.tv_sec = limit_s};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    if (fd >= 0 &&
        (!send_at_once(fd) ||
         setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit)) != 0 ||
         setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit)) != 0 ||
         connect(fd, (struct sockaddr *)&address, sizeof(address)) != 0)) {
        close(fd);
        return -1;
    }
    return fd;
}

/* With a time limit, a socket reports EINTR after SIGCONT: see signal(7). */
bool socket_send(int fd, struct bytes bytes)
{
    for (size_t done = 0; done < bytes.size;) {
        ssize_t n =
            send(fd, bytes.data + done, bytes.size - done, MSG_NOSIGNAL);
        if (n < 0 && errno != EINTR) {
            return false;
        }
        done += n > 0 ? (size_t)n : 0;
    }
    return true;
}

size_t socket_receive(int fd, void *to, size_t most)
{
    ssize_t n;
    do {
        n = recv(fd, to, most, 0);
    } while (n < 0 && errno == EINTR);
    return n > 0 ? (size_t)n : 0;
}

bool is_secret(struct bytes offered)
{
    volatile uint8_t difference = offered.size != SECRET_BYTES;
    for (size_t i = 0; i < offered.size && i < SECRET_BYTES; i++) {
        difference |= offered.data[i] ^ (uint8_t)cluster.secret[i];
    }
    return difference == 0;
}

/* ---- Threads -------------------------------------------------------------*/

static int try_thread(void *(*body)(void *), void *argument)
{
    pthread_t thread;
    int error = pthread_create(&thread, NULL, body, argument);
    return error != 0 ? error : pthread_detach(thread);
}

void thread_start(void *(*body)(void *), void *argument)
{
    int error = try_thread(body, argument);
    if (error != 0) {
        give_up("cannot start a thread: %s; see 'ulimit -u'", strerror(error));
    }
}

void thread_await(sem_t *semaphore)
{
    while (sem_wait(semaphore) != 0) {
        LAB_ASSERT(errno == EINTR);
    }
}

/* ---- A server's gate -----------------------------------------------------*/

struct gate {
    void (*serve)(int fd);
    atomic_int places; /* that are free */
};

struct visit {
    struct gate *gate;
    int fd;
};

static void end_visit(struct visit *visit)
{
    visit->gate->places++;
    close(visit->fd);
    free(visit);
}

static void *serve_visit(void *argument)
{
    struct visit *visit = argument;
    visit->gate->serve(visit->fd);
    end_visit(visit);
    return NULL;
}

/* A caller sends the secret in one piece, which loopback does not divide. */
static void begin_visit(struct gate *gate, int fd)
{
    uint8_t offered[SECRET_BYTES];
    struct visit *visit = lab_xmalloc(sizeof(*visit));
    *visit = (struct visit){gate, fd};
    if (--gate->places < 0 ||
        recv(fd, offered, SECRET_BYTES, MSG_DONTWAIT) != SECRET_BYTES ||
        !is_secret(bytes_of(offered, SECRET_BYTES)) ||
        try_thread(serve_visit, visit) != 0) {
        end_visit(visit);
    }
}

void gate_run(int listener, void (*serve)(int fd), int most)
{
    struct gate gate = {serve, most};
    /* The strangers follow the listener, the oldest first. */
    struct pollfd watched[1 + STRANGERS_MAX] = {{listener, POLLIN, 0}};
    int64_t deadlines_ms[1 + STRANGERS_MAX];
    for (int count = 1, kept;; count = kept) {
        if (poll(watched, count, count > 1 ? DEADLINE_CHECK_MS : -1) < 0 &&
            errno != EINTR) {
            give_up("cannot watch the callers: %s", strerror(errno));
        }
        int fd = watched[0].revents ? socket_accept(listener) : -1;
        bool is_crowded = fd >= 0 && count > STRANGERS_MAX;
        int64_t now = now_ms();
        kept = 1;
        for (int i = 1; i < count; i++) {
            if (watched[i].revents) {
                begin_visit(&gate, watched[i].fd);
            } else if (now >= deadlines_ms[i] || (i == 1 && is_crowded)) {
                close(watched[i].fd);
            } else {
                watched[kept] = watched[i];
                deadlines_ms[kept++] = deadlines_ms[i];
            }
        }
        if (fd >= 0) {
            watched[kept] = (struct pollfd){fd, POLLIN, 0};
            deadlines_ms[kept++] = now + SECRET_WAIT_MS;
        }
    }
}
