/* follower.c - taking entries and snapshots (paper, Figures 2 and 13). */
#include "tests/zoo/actor/actor.h"

static struct message matches(uint64_t position)
{
    return (struct message){
        .kind = APPEND_ANSWER, .ok = true, .position = position};
}

/* It names no place to try next, so it only teaches the sender our term. */
static struct message outdated(void)
{
    return (struct message){.kind = APPEND_ANSWER};
}

/* Tell the leader where our log ends, or where the conflicting term begins. */
static struct message mismatch(const struct log *log, uint64_t position)
{
    struct message answer = {
        .kind = APPEND_ANSWER, .position = position, .number = log->last + 1};
    if (position <= log->last) {
        answer.position_term = log_term(log, position);
        answer.number = position;
        while (answer.number > log->base + 1 &&
               log_term(log, answer.number - 1) == answer.position_term) {
            answer.number--;
        }
    }
    return answer;
}

/* What the snapshot covers is committed, and so agrees with every leader. */
static bool holds(const struct log *log, uint64_t position, uint64_t term)
{
    return position <= log->base ||
           (position <= log->last && log_term(log, position) == term);
}

static void merge(struct node *node, const struct message *request)
{
    struct log *log = &node->log;
    for (size_t i = 0; i < request->entries_count; i++) {
        uint64_t position = request->position + 1 + i;
        if (holds(log, position, request->entries[i].TERM)) {
            continue;
        }
        if (position <= log->last) {
            log_keep_until(log, position - 1);
            node->rewrite = true;
        }
        log_append(log, &request->entries[i]);
    }
}

struct message on_append(struct node *node, const struct message *request)
{
    if (request->term < node->term) {
        return outdated();
    }
    follow_leader(node);
    if (!holds(&node->log, request->position, request->position_term)) {
        return mismatch(&node->log, request->position);
    }
    merge(node, request);
    uint64_t agreed = request->position + request->entries_count;
    uint64_t commit = request->number < agreed ? request->number : agreed;
    if (commit > node->commit) {
        node->commit = commit;
    }
    return matches(agreed > node->log.base ? agreed : node->log.base);
}

struct message on_snapshot(struct node *node, const struct message *request)
{
    struct log *log = &node->log;
    if (request->term < node->term) {
        return outdated();
    }
    follow_leader(node);
    if (request->position <= node->commit) {
        return matches(request->position);
    }
    if (holds(log, request->position, request->position_term)) {
        log_rebase(log, request->position);
    } else {
        log_free(log);
        log_init(log, request->position, request->position_term,
                 request->number);
    }
    disk_stage_snapshot(node, request->snapshot);
    node->commit = request->position;
    return matches(request->position);
}

void compact(struct node *node, uint64_t index, struct bytes snapshot)
{
    struct log *log = &node->log;
    uint64_t position = log->base;
    while (position < log->last && log_at(log, position)->index < index) {
        position++;
    }
    if (position > log->base) {
        log_rebase(log, position);
        disk_stage_snapshot(node, snapshot);
    }
}
