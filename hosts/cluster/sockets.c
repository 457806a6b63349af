/* sockets.c - connections on 127.0.0.1, each with a thread of its own.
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

/* Accepted sockets inherit TCP_NODELAY, but not O_NONBLOCK. */
int socket_listen(int *port)
{
    struct sockaddr_in address = loopback(0);
    socklen_t size = sizeof(address);
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (fd < 0 || !send_at_once(fd) ||
        bind(fd, (struct sockaddr *)&address, size) != 0 ||
        listen(fd, SOMAXCONN) != 0 ||
        getsockname(fd, (struct sockaddr *)&address, &size) != 0) {
        give_up("cannot listen on 127.0.0.1: %s", strerror(errno));
    }
    *port = ntohs(address.sin_port);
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

size_t socket_receive(int fd, void *to, size_t most, int64_t deadline_ms)
{
    ssize_t n;
    do {
        if (deadline_ms > 0) {
            struct pollfd input = {.fd = fd, .events = POLLIN};
            int64_t left_ms = deadline_ms - now_ms();
            if (left_ms <= 0 || poll(&input, 1, (int)left_ms) != 1) {
                return 0;
            }
        }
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

struct visit {
    struct gate *gate;
    int fd;
};

static void end_visit(struct visit *visit)
{
    --*visit->gate->open;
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

void *gate_run(void *argument)
{
    enum { RETRY_MS = 10 };
    struct gate *gate = argument;
    for (;;) {
        int fd = accept(gate->listener, NULL, NULL);
        if (fd < 0) {
            /* Without descriptors, the listener would be ready in a loop. */
            struct pollfd input = {.fd = gate->listener, .events = POLLIN};
            bool is_idle = errno == EAGAIN;
            poll(&input, is_idle, is_idle ? -1 : RETRY_MS);
            continue;
        }
        struct visit *visit = lab_xmalloc(sizeof(*visit));
        *visit = (struct visit){gate, fd};
        if (++*gate->open > gate->most || try_thread(serve_visit, visit) != 0) {
            (void)socket_send(fd, bytes_of_text(gate->refusal));
            end_visit(visit);
        }
    }
}
