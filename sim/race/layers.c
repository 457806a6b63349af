/* layers.c - tells races within a lower layer from those of the tested code.
 * Layer: sim; part of the race detector. See layers.h.
 *
 * Each access keeps its context, and so its layer, whatever the solution calls
 * its files and functions. */
#include "sim/race/layers.h"

#include <stdio.h>

#include "sim/advice.h"
#include "sim/detector.h"
#include "sim/node_internal.h"
#include "sim/race/context.h"

static const char *(*layer_of_task)(int server, const char *task);

void race_watch_layers(const char *(*layer_of)(int server, const char *task))
{
    layer_of_task = layer_of;
}

void race_layer_begin(struct race_thread *made,
                      const struct race_thread *parent)
{
    const struct thread *thread = made->thread;
    const char *layer = NULL;

    if (parent) {
        layer = race_context_layer(parent->context);
    } else if (layer_of_task) {
        layer = layer_of_task(thread->node->index, thread->names.label);
    }
    made->context = race_context_enter_layer(0, layer);
}

/* A layer takes a place in the thread's stack of contexts, as a call does. */
void race_enter_layer(const char *layer)
{
    struct race_thread *me = race_me();
    if (me && me->depth++ < RACE_DEPTH) {
        me->stack[me->depth - 1] = me->context;
        me->context = race_context_enter_layer(me->context, layer);
    }
}

void race_enter_waiting_call(const char *advice)
{
    struct race_thread *me = race_me();
    if (me && me->depth++ < RACE_DEPTH) {
        me->stack[me->depth - 1] = me->context;
        me->context = race_context_enter_advice(me->context, advice);
    }
}

void race_leave_layer(void)
{
    struct race_thread *me = race_me();
    if (me && me->depth > 0 && --me->depth < RACE_DEPTH) {
        me->context = me->stack[me->depth];
    }
}

bool race_layer_warns(const struct race_thread *me, const void *pc,
                      uint64_t other, struct race_place there)
{
    const char *layer = race_context_layer(me->context);
    if (!layer || layer != race_context_layer(there.context)) {
        return false;
    }

    if (!advice_has_warned(LOWER_LAYER_RULE, pc)) {
        char what[128];
        struct sim_site earlier;
        snprintf(what, sizeof(what), "made one access of a data race in %s",
                 layer);
        race_describe(me->node, other, there, &earlier);
        advice_warn(LOWER_LAYER_RULE, what, pc, &earlier);
    }
    return true;
}
