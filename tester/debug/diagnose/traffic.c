/* traffic.c - who called whom before a run ended, and with what.
 * Layer: tester/debug/diagnose. See witness.h. */
#include <string.h>

#include "tester/debug/diagnose/parties.h"
#include "tester/debug/diagnose/witness.h"
#include "tester/util/quoted.h"
#include "tester/util/wire_field.h"

enum { FIELDS_MAX = 12, FLOWS_MAX = 1024, LINES = 3 };

/* Signed numbers are kept with their sign bit flipped, which keeps their order.
 * A LIST counts by its length, and bytes by their digest. */
#define SIGN (UINT64_C(1) << 63)

struct field {
    uint64_t low, high, trues;
    uint8_t sample[QUOTED_SHORT]; /* the first bytes, */
    size_t size;                  /* of so many */
};

/* Some records of one type. */
struct pile {
    struct record_type *type;
    uint64_t count;
    struct field fields[FIELDS_MAX];
};

/* The calls of one method on one link, or on several. */
struct flow {
    uint64_t from, to; /* bits; from 0: clients */
    char method[METHOD_BYTES];
    bool is_cut, is_raft;
    struct pile requests, replies;
};

static struct {
    const struct witness *w;
    sim_ns end, since;
    bool is_long;
    struct flow flows[FLOWS_MAX];
    size_t count;
    bool overflowed;
} traffic;

/* ---- Records ------------------------------------------------------------*/

static bool has_field(const struct pile *pile, size_t i)
{
    return pile->count > 0 && i < FIELDS_MAX &&
           record_member(pile->type, i).name;
}

static void pile_up(struct pile *pile, const struct pile *more)
{
    if (pile->count == 0) {
        *pile = *more;
        return;
    }
    for (size_t i = 0; has_field(more, i); i++) {
        struct field *field = &pile->fields[i];
        const struct field *other = &more->fields[i];
        field->low = other->low < field->low ? other->low : field->low;
        raise_to(&field->high, other->high);
        field->trues += other->trues;
    }
    pile->count += more->count;
}

/* A field that is zero or empty is not on the wire. */
static struct pile pile_of(struct record_type *type, struct bytes content)
{
    struct pile pile = {.type = type, .count = type != NULL};
    struct wire_field wire;
    for (size_t at = 0; wire_take_field(content, &at, &wire);) {
        if (!has_field(&pile, wire.number - 1)) {
            continue;
        }
        struct field *field = &pile.fields[wire.number - 1];
        enum record_kind kind = record_member(type, wire.number - 1).kind;
        field->low = kind == RECORD_LIST ? field->low + 1 : wire.value;
        if (kind != RECORD_LIST && wire.bytes.size > 0) {
            field->low = sim_digest(wire.bytes);
            field->size = wire.bytes.size;
            memcpy(field->sample, wire.bytes.data,
                   field->size < QUOTED_SHORT ? field->size : QUOTED_SHORT);
        }
    }
    for (size_t i = 0; has_field(&pile, i); i++) {
        struct field *field = &pile.fields[i];
        enum record_kind kind = record_member(type, i).kind;
        if (kind == RECORD_INT || kind == RECORD_I64) {
            field->low = (field->low >> 1 ^ (0 - (field->low & 1))) ^ SIGN;
        }
        field->high = field->low;
        field->trues = field->low != 0;
    }
    return pile;
}

static void put_number(struct text *text, enum record_kind kind, uint64_t value)
{
    if (kind == RECORD_INT || kind == RECORD_I64) {
        text_put(text, "%" PRId64, (int64_t)(value ^ SIGN));
    } else {
        text_put(text, "%" PRIu64, value);
    }
}

static void put_field(struct text *text, enum record_kind kind,
                      const struct field *field)
{
    bool varies = field->low != field->high;
    if (kind == RECORD_BOOL && varies) {
        text_put(text, "true in %" PRIu64, field->trues);
    } else if (kind == RECORD_BOOL) {
        text_put(text, field->low ? "true" : "false");
    } else if ((kind == RECORD_BYTES || kind == RECORD_TEXT) && varies) {
        text_put(text, "various");
    } else if (kind == RECORD_BYTES || kind == RECORD_TEXT) {
        text_put(
            text, "%s",
            quoted(bytes_of(field->sample, field->size), QUOTED_SHORT).text);
    } else {
        put_number(text, kind, field->low);
        if (varies) {
            text_put(text, "..");
            put_number(text, kind, field->high);
        }
        if (kind == RECORD_LIST) {
            text_put(text, field->high == 1 && !varies ? " item" : " items");
        }
    }
}

static void put_pile(struct text *text, const struct pile *pile)
{
    text_put(text, " {");
    for (size_t i = 0; has_field(pile, i); i++) {
        struct record_member member = record_member(pile->type, i);
        text_put(text, "%s%s: ", i > 0 ? ", " : "", member.name);
        put_field(text, member.kind, &pile->fields[i]);
    }
    bool has_more = pile->type && record_member(pile->type, FIELDS_MAX).name;
    text_put(text, has_more ? ", ...}" : "}");
}

void put_record(struct text *text, struct record_type *type,
                struct bytes content)
{
    struct pile pile = pile_of(type, content);
    put_pile(text, &pile);
}

/* Flows are told together if each BOOL is always true, always false or mixed in
 * both. So a follower that refuses gets a line of its own. */
static uint64_t shape_of(const struct pile *pile)
{
    uint64_t shape = pile->count > 0;
    for (size_t i = 0; has_field(pile, i); i++) {
        const struct field *field = &pile->fields[i];
        if (record_member(pile->type, i).kind == RECORD_BOOL) {
            shape = 3 * shape + (field->low != 0) + (field->high != 0);
        }
    }
    return shape;
}

uint64_t flags_of(struct record_type *type, struct bytes content)
{
    struct pile pile = pile_of(type, content);
    return shape_of(&pile);
}

/* ---- Counting -----------------------------------------------------------*/

/* NULL: there is no room. */
static struct flow *flow_of(const struct passage *p, bool is_cut)
{
    const struct witness *w = traffic.w;
    struct flow like = {
        .from = p->from >= 0 && p->from < w->count ? UINT64_C(1) << p->from : 0,
        .to = UINT64_C(1) << p->to,
        .is_cut = is_cut,
        .is_raft = is_peer(w, p->from, p->to),
    };
    for (size_t i = 0; i < traffic.count; i++) {
        struct flow *flow = &traffic.flows[i];
        if (flow->from == like.from && flow->to == like.to &&
            flow->is_cut == is_cut && strcmp(flow->method, p->method) == 0) {
            return flow;
        }
    }
    traffic.overflowed |= traffic.count == FLOWS_MAX;
    if (traffic.overflowed) {
        return NULL;
    }
    memcpy(like.method, p->method, METHOD_BYTES);
    traffic.flows[traffic.count] = like;
    return &traffic.flows[traffic.count++];
}

static sim_ns before_end(sim_ns span)
{
    return traffic.end > span ? traffic.end - span : 0;
}

static void move_window(void)
{
    const struct witness *w = traffic.w;
    sim_ns settled = before_end(1500 * SIM_MS);
    sim_ns since = before_end(10 * SIM_SECOND);
    raise_to(&since, w->calm_since);
    if (!traffic.is_long && w->calm_since + 20 * SIM_SECOND > traffic.end) {
        raise_to(&since, settled);
    }
    if (since != traffic.since) {
        traffic.since = since;
        traffic.count = 0;
        traffic.overflowed = false;
    }
}

static void hear(void *, const struct event *event)
{
    const struct witness *w = traffic.w;
    const struct labrpc_event *rpc = event->rpc;
    if (event->kind != EVENT_RPC || w->lab->body_done ||
        (rpc->what != LABRPC_SENT && rpc->what != LABRPC_RETURNED)) {
        return;
    }
    const struct passage *p = &w->calls[rpc->call % CALLS_KEPT];
    move_window();
    if (p->call != rpc->call || p->sent_at < traffic.since) {
        return;
    }
    struct flow *flow = flow_of(p, rpc->why != LABRPC_FINE);
    struct pile one = pile_of(rpc->type, rpc->content);
    if (flow && (!rpc->is_reply || flow->requests.count > 0)) {
        pile_up(rpc->is_reply ? &flow->replies : &flow->requests, &one);
    }
}

void traffic_follow(const struct witness *w, sim_ns end, bool is_long)
{
    traffic.w = w;
    traffic.end = end;
    traffic.is_long = is_long;
    observe(hear, NULL);
}

/* ---- Telling ------------------------------------------------------------*/

/* That of the first server of a set; 0 for clients, or without shards. */
static int gid_of(uint64_t servers)
{
    return servers ? group_of(traffic.w, __builtin_ctzll(servers))->gid : 0;
}

static bool are_alike(const struct flow *a, const struct flow *b)
{
    return a->is_cut == b->is_cut && a->is_raft == b->is_raft &&
           (a->from == 0) == (b->from == 0) &&
           gid_of(a->from) == gid_of(b->from) &&
           gid_of(a->to) == gid_of(b->to) &&
           strcmp(a->method, b->method) == 0 &&
           strcmp(a->requests.type->fields, b->requests.type->fields) == 0 &&
           shape_of(&a->requests) == shape_of(&b->requests) &&
           shape_of(&a->replies) == shape_of(&b->replies);
}

/* Is one of its ends the server with this number, counted from 1? */
static bool involves(const struct flow *flow, int number)
{
    return number > 0 && number <= traffic.w->count &&
           (flow->from | flow->to) >> (number - 1) & 1;
}

static bool is_of_named(const struct flow *flow)
{
    const struct verdict *verdict = traffic.w->lab->verdict;
    return involves(flow, verdict->blamed) || involves(flow, verdict->named);
}

/* A service's own calls come first, and calls that cannot arrive last. Among
 * equals, those of the named server come first. */
static uint64_t weight_of(const struct flow *flow)
{
    uint64_t rank = 4 * !flow->is_raft + 2 * !flow->is_cut + is_of_named(flow);
    return flow->requests.count == 0 ? 0 : rank << 32 | flow->requests.count;
}

/* Take the heaviest kind of flow out of the list. No requests: it is empty. */
static struct flow take_heaviest(void)
{
    struct flow best = {.from = 0};
    for (size_t i = 0; i < traffic.count; i++) {
        struct flow sum = traffic.flows[i];
        for (size_t k = i + 1; k < traffic.count && weight_of(&sum); k++) {
            const struct flow *other = &traffic.flows[k];
            if (weight_of(other) && are_alike(&traffic.flows[i], other)) {
                sum.from |= other->from;
                sum.to |= other->to;
                pile_up(&sum.requests, &other->requests);
                pile_up(&sum.replies, &other->replies);
            }
        }
        best = weight_of(&sum) > weight_of(&best) ? sum : best;
    }
    for (size_t i = 0; i < traffic.count && weight_of(&best); i++) {
        struct flow *flow = &traffic.flows[i];
        if (weight_of(flow) && are_alike(&best, flow)) {
            flow->requests.count = 0;
        }
    }
    return best;
}

/* The connected servers that none of these callers has tried to reach. */
static uint64_t uncalled_by(const struct flow *callers)
{
    const struct witness *w = traffic.w;
    uint64_t servers = 0;
    const struct group *group = group_of(w, __builtin_ctzll(callers->to));
    for (int i = group->first; i < group_end(group); i++) {
        uint64_t bit = UINT64_C(1) << i;
        servers |= is_present(w, i) && callers->from != bit ? bit : 0;
    }
    for (size_t i = 0; i < traffic.count; i++) {
        const struct flow *flow = &traffic.flows[i];
        if (flow->from ? flow->from & callers->from : callers->from == 0) {
            servers &= ~flow->to;
        }
    }
    return servers;
}

/* The connected servers of a group from which no call has come. */
static uint64_t silent_in(const struct group *group)
{
    uint64_t servers = 0;
    for (int i = group->first; i < group_end(group); i++) {
        servers |= (uint64_t)is_present(traffic.w, i) << i;
    }
    for (size_t i = 0; i < traffic.count; i++) {
        servers &= ~traffic.flows[i].from;
    }
    return servers;
}

/* A scenario may close a link without making its server unreachable. */
static bool is_closed(const struct flow *flow)
{
    const struct verdict *verdict = traffic.w->lab->verdict;
    uint64_t cut_off = 0;

    for (uint32_t i = 0; i < verdict->state_count; i++) {
        const struct server_state *state = &verdict->states[i];
        if ((flow->to & state->closed) == flow->to) {
            cut_off |= UINT64_C(1) << state->index;
        }
    }
    return flow->from != 0 && (flow->from & cut_off) == flow->from;
}

static void put_flow(struct text *text, const struct flow *flow)
{
    uint64_t calls = flow->requests.count, replies = flow->replies.count;
    text_put(text, "%" PRIu64 " %s from %s to %s%s: %s", calls,
             calls == 1 ? "call" : "calls",
             flow->from ? place_of(traffic.w, flow->from).text : "clerks",
             place_of(traffic.w, flow->to).text,
             flow->is_cut ? ", out of reach" : "", flow->method);
    put_pile(text, &flow->requests);
    if (replies > 0) {
        text_put(text, "; %" PRIu64 " %s", replies,
                 replies == 1 ? "reply" : "replies");
        put_pile(text, &flow->replies);
    } else if (!flow->is_cut) {
        text_put(text, "; no reply%s",
                 is_closed(flow) ? "; the test has closed that link" : "");
    }
    text_put(text, "\n");
}

/* Every clerk and every group keeps asking the controller, stalled or not. */
static void drop_queries(void)
{
    for (size_t i = 0; i < traffic.count; i++) {
        struct flow *flow = &traffic.flows[i];
        const struct group *to = group_of(traffic.w, __builtin_ctzll(flow->to));
        if (!flow->is_raft && to->role == ROLE_CTRLER &&
            traffic.w->lab->test->service == ROLE_SHARDKV) {
            flow->requests.count = 0;
        }
    }
}

static void put_absent(struct text *text, const struct flow *first,
                       bool is_dated)
{
    const struct witness *w = traffic.w;
    uint64_t uncalled = uncalled_by(first);
    uint64_t silent = silent_in(group_of(w, __builtin_ctzll(first->to)));
    if (first->is_raft && first->is_cut && silent != 0) {
        text_put(text, "no call from %s\n", place_of(w, silent).text);
    } else if (uncalled != 0) {
        if (!is_dated) {
            text_put(text, "since %.3f s, ", seconds(traffic.since));
        }
        text_put(text, "no call from %s to %s\n",
                 first->from ? place_of(w, first->from).text : "clerks",
                 place_of(w, uncalled).text);
    }
}

static void put_no_calls(struct text *text)
{
    const struct witness *w = traffic.w;
    const char *callers = w->lab->test->service ? "server or clerk" : "server";

    if (w->count == 1 && !w->lab->test->service) {
        text_put(text, "the cluster has only one server, so no other can vote "
                       "for it or reply to it\n");
    } else if (w->last_call == 0) {
        text_put(text, "no %s has ever called a server\n", callers);
    } else {
        text_put(text, "since %.3f s, no %s has called a server\n",
                 seconds(traffic.since), callers);
    }
}

void put_traffic(struct text *text, bool with_raft, bool with_clients)
{
    move_window();
    drop_queries();
    struct flow first = take_heaviest();
    int lines = 0;
    if (traffic.overflowed || traffic.end <= traffic.since ||
        (first.is_raft && !with_raft)) {
        return;
    }
    if (traffic.count == 0) {
        put_no_calls(text);
    }
    /* Raft's own calls matter little to a service, and hopeless ones to all. */
    for (struct flow flow = first;
         lines < LINES && weight_of(&flow) > 0 &&
         flow.is_raft == first.is_raft &&
         (first.is_cut || !flow.is_cut || !flow.is_raft);
         flow = take_heaviest()) {
        if (flow.from == 0 && !with_clients) {
            continue;
        }
        if (lines++ == 0) {
            text_put(text, "since %.3f s, ", seconds(traffic.since));
        }

        /* `why` tells the exchange with a refusing server itself, and the
         * faults that have cut a link. */
        if (!is_of_named(&flow) || flow.is_cut || is_closed(&flow) ||
            involves(&flow, traffic.w->lab->verdict->diagnosed.refuser)) {
            parties_note_aside(text);
        }
        put_flow(text, &flow);
    }
    if (weight_of(&first) > 0) {
        put_absent(text, &first, lines > 0);
    }
}
