/* nemesis.h - random faults, of kinds and strengths that each seed draws anew.
 * Layer: tester/labs. docs/faults.md.
 *
 *     struct nemesis nemesis;
 *     nemesis_begin(c, &nemesis);
 *     nemesis_run(c, &nemesis, 20000);      faults; the oracle judges safety
 *     int up = nemesis_heal(c, &nemesis);   now the test may demand progress
 *
 * Call it on the thread of a test's body. */
#ifndef TESTER_LABS_NEMESIS_H
#define TESTER_LABS_NEMESIS_H

#include "tester/cluster/harness/test_thread.h"

enum { NEMESIS_SERVERS = 12 }; /* at most */

/* The thread that restarts one server, asks whether it leads and, without a
 * service, submits commands to it. Only this thread waits for a paused server.
 */
struct attendant {
    struct nemesis *nemesis;
    int server;
    struct helper *thread;
};

struct nemesis {
    /* The configuration. */
    uint64_t kinds;   /* of faults, as bits */
    uint64_t pace_ms; /* the longest time between two faults */
    uint64_t down_ms; /* and for which a crashed server stays down */
    uint64_t load;    /* of 100 looks at a leader, this many submit */
    uint64_t ambush;  /* of 100 new leaders, this many are cut off at once */
    uint32_t drift;   /* of two clocks at most, in 1/1000 */

    bool over;
    int leader;                       /* the one that was elected last */
    uint64_t terms[NEMESIS_SERVERS];  /* by group: of its last leader */
    int64_t wall_ms[NEMESIS_SERVERS]; /* by how much wall clocks are wrong */
    struct attendant attendants[NEMESIS_SERVERS];
};

/* Take control of the cluster. Ends the test as not applicable on real threads.
 */
void nemesis_begin(struct cluster *c, struct nemesis *nemesis);

/* Draw a configuration, and inject its faults for this long. They stay. */
void nemesis_run(struct cluster *c, struct nemesis *nemesis, uint64_t ms);

/* Take the faults back until the next nemesis_run(). */
void nemesis_rest(struct cluster *c, struct nemesis *nemesis);

/* End all faults for good, and restart the servers that are down. */
void nemesis_end(struct cluster *c, struct nemesis *nemesis);

/* End all faults, and wait until no message is late any more. Returns how many
 * servers then run and reach each other, a majority of each group; the others
 * are down or disconnected. */
int nemesis_heal(struct cluster *c, struct nemesis *nemesis);

#endif
