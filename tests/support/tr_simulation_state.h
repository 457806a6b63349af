/* tr_simulation_state.h - the cluster simulator of traft: its state, and that
 * of its checks. Layer: tests. */
#ifndef TESTS_SUPPORT_TR_SIMULATION_STATE_H
#define TESTS_SUPPORT_TR_SIMULATION_STATE_H

#include "tests/support/tr_simulation.h"
#include "traft/traft.h"

enum { SIM_NODES = 7, SIM_KEYS = 4, SIM_CLIENTS = 3, SIM_READS = 32 };

/* The application: registers, and the last request of each client. */
struct machine {
    uint64_t value[SIM_KEYS];
    int64_t session[SIM_CLIENTS + 1];
};

struct host {
    struct tr_config config;
    struct tr_node *node; /* NULL: crashed */
    struct tr_saved saved;
    bool saves_parts;   /* as wire.h describes; */
    struct bytes parts; /* all but the last one */
    struct machine machine;
    struct machine earlier;       /* when it had exactly the slots */
    int64_t earlier_end;          /* below this one; 0: never */
    int64_t up_at;                /* when it starts again */
    int64_t ahead, fast_permille; /* of its clock */

    /* As they were after the last event. */
    struct tr_ballot voted_for, committer;
    struct tail_bitmap committed, applied;
};

/* What is known of a slot. */
struct fact {
    struct tr_record *final; /* NULL: nobody has had it as a final one */
    bool is_committed, is_executed;
    struct tr_ballot ballot; /* under which it was committed first */
    uint64_t witness;        /* of the state after its execution */
};

/* The log of a leadership. */
struct epoch {
    struct tr_ballot ballot;
    int64_t sync_end;
    struct tr_record **log; /* by slot; NULL: none, or purged when elected */
    size_t count;
};

struct read_asked {
    uint64_t token; /* 0: free */
    struct tail_bitmap answered;
};

struct flight {
    int64_t at;
    struct tr_message message;
};

struct simulation {
    uint64_t key, draws;
    int64_t now;
    bool quiet;  /* faults have stopped */
    bool steady; /* the configuration stays */
    bool sturdy; /* no node crashes */
    uint64_t loss, repeats, keys, busy;
    /* Bit i: on which side of a cut i is; it hears nobody; it and the others of
     * this set do not hear each other. */
    uint64_t side, deaf, apart;
    uint64_t burst; /* commands at once, at most */
    bool wide;      /* options and sizes are drawn from their whole ranges */
    bool small;     /* most snapshots and batches go in parts */
    bool any_times; /* also those with which traft.h promises no progress */
    struct tr_config shared; /* what all nodes begin their draws with */
    int64_t lease;
    int64_t id_offset; /* from the number of a host to its id */
    int count;
    struct tr_cluster first;
    struct host hosts[SIM_NODES + 1]; /* from 1 */
    struct flight *flights;
    size_t flight_count, flight_room;
    uint64_t tokens;

    struct fact *facts; /* by slot */
    int64_t fact_count;
    const struct tr_record *config; /* the last final one; NULL: the first */
    struct epoch *epochs;
    size_t epoch_count;
    struct tail_bitmap answered;
    struct read_asked reads[SIM_READS];

    struct simulation_result result;
};

uint64_t simulation_below(struct simulation *sim, uint64_t bound);
int64_t simulation_clock_of(const struct simulation *sim,
                            const struct host *host);

/* ---- tr_simulation_requests.c --------------------------------------------*/

void simulation_propose(struct simulation *sim, struct host *host);
void simulation_read(struct simulation *sim, struct host *host);
void simulation_reconfigure(struct simulation *sim, struct host *host);

/* ---- tr_simulation_options.c ---------------------------------------------*/

void simulation_draw_shared(struct simulation *sim);
void simulation_draw_config(struct simulation *sim, struct tr_config *config);

/* ---- tr_simulation_bytes.c -----------------------------------------------*/

void simulation_save(struct simulation *sim, struct host *host,
                     const struct tr_change *change);

/* Replace the saved state by what its bytes decode to. */
void simulation_reload(struct simulation *sim, struct host *host);
void simulation_check_size(struct simulation *sim, const struct host *host,
                           const struct tr_message *m);

/* ---- tr_simulation_check.c -----------------------------------------------*/

void simulation_broken(struct simulation *sim, const char *what);

/* After a node has saved a change, or NULL. */
void simulation_check(struct simulation *sim, struct host *host,
                      const struct tr_change *change);
void simulation_execute(struct simulation *sim, struct host *host,
                        const struct tr_record *record);
void simulation_check_answer(struct simulation *sim, struct host *host,
                             const struct tr_answer *answer);
void simulation_note_read(struct simulation *sim, uint64_t token);

/* The token of a command tells its number. */
uint64_t simulation_token(struct simulation *sim, int64_t number);

/* A node starts again; or has another state. */
void simulation_forget(struct host *host);

void simulation_free_checks(struct simulation *sim);

#endif
