/* server.h - the web server of "raftlab play": docs/playground.md.
 * Layer: tester/debug/playground. For a process with one thread, because it
 * forks. */
#ifndef TESTER_DEBUG_PLAYGROUND_SERVER_H
#define TESTER_DEBUG_PLAYGROUND_SERVER_H

#include "tester/cluster/scenario/format/scenario.h"
#include "tester/run/setup/options.h"

/* The variable that names a port which the container's engine forwards from
 * 127.0.0.1 of its host. */
#define PUBLISHED_PORT "RAFTLAB_PUBLISHED_PORT"

/* Print the address of the page, and serve it on 127.0.0.1 until SIGINT,
 * SIGTERM or SIGHUP. The page opens with the scenario `first`, or with a new
 * cluster if that is NULL. Both pointers are borrowed. Unless published_port
 * is 0, it is the default port, and the only one that is served on all
 * addresses of a container. False: the server could not start or continue, and
 * one line says why. */
[[nodiscard]] bool playground_serve(const struct options *options,
                                    const struct scenario *first,
                                    int published_port);

#endif
