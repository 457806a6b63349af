/* members_agree.c - demands progress of a set of servers whose members change.
 * Layer: tester/cluster/harness. See members.h. The limits are those of
 * agree.c. */
#include "base/text.h"
#include "tester/cluster/harness/agree.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/harness/server_calls.h"
#include "tester/cluster/harness/traits.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/util/server_names.h"

enum { LIMIT_S = 60, WINDOW_MS = 2000, POLL_MS = 20 };

struct raft_members members_now(const struct cluster *c)
{
    return oracle_members(c->lab->oracle, UINT64_MAX);
}

int newest_leader(struct cluster *c, unsigned among)
{
    int leader = -1;
    uint64_t term = 0;
    for (int i = 0; i < c->lab->count; i++) {
        struct server *server = &c->lab->servers[i];
        struct raft_state state;
        if ((among & SERVER(i)) && server->raft &&
            server_get_state(c->lab, server, &state) && state.is_leader &&
            (leader < 0 || state.term > term)) {
            leader = i;
            term = state.term;
        }
    }
    return leader;
}

/* How far an attempt got, for the text of a failure. */
struct attempt {
    int leader; /* -1: there was none */
    struct raft_start start;
    unsigned lacking; /* the members that have not applied it */
};

static unsigned lacking(const struct cluster *c, unsigned among, uint64_t index)
{
    const struct oracle *oracle = c->lab->oracle;
    struct raft_members now = members_now(c);
    unsigned servers = 0;
    for (int i = 0; i < c->lab->count; i++) {
        if (c->lab->servers[i].raft && oracle_applied(oracle, i) < index) {
            servers |= SERVER(i);
        }
    }
    return servers & among & (unsigned)(now.voters | now.learners);
}

static bool try_once(struct cluster *c, unsigned among, uint64_t value,
                     struct attempt *attempt)
{
    const struct oracle *oracle = c->lab->oracle;
    int leader = newest_leader(c, among);
    if (leader < 0) {
        sleep_ms(POLL_MS);
        return false;
    }
    struct raft_start start = cluster_submit(c, leader, value);
    *attempt = (struct attempt){leader, start, 0};
    for (int ms = 0; ms < WINDOW_MS; ms += POLL_MS) {
        sleep_ms(POLL_MS);
        bool decided = start.index <= oracle_highest(oracle);
        if (!start.is_leader ||
            (decided && oracle_command(oracle, start.index).value != value)) {
            return false;
        }
        attempt->lacking = decided ? lacking(c, among, start.index) : 0;
        if (decided && attempt->lacking == 0) {
            return true;
        }
    }
    return false;
}

[[noreturn]] static void fail(struct cluster *c, unsigned among,
                              const char *what, const struct attempt *last)
{
    char sentence[320];
    struct text text = {sentence, sentence + sizeof(sentence)};
    if (last->leader < 0) {
        text_put(&text, "no leader was elected among %s", names_of(among).text);
    } else if (!last->start.is_leader) {
        text_put(&text, "the leader, server %d, kept refusing %s", last->leader,
                 what);
    } else if (last->lacking != 0) {
        text_put(&text, "%s never applied %s that the others had committed",
                 names_of(last->lacking).text, what);
    } else {
        text_put(&text,
                 "server %d accepted %s as leader, but never committed it",
                 last->leader, what);
    }
    cluster_fail(c, MEMBERS_PROGRESS_RULE,
                 "%s\n%d s have passed, and the voters are %s", sentence,
                 LIMIT_S, names_of(members_now(c).voters).text);
}

static sim_ns deadline(void)
{
    return sim_now() + LIMIT_S * SIM_SECOND;
}

int cluster_agree_among(struct cluster *c, unsigned among)
{
    struct attempt last = {.leader = -1};
    for (sim_ns end = deadline(); sim_now() < end;) {
        if (try_once(c, among, random_value(c), &last)) {
            return last.leader;
        }
        end += last.start.is_leader ? agree_pause(c) : 0;
    }
    fail(c, among, "a command", &last);
}

/* to: NULL for the members of the moment. An open change may still take effect,
 * so those count only if they were also the members just before the entry. */
static void change(struct cluster *c, unsigned among,
                   const struct raft_members *to)
{
    struct attempt last = {.leader = -1}, unused;
    require_call(c, CALL_CHANGE);
    for (sim_ns end = deadline(); sim_now() < end;) {
        struct raft_members now = members_now(c);
        if (try_once(c, among, change_value(to ? *to : now, random_value(c)),
                     &last) &&
            (to ||
             oracle_members(c->lab->oracle, last.start.index - 1).voters ==
                 now.voters)) {
            return;
        }
        if (last.leader >= 0 && !last.start.is_leader) {
            try_once(c, among, random_value(c), &unused);
            /* It may wait for a new voter to catch up (thesis §4.2.1). */
            if (sim_now() + LIMIT_S * SIM_SECOND / 2 > end) {
                sleep_ms(WINDOW_MS);
            }
        }
    }
    if (to && last.leader >= 0 && !last.start.is_leader &&
        !c->lab->run->settings.requires_optional &&
        __builtin_popcountll(to->voters ^ members_now(c).voters) > 1) {
        /* members.h allows this refusal. */
        lab_not_applicable(
            c->lab, "change",
            "the leader refuses to change several voters at once, as a "
            "Raft without joint consensus may (RAFT_NO_JOINT)");
    }
    fail(c, among, "a change", &last);
}

void cluster_change_among(struct cluster *c, unsigned among,
                          struct raft_members to)
{
    /* With RAFT_ONE_CHANGE, the learners come and go first, one by one. */
    for (int i = 0; has_trait(c, RAFT_ONE_CHANGE) && i < c->lab->count; i++) {
        struct raft_members next = members_now(c);
        uint64_t learner = (next.learners ^ to.learners) &
                           ~(next.voters | to.voters) & SERVER(i);
        next.learners ^= learner;
        if (learner != 0 &&
            (next.voters != to.voters || next.learners != to.learners)) {
            change(c, among, &next);
        }
    }
    change(c, among, &to);
}

void cluster_settle(struct cluster *c, unsigned among)
{
    if (has_trait(c, RAFT_REMOVED_RETIRE)) {
        cluster_agree_among(c, among); /* or this might undo an open removal */
    }
    change(c, among, NULL);
}

void cluster_read_among(struct cluster *c, unsigned among)
{
    int leader = -1;
    require_call(c, CALL_READ);
    for (sim_ns end = deadline(); sim_now() < end;) {
        leader = cluster_agree_among(c, among);
        if (cluster_read(c, leader)) {
            return;
        }
    }
    cluster_fail(c, "a leader answers reads",
                 "for %d s raft_read returned false on the leader, last server "
                 "%d, although it had just committed a command",
                 LIMIT_S, leader);
}
