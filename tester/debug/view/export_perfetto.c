/* export_perfetto.c - a tape as Chrome's trace events.
 * Layer: tester/debug/view. See export.h. Process 1 is the test, then come the
 * servers and the clerks. */
#include <inttypes.h>
#include <stdlib.h>

#include "tester/cluster/tape/json.h"
#include "tester/debug/view/export.h"
#include "tester/debug/view/facts.h"
#include "tester/debug/view/map.h"
#include "tester/debug/view/quote.h"

struct spot {
    int pid; /* 0: there is none */
    sim_ns at;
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

/* Both ends of a span. They are written at the second one, so that a crash
 * leaves no span open. */
static void span(struct trace *trace, const char *name, struct spot from,
                 struct spot to)
{
    trace->ids++;
    for (int i = 0; i < 2 && from.pid > 0; i++) {
        begin(trace->to, i == 0 ? 'b' : 'e', name, i == 0 ? from : to);
        fprintf(trace->to, ",\"id\":\"%" PRIx64 "\"}", trace->ids);
    }
}

/* Make the slice one end of an arrow. A separate flow event would attach to the
 * topmost slice of that instant, which may belong to another call. */
static void write_flow(FILE *to, const struct labrpc_event *rpc)
{
    bool answered = rpc->what == LABRPC_ANSWERED && rpc->awaited;
    bool leaves = rpc->what == LABRPC_SENT || answered;
    bool is_reply = rpc->what == LABRPC_RETURNED || answered;
    if (leaves || is_reply || rpc->what == LABRPC_DELIVERED) {
        fprintf(to, ",\"bind_id\":\"%" PRIx64 "\",\"flow_%s\":true",
                2 * rpc->call + is_reply, leaves ? "out" : "in");
    }
}

static void write_rpc(struct trace *trace, const struct labrpc_event *rpc,
                      struct spot here)
{
    struct spot *handler =
        map_at(&trace->calls, KEY(rpc->call), sizeof(*handler));
    if (rpc->what == LABRPC_DELIVERED) {
        *handler = here;
    } else if (rpc->what == LABRPC_ANSWERED) {
        span(trace, rpc->method, *handler, here);
    }
}

static void write_event(struct trace *trace, const struct event *event,
                        const char *words, struct spot here)
{
    enum lin_function function;
    bool is_rpc = event->kind == EVENT_RPC; /* arrows end in slices only */
    char *json = event->kind == EVENT_SAVE ? NULL : json_event(event);
    begin(trace->to, is_rpc ? 'X' : 'i', words, here);
    if (is_rpc) {
        write_flow(trace->to, event->rpc);
    }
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
        span(trace, event->call.function, *call, here);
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
