/* sockets.h - connections on 127.0.0.1, and threads.
 * Layer: hosts/cluster. Any thread. */
#ifndef HOSTS_CLUSTER_SOCKETS_H
#define HOSTS_CLUSTER_SOCKETS_H

#include <semaphore.h>

#include "hosts/cluster/cluster.h"

/* A stranger is a connection that has not presented the secret. It gets no
 * thread, and is closed when it is late, or is the oldest of too many. */
enum { SECRET_WAIT_MS = 10000, STRANGERS_MAX = 256, DEADLINE_CHECK_MS = 250 };

/* CLOCK_MONOTONIC. */
int64_t now_ms(void);

/* Listen on a free port; accept() does not block. Gives up on failure. */
int socket_listen(int *port);

/* -1: nobody waits, or resources are short; then it has slept for a moment. */
int socket_accept(int listener);

/* Connect; this and each later send or receive fails after limit_s. -1: failed.
 */
int socket_dial(int port, int limit_s);

/* Block until all is sent. False: the connection is of no more use. */
[[nodiscard]] bool socket_send(int fd, struct bytes bytes);

/* Block until some bytes arrive, and return their number. 0: the connection is
 * of no more use. */
size_t socket_receive(int fd, void *to, size_t most);

/* Takes the same time wherever the first difference is. */
bool is_secret(struct bytes offered);

/* Accept connections for ever. Up to `most` that begin with the secret get a
 * thread each, which calls serve() and then closes the descriptor. */
[[noreturn]] void gate_run(int listener, void (*serve)(int fd), int most);

/* Start a detached thread. Gives up on failure. */
void thread_start(void *(*body)(void *), void *argument);

/* sem_wait(), which no signal interrupts. */
void thread_await(sem_t *semaphore);

#endif
