/* claims.c - statements about events, and the words that they share.
 * Layer: tester/debug/diagnose. See witness.h. */
#include "tester/debug/diagnose/witness.h"

#include <stdlib.h>
#include <string.h>

#include "sim/site.h"

struct text claim_begin(const struct witness *w, struct claim *claim,
                        int server, const struct passage *answered)
{
    const struct seen *seen = &w->servers[server];
    *claim = (struct claim){.at = w->now, .server = server};
    if (answered && seen->saves > answered->saves_before &&
        is_alone(w, answered)) {
        claim->site = seen->save_site;
    } else if (answered) {
        memcpy(claim->handler, answered->method, METHOD_BYTES);
    } else if (w->with_sites) {
        sim_site_here(&claim->site);
    }
    return (struct text){claim->text, claim->text + CLAIM_BYTES};
}

struct text lapse_begin(struct witness *w, int server,
                        const struct passage *answered)
{
    static char nowhere[1];
    return w->lapse.text[0] != '\0'
               ? (struct text){nowhere, nowhere + 1}
               : claim_begin(w, &w->lapse, server, answered);
}

struct text lapse_in(struct witness *w, int server, const char *function)
{
    bool is_first = w->lapse.text[0] == '\0';
    struct text text = lapse_begin(w, server, NULL);
    if (is_first) {
        w->lapse.site.frame_count = 0;
        snprintf(w->lapse.handler, METHOD_BYTES, "%s", function);
    }
    return text;
}

void put_input(const struct witness *w, struct text *text, int server)
{
    const struct seen *seen = &w->servers[server];
    const struct passage *input = &seen->input;
    if (seen->input_kind == A_FAILURE) {
        text_put(text, "a failed call to server %d with its %s", input->to,
                 input->method);
    } else if (seen->input_kind != A_CALL) {
        text_put(text, "server %d's %s its %s", input->to,
                 seen->input_kind == A_REPLY_YES ? "reply to" : "refusal of",
                 input->method);
    } else if (input->from == server) {
        text_put(text, "receiving its own %s", input->method);
    } else {
        text_put(text, "server %d's %s", input->from, input->method);
    }
    if (input->request.kind != ASKS_OTHER) {
        text_put(text, " of term %" PRIu64, input->request.term);
    }
    if (seen->input_kind == A_CALL && input->request.kind != ASKS_OTHER &&
        input->request.term < input->term_before) {
        text_put(text, ", which it got in term %" PRIu64, input->term_before);
    } else if (input->request.kind == ASKS_APPEND) {
        text_put(text, " (previous index %" PRIu64 ", %" PRIu64 " %s)",
                 input->request.index, input->request.count,
                 input->request.count == 1 ? "entry" : "entries");
    } else if (input->request.kind == ASKS_SNAPSHOT) {
        text_put(text, " (up to index %" PRIu64 ")", input->request.index);
    }
}

void put_occasion(const struct witness *w, struct text *text, int server)
{
    const struct seen *seen = &w->servers[server];
    if (seen->input.call != 0 &&
        (w->now <= seen->input_at + SIM_MS ||
         (seen->input_kind == A_CALL && seen->handlers > 0))) {
        text_put(text, ", right after ");
        put_input(w, text, server);
        if (seen->input_kind == A_CALL && seen->input.arrival == 0) {
            text_put(text, ", which arrived while another handler was running");
        }
    }
}

void put_waiting(const struct witness *w, struct text *text, int server)
{
    const struct seen *seen = &w->servers[server];
    if (seen->last_call.open &&
        seen->last_call.at + SILENCE_MOST / 2 < w->now) {
        text_put(text,
                 "; it has called nobody since its call to server %d, which "
                 "has not returned",
                 seen->last_call.to);
    }
}

void put_trimming(const struct witness *w, struct text *text, int server,
                  uint64_t index)
{
    const struct seen *seen = &w->servers[server];
    if (index > seen->disk.base && index <= seen->kept_until) {
        text_put(text,
                 "; the entry at index %" PRIu64 " was among those that it "
                 "kept when it trimmed its log up to index %" PRIu64
                 " at %.3f s",
                 index, seen->disk.base, seconds(seen->trimmed_at));
    }
}

void put_snapshot_end(struct text *text, uint64_t end)
{
    if (end > UINT32_MAX) {
        text_put(text, " whose bytes are not a snapshot of the service");
    } else {
        text_put(text, " whose bytes end at index %" PRIu64, end);
    }
}

void put_servers(struct text *text, uint64_t servers)
{
    int left = __builtin_popcountll(servers);
    text_put(text, left == 0   ? "no server"
                   : left == 1 ? "server "
                               : "servers ");
    for (int i = 0; left > 0; i++) {
        if (servers >> i & 1) {
            left--;
            text_put(text, "%d%s", i, left > 1 ? ", " : left ? " and " : "");
        }
    }
}

void quote_take(struct quote *quote, const struct labrpc_event *rpc)
{
    bool fits = rpc->content.size <= REPLY_BYTES;
    quote->type = fits ? rpc->type : NULL;
    quote->size = fits ? rpc->content.size : 0;
    if (quote->size > 0) {
        memcpy(quote->bytes, rpc->content.data, quote->size);
    }
}

/* As JSON, without the quotation marks. */
void put_quote(struct text *text, const struct quote *quote)
{
    char *json = quote->type
                     ? record_print_packed(quote->type,
                                           bytes_of(quote->bytes, quote->size))
                     : NULL;
    text_put(text, json ? " " : " that is too long to show");
    for (const char *at = json; at && *at != '\0'; at++) {
        if (*at != '"' || at[1] == '"' || at[-1] == '"') {
            text_put(text, *at == ':' || *at == ',' ? "%c " : "%c", *at);
        }
    }
    free(json);
}
