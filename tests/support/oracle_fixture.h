/* oracle_fixture.h - an oracle of three servers, and the events that it sees.
 * Layer: tests. */
#ifndef TESTS_SUPPORT_ORACLE_FIXTURE_H
#define TESTS_SUPPORT_ORACLE_FIXTURE_H

#include <check.h>
#include <stdio.h>
#include <string.h>

#include "tester/cluster/oracle/oracle.h"

enum { SERVERS = 3 };

static struct oracle *oracle;
static char first_rule[64]; /* the first rule broken; "" none */
static char sentence[512];

static inline void rule_broken(void *context, const char *rule,
                               const char *what)
{
    (void)context;
    if (first_rule[0] == '\0') {
        snprintf(first_rule, sizeof(first_rule), "%s", rule);
        snprintf(sentence, sizeof(sentence), "%s", what);
    }
}

static const struct bytes none;

static inline void set_up(void)
{
    first_rule[0] = '\0';
    oracle = oracle_new(0, SERVERS, rule_broken, NULL);
    for (int i = 0; i < SERVERS; i++) {
        oracle_boot(oracle, i, none);
    }
}

static inline void tear_down(void)
{
    oracle_free(oracle);
}

/* ---- Events -------------------------------------------------------------*/

static inline void state(int server, bool leads, uint64_t term)
{
    struct oracle_call call = oracle_call_begins(oracle, server);
    oracle_saw_state(oracle, &call, (struct raft_state){leads, term});
}

static inline void start(int server, uint64_t index, uint64_t term)
{
    struct oracle_call call = oracle_call_begins(oracle, server);
    oracle_saw_start(oracle, &call, (struct raft_start){true, index, term});
}

static inline void apply(int server, uint64_t index, uint64_t value)
{
    struct bytes command = command_pack((struct command){value, COMMAND_BYTES});
    oracle_saw_command(oracle, server, index, command);
    bytes_free(&command);
}

static inline void apply_up_to(int server, uint64_t last)
{
    uint64_t first = oracle_applied(oracle, server) + 1;
    for (uint64_t index = first; index <= last; index++) {
        apply(server, index, 100 + index);
    }
}

static inline void deliver(int server, uint64_t index, struct bytes snapshot)
{
    oracle_saw_snapshot(oracle, server, index, snapshot);
}

static inline void report(int server, uint64_t term, enum lab_role role,
                          uint64_t commit, uint64_t last)
{
    struct lab_state_report said = {server, term, role, commit, last};
    oracle_saw_report(oracle, &said);
}

static inline void expect_lawful(void)
{
    ck_assert_msg(first_rule[0] == '\0', "%s: %s", first_rule, sentence);
}

static inline void expect(const char *rule)
{
    ck_assert_str_eq(first_rule, rule);
    ck_assert_uint_gt(strlen(sentence), 10);
}

#endif
