/* witness.h - what a diagnosis has seen of a run.
 * Layer: tester/debug/diagnose, internal. diagnose.h has the index. */
#ifndef TESTER_DEBUG_DIAGNOSE_WITNESS_H
#define TESTER_DEBUG_DIAGNOSE_WITNESS_H

#include <inttypes.h>

#include "base/text.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/debug/diagnose/forbidden_steps.h"
#include "tester/debug/view/reading.h"
#include "tester/util/server_names.h"

enum {
    CLAIM_BYTES = 320,
    METHOD_BYTES = 40,
    TERMS_KEPT = 256,
    CALLS_KEPT = 1 << 15,
};

/* The longest silence of a leader (docs/raft-contract.md, R5), and a message's
 * way. */
#define SILENCE_MOST (330 * SIM_MS)

/* A statement about one event. */
struct claim {
    char text[CLAIM_BYTES]; /* "": none */
    const char *check;      /* its format, which identifies the check */
    enum mistake kind;      /* NO_MISTAKE: a correct server may do this, too */
    struct named_indexes indexes;
    uint64_t holders;     /* as in struct findings */
    sim_ns at, proven_at; /* only a crash proves that a debt is forbidden */
    int server;
    struct moment moment;       /* at which its place was reached */
    struct sim_site site;       /* no frames: the place is not known, */
    char handler[METHOD_BYTES]; /* or is this function, or on_<this> */
};

/* Events that a correct solution may have, too. The last of each is kept. */
enum hint {
    HINT_REFUSED_VOTE,
    HINT_LEFT_ROLE,
    HINT_LATE_DELIVERY,
    HINT_EARLY_CHANGE,
    HINT_RESTORED,
    HINTS
};

/* A request, from its sending to its end. */
struct passage {
    uint64_t call;
    int from, to;
    char method[METHOD_BYTES];
    struct request request;
    bool is_aside;
    sim_ns sent_at, delivered_at;
    struct moment delivery;
    uint64_t arrival; /* the receiver's `arrivals`, if no handler ran then */
    bool handled;     /* a handler is running */
    /* The receiver when the request arrived: */
    uint64_t term_before, last_before, saves_before;
    bool mismatched, matched; /* its log, at the entry before the new ones */
    bool vote_preset; /* its saved vote named a sender that had not yet asked */
    bool log_newer;   /* than the candidate's */
    uint64_t accepted_then; /* the link's `accepted` when it replied */
};

/* Where something was seen that a later claim may point to. Even if reports are
 * not trusted, a report locates a step which messages have proved. */
struct sighting {
    uint64_t number; /* that lab_state() reported there for the first time */
    struct sim_site site;
    struct moment moment;
};

/* The calls of one server to another. */
struct link {
    uint64_t arrived_term; /* the highest of a request that has arrived */
    /* Of the caller's latest term as leader: */
    uint64_t term;
    uint64_t sent_end;    /* the highest index that it has sent, */
    uint64_t accepted;    /* that the follower has accepted, */
    uint64_t confirmed;   /* and of which the reply has come back */
    struct passage early; /* entries sent before indexes were understood, */
    struct sighting early_sending;
};

/* What a server had promised, but not saved. */
enum debt { OWES_VOTE, OWES_ENTRY, OWES_SNAPSHOT, DEBTS };

enum function {
    CALLS_MAKE,
    CALLS_START,
    CALLS_GET_STATE,
    CALLS_SNAPSHOT,
    CALLS_SUBMIT,
    CALLS_READ,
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

struct position {
    uint64_t index, term;
};

/* What messages show of a server's log (holdings.c). */
struct holdings {
    struct position reached[TERMS_KEPT]; /* by term: the highest it may hold */
    uint64_t any_until;   /* up to this index, it may hold anything */
    uint64_t lacking_end; /* of a running request that it had to refuse */
    uint64_t
        leader_term; /* the highest of a leader that it has heard or been */
    struct position sure; /* that leader's log and its own agree up to here */
};

struct seen {
    uint64_t term;     /* the latest that it has shown in this life */
    uint64_t won, led; /* the last term with a majority of votes; as leader */
    sim_ns led_at, sent_as_leader_at;
    bool has_led;             /* in this life */
    bool reported, restarted; /* restarted: and has not saved since */
    struct lab_state_report report;
    /* Its last report, even where reports are not trusted to accuse it: */
    bool has_spoken;
    uint64_t claims_term;  /* that it leads; 0: none */
    uint64_t elected_with; /* its reported commit index when it last won */
    uint32_t life;
    bool has_asked; /* for votes, in this life */

    struct pending pending[FUNCTIONS];
    int starting;     /* its calls of raft_start() that are running */
    uint64_t offered; /* command_mark() of the latest */
    uint64_t denials[FUNCTIONS]; /* in a row, that it leads, while it did */

    struct holdings holds;
    struct disk disk, spare;
    uint64_t saves, saved_snapshot;
    uint64_t snapshot_mark; /* command_mark() of the saved snapshot */
    bool restored; /* it has reported the saved last index after a restart */
    bool may_truncate; /* a request may explain a shorter log */
    struct sighting last_save;
    uint64_t started; /* the last index from raft_start() in term `led` */
    struct {
        struct claim claim;
        uint64_t term, index;
    } debts[DEBTS];
    uint64_t log_changed; /* the saved term when its log last changed */

    struct vote {
        uint64_t term;
        int candidate;
    } votes[TERMS_KEPT];
    uint64_t stood;        /* the last term in which it asked for votes, */
    uint64_t voters;       /* and who granted them: bits */
    uint64_t candidate_in; /* the last term in which it reported that role */
    uint64_t heard_term;   /* of the last leader whose request reached it, */
    int heard_from;
    sim_ns heard_at;
    bool has_id;
    int64_t id; /* in its last request for votes */

    uint64_t may_commit;       /* what Figure 2 lets it regard as committed */
    uint64_t may_commit_later; /* if another handler fills a gap first */
    struct {
        uint64_t term, commit, agreed;
    } told; /* the most that requests of its latest leader have said */
    struct sighting overreach, last_overreach; /* commits above `may_commit` */
    struct sighting election;                  /* the latest term as leader */
    struct {
        uint64_t index;
        sim_ns at;
    } undelivered; /* the oldest news of a commit that it has not passed on */
    uint64_t acknowledged, acknowledged_term;
    uint64_t delivered; /* the last index that it put on the apply channel */
    bool has_delivered; /* in this life; else `delivered` is its snapshot's */
    sim_ns delivered_at;
    sim_ns behind_since;   /* it has had something to deliver; 0: it has not */
    uint64_t snapshot_put; /* `arrivals` + 1 then, if that was a snapshot */
    uint64_t compacted;    /* the index of the last raft_snapshot() */
    uint64_t arrivals;     /* of requests */
    int handlers;          /* that are running */
    struct passage input;  /* the last request or reply that reached it */
    enum { GOT_CALL, GOT_REPLY, GOT_FAILURE } input_kind;
};

/* What is known of an index. */
struct slot {
    uint64_t term, applied; /* of the entry that was applied, and its command;
                               term 0: not known */
    bool is_started;
    uint64_t started_in; /* the term that raft_start() returned with it */
    uint64_t first_started_in;
    uint64_t command;   /* for which raft_start() last returned it, */
    int starter;        /* on this server */
    uint32_t size;      /* of that command */
    uint64_t sent_in;   /* the last leader to mention it had this term, */
    struct logged sent; /* and this entry, */
    bool was_carried;   /* whose command is known */
};

struct history {
    /* Since the test last changed the network: */
    uint64_t candidacies, majorities, leaders;
    uint64_t highest_term; /* that any server has shown */
    uint64_t settled_term; /* the same at the last fault or delivery */
    struct position carried[TERMS_KEPT]; /* by term: the highest in a request */
    struct reign {
        uint64_t term;
        bool is_unlawful; /* it had two leaders, or one without a majority */
    } reigns[TERMS_KEPT];
    struct slot *slots;
    size_t slot_count;
};

/* The checks that need what was not understood are off. */
enum topic { OF_VOTES, OF_LOG, OF_SAVES, TOPICS };

struct witness {
    const struct lab *lab;
    bool with_sites;
    int count;
    struct seen *servers;
    struct history *groups;
    struct link *links;    /* see link_of() */
    struct passage *calls; /* by number, modulo CALLS_KEPT */
    uint64_t last_call;
    sim_ns now, calm_since;
    sim_ns delivered_at;        /* the last apply_put() of any server */
    uint64_t events;            /* as in struct moment */
    bool has_names, lacks_base; /* RAFT_NAMES was read; so was no saved base */
    const char *guess;          /* further pairs, each after a space; or NULL */
    char misdeclared[CLAIM_BYTES]; /* a line about a mistake in it */
    int starting; /* calls of raft_start() that have not returned */
    bool has_pre_votes;
    bool reports_log; /* lab_state() has been given a last index */
    bool unsteady;    /* the test has slowed a server down */
    char unread[TOPICS][CLAIM_BYTES]; /* why a topic is not known; "": it is */
    bool lacks_names; /* an unread message is among those reasons */

    struct disk_format format;
    uint64_t bytes_read; /* of saved states */
    /* Do the saved log and the messages use the indexes of raft_start()? */
    enum numbering { UNTESTED, AGREES, DIFFERS } indexes, sent_indexes;
    enum numbering asked_indexes; /* an empty log ends at index 0, term 0 */
    bool base_agrees;
    struct {
        uint64_t index;
        struct logged entry;
    } probe; /* the last command that a leader took */

    bool has_owed; /* a reply has preceded its save */
    /* The last steps of their kinds. Each is named only for the rule that it
     * breaks, because some labs allow it: */
    struct claim garbled;   /* a save that could no longer be read */
    struct claim early_put; /* a delivery beyond the reported commit index */
    struct claim own_entry; /* a delivery without the command, or with a part */
    struct claim kept_vote; /* a vote that was left over from another term */
    struct claim spurning;  /* a leader was treated as a stranger */
    struct claim unseating; /* an election without a silence */
    struct claim slow_call; /* the last call of Raft that took long */
    struct claim hints[HINTS];
};

static inline struct link *link_of(const struct witness *w, int from, int to)
{
    return &w->links[from * w->count + to];
}

static inline const struct group *group_of(const struct witness *w, int server)
{
    return w->lab->servers[server].group;
}

static inline struct history *history_of(const struct witness *w, int server)
{
    return &w->groups[group_of(w, server)->index];
}

/* `from` may be a clerk. */
static inline bool is_peer(const struct witness *w, int from, int to)
{
    return from >= 0 && from < w->count && group_of(w, from) == group_of(w, to);
}

/* Does it serve the clerks' keys, unlike a controller or a view service? */
static inline bool has_keys(const struct witness *w, int server)
{
    return group_of(w, server)->role == w->lab->test->service;
}

static inline bool knows(const struct witness *w, enum topic topic)
{
    return w->unread[topic][0] == '\0';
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

/* The same, unless a report that is not trusted casts doubt on it. */
static inline bool surely_leads(const struct seen *seen)
{
    return leads(seen) && (!seen->has_spoken || seen->claims_term == seen->led);
}

static inline int group_end(const struct group *group)
{
    return group->first + group->count;
}

static inline bool is_made(const struct claim *claim)
{
    return claim->text[0] != '\0';
}

static inline void raise_to(uint64_t *number, uint64_t to)
{
    *number = to > *number ? to : *number;
}

static inline double seconds(sim_ns ns)
{
    return (double)ns / (double)SIM_SECOND;
}

#define SAYS(at) [[gnu::format(printf, at, (at) + 1)]]

/* ---- dispatch.c ---------------------------------------------------------*/

/* A listener. */
void witness_hear(void *witness, const struct event *event);

/* Never NULL; valid until the next call. */
struct slot *slot_of(const struct witness *w, int server, uint64_t index);

/* Does it run, and is it connected? */
bool is_present(const struct witness *w, int server);

/* ---- claims.c -----------------------------------------------------------*/

struct moment moment_now(const struct witness *w, int server);
struct sighting sight(const struct witness *w, int server, uint64_t number);

/* Make a claim about the present event. If a handler has just answered, pass
 * its passage. */
SAYS(6)
void claim(const struct witness *w, enum mistake kind, struct claim *claim,
           int server, const struct passage *answered, const char *format, ...);

/* The same for a step against Figure 2. Returns it as forbidden_steps_add()
 * does. */
SAYS(6)
struct claim *forbidden_step(struct witness *w, enum mistake kind, int server,
                             const struct passage *answered, struct risk risk,
                             const char *format, ...);

/* The same for a forbidden step of which only the function is known. */
SAYS(6)
void forbidden_step_in(struct witness *w, enum mistake kind, int server,
                       const char *function, struct risk risk,
                       const char *format, ...);

/* Note what a report shows for the first time. */
void note_sightings(struct witness *w, const struct lab_state_report *report);

/* The thread of a forbidden step only passed on what was decided at this
 * sighting. */
void move_forbidden_step(struct claim *made, const struct sighting *to);

/* Add "AppendEntries of term 2 (previous index 4, 1 entry)". */
void put_passage(struct text *text, const struct passage *p);

/* names_of() for servers of one group, but "group 2" for all of them, and
 * "server 7 of group 2" for some, if that group has shards. */
struct server_names place_of(const struct witness *w, uint64_t servers);

/* ---- names.c ------------------------------------------------------------*/

/* Adopt the RAFT_NAMES() of a server's plug-in, if it has one, and the guess.
 */
void names_declare(struct witness *w, int server);

/* Add a line with a RAFT_NAMES() for the names that are not known, if any. If
 * it leaves nothing open, also add its new pairs to `guess`. */
void put_proposal(const struct witness *w, struct text *text,
                  struct text *guess);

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

/* Return the claim to make. It counts if the server crashes before it has saved
 * the term and a vote, the entry, or the snapshot. */
struct claim *debt_of(struct witness *w, int server, enum debt debt,
                      uint64_t term, uint64_t index);

/* A reply has just made that debt; the debt, if any, will never be paid. */
void debt_is_made(struct witness *w, int server, enum debt debt);
void debt_is_forbidden_step(struct witness *w, int server, enum debt debt);

/* The server's log, if what it has saved can be taken for it; else NULL. */
const struct disk *log_of(const struct witness *w, int server);

/* The term at an index. False: the log does not tell. */
bool term_at(const struct disk *log, uint64_t index, uint64_t *term);

/* ---- holdings.c: for requests with has_log -------------------------------*/

void holdings_sent(struct witness *w, const struct passage *p,
                   const struct labrpc_event *rpc);
void holdings_delivered(struct witness *w, const struct passage *p,
                        const struct labrpc_event *rpc);
void holdings_accepted(struct witness *w, const struct passage *p);
void holdings_see_start(struct witness *w, int server,
                        const struct event_call *call);
void holdings_see_apply(struct witness *w, int server,
                        const struct apply_msg *msg);

/* Is it certain that the server has never had this entry? */
bool never_held(const struct witness *w, int server, struct position entry);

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

/* A server asks for votes in a term, or is about to report that it stands. */
void votes_see_candidate(struct witness *w, int server, uint64_t term);

/* A server acts as the leader of a term, or this function of it says so. */
void votes_see_leader(struct witness *w, int server, uint64_t term,
                      const char *function);

/* ---- appends.c: also snapshots -------------------------------------------*/

void appends_sent(struct witness *w, const struct passage *p);
void appends_delivered(struct witness *w, struct passage *p);
void appends_answered(struct witness *w, struct passage *p,
                      struct answer answer);

/* Check what a leader sent before its first raft_start() returned. */
void appends_catch_up(struct witness *w, int leader);

/* A rule was broken, perhaps while this server ran a handler. */
void appends_end(struct witness *w, int server);

/* ---- commits.c ----------------------------------------------------------*/

void commits_delivered(struct witness *w, const struct passage *p);
void commits_returned(struct witness *w, const struct passage *p,
                      struct answer answer);

/* A server sends this commit index, reports it, or delivers it. */
void commits_see(struct witness *w, int server, uint64_t index);
void commits_see_report(struct witness *w, int server);
void commits_see_delivery(struct witness *w, int server, uint64_t index);

/* ---- applies.c, calls.c -------------------------------------------------*/

void applies_see(struct witness *w, int server, const struct apply_msg *msg);

extern const char *const function_names[FUNCTIONS];
void calls_see_call(struct witness *w, int server,
                    const struct event_call *call);
void calls_see_return(struct witness *w, int server,
                      const struct event_call *call);

/* ---- stall.c: at the end of a run, each adds whole lines or nothing -------*/

/* Calls and handlers that have not returned; a leader that denies being one. */
void put_waits(const struct witness *w, struct text *text);

/* How the elections of the last calm period went. */
void put_elections(const struct witness *w, struct text *text);

/* The connected leaders that have won their term by the rules. */
void put_elected(const struct witness *w, struct text *text);

/* A log that raft_snapshot() has not trimmed; what fills server 0's heap. */
void put_untrimmed(const struct witness *w, struct text *text);
void put_hoard(const struct witness *w, struct text *text,
               struct sim_site *site);

/* ---- traffic.c: who called whom before a run ended, and with what ---------*/

/* It needs no names: each field is shown with the range of its values. */

/* Before the run, which will end at this time, and after the witness has begun
 * to listen. It counts the calls since the test last changed the network, and
 * at most those of the last 10 s. Unless `is_long`, a short wait is described
 * by its last 1.5 s, when the cluster has settled. */
void traffic_follow(const struct witness *w, sim_ns end, bool is_long);

/* After it: add a few lines. Calls within a group are told only `with_raft`,
 * and only if there are no others. */
void put_traffic(struct text *text, bool with_raft, bool with_clients);

/* Add " {term: 2, entries: 3 items}" for one message. */
void put_record(struct text *text, struct record_type *type,
                struct bytes content);

/* A number that is equal for messages whose BOOL fields are. */
uint64_t flags_of(struct record_type *type, struct bytes content);

/* ---- turning.c: the moment at which progress stopped ----------------------*/

/* The end of a wait shows only what kept repeating. The mistake usually lies
 * where the repetition began. Nothing here needs the names of fields. */

/* Before the run, and after the witness has begun to listen. */
void turning_follow(const struct witness *w);

/* After it, each adds a line and returns its moment, or adds nothing and
 * returns a moment whose time is 0. */

/* The longest time in which a leader sent nothing, if that breaks R5. */
struct moment put_silence(struct text *text);

/* The beginning of the last election in which this server stood. */
struct moment put_candidacy(struct text *text, int server);

/* The first of the refusals with which a link between two servers ends. */
struct moment put_first_refusal(struct text *text);

/* ---- script.c: the steps of a directed test, in words ---------------------*/

/* A script plays steps of scenarios, and between them moves single messages.
 * The former are told as in a scenario, the latter by what they do. */

/* Before the run, and after the witness has begun to listen. */
void script_follow(const struct witness *w);

/* After it: write numbered lines for the steps that lead to a forbidden step,
 * which may be NULL, and for the last ones. "": the test has played no step. */
void script_tell(const struct claim *cause, char *lines, size_t size);

/* ---- guess.c: checks a guess of RAFT_NAMES() ------------------------------*/

/* The run is read as if the guess had been declared. Each guessed field is
 * compared with what needs no names: the calls of the test, and lab_state().
 * A guess fits only if the run has also refuted every other order of these
 * fields. A bug in one of them therefore costs the step, but falsifies none. */

/* Before the run, and after the witness, which has the guess, has begun to
 * listen. */
void guess_follow(const struct witness *w);

/* After it. */
bool guess_fits(void);

#endif
