/* drawing.h - what the operations of an episode have in common.
 * Layer: tester/cluster/episode, internal. Call it on the body's fiber. */
#ifndef TESTER_CLUSTER_EPISODE_DRAWING_H
#define TESTER_CLUSTER_EPISODE_DRAWING_H

#include "tester/cluster/episode/episode.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/scenario/steered/steer.h"

enum { OFFERS_MAX = 2 * EPISODE_STEPS_MAX };

/* TIMEOUT_MS covers most election timeouts, and HEARTBEAT_MS covers a heartbeat
 * and its reply. */
enum { TIMEOUT_MS = 1100, HEARTBEAT_MS = 350 };

/* Odds are counted in eighths. */
enum { ODDS_ALWAYS = 8 };

/* A burst of more commands than this counts as large. */
enum { SMALL_BURST_MOST = 16 };

/* A step that awaits no heartbeat or timeout lasts at most this long. */
enum { MOMENT_MS = 32 };

struct drawing {
    struct cluster *c;
    struct scenario scenario; /* the steps played so far */
    struct scenario_step steps[EPISODE_STEPS_MAX];
    struct cluster stream; /* the present operation draws from this handle */

    /* These settings are drawn once for each episode. */
    unsigned uses; /* enum use */
    int burst_most, bytes_most, ms_most;
    unsigned trigger_odds;   /* that an event ends a step early */
    unsigned isolation_odds; /* that a leader reaches no follower */
    bool may_hold;           /* messages may be held, besides being lost */
    /* A leader hears nothing once another server stands. */
    bool hides_elections;

    /* What the episode has observed. */
    unsigned leaders; /* the servers that claim to lead */
    int leader;       /* the leader with the highest term so far */
    uint64_t leader_term;
    uint64_t top_term;
    bool leader_is_new; /* no operation has reacted to this leader yet */
    bool committed_old; /* the leader committed before taking a command */
    int committer;      /* the server that applied the highest index first */
    uint64_t highest;
    uint64_t contested; /* two leaders have assigned this index */
    uint64_t saved_bytes, saves[SCENARIO_SERVERS_MAX];

    /* What the episode has done. */
    int operations;       /* that have ended */
    int last_target;      /* the server of the last event or fault */
    unsigned last_voters; /* the voters of the last steered election */
    bool closed;          /* a lasting link may be cut or held */
    uint64_t rival_term;  /* a voter is cut off from the leader of this term */
    bool has_led_long;
    unsigned held_from, held_to; /* the links that were last held */
    int named;                   /* how many commands have a name */
    struct raft_members offered; /* the last change that was accepted */
    struct offer {
        uint64_t value, index, term;
    } offers[OFFERS_MAX]; /* the first and last command of each burst */
    size_t offer_count;
};

/* ---- Chance -------------------------------------------------------------*/

unsigned below(struct drawing *d, uint64_t bound);
bool one_in(struct drawing *d, uint64_t n);
bool by_odds(struct drawing *d, unsigned out_of_eight);

/* Draw a number from 1 to most. Each power of two is equally likely. */
int draw_log(struct drawing *d, int most);

/* Draw an index, with a probability in proportion to its weight. */
size_t weighted(struct drawing *d, const unsigned *weights, size_t count);

/* Draw a member of a set, or any server if the set is empty. */
int one_of(struct drawing *d, unsigned servers);
unsigned some_of(struct drawing *d, unsigned servers);

/* Draw the target of a fault. It is usually the leader or the last target,
 * because many bugs need several faults at one server. */
int draw_target(struct drawing *d, unsigned among);

/* Draw the newest leader, or sometimes one that it has replaced. */
int some_leader(struct drawing *d);

/* Draw how long a leader or a cluster runs, and which event ends that early. */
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

/* Have two leaders assigned an index that nobody has applied yet? */
bool is_contested(const struct drawing *d);

/* Has a leader of an earlier term taken a command that nobody has applied? */
bool is_undecided(const struct drawing *d);

/* Return a number that orders servers as a voter orders their logs, as far as
 * their saved commands tell. */
uint64_t log_rank(const struct drawing *d, int server);

/* Has the episode used up its budget of steps, messages or bytes? */
bool is_over_budget(const struct drawing *d);

/* Play a step, and name its command if that is "?". False: it was refused. */
bool play(struct drawing *d, struct scenario_step step);
#define PLAY(d, what, ...)                                                     \
    play((d), (struct scenario_step){.kind = DO_##what, __VA_ARGS__})

/* ---- Operations ---------------------------------------------------------*/

/* steered.c: one clock runs at a time. */
void op_new_leader(struct drawing *d);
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
void op_repair(struct drawing *d);
void op_disturb_message(struct drawing *d);
void op_slow(struct drawing *d);
void op_cut_follower(struct drawing *d);
void op_isolate_leader(struct drawing *d);

/* With running clocks, a request is best followed by a fault, and a fault by
 * its repair. */
enum phase { REQUEST, FAULT, REPAIR, PHASES };
enum phase draw_phase(struct drawing *d, enum phase last);

/* Let a drawn time pass between two phases, and react to new leaders. */
void wait_between(struct drawing *d, enum phase last, enum phase next);

/* recovery.c: crashes, and demands of progress. */
void op_crash(struct drawing *d);
void snapshot_at(struct drawing *d, int server); /* if it has applied more */
void op_snapshot(struct drawing *d);
void op_disk(struct drawing *d);
void op_rejoin(struct drawing *d);
void op_crash_in_save(struct drawing *d);
void op_require_progress(struct drawing *d);
void op_restart_all(struct drawing *d);

/* Restart all servers if a leader has just committed entries of earlier terms
 * before taking a command. Returns whether it did so. */
bool restart_if_old_commit(struct drawing *d);

/* Draw a minimal quorum. The servers of `kept` are the last to be left out, and
 * those of `avoided` the first. */
unsigned draw_quorum(struct drawing *d, unsigned kept, unsigned avoided);

/* Require that a quorum catches up, and in half of the cases that it commits.
 */
void demand_of(struct drawing *d, unsigned quorum);

/* Require the progress with which every episode ends. */
void demand_at_end(struct drawing *d);

/* outdated.c: a server acts on a message, or on knowledge, that is old. */
void op_replay(struct drawing *d);
void op_reach_in_turn(struct drawing *d);
void op_leader_returns(struct drawing *d);
void op_outdated_rival(struct drawing *d);

/* Try to elect a server, in steered.c. Its voters are restarted if need be. */
bool elect(struct drawing *d, int server, unsigned voters);

#endif
