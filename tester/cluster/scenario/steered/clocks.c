/* clocks.c - the clocks of steered servers, and waits that let servers react.
 * Layer: tester/cluster/scenario/steered. See clocks.h.
 *
 * Lending time is a legal schedule for every Raft, so a wrong guess here
 * accuses nobody. It is avoided where it is needless, because each loan brings
 * the server's timeout closer. */
#include "tester/cluster/scenario/steered/clocks.h"

#include <string.h>

#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/scenario/steered/steer.h"

enum {
    SERVERS_MOST = 32,
    LOOK_MS = 5,
    PROOFS = 2, /* one prompt answer may be the retry of an earlier call */
    /* After a call without a reply, the next may wait for a heartbeat (R5). */
    BACK_OFF_MOST_MS = 310,
};

enum pace { CLOCK_RUNS, CLOCK_SLOW, CLOCK_STOPPED };

/* What a stopped server is doing about the requests that have arrived. */
enum attention { NOTHING_NEW, MAY_ANSWER, MAY_POLL, MAY_BACK_OFF };

struct watch {
    enum pace pace; /* as the script has set it, whatever a loan does */
    enum attention attention;
    sim_ns until;     /* the end of a loan */
    unsigned callers; /* that it has not answered */
    uint64_t
        arrived[SERVERS_MOST]; /* requests of each that it has attended to */
    uint64_t sent;             /* its requests, at the last look */
    uint64_t stands; /* the term in which it is a candidate; 0: none, */
    uint64_t heard;  /* and the messages that it has had time to count */
};

/* Of this run: a process has one. */
static struct {
    struct watch servers[SERVERS_MOST];
    bool by_call;      /* an answer may come in a call of its own */
    bool by_reply;     /* one has been seen in a reply */
    int proofs;        /* answers by call that have needed no time */
    bool polls;        /* one has needed some, and no call had failed */
    bool wins_at_once; /* a candidate has won while its clock was stopped */
} known;

void watch_clocks(void)
{
    memset(&known, 0, sizeof(known));
    known.by_call = true;
}

/* The servers whose requests have arrived since this was last asked. */
static unsigned take_callers(const struct cluster *c, int server)
{
    struct watch *w = &known.servers[server];
    unsigned callers = 0;
    for (int i = 0; i < c->lab->count; i++) {
        uint64_t arrived = flow_counts(c->lab->net, i, server).requests_arrived;
        callers |= arrived > w->arrived[i] ? SERVER(i) : 0;
        w->arrived[i] = arrived;
    }
    return callers;
}

/* Has the server made a call since this was last asked? */
static bool take_sent(const struct cluster *c, int server)
{
    uint64_t before = known.servers[server].sent;
    known.servers[server].sent =
        counts_between(c, SERVER(server), all_servers(c)).requests_sent;
    return known.servers[server].sent > before;
}

static void set_pace(struct cluster *c, int server, enum pace pace)
{
    /* What it did while its clock ran proves nothing. If it polls, what it has
     * left for its next poll stays new. */
    if (known.by_call && !clock_is_stopped(server)) {
        take_sent(c, server);
        if (!known.polls) {
            take_callers(c, server);
        }
    }
    if (server < SERVERS_MOST) {
        known.servers[server].pace = pace;
        known.servers[server].attention = NOTHING_NEW;
    }
    set_clock(c, server, pace != CLOCK_STOPPED, pace == CLOCK_SLOW ? 4 : 1);
}

void run_clock(struct cluster *c, int server)
{
    set_pace(c, server, CLOCK_RUNS);
}

void slow_clock(struct cluster *c, int server)
{
    set_pace(c, server, CLOCK_SLOW);
}

void stop_clock(struct cluster *c, int server)
{
    set_pace(c, server, CLOCK_STOPPED);
}

bool clock_is_stopped(int server)
{
    return known.servers[server].pace == CLOCK_STOPPED;
}

void run_alone(struct cluster *c, int server, uint64_t ms)
{
    enum pace before[SERVERS_MOST];
    int count = c->lab->count;
    for (int i = 0; i < count; i++) {
        before[i] = known.servers[i].pace;
        if (before[i] != (i == server ? CLOCK_RUNS : CLOCK_STOPPED)) {
            set_pace(c, i, i == server ? CLOCK_RUNS : CLOCK_STOPPED);
        }
    }
    pass_ms(c, ms);
    for (int i = 0; i < count; i++) {
        if (known.servers[i].pace != before[i]) {
            set_pace(c, i, before[i]);
        }
    }
}

/* ---- Answers ------------------------------------------------------------*/

static bool has_loan(const struct watch *w)
{
    return w->attention == MAY_POLL || w->attention == MAY_BACK_OFF;
}

/* The server has not answered at once. If it may have a reason that time
 * removes, its clock runs until it sends something. */
static void lend(struct cluster *c, int server)
{
    struct watch *w = &known.servers[server];
    w->callers |= take_callers(c, server);
    /* After a bare acknowledgement, the answer follows in a call. */
    bool may_call =
        !known.by_reply ||
        counts_between(c, all_servers(c), all_servers(c)).acknowledges;
    if (may_call && counts_between(c, SERVER(server), w->callers).waits) {
        w->attention = MAY_BACK_OFF;
        w->until = sim_now() + BACK_OFF_MOST_MS * SIM_MS;
    } else if (!known.by_reply && (known.polls || known.proofs < PROOFS)) {
        w->attention = MAY_POLL;
        w->until = sim_now() + (POLL_MOST_MS + 1) * SIM_MS;
    } else {
        w->attention = NOTHING_NEW;
        return;
    }
    set_clock(c, server, 1, 1);
}

static void attend_to(struct cluster *c, int server)
{
    struct watch *w = &known.servers[server];
    bool has_sent = take_sent(c, server);
    bool is_new = w->attention == NOTHING_NEW;
    if (is_new) {
        w->callers = take_callers(c, server);
        w->attention = w->callers ? MAY_ANSWER : NOTHING_NEW;
    }
    if (w->attention == MAY_ANSWER && has_sent && !known.polls) {
        known.proofs++;
        w->attention = NOTHING_NEW;
    } else if (w->attention == MAY_ANSWER && !is_new) {
        lend(c, server);
    } else if (has_loan(w) && (has_sent || sim_now() >= w->until)) {
        known.polls |= has_sent && w->attention == MAY_POLL;
        stop_clock(c, server);
    }
}

static void end_loans(struct cluster *c)
{
    for (int i = 0; i < c->lab->count; i++) {
        if (has_loan(&known.servers[i])) {
            stop_clock(c, i);
        }
    }
}

/* Return whether some server is yet to act. */
static bool attend(struct cluster *c)
{
    bool pending = false;
    if (known.by_call && !known.by_reply &&
        counts_between(c, all_servers(c), all_servers(c)).answers) {
        /* A reply needs no time (R4). But an answer that waits for a queued
         * write may miss the reply, and follow in a call. */
        known.by_reply = true;
        known.by_call = c->lab->queues_writes;
        end_loans(c);
    }
    for (int i = 0; known.by_call && i < c->lab->count; i++) {
        if (clock_is_stopped(i)) {
            attend_to(c, i);
        }
        pending |= known.servers[i].attention != NOTHING_NEW;
    }
    return pending;
}

void pass_ms(struct cluster *c, uint64_t ms)
{
    while (ms > 0) {
        uint64_t part = known.by_call && ms > LOOK_MS ? LOOK_MS : ms;
        sleep_ms(part);
        attend(c);
        ms -= part;
    }
}

/* Over open links each loan may cause the next, so the wait has a limit: a
 * request, its answer, and what follows from that. */
void await_loans(struct cluster *c)
{
    enum { LIMIT_MS = BACK_OFF_MOST_MS + 2 * (POLL_MOST_MS + REACTION_MS) };
    int quiet_ms = attend(c) ? 0 : REACTION_MS;
    for (int ms = 0; ms < LIMIT_MS && quiet_ms < REACTION_MS; ms += LOOK_MS) {
        sleep_ms(LOOK_MS);
        quiet_ms = attend(c) ? 0 : quiet_ms + LOOK_MS;
    }
    end_loans(c);
}

/* ---- Votes --------------------------------------------------------------*/

static uint64_t heard_by(const struct cluster *c, int server)
{
    struct flow_counts in = counts_between(c, all_servers(c), SERVER(server));
    return in.requests_arrived + in.replies_arrived;
}

void note_candidate(struct cluster *c, int server, uint64_t term)
{
    known.servers[server].stands = term;
    known.servers[server].heard = heard_by(c, server);
}

static void let_count(struct cluster *c, int server)
{
    struct watch *w = &known.servers[server];
    struct raft_state state = state_of(c, server);
    known.wins_at_once = state.is_leader && state.term == w->stands;
    if (!state.is_leader && state.term == w->stands) {
        run_clock(c, server);
        for (int ms = 0; ms <= POLL_MOST_MS && !state.is_leader;
             ms += LOOK_MS) {
            pass_ms(c, LOOK_MS);
            state = state_of(c, server);
        }
        stop_clock(c, server);
    }
    bool stands = !state.is_leader && state.term == w->stands;
    note_candidate(c, server, stands ? w->stands : 0);
}

void react(struct cluster *c)
{
    pass_ms(c, REACTION_MS);
    await_loans(c);
    for (int i = 0; !known.wins_at_once && i < c->lab->count; i++) {
        const struct watch *w = &known.servers[i];
        if (w->stands > 0 && clock_is_stopped(i) && heard_by(c, i) > w->heard) {
            let_count(c, i);
        }
    }
}
