/* export_perfetto.c - a tape as Chrome's trace events.
 * Layer: tester/view. See export.h. Process 1 is the test, then come the
 * servers and the clerks. */
#include <inttypes.h>
#include <stdlib.h>

#include "tester/tape/json.h"
#include "tester/view/export.h"
#include "tester/view/facts.h"
#include "tester/view/map.h"
#include "tester/view/quote.h"

struct spot {
    int pid; /* 0: there is none */
    sim_ns at;
};

/* Where the parts of a call have begun. */
struct begun {
    struct spot request, handler, reply;
};

struct trace {
    FILE *to;
    struct map *calls, *ops;
    uint64_t ids;
};

/* An event without its closing brace. */
static void begin(FILE *to, char phase, const char *name, struct spot spot)
{
    fprintf(to,
            ",\n{\"ph\":\"%c\",\"cat\":\"raft\",\"pid\":%d,\"tid\":%d,"
            "\"ts\":%" PRIu64 ".%03u,\"name\":",
            phase, spot.pid, spot.pid, spot.at / 1000,
            (unsigned)(spot.at % 1000));
    quote_text(name, VIEW_WORDS_BYTES, to);
}

/* Both ends of an arrow ("sf") or of a span ("be"). They are written at the
 * second one, so that a lost message leaves no loose end. */
static void pair(struct trace *trace, const char *phases, const char *name,
                 struct spot from, struct spot to)
{
    trace->ids++;
    for (int i = 0; i < 2 && from.pid > 0; i++) {
        begin(trace->to, phases[i], name, i == 0 ? from : to);
        fprintf(trace->to, ",\"id\":\"%" PRIx64 "\"%s}", trace->ids,
                phases[i] == 'f' ? ",\"bp\":\"e\"" : "");
    }
}

static void write_rpc(struct trace *trace, const struct labrpc_event *rpc,
                      struct spot here)
{
    struct begun *call = map_at(&trace->calls, KEY(rpc->call), sizeof(*call));
    if (rpc->what == LABRPC_SENT) {
        call->request = here;
    } else if (rpc->what == LABRPC_DELIVERED) {
        call->handler = here;
        pair(trace, "sf", rpc->method, call->request, here);
    } else if (rpc->what == LABRPC_ANSWERED) {
        call->reply = rpc->awaited ? here : call->reply;
        pair(trace, "be", rpc->method, call->handler, here);
    } else if (rpc->what == LABRPC_RETURNED) {
        pair(trace, "sf", rpc->method, call->reply, here);
    }
}

static void write_event(struct trace *trace, const struct event *event,
                        const char *words, struct spot here)
{
    enum lin_function function;
    bool is_rpc = event->kind == EVENT_RPC; /* arrows end in slices only */
    char *json = event->kind == EVENT_SAVE ? NULL : json_event(event);
    begin(trace->to, is_rpc ? 'X' : 'i', words, here);
    fprintf(trace->to, ",%s,\"args\":%s}",
            is_rpc ? "\"dur\":0.001" : "\"s\":\"p\"", json ? json : "{}");
    free(json);
    if (is_rpc) {
        write_rpc(trace, event->rpc, here);
    } else if (event->kind == EVENT_STATE) {
        begin(trace->to, 'C', "state", here);
        fprintf(trace->to,
                ",\"args\":{\"term\":%" PRIu64 ",\"commit\":%" PRIu64 "}}",
                event->state->term, event->state->commit_index);
    } else if (event->kind == EVENT_APPLY) {
        begin(trace->to, 'C', "applied", here);
        fprintf(trace->to, ",\"args\":{\"index\":%" PRIu64 "}}",
                event->apply.msg->index);
    } else if (facts_clerk(event, &function)) {
        struct spot *call =
            map_at(&trace->ops, KEY(event->call.number), sizeof(*call));
        pair(trace, "be", event->call.function, *call, here);
        *call = here;
    }
}

void export_perfetto(struct tape *tape, FILE *to)
{
    struct trace trace = {.to = to};
    char words[VIEW_WORDS_BYTES];
    int servers = facts_servers(tape);
    fputs("{\"displayTimeUnit\":\"ms\",\"traceEvents\":[", to);
    for (int host = -1; host <= servers; host++) {
        snprintf(words, sizeof(words), "server %d", host);
        fprintf(to,
                "%s\n{\"ph\":\"M\",\"name\":\"process_name\",\"pid\":%d,"
                "\"args\":{\"name\":\"%s\"}}",
                host < 0 ? "" : ",", host + 2,
                host < 0         ? "test"
                : host < servers ? words
                                 : "clerks");
    }
    for (const struct event *event; (event = tape_next(tape));) {
        if (facts_words(event, words)) {
            write_event(
                &trace, event, words,
                (struct spot){facts_host(event, servers) + 2, event->at});
        }
    }
    fputs("\n]}\n", to);
    map_free(&trace.calls);
    map_free(&trace.ops);
}
