/* test_scenario.c - scenario files: what is read, and what is said of wrong
 * ones. Layer: tests. */
#include <stdlib.h>
#include <string.h>

#include "tester/cluster/scenario/format/scenario.h"
#include "tests/support/suites.h"
#include <check.h>

/* ---- Wrong files --------------------------------------------------------*/

#define HEAD                                                                   \
    "{\"format\": \"raftlab-scenario/1\", \"title\": \"t\", \"servers\": 3,\n"
#define STEPS(steps) HEAD "\"steps\": [\n" steps "]}"
#define CRASH        "{\"do\": \"crash\", \"server\": 1}"

static const struct {
    const char *text, *message;
} wrong[] = {
    {"", "f:1: the file ends too early: is a bracket not closed, or the end "
         "lost?"},
    {HEAD "\"steps\": [\n" CRASH ",",
     "f:3: the file ends too early: is a bracket not closed, or the end lost?"},
    {"[]", "f:1: must be an object: { ... }"},
    {STEPS(CRASH ",\n\"stand\""), "f:4: steps[1]: must be an object: { ... }"},
    {"{}", "f:1: the key \"format\" is missing"},
    {"{\"format\": \"raftlab-scenario/2\"}",
     "f:1: format: needs a newer raftlab; this one reads up to "
     "\"raftlab-scenario/1\""},
    {"{\"format\":\n\"raftlab-scenario/0\"}",
     "f:1: format: must be \"raftlab-scenario/1\", the only format that this "
     "raftlab can read"},
    {HEAD "\n\"title\": \"u\"}",
     "f:3: a key appears twice in one object: delete one"},
    {HEAD "\"stepps\": []}",
     "f:2: stepps: there is no such key; the keys here are: format, title, "
     "lab, like, servers, names, groups, clerks, voters, first_groups, seed, "
     "seeds, test_seed, rotation, policy, network, drops, unreachable, "
     "watch_saves, watch_silences, no_snapshots, draw_snapshots, "
     "draw_delay_ms, "
     "snapshot_every, service, max_raft_state, steps, then_ms, breaks, "
     "minimal, origin"},
    {HEAD "\"steps\": []}", "f:2: steps: must be a list of 1 to 1000 steps"},
    {HEAD "\"seed\": \"-1\"}",
     "f:2: seed: must be a number from 0 to 18446744073709551615, in quotes"},
    {HEAD "\"seed\": \"18446744073709551616\"}",
     "f:2: seed: must be a number from 0 to 18446744073709551615, in quotes"},
    {STEPS(CRASH ",\n{\"do\": \"smash\", \"server\": 1}"),
     "f:4: steps[1].do: there is no such step; did you mean \"crash\"?"},
    {STEPS("{\"do\": \"begin_get\", \"clerk\": 0, \"key\": \"x\"}"),
     "f:3: steps[0].clerk: add \"clerks\": 2 beside \"servers\""},
    {HEAD "\"clerks\": 2, \"steps\": [{\"do\": \"begin_get\", \"clerk\": 2}]}",
     "f:2: steps[0].clerk: must be a whole number from 0 to 1"},
    {STEPS("{\"do\": \"crash\"}"),
     "f:3: steps[0]: the key \"server\" is missing"},
    {STEPS("{\"do\": \"crash\",\n\"server\": 3}"),
     "f:4: steps[0].server: there is no server 3; the scenario has servers 0 "
     "to 2"},
    {STEPS("{\"do\": \"crash\", \"server\": 1e99}"),
     "f:3: steps[0].server: must be the number of a server, 0 to 2"},
    {STEPS("{\"do\": \"crash\", \"server\": 99999999999999999999}"),
     "f:3: the number is too large"},
    {STEPS("{\"do\": \"crash\", \"server\": 1, \"with\": [2]}"),
     "f:3: steps[0].with: there is no such key; the keys here are: do, server, "
     "at_ns, may_refuse, note"},
    {STEPS("{\"do\": \"elect\", \"server\": 1, \"with\": [2,\n2]}"),
     "f:4: steps[0].with[1]: server 2 is in the list already"},
    {STEPS("{\"do\": \"elect\", \"server\": 1, \"with\": [1]}"),
     "f:3: steps[0].with[0]: leave out server 1: the list has the other "
     "servers"},
    {STEPS("{\"do\": \"release\", \"from\": 0, \"to\": 1, \"command\": \"a\"}"),
     "f:3: steps[0].command: no step before this one submits a command 'a'"},
    {STEPS("{\"do\": \"submit\", \"server\": 0, \"command\": \"x y\"}"),
     "f:3: steps[0].command: must be the name of a command: 1 to 23 letters, "
     "digits, - or _, in quotes"},
    {STEPS("{\"do\": \"get\", \"server\": 0},\n"
           "{\"do\": \"submit\", \"server\": 0, \"command\": \"a\"}"),
     "f:4: steps[1]: a scenario has steps of clerks (append, get), or steps "
     "without a service (submit, snapshot, agree), not both"},
    {STEPS("{\"do\": \"agree\", \"with\": [1], \"command\": \"a\"}"),
     "f:3: steps[0].with: must be a majority of the 3 servers: fewer never "
     "agree"},
    {STEPS("{\"do\": \"submit\", \"server\": 0, \"command\": \"a\", "
           "\"count\": 1000, \"bytes\": 3000}"),
     "f:3: steps[0]: a burst has at most 2000 commands, and 2 MiB "
     "in all: lower \"count\" or \"bytes\""},
    {STEPS("{\"do\": \"lead\", \"server\": 0, \"reach\": [1], \"until\": "
           "\"a save\"}"),
     "f:3: steps[0]: add \"ms\": the step ends then if the event "
     "has not come"},
    {STEPS("{\"do\": \"wait\", \"ms\": 5, \"nth\": 2}"),
     "f:3: steps[0]: add \"until\": it names the event that "
     "\"nth\" counts"},
    {STEPS("{\"do\": \"elect\", \"server\": 0, \"with\": [1], "
           "\"silent\": true, \"ms\": 5}"),
     "f:3: steps[0]: leave out \"ms\": a silent leader does not "
     "run in this step"},
    {STEPS("{\"do\": \"slow\", \"server\": 0, \"part\": \"disk\", "
           "\"ms\": 2001}"),
     "f:3: steps[0]: a part needs at most 2000 ms: lower \"ms\""},
    {STEPS("{\"do\": \"links\", \"from\": [], \"to\": [1], \"state\": "
           "\"cut\"}"),
     "f:3: steps[0]: \"from\" and \"to\" must each name at least "
     "one server"},
    {STEPS("{\"do\": \"catch_up\", \"with\": [1]}"),
     "f:3: steps[0].with: must be a majority of the 3 servers: "
     "fewer never agree"},
    {STEPS("{\"do\": \"increment\", \"server\": 0}"),
     "f:3: steps[0]: this step needs another \"service\": kvraft "
     "has append, put and get, kvraft1 has put and get, and rsm "
     "has increment"},
    {STEPS("{\"do\": \"cut\", \"server\": 1}"),
     "f:3: steps[0]: the key \"at_ns\" is missing"},
    {STEPS(CRASH ",\n{\"do\": \"cut\", \"server\": 1, \"at_ns\": 5}"),
     "f:4: steps[1]: either all steps have \"at_ns\", or none; leave it out "
     "here, or give the steps above their times"},
    {STEPS("{\"do\": \"cut\", \"server\": 1, \"at_ns\": 3000000000001}"),
     "f:3: steps[0].at_ns: must be a whole number from 1 to 3000000000000, "
     "nanoseconds"},
    {STEPS("{\"do\": \"cut\", \"server\": 1, \"at_ns\": 5},\n"
           "{\"do\": \"crash\", \"server\": 1, \"at_ns\": 4}"),
     "f:4: steps[1].at_ns: must not be before the step above"},
    {STEPS("{\"do\": \"crash\", \"server\": 1, \"note\": \"\\u001b[2J\"}"),
     "f:3: steps[0].note: must be one line of text, in quotes"},
};

START_TEST(a_wrong_file_leads_to_one_line)
{
    struct scenario scenario;
    char error[SCENARIO_ERROR_BYTES];
    ck_assert(
        !scenario_parse("f", bytes_of_text(wrong[_i].text), &scenario, error));
    ck_assert_str_eq(error, wrong[_i].message);
}
END_TEST

START_TEST(a_file_that_is_not_there_has_a_reason)
{
    struct scenario scenario;
    char error[SCENARIO_ERROR_BYTES];
    ck_assert(!scenario_read("/nowhere/f.json", &scenario, error));
    ck_assert_str_eq(error, "/nowhere/f.json: No such file or directory");
    ck_assert(!scenario_read("/dev/zero", &scenario, error));
    ck_assert_str_eq(
        error,
        "/dev/zero: the file is larger than 256 KiB, the limit for a scenario");
}
END_TEST

/* ---- Right files --------------------------------------------------------*/

static const char whole[] =
    "{ \"format\": \"raftlab-scenario/1\",\n"
    "  \"title\": \"all that a file can have\",\n"
    "  \"servers\": 3,\n"
    "  \"seed\": \"18446744073709551615\",\n"
    "  \"policy\": \"pct\",\n"
    "  \"network\": {\"latency_us\": [200, 600]},\n"
    "  \"steps\": [\n"
    "    {\"do\": \"elect\", \"server\": 0, \"with\": [1, 2], \"silent\": "
    "true},\n"
    "    {\"do\": \"stand\", \"server\": 2, \"with\": [0], \"hold\": [1]},\n"
    "    {\"do\": \"lead\", \"server\": 0, \"reach\": []},\n"
    "    {\"do\": \"submit\", \"server\": 0, \"command\": \"a\", \"note\": "
    "\"n\"},\n"
    "    {\"do\": \"release\", \"from\": 0, \"to\": 1, \"command\": \"a\"},\n"
    "    {\"do\": \"crash\", \"server\": 0},\n"
    "    {\"do\": \"crash_at\", \"server\": 1, \"point\": \"before save\", "
    "\"nth\": 2},\n"
    "    {\"do\": \"restart\", \"server\": 0},\n"
    "    {\"do\": \"snapshot\", \"server\": 0},\n"
    "    {\"do\": \"agree\", \"with\": [0, 1], \"command\": \"b\"}],\n"
    "  \"breaks\": {\"verdict\": \"fail\", \"rule\": \"r\", \"at_step\": 6, "
    "\"index\": 1},\n"
    "  \"minimal\": \"m\",\n"
    "  \"origin\": {\"by\": \"search\", \"impl\": \"i\", \"raftlab\": \"0\", "
    "\"hash\": \"h\"} }\n";

static const char timed[] =
    "{ \"format\": \"raftlab-scenario/1\",\n"
    "  \"title\": \"the timed form\",\n"
    "  \"servers\": 3,\n"
    "  \"steps\": [\n"
    "    {\"do\": \"drop\", \"from\": 0, \"to\": 1, \"message\": \"reply\", "
    "\"at_ns\": 1},\n"
    "    {\"do\": \"submit\", \"server\": 0, \"command\": \"a\", \"at_ns\": "
    "2},\n"
    "    {\"do\": \"crash\", \"server\": 0, \"at_ns\": 3},\n"
    "    {\"do\": \"restart\", \"server\": 0, \"at_ns\": 3},\n"
    "    {\"do\": \"cut\", \"server\": 0, \"at_ns\": 4},\n"
    "    {\"do\": \"connect\", \"server\": 0, \"at_ns\": 3000000000000}] }\n";

static const char clerks[] =
    "{ \"format\": \"raftlab-scenario/1\",\n"
    "  \"title\": \"calls of clerks\",\n"
    "  \"servers\": 3,\n"
    "  \"steps\": [\n"
    "    {\"do\": \"append\", \"server\": 0, \"command\": \"a\"},\n"
    "    {\"do\": \"get\", \"server\": 0, \"reach\": [1]}] }\n";

static const char *const files[] = {whole, timed, clerks};

START_TEST(what_is_written_reads_back)
{
    struct scenario scenario;
    char error[SCENARIO_ERROR_BYTES];
    char *text = NULL;
    size_t size = 0;
    ck_assert_msg(
        scenario_parse("f", bytes_of_text(files[_i]), &scenario, error), "%s",
        error);
    FILE *to = open_memstream(&text, &size);
    scenario_write(&scenario, to);
    fclose(to);
    ck_assert_str_eq(text, files[_i]);
    free(text);
    scenario_release(&scenario);
}
END_TEST

/* ---- Sentences ----------------------------------------------------------*/

static const struct {
    struct scenario_step step;
    const char *says;
} sentences[] = {
    {{.kind = DO_ELECT, .server = 0, .with = 2},
     "server 0 is elected leader by server 1"},
    {{.kind = DO_ELECT, .server = 0, .with = 0, .silent = true},
     "server 0 is elected leader by no server, but stays silent"},
    {{.kind = DO_SUBMIT, .server = 0, .command = "a"},
     "server 0, as leader, takes command a"},
    {{.kind = DO_SUBMIT, .server = 0, .command = "a", .reach = 14},
     "server 0, as leader, takes command a, and reaches servers 1, 2 and 3"},
    {{.kind = DO_CRASH_AT, .server = 1, .point = AFTER_REPLY, .nth = 2},
     "server 1 will crash after reply number 2 from now"},
    {{.kind = DO_CUT, .server = 1, .at_ns = 1500000000},
     "at 1.500000 s: server 1 is cut off from all others"},
};

START_TEST(a_step_is_a_sentence)
{
    char text[256], cut[5];
    step_sentence(&sentences[_i].step, text, sizeof(text));
    ck_assert_str_eq(text, sentences[_i].says);
    step_sentence(&sentences[_i].step, cut, sizeof(cut));
    ck_assert(strncmp(cut, text, 4) == 0 && cut[4] == '\0');
}
END_TEST

START_TEST(settings_that_steps_need_are_named)
{
    char text[128] = "";
    FILE *to = fmemopen(text, sizeof(text), "w");
    struct scenario scenario = {.servers = 3, .seed = 7};
    scenario.snapshot_every = SCENARIO_SNAPSHOTS_NEVER;
    scenario_print_settings(&scenario, to);
    scenario.snapshot_every = 80;
    scenario.voters = 3;
    scenario_print_settings(&scenario, to);
    fclose(to);
    ck_assert_str_eq(text,
                     "      with \"voters\": [0, 1], \"snapshot_every\": 80\n");
}
END_TEST

static const struct {
    const char *keys;
    enum scenario_form form;
} forms[] = {
    {"\"steps\": [{\"do\": \"crash\", \"server\": 0}]", SCENARIO_STEERED},
    {"\"groups\": 2, \"steps\": [{\"do\": \"join\", \"group\": 1}]",
     SCENARIO_SHARDED},
    {"\"steps\": [{\"do\": \"crash\", \"server\": 0, \"at_ns\": 1}]",
     SCENARIO_TIMED},
    {"\"like\": \"T\", \"steps\": [{\"do\": \"crash\", \"server\": 0}]",
     SCENARIO_LIKE},
};

START_TEST(the_reader_derives_the_form)
{
    char text[256], error[SCENARIO_ERROR_BYTES];
    struct scenario scenario;
    snprintf(text, sizeof(text),
             "{\"format\": \"raftlab-scenario/1\", \"title\": \"t\", "
             "\"servers\": 3, %s}",
             forms[_i].keys);

    ck_assert_msg(scenario_parse("f", bytes_of_text(text), &scenario, error),
                  "%s", error);
    ck_assert_int_eq(scenario.form, forms[_i].form);
    scenario_release(&scenario);
}
END_TEST

SUITE(tester_scenario)
{
    Suite *suite = suite_create("tester_scenario");
    TCase *cases = tcase_create("files");
    tcase_add_loop_test(cases, a_wrong_file_leads_to_one_line, 0,
                        sizeof(wrong) / sizeof(wrong[0]));
    tcase_add_test(cases, a_file_that_is_not_there_has_a_reason);
    tcase_add_test(cases, settings_that_steps_need_are_named);
    tcase_add_loop_test(cases, the_reader_derives_the_form, 0,
                        sizeof(forms) / sizeof(forms[0]));
    tcase_add_loop_test(cases, what_is_written_reads_back, 0, 3);
    tcase_add_loop_test(cases, a_step_is_a_sentence, 0,
                        sizeof(sentences) / sizeof(sentences[0]));
    suite_add_tcase(suite, cases);
    return suite;
}
