/* like_effects.c - judges a run of a scenario in which steps had no effect.
 * Layer: tester/cluster/scenario/like. See like_effects.h. */
#include "tester/cluster/scenario/like/like_effects.h"

#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/own.h"
#include "tester/cluster/scenario/like/like.h"
#include "tester/cluster/scenario/steered/steer.h"

/* Why each step had no effect; NULL until there is one. One run per process. */
static const char **reasons;

static size_t index_of(const struct cluster *c,
                       const struct scenario_step *step)
{
    const struct scenario *scenario = c->lab->test->scenario;
    size_t index = (size_t)(step - scenario->steps);
    LAB_ASSERT(index < scenario->count);
    return index;
}

void like_not_played(struct cluster *c, const struct scenario_step *step,
                     const char *why)
{
    char number[32];
    size_t index = index_of(c, step);

    scenario_enter(c, index);
    snprintf(number, sizeof(number), "step %zu", index + 1);
    end_not_applicable(c, number, "%s", why);
}

void like_no_effect(struct cluster *c, const struct scenario_step *step,
                    const char *why)
{
    if (!reasons) {
        reasons = lab_xcalloc(c->lab->test->scenario->count, sizeof(*reasons));
    }
    reasons[index_of(c, step)] = why;
}

/* ---- Rules about messages ------------------------------------------------*/

static bool lists(const struct labrpc_method *const *methods, uint32_t name)
{
    for (; methods && *methods; methods++) {
        if ((*methods)->name && rule_name((*methods)->name) == name) {
            return true;
        }
    }
    return false;
}

/* Only the solution knows the RPCs between its servers. A judge has not loaded
 * it, and so takes the answer from the run. */
static bool method_exists(const struct lab *lab, const char *method)
{
    uint32_t name = rule_name(method);
    bool exists = strcmp(method, ANY_METHOD) == 0;

    const struct test_entry *entry, *test = lab->test->own;
    for (size_t i = 0; test && (entry = own_entry(i)) != NULL; i++) {
        exists |= entry->kind == ENTRY_RPC && rule_name(entry->name) == name &&
                  own_find(ENTRY_RPC, test->lab, entry->name);
    }

    for (int i = 0; i < lab->count && !door_replays(); i++) {
        const struct server *server = lab_server(lab, i);
        exists |= lists(server->impl.rpcs, name) ||
                  lists(server->service.kv_rpcs, name) ||
                  lists(server->embedded.rpcs, name);
    }
    return door_number(exists);
}

static void check_rules(struct cluster *c, const struct scenario *scenario)
{
    for (size_t i = 0, rule = 0; i < scenario->count; i++) {
        const struct scenario_step *step = &scenario->steps[i];
        if (!kind_is(step->kind, IS_RULE) || rule_has_struck(rule++)) {
            continue;
        }

        if (!method_exists(c->lab, step->every ? step->every : step->next)) {
            like_not_played(c, step,
                            "no such message was sent, because no server has "
                            "this method; correct its name");
        }
        like_no_effect(c, step, "no such message was sent");
    }
}

/* ---- The whole -----------------------------------------------------------*/

/* In harness/steps.def, a fault's second sentence is the one that ends it. */
static bool takes_back(const struct scenario_step *step)
{
    const struct step_type *type = step_type_of(like_call(step->kind));
    int64_t args[STEP_ARGS] = {0};

    step_get_arguments(step, args);
    return type->otherwise && args[type->argument] == type->value;
}

static bool is_fault(const struct scenario_step *step)
{
    switch (step->kind) {
    case LIKE_START_ORDER:
    case LIKE_RESUME:
    case LIKE_CONNECT:
    case LIKE_HEAL:
    case LIKE_END_STALL:
    case LIKE_KEEP_HELD:
        return false;
    case LIKE_NETWORK:
        return !step->network.is_reliable;
    case LIKE_DRIFT:
        return step->drift.per_1000 != 0;
    case LIKE_JUMP:
    case LIKE_SLOW_DISK:
        return step->time.ms != 0;
    case LIKE_LATE:
        return step->late_per_1000.requests != 0 ||
               step->late_per_1000.replies != 0 ||
               step->late_per_1000.copies != 0;
    default:
        return kind_is(step->kind, DISTURBS) && !takes_back(step);
    }
}

static bool has_met_fault(const struct scenario *scenario)
{
    for (size_t i = 0; i < scenario->count; i++) {
        if (!reasons[i] && is_fault(&scenario->steps[i])) {
            return true;
        }
    }
    return false;
}

void like_check_effects(struct cluster *c)
{
    const struct scenario *scenario = c->lab->test->scenario;
    check_rules(c, scenario);

    for (size_t i = 0; reasons && i < scenario->count; i++) {
        char text[200];
        if (!reasons[i]) {
            continue;
        }

        /* Points need the whole situation that the course has written down. */
        if (c->lab->run->settings.requires_optional) {
            like_not_played(c, &scenario->steps[i], reasons[i]);
        }
        if (!has_met_fault(scenario)) {
            snprintf(text, sizeof(text), "%s, and no other fault took effect",
                     reasons[i]);
            like_not_played(c, &scenario->steps[i], text);
        }

        gaps_add_idle(&c->lab->verdict->gaps, i, reasons[i]);
    }
}
