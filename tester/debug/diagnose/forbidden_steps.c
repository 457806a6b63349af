/* forbidden_steps.c - the forbidden steps of a run, and which concerns its
 * failure. Layer: tester/debug/diagnose. See forbidden_steps.h. */
#include "tester/debug/diagnose/forbidden_steps.h"

#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "sim/probe.h"
#include "tester/debug/diagnose/witness.h"

/* A full list drops its second quarter, so the first and latest forbidden steps
 * stay. */
enum { STEPS_MAX = 512 };

struct message {
    uint64_t call; /* 0: none */
    bool is_reply;
};

struct forbidden_step {
    struct claim claim;
    struct risk risk;
    bool is_unsaved;
    struct message awaited; /* the step does no harm until this arrives */
};

/* What an event or a failure is about. */
struct matter {
    int server;
    struct range terms, entries;
};

static const struct range NOTHING = {1, 0};

static struct {
    struct forbidden_step *steps;
    size_t count;
    struct matter checked; /* the last event that the oracle has checked, */
    uint64_t checked_step; /* and its scheduling step */
    bool has_failed, is_by_event; /* that event has broken the rule */
    struct matter named;          /* by the sentence of the failure */
    struct message sending;       /* by the event that is being heard */
} run;

static bool is_empty(struct range range)
{
    return range.first > range.last;
}

static bool overlap(struct range one, struct range other)
{
    return !is_empty(one) && !is_empty(other) && one.first <= other.last &&
           other.first <= one.last;
}

static void lower_to(uint64_t *number, uint64_t to)
{
    *number = to < *number ? to : *number;
}

/* ---- The list ------------------------------------------------------------*/

static struct risk bounded(const struct witness *w, int server,
                           struct risk risk)
{
    const struct group *group = group_of(w, server);
    uint64_t term = risk.terms.first, index = risk.entries.first;

    raise_to(&term, history_of(w, server)->highest_term);
    for (int i = group->first; i < group_end(group); i++) {
        const struct seen *seen = &w->servers[i];
        raise_to(&term, seen->disk.term);
        raise_to(&index, disk_last(&seen->disk));
        raise_to(&index, disk_last(&seen->spare));
        raise_to(&index, seen->holds.sure.index);
        raise_to(&index, seen->started + (uint64_t)seen->starting);
    }

    risk.terms.last = risk.terms.last == SO_FAR ? term : risk.terms.last;
    risk.entries.last = risk.entries.last == SO_FAR ? index : risk.entries.last;
    return risk;
}

/* Each heartbeat may show the same forbidden step again. */
static bool is_known(const struct forbidden_step *forbidden)
{
    for (size_t i = run.count; i-- > 0;) {
        const struct forbidden_step *old = &run.steps[i];
        if (old->claim.check == forbidden->claim.check &&
            old->claim.server == forbidden->claim.server &&
            old->is_unsaved == forbidden->is_unsaved &&
            old->awaited.call == 0) {
            return old->risk.kind == forbidden->risk.kind &&
                   old->risk.terms.first <= forbidden->risk.terms.first &&
                   old->risk.terms.last >= forbidden->risk.terms.last &&
                   old->risk.entries.first <= forbidden->risk.entries.first &&
                   old->risk.entries.last >= forbidden->risk.entries.last;
        }
    }
    return false;
}

/* Is the message itself at fault, rather than a sign of what its sender has
 * done? A commit may be either, until its sender acts on it. */
static bool lies_in_message(const struct forbidden_step *forbidden)
{
    enum mistake kind = forbidden->claim.kind;
    return kind == WRONG_APPEND_SENT || kind == WRONG_SNAPSHOT_SENT ||
           kind == WRONG_VOTE_REQUEST || kind == WRONG_TERM_SENT ||
           forbidden->risk.kind == RISKS_COMMIT;
}

/* Old messages that have not arrived go first, since a partition may swallow
 * hundreds. */
static void make_room(void)
{
    size_t kept = 1;
    for (size_t i = 1; i < STEPS_MAX; i++) {
        if (i >= STEPS_MAX / 2 || run.steps[i].awaited.call == 0) {
            run.steps[kept++] = run.steps[i];
        }
    }

    run.count = kept;
    if (run.count == STEPS_MAX) {
        memmove(run.steps + STEPS_MAX / 4, run.steps + STEPS_MAX / 2,
                STEPS_MAX / 2 * sizeof(*run.steps));
        run.count -= STEPS_MAX / 4;
    }
}

static struct claim *add(const struct witness *w,
                         struct forbidden_step forbidden)
{
    LAB_ASSERT(forbidden.claim.kind != NO_MISTAKE);
    if (!run.steps) {
        run.steps = lab_xcalloc(STEPS_MAX, sizeof(*run.steps));
    }
    if (run.count == STEPS_MAX) {
        make_room();
    }

    struct forbidden_step *added = &run.steps[run.count];
    *added = forbidden;
    added->risk = bounded(w, forbidden.claim.server, forbidden.risk);
    if (lies_in_message(added)) {
        added->awaited = run.sending;
    }
    if (!is_known(added)) {
        run.count++;
    }
    return &added->claim;
}

struct claim *forbidden_steps_add(const struct witness *w,
                                  const struct claim *claim, struct risk risk)
{
    return add(w, (struct forbidden_step){*claim, risk, .is_unsaved = false});
}

void forbidden_steps_add_unsaved(const struct witness *w,
                                 const struct claim *claim, struct risk risk)
{
    add(w, (struct forbidden_step){*claim, risk, .is_unsaved = true});
}

void forbidden_steps_confirm_commit(int server, uint64_t index)
{
    for (size_t i = 0; i < run.count; i++) {
        struct forbidden_step *old = &run.steps[i];
        if (old->risk.kind == RISKS_COMMIT && old->claim.server == server &&
            old->risk.entries.last >= index) {
            old->awaited.call = 0;
        }
    }
}

/* ---- What the failure is about -------------------------------------------*/

static void see_arrival(struct message message)
{
    for (size_t i = 0; i < run.count; i++) {
        struct message *awaited = &run.steps[i].awaited;
        if (awaited->call == message.call &&
            awaited->is_reply == message.is_reply) {
            awaited->call = 0;
        }
    }
}

static void hear_message(const struct labrpc_event *rpc)
{
    if (rpc->what == LABRPC_SENT || rpc->what == LABRPC_ANSWERED) {
        run.sending = (struct message){rpc->call, rpc->what == LABRPC_ANSWERED};
    } else if (rpc->what == LABRPC_DELIVERED || rpc->what == LABRPC_RETURNED) {
        see_arrival((struct message){rpc->call, rpc->what == LABRPC_RETURNED});
    }
}

/* From the lowest to the highest number after a word, in the first line. */
static struct range numbers_after(const char *word, const char *sentence)
{
    const char *end = sentence + strcspn(sentence, "\n");
    struct range range = {SO_FAR, 0};

    /* lint: sentence the mistake must concern what the reader is told */
    for (const char *at = sentence; (at = strstr(at, word)) && at < end;) {
        at += strlen(word);
        if (*at >= '0' && *at <= '9') {
            uint64_t number = strtoull(at, NULL, 10);
            lower_to(&range.first, number);
            raise_to(&range.last, number);
        }
    }
    return range;
}

/* The oracle checks an event in the step in which listeners hear it. */
void forbidden_steps_hear(const struct event *event)
{
    struct matter matter = {event->server, NOTHING, NOTHING};
    struct message last_sent = run.sending;
    run.sending.call = 0;
    if (run.has_failed) {
        return;
    }

    if (event->kind == EVENT_FAIL) {
        run.has_failed = true;
        run.is_by_event = run.checked_step == sim_probe_steps();
        run.named.terms = numbers_after("term ", event->fail.sentence);
        run.named.entries = numbers_after("index ", event->fail.sentence);
        /* A rule about what is sent fails before the message can arrive. */
        if (rule_of(VERDICT_FAIL, event->fail.rule) ==
            rule_built_in("only the leader of a term sends entries")) {
            see_arrival(last_sent);
        }
        return;
    }
    if (event->kind == EVENT_RPC) {
        hear_message(event->rpc);
        return;
    }
    if (event->kind == EVENT_APPLY) {
        uint64_t index = event->apply.msg->index;
        matter.entries = (struct range){index, index};
    } else if (event->kind == EVENT_STATE) {
        const struct lab_state_report *state = event->state;
        matter.terms = (struct range){state->term, state->term};
        matter.entries = (struct range){state->commit_index + 1, SO_FAR};
        lower_to(&matter.entries.first, state->last_index + 1);
    } else {
        return;
    }

    run.checked = matter;
    run.checked_step = sim_probe_steps();
}

static bool is_about_leaders(const struct rule *rule)
{
    static const char *const names[] = {
        "election safety",
        "terms never go back",
        "role change",
        "only the leader of a term sends entries",
        "only voters are elected",
        "a leader's term is at least 1",
        "no leader without a majority",
        "one leader",
    };
    for (size_t i = 0; i < countof(names); i++) {
        if (rule == rule_built_in(names[i])) {
            return true;
        }
    }
    return false;
}

/* The oracle checks a Raft's deliveries before a service uses them, so a wrong
 * answer is the service's own. No forbidden step is about memory or speed. */
static bool is_about_raft(const struct rule *rule)
{
    switch (rule->symptom) {
    case WRONG_ANSWER:
    case TWO_HOLDERS:
    case WRONG_CONFIGURATION:
    case TOO_SLOW:
    case LEAKING:
        return false;
    default:
        return true;
    }
}

/* The terms that a server's group is in, and the entries from the last one that
 * all its connected servers have delivered. */
static struct matter unfinished_in_group(const struct witness *w, int server)
{
    const struct group *group = group_of(w, server);
    struct matter open = {server, {SO_FAR, SO_FAR}, {SO_FAR, SO_FAR}};

    for (int i = group->first; i < group_end(group); i++) {
        if (is_present(w, i) || i == server) {
            lower_to(&open.terms.first, w->servers[i].term);
            lower_to(&open.entries.first, w->servers[i].delivered);
        }
    }
    return open;
}

/* A breach of safety is about what it names, or else about the event that has
 * broken its rule. Any other failure, like a timeout or a crash, is about all
 * that was unfinished: one entry holds up all later ones. */
static struct matter matter_of(const struct witness *w, const struct rule *rule,
                               int server)
{
    /* A command's index depends on every entry before it. */
    if (rule == rule_built_in("commands get indexes 1, 2, 3, ...")) {
        return (struct matter){server, NOTHING, {1, SO_FAR}};
    }

    struct matter matter = unfinished_in_group(w, server);
    if (run.is_by_event && rule_is(rule, SAFETY)) {
        if (!is_peer(w, run.checked.server, server)) {
            return (struct matter){server, NOTHING, NOTHING};
        }
        matter.entries = run.checked.entries;
        if (!is_empty(run.checked.terms)) {
            matter.terms = run.checked.terms;
            raise_to(&matter.terms.last, w->servers[run.checked.server].term);
        }
    } else if (rule_is(rule, STUCK)) {
        lower_to(&matter.terms.first, history_of(w, server)->settled_term);
    }

    bool is_named = run.has_failed && rule_is(rule, SAFETY);
    if (is_about_leaders(rule)) {
        if (is_named && !is_empty(run.named.terms)) {
            matter.terms = run.named.terms;
        }
        matter.entries = NOTHING;
        return matter;
    }
    if (is_named && !is_empty(run.named.entries)) {
        matter.entries = run.named.entries;
    }

    /* Each term since an entry was submitted may have decided its fate. */
    const struct slot *slot = slot_of(w, server, matter.entries.first);
    if (slot->is_started) {
        lower_to(&matter.terms.first, slot->first_started_in);
    }
    return matter;
}

/* ---- The choice ----------------------------------------------------------*/

/* NULL: the term of the forbidden step is not known to have had a leader. */
static const struct reign *reign_of(const struct witness *w,
                                    const struct forbidden_step *forbidden)
{
    uint64_t term = forbidden->risk.terms.first;
    const struct reign *reign =
        &history_of(w, forbidden->claim.server)->reigns[term % TERMS_KEPT];
    return reign->term == term ? reign : NULL;
}

static bool has_unlawful_leader(const struct witness *w,
                                const struct forbidden_step *forbidden)
{
    const struct reign *reign = reign_of(w, forbidden);
    return forbidden->risk.kind == RISKS_ELECTION && reign &&
           reign->is_unlawful;
}

static bool concerns(const struct witness *w,
                     const struct forbidden_step *forbidden,
                     const struct rule *rule)
{
    struct matter matter = matter_of(w, rule, forbidden->claim.server);
    bool has_term = overlap(forbidden->risk.terms, matter.terms);
    bool has_entry = overlap(forbidden->risk.entries, matter.entries);
    bool is_late_or_costly = !rule_is(rule, SAFETY) &&
                             (rule_is(rule, STUCK) || rule_is(rule, TIMING));

    switch (forbidden->risk.kind) {
    case RISKS_ELECTION:
        return has_term &&
               (has_unlawful_leader(w, forbidden) ||
                (rule->symptom == FALSE_LEADER && forbidden->is_unsaved));
    case RISKS_STALE_LEADER:
        return has_entry && reign_of(w, forbidden);
    case RISKS_COMMIT:
        return has_entry && !is_late_or_costly;
    case RISKS_TERMS:
        return has_term;
    default:
        return has_entry;
    }
}

const struct claim *forbidden_steps_unless_misled(const struct witness *w,
                                                  const struct claim *step)
{
    for (size_t i = 0; step && i < run.count && &run.steps[i].claim != step;
         i++) {
        const struct forbidden_step *old = &run.steps[i];
        if (old->claim.at <= step->at && old->claim.server != step->server &&
            old->claim.check != step->check && !old->is_unsaved &&
            (old->risk.kind >= RISKS_TERMS || has_unlawful_leader(w, old))) {
            return NULL;
        }
    }
    return step;
}

/* A debt that is open at the end of the run enters the list only then. */
static const struct claim *earlier(const struct claim *best,
                                   const struct claim *other)
{
    return !best || other->proven_at < best->proven_at ? other : best;
}

struct blame forbidden_steps_blame(const struct witness *w,
                                   const struct rule *broken)
{
    bool counts_unsaved = broken && (broken->symptom == UNSAVED ||
                                     broken->symptom == FALSE_LEADER);
    const struct claim *first = NULL, *mistake = NULL;

    for (size_t i = 0; i < run.count; i++) {
        const struct forbidden_step *forbidden = &run.steps[i];
        if (forbidden->is_unsaved && !counts_unsaved) {
            continue;
        }

        first = earlier(first, &forbidden->claim);
        if (earlier(mistake, &forbidden->claim) != mistake &&
            (!broken ||
             (forbidden->awaited.call == 0 && is_about_raft(broken) &&
              concerns(w, forbidden, broken)))) {
            mistake = &forbidden->claim;
        }
    }

    mistake = forbidden_steps_unless_misled(w, mistake);
    return (struct blame){
        mistake, mistake && mistake->check == first->check ? NULL : first};
}
