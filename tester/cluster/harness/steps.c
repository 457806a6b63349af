/* steps.c - what a test did to its servers last, for the text of a failure.
 * Layer: tester/cluster/harness. See steps.h. */
#include "tester/cluster/harness/steps.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/assert.h"

/* Steps this close to each other are one go: only scheduling lies between. */
static const sim_ns one_go = 10 * SIM_MS;

static const struct {
    const char *name, *did;
} kinds[] = {
#define STEP_KIND(kind, name, did) [kind] = {name, did},
    STEPS(STEP_KIND)
#undef STEP_KIND
};
enum { KINDS = sizeof(kinds) / sizeof(kinds[0]) };

/* Add a step to one server. */
static void add(struct steps *steps, enum step_kind kind, int server)
{
    uint64_t bit = UINT64_C(1) << (server & 63);
    sim_ns now = sim_now();
    uint32_t kept = steps->count < STEPS_KEPT ? steps->count : STEPS_KEPT;
    LAB_ASSERT(server >= 0 && server < 64);
    for (uint32_t i = 1; i <= kept; i++) {
        struct step *step = &steps->kept[(steps->count - i) % STEPS_KEPT];
        if (now - step->at > one_go || !(step->servers & bit)) {
            continue;
        }
        if (step->kind == STEP_RESTART && kind == STEP_CONNECT) {
            return;
        }
        step->servers &= ~bit; /* what follows says more */
    }
    for (;
         kept > 0 && steps->kept[(steps->count - 1) % STEPS_KEPT].servers == 0;
         kept--) {
        steps->count--;
    }
    struct step *last = &steps->kept[(steps->count - 1) % STEPS_KEPT];
    if (kept > 0 && last->kind == kind && now - last->at <= one_go) {
        last->servers |= bit;
        return;
    }
    steps->kept[steps->count++ % STEPS_KEPT] = (struct step){now, bit, kind};
}

/* Does the step change anything? */
static bool is_news(struct steps *steps, enum step_kind kind, int server,
                    int64_t argument)
{
    uint64_t bit = UINT64_C(1) << server;
    bool was_cut = (steps->cut & bit) != 0;
    switch (kind) {
    case STEP_CONNECT:
        steps->cut &= ~bit;
        return was_cut;
    case STEP_DISCONNECT:
        steps->cut |= bit;
        return !was_cut;
    case STEP_CRASH:
        steps->cut |= bit;
        return true;
    case STEP_RESTART:
        return argument > 1; /* the server's life */
    default:
        return true;
    }
}

/* Most steps are of no kind, and their first letters tell. */
static bool is_named(const char *name, const char *wanted)
{
    return name[0] == wanted[0] && name[1] == wanted[1] &&
           strcmp(name, wanted) == 0;
}

void steps_note(struct steps *steps, int servers, const char *name, int server,
                int64_t argument)
{
    uint64_t some = (uint64_t)argument; /* of a partition: one side */
    bool all = is_named(name, "connect_all");
    size_t kind = 0;
    while (!all && kind < KINDS && !is_named(name, kinds[kind].name)) {
        kind++;
    }
    for (int i = 0; server < 0 && i < servers && kind < KINDS; i++) {
        if (all || (kind == STEP_PARTITION && (some >> i & 1))) {
            steps->cut &= ~(UINT64_C(1) << i);
            add(steps, all ? STEP_CONNECT : STEP_PARTITION, i);
        }
    }
    if (server >= 0 && kind < KINDS && is_news(steps, kind, server, argument)) {
        add(steps, (enum step_kind)kind, server);
    }
}

static size_t put_step(const struct step *step, int servers, char *text,
                       size_t bytes)
{
    size_t used = 0;
    bool many = (step->servers & (step->servers - 1)) != 0;
    bool all = servers > 0 && servers < 64 &&
               step->servers == (UINT64_C(1) << servers) - 1;
    used += (size_t)snprintf(text, bytes, "%s %sserver%s",
                             kinds[(unsigned)step->kind % KINDS].did,
                             all ? "all " : "", many || all ? "s" : "");
    const char *before = " ";
    for (int i = 0; !all && i < 64 && used < bytes; i++) {
        if (step->servers >> i & 1) {
            used +=
                (size_t)snprintf(text + used, bytes - used, "%s%d", before, i);
            before = ", ";
        }
    }
    if (used < bytes) {
        used += (size_t)snprintf(
            text + used, bytes - used, "%s at %.3f s",
            step->kind == STEP_PARTITION ? " from the others" : "",
            (double)step->at / 1e9);
    }
    return used;
}

void steps_text(const struct steps *steps, int servers, char *text,
                size_t bytes)
{
    const struct step *shown[STEPS_SHOWN];
    uint32_t kept = steps->count < STEPS_KEPT ? steps->count : STEPS_KEPT;
    int count = 0;
    for (uint32_t i = 1; i <= kept && count < STEPS_SHOWN; i++) {
        const struct step *step = &steps->kept[(steps->count - i) % STEPS_KEPT];
        if (step->servers != 0) {
            shown[count++] = step;
        }
    }
    size_t used = 0;
    text[0] = '\0';
    while (count > 0 && used < bytes) {
        if (used > 0) {
            used += (size_t)snprintf(text + used, bytes - used, ", then ");
        }
        if (used < bytes) {
            used +=
                put_step(shown[--count], servers, text + used, bytes - used);
        }
    }
}
