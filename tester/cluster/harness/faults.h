/* faults.h - knows which faults are in force, and ends them.
 * Layer: tester/cluster/harness. Call it on fibers of the tester, in virtual
 * time.
 *
 * The row of a step in steps.def says whether it begins a fault, and how that
 * ends. Callers name only what must stay, so they also end kinds of fault that
 * are added later. */
#ifndef TESTER_CLUSTER_HARNESS_FAULTS_H
#define TESTER_CLUSTER_HARNESS_FAULTS_H

#include "tester/cluster/harness/test.h"

struct lab;
struct step_arg;
struct step_type;

enum fault_class {
    FAULTS_PLANNED = 1,   /* crashes and pauses that have yet to happen */
    FAULTS_MESSAGES = 2,  /* some are lost, late or repeated */
    FAULTS_FLOWS = 4,     /* all messages of a flow are (flows.h) */
    FAULTS_SLOWNESS = 8,  /* of a disk, a service or a link */
    FAULTS_STALLS = 16,   /* of threads, and of queued writes */
    FAULTS_CLOCKS = 32,   /* their rates */
    FAULTS_PAUSES = 64,   /* of whole servers */
    FAULTS_CRASHES = 128, /* any server that is down */
    FAULTS_CUTS = 256,    /* disconnections, partitions and cut_calls() */
    FAULTS_CLERKS = 512,  /* a clerk reaches only some servers */
};

#define FAULTS_OTHER_THAN(classes) (~(unsigned)(classes))

struct kept_faults {
    unsigned classes; /* enum fault_class */
    uint64_t servers; /* a bit for each that stays as it is, such as down */
};

/* End all other faults, by steps that tapes record. It waits only for servers
 * that restart. A controller that another has replaced stays cut off. */
void faults_end(struct cluster *c, struct kept_faults kept);

/* Sleep until the saves and messages that ended faults have delayed are over.
 */
void faults_drain(struct cluster *c);

/* Between these calls, the current thread injects faults into a test that has
 * chosen settings of its own, such as a latency. On that thread, faults_end()
 * leaves or restores each SETTING of steps.def as the test has chosen it. */
void faults_begin_injection(struct cluster *c);
void faults_finish_injection(struct cluster *c);

/* ---- For the harness ----------------------------------------------------*/

struct fault_steps {
    struct fault_step *at;
    size_t count;
};

/* Part of struct lab, and all zero at first. */
struct lab_faults {
    struct fault_steps of_cluster; /* each struct server has its own */
    uint64_t injector;             /* a thread; 0: none */
    sim_ns drained_at;
};

/* Note the faults that a test's flags and its policy have turned on. */
void faults_note_initial(struct lab *lab);

/* Between sim_enter() and sim_leave(); also on real threads. */
void faults_note_step(struct lab *lab, const struct step_type *type, int server,
                      const struct step_arg *args);

#endif
