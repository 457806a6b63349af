/* witness.c - follows the events of a run, and hands them to the checks.
 * Layer: tester/debug/diagnose. See witness.h. */
#include "tester/debug/diagnose/witness.h"

#include <string.h>

#include "sim/site.h"

/* A wrong Raft may name any index. */
enum { SLOTS_MAX = 1 << 20 };

struct slot *slot_of(const struct witness *w, int server, uint64_t index)
{
    static struct slot beyond;
    struct history *history = history_of(w, server);
    if (index >= SLOTS_MAX) {
        beyond = (struct slot){.term = 0};
        return &beyond;
    }
    if (index >= history->slot_count) {
        size_t count = 2 * index + 64;
        history->slots =
            lab_xrealloc(history->slots, count * sizeof(struct slot));
        memset(history->slots + history->slot_count, 0,
               (count - history->slot_count) * sizeof(struct slot));
        history->slot_count = count;
    }
    return &history->slots[index];
}

static void see_term(struct seen *seen, uint64_t term)
{
    seen->term = term > seen->term ? term : seen->term;
}

/* ---- Messages -----------------------------------------------------------*/

static bool is_peer(const struct witness *w, int from, int to)
{
    return from >= 0 && from < w->count && group_of(w, from) == group_of(w, to);
}

static void hear_sent(struct witness *w, struct passage *p,
                      const struct labrpc_event *rpc)
{
    struct link *link = link_of(w, rpc->from, rpc->to);
    const char *dot = strchr(rpc->method, '.');
    *p = (struct passage){
        .call = rpc->call, .from = rpc->from, .to = rpc->to, .sent_at = w->now};
    snprintf(p->method, sizeof(p->method), "%s", dot ? dot + 1 : rpc->method);
    if (is_peer(w, rpc->from, rpc->to)) {
        struct seen *from = &w->servers[rpc->from];
        p->request = read_request(rpc);
        bool asks_vote = p->request.kind == ASKS_VOTE;
        from->asks_together |=
            asks_vote && from->last_call.asks_vote && from->last_call.open;
        from->last_call.asks_vote = asks_vote;
        from->last_call.call = rpc->call;
        from->last_call.to = rpc->to;
        from->last_call.open = true;
        from->last_call.at = w->now;
    }
    link->sent_at = w->now;
    link->cut = rpc->why != LABRPC_FINE;
    link->calls++;
    link->asks[p->request.kind]++;
    if (w->with_sites) {
        sim_site_here(&link->sites[p->request.kind]);
    }
    if (p->request.kind != ASKS_OTHER) {
        senders_see_request(w, p);
    }
    if (p->request.kind == ASKS_VOTE) {
        votes_sent(w, p);
    } else if (p->request.kind != ASKS_OTHER) {
        appends_sent(w, p);
    }
    if (p->request.kind != ASKS_OTHER) {
        see_term(&w->servers[p->from], p->request.term);
    }
}

static void hear_delivered(struct witness *w, struct passage *p)
{
    struct seen *to = &w->servers[p->to];
    p->delivered_at = w->now;
    p->handled = true;
    p->term_before = to->term;
    p->saves_before = to->saves;
    p->last_before = disk_last(&to->disk);
    if (p->request.kind == ASKS_VOTE) {
        votes_delivered(w, p);
    } else if (p->request.kind != ASKS_OTHER) {
        appends_delivered(w, p);
    }
    struct link *link = link_of(w, p->from, p->to);
    if (p->request.kind != ASKS_OTHER && p->request.term > link->arrived_term) {
        link->arrived_term = p->request.term;
    }
    if (is_peer(w, p->from, p->to)) {
        to->arrivals++;
        p->arrival = to->handlers++ == 0 ? to->arrivals : 0;
        to->input = *p;
        to->input_kind = A_CALL;
        to->input_at = w->now;
    }
}

static void note_reply(struct witness *w, const struct passage *p,
                       const struct labrpc_event *rpc, struct answer answer)
{
    struct link *link = link_of(w, p->from, p->to);
    const struct request *request = &p->request;
    uint64_t parts[] = {sim_digest(rpc->content), request->kind, request->term,
                        request->index, request->index_term};
    uint64_t digest = sim_digest(bytes_of(parts, sizeof(parts)));
    link->alike = digest == link->digest ? link->alike + 1 : 1;
    link->digest = digest;
    link->last = *p;
    link->answer = answer;
    link->answered_at = w->now;
    quote_take(&link->reply, rpc);
}

/* Only by this term can an outdated server learn that it is. */
static void check_reply_term(struct witness *w, const struct passage *p,
                             struct answer answer)
{
    const struct seen *to = &w->servers[p->to];
    if (p->request.term < p->term_before && answer.term <= p->request.term &&
        (!answer.yes || p->request.kind == ASKS_SNAPSHOT)) {
        struct text text = lapse_begin(w, p->to, p);
        text_put(&text,
                 "server %d answered server %d's outdated %s with term %" PRIu64
                 ", although it was in term %" PRIu64,
                 p->to, p->from, p->method, answer.term, p->term_before);
    } else if ((answer.yes || p->request.kind != ASKS_VOTE) &&
               answer.term < p->request.term &&
               (to->reported ? to->report.term : to->disk.term) ==
                   answer.term &&
               (to->reported || to->disk.readable)) {
        struct text text = lapse_begin(w, p->to, p);
        text_put(&text,
                 "server %d answered server %d's %s of term %" PRIu64
                 ", but stayed in term %" PRIu64,
                 p->to, p->from, p->method, p->request.term, answer.term);
    }
}

/* A handler that nobody awaits shows no reply. */
static void hear_answered(struct witness *w, struct passage *p,
                          const struct labrpc_event *rpc)
{
    struct seen *to = &w->servers[p->to];
    struct answer answer = read_answer(rpc);
    if (rpc->is_reply) {
        note_reply(w, p, rpc, answer);
    }
    if (answer.readable && p->request.kind != ASKS_OTHER) {
        check_reply_term(w, p, answer);
        senders_see_reply(w, p, answer);
        (p->request.kind == ASKS_VOTE ? votes_answered
                                      : appends_answered)(w, p, answer);
        see_term(to, answer.term);
    }
    to->handlers -= is_peer(w, p->from, p->to) && to->handlers > 0;
    p->handled = false;
}

static void hear_returned(struct witness *w, const struct passage *p,
                          const struct labrpc_event *rpc)
{
    struct answer answer = read_answer(rpc);
    if (!is_peer(w, p->from, p->to)) {
        return;
    }
    struct seen *from = &w->servers[p->from];
    from->input = *p;
    from->input_kind =
        !answer.readable || (answer.yes && answer.term <= p->request.term)
            ? A_REPLY_YES
            : A_REPLY_NO;
    from->input_at = w->now;
    if (p->request.kind == ASKS_OTHER) {
        w->blind |= !strcasestr(p->method, "vote");
    } else if (!answer.readable) {
        w->blind = true;
    } else if (p->request.kind == ASKS_VOTE) {
        votes_returned(w, p, answer);
    } else {
        commits_returned(w, p, answer);
    }
}

static void hear_failed(struct witness *w, const struct passage *p,
                        const struct labrpc_event *rpc)
{
    link_of(w, p->from, p->to)->cut |= rpc->why == LABRPC_DROPPED;
    if (is_peer(w, p->from, p->to) && rpc->why != LABRPC_CALLER_GONE &&
        w->servers[p->from].handlers == 0) {
        w->servers[p->from].input = *p;
        w->servers[p->from].input_kind = A_FAILURE;
        w->servers[p->from].input_at = w->now;
    }
}

static void hear_rpc(struct witness *w, const struct labrpc_event *rpc)
{
    struct passage *p = &w->calls[rpc->call % CALLS_KEPT];
    if (rpc->to < 0 || rpc->to >= w->count) {
        return;
    }
    if ((rpc->what == LABRPC_RETURNED || rpc->what == LABRPC_FAILED) &&
        is_peer(w, rpc->from, rpc->to) &&
        w->servers[rpc->from].last_call.call == rpc->call) {
        w->servers[rpc->from].last_call.open = false;
    }
    if (rpc->what == LABRPC_SENT) {
        hear_sent(w, p, rpc);
    } else if (p->call != rpc->call) {
        w->blind |= rpc->what != LABRPC_FAILED;
    } else if (rpc->what == LABRPC_DELIVERED) {
        hear_delivered(w, p);
    } else if (rpc->what == LABRPC_ANSWERED) {
        hear_answered(w, p, rpc);
    } else if (rpc->what == LABRPC_RETURNED) {
        hear_returned(w, p, rpc);
    } else if (rpc->what == LABRPC_FAILED) {
        hear_failed(w, p, rpc);
    }
}

/* ---- Servers ------------------------------------------------------------*/

/* A role that a server gives up without a reason from Figure 2. */
static void see_change_of_role(struct witness *w, int server,
                               struct lab_state_report was)
{
    struct seen *seen = &w->servers[server];
    const struct lab_state_report *is = &seen->report;
    if (was.role == LAB_LEADER && is->role != LAB_LEADER &&
        is->term == was.term) {
        struct text text = claim_begin(w, &seen->abdicated, server, NULL);
        text_put(&text,
                 "server %d stepped down as the leader of term %" PRIu64
                 " without moving to a later term",
                 server, is->term);
        put_occasion(w, &text, server);
    } else if (was.role == LAB_LEADER && is->role == LAB_CANDIDATE) {
        struct text text = claim_begin(w, &seen->abdicated, server, NULL);
        text_put(&text,
                 "server %d began an election while it was the leader of term "
                 "%" PRIu64,
                 server, was.term);
    } else if (was.role == LAB_CANDIDATE && is->role == LAB_FOLLOWER &&
               is->term == was.term && seen->heard_at < seen->stood_at) {
        struct text text = claim_begin(w, &seen->withdrawn, server, NULL);
        text_put(&text,
                 "it had become a follower in term %" PRIu64
                 " without hearing from a leader",
                 is->term);
        put_occasion(w, &text, server);
        seen->withdrawn_in = is->term;
    }
}

static void hear_report(struct witness *w, const struct lab_state_report *is)
{
    struct seen *seen = &w->servers[is->server];
    struct lab_state_report was = seen->report;
    seen->report = *is;
    if (seen->reported && is->term < was.term) {
        struct text text = lapse_begin(w, is->server, NULL);
        text_put(&text,
                 "server %d lowered its term from %" PRIu64 " to %" PRIu64,
                 is->server, was.term, is->term);
        put_occasion(w, &text, is->server);
    } else if (seen->reported && is->commit_index < was.commit_index) {
        struct text text = lapse_begin(w, is->server, NULL);
        const struct pending *compaction = &seen->pending[CALLS_SNAPSHOT];
        text_put(&text, "server %d lowered its commit index", is->server);
        if (compaction->number != 0 && compaction->index == is->commit_index) {
            text_put(&text, " to the index given to raft_snapshot()");
        } else if (is->term > was.term) {
            text_put(&text, " when it moved to term %" PRIu64, is->term);
        } else {
            put_occasion(w, &text, is->server);
        }
    }
    saves_see_report(w, is->server, was);
    if (seen->reported) {
        see_change_of_role(w, is->server, was);
    }
    if (w->with_sites && is->commit_index > was.commit_index) {
        sim_site_here(&seen->commit_site);
    }
    if (seen->behind_since == 0 && is->commit_index > seen->delivered) {
        seen->behind_since = w->now;
    }
    seen->reported = true;
    see_term(seen, is->term);
    if (is->role == LAB_CANDIDATE) {
        if (is->term > seen->candidate_in && is_present(w, is->server)) {
            votes_see_candidate(w, is->server, is->term);
        }
        seen->candidate_in = is->term;
    } else if (is->role == LAB_LEADER) {
        votes_see_leader(w, is->server, is->term, NULL);
    }
    commits_see(w, is->server, is->commit_index);
}

static void begin_life(struct witness *w, int server)
{
    struct seen *seen = &w->servers[server];
    seen->restarted = seen->life++ > 0;
    seen->has_asked = seen->restored = seen->may_truncate = false;
    memset(seen->pending, 0, sizeof(seen->pending));
    seen->term = seen->started = 0;
    seen->delivered = seen->disk.base;
    seen->has_delivered = false;
    seen->behind_since = 0;
    seen->kept_until = 0;
    seen->reported = seen->has_led = false;
    seen->handlers = seen->starting = 0;
    seen->input.call = 0;
    seen->last_call.open = false;
    for (size_t i = 0; seen->restarted && i < CALLS_KEPT; i++) {
        w->calls[i].handled &= w->calls[i].to != server;
    }
}

static void hear_step(struct witness *w, int server, const char *name)
{
    const struct step_type *type = step_type_of(name);
    if (server >= 0 && type->kind == STEP_CRASH) {
        saves_see_crash(w, server);
        memset(w->servers[server].pending, 0, sizeof(w->servers->pending));
    } else if (server >= 0 && type->kind == STEP_RESTART) {
        begin_life(w, server);
    }
    w->unsteady |= (type->traits & SLOWS) != 0;
    if ((type->traits & UNSETTLES) && w->calm_since < w->now) {
        stall_see_silences(w);
        w->calm_since = w->now;
        for (int k = 0; k < w->lab->group_count; k++) {
            w->groups[k].ballots = (struct ballots){.held = 0};
        }
    }
}

void witness_hear(void *witness, const struct event *event)
{
    struct witness *w = witness;
    int server = event->server < w->count ? event->server : -1;
    w->lab = lab_running();
    w->blind |= w->lab->test->voters != 0; /* it does not follow the members */
    if (w->lab->body_done) {
        return;
    }
    w->now = event->at;
    if (event->kind == EVENT_RPC) {
        hear_rpc(w, event->rpc);
    } else if (event->kind == EVENT_STEP) {
        hear_step(w, server, event->step.name);
    } else if (server < 0) {
        return;
    } else if (event->kind == EVENT_SAVE) {
        saves_see(w, server, event->save);
    } else if (event->kind == EVENT_STATE && !w->lab->run->state_warns) {
        hear_report(w, event->state);
    } else if (event->kind == EVENT_RETURN) {
        calls_see_return(w, server, &event->call);
    } else if (event->kind == EVENT_APPLY && event->apply.what == APPLY_PUT) {
        applies_see(w, server, event->apply.msg);
        senders_see_apply(w, server, event->apply.msg);
    } else if (event->kind == EVENT_CALL) {
        calls_see_call(w, server, &event->call);
    }
}
