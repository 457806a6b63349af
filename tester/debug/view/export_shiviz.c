/* export_shiviz.c - a tape as a log with vector clocks.
 * Layer: tester/debug/view. See export.h. Host 0 is the test, then come the
 * servers and the clerks. */
#include <inttypes.h>

#include "tester/debug/view/export.h"
#include "tester/debug/view/facts.h"
#include "tester/debug/view/map.h"

enum { HOSTS = VIEW_SERVERS_MAX + 2 };

struct vector_clock {
    uint32_t of[HOSTS];
};

/* A message takes the clock of its sender to its receiver. */
static void carry(struct map **messages, const struct labrpc_event *rpc,
                  struct vector_clock *clock)
{
    uint64_t name[] = {rpc->call, rpc->what == LABRPC_ANSWERED ||
                                      rpc->what == LABRPC_RETURNED};
    struct vector_clock *sent = map_at(messages, KEY(name), sizeof(*sent));
    if (rpc->what == LABRPC_SENT ||
        (rpc->what == LABRPC_ANSWERED && rpc->awaited)) {
        *sent = *clock;
    } else if (rpc->what == LABRPC_DELIVERED || rpc->what == LABRPC_RETURNED) {
        for (int i = 0; i < HOSTS; i++) {
            clock->of[i] =
                sent->of[i] > clock->of[i] ? sent->of[i] : clock->of[i];
        }
    }
}

void export_shiviz(struct tape *tape, FILE *to)
{
    struct vector_clock clocks[HOSTS] = {{{0}}};
    struct map *messages = NULL;
    char words[VIEW_WORDS_BYTES], names[HOSTS][24] = {"test"};
    int servers = facts_servers(tape);
    for (int i = 0; i < servers; i++) {
        snprintf(names[i + 1], sizeof(names[0]), "server%d", i);
    }
    snprintf(names[servers + 1], sizeof(names[0]), "clerks");
    fputs("(?<time>\\d+)us (?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n",
          to);
    for (const struct event *event; (event = tape_next(tape));) {
        if (!facts_words(event, words)) {
            continue;
        }
        int host = facts_host(event, servers) + 1;
        struct vector_clock *clock = &clocks[host];
        clock->of[host]++;
        fprintf(to, "%" PRIu64 "us %s", event->at / SIM_US, words);
        if (event->kind == EVENT_RPC) {
            fprintf(to, " #%" PRIu64, event->rpc->call);
            carry(&messages, event->rpc, clock);
        }
        fprintf(to, "\n%s ", names[host]);
        for (int i = 0, before = '{'; i < HOSTS; i++) {
            if (clock->of[i] > 0) {
                fprintf(to, "%c\"%s\":%" PRIu32, before, names[i],
                        clock->of[i]);
                before = ',';
            }
        }
        fputs("}\n", to);
    }
    map_free(&messages);
}
