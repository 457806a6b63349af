/* situations.c - recognizes the situations of situations.def.
 * Layer: tester/cluster/harness. See situations.h. */
#include "tester/cluster/harness/situations.h"

#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/observe.h"

/* A call that takes longer than this many others is forgotten. */
enum { CALLS_KEPT = 1024 };

/* The sender of a request when it sent it. */
struct sent {
    uint64_t call, term, last_index;
    uint16_t crashes, receiver_crashes; /* so far */
    uint8_t role;
    bool delivered;
};

/* The latest state of a leader from which a message has arrived. */
struct latest {
    uint64_t term, last_index;
};

struct seen {
    struct lab_state_report state; /* of this life */
    bool has_led;                  /* in this life, last elected with: */
    uint64_t inherited;
    uint64_t snapshot;
    uint64_t last_before; /* its last index when the last request came */
    uint16_t crashes;
    int handlers;
    struct latest request, reply; /* to it, from it */
};

struct situations {
    uint64_t *reached;
    int count, down;
    uint64_t led_term, rivals_term; /* the last with a leader; with rivals */
    struct seen servers[SITUATIONS_SERVERS];
    struct sent calls[CALLS_KEPT];
};

#define REACH(name, fact)                                                      \
    (*s->reached |= (uint64_t)(bool)(fact) << SITUATION_##name)

struct situations *situations_new(int servers, uint64_t *reached)
{
    LAB_ASSERT(servers <= SITUATIONS_SERVERS);
    struct situations *s = lab_xcalloc(1, sizeof(*s));
    s->reached = reached;
    s->count = s->down = servers;
    return s;
}

/* ---- States -------------------------------------------------------------*/

static void elected(struct situations *s, struct seen *server,
                    const struct lab_state_report *is)
{
    REACH(ELECTED, true);
    REACH(ELECTED_AGAIN, server->has_led);
    REACH(INHERITS, is->last_index > is->commit_index);
    REACH(EMPTY_LOG_ELECTED,
          is->last_index > 0 && is->last_index == server->snapshot);
    for (int i = 0; i < s->count; i++) {
        REACH(TWO_LEADERS, s->servers[i].state.role == LAB_LEADER);
        REACH(SHORTER_LOG, s->servers[i].state.last_index > is->last_index);
    }
    server->has_led = true;
    server->inherited = is->last_index;
    s->led_term = is->term > s->led_term ? is->term : s->led_term;
}

static void stands(struct situations *s, const struct lab_state_report *was,
                   uint64_t term)
{
    REACH(SPLIT_VOTE, was->role == LAB_CANDIDATE &&
                          was->term == s->rivals_term &&
                          was->term > s->led_term);
    for (int i = 0; i < s->count; i++) {
        const struct lab_state_report *other = &s->servers[i].state;
        if (other->role == LAB_CANDIDATE && other->term == term) {
            REACH(RIVALS, true);
            s->rivals_term = term;
        }
    }
}

static void hear_state(struct situations *s, struct seen *server,
                       const struct lab_state_report *is)
{
    const struct lab_state_report *was = &server->state;
    bool later = is->term > was->term;
    if (is->role == LAB_LEADER && was->role != LAB_LEADER) {
        elected(s, server, is);
    } else if (is->role == LAB_LEADER && is->commit_index > was->commit_index) {
        REACH(OLD_ENTRIES_COMMITTED, was->commit_index < server->inherited);
        REACH(BARE_MAJORITY, s->down > 0 && s->down == (s->count - 1) / 2);
    } else if (is->role == LAB_CANDIDATE && later) {
        stands(s, was, is->term);
    } else if (is->role == LAB_FOLLOWER && was->role == LAB_CANDIDATE) {
        REACH(CANDIDATE_FOLLOWS, !later);
        REACH(CANDIDATE_OUTDATED, later);
    } else if (was->role == LAB_LEADER && later) {
        REACH(DEPOSED, true);
        REACH(DEPOSED_WITH_ENTRIES, was->last_index > was->commit_index &&
                                        was->last_index > server->inherited);
    }
    REACH(TRUNCATED, is->last_index < was->last_index);
    server->state = *is;
}

/* ---- Messages -----------------------------------------------------------*/

/* Has a later message of this leader come first? */
static bool was_overtaken(struct latest *latest, const struct sent *sent)
{
    if (sent->term == latest->term && sent->last_index < latest->last_index) {
        return true;
    }
    if (sent->term >= latest->term) {
        *latest = (struct latest){sent->term, sent->last_index};
    }
    return false;
}

static void request_arrives(struct situations *s, const struct sent *sent,
                            const struct seen *from, struct seen *to)
{
    const struct lab_state_report *state = &to->state;
    bool old = sent->term < state->term;
    REACH(DUPLICATE, sent->delivered);
    REACH(OVER_RESTART, sent->receiver_crashes != to->crashes);
    REACH(SENDER_CRASHED, sent->crashes != from->crashes);
    if (sent->role == LAB_CANDIDATE) {
        REACH(VOTE_OLD_TERM, old);
        REACH(VOTE_FOR_OLD_LOG, !old && sent->last_index < state->commit_index);
        REACH(VOTE_GIVEN,
              sent->term == state->term && state->role != LAB_FOLLOWER);
    } else if (sent->role == LAB_LEADER) {
        REACH(APPEND_OLD_TERM, old);
        REACH(REQUESTS_REORDERED, was_overtaken(&to->request, sent));
        REACH(BEHIND_COMPACTION, !old && sent->last_index < to->snapshot);
        REACH(COMMIT_BEHIND,
              !old && from->state.role == LAB_LEADER &&
                  from->state.commit_index < state->commit_index);
    }
    to->last_before = state->last_index;
}

static void reply_arrives(struct situations *s, const struct sent *sent,
                          const struct seen *caller, struct seen *called)
{
    bool old = sent->term < caller->state.term;
    enum lab_role role = caller->state.role;
    if (sent->role == LAB_CANDIDATE) {
        REACH(VOTE_REPLY_OLD, old && role == LAB_CANDIDATE);
        REACH(VOTE_REPLY_LATE, role == LAB_LEADER);
    } else if (sent->role == LAB_LEADER && role == LAB_LEADER) {
        REACH(REPLY_OLD_TERM, old);
        REACH(REPLIES_REORDERED, was_overtaken(&called->reply, sent));
    }
}

static void hear_rpc(struct situations *s, struct seen *from,
                     const struct labrpc_event *rpc)
{
    struct seen *to = &s->servers[rpc->to];
    struct sent *sent = &s->calls[rpc->call % CALLS_KEPT];
    to->handlers +=
        (rpc->what == LABRPC_DELIVERED) - (rpc->what == LABRPC_ANSWERED);
    if (rpc->what == LABRPC_SENT) {
        *sent = (struct sent){
            .call = rpc->call,
            .term = from->state.term,
            .last_index = from->state.last_index,
            .crashes = from->crashes,
            .receiver_crashes = to->crashes,
            .role = (uint8_t)from->state.role,
        };
    } else if (rpc->what == LABRPC_FAILED) {
        REACH(REPLY_LOST, rpc->is_reply);
    } else if (rpc->what == LABRPC_DELIVERED && sent->call == rpc->call) {
        request_arrives(s, sent, from, to);
        sent->delivered = true;
    } else if (rpc->what == LABRPC_RETURNED && sent->call == rpc->call) {
        reply_arrives(s, sent, from, to);
    }
}

/* ---- Crashes and snapshots ----------------------------------------------*/

static void hear_step(struct situations *s, struct seen *server,
                      const char *name)
{
    const struct lab_state_report *state = &server->state;
    if (strcmp(name, "start") == 0) {
        s->down--;
        REACH(RESTORED, server->snapshot > 0);
    } else if (strcmp(name, "crash") == 0) {
        s->down++;
        REACH(ALL_DOWN, s->down == s->count);
        REACH(LEADER_CRASH, state->role == LAB_LEADER &&
                                state->last_index > state->commit_index);
        REACH(CANDIDATE_CRASH, state->role == LAB_CANDIDATE);
        REACH(HANDLER_CRASH, server->handlers > 0);
        *server = (struct seen){.snapshot = server->snapshot,
                                .crashes = (uint16_t)(server->crashes + 1)};
    }
}

static void hear_return(struct situations *s, struct seen *server,
                        const struct event_call *call)
{
    if (call->yes && call->term < s->led_term) {
        REACH(STALE_COMMAND, strcmp(call->function, "raft_start") == 0);
    } else if (!call->yes && call->index > server->snapshot &&
               strcmp(call->function, "raft_snapshot") == 0) {
        server->snapshot = call->index;
        REACH(COMPACTED_PREFIX, server->state.last_index > call->index);
        for (int i = 0; i < s->count && server->state.role == LAB_LEADER; i++) {
            const struct lab_state_report *other = &s->servers[i].state;
            REACH(COMPACTED_PAST,
                  other->term > 0 && other->last_index < call->index);
        }
    }
}

static void hear_apply(struct situations *s, struct seen *server,
                       const struct apply_msg *msg)
{
    if (msg->is_snapshot && msg->index > server->snapshot) {
        REACH(INSTALLED, true);
        REACH(INSTALLED_OVER_LOG, server->last_before > msg->index);
        server->snapshot = msg->index;
    }
}

void situations_hear(void *situations, const struct event *event)
{
    struct situations *s = situations;
    if (event->server < 0 || event->server >= s->count) {
        return; /* the test itself, or a clerk */
    }
    struct seen *server = &s->servers[event->server];
    switch (event->kind) {
    case EVENT_RPC:
        hear_rpc(s, server, event->rpc);
        break;
    case EVENT_STATE:
        hear_state(s, server, event->state);
        break;
    case EVENT_STEP:
        hear_step(s, server, event->step.name);
        break;
    case EVENT_RETURN:
        hear_return(s, server, &event->call);
        break;
    case EVENT_APPLY:
        hear_apply(s, server, event->apply.msg);
        break;
    default:
        break;
    }
}
