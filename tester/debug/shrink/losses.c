/* losses.c - the single faults of messages in a run, as actions.
 * Layer: tester/debug/shrink. See actions.h. A message is named by its number
 * on its end, so what happens on other ends does not rename it. */
#include "tester/debug/shrink/actions.h"

#include <stdlib.h>
#include <string.h>

#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/servers.h"

/* A run with more hosts or calls under way gets wrong numbers; then it fails no
 * more, and keeps its losses as they are drawn. */
enum { HOSTS = 256, CALLS_KEPT = 4096 };

struct numbers {
    uint32_t calls[HOSTS][CALL_SERVERS]; /* so far, in the caller's life */
    uint32_t nth[CALLS_KEPT];
};

static void count_call(struct numbers *numbers, const struct event *event)
{
    uint32_t *calls = numbers->calls[(unsigned)event->server % HOSTS];
    if (event->kind == EVENT_STEP && strcmp(event->step.name, "start") == 0) {
        memset(calls, 0, sizeof(numbers->calls[0]));
    } else if (event->kind == EVENT_RPC && event->rpc->what == LABRPC_SENT) {
        numbers->nth[event->rpc->call % CALLS_KEPT] =
            ++calls[(unsigned)event->rpc->to % CALL_SERVERS];
    }
}

static bool make_action(const struct event *lost, uint64_t nth, int servers,
                        struct call *action)
{
    char error[128];
    const struct labrpc_event *rpc = lost->rpc;
    struct labrpc_loss loss = {rpc->from, rpc->to, nth, rpc->is_reply};
    struct event step = {.kind = EVENT_STEP,
                         .at = lost->at,
                         .server = rpc->from < servers ? rpc->from : -1,
                         .step = {"allow_loss", LOSS_ARGS(loss)}};
    return call_of_event(&step, servers, action, error, sizeof(error));
}

static bool make_strike(const struct event *struck, int servers,
                        struct call *action)
{
    char error[128];
    struct step_arg args[STEP_ARGS + 1] = {{NULL, 0, NULL}};
    for (int i = 0; i < STEP_ARGS && struck->step.args[i].name; i++) {
        args[i] = struck->step.args[i];
    }
    struct event step = {.kind = EVENT_STEP,
                         .at = struck->at,
                         .server = -1,
                         .step = {"strike", args}};
    return call_of_event(&step, servers, action, error, sizeof(error));
}

/* The event numbers all strikes, of which `merged` earlier ones are not listed.
 */
static void hasten(struct call *losses, size_t count, int64_t merged,
                   const struct event *event)
{
    struct step_facts facts = step_facts_of(-1, event->step.args);
    for (size_t i = 0; i < count; i++) {
        if (losses[i].kind->kind == STEP_PINNED_FAULT &&
            facts.args[0]-- == merged) {
            losses[i].args[5] = facts.args[1];
        }
    }
}

/* Has one of the strikes from `first` on the hosts, fault and method of the one
 * at `last`? These are their first four arguments. */
static bool repeats_kind(const struct call *first, const struct call *last)
{
    for (; first < last; first++) {
        if (first->kind == last->kind &&
            memcmp(first->args, last->args, 4 * sizeof(*last->args)) == 0) {
            return true;
        }
    }
    return false;
}

size_t losses_read(struct tape *tape, int servers,
                   struct call losses[LOSSES_MAX])
{
    struct numbers *numbers = lab_xcalloc(1, sizeof(*numbers));
    const struct event *event;
    size_t count = 0;
    size_t kinds_from = LOSSES_MAX; /* the first strike of a round by kind */
    int64_t merged = 0;

    while (count < LOSSES_MAX && (event = tape_next(tape))) {
        count_call(numbers, event);
        if (event->kind == EVENT_RPC && event->rpc->why == LABRPC_LOST) {
            uint64_t nth = numbers->nth[event->rpc->call % CALLS_KEPT];
            count += make_action(event, nth, servers, &losses[count]);
        } else if (event->kind == EVENT_THREAD &&
                   strcmp(event->step.name, "struck") == 0) {
            bool is_new = make_strike(event, servers, &losses[count]) &&
                          !repeats_kind(losses + kinds_from, losses + count);
            count += is_new;
            merged += !is_new;
        } else if (event->kind == EVENT_STEP &&
                   step_type_of(event->step.name)->kind ==
                       STEP_DISTURB_MESSAGES) {
            bool by_kind =
                step_facts_of(-1, event->step.args).args[1] & BY_KIND;
            kinds_from = by_kind ? count : LOSSES_MAX;
        } else if (event->kind == EVENT_THREAD &&
                   strcmp(event->step.name, "hastened") == 0) {
            hasten(losses, count, merged, event);
        }
    }
    free(numbers);
    return count < LOSSES_MAX ? count : 0;
}
