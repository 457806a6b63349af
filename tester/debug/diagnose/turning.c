/* turning.c - the moment at which a stalled run stopped making progress.
 * Layer: tester/debug/diagnose. See witness.h. */
#include <string.h>

#include "tester/debug/diagnose/parties.h"
#include "tester/debug/diagnose/witness.h"

enum { METHODS_MAX = 4, REQUESTS_KEPT = 256, REFUSALS_LEAST = 3 };

/* The refusals of one method on one link, since the last other reply. */
struct streak {
    uint64_t count;
    bool is_outdated;
    struct moment first;
    sim_ns last_at;
    char exchange[640]; /* the first request and its reply */
};

struct silence {
    struct moment from; /* the leader's last request */
    sim_ns until;
    uint64_t term;
};

/* A server's first request for votes in its latest term. */
struct candidacy {
    struct moment moment;
    uint64_t term;
    sim_ns heard_at; /* when a leader's request had last reached it; 0: never */
    int heard_from;
};

static struct {
    const struct witness *w;
    struct candidacy candidacies[LAB_SERVERS_MAX];
    struct method {
        char name[METHOD_BYTES];
        uint64_t usual;         /* flags_of() its first reply */
        struct streak *streaks; /* as the witness's links */
    } methods[METHODS_MAX];
    struct kept_request {
        uint64_t call;
        struct record_type *type;
        struct bytes content;
    } requests[REQUESTS_KEPT];
    struct silence open[LAB_SERVERS_MAX], longest; /* open: `until` is 0 */
} turning;

/* ---- Refusals -----------------------------------------------------------*/

/* NULL: there are too many methods. */
static struct method *method_of(const struct passage *p, uint64_t flags)
{
    size_t count = (size_t)turning.w->count;
    for (struct method *at = turning.methods;
         at < turning.methods + METHODS_MAX; at++) {
        if (!at->streaks) {
            memcpy(at->name, p->method, METHOD_BYTES);
            at->usual = flags;
            at->streaks = lab_xcalloc(count * count, sizeof(struct streak));
        }
        if (strcmp(at->name, p->method) == 0) {
            return at;
        }
    }
    return NULL;
}

static void keep_request(const struct labrpc_event *rpc)
{
    struct kept_request *kept = &turning.requests[rpc->call % REQUESTS_KEPT];
    bytes_free(&kept->content);
    *kept =
        (struct kept_request){rpc->call, rpc->type, bytes_copy(rpc->content)};
}

/* If the flag of a reply has no known name, it is compared with the first reply
 * of the run: empty logs and a fresh term leave no reason to refuse. */
static void hear_reply(const struct passage *p, const struct labrpc_event *rpc)
{
    const struct witness *w = turning.w;
    uint64_t flags = flags_of(rpc->type, rpc->content);
    struct method *method = method_of(p, flags);
    struct answer answer = read_answer(rpc);
    if (!method) {
        return;
    }
    struct streak *streak = &method->streaks[p->from * w->count + p->to];
    const struct kept_request *kept =
        &turning.requests[rpc->call % REQUESTS_KEPT];
    bool refuses = answer.readable ? !answer.yes : flags != method->usual;
    /* The refusal of an outdated request is another kind of answer. */
    bool is_outdated =
        p->request.kind != ASKS_OTHER && answer.term > p->request.term;
    streak->count = is_outdated == streak->is_outdated ? streak->count : 0;
    streak->count = refuses ? streak->count + 1 : 0;
    streak->is_outdated = is_outdated;
    streak->last_at = w->now;
    if (streak->count == 1) {
        struct text text = {streak->exchange,
                            streak->exchange + sizeof(streak->exchange)};
        streak->first = moment_now(w, p->to);
        text_put(&text, "server %d answered server %d's %s", p->to, p->from,
                 p->method);
        if (kept->call == rpc->call) {
            put_record(&text, kept->type, kept->content);
        }
        text_put(&text, " with");
        put_record(&text, rpc->type, rpc->content);
    }
}

struct moment put_first_refusal(struct text *text)
{
    const struct witness *w = turning.w;
    const struct streak *best = NULL;
    for (size_t k = 0; k < METHODS_MAX && turning.methods[k].streaks; k++) {
        for (int i = 0; i < w->count * w->count; i++) {
            const struct streak *streak = &turning.methods[k].streaks[i];
            if (streak->count >= REFUSALS_LEAST &&
                streak->last_at >= w->calm_since &&
                streak->last_at + 5 * SIM_SECOND > w->now &&
                (!best || streak->count > best->count)) {
                best = streak;
            }
        }
    }
    if (!best) {
        return (struct moment){.at = 0};
    }

    parties_note_aside(text); /* `why` tells this exchange with its code */
    text_put(
        text,
        "at %.3f s %s, and gave the same kind of answer to the next %" PRIu64
        " such calls\n",
        seconds(best->first.at), best->exchange, best->count - 1);
    return best->first;
}

/* ---- Silences -----------------------------------------------------------*/

/* It counts only if the server is still the last known leader. */
static void end_silence(int server)
{
    const struct witness *w = turning.w;
    const struct seen *seen = &w->servers[server];
    struct silence *open = &turning.open[server];
    const struct silence *longest = &turning.longest;
    if (open->from.at > 0 && seen->has_led && open->term == seen->led &&
        seen->denials[CALLS_GET_STATE] == 0 &&
        w->now - open->from.at > longest->until - longest->from.at) {
        turning.longest = *open;
        turning.longest.until = w->now;
    }
    open->from.at = 0;
}

/* A request to a leader may depose it, and so may a higher term in a reply. */
static void hear_request(const struct passage *p,
                         const struct labrpc_event *rpc)
{
    const struct witness *w = turning.w;
    end_silence(p->from);
    if (rpc->why == LABRPC_FINE) {
        end_silence(p->to);
    }
    if (p->request.kind != ASKS_VOTE) {
        /* A request that is not understood may be a candidate's. */
        const struct seen *seen = &w->servers[p->from];
        bool is_leader = surely_leads(seen) &&
                         (p->request.kind != ASKS_OTHER || seen->has_spoken);
        turning.open[p->from] = (struct silence){moment_now(w, p->from), 0,
                                                 is_leader ? seen->led : 0};
    }
}

struct moment put_silence(struct text *text)
{
    const struct witness *w = turning.w;
    const struct silence *longest = &turning.longest;
    for (int i = 0; i < w->count; i++) {
        end_silence(i);
    }
    if (longest->until - longest->from.at <= SILENCE_MOST || w->lab->stalling ||
        w->unsteady || w->lab->test->voters != 0) {
        return (struct moment){.at = 0};
    }
    text_put(text,
             "server %d, last seen as the leader of term %" PRIu64
             ", sent no request for %" PRIu64 " ms after %.3f s\n",
             longest->from.server, longest->term,
             (longest->until - longest->from.at) / SIM_MS,
             seconds(longest->from.at));
    return longest->from;
}

/* ---- Elections ----------------------------------------------------------*/

static void hear_candidate(const struct passage *p)
{
    const struct seen *seen = &turning.w->servers[p->from];
    struct candidacy *last = &turning.candidacies[p->from];
    if (p->request.kind == ASKS_VOTE && p->request.term > last->term) {
        *last =
            (struct candidacy){moment_now(turning.w, p->from), p->request.term,
                               seen->heard_at, seen->heard_from};
    }
}

struct moment put_candidacy(struct text *text, int server)
{
    const struct candidacy *last = &turning.candidacies[server];
    if (last->term == 0) {
        return (struct moment){.at = 0};
    }

    text_put(text, "at %.3f s server %d asked for votes in term %" PRIu64,
             seconds(last->moment.at), server, last->term);
    if (last->heard_at > 0 && knows(turning.w, OF_LOG)) {
        text_put(text,
                 "; it had last heard a current leader, server %d, at %.3f s",
                 last->heard_from, seconds(last->heard_at));
    }
    text_put(text, "\n");
    return last->moment;
}

/* ---- Events -------------------------------------------------------------*/

static void hear_rpc(const struct labrpc_event *rpc)
{
    const struct witness *w = turning.w;
    const struct passage *p = &w->calls[rpc->call % CALLS_KEPT];
    if (p->call != rpc->call || !is_peer(w, p->from, p->to)) {
        return;
    }
    if (rpc->what == LABRPC_SENT) {
        hear_request(p, rpc);
        hear_candidate(p);
    } else if (rpc->what == LABRPC_DELIVERED) {
        keep_request(rpc);
    } else if (rpc->what == LABRPC_ANSWERED && rpc->is_reply) {
        hear_reply(p, rpc);
    } else if (rpc->what == LABRPC_RETURNED &&
               read_answer(rpc).term > w->servers[p->from].led) {
        turning.open[p->from].from.at = 0;
    }
}

static void hear(void *, const struct event *event)
{
    const struct witness *w = turning.w;
    int server = event->server;
    if (w->lab->body_done) {
        return;
    }
    if (event->kind == EVENT_RPC) {
        hear_rpc(event->rpc);
    } else if (server < 0 || server >= w->count) {
        return;
    } else if (event->kind == EVENT_STEP
                   ? step_type_of(event->step.name)->kind == STEP_CRASH
                   : event->kind == EVENT_STATE &&
                         event->state->role != LAB_LEADER) {
        turning.open[server].from.at = 0;
    } else if (event->kind == EVENT_RETURN && event->call.yes &&
               leads(&w->servers[server])) {
        turning.open[server].term = w->servers[server].led;
    }
}

void turning_follow(const struct witness *w)
{
    turning.w = w;
    observe(hear, NULL);
}
