/* driver.h - starts and stops the script that hands shards to an engine.
 * Layer: tester/suite/sweep. What such a script gets and does: docs/hunt.md.
 */
#ifndef TESTER_SUITE_SWEEP_DRIVER_H
#define TESTER_SUITE_SWEEP_DRIVER_H

#include <sys/types.h>

#include "tester/suite/sweep/merge.h"

struct driver {
    const char *script; /* an absolute path */
    const char *folder;
    const char *hosts; /* NULL: none */
    int jobs;          /* shards at once; 0: the engine decides */
    int timeout_s;     /* of one shard */
    pid_t pid;         /* while it runs; also its process group */
    bool failed;       /* it has ended with a status other than 0 */
};

/* Start it for the shards that are missing. False with errno. */
bool driver_start(struct driver *driver, const struct merge *merge);

/* Wait for about a second, less if a signal arrives. True: it has ended. */
bool driver_wait(struct driver *driver);

/* Ask it to cancel its shards, and wait until it has. */
void driver_stop(struct driver *driver);

#endif
