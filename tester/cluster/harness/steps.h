/* steps.h - the steps of steps.def, and those that a test took last, for the
 * text of a failure.
 * Layer: tester/cluster/harness; includes base and sim. struct steps is plain
 * data in the verdict, so that it survives a crash of the process. */
#ifndef TESTER_CLUSTER_HARNESS_STEPS_H
#define TESTER_CLUSTER_HARNESS_STEPS_H

#include "base/text.h"
#include "sim/sim.h"

enum step_kind {
#define STEP(kind, ...) STEP_##kind,
#include "tester/cluster/harness/steps.def"
#undef STEP
    STEP_KINDS
};

enum step_trait {
    AT_SERVER = 1,   /* it needs one */
    IS_WORKLOAD = 2, /* a command, a question or a clerk's call: no fault */
    SLOWS = 4,       /* after it, a correct server may be slow or silent */
    UNSETTLES = 8,   /* what happened before it explains no later wait */
    STEERS = 16,     /* by the hundred: a picture shows only what comes of it */
    IS_ROUTINE = 32, /* a diagnosis does not tell it */
    IS_TRAP = 64,    /* nor that it is taken back */
    HINDERS = 128,   /* it leaves a link cut or slow */
    IS_FOLLOWED = 256, /* calm.c sees its end, or need not */
};

struct step_type {
    enum step_kind kind;
    unsigned traits;
    const char *name, *did, *sentence, *otherwise;
    int argument, value; /* for which `otherwise` holds */
};

/* Never NULL: an unknown name has kind STEP_KINDS, no traits and no words. */
const struct step_type *step_type_of(const char *name);

enum { STEP_ARGS = 6 };

/* What a sentence is filled with. It may come from any tape. */
struct step_facts {
    int server;
    int64_t args[STEP_ARGS];
    struct bytes key, value;
};

/* Of a step as listeners hear it. */
struct step_arg;
struct step_facts step_facts_of(int server, const struct step_arg *args);

/* Append "server 0 crashes"; nothing if the type has no sentence. */
void step_say(struct text *text, const struct step_type *type,
              const struct step_facts *facts);

/* "before save", of an enum sim_stop_point. */
const char *stop_point_text(int64_t point);

enum { STEPS_KEPT = 8, STEPS_SHOWN = 3 };

/* Servers to which the test did the same at about the same time. */
struct step {
    sim_ns at;
    uint64_t servers; /* a bit for each */
    enum step_kind kind;
};

struct steps {
    uint64_t cut;     /* servers that are disconnected, a bit for each */
    uint32_t count;   /* so far; the last STEPS_KEPT are kept */
    uint8_t is_split; /* links between running servers have been cut */
    struct step kept[STEPS_KEPT];
};

/* Note a step, as told to listeners (observe.h): its name, server and first
 * argument, in a cluster of this many servers. What the test does to a server
 * in one go counts once: a crash, a start and a connection are a restart. What
 * changes nothing does not count. */
void steps_note(struct steps *steps, int servers, const struct step_type *type,
                int server, int64_t argument);

/* By server. Only a positive number is the gid of a group with shards. */
struct gids {
    int of[64];
};

/* Add "group 2" or "groups 1 and 2" if the set, which has a bit for each
 * server, consists of whole groups. Otherwise add nothing and return false. */
bool put_groups(struct text *text, uint64_t servers, const struct gids *gids);

/* Write "disconnected servers 0, 3 at 1.010 s, then ..." into text; "" if there
 * is nothing to say. The cluster has `servers`. *steps may hold anything. */
void steps_text(const struct steps *steps, int servers, const struct gids *gids,
                char *text, size_t bytes);

#endif
