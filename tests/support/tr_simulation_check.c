/* tr_simulation_check.c - random clusters of traft: what must be true.
 * Layer: tests. */
#include <stdlib.h>
#include <string.h>

#include "base/random.h"
#include "tests/support/tr_simulation_state.h"

void simulation_broken(struct simulation *sim, const char *what)
{
    if (!sim->result.broken) {
        sim->result.broken = what;
    }
}

static void require(struct simulation *sim, bool fact, const char *what)
{
    if (!fact) {
        simulation_broken(sim, what);
    }
}

/* ---- Slots ---------------------------------------------------------------*/

static struct fact *fact_of(struct simulation *sim, int64_t slot)
{
    if (slot >= sim->fact_count) {
        int64_t count = 2 * slot + 64;
        sim->facts =
            lab_xrealloc(sim->facts, (size_t)count * sizeof *sim->facts);
        memset(sim->facts + sim->fact_count, 0,
               (size_t)(count - sim->fact_count) * sizeof *sim->facts);
        sim->fact_count = count;
    }
    return &sim->facts[slot];
}

/* Is the slot in the node's snapshot, or covered by a final record there? */
static bool is_backed(const struct host *host, int64_t slot)
{
    struct tr_status status = tr_node_status(host->node);
    for (int64_t k = slot; k < status.log_end; k++) {
        const struct tr_record *r = tr_node_record(host->node, k);
        if (r && r->base <= slot && tb_has(&r->overrides, slot) &&
            tb_has(status.committed, k)) {
            return true;
        }
    }
    return host->saved.snapshot && tb_has(&host->saved.snapshot->applied, slot);
}

/* Of a node that is the first to commit some slots, once all are noted: between
 * two writes it may have committed one configuration and proposed the next. */
static void check_quorums(struct simulation *sim, const struct host *host)
{
    const struct tr_cluster *own = tr_node_status(host->node).cluster;
    const struct tr_cluster *last =
        sim->config ? &sim->config->command.cluster : &sim->first;
    for (size_t i = 0; i < own->quorum_count; i++) {
        require(sim, !tr_cluster_is_quorum(last, ~own->quorums[i]),
                "quorums: one that commits misses one of the last committed "
                "configuration");
    }
}

static void note_final(struct simulation *sim, struct host *host, int64_t slot)
{
    struct fact *fact = fact_of(sim, slot);
    /* Only to share it. */
    struct tr_record *r =
        (struct tr_record *)(uintptr_t)tr_node_record(host->node, slot);
    if (!fact->is_committed) {
        fact->is_committed = true;
        fact->ballot = host->committer;
        sim->result.committed++;
    }
    if (r && !fact->final) {
        fact->final = tr_record_share(r);
        if (r->command.kind == TR_CONFIG &&
            (!sim->config || sim->config->slot < slot)) {
            sim->config = r;
        }
    }
    require(sim, is_backed(host, slot),
            "final: no final record covers a committed slot");
    require(sim, !r || tr_record_equal(r, fact->final),
            "agreement: two final records of a slot differ");
}

/* ---- Leaderships ---------------------------------------------------------*/

static struct epoch *find_epoch(struct simulation *sim, struct tr_ballot ballot)
{
    for (size_t i = sim->epoch_count; i > 0; i--) {
        if (tr_ballot_equal(sim->epochs[i - 1].ballot, ballot)) {
            return &sim->epochs[i - 1];
        }
    }
    return NULL;
}

static struct tr_record *epoch_record(const struct epoch *epoch, int64_t slot)
{
    return slot < (int64_t)epoch->count ? epoch->log[slot] : NULL;
}

static void epoch_add(struct epoch *epoch, const struct tr_record *record)
{
    size_t slot = (size_t)record->slot;
    if (slot >= epoch->count) {
        size_t count = 2 * slot + 16;
        epoch->log = lab_xrealloc(epoch->log, count * sizeof *epoch->log);
        memset(epoch->log + epoch->count, 0,
               (count - epoch->count) * sizeof *epoch->log);
        epoch->count = count;
    }
    if (!epoch->log[slot]) {
        epoch->log[slot] =
            tr_record_share((struct tr_record *)(uintptr_t)record);
    }
}

static void check_completeness(struct simulation *sim, const struct host *host,
                               const struct tr_status *status)
{
    for (int64_t k = status->log_offset; k < sim->fact_count; k++) {
        const struct fact *fact = &sim->facts[k];
        if (!fact->is_committed ||
            tr_ballot_compare(fact->ballot, status->committer) >= 0) {
            continue;
        }
        const struct tr_record *r = tr_node_record(host->node, k);
        require(sim,
                tb_has(status->accepted, k) &&
                    (!r || !fact->final || tr_record_equal(r, fact->final)),
                "completeness: a leader lacks what was committed");
    }
}

static struct epoch *new_epoch(struct simulation *sim, const struct host *host,
                               const struct tr_status *status)
{
    sim->epochs =
        lab_xrealloc(sim->epochs, (sim->epoch_count + 1) * sizeof *sim->epochs);
    struct epoch *epoch = &sim->epochs[sim->epoch_count++];
    *epoch = (struct epoch){
        .ballot = status->committer,
        .sync_end = status->log_end,
    };
    for (int64_t k = status->log_offset; k < status->log_end; k++) {
        const struct tr_record *r = tr_node_record(host->node, k);
        if (r) {
            epoch_add(epoch, r);
        }
    }
    sim->result.leaders++;
    return epoch;
}

/* Of a node that holds its log under a new ballot. */
static void check_taken_over(struct simulation *sim, const struct host *host,
                             const struct tr_status *status)
{
    struct epoch *epoch = find_epoch(sim, status->committer);
    if (status->role == TR_LEADER) {
        require(sim, !epoch, "one leader: a ballot is led twice");
        require(sim, status->committer.id == host->config.id,
                "one leader: a node leads under the ballot of another");
        check_completeness(sim, host, status);
        new_epoch(sim, host, status);
        return;
    }
    require(sim, epoch, "taking over: of a ballot that nobody led");
    if (!epoch) {
        return;
    }
    require(sim,
            tb_has_range(status->accepted, status->log_offset, epoch->sync_end),
            "taking over: a follower lacks what its leader found");
    for (int64_t k = status->log_offset; k < status->log_end; k++) {
        const struct tr_record *r = tr_node_record(host->node, k);
        const struct tr_record *own = epoch_record(epoch, k);
        require(sim,
                !r || tb_has(status->committed, k) ||
                    (own && tr_record_equal(r, own)),
                "one log: a follower keeps what its leader has not");
    }
}

/* ---- After each event ----------------------------------------------------*/

static void check_ballots(struct simulation *sim, struct host *host,
                          const struct tr_status *status)
{
    require(sim,
            tr_ballot_compare(status->voted_for, host->voted_for) >= 0 &&
                tr_ballot_compare(status->committer, host->committer) >= 0,
            "promises: a ballot falls");
    require(sim,
            status->committer.term == 0 ||
                tr_ballot_compare(status->committer, status->voted_for) <= 0,
            "promises: a log is held under a ballot that was not promised");
    require(sim,
            status->role != TR_LEADER ||
                tr_ballot_equal(status->committer, status->voted_for),
            "promises: a leader has promised another ballot");
    bool taken = !tr_ballot_equal(status->committer, host->committer);
    host->voted_for = status->voted_for;
    host->committer = status->committer;
    if (taken) {
        check_taken_over(sim, host, status);
    }
}

static void check_sets(struct simulation *sim, struct host *host,
                       const struct tr_status *status)
{
    require(sim,
            tb_is_subset(status->applied, status->committed) &&
                tb_is_subset(status->committed, status->accepted),
            "sets: not applied within committed within accepted");
    require(sim,
            tb_is_subset(&host->committed, status->committed) &&
                tb_is_subset(&host->applied, status->applied),
            "sets: a slot is no longer committed, or applied");
    int64_t k = tb_next_hole(&host->committed, status->log_offset);
    for (;
         (k = tb_next_member(status->committed, k)) >= 0 && k < status->log_end;
         k = tb_next_hole(&host->committed, k + 1)) {
        if (!tb_has(&host->committed, k)) {
            note_final(sim, host, k);
        }
    }
    simulation_forget(host);
    host->committed = tb_copy(status->committed);
    host->applied = tb_copy(status->applied);
}

static void check_written(struct simulation *sim, struct host *host,
                          const struct tr_status *status,
                          const struct tr_change *change)
{
    struct epoch *epoch = find_epoch(sim, status->committer);
    for (size_t i = 0; i < change->records.count; i++) {
        const struct tr_record *r = change->records.at[i];
        if (r->command.kind == TR_PLACEHOLDER ||
            tr_node_record(host->node, r->slot) != r) {
            continue; /* removed, or purged, by the same event */
        }
        if (tb_has(status->committed, r->slot)) {
            note_final(sim, host, r->slot);
        }
        /* It may have lost its leadership since. */
        if (epoch && r->author.id == host->config.id &&
            tr_ballot_equal(r->author, epoch->ballot)) {
            epoch_add(epoch, r);
        }
        const struct tr_record *own =
            epoch ? epoch_record(epoch, r->slot) : NULL;
        require(sim,
                tb_has(status->committed, r->slot) || !epoch ||
                    (own && tr_record_equal(r, own)),
                "one log: a slot has two records under one ballot");
    }
}

void simulation_check(struct simulation *sim, struct host *host,
                      const struct tr_change *change)
{
    struct tr_status status = tr_node_status(host->node);
    check_ballots(sim, host, &status);
    uint64_t committed = sim->result.committed;
    check_sets(sim, host, &status);
    if (sim->result.committed > committed) {
        check_quorums(sim, host);
    }
    if (change) {
        check_written(sim, host, &status, change);
    }
    sim->result.hash = random_mix(sim->result.hash ^ (uint64_t)status.log_end ^
                                  (uint64_t)status.voted_for.term << 32 ^
                                  (uint64_t)tb_end(status.applied) << 16);
}

void simulation_forget(struct host *host)
{
    tb_release(&host->committed);
    tb_release(&host->applied);
}

/* ---- The application -----------------------------------------------------*/

static uint64_t execute(struct machine *machine, const struct tr_record *r)
{
    const struct tr_command *command = &r->command;
    uint64_t *value = &machine->value[command->key[0] - 'a'];
    int64_t *session = &machine->session[r->client];
    if (r->client == 0 || r->client_seq > *session) {
        *session = r->client == 0 ? 0 : r->client_seq;
        if (command->op[0] == 's') {
            *value = random_mix((uint64_t)command->number);
        } else if (command->op[0] == 'a') {
            *value = random_mix(*value + (uint64_t)command->number);
        }
    }
    return random_mix(*value ^ (uint64_t)*session);
}

void simulation_execute(struct simulation *sim, struct host *host,
                        const struct tr_record *record)
{
    if (record->command.kind == TR_CONFIG) {
        sim->result.changes++;
    }
    if (record->command.kind != TR_NUMBER) {
        return;
    }
    uint64_t witness = execute(&host->machine, record);
    struct fact *fact = fact_of(sim, record->slot);
    require(sim, !fact->is_executed || fact->witness == witness,
            "order: two nodes see different states after a record");
    fact->is_executed = true;
    fact->witness = witness;
}

/* ---- Answers -------------------------------------------------------------*/

uint64_t simulation_token(struct simulation *sim, int64_t number)
{
    return ++sim->tokens << 32 | (uint64_t)number;
}

void simulation_note_read(struct simulation *sim, uint64_t token)
{
    struct read_asked *read = &sim->reads[(token >> 32) % SIM_READS];
    tb_release(&read->answered);
    *read = (struct read_asked){token, tb_copy(&sim->answered)};
}

void simulation_check_answer(struct simulation *sim, struct host *host,
                             const struct tr_answer *answer)
{
    struct tr_status status = tr_node_status(host->node);
    if (answer->outcome != TR_DONE) {
        return;
    }
    if (answer->slot < 0) {
        const struct read_asked *read =
            &sim->reads[(answer->token >> 32) % SIM_READS];
        require(sim,
                read->token != answer->token ||
                    tb_is_subset(&read->answered, status.applied),
                "answers: a read misses a command that was answered before");
        sim->result.reads++;
        return;
    }
    const struct tr_record *r = tr_node_record(host->node, answer->slot);
    require(sim, tb_has(status.applied, answer->slot),
            "answers: a command is answered and not applied");
    require(sim,
            !r || r->command.kind == TR_CONFIG ||
                r->command.number == (int64_t)(answer->token & UINT32_MAX),
            "answers: another command was applied");
    (void)tb_set(&sim->answered, answer->slot);
    sim->result.answers++;
}

void simulation_free_checks(struct simulation *sim)
{
    for (int64_t k = 0; k < sim->fact_count; k++) {
        tr_record_drop(sim->facts[k].final);
    }
    for (size_t i = 0; i < sim->epoch_count; i++) {
        for (size_t k = 0; k < sim->epochs[i].count; k++) {
            tr_record_drop(sim->epochs[i].log[k]);
        }
        free(sim->epochs[i].log);
    }
    for (size_t i = 0; i < SIM_READS; i++) {
        tb_release(&sim->reads[i].answered);
    }
    tb_release(&sim->answered);
    free(sim->facts);
    free(sim->epochs);
}
