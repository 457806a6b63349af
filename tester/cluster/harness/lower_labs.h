/* lower_labs.h - flaws of a lab on which the tested one runs.
 * Layer: tester/cluster/harness. Nothing here waits.
 *
 * Such a flaw costs points in its own lab. Here it is a warning and the run
 * goes on, so that the tested lab's own rules decide (docs/grading.md). */
#ifndef TESTER_CLUSTER_HARNESS_LOWER_LABS_H
#define TESTER_CLUSTER_HARNESS_LOWER_LABS_H

#include "tester/cluster/harness/lab.h"

/* What to repair, such as "lab raft", if the test runs on this role without
 * being about it; otherwise NULL. The text is static. */
const char *lower_lab_of(const struct lab *lab, enum role role);

/* Warn that `lower` has broken a rule. Only the first line of the sentence is
 * kept, and only the first warning of each rule. */
void lower_lab_warn(struct lab *lab, const char *lower, const char *rule,
                    const char *sentence);

/* The code of a role has broken a rule. Warn and return if that is a lower
 * lab's; otherwise fail, as cluster_fail() does. */
void cluster_blame(struct cluster *c, enum role role, const char *rule,
                   const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/* The lower lab whose code a handler or a call of this name runs on a server,
 * or NULL; for race_watch_layers(). */
const char *lower_lab_of_task(int server, const char *name);

#endif
