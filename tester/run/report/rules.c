/* rules.c - the table of rules, and how to find one.
 * Layer: tester/run/report. See rules.h. */
#include "tester/run/report/rules.h"

#include <string.h>
#include <strings.h>

#include "base/assert.h"
#include "base/bytes.h"

static const struct rule built_in[] = {
#define RULE(code, name, traits, symptom, says, where, causes, look)           \
    {code, name, says, where, causes, look, traits, symptom},
#include "tester/run/report/rules_raft.def"

#include "tester/run/report/rules_service.def"

#include "tester/run/report/rules_code.def"
#undef RULE
};
const struct rule *rules = built_in;
size_t rule_count = sizeof(built_in) / sizeof(built_in[0]);

void rule_add(struct rule rule)
{
    static struct rule *grown;
    bool is_first = grown == NULL;
    rules = grown = lab_xrealloc(grown, (rule_count + 1) * sizeof(rule));
    if (is_first) {
        memcpy(grown, built_in, sizeof(built_in));
    }
    grown[rule_count++] = rule;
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
