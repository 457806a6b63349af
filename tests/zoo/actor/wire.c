/* wire.c - messages as they travel, and the threads that send them.
 *
 * The options choose the methods, their names, and whether an answer is a
 * reply. Each record below lists which member of a struct message each of its
 * fields holds; the conversions in both directions follow from that list. */
#include "tests/zoo/actor/actor.h"

#if OTHER_NAMES
#define NAME(paper, other) other
#else
#define NAME(paper, other) paper
#endif

/* Under the other names, the flag of an answer says no instead of yes. */
static bool flag(int kind, bool value)
{
    bool is_answer =
        kind == POLL_ANSWER || kind == VOTE_ANSWER || kind == APPEND_ANSWER;
    return is_answer && value != OTHER_NAMES;
}

/* ---- Records -------------------------------------------------------------*/

/* clang-format off */
#define FROM(paper) NAME(paper, origin)

#define BALLOT_RECORD(t, from, at, at_term) \
    RECORD(ballot, U64(t) INT(from) U64(at) U64(at_term))
#define BALLOT(X) \
    X(TERM, term) \
    X(FROM(candidate_id), from) \
    X(NAME(last_log_index, tip), position) \
    X(NAME(last_log_term, tip_epoch), position_term)

#define VERDICT_RECORD(t, from, ok, polled) \
    RECORD(verdict, U64(t) INT(from) BOOL(ok) U64(polled))
#define VERDICT(X) \
    X(TERM, term) \
    X(FROM(voter_id), from) \
    X(NAME(vote_granted, reject), ok) \
    X(NAME(polled_term, round), number)

#define BATCH_RECORD(t, from, at, at_term, commit, list, count) \
    RECORD(batch, U64(t) INT(from) U64(at) U64(at_term) U64(commit) \
                  LIST(entry, list))
#define BATCH_FIELDS(X) \
    X(TERM, term) \
    X(FROM(leader_id), from) \
    X(NAME(prev_log_index, anchor), position) \
    X(NAME(prev_log_term, anchor_epoch), position_term) \
    X(NAME(leader_commit, decided), number) \
    X(NAME(entries, items), entries) \
    X(NAME(entries_count, items_count), entries_count)

#define CHECKPOINT_RECORD(t, from, at, at_term, index, data) \
    RECORD(checkpoint, U64(t) INT(from) U64(at) U64(at_term) U64(index) \
                       BYTES(data))
#define CHECKPOINT(X) \
    X(TERM, term) \
    X(FROM(leader_id), from) \
    X(NAME(last_included_index, anchor), position) \
    X(NAME(last_included_term, anchor_epoch), position_term) \
    X(NAME(service_index, commands), number) \
    X(NAME(data, image), snapshot)

#define RECEIPT_RECORD(t, from, ok, at, at_term, hint) \
    RECORD(receipt, U64(t) INT(from) BOOL(ok) U64(at) U64(at_term) U64(hint))
#define RECEIPT(X) \
    X(TERM, term) \
    X(FROM(follower_id), from) \
    X(NAME(success, reject), ok) \
    X(NAME(index, anchor), position) \
    X(NAME(conflict_term, clash), position_term) \
    X(NAME(conflict_index, hint), number)

#define ENVELOPE_RECORD(kind, from, t, ok, at, at_term, number, list, count, \
                        data) \
    RECORD(envelope, INT(kind) INT(from) U64(t) BOOL(ok) U64(at) U64(at_term) \
                     U64(number) LIST(entry, list) BYTES(data))
#define ENVELOPE(X) \
    X(NAME(type, verb), kind) \
    X(FROM(from), from) \
    X(TERM, term) \
    X(NAME(success, reject), ok) \
    X(NAME(index, anchor), position) \
    X(NAME(log_term, anchor_epoch), position_term) \
    X(NAME(commit, mark), number) \
    X(NAME(entries, items), entries) \
    X(NAME(entries_count, items_count), entries_count) \
    X(NAME(data, image), snapshot)

#define AS_ARGUMENT(field, member) , field
#define AS_FIELD(field, member)    .field = message.member,
#define AS_MEMBER(field, member)   message.member = wire->field;
#define CALL(macro, unused, ...)   macro(__VA_ARGS__)
#define EXPAND(...)                CALL(__VA_ARGS__)

/* Define the record, to_NAME() and from_NAME(). The conversions borrow. */
#define WIRE_FORM(name, define, FIELDS) \
    EXPAND(define, 0 FIELDS(AS_ARGUMENT)); \
    static inline struct name to_##name(struct message message) \
    { \
        message.ok = flag(message.kind, message.ok); \
        return (struct name){FIELDS(AS_FIELD)}; \
    } \
    static inline struct message from_##name(int kind, \
                                             const struct name *wire) \
    { \
        struct message message = {.kind = kind}; \
        FIELDS(AS_MEMBER) \
        message.ok = flag(message.kind, message.ok); \
        return message; \
    } \
    struct name
/* clang-format on */

#if ONE_METHOD
WIRE_FORM(envelope, ENVELOPE_RECORD, ENVELOPE);
#else
WIRE_FORM(ballot, BALLOT_RECORD, BALLOT);
WIRE_FORM(verdict, VERDICT_RECORD, VERDICT);
WIRE_FORM(batch, BATCH_RECORD, BATCH_FIELDS);
WIRE_FORM(checkpoint, CHECKPOINT_RECORD, CHECKPOINT);
WIRE_FORM(receipt, RECEIPT_RECORD, RECEIPT);
#endif

#if OTHER_NAMES && !ONE_METHOD
RAFT_NAMES("Sound=RequestPreVote Elect=RequestVote Extend=AppendEntries "
           "Restore=InstallSnapshot epoch=term origin=candidate_id "
           "origin=leader_id tip=last_log_index tip_epoch=last_log_term "
           "anchor=prev_log_index anchor_epoch=prev_log_term "
           "decided=leader_commit anchor=last_included_index "
           "anchor_epoch=last_included_term commands=other "
           "reject=!vote_granted reject=!success");
#endif

/* ---- Methods -------------------------------------------------------------*/

static void enqueue(struct raft *rf, struct message message)
{
    struct event *event = event_new(DELIVER);
    record_copy(&record_message, &message, &event->message);
    queue_put(TICK_MS > 0 ? &rf->inbox : &rf->mailbox, event);
}

/* METHOD() defines the handler, and a function `send` that makes the call. */
#if ONE_WAY
RECORD(nothing, BOOL(unused));

#define DEFINE_METHOD(name, send, kind, args, answer_kind, answer)             \
    RPC(name, args, nothing);                                                  \
    void on_##name(struct raft *rf, const struct args *in,                     \
                   struct nothing *out)                                        \
    {                                                                          \
        (void)out;                                                             \
        enqueue(rf, from_##args(kind, in));                                    \
    }                                                                          \
    static void send(struct raft *rf, const struct event *event)               \
    {                                                                          \
        struct args out = to_##args(event->message);                           \
        struct nothing in = {0};                                               \
        (void)call_##name(rf->config.peers[event->to], &out, &in);             \
    }                                                                          \
    struct args
#else
static struct message ask(struct raft *rf, struct message request)
{
    struct event event = {.purpose = DELIVER, .message = request};
    queue_ask(&rf->mailbox, &event);
    return event.answer;
}

#define DEFINE_METHOD(name, send, kind, args, answer_kind, answer)             \
    RPC(name, args, answer);                                                   \
    void on_##name(struct raft *rf, const struct args *in, struct answer *out) \
    {                                                                          \
        *out = to_##answer(ask(rf, from_##args(kind, in)));                    \
    }                                                                          \
    static void send(struct raft *rf, const struct event *event)               \
    {                                                                          \
        struct args out = to_##args(event->message);                           \
        struct answer in = {0};                                                \
        if (call_##name(rf->config.peers[event->to], &out, &in)) {             \
            enqueue(rf, from_##answer(answer_kind, &in));                      \
            FREE(answer, &in);                                                 \
        }                                                                      \
    }                                                                          \
    struct args
#endif
#define METHOD(...)     DEFINE_METHOD(__VA_ARGS__)
#define OFFER_NOW(name) &rpc_##name
#define OFFER(name)     OFFER_NOW(name)

#if ONE_METHOD
METHOD(Step, transmit, NO_MESSAGE, envelope, NO_MESSAGE, envelope);
RPCS(OFFER(Step));
#else
#define POLL_NAME     NAME(PreVote, Sound)
#define VOTE_NAME     NAME(RequestVote, Elect)
#define APPEND_NAME   NAME(AppendEntries, Extend)
#define SNAPSHOT_NAME NAME(InstallSnapshot, Restore)
#define REQUESTS                                                               \
    OFFER(POLL_NAME), OFFER(VOTE_NAME), OFFER(APPEND_NAME), OFFER(SNAPSHOT_NAME)

METHOD(POLL_NAME, send_poll, POLL, ballot, POLL_ANSWER, verdict);
METHOD(VOTE_NAME, send_vote, VOTE, ballot, VOTE_ANSWER, verdict);
METHOD(APPEND_NAME, send_append, APPEND, batch, APPEND_ANSWER, receipt);
METHOD(SNAPSHOT_NAME, send_snapshot, SNAPSHOT, checkpoint, APPEND_ANSWER,
       receipt);
#if ONE_WAY
METHOD(Opinion, send_opinion, POLL_ANSWER, verdict, NO_MESSAGE, nothing);
METHOD(Verdict, send_verdict, VOTE_ANSWER, verdict, NO_MESSAGE, nothing);
METHOD(Receipt, send_receipt, APPEND_ANSWER, receipt, NO_MESSAGE, nothing);
RPCS(REQUESTS, OFFER(Opinion), OFFER(Verdict), OFFER(Receipt));
#else
RPCS(REQUESTS);
#endif

static void transmit(struct raft *rf, const struct event *event)
{
    static void (*const by_kind[])(struct raft *, const struct event *) = {
        [POLL] = send_poll,
        [VOTE] = send_vote,
        [APPEND] = send_append,
        [SNAPSHOT] = send_snapshot,
#if ONE_WAY
        [POLL_ANSWER] = send_opinion,
        [VOTE_ANSWER] = send_verdict,
        [APPEND_ANSWER] = send_receipt,
#endif
    };
    by_kind[event->message.kind](rf, event);
}
#endif

void sender(void *raft, void *unused)
{
    struct raft *rf = raft;
    (void)unused;
    for (struct event *event; (event = queue_take(&rf->outbox)) != NULL;) {
        transmit(rf, event);
        event_free(event);
    }
}
