/* drawing.h - what the operations of an episode have in common.
 * Layer: tester/cluster/episode, internal. Call it on the body's fiber. */
#ifndef TESTER_CLUSTER_EPISODE_DRAWING_H
#define TESTER_CLUSTER_EPISODE_DRAWING_H

#include "tester/cluster/episode/episode.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/scenario/steer.h"

enum { OFFERS_MAX = 2 * EPISODE_STEPS_MAX };

/* Long enough for most election timeouts, and for a heartbeat and its reply. */
enum { TIMEOUT_MS = 1100, BEAT_MS = 350 };

struct drawing {
    struct cluster *c;
    struct scenario scenario; /* so far */
    struct scenario_step steps[EPISODE_STEPS_MAX];
    uint64_t key, draws; /* the stream of the present operation */

    /* Drawn once. Odds are out of 8. */
    unsigned uses; /* enum use */
    int burst_most, bytes_most, ms_most;
    unsigned trigger_odds, loneliness;
    bool holds;   /* messages may be held, besides being lost */
    bool shields; /* a leader hears nothing once another server stands */

    /* What it has seen. */
    unsigned leaders; /* that say so */
    int leader;       /* of the highest term that has had one, */
    uint64_t leader_term;
    uint64_t top_term;
    bool elected;   /* that leader is new, and no operation has reacted yet */
    bool inherited; /* it has committed without a command of its own term */
    int committer;  /* the server that applied the highest index first */
    uint64_t highest;
    uint64_t contested; /* an index that two leaders have given away */
    uint64_t saved_bytes, saves[SCENARIO_SERVERS_MAX];

    /* What it has done. */
    int subject;         /* the server of the last event or fault */
    unsigned backers;    /* that voted in the last election by script */
    bool closed;         /* a lasting link may be cut or held */
    uint64_t rival_term; /* a voter is cut off from the leader of this term */
    bool has_reigned_long;
    unsigned held_from, held_to; /* the links that were last held */
    int named;                   /* commands */
    struct raft_members offered; /* of the last change that was taken */
    struct offer {
        uint64_t value, index, term;
    } offers[OFFERS_MAX]; /* the first and last command of each burst */
    size_t offer_count;
};

/* ---- Chance -------------------------------------------------------------*/

unsigned below(struct drawing *d, uint64_t bound);
bool one_in(struct drawing *d, uint64_t n);
bool by_odds(struct drawing *d, unsigned out_of_eight);

/* From 1 to most, each power of two being as likely. */
int draw_log(struct drawing *d, int most);

/* The number of one of these weights, each as likely as it is heavy. */
size_t weighted(struct drawing *d, const unsigned *weights, size_t count);

/* A member of a set, or any server if it is empty. */
int one_of(struct drawing *d, unsigned servers);
unsigned some_of(struct drawing *d, unsigned servers);

/* Mostly the leader or the subject, because faults matter when they meet. */
int aim(struct drawing *d, unsigned among);

/* Mostly the newest leader, but also one that it has replaced. */
int some_leader(struct drawing *d);

/* How long a leader or a cluster runs, and which event ends that early. */
int draw_ms(struct drawing *d);
void draw_trigger(struct drawing *d, struct scenario_step *step);

/* Set the count and the bytes of a submit or an offer. */
void draw_burst(struct drawing *d, struct scenario_step *step);

/* Set the members of a change. */
void draw_members(struct drawing *d, struct scenario_step *step);

/* ---- The cluster --------------------------------------------------------*/

unsigned everyone(const struct drawing *d);
unsigned running(const struct drawing *d);
unsigned voters_now(const struct drawing *d);

/* Have two leaders given away an index that nobody has applied yet? */
bool is_contested(const struct drawing *d);

/* Has a leader of an earlier term taken a command that nobody has applied? */
bool is_undecided(const struct drawing *d);

/* A number that orders servers as a voter orders their logs, as far as their
 * saved commands tell. */
uint64_t log_rank(const struct drawing *d, int server);

/* Has the episode used up its budget of steps, messages or bytes? */
bool is_spent(const struct drawing *d);

/* Play a step, and name its command if that is "?". False: it was refused. */
bool play(struct drawing *d, struct scenario_step step);
#define PLAY(d, what, ...)                                                     \
    play((d), (struct scenario_step){.kind = DO_##what, __VA_ARGS__})

/* ---- Operations ---------------------------------------------------------*/

/* steered.c: one clock runs at a time. */
void op_reign(struct drawing *d);
void op_lead(struct drawing *d);
void op_compact_early(struct drawing *d);
void op_stand(struct drawing *d);
void op_release(struct drawing *d);

/* running.c: all clocks run, and links last. */
void op_offer(struct drawing *d);
void op_change(struct drawing *d);
void op_transfer(struct drawing *d);
void op_read(struct drawing *d);
void op_cut(struct drawing *d);
void op_hold(struct drawing *d);
void op_mend(struct drawing *d);
void op_move(struct drawing *d);
void op_slow(struct drawing *d);
void op_estrange(struct drawing *d);
void op_overthrow(struct drawing *d);

/* With running clocks, a request is best followed by a fault, and a fault by
 * its repair. */
enum phase { REQUEST, FAULT, REPAIR, PHASES };
enum phase draw_phase(struct drawing *d, enum phase last);

/* Let a drawn time pass between two phases, and react to new leaders. */
void pass_between(struct drawing *d, enum phase last, enum phase next);

/* recovery.c: crashes, and demands of progress. */
void op_crash(struct drawing *d);
void snapshot_at(struct drawing *d, int server); /* if it has applied more */
void op_snapshot(struct drawing *d);
void op_disk(struct drawing *d);
void op_rejoin(struct drawing *d);
void op_calm(struct drawing *d);
void op_blackout(struct drawing *d);

/* Crash everyone if the last commit was inherited. Was it? */
bool test_inheritance(struct drawing *d);

/* The demand with which every episode ends. */
void demand_at_end(struct drawing *d);

/* Try to elect a server, in steered.c. Its voters are restarted if need be. */
bool elect(struct drawing *d, int server, unsigned voters);

#endif
