/* test_script.c - playing tapes without the test
 * (tester/cluster/tape/script.h). Layer: tests. */
#include "tests/support/suites.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/random.h"
#include "tester/cluster/calls/calls.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/tape/code.h"
#include "tester/cluster/tape/script.h"
#include "tester/cluster/tape/write.h"
#include "tests/support/reference.h"

static const struct verdict *run(uint64_t seed, void (*body)(struct cluster *))
{
    static struct verdict verdict;
    struct lab_test test = {.name = "T", .servers = 3, .body = body};
    struct lab_run options = {.seed = seed, .impl = reference_open()};
    lab_test_run(&test, &options, &verdict);
    return &verdict;
}

/* Record a run in a process of its own, as a process has one run. */
static FILE *record(void (*body)(struct cluster *))
{
    int status;
    FILE *file = tmpfile();
    ck_assert_ptr_nonnull(file);
    pid_t child = fork();
    if (child == 0) {
        char hash[17];
        tape_begin(fileno(file));
        const struct verdict *verdict = run(1, body);
        snprintf(hash, sizeof(hash), "%016" PRIx64, verdict->run.hash);
        struct tape_head head = {.test = (char[]){"T"},
                                 .servers = 3,
                                 .hash = hash,
                                 .line = verdict->line};
        _exit(head_write(file, &head) ? 0 : 1);
    }
    ck_assert_int_eq(waitpid(child, &status, 0), child);
    ck_assert_int_eq(status, 0);
    return file;
}

/* Read the tape, and return the hash of its run. */
static uint64_t read_tape(FILE *file)
{
    char error[512] = "";
    struct tape *tape = tape_read(file, "it", error, sizeof(error));
    ck_assert_msg(tape && script_read(tape, error, sizeof(error)), "%s", error);
    uint64_t hash = strtoull(tape_head(tape)->hash, NULL, 16);
    tape_close(tape);
    fclose(file);
    return hash;
}

/* ---- The same run --------------------------------------------------------*/

static void submit_some(struct cluster *c, void *argument)
{
    (void)argument;
    for (uint64_t value = 1000; value < 1020; value++) {
        submit(c, (int)lab_random(c, 3), value);
        sleep_ms(lab_random(c, 30));
    }
}

static void some_of_all(struct cluster *c)
{
    agree(c, 1, ALL_SERVERS, RETRY);
    struct helper *first = spawn(c, submit_some, NULL);
    struct helper *helpers[] = {first, spawn(c, submit_some, NULL)};
    set_reliable(c, false);
    crash(c, 1);
    set_clock(c, 2, 9, 10);
    agree(c, 2, 2, RETRY);
    restart(c, 1);
    restart(c, 0);
    join(helpers[0]);
    join(helpers[1]);
    set_reliable(c, true);
    control_flows(c);
    set_links(c, 1, SERVER(0) | SERVER(2), FLOW_HOLD);
    sleep_ms(500);
    release_flow(c, 1, 0, FLOW_BOTH);
    set_links(c, 1, SERVER(0) | SERVER(2), FLOW_PASS);
    agree(c, 3, ALL_SERVERS, RETRY);
}

START_TEST(what_a_test_does_gives_the_same_run_without_the_test)
{
    uint64_t hash = read_tape(record(some_of_all));
    const struct verdict *verdict = run(1, script_play);
    ck_assert_int_eq(verdict->kind, VERDICT_PASS);
    ck_assert_uint_eq(verdict->run.hash, hash);
}
END_TEST

/* ---- Checks --------------------------------------------------------------*/

static void fails(struct cluster *c)
{
    agree(c, 1, ALL_SERVERS, RETRY);
    REQUIRE(c, rpc_count(c) == 0, "no messages", "there are %d", 7);
}

START_TEST(a_check_that_failed_fails_again)
{
    uint64_t hash = read_tape(record(fails));
    const struct verdict *verdict = run(1, script_play);
    ck_assert_int_eq(verdict->kind, VERDICT_FAIL);
    ck_assert_str_eq(verdict->rule, "no messages");
    ck_assert_str_eq(verdict->what, "there are 7");
    ck_assert_uint_eq(verdict->run.hash, hash);
}
END_TEST

/* The check is not on the tape, so nobody knows whether this run meets it. */
START_TEST(a_check_that_failed_accuses_no_other_run)
{
    read_tape(record(fails));
    const struct verdict *verdict = run(2, script_play);
    ck_assert_int_eq(verdict->kind, VERDICT_NOT_APPLICABLE);
    ck_assert_str_eq(verdict->rule, "no messages");
}
END_TEST

/* ---- Other tapes ---------------------------------------------------------*/

static FILE *changed;
static uint8_t buffer[BUFFER_BYTES];

static bool turn(struct coder *coder)
{
    fwrite(buffer, 1, (size_t)(coder->at - buffer), changed);
    coder->at = buffer;
    return true;
}

/* Copy a tape, but leave out some of what the test did, and do some twice. */
static FILE *change(FILE *file, uint64_t seed)
{
    static struct coder coder = {
        .turn = turn, .at = buffer, .end = buffer + sizeof(buffer)};
    char error[512] = "";
    uint64_t draws = 0;
    const struct event *event;
    struct tape *tape = tape_read(file, "it", error, sizeof(error));
    struct tape_head head = *tape_head(tape);
    changed = tmpfile();
    fputs(TAPE_BEGINS, changed);
    while ((event = tape_next(tape))) {
        bool changes = event->kind == EVENT_STEP || event->kind == EVENT_CALL ||
                       (event->kind == EVENT_THREAD &&
                        strcmp(event->step.name, "begin") != 0);
        uint64_t draw = random_below(random_at(seed, draws++), 10);
        for (int i = !changes || draw > 1 ? 1 : 2 * (int)draw; i > 0; i--) {
            struct event copy = *event;
            code_event(&coder, &copy);
        }
    }
    turn(&coder);
    ck_assert(head_write(changed, &head));
    tape_close(tape);
    fclose(file);
    return changed;
}

/* Whatever the order of calls: none that the harness or the contract of a Raft
 * forbids is made. */
START_TEST(calls_that_are_missing_or_repeated_accuse_nobody)
{
    read_tape(change(record(some_of_all), (uint64_t)_i));
    const struct verdict *verdict = run(1, script_play);
    ck_assert_msg(verdict->kind == VERDICT_PASS, "%s: %s",
                  verdict_text(verdict->kind), verdict->what);
}
END_TEST

START_TEST(a_step_that_no_test_can_do_is_refused)
{
    static const struct step_arg to_9[] = {{"other", 9, NULL}, {NULL, 0, NULL}};
    static const struct step_arg none[] = {{NULL, 0, NULL}};
    const struct {
        struct event event;
        const char *message;
    } wrong[] = {
        {{.kind = EVENT_STEP, .server = 9, .step = {"crash", none}},
         "has a step 'crash' that its cluster does not allow"},
        {{.kind = EVENT_STEP, .server = 0, .step = {"share_random", to_9}},
         "has a step 'share_random' that its cluster does not allow"},
        {{.kind = EVENT_STEP, .server = 0, .step = {"share_random", none}},
         "has a step 'share_random' that its cluster does not allow"},
        {{.kind = EVENT_STEP, .server = -1, .step = {"explode", none}},
         "has a step 'explode', which cannot be repeated"},
    };
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        struct call call;
        char error[128] = "";
        ck_assert(
            !call_of_event(&wrong[i].event, 3, &call, error, sizeof(error)));
        ck_assert_str_eq(error, wrong[i].message);
    }
}
END_TEST

SUITE(tester_script)
{
    Suite *suite = suite_create("tester_script");
    TCase *runs = tcase_create("runs"), *tapes = tcase_create("tapes");
    tcase_add_test(runs, what_a_test_does_gives_the_same_run_without_the_test);
    tcase_add_test(runs, a_check_that_failed_fails_again);
    tcase_add_test(runs, a_check_that_failed_accuses_no_other_run);
    tcase_add_loop_test(runs, calls_that_are_missing_or_repeated_accuse_nobody,
                        0, 10);
    tcase_add_test(tapes, a_step_that_no_test_can_do_is_refused);
    suite_add_tcase(suite, runs);
    suite_add_tcase(suite, tapes);
    return suite;
}
