/* rules.c - the table of rules, and how to find one.
 * Layer: tester/run/report. See rules.h. */
#include "tester/run/report/rules.h"

#include <string.h>
#include <strings.h>

#include "base/assert.h"

const struct rule rules[] = {
#define RULE(code, name, says, where, causes, look)                            \
    {code, name, says, where, causes, look, false},
#define STUCK(code, name, says, where, causes, look)                           \
    {code, name, says, where, causes, look, true},
#include "tester/run/report/rules_raft.def"

#include "tester/run/report/rules_service.def"

#include "tester/run/report/rules_code.def"
#undef RULE
#undef STUCK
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

bool rule_is_safety(const struct rule *rule)
{
    static const char others[] =
        "E201 E205 E206 E207 E210 E501 E502 E503 E505 E506 E512 E514 E516 E531 "
        "E532 E540 E542 E604 E951 E952 E953";
    return strncmp(rule->code, "E1", 2) == 0 || strstr(others, rule->code);
}

bool rule_is_judges(const struct rule *rule)
{
    return strncmp(rule->code, "E95", 3) == 0;
}

const struct rule *rule_of_warning(const char *line)
{
    for (size_t i = 0; i < rule_count; i++) {
        size_t length = strlen(rules[i].name);
        if (strncmp(line, rules[i].name, length) == 0 && line[length] == ':') {
            return &rules[i];
        }
    }
    return NULL;
}

const struct rule *rule_of_cause(const char *notes)
{
    const struct rule *rule = rule_of_warning(notes);
    bool of_oracle = rule && (strcmp(rule->code, "W104") == 0 ||
                              strcmp(rule->code, "W105") == 0);
    return of_oracle ? NULL : rule;
}
