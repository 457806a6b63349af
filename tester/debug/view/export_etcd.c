/* export_etcd.c - a tape as the state trace of etcd's Raft.
 * Layer: tester/debug/view. See export.h. Nodes count from 1. Messages are
 * those that reading.h understands; a vote is the one that a server was seen to
 * give. */
#include <inttypes.h>

#include "tester/debug/view/export.h"
#include "tester/debug/view/facts.h"
#include "tester/debug/view/map.h"
#include "tester/debug/view/reading.h"

struct node {
    int id, servers;
    struct known_state state;
    int64_t vote;
    uint64_t vote_term;
};

static const char *const roles[] = {"Follower", "Candidate", "Leader"};

/* A line without its two closing braces. */
static void begin(const struct node *node, const char *name, FILE *to)
{
    const struct lab_state_report *now = &node->state.now;
    fprintf(to,
            "{\"tag\":\"trace\",\"event\":{\"name\":\"%s\",\"nid\":\"%d\","
            "\"state\":{\"term\":%" PRIu64 ",\"vote\":\"%" PRId64
            "\",\"commit\":%" PRIu64 "},\"role\":\"State%s\",\"log\":%" PRIu64
            ",\"conf\":[[",
            name, node->id, now->term,
            node->vote_term == now->term ? node->vote : 0, now->commit_index,
            roles[now->role], now->last_index);
    for (int id = 1; id <= node->servers; id++) {
        fprintf(to, "%s\"%d\"", id > 1 ? "," : "", id);
    }
    fputs("],[]]", to);
}

static void write_if(bool happened, const struct node *node, const char *name,
                     FILE *to)
{
    if (happened) {
        begin(node, name, to);
        fputs("}}\n", to);
    }
}

static void write_state(struct node *node, const struct known_state *old,
                        FILE *to)
{
    const struct lab_state_report *now = &node->state.now;
    char become[32];
    snprintf(become, sizeof(become), "Become%s", roles[now->role]);
    if (now->role != LAB_FOLLOWER) {
        node->vote = node->id;
        node->vote_term = now->term;
    }
    write_if(!old->any, node, "InitState", to);
    write_if(now->role != old->now.role || now->term != old->now.term, node,
             become, to);
    if (now->role == LAB_LEADER) {
        write_if(now->last_index > old->now.last_index, node, "Replicate", to);
        write_if(now->commit_index > old->now.commit_index, node, "Commit", to);
    }
}

/* kinds: of the requests, by the number of their call. */
static void write_rpc(struct node *node, const struct labrpc_event *rpc,
                      struct map **kinds, FILE *to)
{
    bool sends = rpc->what == LABRPC_SENT || rpc->what == LABRPC_ANSWERED;
    bool reply = rpc->is_reply;
    if (!rpc->type || rpc->what == LABRPC_LATE || rpc->what == LABRPC_FAILED ||
        (rpc->what == LABRPC_ANSWERED && !rpc->awaited)) {
        return;
    }
    enum request_kind *kind = map_at(kinds, KEY(rpc->call), sizeof(*kind));
    struct answer answer = read_answer(rpc);
    struct request request = {.kind = *kind, .term = answer.term};
    if (!reply) {
        request = read_request(rpc);
        *kind = request.kind;
    }
    bool votes = *kind == ASKS_VOTE;
    if (!votes && *kind != ASKS_APPEND) {
        return;
    }
    if (votes && sends && answer.yes) {
        node->vote = rpc->from + 1LL;
        node->vote_term = answer.term;
    }
    char name[48];
    snprintf(name, sizeof(name), "%s%s%s", sends ? "Send" : "Receive",
             votes ? "RequestVote" : "AppendEntries",
             reply ? "Response" : "Request");
    begin(node, name, to);
    fprintf(
        to,
        ",\"msg\":{\"type\":\"Msg%s%s\",\"term\":%" PRIu64 ",\"from\":\"%lld\","
        "\"to\":\"%lld\",\"entries\":%" PRIu64 ",\"logTerm\":%" PRIu64
        ",\"index\":%" PRIu64 ",\"commit\":%" PRIu64 ",\"reject\":%s}}}\n",
        votes ? "Vote" : "App", reply ? "Resp" : "", request.term,
        (reply ? rpc->to : rpc->from) + 1LL,
        (reply ? rpc->from : rpc->to) + 1LL, request.count, request.index_term,
        request.index, request.commit, reply && !answer.yes ? "true" : "false");
}

void export_etcd(struct tape *tape, FILE *to)
{
    struct node nodes[VIEW_SERVERS_MAX];
    struct map *kinds = NULL;
    int servers = facts_servers(tape);
    for (int i = 0; i < servers; i++) {
        nodes[i] = (struct node){.id = i + 1, .servers = servers};
    }
    for (const struct event *event; (event = tape_next(tape));) {
        int host = facts_host(event, servers);
        if (host < 0 || host == servers) {
            continue;
        }
        struct known_state old = nodes[host].state;
        if (facts_state(&nodes[host].state, event)) {
            write_state(&nodes[host], &old, to);
        } else if (event->kind == EVENT_RPC) {
            write_rpc(&nodes[host], event->rpc, &kinds, to);
        }
    }
    map_free(&kinds);
}
