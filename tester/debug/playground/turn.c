/* turn.c - answers one request of the page, in a process of its own.
 * Layer: tester/debug/playground. See turn.h. */
#include "tester/debug/playground/turn.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/owned.h"
#include "labrpc/flow.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/scenario/scenario_test.h"
#include "tester/cluster/scenario/steered/play.h"
#include "tester/debug/diagnose/diagnosis.h"
#include "tester/debug/playground/solution.h"
#include "tester/debug/playground/timers.h"
#include "tester/debug/view/picture.h"
#include "tester/debug/view/quote.h"
#include "tester/run/report/findings.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/interrupt.h"

enum {
    CPU_S = 5, /* somebody is waiting; 1000 steps take less than 1 s */
    TAPE_BYTES = 64 << 20,
    HELD_MAX = 40, /* messages that are listed after a step, the oldest ones */
    TEXT_BYTES = 1 << 16,
};

/* The name under which the page saves it. */
static const char scenario_name[] = "playground.json";

/* Put what the page needs on the tape. Such events do not change the hash. */
static void tell_step_end(const struct scenario_step *,
                          const enum play_result *result, const char *why)
{
    struct flow_message message;
    if (!result) {
        return;
    }
    for (size_t at = 0;
         at < HELD_MAX && flow_kept(lab_running()->net, at, &message); at++) {
        tell_thread("held", ARGS(NUMBER("call", message.call),
                                 NUMBER("is_reply", message.is_reply)));
    }
    tell_thread("step_end", ARGS(WORD("refused", *result != PLAYED, why)));
}

static void write_picture(const struct options *options, struct tape *tape,
                          const struct variables *variables, FILE *to)
{
    char again[PATH_MAX] = "";
    FILE *command = fmemopen(again, sizeof(again) - 1, "w");
    if (command) {
        print_command(options, "run", scenario_name, NULL, command);
        fclose(command);
    }
    struct page page = picture_page(tape, again, options);
    page.whole.variables = variables;
    putc(',', to);
    page_write_runs(&page, to);
}

/* A story also stops at a forbidden step that has done no harm yet. */
static void write_cause(struct runner_job job, const struct verdict *verdict,
                        bool is_story, FILE *to)
{
    static struct diagnosis diagnosis;
    const struct findings *findings = &diagnosis.findings;
    struct diagnosis_options asked = {.verdict = verdict,
                                      .with_place = is_story};
    if (verdict->kind == VERDICT_FAIL) {
        diagnosis = diagnosis_of(job, asked);
        OWNED char *lines = findings_text(findings, "", 0);
        quote_member("cause", lines, TEXT_BYTES, to);
    } else if (is_story) {
        asked.scope = DIAGNOSE_STEPS;
        diagnosis = diagnosis_of(job, asked);
    }
    if (is_story && findings->step[0] != '\0') {
        fprintf(to, ",\"forbidden\":{\"at\":%" PRIu64 ",\"server\":%d",
                findings->at / SIM_US, findings->server);
        quote_member("what", findings->step, TEXT_BYTES, to);
        quote_member("place", findings->place, TEXT_BYTES, to);
        putc('}', to);
    }
}

/* With the seed and policy of "raftlab run", so that the hash is the same. */
static void play(const struct options *options,
                 const struct implementation *impl, const struct lab_test *test,
                 enum turn_kind kind, FILE *to)
{
    static struct verdict verdict;
    const struct scenario *scenario = test->scenario;
    struct runner_job job = {
        .test = test,
        .run = {.seed = scenario->seed > 0 ? scenario->seed : 1,
                .settings.policy = (enum sim_policy)scenario->policy,
                .impl = implementation_raft(impl, test),
                .service = implementation_service(impl, test->service),
                .code_ran = implementation_code_text(impl, test)}};
    struct runner_options limits = {
        .limit_s = CPU_S, .trace_bytes = TAPE_BYTES, .stop = interrupt_watch()};
    if (kind == TURN_TIMERS) {
        timers_write(job, limits, to);
        return;
    }
    FILE *events = tmpfile();
    play_observe(tell_step_end);
    struct tape *tape =
        events ? picture_record(job, implementation_path(impl, test), limits,
                                events, &verdict)
               : NULL;
    if (tape) {
        fprintf(to, ",\"hash\":\"%016" PRIx64 "\"", verdict.run.hash);
        quote_member("output", verdict.output, TEXT_BYTES, to);
        write_cause(job, &verdict, kind == TURN_STORY, to);
        struct variables variables = {.note = NULL};
        if (kind != TURN_RUN) {
            solution_variables(options, impl, job, &verdict, &variables);
        }
        write_picture(options, tape, &variables, to);
        variables_free(&variables);
        tape_close(tape);
    } else {
        complain("the run could not be recorded: %s", strerror(errno));
    }
    if (events) {
        fclose(events);
    }
}

static void open_and_play(const struct options *options, const char *cache,
                          const struct digest *stamp, struct bytes text,
                          enum turn_kind kind, FILE *to)
{
    char error[SCENARIO_ERROR_BYTES];
    struct scenario scenario;
    struct implementation impl;
    if (!scenario_parse(scenario_name, text, &scenario, error)) {
        complain("%s", error);
        return;
    }
    if (scenario.form == SCENARIO_LIKE) {
        complain("the playground has only Raft's steps; use 'raftlab run'");
        scenario_release(&scenario);
        return;
    }
    scenario.checks_all = true;
    struct lab_test test =
        scenario_as_test(scenario_name, scenario_name, &scenario);
    if (solution_open(options, stamp, cache, &impl)) {
        fprintf(to, ",\"has_service\":%d,\"has_shards\":%d",
                impl.service && (impl.roles & ROLE_KV),
                impl.service && (impl.roles & ROLE_SHARDKV));
        if (implementation_has(&impl, &test)) {
            play(options, &impl, &test, kind, to);
        } else if (test.service == ROLE_KV && !impl.service) {
            complain("to play with your own key/value service, run "
                     "\"make play\" in kvraft/");
        } else if (test.service == ROLE_SHARDKV) {
            complain("to play with your own sharded service, run "
                     "\"make play\" in shardkv/");
        }
        implementation_close(&impl);
    }
    scenario_release(&scenario);
}

void turn_take(const struct options *options, const char *cache,
               enum turn_kind kind, struct bytes scenario, FILE *to)
{
    static char text[TEXT_BYTES];
    /* Collect standard error in memory. If that fails, messages still reach the
     * terminal. */
    int messages = memfd_create("messages", MFD_CLOEXEC);
    bool collects = messages >= 0 && dup2(messages, STDERR_FILENO) >= 0;
    struct digest stamp = solution_stamp(options);
    fprintf(to, "{\"stamp\":\"%s\"", stamp.hex);
    if (kind != TURN_STAMP) {
        open_and_play(options, cache, &stamp, scenario, kind, to);
    }
    ssize_t size = collects ? pread(messages, text, TEXT_BYTES - 1, 0) : 0;
    text[size > 0 ? size : 0] = '\0';
    quote_member("messages", text, TEXT_BYTES, to);
    fputs("}\n", to);
}
