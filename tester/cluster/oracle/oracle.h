/* oracle.h - checks every Raft of every test at every event.
 * Layer: tester/cluster/oracle; includes base and raftapi.
 *
 * The tester shows the oracle the events that it sees anyway: results of
 * raft_start() and raft_get_state() (oracle_calls.h), messages of the apply
 * channels and starts of servers (oracle_apply.h), and what implementations say
 * by lab_state() (oracle_report.c). The oracle never calls a server. Each event
 * takes constant time; a snapshot takes one pass over its bytes.
 *
 * The rules hold for every correct Raft under every schedule. The .c file of
 * each header says why:
 *
 *   election safety          at most one server claims to lead a term
 *   terms never go back      per server, over crashes too
 *   leader append-only       a leader never returns one index twice in a term
 *   indexes start at 1       no command gets index 0
 *   state machine safety     equal commands at equal indexes
 *   commands are kept        what is applied is a submitted command, unchanged
 *   apply order              one index after the other, no gaps, no repeats;
 *                            snapshots only move forward
 *   snapshot content         a snapshot holds the commands up to its index
 *   an entry keeps its term  also in a snapshot; only where a test asks
 *   commit never goes back   per server, within one life
 *   commit within the log    commit index <= last index
 *   apply after commit       applied index <= commit index
 *   role change              no leader becomes candidate in its own term
 *   leader completeness      what was committed in a term is in the log of
 *                            every leader of a later term
 *   no commit, no leader without a majority
 *                            a majority has saved the command, or the vote, and
 *                            the server can know that
 *   a stable leader          nobody leaves the term of a leader that all hear
 *
 * Not thread-safe: one OS thread, or the caller's lock. Nothing waits. */
#ifndef TESTER_CLUSTER_ORACLE_ORACLE_H
#define TESTER_CLUSTER_ORACLE_ORACLE_H

#include "raftapi/service.h"
#include "tester/cluster/oracle/oracle_apply.h"
#include "tester/cluster/oracle/oracle_calls.h"
#include "tester/cluster/oracle/oracle_causes.h"
#include "tester/cluster/oracle/oracle_members.h"
#include "tester/cluster/oracle/oracle_names.h"

/* Called with the rule and a sentence for each violation. It need not return;
 * if it does, the oracle treats the event as if it were lawful. */
typedef void (*oracle_broken)(void *context, const char *rule,
                              const char *sentence);

/* Watch one Raft group: `servers` servers with the numbers from `first` on. */
struct oracle *oracle_new(int first, int servers, oracle_broken broken,
                          void *context);
void oracle_free(struct oracle *oracle);

/* Send warnings to this function, which must return. Without one, the oracle
 * drops them. */
void oracle_warn_by(struct oracle *oracle, oracle_broken warn);

/* From now on reports by lab_state() cause only calls of `warn`, which must
 * return, and no other rule learns anything from them: a Raft gets the verdict
 * that it would get without them. Call it before any server boots. */
void oracle_set_reports_aside(struct oracle *oracle, oracle_broken warn);

/* Commands and snapshots are those of a service: only check that commands are
 * equal and where snapshots end. */
void oracle_of_service(struct oracle *oracle);

/* Check a report of a server. */
void oracle_saw_report(struct oracle *oracle,
                       const struct lab_state_report *report);

/* For the rule of a stable leader: has each server run, and heard each other,
 * since this time and for so long that it has heard its leader? Without such a
 * function the rule is silent. The context is that of oracle_new(). */
void oracle_expect_stability(struct oracle *oracle,
                             bool (*undisturbed)(const void *context,
                                                 sim_ns since));

/* What is known of a server, for failure texts. */
struct oracle_view {
    bool reported; /* it called lab_state() in its present life: all is known */
    bool asked;    /* else from the last result of raft_get_state() or
                    * raft_start(): the term, leader or not, at that time */
    sim_ns at;
    uint64_t term;
    enum lab_role role;
    uint64_t commit_index, last_index;
    uint64_t delivered; /* its last index in this life, even a wrong one */
};
struct oracle_view oracle_look(const struct oracle *oracle, int server);

/* What a server has returned and delivered in its present life. A test may act
 * on this, because lab_state() has no part in it. Indexes are 0 for "none". */
struct oracle_results {
    struct raft_state state; /* at its last call */
    uint64_t took;           /* the last index that it gave in that term */
    uint64_t command;        /* the last index that it delivered as a command */
    uint64_t snapshot;       /* where its last snapshot ends */
};
struct oracle_results oracle_results(const struct oracle *oracle, int server);

#endif
