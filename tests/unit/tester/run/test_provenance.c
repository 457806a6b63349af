/* test_provenance.c - what justifies a claim to lead, an applied command and
 * the result of a get.
 * Layer: tests. The rules: docs/judge.md. */
#include <string.h>

#include "tester/cluster/harness/observe.h"
#include "tester/cluster/oracle/command.h"
#include "tester/cluster/oracle/oracle_members.h"
#include "tester/run/judge/provenance.h"
#include "tests/support/bare_lab.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

/* ---- Stories -------------------------------------------------------------*/

/* A story is a list of deeds. Those without a host are server 0's. */
struct deed {
    enum deed_kind {
        END,
        SENDS,    /* host, host: a one-way message */
        CALLS,    /* host, host: a request and its reply */
        SHIPS,    /* host, host: a one-way message with the command */
        SAYS,     /* term: a whole raft_get_state(), as a follower */
        LEADS,    /* term: the same as a leader */
        ASKED,    /* raft_get_state() begins */
        ANSWERS,  /* term, whether it leads: that call returns */
        ACCEPTS,  /* term: raft_start() of the command, as a leader */
        REFUSES,  /* the same as a follower */
        SAVES,    /* server: its state is the command */
        RESTARTS, /* server */
        APPLIES,  /* server: the command */
        INVOKES,  /* clerk, whether it is a get */
        RETURNS,  /* that call */
    } kind;
    int with[2];
};

struct story {
    const char *accusation; /* NULL: none. Only the last deed may cause it */
    struct deed deeds[8];
};

static const struct story *story;
static const struct deed *current;

static void get_state(uint64_t term, bool leads)
{
    struct event_call call = {.function = "raft_get_state", .client = -1};
    tell_call(0, &call);
    tell_got_state(0, &call, (struct raft_state){leads, term});
}

static void start(struct bytes command, struct raft_start result)
{
    struct event_call call = {
        .function = "raft_start", .client = -1, .value = command};
    tell_call(0, &call);
    tell_started(0, &call, result);
}

static void act(struct lab *lab, struct deed deed, struct bytes command)
{
    static struct event_call open;
    uint64_t term = (uint64_t)deed.with[0];

    switch (deed.kind) {
    case SENDS:
    case CALLS:
    case SHIPS:
        bare_lab_deliver(deed.with[0], deed.with[1],
                         deed.kind == SHIPS ? command : bytes_of_text("x"),
                         deed.kind == CALLS);
        break;
    case SAYS:
    case LEADS:
        get_state(term, deed.kind == LEADS);
        break;
    case ASKED:
        open = (struct event_call){.function = "raft_get_state", .client = -1};
        tell_call(0, &open);
        break;
    case ANSWERS:
        tell_got_state(0, &open, (struct raft_state){deed.with[1], term});
        break;
    case ACCEPTS:
    case REFUSES:
        start(command, (struct raft_start){deed.kind == ACCEPTS, 1, term});
        break;
    case SAVES:
        persister_save_state(lab->servers[deed.with[0]].wired.persister,
                             command);
        break;
    case RESTARTS:
        tell_step("start", deed.with[0], ARGS(NUMBER("life", 2)));
        break;
    case APPLIES:
        tell_apply(APPLY_TAKEN_BY_TESTER, deed.with[0],
                   &(struct apply_msg){.index = 1, .bytes = command});
        break;
    case INVOKES:
        open = (struct event_call){.function =
                                       deed.with[1] ? "clerk_get" : "clerk_put",
                                   .client = deed.with[0]};
        tell_call(-1, &open);
        break;
    default:
        tell_return(-1, &open);
    }
}

static void play(struct lab *lab)
{
    uint8_t command[COMMAND_BYTES];
    command_pack_plain(77, command);
    if (lab->test->voters) {
        oracle_allow_changes(lab->oracle, lab->test->voters);
    }

    for (current = story->deeds; current->kind != END; current++) {
        act(lab, *current, bytes_of(command, sizeof(command)));
    }
}

static void judge(const struct story *told, struct lab_test test)
{
    story = told;
    provenance_begin(&test);
    const struct verdict *verdict = bare_lab_run(&test, play);

    ck_assert_msg(provenance_broken() == (told->accusation != NULL), "%s",
                  verdict->run.what);
    if (!told->accusation) {
        ck_assert_msg(verdict->run.end == SIM_DONE, "%s", verdict->run.what);
        return;
    }
    ck_assert_int_eq(verdict->run.end, SIM_FAILED);
    ck_assert_msg(strstr(verdict->run.what, told->accusation), "%s",
                  verdict->run.what);
    ck_assert_int_eq(current[1].kind, END);
}

/* ---- Leaders -------------------------------------------------------------*/

#define ALONE_SINCE "but it has heard from only 0 of the other 2 servers since"

static const struct story claims[] = {
    /* Servers may agree beforehand on the first term, but on no other. */
    {NULL, {{LEADS, {1}}}},
    {"a majority has answered: server 0 says that it leads term "
     "2, " ALONE_SINCE,
     {{LEADS, {2}}}},
    {ALONE_SINCE, {{ACCEPTS, {2}}}},
    {NULL, {{SAYS, {2}}, {REFUSES, {2}}}},

    /* A request or a reply counts, if it comes from a server to this one. */
    {NULL, {{SENDS, {1, 0}}, {LEADS, {2}}}},
    {NULL, {{CALLS, {0, 2}}, {ACCEPTS, {2}}}},
    {ALONE_SINCE, {{SENDS, {0, 1}}, {CALLS, {1, 2}}, {LEADS, {2}}}},
    {ALONE_SINCE, {{SENDS, {3, 0}}, {LEADS, {2}}}},

    /* It must be newer than the last sign of a lower term. */
    {NULL, {{SAYS, {1}}, {SENDS, {1, 0}}, {LEADS, {2}}}},
    {ALONE_SINCE, {{SENDS, {1, 0}}, {SAYS, {1}}, {LEADS, {2}}}},
    {ALONE_SINCE, {{SAYS, {1}}, {SENDS, {1, 0}}, {SAYS, {1}}, {LEADS, {2}}}},
    {ALONE_SINCE,
     {{SENDS, {1, 0}}, {SAYS, {1}}, {SAYS, {2}}, {SAYS, {2}}, {LEADS, {2}}}},

    /* One election justifies every claim in its term, and none in the next. */
    {NULL,
     {{SENDS, {1, 0}},
      {SAYS, {2}},
      {LEADS, {2}},
      {ACCEPTS, {2}},
      {LEADS, {2}}}},
    {ALONE_SINCE, {{SENDS, {1, 0}}, {LEADS, {2}}, {LEADS, {3}}}},
    {ALONE_SINCE, {{SENDS, {1, 0}}, {ACCEPTS, {2}}, {LEADS, {3}}}},

    /* These say nothing of when the server was in a lower term. */
    {NULL, {{SENDS, {1, 0}}, {SAYS, {0}}, {LEADS, {2}}}},
    {NULL, {{SENDS, {1, 0}}, {REFUSES, {1}}, {LEADS, {2}}}},
    {NULL, {{SENDS, {1, 0}}, {SAYS, {1}}, {RESTARTS, {0}}, {LEADS, {2}}}},

    /* A result may be as old as its call, which others may overtake. */
    {NULL, {{ASKED, {0}}, {SENDS, {1, 0}}, {ANSWERS, {1}}, {LEADS, {2}}}},
    {NULL,
     {{ASKED, {0}},
      {SENDS, {1, 0}},
      {REFUSES, {0}},
      {ANSWERS, {1}},
      {LEADS, {2}}}},
    {NULL, {{SENDS, {1, 0}}, {ASKED, {0}}, {SAYS, {2}}, {ANSWERS, {2, true}}}},
    {NULL,
     {{SENDS, {1, 0}},
      {ASKED, {0}},
      {SAYS, {2}},
      {SAYS, {3}},
      {ANSWERS, {2, true}}}},
    {ALONE_SINCE,
     {{SENDS, {1, 0}}, {ASKED, {0}}, {SAYS, {1}}, {ANSWERS, {2, true}}}},
};

START_TEST(a_leader_has_heard_from_a_majority_since_a_lower_term)
{
    judge(&claims[_i], (struct lab_test){.servers = 3});
}
END_TEST

static const struct {
    struct lab_test test;
    struct story story;
} majorities[] = {
    {{.servers = 1}, {NULL, {{LEADS, {2}}}}},
    {{.servers = 4},
     {"only 1 of the other 3",
      {{SENDS, {1, 0}}, {SENDS, {1, 0}}, {LEADS, {2}}}}},
    {{.servers = 5}, {NULL, {{SENDS, {1, 0}}, {SENDS, {4, 0}}, {LEADS, {2}}}}},
    {{.servers = 5, .voters = 07}, {NULL, {{SENDS, {1, 0}}, {LEADS, {2}}}}},
    {{.servers = 5, .voters = 07},
     {"only 2 of the other 4",
      {{SENDS, {3, 0}}, {SENDS, {4, 0}}, {LEADS, {2}}}}},
    {{.servers = 3, .unordered = true}, {NULL, {{LEADS, {2}}}}},
    {{.servers = 3, .fixed_leader = true},
     {NULL, {{LEADS, {2}}, {APPLIES, {1}}}}},
};

START_TEST(the_test_says_whose_majority_counts)
{
    judge(&majorities[_i].story, majorities[_i].test);
}
END_TEST

/* ---- Commands ------------------------------------------------------------*/

#define NOT_BROUGHT "commands come by messages: server "
#define UNANSWERED  "no server has heard from a majority that had received it"

/* Server 0 accepts the command, and server 1 acknowledges it. */
/* clang-format off */
#define REPLICATED {ACCEPTS, {1}}, {SHIPS, {0, 1}}, {SENDS, {1, 0}}
/* clang-format on */

static const struct story commands[] = {
    {NULL, {REPLICATED, {APPLIES, {0}}, {APPLIES, {1}}}},
    {NULL, {REPLICATED, {SHIPS, {1, 2}}, {APPLIES, {2}}}},
    {NULL, {REPLICATED, {SHIPS, {0, 1}}, {APPLIES, {0}}}},

    /* The bytes must have reached this server, and not through a clerk. */
    {NOT_BROUGHT "0", {{APPLIES, {0}}}},
    {NOT_BROUGHT "2",
     {REPLICATED, {RESTARTS, {2}}, {CALLS, {0, 2}}, {APPLIES, {2}}}},
    {NOT_BROUGHT "2",
     {REPLICATED, {RESTARTS, {2}}, {SHIPS, {3, 2}}, {APPLIES, {2}}}},
    {NOT_BROUGHT "0", {{RESTARTS, {0}}, {REFUSES, {0}}, {APPLIES, {0}}}},

    /* A restart loses them, unless they are saved or come again. */
    {NOT_BROUGHT "0", {REPLICATED, {RESTARTS, {0}}, {APPLIES, {0}}}},
    {NOT_BROUGHT "1", {REPLICATED, {RESTARTS, {1}}, {APPLIES, {1}}}},
    {NULL, {REPLICATED, {SAVES, {1}}, {RESTARTS, {1}}, {APPLIES, {1}}}},
    {NULL, {REPLICATED, {RESTARTS, {1}}, {SHIPS, {0, 1}}, {APPLIES, {1}}}},
    {NULL, {{RESTARTS, {0}}, REPLICATED, {APPLIES, {0}}}},

    /* An answer counts only if its sender had the command by then. */
    {UNANSWERED, {{ACCEPTS, {1}}, {APPLIES, {0}}}},
    {UNANSWERED, {{ACCEPTS, {1}}, {SENDS, {1, 0}}, {APPLIES, {0}}}},
    {UNANSWERED,
     {{ACCEPTS, {1}},
      {SENDS, {1, 0}},
      {SAVES, {1}},
      {RESTARTS, {1}},
      {APPLIES, {0}}}},
};

START_TEST(an_applied_command_has_come_by_messages_and_was_acknowledged)
{
    judge(&commands[_i], (struct lab_test){.servers = 3});
}
END_TEST

/* ---- Clerks --------------------------------------------------------------*/

#define UNASKED "a get asks a server: clerk_get of clerk "

/* With three servers, clerk k is host 3 + k. */
static const struct story reads[] = {
    {NULL, {{INVOKES, {0, true}}, {CALLS, {3, 1}}, {RETURNS, {0}}}},
    {NULL,
     {{INVOKES, {5, true}}, {CALLS, {8, 1}}, {CALLS, {40, 1}}, {RETURNS, {0}}}},
    {NULL, {{INVOKES, {0, false}}, {RETURNS, {0}}}},
    {UNASKED "0", {{INVOKES, {0, true}}, {SENDS, {3, 1}}, {RETURNS, {0}}}},
    {UNASKED "0", {{CALLS, {3, 1}}, {INVOKES, {0, true}}, {RETURNS, {0}}}},
    {UNASKED "1", {{INVOKES, {1, true}}, {CALLS, {3, 1}}, {RETURNS, {0}}}},
};

START_TEST(a_get_returns_only_after_a_reply)
{
    judge(&reads[_i], (struct lab_test){.servers = 3, .service = ROLE_KV});
}
END_TEST

SUITE(tester_provenance)
{
    Suite *suite = suite_create("tester_provenance");
    TCase *all = tcase_create("stories");
    add_table_test(all, a_leader_has_heard_from_a_majority_since_a_lower_term,
                   claims);
    add_table_test(all, the_test_says_whose_majority_counts, majorities);
    add_table_test(all,
                   an_applied_command_has_come_by_messages_and_was_acknowledged,
                   commands);
    add_table_test(all, a_get_returns_only_after_a_reply, reads);
    suite_add_tcase(suite, all);
    return suite;
}
