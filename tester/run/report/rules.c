/* rules.c - the table of rules, and how to find one.
 * Layer: tester/run/report. See rules.h. */
#include "tester/run/report/rules.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "tester/util/text.h"

static const struct rule built_in[] = {
#define RULE(code, name, traits, symptom, says, where, causes, look)           \
    {code, name, says, where, causes, look, traits, symptom},
#include "tester/run/report/rules_raft.def"

#include "tester/run/report/rules_service.def"

#include "tester/run/report/rules_code.def"
#undef RULE
};
const struct rule *rules = built_in;
enum { BUILT_IN_COUNT = sizeof(built_in) / sizeof(built_in[0]) };
size_t rule_count = BUILT_IN_COUNT;

/* Put the prefix before a built-in name or code that the course's rule has. */
static const char *yield(const char *word, const char *prefix, struct rule own)
{
    bool is_taken =
        strcasecmp(word, own.name) == 0 || strcasecmp(word, own.code) == 0;
    return is_taken ? text_of("%s%s", prefix, word) : word;
}

void rule_add(struct rule rule)
{
    static struct rule *grown;
    bool is_first = grown == NULL;
    rules = grown = lab_xrealloc(grown, (rule_count + 1) * sizeof(rule));
    if (is_first) {
        memcpy(grown, built_in, sizeof(built_in));
    }
    for (size_t i = 0; i < BUILT_IN_COUNT; i++) {
        grown[i].name = yield(grown[i].name, HIDDEN_RULE_PREFIX, rule);
        grown[i].code = yield(grown[i].code, "RL-", rule);
    }
    grown[rule_count++] = rule;
}

const struct rule *rule_built_in(const char *name)
{
    for (size_t i = 0; i < BUILT_IN_COUNT; i++) {
        if (strcasecmp(name, built_in[i].name) == 0) {
            return &rules[i];
        }
    }
    return rule_find(name);
}

const struct rule *rule_own(const char *word)
{
    const struct rule *rule = rule_find(word);
    return rule && rule >= rules + BUILT_IN_COUNT ? rule : NULL;
}

const struct rule *rule_find(const char *word)
{
    for (size_t i = 0; i < rule_count; i++) {
        if (strcasecmp(word, rules[i].code) == 0 ||
            strcasecmp(word, rules[i].name) == 0) {
            return &rules[i];
        }
    }
    return NULL;
}

const struct rule *rule_of(enum verdict_kind kind, const char *name)
{
    const struct rule *rule =
        kind == VERDICT_FAIL ? rule_find(name) : rule_built_in(name);
    if (!rule) {
        rule = rule_built_in(verdict_text(kind));
    }
    if (!rule) {
        rule = rule_built_in(verdict_text(VERDICT_FAIL));
    }
    LAB_ASSERT(rule);
    return rule;
}

bool rule_presumes_timing(const char *name)
{
    const struct rule *rule = rule_built_in(name);
    return !rule || rule_is(rule, TIMING);
}

bool rule_is_of_form(const char *name)
{
    return rule_is(rule_built_in(name), FORM);
}

struct broken_rule rule_as_broken(const char *name)
{
    const struct rule *rule = rule_find(name);
    bool is_built_in = rule && rule < rules + BUILT_IN_COUNT;
    /* These two only refine a built-in rule. */
    bool is_fault =
        strcmp(name, SIM_LOOP_RULE) == 0 || strcmp(name, LEFT_OVER_RULE) == 0;
    bool is_claim =
        is_built_in ? rule_is(rule, CLAIM) : !is_fault && strchr(name, ' ');

    struct broken_rule broken;
    snprintf(broken.text, sizeof(broken.text),
             is_claim ? "breaks \"%s\"" : "%s", name);
    return broken;
}
