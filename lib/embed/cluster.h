/* cluster.h - a cluster of Raft peers in your own program (docs/embed.md).
 * Layer: embed; public. Link with pkg-config raftlab-raft or raftlab-kvraft.
 *
 *     static void body(struct raftlab_cluster *cluster, void *argument)
 *     {
 *         raftlab_commit(cluster, bytes_of_text("x"), SIM_SECOND);
 *         raftlab_partition(cluster, RAFTLAB_PEER(0));
 *         ...
 *     }
 *     struct raftlab_options options = {.seed = 7, .peers = 5};
 *     struct raftlab_result result = raftlab_run_raft(&options, body, NULL);
 *
 * Threads. Any thread may begin a run, and runs take turns. Call all other
 * functions from the body, or from a thread of raftlab_spawn(). These threads
 * run one at a time, and give way only in functions that wait. So they need no
 * mutex, and must not wait in any other way than by the functions here.
 *
 * Errors. No function returns an error. A broken rule of Raft, a crash of a
 * peer's code, the time limit, raftlab_fail() and a wrong argument each end the
 * run at once, without unwinding any stack. The result then says why. An
 * exception that leaves the body or one of its threads fails the run, too.
 *
 * Ownership. Arguments are borrowed for the call. All that is returned belongs
 * to the cluster, which lives until its run ends, so you free nothing.
 *
 * Times are in nanoseconds: write 50 * SIM_MS or 2 * SIM_SECOND. */
#ifndef EMBED_CLUSTER_H
#define EMBED_CLUSTER_H

#include "base/version.h"
#include "labrpc/network.h"
#include "persister/store.h"
#include "raftapi/raftapi.h"

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Runs ---------------------------------------------------------------*/

enum { RAFTLAB_PEERS_MAX = 32 };

struct raftlab_options {
    uint64_t seed; /* the same seed gives the same run */
    int peers;     /* from 1 to RAFTLAB_PEERS_MAX */
    /* OS threads and real time. Such a run cannot be repeated, and is the last
     * of its process. */
    bool real;
    sim_ns time_limit;      /* after which the run fails; 0: two minutes */
    enum sim_policy policy; /* of the scheduler; 0: SIM_RANDOM */
    int64_t max_raft_state; /* as in struct kv_config; 0: no snapshots */
    const char *log; /* topics of lab_log() to print on stderr, or "all" */
    /* The path of a plug-in, whose Raft and service take the place of the
     * linked ones. Each peer gets private globals, as in a grade. NULL: none.
     */
    const char *impl;
    /* The file in which a failed run keeps its tape, or a folder for a file per
     * failure. NULL: what the variable RAFTLAB_TAPE names. "": no tape. A file
     * that is no tape is never replaced. */
    const char *tape;
};

enum raftlab_outcome {
    RAFTLAB_PASSED,
    RAFTLAB_FAILED,    /* a rule or a check of yours is broken */
    RAFTLAB_UNDECIDED, /* the check of the history, or the machine, gave up */
    RAFTLAB_MISUSED, /* a call against its contract, or code that needs impl */
};

struct raftlab_result {
    enum raftlab_outcome outcome;
    uint64_t hash;   /* of all events; equal for equal simulated runs */
    sim_ns ended_at; /* since the run began */
    char rule[48];   /* that was broken, such as "election safety"; or "" */
    char text[3072]; /* for people: the seed, the code, and what has happened */
    /* After a failure, a line for each thread that says what it waits for. It
     * is valid until the calling thread's next run. */
    const char *threads;
    char code[512]; /* that ran, such as "the reference Raft"; "": none did */
    bool has_own_raft, has_own_service; /* false: no such code of yours ran */
    int warnings;                       /* in the text; they fail no run */
};

struct raftlab_cluster;
typedef void (*raftlab_body)(struct raftlab_cluster *cluster, void *argument);

/* The structs above may grow with each version. So the linker knows the two
 * functions below by names that include it, and refuses an object that was
 * compiled for another: "undefined reference" means that you must recompile. */
#define RAFTLAB_INNER_VERSIONED(name) __asm__(#name "." RAFTLAB_VERSION)

/* Start the peers on a network without faults, and run the body. When it and
 * the threads of raftlab_spawn() have returned, kill the peers. Blocks until
 * the run has ended. */
struct raftlab_result raftlab_run_raft(const struct raftlab_options *options,
                                       raftlab_body body, void *argument)
    RAFTLAB_INNER_VERSIONED(raftlab_run_raft);

/* The same with a key/value server above each Raft. At the end, it checks the
 * history of the clerks. Only raftlab-kvraft has this function. */
struct raftlab_result raftlab_run_kv(const struct raftlab_options *options,
                                     raftlab_body body, void *argument)
    RAFTLAB_INNER_VERSIONED(raftlab_run_kv);

/* End the run as failed, with a sentence as for printf(). */
void raftlab_fail(const char *format, ...)
    __attribute__((noreturn, format(printf, 1, 2)));

/* The same, unless a fact holds. */
#define RAFTLAB_REQUIRE(fact)                                                  \
    ((fact)                                                                    \
         ? (void)0                                                             \
         : raftlab_fail("%s:%d: %s does not hold", __FILE__, __LINE__, #fact))

/* Let the peers and your other threads run for a while. */
void raftlab_sleep(struct raftlab_cluster *cluster, sim_ns duration);

/* Start another thread of yours; and, in the body, wait until all of them have
 * returned. */
void raftlab_spawn(struct raftlab_cluster *cluster, raftlab_body thread,
                   void *argument);
void raftlab_join_all(struct raftlab_cluster *cluster);

/* ---- Start, GetState and ApplyMsg ---------------------------------------
 * Peers are numbered from 0. One that is down or paused answers that it does
 * not lead, in term 0. The first three functions wait for the peer's own. */

struct raft_state raftlab_get_state(struct raftlab_cluster *cluster, int peer);

/* This function and the next two are for raftlab_run_raft(), where you are the
 * service. */
struct raft_start raftlab_start(struct raftlab_cluster *cluster, int peer,
                                struct bytes command);

/* Hand a peer your snapshot of all that it has applied up to an index. */
void raftlab_snapshot(struct raftlab_cluster *cluster, int peer, uint64_t index,
                      struct bytes snapshot);

/* Take the next message that a peer has applied in its present or last life.
 * False: none has come in time. Messages queue up until you take them. A zero
 * follows msg->bytes, which are valid until the next call for this peer. */
bool raftlab_receive(struct raftlab_cluster *cluster, int peer, sim_ns timeout,
                     struct apply_msg *msg);

/* Wait for a leader in whose term a majority is, all up, connected and on its
 * side of the partition, and return it. -1: there was none in time. */
int raftlab_await_leader(struct raftlab_cluster *cluster, sim_ns timeout);

/* Start a command on that leader, wait until a peer has applied it, and return
 * its index. 0: that has not happened in time, but still may. If leaders change
 * meanwhile, the command is started again, and may be committed twice. For
 * raftlab_run_raft(). */
uint64_t raftlab_commit(struct raftlab_cluster *cluster, struct bytes command,
                        sim_ns timeout);

/* How many peers have applied an index, in any of their lives. A snapshot that
 * covers it counts. Does not wait. */
int raftlab_applied_count(struct raftlab_cluster *cluster, uint64_t index);

/* ---- Kill, crashes and the Persister ------------------------------------
 * A peer that is down keeps what it had saved when it was stopped. */

/* Call raft_kill() or kv_kill(), and wait until the peer's threads have ended.
 * The run fails if they do not. No effect if the peer is down. */
void raftlab_kill(struct raftlab_cluster *cluster, int peer);

/* Stop the peer's threads where they are, and destroy its memory. Real threads
 * cannot be stopped, so there this is raftlab_kill(). */
void raftlab_crash(struct raftlab_cluster *cluster, int peer);

/* Crash the peer if it is up, drop the messages that you have not received from
 * it, and make it again from its persister. Waits for raft_make(). */
void raftlab_restart(struct raftlab_cluster *cluster, int peer);

bool raftlab_is_up(struct raftlab_cluster *cluster, int peer);

/* Stop all threads of a peer, as a long garbage collection would, and let them
 * go on. Its clock keeps running. A kill or a crash ends the pause. These wait
 * only while another thread restarts or kills it. Not on real threads. */
void raftlab_pause(struct raftlab_cluster *cluster, int peer);
void raftlab_resume(struct raftlab_cluster *cluster, int peer);

/* For persister_state() and its kin, whose results you free. It is valid until
 * the peer is killed, crashed or restarted. */
struct persister *raftlab_persister(struct raftlab_cluster *cluster, int peer);

/* ---- The network --------------------------------------------------------
 * Faults, partitions and disconnections outlast restarts. Nothing here waits.
 */

/* Set the drop rate and the delays of all messages, in place of any others. */
void raftlab_set_faults(struct raftlab_cluster *cluster,
                        struct labrpc_faults faults);

/* The same for the messages from one peer to another, but not for those in the
 * other direction. Each may also be RAFTLAB_CLERKS, or LABRPC_ANY_HOST. */
enum { RAFTLAB_CLERKS = RAFTLAB_PEERS_MAX };
void raftlab_set_link(struct raftlab_cluster *cluster, int from, int to,
                      struct labrpc_faults faults);

/* Separate a set of peers, such as RAFTLAB_PEER(0) | RAFTLAB_PEER(3), from the
 * others, in place of any earlier partition. Clerks reach both sides. */
#define RAFTLAB_PEER(peer) (UINT64_C(1) << ((peer) & 63))
void raftlab_partition(struct raftlab_cluster *cluster, uint64_t side);

/* End the partition. Drops, delays and disconnections go on. */
void raftlab_heal(struct raftlab_cluster *cluster);

/* Cut a peer off from all other peers, but not from clerks; and undo that. */
void raftlab_disconnect(struct raftlab_cluster *cluster, int peer);
void raftlab_connect(struct raftlab_cluster *cluster, int peer);
bool raftlab_is_connected(struct raftlab_cluster *cluster, int peer);

/* The modes of MIT's network, which labrpc/network.h describes. At first it is
 * reliable, and the other two are off. */
void raftlab_set_reliable(struct raftlab_cluster *cluster, bool yes);
void raftlab_set_long_delays(struct raftlab_cluster *cluster, bool yes);
void raftlab_set_long_reordering(struct raftlab_cluster *cluster, bool yes);

/* The requests that have reached a peer in its present life; all calls that
 * were made in this run; and the bytes of their arguments and replies. */
uint64_t raftlab_rpc_count(struct raftlab_cluster *cluster, int peer);
uint64_t raftlab_rpc_total(struct raftlab_cluster *cluster);
uint64_t raftlab_rpc_bytes(struct raftlab_cluster *cluster);

/* ---- Clerks: for raftlab_run_kv() ---------------------------------------*/

struct raftlab_clerk;

/* Make a client. It serves one call at a time, so give each thread its own. */
struct raftlab_clerk *raftlab_clerk_new(struct raftlab_cluster *cluster);

/* Let a clerk reach only this set of peers: `side` or `~side` of a partition,
 * or UINT64_MAX for all, as at first. Any of your threads may do this, even
 * during the clerk's call. Does not wait. */
void raftlab_clerk_connect(struct raftlab_clerk *clerk, uint64_t peers);

/* As in kvraft/kvraft.h: each waits until it has taken effect, which needs a
 * majority. A zero follows the value, which is valid until the clerk's next
 * call. */
struct bytes raftlab_get(struct raftlab_clerk *clerk, struct bytes key);
void raftlab_put(struct raftlab_clerk *clerk, struct bytes key,
                 struct bytes value);
void raftlab_append(struct raftlab_clerk *clerk, struct bytes key,
                    struct bytes value);

/* Fail the run unless the calls of all clerks so far are linearizable. */
void raftlab_check_history(struct raftlab_cluster *cluster);

/* ---- What your files contribute by including this one -------------------*/

/* A linker skips a library of which it needs nothing yet, and would then take
 * the references. These lines ask for your code, but do not require it. */
__asm__(".globl raft_rpcs\n.globl kv_rpcs");

#ifdef __cplusplus
}
#endif

#ifdef __cpp_exceptions
#include "embed/catching.hpp"
#endif

#endif
