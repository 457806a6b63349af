/* sockets.h - connections on 127.0.0.1, each with a thread of its own.
 * Layer: hosts/cluster. Any thread. */
#ifndef HOSTS_CLUSTER_SOCKETS_H
#define HOSTS_CLUSTER_SOCKETS_H

#include <semaphore.h>

#include "hosts/cluster/cluster.h"

/* A connection is closed unless it presents the secret within this time. */
enum { SECRET_WAIT_MS = 10000 };

/* CLOCK_MONOTONIC. */
int64_t now_ms(void);

/* Listen on a free port; accept() does not block. Gives up on failure. */
int socket_listen(int *port);

/* Connect; this and each later send or receive fails after limit_s. -1: failed.
 */
int socket_dial(int port, int limit_s);

/* Block until all is sent. False: the connection is of no more use. */
bool socket_send(int fd, struct bytes bytes);

/* Block until some bytes arrive, and return their number. 0: the connection is
 * of no more use, or now_ms() has passed a deadline other than 0. */
size_t socket_receive(int fd, void *to, size_t most, int64_t deadline_ms);

/* Takes the same time wherever the first difference is. */
bool is_secret(struct bytes offered);

struct gate {
    int listener;
    void (*serve)(int fd); /* the descriptor is closed when it returns */
    int most;              /* connections at a time */
    const char *refusal;   /* what any further one is told */
    atomic_int *open;      /* their number; gates may share it */
};

/* Accept connections for ever. The argument is a struct gate. */
_Noreturn void *gate_run(void *argument);

/* Start a detached thread. Gives up on failure. */
void thread_start(void *(*body)(void *), void *argument);

/* sem_wait(), which no signal interrupts. */
void thread_await(sem_t *semaphore);

#endif
