/* action_text.c - which calls of a script are actions, and their sentences.
 * Layer: tester/debug/shrink. See action_text.h. */
#include "tester/debug/shrink/action_text.h"

#include <string.h>

#include "tester/cluster/harness/own.h"
#include "tester/debug/diagnose/witness.h"

/* A sleep replaces an action that is left out, and would cost more than
 * pass_time(). */
bool is_action(const struct call *call)
{
    return !call->kind ||
           (call->kind->sentence && call->kind->kind != STEP_PASS_TIME);
}

bool is_workload(const struct call *call)
{
    return call->kind && (call->kind->traits & IS_WORKLOAD);
}

bool is_random_fault(const struct call *call)
{
    return call->kind && (call->kind->kind == STEP_DISTURB_MESSAGES ||
                          call->kind->kind == STEP_SET_LATE);
}

void action_find_types(struct call *call, const struct lab_test *test)
{
    if (call->kind->kind == STEP_CALL_SERVER && test && test->own) {
        const struct test_entry *entry =
            own_find(ENTRY_RPC, test->own->lab, (const char *)call->key.data);
        const struct test_rpc *rpc = entry ? entry->data : NULL;
        call->args_type = rpc ? rpc->args : NULL;
        call->reply_type = rpc ? rpc->reply : NULL;
    }
}

/* C has no empty struct, so the labs have one with an unused field. */
bool has_fields(const struct record_type *type)
{
    return type && !(type->name && strcmp(type->name, "nothing") == 0);
}

void put_fields(struct text *text, struct record_type *type,
                struct bytes packed)
{
    if (has_fields(type)) {
        put_record(text, type, packed);
    }
}

void action_say(struct text *text, const struct call *call)
{
    const struct step_type *type =
        call->kind ? call->kind : step_type_of("set_reliable");
    struct step_facts facts = {call->server, {0}, call->key, call->value};
    if (call->args_type) {
        text_put(text, "the test calls %s",
                 strchr((const char *)call->key.data, '.') + 1);
        put_fields(text, call->args_type, call->value);
        text_put(text, " on server %d", call->server);
        return;
    }
    memcpy(facts.args, call->args, sizeof(facts.args));
    step_say(text, type, &facts);
    if (type->kind == STEP_RESTART) {
        text_put(text, ", cut off from the others");
    }
}
