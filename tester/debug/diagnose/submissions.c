/* submissions.c - a call of rsm_submit() that does not return.
 * Layer: tester/debug/diagnose. See ledger.h. In the tests of an rsm the tester
 * calls it directly, so there is no clerk and no request to follow. */
#include "tester/debug/diagnose/ledger.h"

enum { OPEN_MAX = 1024 };

struct submission {
    uint64_t call; /* its number; 0: the place is free */
    int server;
    uint64_t life;
    sim_ns at;
    uint64_t index, digest; /* of its entry; index 0: it is not known */
};

/* A newer call takes the place of one that is OPEN_MAX calls older. */
static struct submission submissions[OPEN_MAX];

static bool is_open(const struct witness *w, const struct submission *one)
{
    return one->call != 0 && w->lab->servers[one->server].rsm &&
           one->life == (uint64_t)w->servers[one->server].life;
}

/* The tests submit equal commands, so an entry can be attributed to a call only
 * while no other on its server lacks one. */
static void hear_entry(const struct witness *w, const struct event *event)
{
    struct submission *found = NULL;
    int count = 0;
    for (size_t i = 0; i < OPEN_MAX; i++) {
        struct submission *one = &submissions[i];
        if (is_open(w, one) && one->server == event->server &&
            one->index == 0) {
            found = one;
            count++;
        }
    }
    if (count == 1) {
        found->index = event->call.index;
        found->digest = sim_digest(event->call.value);
    }
}

void submissions_hear(const struct witness *w, const struct event *event)
{
    const struct event_call *call = &event->call;
    struct submission *one = &submissions[call->number % OPEN_MAX];
    if (strcmp(call->function, "rsm_submit") != 0) {
        if (event->kind == EVENT_RETURN && call->yes &&
            strcmp(call->function, "raft_start") == 0) {
            hear_entry(w, event);
        }
    } else if (event->kind == EVENT_CALL) {
        *one = (struct submission){.call = call->number,
                                   .server = event->server,
                                   .life =
                                       (uint64_t)w->servers[event->server].life,
                                   .at = event->at};
    } else if (one->call == call->number) {
        one->call = 0;
    }
}

bool stall_of_submission(const struct ledger *ledger, struct claim *claim)
{
    const struct witness *w = ledger->w;
    const struct submission *oldest = NULL;
    for (size_t i = 0; i < OPEN_MAX; i++) {
        const struct submission *one = &submissions[i];
        if (is_open(w, one) && (!oldest || one->call < oldest->call)) {
            oldest = one;
        }
    }
    if (!oldest || oldest->at + SIM_SECOND > w->now || ledger->incomplete) {
        return false;
    }
    const struct committed *entry =
        ledger_committed(ledger, oldest->server, oldest->index);
    uint64_t taken = ledger->workers[oldest->server].taken;
    struct text text = claim_begin(w, claim, oldest->server, NULL);
    claim->site.frame_count = 0;
    claim->at = oldest->at;
    text_put(&text,
             "rsm_submit(), called on server %d at %.3f s, has not returned; ",
             oldest->server, seconds(oldest->at));
    if (oldest->index > 0) {
        text_put(&text, "its entry at index %" PRIu64 " %s, and ",
                 oldest->index,
                 entry->at == 0                    ? "was never committed"
                 : entry->digest != oldest->digest ? "was replaced by another"
                                                   : "was committed");
    }
    text_put(&text, "that server %s and has taken entries up to index %" PRIu64,
             leads(&w->servers[oldest->server]) ? "leads" : "does not lead",
             taken);
    put_restored(ledger, &text, oldest->server, oldest->at, w->now);
    return true;
}
