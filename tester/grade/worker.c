/* worker.c - starts a fresh raftlab, and reads what it says.
 * Layer: tester/grade. See worker.h; cmd_task.c is the other side. */
#include "tester/grade/worker.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "tester/cluster/tape/settings_table.h"
#include "tester/run/cage/survey.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/options.h"
#include "tester/util/child.h"
#include "tester/util/text.h"
#include "tester/util/wall_clock.h"

void worker_add(struct worker *worker, const char *format, ...)
{
    va_list arguments;
    worker->words =
        lab_xrealloc(worker->words, (worker->count + 2) * sizeof(char *));
    va_start(arguments, format);
    int length = vasprintf(&worker->words[worker->count++], format, arguments);
    va_end(arguments);
    LAB_ASSERT(length >= 0);
    worker->words[worker->count] = NULL;
}

static _Noreturn void execute(const struct worker *worker)
{
    static const char *const variables[] = {
        CAGE_PROMISE,      "CC",           "CXX", "PATH", "TMPDIR",
        "LD_LIBRARY_PATH", "ASAN_OPTIONS",
    };
    char *environment[sizeof(variables) / sizeof(variables[0]) + 1] = {NULL};
    size_t count = 0;
    for (size_t i = 0; i < sizeof(variables) / sizeof(variables[0]); i++) {
        const char *value = getenv(variables[i]);
        if (value) {
            environment[count++] = text_of("%s=%s", variables[i], value);
        }
    }
    char *program = realpath("/proc/self/exe", NULL);
    if (program && dup2(worker->fd, STDOUT_FILENO) >= 0 &&
        (!worker->with_errors || dup2(worker->fd, STDERR_FILENO) >= 0)) {
        execve(program, worker->words, environment);
    }
    complain("cannot start raftlab again: %s", strerror(errno));
    _exit(STATUS_USAGE);
}

/* Read from the pipe, and watch the budget meanwhile. */
static ssize_t read_output(void *cookie, char *to, size_t size)
{
    struct worker *worker = cookie;
    struct pollfd pipe = {.fd = worker->fd, .events = POLLIN};
    for (int ready = 0; worker->budget && !worker->is_stopped && ready == 0;) {
        double left_ms = BUDGET_LOOK_MS - (wall_s() - worker->looked_s) * 1e3;
        if (left_ms <= 0) {
            worker->looked_s = wall_s();
            worker->is_stopped = budget_look(worker->budget, worker->pid);
        } else {
            ready = poll(&pipe, 1, (int)left_ms + 1);
        }
        if (ready < 0 || *interrupt_watch() ||
            (worker->is_stopped && kill(worker->pid, SIGTERM) != 0)) {
            return -1;
        }
    }
    return read(worker->fd, to, size);
}

static int close_output(void *cookie)
{
    return close(((struct worker *)cookie)->fd);
}

void worker_add_settings(struct worker *worker, struct run_settings settings)
{
    char *text = settings_options(settings, (struct run_settings){0}, '=');
    char *rest = NULL;

    for (const char *word = strtok_r(text, " ", &rest); word;
         word = strtok_r(NULL, " ", &rest)) {
        worker_add(worker, "%s", word);
    }
    free(text);
}

/* This is weak so that unit tests can script the results of workers. */
__attribute__((weak)) void worker_start(struct worker *worker)
{
    worker->pid = child_start_piped(SIGKILL, &worker->fd);
    if (worker->pid == 0) {
        execute(worker);
    }
    if (worker->pid < 0) {
        complain_of_runs(errno);
        return;
    }
    worker->looked_s = wall_s();
    worker->output = fopencookie(
        worker, "r",
        (cookie_io_functions_t){.read = read_output, .close = close_output});
    LAB_ASSERT(worker->output);
}

char *worker_read(struct worker *worker, char end)
{
    char *text = NULL;
    size_t size = 0;
    if (!worker->output || *interrupt_watch() ||
        getdelim(&text, &size, end, worker->output) < 0 ||
        ferror(worker->output)) {
        free(text);
        return NULL;
    }
    return text;
}

int worker_end(struct worker *worker)
{
    bool stopped = worker->pid > 0 && !feof(worker->output);
    if (stopped && !worker->is_stopped) {
        kill(worker->pid, SIGTERM);
    }
    if (worker->output) {
        fclose(worker->output);
    }
    int status = worker->pid > 0 ? child_wait(worker->pid) : -1;
    for (size_t i = 0; i < worker->count; i++) {
        free(worker->words[i]);
    }
    free(worker->words);
    if (stopped || worker->is_stopped || *interrupt_watch()) {
        return STATUS_INTERRUPTED;
    }
    if (status >= 0 && WIFSIGNALED(status)) {
        complain("a process of the grader has died (%s); the system may have "
                 "run out of memory",
                 strsignal(WTERMSIG(status)));
        return STATUS_USAGE;
    }
    return status < 0 ? STATUS_USAGE : WEXITSTATUS(status);
}
