/* server.h - the web server of "raftlab play": docs/playground.md.
 * Layer: tester/debug/playground. For a process with one thread, because it
 * forks. */
#ifndef TESTER_DEBUG_PLAYGROUND_SERVER_H
#define TESTER_DEBUG_PLAYGROUND_SERVER_H

#include "tester/cluster/scenario/scenario.h"
#include "tester/run/setup/options.h"

/* Print the address of the page, and serve it on 127.0.0.1 until SIGINT,
 * SIGTERM or SIGHUP. The page opens with the scenario `first`, or with a new
 * cluster if that is NULL. Both arguments are borrowed. False: the server could
 * not start or continue, and one line says why. */
bool playground_serve(const struct options *options,
                      const struct scenario *first);

#endif
