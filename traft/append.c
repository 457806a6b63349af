/* append.c - a leader makes records.
 * Layer: traft. traft/README.md, "Order". */
#include "traft/core.h"

static bool interferes(const struct tr_node *node, const struct tr_record *a,
                       const struct tr_record *b)
{
    if (a->command.kind == TR_NOOP || b->command.kind == TR_NOOP) {
        return false;
    }
    return a->command.kind == TR_CONFIG || b->command.kind == TR_CONFIG ||
           node->config.rules->interferes(a, b);
}

static bool overrides(const struct tr_node *node, const struct tr_record *later,
                      const struct tr_record *earlier)
{
    return later->command.kind != TR_CONFIG &&
           earlier->command.kind != TR_CONFIG &&
           node->config.rules->overrides &&
           node->config.rules->overrides(later, earlier);
}

static void add(struct tail_bitmap *set, int64_t slot)
{
    bool fits = tb_set(set, slot);
    LAB_ASSERT(fits);
}

#ifdef TRAFT_REMOVABLE
/* Does r depend on a record that depends on slot k? */
static bool is_reached(const struct tr_node *node, const struct tr_record *r,
                       int64_t k)
{
    for (int64_t q = tb_next_member(&r->depends, k + 1); q >= 0;
         q = tb_next_member(&r->depends, q + 1)) {
        const struct slot *at = log_slot(&node->log, q);
        if (at->record && tb_has(&at->record->depends, k)) {
            return true;
        }
    }
    return false;
}
#else
#define is_reached(node, r, k) false
#endif

/* Find what the new record overrides and what it depends on, from the newest
 * record back to what is applied.
 *
 * It depends on every record that it interferes with, not only on the newest:
 * that one may be lost with its leader, and the path through it as well. And it
 * overrides nothing behind one that it cannot override, say a read: who has
 * not got the overridden record would never apply that read.
 *
 * It covers all that the overridden record covers, or does not override it: who
 * has the last of a chain needs none of the others. */
static void relate(const struct tr_node *node, struct tr_record *r)
{
    bool may_override = true;
    for (int64_t k = r->slot - 1; k >= r->base; k--) {
        const struct slot *at = log_slot(&node->log, k);
        const struct tr_record *p = at->record;
        if (!p || tb_has(&r->overrides, k) || !interferes(node, r, p)) {
            continue;
        }
        int64_t first = tb_next_member(&p->overrides, p->base);
        may_override = (may_override || !RULE(STOP)) && first >= r->base &&
                       overrides(node, r, p);
        if (!may_override) {
            if (!RULE(FULL_DEPENDS) && is_reached(node, r, k)) {
                continue;
            }
            add(&r->depends, k);
            continue;
        }
        for (int64_t q = first; q >= 0;
             q = tb_next_member(&p->overrides, q + 1)) {
            add(&r->overrides, q);
        }
    }
}

int64_t core_append(struct tr_node *node, const struct tr_command *command,
                    int64_t client, int64_t client_seq)
{
    struct log *log = &node->log;
    int64_t slot = tb_end(&log->accepted);
    int64_t base = tb_first_hole(&log->applied);
    struct tr_record *r = tr_record_new(node->committer, slot, base, command);
    r->client = client;
    r->client_seq = client_seq;
    if (command->kind == TR_CONFIG) {
        tb_release(&r->depends);
        r->depends = tb_below(slot);
    } else if (!node->config.ordered) {
        relate(node, r);
    }
    log_put(log, r);
    tr_record_drop(r);
    return slot;
}

enum tr_error core_may_append(const struct tr_node *node)
{
    const struct log *log = &node->log;
    if (node->role == TR_LEADER && node->now < node->expires) {
        bool full = tb_end(&log->accepted) >=
                    tb_first_hole(&log->committed) + TR_WINDOW;
        return full ? TR_BUSY : TR_OK;
    }
    bool other = node->voted_for.id != node->config.id;
    return other && node->now < node->expires ? TR_NOT_LEADER : TR_NO_LEADER;
}

void core_ask(struct tr_node *node, int64_t slot, uint64_t token)
{
    struct slot *at = log_slot(&node->log, slot);
    at->asked = true;
    at->token = token;
    core_count(node, slot);
}

enum tr_error tr_node_propose(struct tr_node *node, int64_t now,
                              const struct tr_request *request, uint64_t token)
{
    core_set_time(node, now);
    const struct tr_command *command = &request->command;
    if (command->kind != TR_TEXT && command->kind != TR_NUMBER) {
        return TR_MALFORMED;
    }
    if (command_bytes(command) > TR_BATCH_MAX) {
        return TR_TOO_LARGE;
    }
    enum tr_error error = core_may_append(node);
    if (error) {
        return error;
    }
    int64_t slot =
        core_append(node, command, request->client, request->client_seq);
    core_ask(node, slot, token);
    return TR_OK;
}
