/* test_puppet.c - a puppet may use only what its server or clerk was given.
 * Layer: tests. */
#include <stdio.h>
#include <string.h>

#include "tester/run/judge/puppet.h"
#include "tests/support/bare_lab.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

enum { SERVERS = 3, CLERKS = SERVERS /* their node */ };

#define REFUSED "uses what its server or clerk was not given"

/* An act that is allowed goes on to read arguments, which these lack. */
#define ALLOWED "ends before the test does"

static const struct attempt {
    enum role service;
    int node;
    enum door_act act;
    const char *end; /* the only content of the transcript; NULL: none */
    const char *refusal;
} attempts[] = {
    {0, 0, DOOR_RPC, "0-1/1", ALLOWED},
    {0, 0, DOOR_SEND, "0-1/1", ALLOWED},
    {0, 0, DOOR_RPC, "1-0/1", REFUSED},
    {0, 0, DOOR_SEND, "1-0/1", REFUSED},
    {0, 0, DOOR_RPC, "unknown", REFUSED},
    {ROLE_KV, CLERKS, DOOR_RPC, "of clerk 2", ALLOWED},
    {ROLE_KV, CLERKS, DOOR_RPC, "2-0/1", REFUSED},
    {ROLE_KV, 2, DOOR_RPC, "of clerk 2", REFUSED},

    {0, 0, DOOR_SAVE, NULL, ALLOWED},
    {0, 0, DOOR_SAVE_STATE, NULL, ALLOWED},
    {0, 0, DOOR_SAVE_END, NULL, ALLOWED},
    {0, 0, DOOR_BEGIN_WRITE, NULL, ALLOWED},
    {0, 0, DOOR_PUT, NULL, ALLOWED},
    {ROLE_KV, CLERKS, DOOR_SAVE, NULL, REFUSED},
    {ROLE_KV, CLERKS, DOOR_PUT, NULL, REFUSED},

    {0, 0, DOOR_TAKE, NULL, REFUSED},
    {ROLE_KV, 0, DOOR_EXECUTE, NULL, REFUSED},
    {ROLE_KV, 0, DOOR_RESTORE, NULL, REFUSED},
    {ROLE_RSM, 0, DOOR_EXECUTE, NULL, ALLOWED},
    {ROLE_RSM, 0, DOOR_RESTORE, NULL, ALLOWED},
};

static const struct attempt *attempt;
static int transcript_fd;

static void replay_attempt(void *)
{
    door_replay(transcript_fd, NULL, puppet_play);
    puppet_play(attempt->act);
    sim_fail(SIM_FAILED, "the act has read no argument");
}

static void try_on_node(struct lab *lab)
{
    struct sim_node *clerks = sim_node_new("clerks", CLERKS);
    sim_node_boot(clerks);
    labrpc_end_new(lab->net, "of clerk 2");
    labrpc_assign_end(lab->net, "of clerk 2", SERVERS + 2, 0);

    sim_node_call(attempt->node == CLERKS ? clerks
                                          : lab->servers[attempt->node].node,
                  "puppet", replay_attempt, NULL);
}

START_TEST(an_act_with_what_belongs_to_others_is_refused)
{
    attempt = &attempts[_i];
    FILE *file = tmpfile();
    if (attempt->end) {
        fputc((int)strlen(attempt->end) + 1, file);
        fwrite(attempt->end, 1, strlen(attempt->end) + 1, file);
    }
    rewind(file);
    transcript_fd = fileno(file);

    struct lab_test test = {.servers = SERVERS, .service = attempt->service};
    const struct verdict *verdict = bare_lab_run(&test, try_on_node);

    ck_assert_msg(verdict->run.end == SIM_MISUSE &&
                      strstr(verdict->run.what, attempt->refusal),
                  "%s: %s", sim_end_text(verdict->run.end), verdict->run.what);
    fclose(file);
}
END_TEST

SUITE(tester_puppet)
{
    Suite *suite = suite_create("tester_puppet");
    TCase *all = tcase_create("acts");
    add_table_test(all, an_act_with_what_belongs_to_others_is_refused,
                   attempts);
    suite_add_tcase(suite, all);
    return suite;
}
