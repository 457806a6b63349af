/* diagnose.c - watches a run, and chooses what to say about its failure.
 * Layer: tester/debug/diagnose. See diagnose.h. */
#include "tester/debug/diagnose/diagnose.h"

#include <string.h>

#include "sim/site.h"
#include "tester/debug/diagnose/ledger.h"
#include "tester/debug/diagnose/parties.h"
#include "tester/debug/diagnose/witness.h"
#include "tester/debug/view/forms.h"
#include "tester/util/text.h"

static struct witness *witness_new(int servers, bool with_sites)
{
    size_t count = (size_t)servers;
    struct witness *w = lab_xcalloc(1, sizeof(*w));
    w->count = servers;
    w->with_sites = with_sites;
    w->servers = lab_xcalloc(count, sizeof(w->servers[0]));
    w->groups = lab_xcalloc(count, sizeof(w->groups[0]));
    w->links = lab_xcalloc(count * count, sizeof(w->links[0]));
    w->calls = lab_xcalloc(CALLS_KEPT, sizeof(w->calls[0]));
    return w;
}

/* ---- The step -----------------------------------------------------------*/

/* An acknowledgement before its save is forbidden once the lab asks for saves.
 * A snapshot may still be on its way to the disk when a run is stopped. */
static void add_open_debts(struct witness *w)
{
    for (int i = 0; i < w->count && must_save(w); i++) {
        debt_is_forbidden_step(w, i, OWES_ENTRY);
        debt_is_forbidden_step(w, i, OWES_SNAPSHOT);
    }
}

/* A step that is forbidden only by the rule that has just been broken. */
static const struct claim *last_step(const struct witness *w,
                                     enum symptom symptom)
{
    const struct claim *step = symptom == UNCOMMITTED    ? &w->early_put
                               : symptom == UNSUBMITTED  ? &w->own_entry
                               : symptom == FALSE_LEADER ? &w->kept_vote
                                                         : NULL;
    if (symptom == UNSTABLE || symptom == NO_PROGRESS) {
        step = is_made(&w->spurning) || symptom == NO_PROGRESS ? &w->spurning
                                                               : &w->unseating;
        return is_made(step) && step->at >= w->calm_since &&
                       step->at + 5 * SIM_SECOND > w->now
                   ? step
                   : NULL;
    }
    if (symptom == UNSUBMITTED && is_made(&w->garbled)) {
        return &w->garbled;
    }
    return step && is_made(step) && step->at + SILENCE_MOST > w->now ? step
                                                                     : NULL;
}

static void take_blame(struct diagnosed *found, struct blame blame)
{
    const struct claim *step = blame.mistake;
    found->findings.step[0] = found->other_step[0] = '\0';
    found->moment.at = 0;
    if (blame.other) {
        text_put(&TEXT_IN(found->other_step), "at %.3f s %s",
                 seconds(blame.other->at), blame.other->text);
    }
    if (!step) {
        return;
    }

    found->findings.at = step->at;
    found->findings.kind = step->kind;
    found->findings.indexes = step->indexes;
    found->findings.holders = step->holders;
    found->moment = step->moment;
    snprintf(found->handler, sizeof(found->handler), "%s",
             strncmp(step->handler, "raft_", 5) == 0 ? "" : step->handler);
    found->findings.server = step->server;
    snprintf(found->findings.step, sizeof(found->findings.step), "at %.3f s %s",
             seconds(step->at), step->text);
}

static struct sim_site site_of(const struct witness *w,
                               const struct claim *claim)
{
    const struct server *server = &w->lab->servers[claim->server];
    struct sim_image *images[] = {server->impl.image, server->service.image};
    struct sim_site site = claim->site;
    char name[METHOD_BYTES + 3];
    snprintf(name, sizeof(name), "%s%s",
             strncmp(claim->handler, "raft_", 5) == 0 ? "" : "on_",
             claim->handler);
    for (size_t i = 0; i < 2 && site.frame_count == 0; i++) {
        const void *handler =
            images[i] ? sim_image_symbol(images[i], name) : NULL;
        if (handler) {
            sim_site_of(&site, handler);
        }
    }
    return site;
}

/* ---- Without a step -----------------------------------------------------*/

static bool is_stall(enum symptom symptom)
{
    return symptom == NO_PROGRESS || symptom == UNSTABLE ||
           symptom == TOO_MANY_MESSAGES || symptom == DIVERGED;
}

/* A hint that bears on the failure is told as a fact. */
static struct moment put_hint(struct witness *w, enum hint hint,
                              struct text *text)
{
    struct claim *told = &w->hints[hint];
    if (!is_made(told) || told->at < w->calm_since) {
        return (struct moment){.at = 0};
    }
    text_put(text, "at %.3f s %s\n", seconds(told->at), told->text);
    told->text[0] = '\0';
    return told->moment;
}

static struct moment put_turning(struct witness *w, enum symptom symptom,
                                 struct text *text)
{
    const struct history *history = &w->groups[0];
    struct moment moment = {.at = 0};
    if (w->lab->test->service || w->lab->test->fixed_leader) {
        return moment;
    }
    int named = w->lab->verdict->blamed - 1;
    if (symptom == UNSTABLE && named >= 0 && named < w->count) {
        moment = put_candidacy(text, named);
    } else if (symptom == TOO_MANY_MESSAGES) {
        moment = put_hint(w, HINT_LATE_DELIVERY, text);
    } else if (history->candidacies > (uint64_t)w->count &&
               history->majorities == 0) {
        moment = put_hint(w, HINT_REFUSED_VOTE, text);
    }
    moment = moment.at > 0 ? moment : put_silence(text);
    if (moment.at == 0 && is_stall(symptom)) {
        struct moment refusal = put_first_refusal(text);
        w->lab->verdict->diagnosed.refuser =
            refusal.at > 0 ? refusal.server + 1 : 0;
    }
    return moment;
}

static struct moment put_stall(struct witness *w, const struct ledger *ledger,
                               enum symptom symptom, struct text *text)
{
    const char *begin = text->at;
    bool has_clerk = put_waiting_clerk(ledger, text);
    put_waits(w, text);
    struct moment moment = put_turning(w, symptom, text);
    put_idle_service(ledger, text);
    if (!has_clerk) {
        put_speed(ledger, text);
    }
    put_elections(w, text);
    /* If a service is stuck itself, its Raft would only distract. */
    put_traffic(text, !w->lab->test->service || text->at == begin, !has_clerk);
    return moment;
}

static void put_seen(struct witness *w, const struct ledger *ledger,
                     enum symptom symptom, struct diagnosed *found,
                     struct sim_site *site)
{
    struct text *text = &TEXT_IN(found->findings.seen);
    int server;
    switch (symptom) {
    case NO_PROGRESS:
    case UNSTABLE:
    case TOO_MANY_MESSAGES:
    case DIVERGED:
        found->moment = put_stall(w, ledger, symptom, text);
        break;
    case UNMET_DEMAND:
        if (put_waiting_clerk(ledger, text)) {
            put_waits(w, text);
            put_traffic(text, false, false);
        }
        break;
    case FALSE_LEADER:
        put_elected(w, text);
        found->moment = put_turning(w, symptom, text);
        break;
    case TOO_SLOW:
        put_speed(ledger, text);
        break;
    case WRONG_ANSWER:
    case EARLY_ANSWER:
    case UNFINISHED_CHANGE:
    case WRONG_CONFIGURATION:
        server = put_last_operation(ledger, text);
        if (server >= 0) {
            w->hints[HINT_RESTORED] = ledger->workers[server].restored;
        }
        break;
    case TWO_HOLDERS:
        put_acquisitions(ledger, text);
        break;
    case TOO_LARGE:
        put_untrimmed(w, text);
        put_idle_service(ledger, text);
        put_snapshots(ledger, text);
        break;
    case LEAKING:
        put_hoard(w, text, site);
        break;
    default:
        break;
    }
}

/* Only for checks that this test could have used. The records of a hosted
 * library are the host kit's, so its author cannot make them readable. */
static void put_unread_topics(const struct witness *w, struct diagnosed *found)
{
    struct findings *findings = &found->findings;
    struct text *text = &TEXT_IN(findings->unread);
    bool has_log = w->probe.index > 0;
    if (w->lab->test->service || w->lab->test->fixed_leader ||
        sim_plugin_defines(w->lab->run->impl, "kit_host")) {
        return;
    }
    if (!knows(w, OF_VOTES)) {
        text_put(text, "%s\n", w->unread[OF_VOTES]);
    }
    if (has_log && !knows(w, OF_LOG) &&
        strcmp(w->unread[OF_LOG], w->unread[OF_VOTES]) != 0) {
        text_put(text, "%s\n", w->unread[OF_LOG]);
    }
    if (must_save(w) && !knows(w, OF_SAVES)) {
        text_put(text, "%s\n", w->unread[OF_SAVES]);
    }
    findings->is_checked = text->at == findings->unread;
    text_put(text, "%s", w->misdeclared);
    if (!findings->is_checked && !w->guess) {
        put_proposal(w, text, &TEXT_IN(found->guess));
    }
}

/* The last fault, or what came after it: a Raft's last delivery, or the call
 * that a service has not answered. 0: the run is not known to be stuck. */
static sim_ns stuck_since(const struct witness *w, const struct ledger *ledger,
                          enum symptom symptom)
{
    sim_ns since =
        w->lab->test->service ? waiting_since(ledger) : w->delivered_at + 1;
    if (since == 0 || (symptom != NO_PROGRESS && symptom != UNMET_DEMAND)) {
        return 0;
    }
    return since > w->calm_since ? since : w->calm_since;
}

static void conclude(struct witness *w, const struct ledger *ledger,
                     struct inquiry inquiry, struct verdict *verdict)
{
    enum symptom symptom = inquiry.symptom;
    struct diagnosed *found = &verdict->diagnosed;
    struct sim_site site = {.frame_count = 0};

    add_open_debts(w);
    struct blame blame = forbidden_steps_blame(w, inquiry.broken);
    if (!blame.mistake) {
        blame.mistake = forbidden_steps_unless_misled(w, last_step(w, symptom));
    }
    const struct claim *step = blame.mistake;
    take_blame(found, blame);

    found->stuck_since = stuck_since(w, ledger, symptom);
    found->parties = parties_found();
    script_tell(step, found->script, sizeof(found->script));
    if (step) {

        found->findings.saves_on_time =
            !w->has_owed && w->format.type && knows(w, OF_SAVES);
        site = w->with_sites ? site_of(w, step) : site;
    } else {
        struct text hints = TEXT_IN(found->hints);
        put_seen(w, ledger, symptom, found, &site);
        put_unread_topics(w, found);
        found->findings.is_checked &= !blame.other;
        for (const struct claim *at = w->hints; at < w->hints + HINTS; at++) {
            if (is_made(at)) {
                text_put(&hints, "at %.3f s %s\n", seconds(at->at), at->text);
            }
        }
    }
    if (w->guess && w->misdeclared[0] == '\0' && guess_fits()) {
        text_put(&TEXT_IN(found->findings.assumed),
                 "RAFT_NAMES(\"%s\"), a guess that fits this run",
                 forms_declared());
    }
    verdict->run.sites[0] = site;
    verdict->run.site_count = w->with_sites && site.frame_count > 0;
}

/* ---- The run ------------------------------------------------------------*/

struct noting {
    const struct witness *w;
    struct inquiry inquiry;
};

/* A fatal signal would leave no time for it later. */
static void take_notes(void *context, const struct event *event)
{
    const struct noting *noting = context;
    const struct witness *w = noting->w;
    struct diagnosed *found = &w->lab->verdict->diagnosed;
    (void)event;
    if (w->now + SIM_SECOND >= noting->inquiry.end) {
        take_blame(found, forbidden_steps_blame(w, noting->inquiry.broken));
    }
}

void diagnose_run(const struct lab_test *test, const struct lab_run *run,
                  struct inquiry inquiry, struct verdict *verdict)
{
    static struct noting noting;
    struct witness *w = witness_new(test->servers, inquiry.with_sites);
    noting = (struct noting){w, inquiry};
    observe(witness_hear, w);
    const struct ledger *ledger = ledger_open(w);
    w->guess = inquiry.guess;
    if (w->guess) {
        guess_follow(w);
    }
    if (is_stall(inquiry.symptom) || inquiry.symptom == UNMET_DEMAND) {
        traffic_follow(w, inquiry.end, inquiry.symptom == TOO_MANY_MESSAGES);
    }
    if (is_stall(inquiry.symptom) || inquiry.symptom == FALSE_LEADER) {
        turning_follow(w);
    }
    parties_follow(w);
    observe(take_notes, &noting);
    script_follow(w);
    lab_test_run(test, run, verdict);
    verdict->run.site_count = 0;
    take_blame(&verdict->diagnosed, (struct blame){NULL, NULL});
    verdict->diagnosed.is_complete = true;
    if (w->lab && !test->unordered) {
        int last = verdict->run.server;
        for (int i = 0; i < w->count && verdict->kind == VERDICT_FAIL; i++) {
            appends_end(w, i);
        }
        if (last >= 0 && last < w->count && verdict->kind == VERDICT_FAIL &&
            w->servers[last].pending[CALLS_MAKE].number != 0) {
            saves_see_restart(w, last);
        }
        raise_to(&w->now, verdict->run.now);
        conclude(w, ledger, inquiry, verdict);
    }
}
