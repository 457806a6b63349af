/* stall.c - facts about a run that made no progress, or took too much room.
 * Layer: tester/debug/diagnose. See witness.h. They interpret nothing. */
#include "tester/debug/diagnose/witness.h"

#include "sim/site.h"

/* The policy may have held a thread for seconds. */
static sim_ns patience(const struct witness *w)
{
    return (w->lab->stalling || w->unsteady ? 20 : 1) * SIM_SECOND;
}

static void put_open_handler(const struct witness *w, struct text *text)
{
    const struct passage *oldest = NULL;
    for (size_t i = 0; i < CALLS_KEPT && i <= w->last_call; i++) {
        const struct passage *p = &w->calls[i];
        if (p->handled && is_present(w, p->to) &&
            p->delivered_at + patience(w) < w->now &&
            (!oldest || p->delivered_at < oldest->delivered_at)) {
            oldest = p;
        }
    }
    if (oldest) {
        text_put(text,
                 "the handler of the %s that reached server %d at %.3f s has "
                 "not returned\n",
                 oldest->method, oldest->to, seconds(oldest->delivered_at));
    }
}

static void put_open_call(const struct witness *w, struct text *text)
{
    sim_ns oldest = w->now;
    int server = -1, which = 0;
    for (int i = 0; i < w->count; i++) {
        for (int function = 0; function < FUNCTIONS; function++) {
            const struct pending *pending = &w->servers[i].pending[function];
            if (pending->number != 0 && pending->at < oldest &&
                server_runs(&w->lab->servers[i])) {
                oldest = pending->at;
                server = i;
                which = function;
            }
        }
    }
    if (oldest + patience(w) <= w->now) {
        text_put(text,
                 "the call of %s() on server %d at %.3f s has not returned\n",
                 function_names[which], server, seconds(oldest));
    } else if (is_made(&w->slow_call) &&
               w->slow_call.at + 5 * SIM_SECOND > w->now) {
        text_put(text, "%s\n", w->slow_call.text);
    }
}

static void put_denials(const struct witness *w, struct text *text, int server)
{
    enum { MANY = 3 };
    const struct seen *seen = &w->servers[server];
    enum function function =
        seen->denials[CALLS_START] >= MANY ? CALLS_START : CALLS_GET_STATE;
    if (seen->denials[function] >= MANY && surely_leads(seen) &&
        seen->sent_as_leader_at + SILENCE_MOST > w->now &&
        seen->led_at + SIM_SECOND < w->now) {
        text_put(text,
                 "server %d acts as the leader of term %" PRIu64
                 ", but its last %" PRIu64
                 " calls of %s() said that it is not the leader\n",
                 server, seen->led, seen->denials[function],
                 function_names[function]);
    }
}

void put_waits(const struct witness *w, struct text *text)
{
    put_open_handler(w, text);
    put_open_call(w, text);
    for (int i = 0; i < w->count; i++) {
        put_denials(w, text, i);
    }
}

void put_elections(const struct witness *w, struct text *text)
{
    const struct history *history = &w->groups[0];
    if (knows(w, OF_VOTES) && !w->lab->test->service &&
        history->candidacies > (uint64_t)w->count) {
        text_put(
            text,
            "since %.3f s, connected servers have started %" PRIu64
            " elections; %" PRIu64
            " got a majority, counting the candidate's own vote, and %" PRIu64
            " produced a leader\n",
            seconds(w->calm_since), history->candidacies, history->majorities,
            history->leaders);
    }
}

void put_elected(const struct witness *w, struct text *text)
{
    for (int i = 0; i < w->count && knows(w, OF_VOTES); i++) {
        const struct seen *seen = &w->servers[i];
        if (is_present(w, i) && surely_leads(seen) && seen->won == seen->led) {
            text_put(text,
                     "server %d did get a majority's votes in term %" PRIu64
                     ", by %.3f s; the highest term is now %" PRIu64 "\n",
                     i, seen->led, seconds(seen->led_at),
                     history_of(w, i)->highest_term);
        }
    }
}

void put_untrimmed(const struct witness *w, struct text *text)
{
    for (int i = 0; i < w->count && w->indexes == AGREES; i++) {
        const struct seen *seen = &w->servers[i];
        const struct disk *disk = &seen->disk;
        if (disk->readable && seen->pending[CALLS_SNAPSHOT].number == 0 &&
            disk->base + 1 < seen->compacted &&
            disk_last(disk) >= seen->compacted) {
            text_put(
                text,
                "raft_snapshot() on server %d has returned for index %" PRIu64
                ", but its saved log still starts at index %" PRIu64 "\n",
                i, seen->compacted, disk->base + 1);
            return;
        }
    }
}

void put_hoard(const struct witness *w, struct text *text,
               struct sim_site *site)
{
    struct sim_hoard hoard = sim_largest_hoard(w->lab->servers[0].node);
    if (hoard.blocks > 0) {
        *site = hoard.site;
        text_put(text,
                 "%" PRIu64 " blocks with %" PRIu64 " bytes were allocated at "
                 "one place and not freed\n",
                 hoard.blocks, hoard.bytes);
    }
}
