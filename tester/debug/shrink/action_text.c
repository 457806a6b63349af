/* action_text.c - which calls of a script are actions, and their sentences.
 * Layer: tester/debug/shrink. See action_text.h. */
#include "tester/debug/shrink/action_text.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

/* $s is the server, $c the caller of losses.h, $k and $v are key and value, $0
 * to $2 the arguments; #0 is an argument as a set of servers, ~0 as a time. */
static const struct row {
    const char *name, *sentence;
    int argument;          /* if this one is 0, */
    const char *otherwise; /* and there is this sentence, it holds */
} rows[] = {
    {"crash", "server $s crashes", 0, NULL},
    {"shut_down", "server $s is shut down", 0, NULL},
    {"start", "server $s restarts, cut off from the others", 0, NULL},
    {"connect", "server $s is connected", 0, NULL},
    {"disconnect", "server $s is cut off", 0, NULL},
    {"connect_all", "all servers are connected", 0, NULL},
    {"partition", "servers #0 are cut off from the others", 0, NULL},
    {"set_reliable", "the network becomes reliable", 0,
     "the network becomes unreliable"},
    {"set_long_reordering", "replies begin to come late", 0,
     "replies come in time again"},
    {"set_long_stalls", "long stalls begin", 0, "long stalls end"},
    {"set_latency", "messages take ~0, and up to ~1 more", 0, NULL},
    {"set_clock", "the clock of server $s runs at $0/$1", 0,
     "the clock of server $s stops"},
    {"step_clock", "the time of day of server $s jumps by $0 ms", 0, NULL},
    {"pause", "server $s is paused", 0, NULL},
    {"resume", "server $s runs again", 0, NULL},
    {"crash_at", "server $s will crash at a save, a call or a reply", 1,
     "server $s is no longer to crash"},
    {"hold_at", "a thread of server $s will be delayed after an unlock", 0,
     "no thread of server $s is to be delayed"},
    {"release_held", "the delayed thread of server $s continues", 0, NULL},
    {"set_service", "the service of server $s takes $0 ms per entry", 0, NULL},
    {"set_disk", "a save of server $s takes $0 ms", 0, NULL},
    {"set_snapshots", "server $s makes a snapshot every $0 entries", 0, NULL},
    {"set_delay", "messages from server $s to $0 take ~2 to ~3", 1,
     "messages from server $s to $0 are no longer slow"},
    {"set_slow", "messages of server $s take ~1 to ~2", 0,
     "messages of server $s are no longer slow"},
    {"set_capacity", "the link from server $s to $0 carries $1 bytes/s", 1,
     "the link from server $s to $0 has no limit"},
    {"set_late",
     "of 1000 calls, $0 requests, $1 replies and $2 copies are late", 0, NULL},
    {"set_flow", "messages from server $s to $0 are lost, held or doubled", 2,
     "messages from server $s to $0 pass"},
    {"allow_loss", "a reply of server $1 to $c is lost", 3,
     "a request of $c to server $1 is lost"},
    {"link", "the link from server $s to $0 is cut or held", 2,
     "the link from server $s to $0 is open"},
    {"raft_transfer", "server $s is told to hand over to server $1", 0, NULL},
    {"raft_read", "server $s is asked for a read index", 0, NULL},
    {"lose_message", "a message from server $s to $0 will be lost", 0, NULL},
    {"release", "held message $0 is released", 0, NULL},
    {"deliver", "held message $0 is delivered", 0, NULL},
    {"discard", "held message $0 is lost", 0, NULL},
    {"client_connect", "clerk $0 reaches servers #1", 0, NULL},
    {"raft_start", "server $s is offered a command", 0, NULL},
    {"raft_get_state", "server $s is asked for its state", 0, NULL},
    {"raft_snapshot", "server $s makes a snapshot up to index $1", 0, NULL},
    {"rsm_submit", "the state machine of server $s gets a command", 0, NULL},
    {"versioned_get", "clerk $0 gets key $k", 0, NULL},
    {"versioned_put", "clerk $0 puts $v into key $k at version $1", 0, NULL},
    {"kvlock_acquire", "client $0 acquires lock $k", 0, NULL},
    {"kvlock_release", "client $0 releases lock $k", 0, NULL},
    {"shardkv1_change", "controller $0 changes to configuration $1", 0, NULL},
    {"shardkv1_recover", "controller $0 recovers", 0, NULL},
    {"shardkv1_query", "controller $0 asks for the configuration", 0, NULL},
    {"clerk_get", "clerk $0 gets key $k", 0, NULL},
    {"clerk_put", "clerk $0 puts $v into key $k", 0, NULL},
    {"clerk_append", "clerk $0 appends $v to key $k", 0, NULL},
};

static const char *sentence_of(const struct call *call)
{
    if (!call->kind) {
        return "the network becomes unreliable";
    }
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct row *row = &rows[i];
        if (strcmp(row->name, call_name(call)) == 0) {
            return row->otherwise && call->args[row->argument] == 0
                       ? row->otherwise
                       : row->sentence;
        }
    }
    return NULL;
}

bool is_action(const struct call *call)
{
    return sentence_of(call) != NULL;
}

bool is_workload(const struct call *call)
{
    const char *sentence = sentence_of(call);
    return strstr(sentence, " a command") || strstr(sentence, "its state") ||
           strstr(sentence, "key $k");
}

/* The code under test can write to its tape. */
static void print_text(struct bytes text, FILE *to)
{
    enum { SHOWN = 24 };
    fputc('"', to);
    for (size_t i = 0; i < text.size && i < SHOWN; i++) {
        fputc(isprint(text.data[i]) ? text.data[i] : '?', to);
    }
    fputs(text.size > SHOWN ? "...\"" : "\"", to);
}

static void print_set(int64_t set, FILE *to)
{
    const char *before = "";
    fputc('{', to);
    for (int i = 0; i < CALL_SERVERS; i++) {
        if (set >> i & 1) {
            fprintf(to, "%s%d", before, i);
            before = ", ";
        }
    }
    fputc('}', to);
}

void action_print(const struct call *call, FILE *to)
{
    fprintf(to, "at %.3f s: ", (double)call->at / 1e9);
    for (const char *at = sentence_of(call); at && *at != '\0'; at++) {
        if (*at == '#') {
            print_set(call->args[*++at - '0'], to);
        } else if (*at == '~') {
            fprintf(to, "%.1f ms", (double)call->args[*++at - '0'] / 1e6);
        } else if (*at != '$') {
            fputc(*at, to);
        } else if (*++at == 's') {
            fprintf(to, "%d", call->server);
        } else if (*at == 'c') {
            fprintf(to, call->server < 0 ? "a clerk" : "server %d",
                    call->server);
        } else if (*at == 'k' || *at == 'v') {
            print_text(*at == 'k' ? call->key : call->value, to);
        } else {
            fprintf(to, "%" PRId64, call->args[*at - '0']);
        }
    }
}
