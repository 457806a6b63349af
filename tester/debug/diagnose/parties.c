/* parties.c - the leader that has lost its office, or that refuses commands.
 * Layer: tester/debug/diagnose. See parties.h. */
#include "tester/debug/diagnose/parties.h"

#include <string.h>

#include "base/assert.h"

enum { REFUSALS_LEAST = 3 };

static struct {
    const struct witness *w;
    int challenged;          /* the last leader against which a server stood */
    uint64_t term;           /* of that leader */
    struct moment challenge; /* the first request for votes against it */
    struct moment refusal;   /* the last by a leader's raft_start() */
} parties;

/* Returns the server that has led the highest term, or -1. */
static int latest_leader(const struct witness *w)
{
    int leader = -1;
    for (int i = 0; i < w->count; i++) {
        if (w->servers[i].has_led &&
            (leader < 0 || w->servers[i].led > w->servers[leader].led)) {
            leader = i;
        }
    }
    return leader;
}

static void hear_request(const struct witness *w, uint64_t call)
{
    const struct passage *p = &w->calls[call % CALLS_KEPT];
    int leader =
        p->call == call && p->request.kind == ASKS_VOTE ? latest_leader(w) : -1;

    if (leader >= 0 && w->servers[leader].led > parties.term &&
        p->request.term > w->servers[leader].led) {
        parties.challenged = leader;
        parties.term = w->servers[leader].led;
        parties.challenge = moment_now(w, p->from);
    }
}

static void hear(void *, const struct event *event)
{
    const struct witness *w = parties.w;
    int server = event->server;
    if (w->lab->body_done || server < 0 || server >= w->count) {
        return;
    }

    if (event->kind == EVENT_RPC && event->rpc->what == LABRPC_SENT) {
        hear_request(w, event->rpc->call);
    } else if (event->kind == EVENT_RETURN &&
               w->servers[server].denials[CALLS_START] > 0 &&
               strcmp(event->call.function, function_names[CALLS_START]) == 0) {
        parties.refusal = moment_now(w, server);
    }
}

void parties_follow(const struct witness *w)
{
    parties.w = w;
    observe(hear, NULL);
}

/* A leader may refuse now and then, and one that has stepped down must. */
static bool still_refuses(const struct witness *w, struct moment refusal)
{
    const struct seen *seen = &w->servers[refusal.server];
    uint64_t least = refusal.at == w->now ? 1 : REFUSALS_LEAST;

    return seen->denials[CALLS_START] >= least && surely_leads(seen) &&
           seen->sent_as_leader_at + SILENCE_MOST > w->now;
}

struct parties parties_found(void)
{
    const struct witness *w = parties.w;
    struct parties found = {.leader = 0};
    int leader = latest_leader(w);
    if (leader < 0 || w->lab->test->service) {
        return found;
    }

    /* The leader in office is in question only if it has fallen silent. */
    const struct seen *seen = &w->servers[leader];
    bool is_successor =
        surely_leads(seen) &&
        strcmp(w->lab->verdict->rule, "a leader sends heartbeats") != 0;
    if (parties.term > 0 && (parties.term == seen->led || is_successor)) {
        leader = parties.challenged;
        found.challenge = parties.challenge;
    }
    found.leader = leader + 1;

    if (still_refuses(w, parties.refusal)) {
        found.refusal = parties.refusal;
    }
    return found;
}

void parties_note_aside(const struct text *seen)
{
    struct diagnosed *found = &parties.w->lab->verdict->diagnosed;
    const char *begin = found->findings.seen;
    uint32_t line = 1;
    LAB_ASSERT(seen->end == begin + sizeof(found->findings.seen));

    for (const char *at = begin; at < seen->at; at++) {
        line <<= *at == '\n';
    }
    found->parties.asides |= line;
}
