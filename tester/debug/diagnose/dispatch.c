/* dispatch.c - follows the events of a run, and hands them to the checks.
 * Layer: tester/debug/diagnose. See witness.h. */
#include "tester/debug/diagnose/witness.h"

#include <string.h>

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

bool is_present(const struct witness *w, int server)
{
    const struct server *of_lab = &w->lab->servers[server];
    return server_runs(of_lab) && of_lab->connected;
}

static void see_term(struct witness *w, int server, uint64_t term)
{
    raise_to(&w->servers[server].term, term);
    raise_to(&history_of(w, server)->highest_term, term);
}

/* ---- Messages -----------------------------------------------------------*/

/* Votes and entries can no longer be counted, for this reason. */
static void give_up_counting(struct witness *w, const char *why)
{
    for (int topic = OF_VOTES; topic <= OF_LOG; topic++) {
        if (knows(w, (enum topic)topic)) {
            snprintf(w->unread[topic], CLAIM_BYTES, "%s", why);
        }
    }
}

/* What a message that was not read may have carried is no longer known. */
static void note_unread(struct witness *w, const struct labrpc_event *rpc,
                        bool only_log)
{
    char why[CLAIM_BYTES];
    bool is_shared = strcmp(w->unread[OF_LOG], w->unread[OF_VOTES]) == 0;
    if (only_log ? !is_shared && !knows(w, OF_LOG) : !knows(w, OF_VOTES)) {
        return;
    }
    put_unread(&(struct text){why, why + sizeof(why)}, rpc);
    w->lacks_names = true;
    if (only_log) {
        memcpy(w->unread[OF_LOG], why, CLAIM_BYTES);
    } else {
        give_up_counting(w, why);
    }
}

static void hear_sent(struct witness *w, struct passage *p,
                      const struct labrpc_event *rpc)
{
    const char *dot = strchr(rpc->method, '.');
    *p = (struct passage){
        .call = rpc->call, .from = rpc->from, .to = rpc->to, .sent_at = w->now};
    snprintf(p->method, sizeof(p->method), "%s", dot ? dot + 1 : rpc->method);
    if (!is_peer(w, rpc->from, rpc->to)) {
        return;
    }
    p->request = read_request(rpc);
    p->is_aside = p->request.kind == ASKS_OTHER && is_aside(rpc);
    w->has_pre_votes |= p->is_aside;
    if (!p->request.has_log && !p->is_aside) {
        enum request_kind named = method_kind(rpc->method);
        note_unread(w, rpc,
                    p->request.kind != ASKS_OTHER || named == ASKS_APPEND ||
                        named == ASKS_SNAPSHOT);
    }
    if (p->request.kind == ASKS_OTHER) {
        return;
    }
    senders_see_request(w, p);
    (p->request.kind == ASKS_VOTE ? votes_sent : appends_sent)(w, p);
    if (p->request.kind != ASKS_VOTE && p->request.has_log) {
        holdings_sent(w, p, rpc);
    }
    see_term(w, p->from, p->request.term);
}

static void hear_delivered(struct witness *w, struct passage *p,
                           const struct labrpc_event *rpc)
{
    struct seen *to = &w->servers[p->to];
    p->delivered_at = w->now;
    p->delivery = moment_now(w, p->to);
    p->handled = true;
    if (!is_peer(w, p->from, p->to)) {
        return;
    }
    p->term_before = to->term;
    p->saves_before = to->saves;
    p->last_before = disk_last(&to->disk);
    if (p->request.kind == ASKS_VOTE) {
        votes_delivered(w, p);
    } else if (p->request.has_log) {
        appends_delivered(w, p);
        commits_delivered(w, p);
        holdings_delivered(w, p, rpc);
    }
    if (p->request.kind >= ASKS_APPEND && p->request.term >= to->term) {
        to->heard_term = p->request.term;
        to->heard_from = p->from;
        to->heard_at = w->now;
    }
    raise_to(&link_of(w, p->from, p->to)->arrived_term, p->request.term);
    to->arrivals++;
    p->arrival = to->handlers++ == 0 ? to->arrivals : 0;
    to->input = *p;
    to->input_kind = GOT_CALL;
}

/* A handler that nobody awaits shows no reply. */
static void hear_answered(struct witness *w, struct passage *p,
                          const struct labrpc_event *rpc)
{
    struct seen *to = &w->servers[p->to];
    struct answer answer = read_answer(rpc);
    if (answer.readable && p->request.kind != ASKS_OTHER) {
        senders_see_reply(w, p, answer);
        if (p->request.kind == ASKS_VOTE) {
            votes_answered(w, p, answer);
        } else {
            appends_answered(w, p, answer);
        }
        see_term(w, p->to, answer.term);
    } else if (rpc->is_reply && p->request.kind != ASKS_OTHER) {
        note_unread(w, rpc, p->request.kind != ASKS_VOTE);
    }
    to->handlers -= is_peer(w, p->from, p->to) && to->handlers > 0;
    p->handled = false;
}

static void hear_ended(struct witness *w, const struct passage *p,
                       const struct labrpc_event *rpc)
{
    struct seen *from = &w->servers[p->from];
    bool returned = rpc->what == LABRPC_RETURNED;
    struct answer answer = returned ? read_answer(rpc) : (struct answer){0};
    if (from->handlers == 0 && rpc->why != LABRPC_CALLER_GONE) {
        from->input = *p;
        from->input_kind = returned ? GOT_REPLY : GOT_FAILURE;
    }
    if (answer.readable && p->request.kind == ASKS_VOTE) {
        votes_returned(w, p, answer);
    } else if (answer.readable && p->request.has_log) {
        commits_returned(w, p, answer);
    }
}

static void hear_rpc(struct witness *w, const struct labrpc_event *rpc)
{
    struct passage *p = &w->calls[rpc->call % CALLS_KEPT];
    if (rpc->to < 0 || rpc->to >= w->count || rpc->what == LABRPC_LATE) {
        return;
    }
    if (rpc->what == LABRPC_SENT) {
        raise_to(&w->last_call, rpc->call);
        hear_sent(w, p, rpc);
    } else if (p->call != rpc->call) {
        if (rpc->what != LABRPC_FAILED) {
            give_up_counting(w, "the later messages, because too many were "
                                "open at once");
        }
    } else if (rpc->what == LABRPC_DELIVERED) {
        hear_delivered(w, p, rpc);
    } else if (rpc->what == LABRPC_ANSWERED) {
        hear_answered(w, p, rpc);
    } else if (is_peer(w, p->from, p->to)) {
        hear_ended(w, p, rpc);
    }
}

/* ---- Servers ------------------------------------------------------------*/

static void see_change(struct witness *w, struct lab_state_report was,
                       const struct lab_state_report *is)
{
    static const char *const roles[] = {[LAB_FOLLOWER] = "follower",
                                        [LAB_CANDIDATE] = "candidate",
                                        [LAB_LEADER] = "leader"};
    int server = is->server;
    bool has_heard = w->servers[server].heard_term == is->term;
    if (is->term < was.term) {
        forbidden_step(w, TERM_LOWERED, server, NULL, to_terms_from(is->term),
                       "server %d lowered its term from %" PRIu64
                       " to %" PRIu64,
                       server, was.term, is->term);
    } else if (is->commit_index < was.commit_index) {
        forbidden_step(w, COMMIT_LOWERED, server, NULL,
                       to_entries_from(is->commit_index + 1),
                       "server %d lowered its commit index from %" PRIu64
                       " to %" PRIu64,
                       server, was.commit_index, is->commit_index);
    } else if (was.role == LAB_LEADER
                   ? is->role == LAB_CANDIDATE ||
                         (is->role == LAB_FOLLOWER && is->term == was.term)
                   : was.role == LAB_CANDIDATE && is->role == LAB_FOLLOWER &&
                         is->term == was.term && !has_heard &&
                         w->servers[server].handlers == 0) {
        claim(w, NO_MISTAKE, &w->hints[HINT_LEFT_ROLE], server, NULL,
              "server %d went from %s in term %" PRIu64
              " to %s in term %" PRIu64,
              server, roles[was.role], was.term, roles[is->role], is->term);
    }
}

static void hear_report(struct witness *w, const struct lab_state_report *is)
{
    struct seen *seen = &w->servers[is->server];
    struct lab_state_report was = seen->report;
    if (is->role == LAB_CANDIDATE && is->term > seen->term) {
        votes_see_candidate(w, is->server, is->term);
    }
    seen->report = *is;
    w->reports_log |= is->last_index > 0;
    if (seen->reported) {
        see_change(w, was, is);
    }
    saves_see_report(w, is->server, was);
    if (seen->behind_since == 0 && is->commit_index > seen->delivered) {
        seen->behind_since = w->now;
    }
    seen->reported = true;
    see_term(w, is->server, is->term);
    if (is->role == LAB_CANDIDATE) {
        seen->candidate_in = is->term;
    } else if (is->role == LAB_LEADER) {
        votes_see_leader(w, is->server, is->term, NULL);
    }
    commits_see_report(w, is->server);
}

static void begin_life(struct witness *w, int server)
{
    struct seen *seen = &w->servers[server];
    seen->restarted = seen->life++ > 0;
    seen->has_asked = seen->restored = seen->may_truncate = false;
    memset(seen->pending, 0, sizeof(seen->pending));
    seen->term = seen->started = seen->heard_term = 0;
    seen->delivered = seen->disk.base;
    seen->has_delivered = false;
    seen->behind_since = 0;
    seen->overreach.number = seen->last_overreach.number = 0;
    seen->undelivered.index = 0;
    seen->reported = seen->has_spoken = seen->has_led = false;
    w->starting -= seen->starting;
    seen->handlers = seen->starting = 0;
    seen->input.call = 0;
    for (size_t i = 0; seen->restarted && i < CALLS_KEPT && i <= w->last_call;
         i++) {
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
        w->calm_since = w->now;
        for (int k = 0; k < w->lab->group_count; k++) {
            struct history *history = &w->groups[k];
            history->candidacies = history->majorities = history->leaders = 0;
            history->settled_term = history->highest_term;
        }
    }
}

void witness_hear(void *witness, const struct event *event)
{
    struct witness *w = witness;
    int server = event->server < w->count ? event->server : -1;
    if (!w->lab) {
        w->lab = lab_running();
        if (w->lab->test->voters != 0) {
            give_up_counting(w, "majorities, because they are not counted in "
                                "runs that use raftapi/members.h");
        }
    }
    if (w->lab->body_done) {
        return;
    }
    forbidden_steps_hear(event);
    w->now = event->at;
    w->events += event->kind != EVENT_LOG;
    if (event->kind == EVENT_STATE && server >= 0) {
        note_sightings(w, event->state);
        w->servers[server].has_spoken = true;
        w->servers[server].claims_term =
            event->state->role == LAB_LEADER ? event->state->term : 0;
    }
    if (event->kind == EVENT_RPC) {
        hear_rpc(w, event->rpc);
    } else if (event->kind == EVENT_STEP) {
        hear_step(w, server, event->step.name);
    } else if (server < 0) {
        return;
    } else if (event->kind == EVENT_SAVE) {
        saves_see(w, server, event->save);
    } else if (event->kind == EVENT_STATE &&
               !w->lab->run->settings.state_warns) {
        hear_report(w, event->state);
    } else if (event->kind == EVENT_RETURN) {
        calls_see_return(w, server, &event->call);
    } else if (event->kind == EVENT_APPLY && event->apply.what == APPLY_PUT) {
        w->delivered_at = w->now;
        history_of(w, server)->settled_term =
            history_of(w, server)->highest_term;
        applies_see(w, server, event->apply.msg);
        holdings_see_apply(w, server, event->apply.msg);
        senders_see_apply(w, server, event->apply.msg);
    } else if (event->kind == EVENT_CALL) {
        calls_see_call(w, server, &event->call);
    }
}
