/* oracle_terms.c - the terms with which entries and snapshots are delivered.
 * Layer: tester/cluster/oracle. See oracle_apply.h.
 *
 * A snapshot has the term of the last entry that it covers. That may be a
 * leader's empty entry, which has no index (docs/raft-contract.md, R7). So any
 * term from that of its last command to that of the next one may be right. */
#include <inttypes.h>

#include "tester/cluster/oracle/oracle_state.h"

static const char rule[] = "an entry keeps its term";

static void complain_of_snapshot(struct oracle *oracle, int server,
                                 uint64_t index, uint64_t term, uint64_t entry)
{
    oracle_complain(oracle, rule,
                    "server %d delivered a snapshot for index %" PRIu64
                    " with term %" PRIu64 ", but index %" PRIu64
                    " was applied with term %" PRIu64,
                    server, index, term, entry, oracle->applied[entry].term);
}

/* Either the snapshot or the entry after it may be delivered first. */
static void compare_with_next(struct oracle *oracle, uint64_t index)
{
    const struct applied *last = &oracle->applied[index];
    if (index < oracle->highest &&
        last->snapshot_term > oracle->applied[index + 1].term) {
        complain_of_snapshot(oracle, last->snapshot_server, index,
                             last->snapshot_term, index + 1);
    }
}

static void check_snapshot(struct oracle *oracle, int server, uint64_t index,
                           uint64_t term)
{
    struct applied *last = &oracle->applied[index];
    if (term < last->term) {
        complain_of_snapshot(oracle, server, index, term, index);
    } else if (term > last->snapshot_term) {
        last->snapshot_term = term;
        last->snapshot_server = server;
        compare_with_next(oracle, index);
    }
}

static void check_entry(struct oracle *oracle, int server, uint64_t index,
                        uint64_t term)
{
    struct applied *entry = &oracle->applied[index];
    if (entry->term == 0) {
        entry->term = term;
        compare_with_next(oracle, index - 1);
    } else if (term != entry->term) {
        oracle_complain(oracle, rule,
                        "server %d applied index %" PRIu64 " with term %" PRIu64
                        ", but it was applied with term %" PRIu64 " before",
                        server, index, term, entry->term);
    }
}

void oracle_saw_delivered_term(struct oracle *oracle, int server,
                               const struct apply_msg *msg)
{
    if (msg->index == 0 || msg->index > oracle->highest) {
        return; /* it has broken another rule */
    }

    if (msg->is_snapshot) {
        check_snapshot(oracle, server, msg->index, msg->term);
    } else {
        check_entry(oracle, server, msg->index, msg->term);
    }
}
