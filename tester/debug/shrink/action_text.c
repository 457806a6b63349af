/* action_text.c - which calls of a script are actions, and their sentences.
 * Layer: tester/debug/shrink. See action_text.h. */
#include "tester/debug/shrink/action_text.h"

#include <string.h>

bool is_action(const struct call *call)
{
    return !call->kind || call->kind->sentence;
}

bool is_workload(const struct call *call)
{
    return call->kind && (call->kind->traits & IS_WORKLOAD);
}

void action_print(const struct call *call, FILE *to)
{
    char line[256] = "";
    const struct step_type *type =
        call->kind ? call->kind : step_type_of("set_reliable");
    struct step_facts facts = {call->server, {0}, call->key, call->value};
    if (call->kind) {
        memcpy(facts.args, call->args, sizeof(facts.args));
    }
    step_say(&(struct text){line, line + sizeof(line)}, type, &facts);
    fprintf(to, "at %.3f s: %s%s", (double)call->at / 1e9, line,
            type->kind == STEP_RESTART ? ", cut off from the others" : "");
}
