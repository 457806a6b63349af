/* silences.c - watches the two silences that R5 forbids.
 * Layer: tester/cluster/harness. See silences.h. Times are those of each
 * server's own clock. */
#include "tester/cluster/harness/silences.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/blame.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/oracle/oracle.h"

enum { SERVERS_MOST = 16, OPEN_CALLS_MOST = 10 };

/* The limits of R5, with margins for a ticker that polls. */
static const sim_ns election_most = 2500 * SIM_MS;
static const sim_ns heartbeat_most = 400 * SIM_MS;

/* Searching the saved states is dear, so frequent requests are not examined. */
static const sim_ns examined_after = 150 * SIM_MS;

/* What is known of the present life of a server. */
struct watch {
    uint64_t life;
    uint64_t last_earlier_call; /* before this life */
    int open_calls;
    uint64_t term;         /* when it was last asked, */
    uint64_t calls_asked;  /* which was after the calls up to this one */
    uint64_t calls_asking; /* the same for a question that is still open */
    sim_ns obsolete_at;    /* the arrival of the last request of an old term */
    sim_ns quiet_since;    /* it has neither sent nor received anything else, */
    sim_ns idle_since;     /* or nothing but requests that it must refuse */
    uint64_t leads;        /* the term that it led when it was last asked, */
    sim_ns sent_at[SERVERS_MOST]; /* its last request to each since then, */
    sim_ns gap;                   /* and the longest time between two, */
    int gap_to;                   /* which were for this server */
};

/* Of this run: a process has one. */
static struct {
    struct cluster *c;
    bool is_unasked;
    unsigned voters, excused;
    uint64_t last_call;
    struct watch servers[SERVERS_MOST];
    /* The last command that is known to be committed in its own term: */
    uint64_t committed;
    int committer; /* its leader, plus 1 */
    /* The first breach: */
    const char *rule;
    char sentence[256];
} known;

static sim_ns clock_at(int server)
{
    return sim_node_time(known.c->lab->servers[server].node);
}

static void begin_anew(struct watch *w, sim_ns now)
{
    w->quiet_since = w->idle_since = now;
    for (int i = 0; i < SERVERS_MOST; i++) {
        w->sent_at[i] = now;
    }
}

static struct watch *watch_of(int server)
{
    struct watch *w = &known.servers[server];
    uint64_t life = known.c->lab->servers[server].life;
    if (w->life != life) {
        *w = (struct watch){.life = life, .last_earlier_call = known.last_call};
        begin_anew(w, clock_at(server));
    }
    return w;
}

static bool is_bound(int server)
{
    return !known.rule && (known.voters & ~known.excused & SERVER(server)) &&
           known.servers[server].open_calls < OPEN_CALLS_MOST;
}

static double seconds(sim_ns ns)
{
    return (double)ns / (double)SIM_SECOND;
}

/* ---- Elections ----------------------------------------------------------*/

static void check_election(int server)
{
    const struct watch *w = &known.servers[server];
    sim_ns now = clock_at(server);
    char text[256];
    if (!is_bound(server) || w->leads) {
        return;
    }
    if (now - w->quiet_since > election_most) {
        known.rule = "an election after a silence";
        snprintf(
            known.sentence, sizeof(known.sentence),
            "server %d heard %s for %.1f s by its own clock, but sent no "
            "request\nthat was at %.3f s, when %d of its calls had not "
            "returned",
            server,
            w->obsolete_at > w->quiet_since ? "only older terms" : "nobody",
            seconds(now - w->quiet_since), seconds(sim_now()), w->open_calls);
    } else if (now - w->idle_since > election_most && !known.is_unasked) {
        snprintf(text, sizeof(text),
                 "server %d started no election for %.1f s by its own clock, "
                 "while it heard only servers with outdated logs",
                 server, seconds(now - w->idle_since));
        lab_note(known.c->lab, "a late election", "", text);
    }
}

/* A sender can neither be a current leader nor earn a vote if it lacks a
 * command that the receiver has, and that was committed in its own term (paper
 * §5.4.1). With queued writes, a log may hold more than is saved. */
static bool is_outdated(int from, int to)
{
    return !known.is_unasked && known.committer > 0 &&
           from != known.committer - 1 && !known.c->lab->queues_writes &&
           !has_stored(known.c, from, known.committed) &&
           has_stored(known.c, to, known.committed);
}

/* Is the request known to carry a lower term than its receiver's? One that asks
 * for a pre-vote may carry the term after its sender's. */
static bool is_obsolete(const struct labrpc_event *rpc)
{
    const struct watch *sender = &known.servers[rpc->from];
    return rpc->call > sender->last_earlier_call &&
           rpc->call <= sender->calls_asked &&
           sender->term + 1 < known.servers[rpc->to].term;
}

static void see_request_arrive(const struct labrpc_event *rpc)
{
    int from = rpc->from, to = rpc->to;
    struct watch *w = watch_of(to);
    check_election(to);
    if (is_obsolete(rpc)) {
        w->obsolete_at = clock_at(to);
        return;
    }
    w->quiet_since = clock_at(to);
    if (w->quiet_since < w->idle_since + examined_after ||
        !is_outdated(from, to)) {
        w->idle_since = w->quiet_since;
    }
}

/* ---- Heartbeats ---------------------------------------------------------*/

static void note_gap(int server, int to)
{
    struct watch *w = &known.servers[server];
    sim_ns gap = clock_at(server) - w->sent_at[to];
    if (is_bound(server) && to != server && (known.voters & SERVER(to)) &&
        gap > w->gap) {
        w->gap = gap;
        w->gap_to = to;
    }
}

/* A server that says twice that it leads a term has led it in between. */
static void see_leader_again(int server)
{
    const struct lab *lab = known.c->lab;
    struct watch *w = &known.servers[server];
    struct oracle_results results = oracle_results(lab->oracle, server);
    for (int to = 0; to < lab->count; to++) {
        note_gap(server, to);
    }
    if (w->gap > heartbeat_most && is_bound(server)) {
        known.rule = "a leader sends heartbeats";
        snprintf(
            known.sentence, sizeof(known.sentence),
            "the leader, server %d, sent nothing to server %d for %.1f s by "
            "its own clock\nthat was in term %" PRIu64 ", before %.3f s",
            server, w->gap_to, seconds(w->gap), w->leads, seconds(sim_now()));
    }
    if (!lab->test->service && results.state.term == w->leads &&
        results.took > 0 && results.took <= results.command) {
        known.committed = oracle_command(lab->oracle, results.took).value;
        known.committer = server + 1;
    }
}

static void see_state(int server, const struct event_call *result)
{
    struct watch *w = &known.servers[server];
    uint64_t leads = result->yes ? result->term : 0;
    w->term = result->term;
    w->calls_asked = w->calls_asking;
    if (leads != w->leads) {
        w->leads = leads;
        w->gap = 0;
        begin_anew(w, clock_at(server));
    } else if (leads > 0) {
        see_leader_again(server);
    } else {
        check_election(server);
    }
}

/* ---- Events -------------------------------------------------------------*/

static void see_rpc(const struct labrpc_event *rpc)
{
    struct watch *w = &known.servers[rpc->from];
    sim_ns now = clock_at(rpc->from);
    bool is_ours = rpc->awaited && rpc->call > w->last_earlier_call;
    if (rpc->what == LABRPC_DELIVERED) {
        see_request_arrive(rpc);
    } else if (rpc->what == LABRPC_SENT) {
        check_election(rpc->from);
        note_gap(rpc->from, rpc->to);
        w->quiet_since = w->idle_since = w->sent_at[rpc->to] = now;
        w->open_calls++;
        known.last_call = rpc->call;
    } else if (is_ours &&
               (rpc->what == LABRPC_RETURNED || rpc->what == LABRPC_FAILED)) {
        check_election(rpc->from);
        if (w->open_calls-- == OPEN_CALLS_MOST) {
            begin_anew(w, now);
        }
        if (rpc->what == LABRPC_RETURNED) { /* it may bring a higher term */
            w->quiet_since = w->idle_since = now;
        }
    }
}

/* The servers that this step keeps from running on time, or whose wall clock it
 * moves, which R5 lets timers use. */
static unsigned held_up_by(const struct event *event)
{
    switch (step_type_of(event->step.name)->kind) {
    case STEP_SET_DISK:
        return event->step.args[0].value > 0 ? SERVER(event->server) : 0;
    case STEP_PAUSE:
    case STEP_HOLD_AT:
    case STEP_STEP_CLOCK:
    case STEP_HOLD_DISK:
    case STEP_FAIL_DISK:
    case STEP_STALL_DISK:
    case STEP_FLAKY_DISK:
    case STEP_LABOUR_DISK:
    case STEP_SHUT_DOWN:
    case STEP_KILL:
        return SERVER(event->server);
    case STEP_PASS_TIME:
        return ~0U;
    default:
        return 0;
    }
}

static void excuse(unsigned servers)
{
    if (known.is_unasked && (servers & known.voters & ~known.excused)) {
        gaps_add_unchecked(&known.c->lab->verdict->gaps, UNCHECKED_HELD_UP);
    }
    known.excused |= servers;
}

static void hear(void *context, const struct event *event)
{
    const struct lab *lab = context;
    if (known.is_unasked && event->kind == EVENT_STEP) {
        excuse(held_up_by(event));
    } else if (known.is_unasked && event->kind == EVENT_STALL) {
        known.excused = ~0U;
        gaps_add_unchecked(&lab->verdict->gaps, UNCHECKED_TIMERS);
    }

    if (event->server < 0 || event->server >= lab->count || lab->body_done) {
        return;
    }
    struct watch *w = watch_of(event->server);
    /* A service's questions may overlap with those of the test. */
    if (event->kind == EVENT_CALL && !lab->test->service &&
        strcmp(event->call.function, "raft_get_state") == 0) {
        w->calls_asking = known.last_call;
    }
    if (event->kind == EVENT_RPC) {
        see_rpc(event->rpc);
    } else if (event->kind == EVENT_RETURN &&
               strcmp(event->call.function, "raft_get_state") == 0) {
        see_state(event->server, &event->call);
    } else if (event->kind == EVENT_CALL && lab->test->voters &&
               (oracle_members_may_change(lab->oracle) ||
                strcmp(event->call.function, "raft_transfer") == 0)) {
        known.voters = 0; /* R5 does not hold in a change or a transfer */
    }
}

void watch_silences(struct cluster *c)
{
    LAB_ASSERT(c->lab->count <= SERVERS_MOST);
    if (known.c) {
        return;
    }

    known.c = c;
    known.voters = (unsigned)oracle_members(c->lab->oracle, 0).voters;
    if (__builtin_popcount(known.voters) == 1) {
        known.voters = 0; /* it has nobody to ask */
    }
    for (int i = 0; i < c->lab->count; i++) {
        watch_of(i);
    }
    observe(hear, c->lab);
}

void watch_silences_unasked(struct cluster *c)
{
    known.is_unasked = !known.c;
    watch_silences(c);
}

void silences_excuse(int server)
{
    excuse(SERVER(server));
}

void silences_check(struct cluster *c)
{
    if (known.rule) {
        cluster_blame(c, ROLE_RAFT, known.rule, "%s", known.sentence);
    }
}
