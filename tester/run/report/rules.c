/* rules.c - the table of rules, and how to find one.
 * Layer: tester/run/report. See rules.h. */
#include "tester/run/report/rules.h"

#include <strings.h>

#include "base/assert.h"

const struct rule rules[] = {
#define RULE(code, name, traits, symptom, says, where, causes, look)           \
    {code, name, says, where, causes, look, traits, symptom},
#include "tester/run/report/rules_raft.def"

#include "tester/run/report/rules_service.def"

#include "tester/run/report/rules_code.def"
#undef RULE
};
const size_t rule_count = sizeof(rules) / sizeof(rules[0]);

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
    const struct rule *rule = rule_find(name);
    if (!rule) {
        rule = rule_find(verdict_text(kind));
    }
    if (!rule) {
        rule = rule_find(verdict_text(VERDICT_FAIL));
    }
    LAB_ASSERT(rule);
    return rule;
}

bool rule_presumes_timing(const char *name)
{
    const struct rule *rule = rule_find(name);
    return !rule || rule_is(rule, TIMING);
}
