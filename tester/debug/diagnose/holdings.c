/* holdings.c - what messages show of a log, whether or not it is saved.
 * Layer: tester/debug/diagnose. See witness.h. Paper: Figure 3, Leader
 * Append-Only and Log Matching.
 *
 * Three facts hold for every correct Raft, however it stores its log:
 *   - A leader's entry at an index never changes during its term.
 *   - A server holds only entries that it has created or been sent.
 *   - What it has accepted from a leader stays until a later leader calls. */
#include "tester/debug/diagnose/witness.h"

static void reach(struct position *by_term, struct position entry)
{
    struct position *kept = &by_term[entry.term % TERMS_KEPT];
    if (entry.term > kept->term ||
        (entry.term == kept->term && entry.index > kept->index)) {
        *kept = entry;
    }
}

/* An entry that no request has carried may have been in every log from the
 * start. */
bool never_held(const struct witness *w, int server, struct position entry)
{
    const struct holdings *holds = &w->servers[server].holds;
    struct position own = holds->reached[entry.term % TERMS_KEPT];
    struct position any =
        history_of(w, server)->carried[entry.term % TERMS_KEPT];
    return knows(w, OF_LOG) && entry.index > holds->any_until &&
           any.term == entry.term && any.index >= entry.index &&
           (own.term < entry.term ||
            (own.term == entry.term && own.index < entry.index));
}

static struct position end_of(const struct request *request)
{
    return (struct position){request_end(request), request->count > 0
                                                       ? request->last.term
                                                       : request->index_term};
}

static void meet_leader(struct holdings *holds, uint64_t term)
{
    if (term > holds->leader_term) {
        holds->leader_term = term;
        holds->sure = (struct position){0, 0};
    }
}

static void agree_until(struct holdings *holds, const struct request *request)
{
    if (request->term == holds->leader_term && !request->unfinished &&
        request_end(request) > holds->sure.index) {
        holds->sure = end_of(request);
    }
}

/* ---- Leaders ------------------------------------------------------------*/

/* The first command to be seen both in a request and in raft_start() shows
 * whether they count alike. An entry of the Raft's own ends that. */
static void test_numbering(struct witness *w, const struct slot *slot)
{
    if (slot->was_carried && slot->is_started && w->sent_indexes == UNTESTED &&
        slot->sent.term == slot->started_in &&
        slot->sent.command == slot->command) {
        w->sent_indexes = AGREES;
    }
}

static void check_entry(struct witness *w, const struct passage *p,
                        uint64_t index, struct logged entry, bool is_carried)
{
    uint64_t term = p->request.term;
    struct slot *slot = slot_of(w, p->from, index);
    bool is_own = w->sent_indexes == AGREES && slot->is_started &&
                  slot->starter == p->from && slot->started_in == term;
    if (slot->sent_in == term && slot->sent.term != entry.term) {
        forbidden_step(w, WRONG_APPEND_SENT, p->from, NULL,
                       to_entries_from(index),
                       "the leader of term %" PRIu64
                       ", server %d, sent term %" PRIu64 " for index %" PRIu64
                       ", but had earlier sent term %" PRIu64 " for it",
                       term, p->from, entry.term, index, slot->sent.term);
    } else if (is_carried && slot->sent_in == term && slot->was_carried &&
               slot->sent.command != entry.command) {
        forbidden_step(
            w, WRONG_APPEND_SENT, p->from, NULL, to_entries_from(index),
            "the leader of term %" PRIu64 ", server %d, sent two different "
            "commands for index %" PRIu64,
            term, p->from, index);
    } else if (is_own && is_carried && entry.command == slot->command &&
               entry.term != term) {
        forbidden_step(
            w, WRONG_APPEND_SENT, p->from, NULL, to_entries_from(index),
            "the leader of term %" PRIu64 ", server %d, sent its new entry "
            "at index %" PRIu64 " with term %" PRIu64,
            term, p->from, index, entry.term);
    }
    if (slot->sent_in < term || (slot->sent_in == term && is_carried)) {
        slot->sent_in = term;
        slot->sent = entry;
        slot->was_carried = is_carried;
    }
    test_numbering(w, slot);
}

void holdings_sent(struct witness *w, const struct passage *p,
                   const struct labrpc_event *rpc)
{
    const struct request *request = &p->request;
    struct holdings *holds = &w->servers[p->from].holds;
    uint64_t index = request->index;
    struct logged entry = {.term = request->index_term};
    if (index > 0 && request->term > 0) {
        check_entry(w, p, index, entry, false);
    }
    reach(holds->reached, (struct position){index, entry.term});
    for (size_t at = 0; request->count > 0 && request->term > 0 &&
                        read_next_entry(rpc, &at, &entry);) {
        index++;
        if (!request->has_plain_entries ||
            (entry.command == 0 && !slot_of(w, p->from, index)->is_started &&
             w->starting == 0)) {
            w->sent_indexes = DIFFERS;
        }
        check_entry(w, p, index, entry, true);
        reach(holds->reached, (struct position){index, entry.term});
        reach(history_of(w, p->from)->carried,
              (struct position){index, entry.term});
    }
    meet_leader(holds, request->term);
    agree_until(holds, request);
}

void holdings_see_start(struct witness *w, int server,
                        const struct event_call *call)
{
    struct holdings *holds = &w->servers[server].holds;
    test_numbering(w, slot_of(w, server, call->index));
    meet_leader(holds, call->term);
}

/* ---- Followers ----------------------------------------------------------*/

void holdings_delivered(struct witness *w, const struct passage *p,
                        const struct labrpc_event *rpc)
{
    const struct request *request = &p->request;
    struct seen *seen = &w->servers[p->to];
    struct holdings *holds = &seen->holds;
    struct logged entry;
    meet_leader(holds, request->term);
    /* Of two handlers, either may run first and fill the other's gap. */
    if (seen->handlers > 0) {
        raise_to(&holds->any_until, holds->lacking_end);
    }
    holds->lacking_end = 0;
    if (request->kind == ASKS_SNAPSHOT) {
        raise_to(&holds->any_until, request->index);
    } else if (p->mismatched && seen->handlers == 0) {
        holds->lacking_end = request_end(request);
    } else {
        uint64_t index = request->index;
        for (size_t at = 0; read_next_entry(rpc, &at, &entry);) {
            reach(holds->reached, (struct position){++index, entry.term});
        }
    }
}

void holdings_accepted(struct witness *w, const struct passage *p)
{
    struct holdings *holds = &w->servers[p->to].holds;
    if (p->mismatched) {
        raise_to(&holds->any_until, request_end(&p->request));
    }
    agree_until(holds, &p->request);
}

void holdings_see_apply(struct witness *w, int server,
                        const struct apply_msg *msg)
{
    const struct holdings *holds = &w->servers[server].holds;
    const struct slot *slot = slot_of(w, server, msg->index);
    if (!msg->is_snapshot && knows(w, OF_LOG) && w->sent_indexes == AGREES &&
        msg->index <= holds->sure.index && slot->was_carried &&
        slot->sent_in == holds->leader_term &&
        slot->sent.command == slot->command &&
        slot->sent.command != command_mark(msg->bytes)) {
        forbidden_step(
            w, WRONG_DELIVERY, server, NULL, to_entries_from(msg->index),
            "server %d delivered a command for index %" PRIu64
            " that differs from the one that it had %s in term %" PRIu64,
            server, msg->index,
            w->servers[server].led == slot->sent_in ? "sent" : "acknowledged",
            slot->sent_in);
    }
}
