/* fuzz_verdict.c - libFuzzer target: whatever a child leaves as its verdict and
 * output, the parent judges, explains, prints and reports it.
 * Layer: tests. A verdict of a failed run is changed here and there, as the
 * input says. What is printed is clean text, and the report is JSON. Built by
 * make fuzz. */
#include <jansson.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/assert.h"
#include "sim/plugin.h"
#include "sim/snapshot.h"
#include "tester/cluster/harness/impl.h"
#include "tester/cluster/harness/output.h"
#include "tester/cluster/scenario/format/rotated.h"
#include "tester/run/cage/cage.h"
#include "tester/run/cage/survey.h"
#include "tester/run/intake/names.h"
#include "tester/run/judge/judge.h"
#include "tester/run/process/explain.h"
#include "tester/run/process/runner_child.h"
#include "tester/run/process/runner_slot.h"
#include "tester/run/process/verdict_check.h"
#include "tester/run/report/causes.h"
#include "tester/run/report/print_failure.h"
#include "tester/run/report/print_table.h"
#include "tester/run/report/report.h"
#include "tester/run/setup/from_source.h"
#include "tester/run/setup/last_failure.h"
#include "tester/run/setup/options.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* ---- What the parent's code needs of the rest ----------------------------*/

bool sim_only_real(void)
{
    return false;
}

bool sim_has_address_sanitizer(void)
{
    return false;
}

bool role_has_raft(enum role role)
{
    (void)role;
    return true;
}

bool in_lab_folder(void)
{
    return false;
}

const char *verbose_option(void)
{
    return "--verbose";
}

bool from_source_applies(const char *path)
{
    (void)path;
    return false;
}

bool name_is_unit(const char *name)
{
    (void)name;
    return false;
}

const struct scenario *scenario_at(const struct lab_test *test, uint64_t seed)
{
    (void)seed;
    return test->scenario;
}

sim_ns sim_now(void)
{
    return 0;
}

/* No plug-in is open: places are looked up in this program. */
const struct sim_plugin *sim_plugin_numbered(uint32_t number)
{
    (void)number;
    return NULL;
}

const void *sim_plugin_file(const struct sim_plugin *plugin, size_t *bytes)
{
    (void)plugin;
    *bytes = 0;
    return NULL;
}

/* The child's side, and what starts it: never called. */
void lab_test_run(const struct lab_test *test, const struct lab_run *run,
                  struct verdict *verdict)
{
    (void)test, (void)run, (void)verdict;
    abort();
}

void judge_witness(const struct lab_run *run, int fd)
{
    (void)run, (void)fd;
    abort();
}

void judge_run(const struct lab_test *test, const struct lab_run *run, int fd,
               struct verdict *verdict)
{
    (void)test, (void)run, (void)fd, (void)verdict;
    abort();
}

int lab_test_copies(const struct lab_test *test)
{
    (void)test;
    abort();
}

void sim_plugin_open_libraries(struct sim_plugin *plugin)
{
    (void)plugin;
    abort();
}

void sim_plugin_map(struct sim_plugin *plugin, size_t copies)
{
    (void)plugin, (void)copies;
    abort();
}

bool sim_plugin_rewindable(const struct sim_plugin *plugin)
{
    (void)plugin;
    abort();
}

bool sim_plugin_writes_directly(const struct sim_plugin *plugin)
{
    (void)plugin;
    abort();
}

void output_hold(struct held_output *held)
{
    (void)held;
    abort();
}

void sim_suspect_loops_early(void)
{
    abort();
}

void impl_prepare(struct sim_plugin *plugin)
{
    (void)plugin;
    abort();
}

void sim_mark_process(void)
{
    abort();
}

bool sim_rewind_process(void)
{
    abort();
}

void cage_enter(enum cage_form form)
{
    (void)form;
    abort();
}

void cage_close_door(void)
{
    abort();
}

const char sim_fork_door[1];

void cage_begin_run(const void *fork_door)
{
    (void)fork_door;
    abort();
}

struct cage_refusals cage_refusals;

bool cage_has(enum cage_part_id id)
{
    (void)id;
    abort();
}

bool cage_can_launch(void)
{
    abort();
}

const struct cage_part *cage_survey(size_t *count)
{
    *count = 0;
    return NULL;
}

/* ---- The verdict ---------------------------------------------------------*/

struct input {
    const uint8_t *at, *end;
};

static uint8_t next(struct input *input)
{
    return input->at < input->end ? *input->at++ : 0;
}

#define FIELD(member)                                                          \
    {                                                                          \
        offsetof(struct verdict, member),                                      \
            sizeof(((struct verdict *)0)->member)                              \
    }
static const struct {
    size_t at, size;
} fields[] = {
    FIELD(kind),
    FIELD(rule),
    FIELD(what),
    FIELD(file),
    FIELD(line),
    FIELD(scenario_step),
    FIELD(state_count),
    FIELD(states[0]),
    FIELD(states),
    FIELD(noted.at[0]),
    FIELD(noted),
    FIELD(diagnosed),
    FIELD(steps),
    FIELD(stats),
    FIELD(run.end),
    FIELD(run.now),
    FIELD(run.steps),
    FIELD(run.hash),
    FIELD(run.server),
    FIELD(run.thread),
    FIELD(run.rule),
    FIELD(run.what),
    FIELD(run.threads),
    FIELD(run.stacks[0]),
    FIELD(run.stacks),
    FIELD(run.stack_count),
    FIELD(run.advice[0]),
    FIELD(run.advice),
    FIELD(run.advice_count),
    FIELD(run.sites[0]),
    FIELD(run.sites),
    FIELD(run.site_count),
    FIELD(run.trace_error),
    FIELD(run.then),
};

/* Write some bytes of the input, once or thousands of times, into a member. */
static void change(struct verdict *verdict, struct input *input)
{
    size_t field = next(input) % (sizeof(fields) / sizeof(fields[0]));
    size_t size = fields[field].size;
    size_t at = next(input) * size / 256;
    uint8_t how = next(input);
    size_t length = 1 + how % 16;
    size_t copies = (size_t)1 << how / 16;
    uint8_t bytes[16];
    for (size_t i = 0; i < length; i++) {
        bytes[i] = next(input);
    }
    for (size_t i = 0; i < length * copies && at + i < size; i++) {
        ((uint8_t *)verdict)[fields[field].at + at + i] = bytes[i % length];
    }
}

static void put_texts(struct verdict *verdict)
{
    strcpy(verdict->rule, "election safety");
    strcpy(verdict->what, "two leaders in term 2");
    verdict->state_count = 2;
    strcpy(verdict->run.thread, "server0/tick");
    strcpy(verdict->run.threads, "server0/tick is running\n"
                                 "server1/tick waits for a mutex\n");
}

static void fill(struct verdict *verdict, struct input *input)
{
    memset(verdict, 0, sizeof(*verdict));
    put_texts(verdict);
    verdict->kind = VERDICT_FAIL;
    verdict->stats.servers = 3;
    verdict->run.end = SIM_FAILED;
    verdict->run.stack_count = 2;
    for (int i = 0; i < 2; i++) {
        verdict->run.stacks[i] = (struct sim_stack){
            .server = i,
            .frame_count = 1,
            .frames = {{.file = SIM_PROGRAM_FILE}},
        };
    }
    for (int changes = next(input) % 32; changes > 0; changes--) {
        change(verdict, input);
    }
}

/* ---- Its readers ---------------------------------------------------------*/

static struct results results;
static const struct lab_test test = {
    .name = "TestX", .title = "x", .part = "2A", .servers = 3, .points = 1};

static void print(const struct verdict *verdict, uint8_t how)
{
    struct look look = {.columns = how & 1 ? 80 : 0};
    struct options options = {
        .program = "raftlab",
        .replaying = !(how & 2),
        .verbose = how & 4,
        .log_topics = how & 8 ? "all" : NULL,
    };
    const struct tally *result = &results.tests[0];
    struct table table = table_for(&look, &results);
    print_advice(verdict->advice);
    table_run(&table, &results, result);
    if (result->detailed) {
        print_failure(&look, &options, &test, result->detailed,
                      (enum detail)(how / 16 % 3), true);
    }
    table_test(&table, &results, result);
    causes_print(&results);
    print_summary(&results);
}

/* Jansson knows UTF-8. */
static void check_clean(const char *text)
{
    json_t *string = json_string(text);
    LAB_ASSERT(string);
    json_decref(string);
    for (const char *at = text; *at != '\0'; at++) {
        LAB_ASSERT((unsigned char)*at >= ' ' || *at == '\n' || *at == '\t');
        LAB_ASSERT(*at != 0x7f);
        LAB_ASSERT(at[0] != '\xc2' || (unsigned char)at[1] >= 0xa0);
    }
}

static void check_printed(const struct verdict *verdict, uint8_t how)
{
    FILE *terminal = stdout;
    char *text = NULL;
    size_t size = 0;
    stdout = open_memstream(&text, &size);
    LAB_ASSERT(stdout);
    print(verdict, how);
    fclose(stdout);
    stdout = terminal;
    LAB_ASSERT(text && strlen(text) == size);
    check_clean(text);
    free(text);
}

static void check_report(void)
{
    int fd = memfd_create("report", 0);
    struct new_file file = {.stream = fdopen(dup(fd), "w")};
    LAB_ASSERT(file.stream);
    LAB_ASSERT(report_write(&file, &results) == LAB_OK);
    FILE *written = fdopen(fd, "r");
    LAB_ASSERT(written);
    rewind(written);
    json_t *root = json_loadf(written, 0, NULL);
    LAB_ASSERT(root);
    json_decref(root);
    fclose(written);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct explainer *explainer;
    static struct verdict shared, own;
    static char ring[sizeof(own.output) - 1];
    const struct lab_test *tests[] = {&test};
    struct runner_options options = {.parallel = 1};
    struct input input = {data, data + size};
    explainer = explainer ? explainer : explainer_new();
    uint8_t how = next(&input);
    int status = next(&input) * 256; /* as after exit() */
    status = status & 0x8000 ? status / 256 % 64 : status;
    fill(&shared, &input);
    struct slot slot = {.ring = ring};
    slot.printed = (uint64_t)(input.end - input.at);
    memcpy(ring, input.at, (size_t)slot.printed);
    verdict_take(&own, &shared);
    runner_judge(&own, status, how == 255, &options);
    slot_give_output(&slot, &own);
    explain(explainer, &own);
    results_init(&results, tests, 1, 1, 1);
    results.command = "test";
    results.impl = "x.so";
    results_add(&results, &results.tests[0], &results.tests[0].outcomes[0],
                &own);
    check_printed(&own, how);
    check_report();
    results_release(&results);
    return 0;
}
