/* diagnose.c - watches a run, and chooses what to say about its failure.
 * Layer: tester/debug/diagnose. See diagnose.h. */
#include "tester/debug/diagnose/diagnose.h"

#include <string.h>

#include "sim/site.h"
#include "tester/debug/diagnose/ledger.h"
#include "tester/debug/diagnose/script.h"

static struct witness *witness_new(int servers, bool with_sites)
{
    size_t count = (size_t)servers;
    struct witness *w = lab_xcalloc(1, sizeof(*w));
    w->count = servers;
    w->with_sites = with_sites;
    w->servers = lab_xcalloc(count, sizeof(w->servers[0]));
    w->groups = lab_xcalloc(count, sizeof(w->groups[0]));
    w->links = lab_xcalloc((count + CLERK_ROWS) * count, sizeof(w->links[0]));
    w->calls = lab_xcalloc(CALLS_KEPT, sizeof(w->calls[0]));
    return w;
}

static bool is_made(const struct claim *claim)
{
    return claim && claim->text[0] != '\0';
}

/* Entries and snapshots that were never stored may explain anything, once
 * saving is required, and a wrong result once the Raft saves logs at all. */
static const struct claim *unstored(const struct witness *w,
                                    enum symptom symptom)
{
    const struct claim *first = NULL;
    bool is_wrong = symptom == WRONG_RESULT || symptom == UNCOMMITTED ||
                    symptom == UNSUBMITTED || symptom == WRONG_ANSWER ||
                    symptom == EARLY_ANSWER || symptom == DIVERGED ||
                    symptom == WRONG_CONFIGURATION;
    for (int i = 0; i < w->count; i++) {
        for (int debt = OWES_ENTRY; debt <= OWES_SNAPSHOT; debt++) {
            const struct claim *claim = &w->servers[i].debts[debt].claim;
            if (is_made(claim) && (!first || claim->at < first->at)) {
                first = claim;
            }
        }
    }
    return must_save(w) || (w->indexes == AGREES && is_wrong) ? first : NULL;
}

/* A step that explains only this symptom, and only if it was the last thing
 * that happened. */
static const struct claim *last_step(const struct witness *w,
                                     enum symptom symptom)
{
    const struct claim *step = symptom == UNCOMMITTED    ? &w->early_put
                               : symptom == UNSUBMITTED  ? &w->own_entry
                               : symptom == FALSE_LEADER ? &w->kept_vote
                                                         : NULL;
    return is_made(step) && step->at + SILENCE_MOST > w->now ? step : NULL;
}

static const struct claim *lapse_for(const struct witness *w,
                                     enum symptom symptom)
{
    const struct claim *debt =
        (symptom == UNSAVED || symptom == FALSE_LEADER) && must_save(w) &&
                is_made(&w->first_debt)
            ? &w->first_debt
            : unstored(w, symptom);
    if (is_made(&w->lapse) && (!debt || w->lapse.at <= debt->at)) {
        return &w->lapse;
    }
    const struct claim *step = debt ? debt : last_step(w, symptom);
    bool is_damaged = symptom == UNSUBMITTED && is_made(&w->garbled);
    return is_damaged && !debt ? &w->garbled : step;
}

static void take_site(const struct witness *w, const struct claim *claim,
                      struct sim_result *run)
{
    const struct server *server = &w->lab->servers[claim->server];
    struct sim_image *images[] = {server->impl.image, server->service.image};
    char name[METHOD_BYTES + 3];
    snprintf(name, sizeof(name), "%s%s",
             strncmp(claim->handler, "raft_", 5) == 0 ? "" : "on_",
             claim->handler);
    run->sites[0] = claim->site;
    for (size_t i = 0; i < 2 && run->sites[0].frame_count == 0; i++) {
        const void *handler =
            images[i] ? sim_image_symbol(images[i], name) : NULL;
        if (handler) {
            sim_site_of(&run->sites[0], handler);
        }
    }
    run->site_count = run->sites[0].frame_count > 0;
}

static bool is_recent(const struct witness *w, const struct claim *claim)
{
    return is_made(claim) && claim->at + 5 * SIM_SECOND > w->now;
}

/* What repeats or never happens. Some of it matters only without a lapse. */
static bool find_stall(struct witness *w, const struct ledger *ledger,
                       enum symptom symptom, bool has_lapse,
                       struct claim *stall)
{
    const struct claim *recent = &w->slow_call;
    switch (symptom) {
    case NO_PROGRESS:
        if (stall_find(w, stall) || stall_of_submission(ledger, stall) ||
            stall_of_clerk(ledger, stall)) {
            return true;
        }
        break;
    case TOO_SLOW:
        return stall_of_speed(ledger, stall);
    case WRONG_ANSWER:
    case EARLY_ANSWER:
        return !has_lapse &&
               explain_answer(ledger, symptom == WRONG_ANSWER, stall);
    case UNFINISHED_CHANGE:
        return !has_lapse && explain_change(ledger, stall);
    case TWO_HOLDERS:
        return explain_exclusion(ledger, stall);
    case WRONG_CONFIGURATION:
        return !has_lapse && explain_configuration(ledger, stall);
    case DIVERGED:
        return !has_lapse &&
               (stall_find(w, stall) || explain_divergence(ledger, stall));
    case UNSTABLE:
        if (!has_lapse &&
            (stall_of_stability(w, stall) || stall_of_neglect(w, stall))) {
            return true;
        }
        break;
    case TOO_MANY_MESSAGES:
        recent = is_recent(w, recent) ? recent : &w->slow_put;
        if (has_lapse || !is_recent(w, recent)) {
            return stall_of_traffic(w, stall);
        }
        break;
    case TOO_LARGE:
        return stall_of_size(w, stall) || explain_log_size(ledger, stall);
    case LEAKING:
        return explain_heap_size(w, stall);
    case FALSE_LEADER:
        stall_see_silences(w);
        recent = &w->silence;
        break;
    default:
        return false;
    }
    *stall = *recent;
    return !has_lapse && is_recent(w, recent);
}

static void conclude(struct witness *w, const struct ledger *ledger,
                     enum symptom symptom, struct verdict *verdict)
{
    static struct claim stall;
    struct diagnosed *found = &verdict->diagnosed;
    struct text text = {found->cause, found->cause + sizeof(found->cause)};
    const struct claim *cause = lapse_for(w, symptom);
    bool stalls = find_stall(w, ledger, symptom, cause != NULL, &stall);
    script_tell(cause, found->script, sizeof(found->script));
    found->is_lapse = cause != NULL;
    if (cause) {
        text_put(&text, "at %.3f s %s", seconds(cause->at), cause->text);
    }
    if (stalls) {
        text_put(&text, "%s%s", cause ? "; in the end, " : "", stall.text);
        cause = cause ? cause : &stall;
    }
    found->at = cause ? cause->at : verdict->run.now;
    if (cause && w->with_sites) {
        take_site(w, cause, &verdict->run);
    }
}

struct noting {
    const struct witness *w;
    const struct ledger *ledger;
    int crashed;
    bool only_special; /* the failure names its place itself */
    bool has_lapse;
};

/* A fatal signal would leave no time for it later. */
static void take_notes(void *context, const struct event *event)
{
    struct noting *noting = context;
    const struct witness *w = noting->w;
    int crashed = noting->crashed < w->count ? noting->crashed : -1;
    bool concerns_it = event->server == crashed || event->kind == EVENT_END ||
                       (event->kind == EVENT_RPC && event->rpc->to == crashed);
    if (noting->has_lapse == is_made(&w->lapse) &&
        (crashed < 0 || !concerns_it)) {
        return;
    }
    struct diagnosed *found = &w->lab->verdict->diagnosed;
    struct text text = {found->last_seen,
                        found->last_seen + sizeof(found->last_seen)};
    found->last_seen[0] = '\0';
    found->is_lapse = noting->has_lapse = is_made(&w->lapse);
    if (noting->has_lapse) {
        snprintf(found->cause, sizeof(found->cause), "at %.3f s %s",
                 seconds(w->lapse.at), w->lapse.text);
    }
    if (crashed >= 0 && role_has_raft(group_of(w, crashed)->role) &&
        (!noting->only_special || is_in_special_case(w, crashed))) {
        put_last_seen(w, &text, crashed);
        put_restored(noting->ledger, &text, crashed, 0, w->now);
    }
}

void diagnose_run(const struct lab_test *test, const struct lab_run *run,
                  struct inquiry inquiry, struct verdict *verdict)
{
    static struct noting noting;
    struct witness *w = witness_new(test->servers, inquiry.with_sites);
    noting = (struct noting){.w = w,
                             .crashed = inquiry.crashed,
                             .only_special = inquiry.symptom == BAD_MEMORY};
    w->variables = inquiry.variables;
    observe(witness_hear, w);
    const struct ledger *ledger = ledger_open(w);
    noting.ledger = ledger;
    observe(take_notes, &noting);
    script_follow(w);
    lab_test_run(test, run, verdict);
    verdict->run.site_count = 0;
    verdict->diagnosed.cause[0] = '\0';
    verdict->diagnosed.is_lapse = false;
    verdict->diagnosed.is_complete = true;
    if (w->lab && !test->unordered) {
        appends_end(w);
        int last = verdict->run.server;
        if (last >= 0 && last < w->count &&
            w->servers[last].pending[CALLS_MAKE].number != 0) {
            saves_see_restart(w, last);
        }
        conclude(w, ledger, inquiry.symptom, verdict);
    }
}
