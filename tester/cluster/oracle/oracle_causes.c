/* oracle_causes.c - rules about what a server can know when it acts.
 * Layer: tester/cluster/oracle. See oracle_causes.h; arguments:
 * tester/cluster/oracle/README.md.
 *
 * Each host has a vector clock: how many marks and how many saves of each
 * server lie in its past. A server makes a mark when something begins on it
 * that others can come to know: a command is offered to it, or it says its
 * term. When a mark of server u enters the past of server v, the next save of v
 * is the first one that can hold what u knew then. That is noted, once for each
 * mark and server. Later one comparison tells whether a host knows of that
 * save.
 *
 * So a message costs a comparison for each server, and a command as many notes
 * as there are servers, however long the log is.
 *
 * Clocks have a place for each member of the group: its number less that of the
 * first. */
#include "tester/cluster/oracle/oracle_causes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/oracle/oracle_state.h"

/* How much of each server's doings lies in the past of a host. A stamp has the
 * same layout. */
struct clock {
    struct counts {
        uint32_t marks, saves;
    } of[CAUSES_SERVERS];
};
_Static_assert(sizeof(struct clock) == LABRPC_STAMP_NUMBERS * sizeof(uint32_t),
               "a clock is what a stamp carries");

/* The commands offered to a server that some other may not know yet. */
struct offers {
    struct offer {
        uint32_t mark;
        struct submission *submission;
    } * list;
    size_t count, room;
    size_t known[CAUSES_SERVERS]; /* this many first ones, by server */
};

/* Server u was in this term at some time after the mark. */
struct saying {
    uint64_t term;
    uint32_t mark; /* 0: nothing was said */
    struct first_save since[CAUSES_SERVERS];
};

struct server_causes {
    struct offers offers;
    struct saying asked;       /* raft_get_state() has not returned yet */
    struct saying last, lower; /* of the highest term said, and of the highest
                                * one below it */
    bool forgets;              /* these two stay as they are */
};

struct causes {
    bool saved;           /* some server, something */
    bool warned;          /* of a late save */
    struct clock *clocks; /* by host */
    size_t hosts;
    struct oracle_minority minority;
    int count;
    struct server_causes servers[];
};

void oracle_follow_causes(struct oracle *oracle)
{
    LAB_ASSERT(oracle->count <= CAUSES_SERVERS);
    struct causes *causes =
        lab_xcalloc(1, sizeof(*causes) +
                           (size_t)oracle->count * sizeof(causes->servers[0]));
    causes->count = oracle->count;
    causes->hosts = (size_t)oracle->count + 1; /* clock_of() */
    causes->clocks = lab_xcalloc(causes->hosts, sizeof(struct clock));
    oracle->causes = causes;
}

void oracle_expect_saving(struct oracle *oracle, enum saving saving)
{
    oracle->saving = saving;
}

void causes_free(struct causes *causes)
{
    for (int i = 0; causes && i < causes->count; i++) {
        free(causes->servers[i].offers.list);
    }
    if (causes) {
        free(causes->clocks);
    }
    free(causes);
}

/* ---- Clocks --------------------------------------------------------------*/

static int member_of(const struct oracle *oracle, int server)
{
    return server - oracle->first;
}

/* Make room for the clock of one more host. */
static void add_host(struct causes *causes, size_t at)
{
    size_t hosts = 2 * at + 1;
    causes->clocks = lab_xrealloc(causes->clocks, hosts * sizeof(struct clock));
    memset(causes->clocks + causes->hosts, 0,
           (hosts - causes->hosts) * sizeof(struct clock));
    causes->hosts = hosts;
}

/* Clerks come one by one. All hosts without a number are one. */
static inline struct clock *clock_of(const struct oracle *oracle, int host)
{
    struct causes *causes = oracle->causes;
    size_t at = (size_t)(host + 1);
    if (at >= causes->hosts) {
        add_host(causes, at);
    }
    return &causes->clocks[at];
}

/* From now on the server knows: its next save is the first one after that. */
static void note(struct first_save *since, int member, struct clock *clock)
{
    if (since[member].save == 0) {
        since[member].save = clock->of[member].saves + 1;
        since[member].mark = ++clock->of[member].marks;
    }
}

static void hear_saying(struct saying *saying, int member, struct clock *clock,
                        uint32_t mark)
{
    if (saying->mark != 0 && saying->mark <= mark) {
        note(saying->since, member, clock);
    }
}

/* Marks of another server, up to this one, enter the past of a server. */
static void hear(struct causes *causes, int member, struct clock *clock, int of,
                 uint32_t mark)
{
    struct server_causes *other = &causes->servers[of];
    struct offers *offers = &other->offers;
    size_t at = offers->known[member];
    for (; at < offers->count && offers->list[at].mark <= mark; at++) {
        note(offers->list[at].submission->since, member, clock);
    }
    offers->known[member] = at;
    hear_saying(&other->asked, member, clock, mark);
    hear_saying(&other->last, member, clock, mark);
    hear_saying(&other->lower, member, clock, mark);
}

void oracle_sends(struct oracle *oracle, int host, struct labrpc_stamp *stamp)
{
    stable_sends(oracle, host);
    memcpy(stamp->number, clock_of(oracle, host),
           (size_t)oracle->count * sizeof(struct counts));
}

void oracle_receives(struct oracle *oracle, int host,
                     const struct labrpc_stamp *stamp)
{
    struct clock *mine = clock_of(oracle, host);
    stable_receives(oracle, host, stamp->sender);
    for (int i = 0; i < oracle->count; i++) {
        struct counts sent;
        memcpy(&sent, &stamp->number[2 * (size_t)i], sizeof(sent));
        if (sent.saves > mine->of[i].saves) {
            mine->of[i].saves = sent.saves;
        }
        if (sent.marks > mine->of[i].marks) {
            mine->of[i].marks = sent.marks;
            if (oracle_watches(oracle, host)) {
                hear(oracle->causes, member_of(oracle, host), mine, i,
                     sent.marks);
            }
        }
    }
}

void oracle_saves(struct oracle *oracle, int server)
{
    if (oracle_watches(oracle, server)) {
        oracle->causes->saved = true;
        clock_of(oracle, server)->of[member_of(oracle, server)].saves++;
    }
}

/* ---- Marks ---------------------------------------------------------------*/

/* Make a mark on a server, after which something begins. */
static uint32_t set_mark(struct oracle *oracle, int server,
                         struct first_save *since)
{
    struct clock *clock = clock_of(oracle, server);
    clock->of[member_of(oracle, server)].marks++;
    note(since, member_of(oracle, server), clock);
    return clock->of[member_of(oracle, server)].marks;
}

/* Make room for an offer: forget those that all servers know. */
static void make_room(const struct oracle *oracle, struct offers *offers)
{
    size_t known = offers->count;
    for (int i = 0; i < oracle->count; i++) {
        known = offers->known[i] < known ? offers->known[i] : known;
    }
    if (offers->count < offers->room || known <= offers->count / 2) {
        offers->list = oracle_grow(offers->list, offers->count, &offers->room,
                                   sizeof(offers->list[0]));
        return;
    }
    offers->count -= known;
    for (int i = 0; i < oracle->count; i++) {
        offers->known[i] -= known;
    }
    memmove(offers->list, offers->list + known,
            offers->count * sizeof(offers->list[0]));
}

void causes_offer(struct oracle *oracle, int server,
                  struct submission *submission)
{
    uint32_t bit = UINT32_C(1) << member_of(oracle, server);
    if (!oracle->causes || (submission->offered & bit)) {
        return; /* who knows a later offer here knows the first */
    }
    submission->offered |= bit;
    struct offers *offers =
        &oracle->causes->servers[member_of(oracle, server)].offers;
    make_room(oracle, offers);
    offers->list[offers->count++] =
        (struct offer){set_mark(oracle, server, submission->since), submission};
    offers->known[member_of(oracle, server)] = offers->count;
}

/* ---- Commits -------------------------------------------------------------*/

/* The members of which a server can know that they have learned something, or
 * that they have also saved after that; one bit for each. */
static unsigned witnesses(const struct oracle *oracle, int server,
                          const struct first_save *since, bool saved)
{
    const struct clock *clock = clock_of(oracle, server);
    unsigned members = 0;
    for (int i = 0; i < oracle->count; i++) {
        uint32_t known = saved ? clock->of[i].saves : clock->of[i].marks;
        uint32_t needed = saved ? since[i].save : since[i].mark;
        members |= (unsigned)(needed != 0 && known >= needed) << i;
    }
    return members;
}

/* A server has acted on fewer witnesses than a majority. */
struct shortfall {
    char names[240]; /* "only server 0 and server 2" */
    bool answered;   /* a majority has answered; only saves are missing */
    unsigned hasty;  /* then: the other members that answered without one */
};

/* False: there is nothing to report. */
static bool falls_short(const struct oracle *oracle, int server, uint64_t index,
                        const struct first_save *since, struct shortfall *found)
{
    const struct causes *causes = oracle->causes;
    unsigned members = witnesses(oracle, server, since, true);
    if (oracle_is_quorum(oracle, members, index)) {
        return false;
    }
    unsigned informed = witnesses(oracle, server, since, false);
    *found = (struct shortfall){"no server",
                                oracle_is_quorum(oracle, informed, index), 0};
    if (found->answered &&
        (causes->warned ||
         (!causes->saved && oracle->saving != SAVING_REQUIRED))) {
        return false;
    }
    if (found->answered) {
        found->hasty = informed & ~members & ~(1U << member_of(oracle, server));
    }
    members = causes->saved ? members : informed;
    size_t used = 0;
    for (int i = 0; i < oracle->count && used < sizeof(found->names); i++) {
        if (members >> i & 1) {
            used += (size_t)snprintf(
                found->names + used, sizeof(found->names) - used, "%sserver %d",
                used > 0 ? " and " : "only ", oracle->first + i);
        }
    }
    return true;
}

/* Report missing saves as unfinished work where that is what they are. False:
 * they break the rule of the majority. */
static bool blame_saving(struct oracle *oracle, const char *what)
{
    char sentence[256];
    if (!oracle->causes->saved) {
        oracle_complain(oracle, "state is saved",
                        "%s, but no server has saved anything; persistence is "
                        "the task of part 2C",
                        what);
        return true;
    }
    if (oracle->saving != SAVING_OPTIONAL) {
        return false;
    }
    oracle->causes->warned = true;
    snprintf(sentence, sizeof(sentence),
             "%s before a majority had saved its state: either a server "
             "replies before it saves, which fails from part 2C on, or replies "
             "are miscounted",
             what);
    if (oracle->warn) {
        oracle->warn(oracle->context, "late save", sentence);
    }
    return true;
}

void causes_check_commit(struct oracle *oracle, int server, uint64_t index,
                         const struct submission *submission)
{
    struct shortfall found;
    if (!oracle->causes || !submission || oracle->has_foreign_state ||
        !falls_short(oracle, server, index, submission->since, &found) ||
        (found.answered && blame_saving(oracle, "a command was committed"))) {
        return;
    }
    char hasty[80] = "";
    if (found.hasty != 0) {
        snprintf(hasty, sizeof(hasty),
                 "\nserver %d had answered since c%u was submitted, but "
                 "without saving",
                 oracle->first + __builtin_ctz(found.hasty),
                 submission->number);
    }

    oracle->causes->minority = (struct oracle_minority){
        server, index, witnesses(oracle, server, submission->since, false)};
    oracle_complain(
        oracle, "no commit without a majority",
        "server %d applied c%u at index %" PRIu64
        " too early\nas far as it could know, %s had %s it; %s%s%s",
        server, submission->number, index, found.names,
        oracle->causes->saved ? "saved" : "received",
        oracle_quorum_text(oracle, index).text,
        oracle_name(oracle, oracle->applied[index].command.value).origin,
        hasty);
    oracle->causes->minority.index = 0;
}

struct oracle_minority oracle_minority(const struct oracle *oracle)
{
    return oracle && oracle->causes ? oracle->causes->minority
                                    : (struct oracle_minority){.index = 0};
}

/* ---- Leaders -------------------------------------------------------------*/

/* Each report copies a saying, so the places beyond the group are left out. */
static size_t saying_bytes(const struct oracle *oracle)
{
    return offsetof(struct saying, since) +
           (size_t)oracle->count * sizeof(struct first_save);
}

static void say(const struct oracle *oracle, struct server_causes *server,
                const struct saying *saying)
{
    if (server->forgets) {
        return;
    }
    if (server->last.mark == 0 || saying->term > server->last.term) {
        server->lower = server->last;
        memcpy(&server->last, saying, saying_bytes(oracle));
    } else if (saying->term == server->last.term) {
        memcpy(&server->last, saying, saying_bytes(oracle));
    }
}

void oracle_may_forget_terms(struct oracle *oracle, int server)
{
    if (oracle->causes) {
        oracle->causes->servers[member_of(oracle, server)].forgets = true;
    }
}

uint32_t causes_ask(struct oracle *oracle, int server)
{
    if (!oracle->causes) {
        return 0;
    }
    struct saying *asked =
        &oracle->causes->servers[member_of(oracle, server)].asked;
    memset(asked, 0, saying_bytes(oracle));
    asked->mark = set_mark(oracle, server, asked->since);
    return asked->mark;
}

/* Only the answer to the latest question counts. */
void causes_answer(struct oracle *oracle, int server, uint32_t number,
                   uint64_t term)
{
    if (!oracle->causes) {
        return;
    }
    struct server_causes *causes =
        &oracle->causes->servers[member_of(oracle, server)];
    if (number != 0 && causes->asked.mark == number) {
        causes->asked.term = term;
        say(oracle, causes, &causes->asked);
        causes->asked.mark = 0;
    }
}

void causes_report(struct oracle *oracle, int server, uint64_t term)
{
    if (oracle->causes) {
        struct saying saying;
        memset(&saying, 0, saying_bytes(oracle));
        saying.term = term;
        saying.mark = set_mark(oracle, server, saying.since);
        say(oracle, &oracle->causes->servers[member_of(oracle, server)],
            &saying);
    }
}

void causes_check_leader(struct oracle *oracle, int server, uint64_t term,
                         bool by_start)
{
    struct shortfall found;
    uint64_t applied = oracle->servers[server].applied;
    if (!oracle->causes || oracle_may_be_alone(oracle, server)) {
        return;
    }
    const struct server_causes *causes =
        &oracle->causes->servers[member_of(oracle, server)];
    const struct saying *before =
        causes->last.term < term ? &causes->last : &causes->lower;
    if (before->mark == 0 || before->term >= term ||
        !falls_short(oracle, server, applied, before->since, &found) ||
        (found.answered && blame_saving(oracle, "a leader was elected"))) {
        return;
    }
    oracle_complain(oracle, "no leader without a majority",
                    "%sserver %d %s in term %" PRIu64
                    " with too few votes\nas far as it could know, %s can have "
                    "%s a vote for it since it "
                    "was in term %" PRIu64 "; %s",
                    by_start ? "raft_start() claimed that " : "", server,
                    by_start ? "led" : "became leader", term, found.names,
                    oracle->causes->saved ? "saved" : "cast", before->term,
                    oracle_quorum_text(oracle, applied).text);
}
