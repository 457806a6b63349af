/* test_broken_rules.c - the name of a broken rule never reads as a fact.
 * Layer: tests. */
#include "tests/support/suites.h"

#include <stdcountof.h>
#include <string.h>

#include "tester/run/report/rules.h"
#include "tester/util/text.h"

/* The rules about C and the warnings are mostly named for their faults. */
static bool is_about_protocol(const struct rule *rule)
{
    return rule->code[0] == 'E' && rule->code[1] < '7' &&
           strcmp(rule->name, "a function is missing") != 0;
}

static bool may_be_a_statement(const char *name)
{
    static const char *const starts[] = {"a ",     "an ",   "no ",  "one ",
                                         "every ", "only ", "the ", "all "};
    bool may = strstr(name, " is ") || strstr(name, " are ") ||
               strstr(name, " never ");
    for (size_t i = 0; i < countof(starts); i++) {
        may |= text_begins_with(name, starts[i]);
    }
    return may;
}

START_TEST(each_statement_is_said_to_be_broken)
{
    size_t count = 0;
    for (const struct rule *rule = rules; rule < rules + rule_count; rule++) {
        if (is_about_protocol(rule) && may_be_a_statement(rule->name)) {
            ck_assert_msg(
                text_begins_with(rule_as_broken(rule->name).text, "breaks \""),
                "%s needs the trait CLAIM", rule->code);
            count++;
        }
    }
    ck_assert_uint_gt(count, 40);
}
END_TEST

START_TEST(a_fault_or_a_topic_keeps_its_name)
{
    ck_assert(strcmp(rule_as_broken("double free").text, "double free") == 0);
    ck_assert(strcmp(rule_as_broken("RPC count").text, "RPC count") == 0);
    ck_assert(strcmp(rule_as_broken(SIM_LOOP_RULE).text, SIM_LOOP_RULE) == 0);
    ck_assert(strcmp(rule_as_broken("never freed").text, "never freed") == 0);
    ck_assert(strcmp(rule_as_broken("").text, "") == 0);
}
END_TEST

START_TEST(an_unknown_name_of_several_words_is_a_statement)
{
    struct broken_rule broken = rule_as_broken("servers converge");
    ck_assert_str_eq(broken.text, "breaks \"servers converge\"");
}
END_TEST

SUITE(tester_broken_rules)
{
    Suite *suite = suite_create("tester_broken_rules");
    TCase *names = tcase_create("names");
    tcase_add_test(names, each_statement_is_said_to_be_broken);
    tcase_add_test(names, a_fault_or_a_topic_keeps_its_name);
    tcase_add_test(names, an_unknown_name_of_several_words_is_a_statement);
    suite_add_tcase(suite, names);
    return suite;
}
