/* scenario.h - a schedule as data: who is elected by whom, what crashes when.
 * Layer: tester/cluster/scenario/format; includes base.
 *
 *     struct scenario scenario;
 *     char error[SCENARIO_ERROR_BYTES];
 *     if (!scenario_read("figure8.json", &scenario, error)) {
 *         puts(error);   "figure8.json:7: steps[2].server: there is no ..."
 *     }
 *
 * docs/scenario-reference.md describes the file; steps.def in this folder has
 * the kinds of steps, with the fields that each uses, and like_steps.def those
 * of a scenario that is "like" a test.
 * tester/cluster/scenario/steered/play.h plays them. */
#ifndef TESTER_CLUSTER_SCENARIO_FORMAT_SCENARIO_H
#define TESTER_CLUSTER_SCENARIO_FORMAT_SCENARIO_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "base/bytes.h"

enum {
    SCENARIO_SERVERS_MAX = 9,
    SCENARIO_ALL_SERVERS_MAX = 30, /* of all groups together */
    SCENARIO_MEMBERS_MAX = 8,      /* servers, if the members change */
    SCENARIO_SHARDS = 10,
    SCENARIO_CLERKS_MAX = 4,
    SCENARIO_LOAD_CLERKS_MAX = 8,
    SCENARIO_STEPS_MAX = 1000,
    SCENARIO_BYTES_MAX = 1 << 18, /* of a file */
    SCENARIO_NAME_BYTES = 24,     /* of a command, with its final zero */
    SCENARIO_ERROR_BYTES = 768,
    SCENARIO_BURST_MAX = 2000,          /* commands of one step */
    SCENARIO_BURST_BYTES_MAX = 1 << 21, /* of these together */
    SCENARIO_SLOW_MS_MAX = 2000,
    SCENARIO_DELAY_MS_MAX = 5000,
    SCENARIO_SNAPSHOTS_NEVER = 1000000, /* as snapshot_every */
    LIKE_SERVERS_MAX = 31,
    LIKE_CLERKS_MAX = 64,
    LIKE_DELAY_MS_MAX = 300000,
    LIKE_THEN_MS = 7000, /* unless then_ms is given */
    LIKE_SHARDS_MAX = 12,
    LIKE_FILL_BYTES_MAX = 1 << 20, /* of all values of one step */
};

/* ---- Steps --------------------------------------------------------------*/

enum scenario_kind {
#define STEP(kind, ...) DO_##kind,
#include "tester/cluster/scenario/format/steps.def"
#undef STEP
    SCENARIO_KINDS,
    BEFORE_LIKE_KINDS = SCENARIO_KINDS - 1,
#define STEP(kind, ...) LIKE_##kind,
#include "tester/cluster/scenario/format/like_steps.def"
#undef STEP
    ALL_SCENARIO_KINDS
};

/* Where a server can crash, in the order of sim/node.h. */
enum scenario_point {
    BEFORE_SAVE,
    AFTER_SAVE,
    BEFORE_SEND,
    AFTER_SEND,
    BEFORE_REPLY,
    AFTER_REPLY,
    POINTS,
};

enum scenario_message { A_REQUEST, A_REPLY, MESSAGES };

enum link_state { LINK_OPEN, LINK_CUT, LINK_HELD, LINK_STATES };
/* How queued writes end, in the order of persister/store.h. */
enum scenario_disk { WRITES_END, WRITES_WAIT, WRITES_FAIL, DISKS };
enum expected {
    EXPECT_COMMIT,
    EXPECT_NO_NEW_LEADER,
    EXPECT_ANSWERS,
    EXPECT_NO_LAG,
    EXPECTATIONS
};

/* The event at which a step ends early. */
enum trigger {
    NO_TRIGGER,
    ON_REQUEST,
    ON_NEW_REQUEST, /* of another size than the one before it on its link */
    ON_REPLY,
    ON_SAVE,
    ON_APPLY,
    ON_COMMIT, /* a server is the first to apply an index */
    ON_NEW_TERM,
    ON_NEW_LEADER,
    TRIGGERS,
};

/* Whom an outage strikes in each of its groups, and how. */
enum outage_who { WHO_LEADER, WHO_FOLLOWER, WHO_ALL, WHOS };
enum outage_how {
    HOW_PAUSED,
    HOW_DOWN,
    HOW_CUT_OFF,
    HOW_MUTE,
    HOW_SLOW,
    HOW_LAGGING,
    HOWS
};

/* What must happen once all faults have ended: steered/premise.h. */
enum demand {
    /* A majority must agree on a command, or answer all clerks. */
    DEMAND_PROGRESS,
    DEMAND_LEADER, /* It must elect a leader. */
    /* Every open call of a clerk or an rsm must return, and so must those of a
     * new client. Holders release the locks that others wait for. A new
     * controller of shardkv1 recovers, and every shard must answer. Not fair
     * without such calls, in shardkv, before shardkv1_init(), or if clients
     * wait for each other's locks. */
    DEMAND_CALLS,
    DEMAND_CONVERGENCE, /* of all servers: labapi/test_convergence.h */
    /* All servers of a sharded service run. The shard must answer a get, unless
     * the last change is unfinished or leaves a shard without an owner. */
    DEMAND_SHARD,
};

/* Where the minorities are during a LIKE_DEMAND_MOVE. */
enum minority { MINORITY_DOWN, MINORITY_ESTRANGED };

enum slow_part { SLOW_DISK, SLOW_SERVICE, SLOW_NETWORK, SLOW_PARTS };

enum scenario_service {
    SERVICE_UNNAMED, /* kvraft's if a step needs one */
    SERVICE_KVRAFT,
    SERVICE_KVRAFT1,
    SERVICE_RSM,
    SERVICES,
};

/* What a call does whose server is down or cut off. */
enum unreachable {
    UNREACHABLE_UNNAMED, /* it fails at once if a step controls the flows */
    UNREACHABLE_FAILS,
    UNREACHABLE_HANGS,
    UNREACHABLE_DRAWN, /* either, as the seed chooses */
};

/* In place of a server: the one that leads the highest term. */
enum { THE_LEADER = -1 };

/* The column "traits" of steps.def and like_steps.def. */
enum kind_trait {
    SEARCHED = 1 << 0,      /* a search may try it */
    ON_FLOWS = 1 << 1,      /* with a time, it needs control of the flows */
    BARE_RAFT = 1 << 2,     /* it needs a Raft without a service */
    OF_CLERK = 1 << 3,      /* a clerk calls, so a service runs */
    WITH_GROUPS = 1 << 4,   /* it needs "groups" */
    ALIASED = 1 << 5,       /* it may name "the leader" and the like */
    NEVER_REFUSED = 1 << 6, /* no Raft can refuse it */
    OWN_NTH = 1 << 7,       /* its "nth" counts no triggers */
    IS_QUOTED = 1 << 8,     /* in a timeline; from the column "timing" */
    IS_DEMAND = 1 << 9,     /* all faults end with it */
    DISTURBS = 1 << 10,     /* a fault, or the end of one */
    IS_RULE = 1 << 11,      /* about messages of one method */
    IS_DRAWN = 1 << 12,     /* each seed draws its faults anew */
    NO_EPISODE = 1 << 13,   /* it cannot follow "episode" */
    IS_CALL = 1 << 14,      /* it has a thread of its own */
    BY_CLERK = 1 << 15,     /* a call by the step's clerk */
    ON_KEY = 1 << 16,       /* a call about key_bytes */
    LOADS = 1 << 17,        /* it writes or reads a whole shard */
    RELIED_ON = 1 << 18,    /* later steps may rely on its return */
    TO_CTRLER = 1 << 19,    /* a call of shardctrler */
    OWN_LAYOUT = 1 << 20,   /* it cannot go with first_groups */
    RESHARDS = 1 << 21,     /* a change in either sharded lab */
    WITH_VOTERS = 1 << 22,  /* it needs "voters" */
    SEVERS = 1 << 23,       /* it may put a server out of reach */
    RESERVES = 1 << 24,     /* "follower" avoids the servers that it numbers */
};

/* Has it any of these traits? */
bool kind_is(enum scenario_kind kind, unsigned traits);

/* The two ends of a call, in a rule. 0 stands for any. */
#define HOST_SERVER(number) ((number) + 1)
#define HOST_CLERK(number)  (-(number)-1)

/* In place of a method. */
#define ANY_METHOD "message"

/* One step. What its kind does not use is 0. Sets of servers have bit 1 <<
 * number for each member. */
struct scenario_step {
    enum scenario_kind kind;
    int server, from, to;
    int shard, group, clerk;
    uint32_t with;  /* the servers that take part beside it */
    uint32_t reach; /* the servers at which its messages arrive */
    uint32_t hold;  /* the servers for which its messages are held */
    uint32_t late; /* the servers that it reaches, but whose replies are held */
    bool reads;    /* a load also calls raft_read() */
    bool new_clerks; /* join a load while its first clerks wait */
    bool clerks;     /* a heal also connects the clerks to all servers */
    bool leader;     /* whoever leads is on the side of `with`, too */
    bool silent;     /* none of its messages as leader arrives */
    char command[SCENARIO_NAME_BYTES]; /* any name; the same name is the same
                                          command */
    char key[SCENARIO_NAME_BYTES];     /* of a key/value service */
    uint32_t voters, learners; /* not 0: the command changes the members */
    enum scenario_disk disk;
    enum link_state state;
    bool both; /* directions of the link */
    int only;  /* 1: requests; 2: replies; 0: both */
    enum expected what;
    int ms;
    enum trigger until; /* its nth occurrence ends the step before its ms */
    int count, bytes;   /* of a burst: its commands, and the size of each */
    int behind;         /* applied entries that a snapshot leaves out */
    enum slow_part part;
    uint32_t senders, receivers;
    bool may_refuse; /* if the Raft does, the next step follows all the same */
    enum scenario_point point;
    int nth;
    enum scenario_message message;
    int64_t at_ns; /* timed form: since the run began; else 0 */
    /* Mostly of like_steps.def. Texts and bytes belong to the scenario. */
    int after_ms, for_ms;
    int caller, callee; /* HOST_SERVER() or HOST_CLERK() */
    bool await, reply, survives_restart, and_put, and_recover, by_kind;
    char *method, *every, *next;
    char *args;                    /* a JSON object */
    struct bytes key_bytes, value; /* a zero byte follows each */
    uint64_t owners;
    char *note; /* for readers; NULL: none */
    int line;   /* in the file it was read from; 0: in none */

    /* What only one family of steps has. Check the kind before reading it.
     * The largest comes first, because an initializer may zero only that. */
    union {
        struct {
            uint32_t servers;
            uint32_t faults; /* as in struct disturbance */
            int per_1000, most_ms;
        } disturb;
        struct {
            int most_ms, clerks;
        } load;
        struct {
            int least_ms, most_ms;
        } delay;
        struct {
            enum demand what;
            enum minority minority;
        } demand;

        /* Only in like_steps.def. */
        struct {
            enum scenario_point point;
            int nth;
        } stop; /* crash_at, pause_at */
        struct {
            int s;
            uint32_t awake;
        } pass_time;
        struct {
            int traffic; /* enum flow_kind */
            int fate;    /* enum flow_fate */
        } flow;
        struct {
            int per_1000;
        } drift;
        struct {
            int ms;
        } time; /* latency, jump, slow_disk, slow_apply */
        struct {
            int nth;
        } stall;
        struct {
            uint32_t groups;
            enum outage_who who;
            enum outage_how how;
        } outage;
        struct {
            int is_reliable;
        } network;
        struct {
            int is_on;
        } setting; /* reordering, stalls */
        struct {
            int requests, replies, copies;
        } late_per_1000;
        struct {
            int number;
        } configuration; /* also of a change */
        struct {
            int version;
        } put;
        struct {
            int keys, bytes;
        } fill;
        struct {
            uint32_t groups;
            int times;
        } reshard; /* move_shard, regroup */
    };
};

static inline bool step_changes_members(const struct scenario_step *step)
{
    return step->voters != 0 || step->kind == DO_ADD || step->kind == DO_REMOVE;
}

/* For how long an "expect" with a time holds. */
static inline int expect_span_ms(const struct scenario_step *step)
{
    return step->for_ms > 0 ? step->for_ms : step->ms;
}

/* Copy the arguments of a step of like_steps.def to those of its call of the
 * harness, or back. The call's further arguments are left alone. */
void step_get_arguments(const struct scenario_step *step, int64_t *args);
void step_set_arguments(struct scenario_step *step, const int64_t *args);

/* Would each of them be within the range of its key? */
bool step_takes_arguments(enum scenario_kind kind, const int64_t *args);

/* The word for a kind of step in files, "elect"; static. */
const char *step_word(enum scenario_kind kind);

/* Write the step as a sentence without a full stop, "server 0 crashes". What
 * does not fit is cut. */
void step_sentence(const struct scenario_step *step, char *text, size_t size);

/* The same without its time. */
void step_clause(const struct scenario_step *step, char *text, size_t size);

/* Print all kinds of steps, the timed ones first: their words, their keys,
 * those that may be left out in [ ], and what they do. */
void steps_print(FILE *to);

/* Write the step's sentence after its number, and its note, as one line. */
void step_print(const struct scenario_step *step, size_t number, FILE *to);

/* For the message about a step that its author should give a time. */
#define SCENARIO_TIMED_ADVICE                                                  \
    "write a timed scenario, with a step such as {\"do\": \"partition\", "     \
    "\"with\": [\"leader\"], \"for_ms\": 3000, \"at_ns\": 2000000000}; "       \
    "'raftlab run --partition leader@2s-5s -o FILE.json' saves one"

/* ---- Scenarios ----------------------------------------------------------*/

/* The words for enum sim_policy (sim/sim.h), in files and elsewhere. */
enum { POLICY_WORDS = 7 };
extern const char *const policy_words[POLICY_WORDS];

struct lab_test;

/* What kind of scenario it is, and thus who plays it. It is in no file:
 * scenario_parse() derives it, and whoever builds a scenario sets it. */
enum scenario_form {
    SCENARIO_STEERED, /* each step waits for the one before */
    SCENARIO_SHARDED, /* likewise, with "groups" */
    SCENARIO_TIMED,   /* all steps have "at_ns" */
    SCENARIO_LIKE,    /* it names a test, and has the steps of like_steps.def */
};

/* A text may be NULL, a number 0: the file says nothing about it. */
struct scenario {
    enum scenario_form form;
    char *title;
    char *names; /* of the servers, with spaces between them; only for pages */
    char *like,
        *lab; /* the test whose servers and rules it uses, and its lab */
    const struct lab_test *test; /* that test, after like_bind() */
    uint64_t test_seed;          /* of that test's own random choices */
    int rotation;                /* the server that plays that test's role 0 */
    int then_ms;                 /* the run goes on after the last step */
    uint32_t first_groups; /* of the first configuration; 0: none is made */
    int patience_s;  /* in no file: a search's own limit for a call; 0: none */
    bool checks_all; /* in no file: it is a user's own (harness/all_checks.h) */
    int servers_named; /* the highest number in a step, plus 1 */
    int seeds;         /* that it takes to trust a pass */
    int servers;       /* with groups: in each, and in the controller */
    int groups;        /* of a sharded service */
    int clerks;        /* of a key/value service, for begin_put and its kin */
    uint32_t voters;   /* at first; 0: all servers, and they never change */
    uint64_t seed;     /* with which it was found */
    int policy;        /* likewise: enum sim_policy (sim/sim.h) */
    struct {
        int latency_us[2]; /* of messages: least and most */
    } network;
    bool drops; /* timed form: be ready for "drop" steps, even without one */
    bool watch_saves;    /* check that what was applied stays saved */
    bool watch_silences; /* check R5 throughout: harness/silences.h */
    bool no_snapshots;   /* unless a step asks for one */
    bool draw_snapshots; /* the seed chooses their interval: drawn.h */
    int draw_delay_ms;   /* the seed chooses a delay of messages, up to this */
    int snapshot_every;  /* entries, in place of 10 */
    enum unreachable unreachable; /* timed form */
    enum scenario_service service;
    int max_raft_state; /* bytes from which a service makes a snapshot */
    struct scenario_step *steps;
    size_t count;
    struct {
        char *verdict, *rule;
        char *detail; /* such as the function that crashes */
        int at_step;  /* from 1 */
        int index;    /* in the log */
    } breaks;         /* what a wrong Raft does */
    char *minimal;    /* how it was made small */
    struct {
        char *by, *impl, *raftlab, *hash;
    } origin;
};

static inline int scenario_servers(const struct scenario *scenario)
{
    return scenario->servers * (1 + scenario->groups);
}

static inline bool scenario_has(const struct scenario *scenario,
                                enum scenario_kind kind)
{
    for (size_t i = 0; i < scenario->count; i++) {
        if (scenario->steps[i].kind == kind) {
            return true;
        }
    }
    return false;
}

/* Has any step one of these traits? */
static inline bool scenario_has_any(const struct scenario *scenario,
                                    unsigned traits)
{
    for (size_t i = 0; i < scenario->count; i++) {
        if (kind_is(scenario->steps[i].kind, traits)) {
            return true;
        }
    }
    return false;
}

/* Does a service run above the Rafts? */
static inline bool scenario_has_clerks(const struct scenario *scenario)
{
    return scenario->service || scenario->clerks > 0 ||
           scenario_has_any(scenario, OF_CLERK);
}

/* Read a file. False: it is no scenario, and error has one line: name, line and
 * what to do. Release a scenario that was read. */
bool scenario_read(const char *path, struct scenario *scenario,
                   char error[SCENARIO_ERROR_BYTES]);
void scenario_release(struct scenario *scenario);

/* The same from memory; name stands in messages. */
bool scenario_parse(const char *name, struct bytes text,
                    struct scenario *scenario,
                    char error[SCENARIO_ERROR_BYTES]);

/* Write it as a file that reads back as the same scenario. Errors are left in
 * the stream. */
void scenario_write(const struct scenario *scenario, FILE *to);

/* The same as a text, to be freed with free(). */
char *scenario_text(const struct scenario *scenario);

/* Print a line with the keys that change what its steps do, if it has any. */
void scenario_print_settings(const struct scenario *scenario, FILE *to);

/* Free what a step owns. */
void step_release(struct scenario_step *step);

#endif
