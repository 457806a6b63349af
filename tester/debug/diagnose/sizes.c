/* sizes.c - why a service's log or heap is too large.
 * Layer: tester/debug/diagnose. See ledger.h. */
#include "sim/site.h"
#include "tester/debug/diagnose/ledger.h"

bool explain_log_size(const struct ledger *ledger, struct claim *claim)
{
    const struct witness *w = ledger->w;
    int largest = 0, other = -1;
    for (int i = 0; i < w->count; i++) {
        if (ledger->workers[i].state_bytes >
            ledger->workers[largest].state_bytes) {
            largest = i;
        }
        other = ledger->workers[i].snapshot_at != 0 ? i : other;
    }
    const struct worker *worker = &ledger->workers[largest];
    const struct seen *seen = &w->servers[largest];
    if (ledger->incomplete || worker->state_bytes == 0) {
        return false;
    }
    struct text text = claim_begin(w, claim, largest, NULL);
    if (seen->delivered > worker->taken &&
        seen->delivered_at + SILENCE_MOST / 4 < w->now) {
        text_put(&text,
                 "the service on server %d has taken nothing from its apply "
                 "channel since index %" PRIu64 ", at %.3f s",
                 largest, worker->taken, seconds(worker->taken_at));
        put_restored(ledger, &text, largest, worker->taken_at,
                     worker->taken_at);
    } else if (worker->snapshot_at == 0) {
        text_put(
            &text,
            "the service on server %d, %s, has never called raft_snapshot()",
            largest, leads(seen) ? "the leader" : "a follower");
        if (other >= 0) {
            text_put(&text, ", unlike that on server %d, %s", other,
                     leads(&w->servers[other]) ? "the leader" : "a follower");
        }
    } else {
        text_put(&text,
                 "the service on server %d last called raft_snapshot() at %.3f "
                 "s, for "
                 "index %" PRIu64
                 ", and has since taken the entries up to index %" PRIu64,
                 largest, seconds(worker->snapshot_at), seen->compacted,
                 worker->taken);
    }
    return true;
}

bool explain_heap_size(const struct witness *w, struct claim *claim)
{
    struct text text = claim_begin(w, claim, 0, NULL);
    struct sim_hoard hoard = sim_largest_hoard(w->lab->servers[0].node);
    claim->site = hoard.site;
    text_put(&text,
             "%" PRIu64 " blocks with %" PRIu64
             " bytes, which were never freed, "
             "were allocated at one place",
             hoard.blocks, hoard.bytes);
    return hoard.blocks > 0;
}
