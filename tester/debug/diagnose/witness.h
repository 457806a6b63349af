/* witness.h - what a diagnosis has seen of a run.
 * Layer: tester/debug/diagnose, internal. diagnose.h has the index. */
#ifndef TESTER_DEBUG_DIAGNOSE_WITNESS_H
#define TESTER_DEBUG_DIAGNOSE_WITNESS_H

#include <inttypes.h>

#include "base/text.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/debug/view/reading.h"
#include "tester/run/process/variables.h"

enum {
    CLAIM_BYTES = 640,
    METHOD_BYTES = 40,
    REPLY_BYTES = 64,
    THREAD_BYTES = 64,
    VOTES_KEPT = 256,
    CALLS_KEPT = 1 << 15,
};

/* The longest silence of a leader (docs/raft-contract.md, R5), and a message's
 * way. */
#define SILENCE_MOST (330 * SIM_MS)

/* A statement about one event. */
struct claim {
    char text[CLAIM_BYTES]; /* "": none */
    sim_ns at;
    int server;
    struct sim_site site;       /* no frames: the place is not known, */
    char handler[METHOD_BYTES]; /* or is this function, or on_<this> */
};

/* A request, from its sending to its end. */
struct passage {
    uint64_t call;
    int from, to;
    char method[METHOD_BYTES];
    struct request request;
    sim_ns sent_at, delivered_at;
    uint64_t arrival; /* the receiver's `arrivals`, if no handler ran then */
    bool handled;     /* a handler is running */
    /* The receiver when the request arrived: */
    uint64_t term_before, last_before, saves_before;
    bool mismatched, matched; /* its log, at the entry before the new ones */
    bool vote_preset; /* its saved vote named a sender that had not yet asked */
    bool log_newer;   /* than the candidate's */
};

/* A reply, as it was sent. */
struct quote {
    struct record_type *type; /* NULL: none, or it was too long */
    uint8_t bytes[REPLY_BYTES];
    size_t size;
};

/* The calls of one host to one server. */
struct link {
    sim_ns sent_at;
    bool cut;                    /* the last call could not arrive */
    uint64_t calls, resent;      /* since the start; resent counts entries */
    uint64_t asks[ASKS];         /* the calls of each kind, */
    uint64_t heartbeats;         /* of which these had no entries */
    uint64_t most_entries;       /* in one request */
    struct sim_site sites[ASKS]; /* of the last call of each kind */
    struct passage last;         /* that was answered, */
    struct answer answer;        /* with this, */
    struct quote reply;
    sim_ns answered_at;
    uint64_t alike; /* this many last ones had the same request and reply */
    uint64_t digest;
    uint64_t arrived_term; /* the highest of a request that has arrived */
    /* Of the caller's latest term as leader: */
    uint64_t term;
    uint64_t sent_end;  /* the highest index that it has sent, */
    uint64_t accepted;  /* that the follower has accepted, */
    uint64_t confirmed; /* and of which the reply has come back */
    uint64_t told;      /* the highest commit index that it could take over */
    sim_ns accepted_at; /* when `accepted` last grew */
    uint64_t refusals, snapshots; /* since `accepted` last grew */
    struct {
        uint64_t term, index;
        sim_ns at;
    } former; /* the last confirmation that belongs to an earlier term */
    struct passage refused; /* the recent refusal that says most, */
    struct quote refusal;
    struct answer hint;
    bool baseless; /* the follower's log matched */
    sim_ns refused_at;
    uint64_t first_refused; /* and the index in the first */
    uint64_t lowest_refused;
    sim_ns lowered_at;
    uint64_t once_confirmed; /* the highest in any earlier term */
    sim_ns snapshot_at;      /* when it last sent one, with whatever term */
    struct passage early;    /* entries sent before indexes were understood */
};

/* What a server had promised, but not saved. */
enum debt { OWES_VOTE, OWES_ENTRY, OWES_SNAPSHOT, DEBTS };

enum function {
    CALLS_MAKE,
    CALLS_START,
    CALLS_GET_STATE,
    CALLS_SNAPSHOT,
    FUNCTIONS
};

/* The oldest call of a function that has not returned. */
struct pending {
    uint64_t number; /* 0: there is none */
    sim_ns at;
    uint64_t index;                 /* of a snapshot */
    uint64_t last_before, arrivals; /* of its server at that time */
    bool undisturbed; /* no handler ran then, and no other call since */
};

struct seen {
    uint64_t term;     /* the latest that it has shown in this life */
    uint64_t won, led; /* the last term with a majority of votes; as leader */
    sim_ns won_at, led_at;
    bool has_led;             /* in this life */
    bool reported, restarted; /* restarted: and has not saved since */
    struct lab_state_report report;
    uint32_t life;
    bool has_asked; /* for votes, in this life */

    struct pending pending[FUNCTIONS];
    int starting;     /* its calls of raft_start() that are running */
    uint64_t offered; /* command_mark() of the latest */
    uint64_t denials[FUNCTIONS]; /* in a row, that it leads, while it did */
    sim_ns sent_as_leader_at;
    struct {
        uint64_t call;
        int to;
        bool asks_vote;
        bool open; /* it has not ended */
        sim_ns at;
    } last_call; /* to a peer */

    struct disk disk, spare;
    uint64_t saves, saved_snapshot;
    uint64_t kept_until;    /* the end of its log when it last trimmed it, */
    sim_ns trimmed_at;      /* and when that was */
    uint64_t snapshot_mark; /* command_mark() of the saved snapshot */
    bool restored; /* it has reported the saved last index after a restart */
    bool may_truncate; /* a request may explain a shorter log */
    struct sim_site save_site, put_site; /* of the last save and apply_put() */
    struct sim_site commit_site; /* of the last report of a new commit index */
    uint64_t started; /* the last index from raft_start() in term `led` */
    struct {
        struct claim claim;
        uint64_t term, number; /* a candidate or an index */
    } debts[DEBTS];

    struct vote {
        uint64_t term;
        int candidate;
        uint32_t life;
    } votes[VOTES_KEPT];
    struct claim erased; /* its saved vote, within a term: */
    uint64_t erased_term;
    uint64_t stood;  /* the last term in which it asked for votes, */
    uint64_t voters; /* and who granted them: bits */
    uint64_t asked;  /* and whom it asked */
    int asked_last;
    uint64_t repeaters; /* whose vote has arrived more than once: bits */
    struct {
        uint64_t election, term;
        int voter;
    } odd_vote;            /* the last one whose reply named an earlier term */
    bool asks_together;    /* it has had two such calls open at once */
    uint64_t candidate_in; /* the last term in which it reported that role */
    sim_ns stood_at;
    uint64_t voted_itself,
        followed; /* the last saved terms with its own vote, and without */
    bool has_id;
    int64_t id; /* in its last request for votes */
    /* Steps that a correct Raft may take, but that explain a needless election:
     */
    struct claim spurned;   /* what it did with its leader's last request */
    struct claim abdicated; /* it stopped leading of its own accord */
    struct claim withdrawn; /* it stopped being a candidate, */
    uint64_t withdrawn_in;  /* in this term */
    uint64_t log_changed;   /* the saved term when its log last changed */

    uint64_t may_commit; /* what Figure 2 lets it regard as committed */
    uint64_t acknowledged, acknowledged_term;
    uint64_t delivered; /* the last index that it put on the apply channel */
    bool has_delivered; /* in this life; else `delivered` is its snapshot's */
    sim_ns delivered_at, delivery_gap; /* since the one before */
    sim_ns behind_since;   /* it has had something to deliver; 0: it has not */
    uint64_t repeats;      /* deliveries in a row of the same snapshot */
    uint64_t snapshot_put; /* `arrivals` + 1 then, if that was a snapshot */
    char put_thread[THREAD_BYTES]; /* that delivered it */
    uint64_t compacted;            /* the index of the last raft_snapshot() */
    uint64_t may_commit_later;     /* if another handler fills a gap first */
    uint64_t arrivals;             /* of requests */
    int handlers;                  /* that are running */
    int heard_from; /* the leader of a request that last reached it */
    sim_ns heard_at;
    struct passage input; /* the last request or reply that reached it */
    enum { A_CALL, A_REPLY_YES, A_REPLY_NO, A_FAILURE } input_kind;
    sim_ns input_at;
};

/* The elections of a group since the test last changed the network. */
struct ballots {
    uint64_t held, leaders;
    uint64_t rivals, stale, late; /* refusals by candidates, and for old logs;
                                     votes that arrived too late */
    uint64_t unfair_count;
    struct claim unfair;   /* the last refusal that had no reason */
    struct claim unseated; /* how the last leader lost its term: */
    bool unseated_early;   /* to a server that had just heard from it */
    uint64_t partial_count;
    struct claim partial; /* the last election that left servers out */
    sim_ns late_by;
    uint64_t hasty; /* elections that followed their server's last at once */
    int hasty_server;
    sim_ns hasty_after;
};

/* What is known of an index. */
struct slot {
    uint64_t term, applied; /* of the entry that was applied, and its command;
 term 0: not known */
    sim_ns started_at;
    uint64_t started_in;      /* the term that raft_start() returned with it */
    uint64_t command;         /* for which raft_start() last returned it, */
    int starter;              /* on this server */
    uint32_t size, text_size; /* of that command; up to its first zero byte */
};

struct history {
    struct ballots ballots;
    struct slot *slots;
    size_t slot_count;
};

struct witness {
    const struct lab *lab;
    bool with_sites;
    int count;
    struct seen *servers;
    struct history *groups;
    struct link *links;    /* see link_of() */
    struct passage *calls; /* by number, modulo CALLS_KEPT */
    sim_ns now, calm_since;
    int starting; /* calls of raft_start() that have not returned */
    bool blind;   /* some reply was not understood, so counts may be too low */

    struct variables variables;
    struct disk_format format;
    uint64_t bytes_read; /* of saved states */
    /* Do indexes in the saved state mean what this file assumes? */
    enum { UNTESTED, AGREES, DIFFERS } indexes;
    bool base_agrees;
    struct {
        uint64_t index;
        struct logged entry;
    } probe; /* the last command that a leader took */

    struct claim lapse;      /* the first step against Figure 2 */
    struct claim garbled;    /* the first save that could no longer be read */
    struct claim slow_put;   /* the last delivery long after the commit */
    struct claim slow_call;  /* the last call of Raft that took long */
    struct claim silence;    /* the last long one of a leader */
    bool unsteady;           /* the test has slowed a server down */
    struct claim first_debt; /* even if it was paid later */
    /* The last steps of their kinds. Each is named only for the rule that it
     * breaks, because some labs allow it: */
    struct claim early_put; /* a delivery beyond the reported commit index */
    struct claim own_entry; /* a delivery without the command, or with a part */
    struct claim kept_vote; /* a vote that was left over from another term */
};

/* Clerks share this many rows of links. */
enum { CLERK_ROWS = 64 };

static inline struct link *link_of(const struct witness *w, int from, int to)
{
    int row = from >= 0 && from < w->count
                  ? from
                  : w->count + (from < 0 ? 0 : from - w->count) % CLERK_ROWS;
    return &w->links[row * w->count + to];
}

static inline const struct group *group_of(const struct witness *w, int server)
{
    return w->lab->servers[server].group;
}

static inline struct history *history_of(const struct witness *w, int server)
{
    return &w->groups[group_of(w, server)->index];
}

static inline bool must_save(const struct witness *w)
{
    return lab_test_saving(w->lab->test) != SAVING_OPTIONAL;
}

/* Has no other handler run on the server since the request arrived? */
static inline bool is_alone(const struct witness *w, const struct passage *p)
{
    return p->arrival == w->servers[p->to].arrivals;
}

static inline bool leads(const struct seen *seen)
{
    return seen->has_led && seen->led == seen->term &&
           (!seen->reported || seen->report.role == LAB_LEADER);
}

static inline int group_end(const struct group *group)
{
    return group->first + group->count;
}

static inline double seconds(sim_ns ns)
{
    return (double)ns / (double)SIM_SECOND;
}

/* ---- witness.c ----------------------------------------------------------*/

/* A listener. */
void witness_hear(void *witness, const struct event *event);

/* Never NULL; valid until the next call. */
struct slot *slot_of(const struct witness *w, int server, uint64_t index);

/* ---- claims.c -----------------------------------------------------------*/

/* Begin a claim about the present event, and return the room for its text. If
 * a handler has just answered, pass its passage. */
struct text claim_begin(const struct witness *w, struct claim *claim,
                        int server, const struct passage *answered);

/* The same for the run's lapse. Only the first one gets any room. */
struct text lapse_begin(struct witness *w, int server,
                        const struct passage *answered);

/* The same for a lapse of which only the function is known. */
struct text lapse_in(struct witness *w, int server, const char *function);

/* Add the last message that reached a server, which must have had one. */
void put_input(const struct witness *w, struct text *text, int server);

/* Add ", right after ..." if a message has just reached the server. */
void put_occasion(const struct witness *w, struct text *text, int server);

/* Add that a server waits for its last call, if that call is slow. */
void put_waiting(const struct witness *w, struct text *text, int server);

/* Add that the entry at an index was moved by trimming, if it was. */
void put_trimming(const struct witness *w, struct text *text, int server,
                  uint64_t index);

/* Add where a snapshot ends, given its snapshot_end(). */
void put_snapshot_end(struct text *text, uint64_t end);

/* Add "server 1" or "servers 0, 2 and 3". */
void put_servers(struct text *text, uint64_t servers);

void quote_take(struct quote *quote, const struct labrpc_event *rpc);
void put_quote(struct text *text, const struct quote *quote);

/* ---- beliefs.c: each adds nothing if the variables were not found --------*/

/* Add a leader's nextIndex and matchIndex for a follower. */
void put_progress(const struct witness *w, struct text *text, int leader,
                  int to);

/* Add whether matchIndex explains a commit that only `holders` (bits) allow, or
 * a commit that is overdue. */
void put_overcount(const struct witness *w, struct text *text, int leader,
                   uint64_t index, uint64_t holders);
void put_undercount(const struct witness *w, struct text *text, int leader,
                    uint64_t index);

/* Add lastApplied, if it is not the last index that was delivered. */
void put_last_applied(const struct witness *w, struct text *text, int server);

/* Add a variable whose value lies outside the log. */
void put_stray_index(const struct witness *w, struct text *text, int server);

/* ---- calls.c ------------------------------------------------------------*/

void calls_see_call(struct witness *w, int server,
                    const struct event_call *call);
void calls_see_return(struct witness *w, int server,
                      const struct event_call *call);

/* ---- crashes.c ----------------------------------------------------------*/

/* Add a server's last message, and the extent of its log. */
void put_last_seen(const struct witness *w, struct text *text, int server);

/* Would that mention a case in which an index easily leaves the log? */
bool is_in_special_case(const struct witness *w, int server);

/* ---- saves.c ------------------------------------------------------------*/

void saves_see(struct witness *w, int server,
               const struct persister_event *save);
void saves_see_start(struct witness *w, int server,
                     const struct event_call *call);
void saves_see_crash(struct witness *w, int server);

/* A server has reported its state; `was` is its report before that. */
void saves_see_report(struct witness *w, int server,
                      struct lab_state_report was);

/* raft_make() has returned; a call has returned a term. */
void saves_see_restart(struct witness *w, int server);
void saves_see_term(struct witness *w, int server, uint64_t term);

/* Begin a claim that counts if the server crashes before it has saved. */
struct text debt_begin(struct witness *w, int server, enum debt debt,
                       uint64_t term, uint64_t number,
                       const struct passage *answered);

/* The server's log, if what it has saved can be taken for it; else NULL. */
const struct disk *log_of(const struct witness *w, int server);

/* The term at an index. False: the log does not tell. */
bool term_at(const struct disk *log, uint64_t index, uint64_t *term);

/* ---- senders.c ----------------------------------------------------------*/

void senders_see_save(struct witness *w, int server);
void senders_see_start(struct witness *w, int server,
                       const struct event_call *call);
void senders_see_request(struct witness *w, const struct passage *p);
void senders_see_reply(struct witness *w, const struct passage *p,
                       struct answer answer);
void senders_see_apply(struct witness *w, int server,
                       const struct apply_msg *msg);

/* ---- votes.c ------------------------------------------------------------*/

void votes_sent(struct witness *w, const struct passage *p);
void votes_delivered(struct witness *w, struct passage *p);
void votes_answered(struct witness *w, const struct passage *p,
                    struct answer answer);
void votes_returned(struct witness *w, const struct passage *p,
                    struct answer answer);

/* Say how the term of a leader ends, if this candidacy ends one. */
void votes_see_candidate(struct witness *w, int server, uint64_t term);

/* A server acts as the leader of a term, or this function of it says so. */
void votes_see_leader(struct witness *w, int server, uint64_t term,
                      const char *function);

/* ---- appends.c: also snapshots -------------------------------------------*/

void appends_sent(struct witness *w, const struct passage *p);
void appends_delivered(struct witness *w, struct passage *p);
void appends_answered(struct witness *w, const struct passage *p,
                      struct answer answer);

/* Check what a leader sent before its first raft_start() returned. */
void appends_catch_up(struct witness *w, int leader);

/* The run has ended, perhaps within a handler. */
void appends_end(struct witness *w);

/* ---- commits.c ----------------------------------------------------------*/

void commits_returned(struct witness *w, const struct passage *p,
                      struct answer answer);

/* A server shows that it regards an index as committed. */
void commits_see(struct witness *w, int server, uint64_t index);

/* The same for an index that it delivers. */
void commits_see_delivery(struct witness *w, int server, uint64_t index);

/* The highest index of which a majority's replies have reached a leader. */
uint64_t commits_confirmed(const struct witness *w, int leader);

/* ---- applies.c ----------------------------------------------------------*/

void applies_see(struct witness *w, int server, const struct apply_msg *msg);

/* ---- stall*.c: at the end of a run. False: there is nothing to say. -------*/

bool stall_find(const struct witness *w, struct claim *claim);

/* The handler that has kept a host waiting for longest, or for -1 any server.
 */
bool stall_of_handlers(const struct witness *w, int from, struct claim *claim);
bool stall_of_elections(const struct witness *w, const struct group *group,
                        struct claim *claim);
bool stall_of_leaders(const struct witness *w, const struct group *group,
                      struct claim *claim);
bool stall_of_log(const struct witness *w, int leader, struct claim *claim);
bool stall_of_calls(const struct witness *w, struct claim *claim);
bool stall_of_denials(const struct witness *w, int leader, struct claim *claim);
bool stall_of_traffic(const struct witness *w, struct claim *claim);
bool stall_of_stability(const struct witness *w, struct claim *claim);

bool stall_of_size(const struct witness *w, struct claim *claim);

/* Add what happened to a leader's last call to a server, and what that lacks.
 */
void put_reason_for_silence(const struct witness *w, struct text *text,
                            int leader, int to);

/* Did the last leader leave out a server while it kept sending to others? */
bool stall_of_neglect(const struct witness *w, struct claim *claim);

/* Set w->silence if a leader neglects a connected server now. */
void stall_see_silences(struct witness *w);

/* The present server that leads the highest term, as far as it has shown; -1:
 * none. */
int leader_of(const struct witness *w, const struct group *group);

/* Does it run, and is it connected? */
bool is_present(const struct witness *w, int server);

#endif
