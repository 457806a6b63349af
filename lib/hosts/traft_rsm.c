/* traft_rsm.c - traft as the replicated state machine below the key/value
 * service of kvraft/: it executes a command as soon as the rules allow.
 * Layer: hosts. docs/traft.md, "Out of order"; kvraft/rsm.h.
 *
 * The machines see commands in different orders, but those of one key, or of
 * one client, in the same. Nothing here has an index, so there is no apply
 * channel. A Get needs no record: the leader answers it by its lease. A Put of
 * the key "voters" also changes which servers vote: "0 2 3" are three of them.
 *
 * Machines are called with the lock held; those of kvraft/ take none. */
#include <stdlib.h>
#include <uthash.h>

#include "hosts/traft_host.h"
#include "kvraft/messages.h"
/* Only the service in this plug-in may use it: it knows no other commands. */
#pragma GCC visibility push(hidden)
#include "kvraft/rsm.h"
#pragma GCC visibility pop

/* By how much the clocks of two servers may differ in speed. Reads by lease are
 * right as long as that holds. */
const int kv_drift_permille = 100;

RPCS(&rpc_Step);

/* A request that waits for its answer. */
struct submission {
    uint64_t token; /* the slot of its record, or the number of a read */
    const struct bytes *query; /* of a read; it may pack to no bytes */
    bool over, done;
    struct bytes result;
    pthread_cond_t told;
    UT_hash_handle hh;
};

struct raft {
    struct traft_host host; /* first: deliver() gets this */
    struct rsm_machine machine;
    int64_t max_state;
    struct submission *submissions; /* a hash table */
    uint64_t reads;
};

struct rsm {
    struct raft *rf;
};

void on_Step(struct raft *rf, const struct step_args *args,
             struct step_reply *reply)
{
    traft_receive(&rf->host, args, reply);
}

/* ---- Submissions ---------------------------------------------------------*/

static struct submission *find(struct raft *rf, uint64_t token)
{
    struct submission *s;
    HASH_FIND(hh, rf->submissions, &token, sizeof token, s);
    return s;
}

static void finish(struct raft *rf, struct submission *s, bool done)
{
    HASH_DELETE(hh, rf->submissions, s);
    s->over = true;
    s->done = done;
    pthread_cond_signal(&s->told);
}

/* Whoever waits here asks another server, which finds out by the session
 * whether the command was executed. */
static void give_up_all(struct raft *rf)
{
    while (rf->submissions) {
        finish(rf, rf->submissions, false);
    }
}

/* Wait for an answer with the token of s. */
static bool await(struct raft *rf, struct submission *s)
{
    crew_cond_init(&s->told);
    HASH_ADD(hh, rf->submissions, token, sizeof s->token, s);
    traft_drive(&rf->host, -1, NULL);
    while (!s->over) {
        crew_wait(&rf->host.crew, &s->told, FOREVER_NS);
    }
    pthread_cond_destroy(&s->told);
    return s->done;
}

/* ---- Effects -------------------------------------------------------------*/

static void execute(struct raft *rf, const struct tr_record *r)
{
    if (r->command.kind != TR_TEXT) {
        return;
    }
    struct bytes result =
        rf->machine.execute(rf->machine.self, r->command.text);
    struct submission *s = find(rf, (uint64_t)r->slot);
    if (s) {
        s->result = result;
    } else {
        bytes_free(&result);
    }
}

static void answer(struct raft *rf, const struct tr_answer *answer)
{
    struct submission *s = find(rf, answer->token);
    if (!s) {
        return; /* it was given up */
    }
    bool done = answer->outcome == TR_DONE;
    if (done && s->query) {
        s->result = rf->machine.execute(rf->machine.self, *s->query);
    }
    finish(rf, s, done);
}

/* Make a snapshot if the saved state is too large, and at least half of the log
 * goes with it. */
static bool compact(struct raft *rf)
{
    struct tr_status is = tr_node_status(rf->host.node);
    int64_t goes = tb_first_hole(is.applied) - is.log_offset;
    if (rf->max_state < 0 || goes == 0 ||
        goes < (is.log_end - is.log_offset) / 2 ||
        (int64_t)persister_state_bytes(rf->host.persister) < rf->max_state) {
        return false;
    }
    tr_node_compact(rf->host.node, rf->machine.snapshot(rf->machine.self), 0);
    return true;
}

static bool deliver(struct traft_host *host, const struct tr_effects *effects)
{
    struct raft *rf = (struct raft *)host;
    if (effects->restore) {
        rf->machine.restore(rf->machine.self, effects->restore->state);
    }
    for (size_t i = 0; i < effects->apply.count; i++) {
        execute(rf, effects->apply.at[i]);
    }
    for (size_t i = 0; i < effects->answers.count; i++) {
        answer(rf, &effects->answers.at[i]);
    }
    if (tr_node_status(host->node).role != TR_LEADER) {
        give_up_all(rf);
    }
    traft_report(host, rf, 0, 0);
    return compact(rf);
}

/* ---- Who votes -----------------------------------------------------------*/

static enum tr_error reconfigure(struct raft *rf, const struct tr_cluster *next)
{
    char reason[TR_REASON_SIZE];
    struct tr_node *node = rf->host.node;
    struct submission s = {.token = (uint64_t)tr_node_status(node).log_end};
    enum tr_error error =
        tr_node_reconfigure(node, traft_now(), next, s.token, reason);
    if (error == TR_OK) {
        (void)await(rf, &s);
    }
    return error;
}

/* Make one step towards these voters: at once if that is legal, else by a joint
 * configuration. True if they vote. */
static bool step_to(struct raft *rf, uint64_t voters, enum tr_error *error)
{
    const struct tr_cluster *now = tr_node_status(rf->host.node).cluster;
    struct tr_cluster next = tr_cluster_copy(now);
    bool possible = tr_cluster_set_majorities(&next, voters);
    LAB_ASSERT(possible);
    bool there = tr_cluster_equal(&next, now);
    if (!there) {
        *error = reconfigure(rf, &next);
        if (*error == TR_BAD_CONFIG) {
            (void)tr_cluster_set_joint(&next, &next, now);
            *error = reconfigure(rf, &next);
        }
    }
    tr_cluster_release(&next);
    return there;
}

static bool change_voters(struct raft *rf, struct bytes list)
{
    uint64_t voters = 0;
    for (size_t i = 0; i < list.size; i++) {
        int server = list.data[i] - '0';
        voters |=
            server >= 0 && server < rf->host.count ? UINT64_C(1) << server : 0;
    }
    enum tr_error error = TR_OK;
    while (voters != 0 && !rf->host.crew.ended &&
           tr_node_status(rf->host.node).role == TR_LEADER) {
        if (step_to(rf, voters, &error)) {
            return true;
        }
        if (error != TR_OK) { /* none ends while this thread has the lock */
            traft_pause(&rf->host);
        }
    }
    return voters == 0;
}

/* ---- rsm.h ---------------------------------------------------------------*/

/* traft's keys are strings, so zero bytes are replaced. Two keys may then look
 * the same, which only orders commands that need no order. */
static char *text_of(struct bytes key)
{
    char *text = lab_xcalloc(key.size + 1, 1);
    for (size_t i = 0; i < key.size; i++) {
        text[i] = (char)(key.data[i] != 0 ? key.data[i] : '0');
    }
    return text;
}

static bool write_by(struct raft *rf, const struct command *command,
                     struct bytes packed, struct bytes *result)
{
    struct tr_node *node = rf->host.node;
    struct submission s = {.token = (uint64_t)tr_node_status(node).log_end};
    struct tr_request request = {
        .command = {.kind = TR_TEXT, .text = packed},
        .client = (int64_t)command->client,
        .client_seq = (int64_t)command->seq,
    };
    request.command.key = text_of(command->key);
    bool taken = tr_node_propose(node, traft_now(), &request, s.token) == TR_OK;
    free(request.command.key);
    bool done = taken && await(rf, &s);
    *result = s.result;
    return done;
}

static bool read_by(struct raft *rf, struct bytes packed, struct bytes *result)
{
    struct submission s = {
        .token = UINT64_C(1) << 63 | rf->reads++,
        .query = &packed,
    };
    bool done = tr_node_read(rf->host.node, traft_now(), TR_READ_LEASE,
                             s.token) == TR_OK &&
                await(rf, &s);
    *result = s.result;
    return done;
}

bool rsm_submit(struct rsm *rsm, struct bytes packed, struct bytes *result)
{
    struct raft *rf = rsm->rf;
    struct command command = {0};
    enum lab_err error = UNPACK(command, packed, &command);
    LAB_ASSERT(error == LAB_OK); /* only kvraft/ writes commands */
    crew_enter(&rf->host.crew);
    bool done = !rf->host.crew.ended;
    if (done && command.op == OP_GET) {
        done = read_by(rf, packed, result);
    } else if (done) {
        bool voters = command.op == OP_PUT &&
                      bytes_equal(command.key, bytes_of_text("voters"));
        done = (!voters || change_voters(rf, command.value)) &&
               write_by(rf, &command, packed, result);
    }
    crew_leave(&rf->host.crew);
    FREE(command, &command);
    return done;
}

/* What the raft_make() below needs beside its argument. */
static const struct rsm_config *making;

struct rsm *rsm_make(const struct rsm_config *config)
{
    struct rsm *rsm = lab_xcalloc(1, sizeof *rsm);
    making = config;
    rsm->rf = raft_make(&config->raft);
    making = NULL;
    return rsm;
}

void rsm_kill(struct rsm *rsm)
{
    raft_kill(rsm->rf);
    free(rsm);
}

/* ---- raftapi.h: the tester knows a server by its Raft --------------------*/

struct raft *raft_make(const struct raft_config *config)
{
    if (!making) {
        return NULL; /* it is none for other services */
    }
    struct raft *rf = lab_xcalloc(1, sizeof *rf);
    struct tr_config node = {
        .rules = &tr_map_rules,
        .pre_vote = true,
        .drift_permille = kv_drift_permille,
    };
    rf->machine = making->machine;
    rf->max_state = making->max_raft_state;
    rf->host.deliver = deliver;
    traft_start(&rf->host, config, node);
    pthread_mutex_unlock(&rf->host.crew.mu);
    return rf;
}

void raft_kill(struct raft *rf)
{
    pthread_mutex_lock(&rf->host.crew.mu);
    rf->host.crew.ended = true;
    give_up_all(rf);
    traft_stop(&rf->host);
    free(rf);
}

struct raft_state raft_get_state(struct raft *rf)
{
    return traft_state(&rf->host);
}

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    (void)command;
    return (struct raft_start){.term = traft_state(&rf->host).term};
}

void raft_snapshot(struct raft *rf, uint64_t index, struct bytes snapshot)
{
    (void)rf;
    (void)index;
    (void)snapshot;
}
