/* export_etcd.c - a tape as the state trace of etcd's Raft.
 * Layer: tester/debug/view. See export.h. Nodes count from 1. Messages are
 * those with the names of Figure 2; a vote is the one that a server was seen to
 * give. */
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "tester/debug/view/export.h"
#include "tester/debug/view/facts.h"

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

static long long number(const json_t *fields, const char *name)
{
    return json_integer_value(json_object_get(fields, name));
}

static void write_message(struct node *node, const struct labrpc_event *rpc,
                          const json_t *fields, FILE *to)
{
    bool votes = strcmp(rpc->method, "Raft.RequestVote") == 0;
    bool sends = rpc->what == LABRPC_SENT || rpc->what == LABRPC_ANSWERED;
    bool reply = rpc->is_reply;
    const json_t *yes =
        json_object_get(fields, votes ? "vote_granted" : "success");
    char name[48];
    if (votes && sends && json_is_true(yes)) {
        node->vote = rpc->from + 1LL;
        node->vote_term = (uint64_t)number(fields, "term");
    }
    snprintf(name, sizeof(name), "%s%s%s", sends ? "Send" : "Receive",
             votes ? "RequestVote" : "AppendEntries",
             reply ? "Response" : "Request");
    begin(node, name, to);
    fprintf(to,
            ",\"msg\":{\"type\":\"Msg%s%s\",\"term\":%lld,\"from\":\"%lld\","
            "\"to\":\"%lld\",\"entries\":%zu,\"logTerm\":%lld,\"index\":%lld,"
            "\"commit\":%lld,\"reject\":%s}}}\n",
            votes ? "Vote" : "App", reply ? "Resp" : "", number(fields, "term"),
            (reply ? rpc->to : rpc->from) + 1LL,
            (reply ? rpc->from : rpc->to) + 1LL,
            json_array_size(json_object_get(fields, "entries")),
            number(fields, votes ? "last_log_term" : "prev_log_term"),
            number(fields, votes ? "last_log_index" : "prev_log_index"),
            number(fields, "leader_commit"),
            json_is_false(yes) ? "true" : "false");
}

static void write_rpc(struct node *node, const struct labrpc_event *rpc,
                      FILE *to)
{
    if (!rpc->type || rpc->what == LABRPC_LATE || rpc->what == LABRPC_FAILED ||
        (rpc->what == LABRPC_ANSWERED && !rpc->awaited) ||
        (strcmp(rpc->method, "Raft.RequestVote") != 0 &&
         strcmp(rpc->method, "Raft.AppendEntries") != 0)) {
        return;
    }
    char *text = record_print_packed(rpc->type, rpc->content);
    json_t *fields = text ? json_loads(text, 0, NULL) : NULL;
    if (fields) {
        write_message(node, rpc, fields, to);
    }
    json_decref(fields);
    free(text);
}

void export_etcd(struct tape *tape, FILE *to)
{
    struct node nodes[VIEW_SERVERS_MAX];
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
            write_rpc(&nodes[host], event->rpc, to);
        }
    }
}
