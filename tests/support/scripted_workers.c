/* scripted_workers.c - workers of the grader that report what a script says.
 * Layer: tests. See scripted_workers.h; cmd_task.c has the real ones. */
#include "tests/support/scripted_workers.h"

#include <check.h>
#include <string.h>
#include <unistd.h>

#include "tester/cluster/harness/impl.h"
#include "tester/grade/worker.h"
#include "tester/util/text.h"
#include "tests/support/grade_tables.h"

static json_t *script, *started;

/* The worker that is running. */
static struct {
    json_t *options, *tests;
    size_t done;
} task;

void workers_follow(const char *text)
{
    json_decref(script);
    json_decref(started);
    script = example_json(text);
    started = example_json("'workers': [], 'options': []");
}

json_t *workers_started(void)
{
    return started;
}

struct terms workers_terms(const char *top, const char *parts)
{
    struct terms terms = {.options = {.program = "raftlab", .parallel = 1},
                          .program = "raftlab " RAFTLAB_VERSION,
                          .rubric = example_rubric(top, parts),
                          .more_work = 1};
    const struct rubric *rubric = &terms.rubric;

    terms.runs_hashes = lab_xcalloc(rubric->count, sizeof(struct digest));
    for (size_t i = 0; i < rubric->count; i++) {
        json_t *essence = item_run_essence(rubric, &rubric->items[i]);
        terms.runs_hashes[i] = digest_of_json(essence);
        json_decref(essence);
    }
    return terms;
}

/* ---- Results ------------------------------------------------------------*/

static json_t *scripted_result(const char *test)
{
    bool is_race = json_object_get(task.options, "--race") != NULL;
    char *key = text_of("%s%s", is_race ? "race " : "", test);
    const char *runs = json_string_value(json_object_get(script, key));
    json_t *result = example_result(runs ? runs : "p");
    free(key);

    long seeds = strtol(member_text(task.options, "--seeds"), NULL, 10);
    if (!runs && seeds > 0) {
        member_set_number(result, "passed", (double)seeds);
    }
    if (member_number(result, "failed") > 0) {
        json_object_set_new(result, "failure",
                            json_pack("{s:s}", "cause", test));
    }
    member_set_text(result, "name", test);
    json_object_set_new(result, "situations", json_pack("{s:i}", "tests", 1));
    return result;
}

/* Work until the test has finished, or has exceeded its share by 1 ms. */
static bool finishes(struct budget *budget, const char *test)
{
    const json_t *cost =
        json_object_get(json_object_get(script, "seconds"), test);
    double cost_ms = cost ? 1e3 * json_number_value(cost) : 1e3;
    if (budget_affords(budget, cost_ms)) {
        budget->asleep_s += cost_ms / 1e3;
        return true;
    }

    double share_ms = 0;
    for (int step_ms = 1 << 24; step_ms > 0; step_ms /= 2) {
        share_ms += budget_affords(budget, share_ms + step_ms) ? step_ms : 0;
    }
    budget->asleep_s += (share_ms + 1) / 1e3;
    return false;
}

/* Each read yields one result, so a test begins when the grader waits for it.
 */
static ssize_t read_result(void *cookie, char *to, size_t size)
{
    enum { TEXT_FIELDS = 3 };
    struct worker *worker = cookie;
    const char *test =
        json_string_value(json_array_get(task.tests, task.done++));
    if (!test || worker->is_stopped || member_is(script, "dies at", test)) {
        return 0;
    }

    worker->is_stopped = !finishes(worker->budget, test);
    json_t *result =
        worker->is_stopped
            ? example_json("'over_budget': true, 'failure': {'cause': 'slow'}")
            : scripted_result(test);

    memset(to, 0, size);
    size_t length = json_dumpb(result, to + TEXT_FIELDS, size - TEXT_FIELDS, 0);
    json_decref(result);
    ck_assert_uint_lt(TEXT_FIELDS + length, size);
    return (ssize_t)(TEXT_FIELDS + length + 1);
}

static int end_worker(void *cookie)
{
    const struct worker *worker = cookie;
    worker->budget->asleep_s +=
        member_number(json_object_get(script, "seconds"), "end");
    return 0;
}

/* ---- Starting -----------------------------------------------------------*/

static void read_command_line(const struct worker *worker)
{
    enum { TASK = 2, SPARE, ARGUMENTS };
    json_decref(task.tests);
    task.tests = json_array();
    task.done = 0;
    task.options = json_pack("{s:s, s:s, s:[]}", "task", worker->words[TASK],
                             "spare", worker->words[SPARE], "causes");

    json_t *list = task.tests;
    for (size_t i = ARGUMENTS; i < worker->count; i++) {
        const char *word = worker->words[i];
        size_t length = strcspn(word, "=");
        if (strcmp(word, CMD_TASK_CAUSES) == 0) {
            list = json_object_get(task.options, "causes");
        } else if (word[0] != '-') {
            json_array_append_new(list, json_string(word));
        } else {
            char *name = text_of("%.*s", (int)length, word);
            const char *value = word[length] ? word + length + 1 : "";
            json_object_set_new(task.options, name, json_string(value));
            free(name);
        }
    }
    if (json_array_size(task.tests) == 0) {
        json_array_append_new(task.tests, json_string(worker->words[TASK]));
    }
}

static void note_start(void)
{
    char *tests = NULL;
    for (size_t i = 0; i < json_array_size(task.tests); i++) {
        text_add(&tests, "%s%s", i > 0 ? " " : "",
                 json_string_value(json_array_get(task.tests, i)));
    }
    json_array_append_new(json_object_get(started, "workers"),
                          json_string(tests));
    json_array_append_new(json_object_get(started, "options"), task.options);
    free(tests);
}

/* Only of this task does the grader use the exit status. */
static void load(struct worker *worker)
{
    static char roles[32];
    snprintf(roles, sizeof(roles), "roles=%u 0", (unsigned)ROLE_RAFT);
    worker->output = fmemopen(roles, strlen(roles), "r");

    worker->pid = fork();
    ck_assert_int_ge(worker->pid, 0);
    if (worker->pid == 0) {
        _exit(json_is_false(json_object_get(script, "loads")) ? STATUS_FAILED
                                                              : STATUS_PASSED);
    }
}

void worker_start(struct worker *worker)
{
    ck_assert_msg(script, "call workers_follow() first");
    read_command_line(worker);
    note_start();

    if (member_is(task.options, "task", "load")) {
        load(worker);
    } else {
        worker->output = fopencookie(
            worker, "r",
            (cookie_io_functions_t){.read = read_result, .close = end_worker});
    }
}
