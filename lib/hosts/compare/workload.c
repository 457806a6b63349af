/* workload.c - what clients give to a replicated log, and how long it takes.
 * Layer: hosts/compare. */
#include "hosts/compare/workload.h"

#include <stdlib.h>

#include "base/assert.h"
#include "base/bytes.h"

#define INTERVAL_NS INT64_C(1000000) /* between commands that come by time */

static bool is_over(const struct workload *load, int64_t now)
{
    return now >= load->begun + load->is->duration_ns;
}

static void give(struct workload *load, int64_t now)
{
    if (load->given == load->room) {
        load->room = 2 * load->room + 1024;
        load->commands = lab_xrealloc(
            load->commands, (size_t)load->room * sizeof *load->commands);
    }
    load->commands[load->given++] = (struct workload_command){now, 0};
}

void workload_begin(struct workload *load, const struct conditions *is,
                    int64_t now)
{
    LAB_ASSERT(now > 0);
    *load = (struct workload){.is = is, .begun = now};
}

int64_t workload_due(const struct workload *load)
{
    int64_t at = load->begun + load->by_time * INTERVAL_NS;
    int64_t most = load->is->clients > 0 ? load->is->clients : INT64_MAX;
    bool comes = load->begun > 0 && load->by_time < most && !is_over(load, at);
    return comes ? at : INT64_MAX;
}

void workload_give(struct workload *load, int64_t now)
{
    while (workload_due(load) <= now) {
        give(load, workload_due(load));
        load->by_time++;
    }
}

int64_t workload_next(struct workload *load)
{
    while (load->offered < load->given &&
           load->commands[load->offered].applied > 0) {
        load->offered++;
    }
    return load->offered < load->given ? load->offered : -1;
}

void workload_applied(struct workload *load, int64_t number, int64_t now)
{
    if (number < 0) {
        load->noops += load->crashed > 0;
        return;
    }
    LAB_ASSERT(number < load->given);
    struct workload_command *command = &load->commands[number];
    if (command->applied > 0) {
        return; /* two leaders got it */
    }
    command->applied = now;
    load->applied++;
    load->in_time += !is_over(load, now);
    if (load->crashed > 0 && load->recovered == 0) {
        load->recovered = now;
    }
    if (load->is->clients > 0 && !is_over(load, now)) {
        give(load, now);
    }
}

bool workload_crash(struct workload *load, int64_t now)
{
    bool crashes = load->is->crash && load->crashed == 0 &&
                   now >= load->begun + load->is->duration_ns / 2;
    if (crashes) {
        load->crashed = now;
        load->offered = 0;
    }
    return crashes;
}

bool workload_done(const struct workload *load, int64_t now)
{
    return is_over(load, now) && load->applied == load->given;
}

struct figures workload_end(struct workload *load)
{
    size_t count = (size_t)load->given;
    int64_t *took = lab_xcalloc(count, sizeof *took);
    for (size_t i = 0; i < count; i++) {
        took[i] = load->commands[i].applied - load->commands[i].given;
    }
    struct figures figures = {
        .messages = (double)load->messages / (double)count,
        .copies = (double)load->copies / (double)count,
        .per_s = (double)load->in_time * 1e9 / (double)load->is->duration_ns,
        .outage_ms = (double)(load->recovered - load->crashed) / 1e6,
        .noops = (double)load->noops,
    };
    compare_times(&figures, took, count);
    free(took);
    free(load->commands);
    return figures;
}
