/* export_edn.c - a tape as a history of Jepsen.
 * Layer: tester/debug/view. See export.h. */
#include <inttypes.h>
#include <string.h>

#include "tester/cluster/harness/clients/versions.h"
#include "tester/debug/view/export.h"
#include "tester/debug/view/facts.h"
#include "tester/debug/view/map.h"
#include "tester/debug/view/quote.h"

static void write_fault(const struct event *event, FILE *to)
{
    char words[VIEW_WORDS_BYTES];
    facts_words(event, words);
    int length = (int)strspn(words, "abcdefghijklmnopqrstuvwxyz_");
    fprintf(to, ":type :info, :process :nemesis, :f :%.*s%s, :value {", length,
            words, length > 0 ? "" : "unknown");
    if (event->server >= 0) {
        fprintf(to, ":server %d, ", event->server);
    }
    fputs(":step ", to);
    quote_text(words, sizeof(words), to);
    putc('}', to);
}

/* The completion of a write repeats its value, which the event does not. */
static void write_op(const struct event *event, bool reads, struct map **writes,
                     FILE *to)
{
    static const char *const types[] = {
        [LIN_OK] = "ok", [LIN_MISMATCH] = "fail", [LIN_MAYBE] = "info"};
    const struct event_call *call = &event->call;
    fprintf(to, ":type :%s, :process %d, :f :%s, :key ",
            event->kind == EVENT_CALL
                ? "invoke"
                : types[reads ? LIN_OK : status_outcome(call->status)],
            call->client, strchr(call->function, '_') + 1);
    quote_bytes(call->key, to);
    if (facts_versioned(event)) {
        fprintf(to, ", :version %" PRIu64, call->index);
    }
    fputs(", :value ", to);
    if (reads && event->kind == EVENT_CALL) {
        fputs("nil", to);
    } else {
        quote_bytes(reads ? call->value
                          : map_keep(writes, KEY(call->number), call->value),
                    to);
    }
}

void export_edn(struct tape *tape, FILE *to)
{
    struct map *writes = NULL;
    uint64_t index = 0;
    for (const struct event *event; (event = tape_next(tape));) {
        enum lin_function function;
        bool is_op = facts_clerk(event, &function);
        if (!is_op && event->kind != EVENT_STEP) {
            continue;
        }
        fprintf(to, "{:index %" PRIu64 ", :time %" PRIu64 ", ", index++,
                event->at);
        if (is_op) {
            write_op(event, function == LIN_READ, &writes, to);
        } else {
            write_fault(event, to);
        }
        fputs("}\n", to);
    }
    map_free(&writes);
}
