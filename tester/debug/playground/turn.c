/* turn.c - answers one request of the page, in a process of its own.
 * Layer: tester/debug/playground. See turn.h. */
#include "tester/debug/playground/turn.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "labrpc/flow.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/scenario/live.h"
#include "tester/cluster/scenario/play.h"
#include "tester/cluster/scenario/scenario_test.h"
#include "tester/debug/diagnose/diagnosis.h"
#include "tester/debug/variables/variables.h"
#include "tester/debug/view/picture.h"
#include "tester/debug/view/quote.h"
#include "tester/run/process/runner.h"
#include "tester/run/report/findings.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/building.h"
#include "tester/run/setup/from_source.h"
#include "tester/run/setup/implementation.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"
#include "tester/util/seal.h"
#include "tester/util/text.h"

/* ---- The solution, as it is on disk now -----------------------------------*/

static struct options to_build(const struct options *options)
{
    return (struct options){.program = options->program,
                            .names = &options->impl,
                            .name_count = 1,
                            .grade = options->grade,
                            .weak_cage = true,
                            .quiet = true};
}

/* A text that changes whenever options->impl is edited. It is empty for the
 * reference, and for files that cannot be read. */
static struct digest solution_stamp(const struct options *options)
{
    struct digest stamp = {""};
    if (options->impl && from_source_applies(options->impl)) {
        struct submission submission;
        struct options build = to_build(options);
        if (building_read(&build, &submission)) {
            stamp = submission.hash;
        }
        submission_free(&submission);
    } else if (options->impl) {
        snprintf(stamp.hex, sizeof(stamp.hex), "%s",
                 hash_file_or_empty(options->impl).text);
    }
    return stamp;
}

/* A plug-in gets its name in the cache only after it has passed all checks, so
 * that later clicks can skip them. */
static bool build_and_check(const struct options *options, const char *cache,
                            const char *plugin)
{
    struct implementation impl;
    char *draft = text_of("%s/%d.so", cache, (int)getpid());
    struct options build = to_build(options), built = *options;
    build.output_path = built.impl = draft;
    folder_clear(cache, "*.so");
    bool usable = building_run(&build) == STATUS_PASSED &&
                  implementation_open(&built, &impl);
    if (usable) {
        implementation_close(&impl);
        if (rename(draft, plugin) != 0) {
            complain("cannot write %s: %s", plugin, strerror(errno));
            usable = false;
        }
    }
    free(draft);
    return usable;
}

/* Open the solution that has this stamp. Sources are compiled into the folder
 * `cache`, unless their plug-in is still there. False: the reason, such as the
 * compiler's messages, has been printed to standard error. */
static bool solution_open(const struct options *options,
                          const struct digest *stamp, const char *cache,
                          struct implementation *impl)
{
    if (!options->impl || !from_source_applies(options->impl)) {
        return implementation_open(options, impl);
    }
    if (stamp->hex[0] == '\0') {
        return false; /* solution_stamp() has said why */
    }
    char *plugin = text_of("%s/%s.so", cache, stamp->hex);
    bool opened = (access(plugin, F_OK) == 0 ||
                   build_and_check(options, cache, plugin)) &&
                  implementation_open_unprobed(plugin, false, impl);
    free(plugin);
    return opened;
}

/* Record the variables of a job that has ended with this verdict, as
 * variables_take() does. The build that reports lines is cached, too. A run
 * that had to be stopped leaves *variables as it is. */
static void solution_variables(const struct options *options,
                               const struct implementation *impl,
                               struct runner_job job,
                               const struct verdict *verdict,
                               struct variables *variables)
{
    struct options cached = *options, build = to_build(options);
    struct recordable solution = recordable_of(&cached, impl);
    /* It lies beside the plug-in, and is removed with that. */
    char *lined = text_of("%s.lines.so", impl->path);
    build.output_path = lined;
    build.lines = true;
    if (solution.impl && from_source_applies(options->impl) &&
        (access(lined, F_OK) == 0 || building_run(&build) == STATUS_PASSED)) {
        cached.lines_impl = lined;
    }
    if (!verdict_is_costly(verdict->kind)) {
        variables_take(variables, &solution, job, verdict->run.hash,
                       verdict->run.steps, WANT_WRITES);
    }
    recordable_close(&solution);
    free(lined);
}

/* ---- When each server would next send -------------------------------------*/

static const struct lab_test *played;

/* The run needs no tape, so that descriptor carries the answer. */
static void play_and_look(struct cluster *c)
{
    int ms[SCENARIO_SERVERS_MAX] = {0};
    played->body(c);
    live_look_ahead(c, ms);
    if (write(RUNNER_TRACE_FD, ms, sizeof(ms)) != (ssize_t)sizeof(ms)) {
        _exit(1); /* the page then gets no timers */
    }
}

static void run_without_tape(const struct runner_job *job,
                             struct verdict *verdict, void *context)
{
    struct lab_test test = *job->test;
    struct lab_run run = job->run;
    (void)context;
    close(RUNNER_VERDICT_FD);
    played = job->test;
    test.body = play_and_look;
    run.tape_fd = 0;
    lab_test_run(&test, &run, verdict);
}

/* Play the job's scenario in the cage, let all clocks run on while no message
 * arrives, and block until that is done. Then write the member "timers" of a
 * JSON object, after a comma: each server's milliseconds until its next
 * request, or -1 if it sends none. Writes nothing if the run does not get that
 * far. */
static void timers_write(struct runner_job job, struct runner_options limits,
                         FILE *to)
{
    int ms[SCENARIO_SERVERS_MAX];
    const struct scenario *scenario = job.test->scenario;
    /* Clocks stand still only between steps that have no groups or times. */
    FILE *answer = scenario->groups == 0 && scenario->steps[0].at_ns == 0
                       ? tmpfile()
                       : NULL;
    if (!answer) {
        return;
    }
    limits.child = run_without_tape;
    limits.copies = lab_test_copies(job.test);
    limits.unexplained = true;
    job.run.tape_fd = fileno(answer);
    free(runner_run_one(limits, &job, NULL));
    if (pread(fileno(answer), ms, sizeof(ms), 0) == (ssize_t)sizeof(ms)) {
        for (int i = 0; i < scenario->servers; i++) {
            fprintf(to, "%s%d", i > 0 ? "," : ",\"timers\":[",
                    ms[i] > 0 && ms[i] <= LOOK_AHEAD_MS ? ms[i] : -1);
        }
        putc(']', to);
    }
    fclose(answer);
}

/* ---- The answer -----------------------------------------------------------*/

enum {
    CPU_S = 5, /* somebody is waiting; 1000 steps take less than 1 s */
    TAPE_BYTES = 64 << 20,
    HELD_MAX = 40, /* messages that are listed after a step, the oldest ones */
    TEXT_BYTES = 1 << 16,
};

/* The name under which the page saves it. */
static const char scenario_name[] = "playground.json";

/* Put what the page needs on the tape. Such events do not change the hash. */
static void tell_step_end(const struct scenario_step *step,
                          const enum play_result *result, const char *why)
{
    struct flow_message message;
    (void)step;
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
        char *lines = findings_text(findings, 0);
        quote_member("cause", lines, TEXT_BYTES, to);
        free(lines);
    } else if (is_story) {
        asked.scope = DIAGNOSE_STEPS;
        diagnosis = diagnosis_of(job, asked);
    }
    if (is_story && findings->step[0] != '\0') {
        fprintf(to, ",\"forbidden\":{\"at\":%" PRIu64 ",\"server\":%d",
                diagnosis.at / SIM_US, findings->server);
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
                .policy = (enum sim_policy)scenario->policy,
                .impl = implementation_raft(impl, test),
                .service = implementation_service(impl, test->service)}};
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
    if (scenario.like) {
        complain("the playground has only Raft's steps; use 'raftlab run'");
        scenario_release(&scenario);
        return;
    }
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
