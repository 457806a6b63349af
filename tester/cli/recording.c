/* recording.c - the tape of one run as a file, or as lines of JSON.
 * Layer: tester/cli. See recording.h. */
#include "tester/cli/recording.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "scenario/scenario.h"
#include "tester/cli/policy.h"
#include "tester/tape/json.h"
#include "tester/tape/write.h"

static bool refuse(const char *option, const char *path, int error)
{
    complain("%s %s: %s", option, path, strerror(error));
    return false;
}

bool recording_open(struct recording *recording, const struct options *options)
{
    const char *tape = options->tape_path, *trace = options->trace_path;
    *recording = (struct recording){.options = options};
    if (tape && new_file_open(&recording->tape, tape) != LAB_OK) {
        return refuse("--tape", tape, errno);
    }
    if (trace && new_file_open(&recording->trace, trace) != LAB_OK) {
        return refuse("--trace", trace, errno);
    }
    recording->events = recording->tape.stream;
    if (trace && !tape) {
        recording->events = tmpfile();
        if (!recording->events) {
            return refuse("a temporary file for --trace", trace, errno);
        }
    }
    return true;
}

int recording_fd(const struct recording *recording)
{
    return recording->events ? fileno(recording->events) : 0;
}

void recording_begin(struct lab_run *run)
{
    if (run->trace_fd > 0 && !run->trace_steps) {
        tape_begin(run->trace_fd);
        run->trace_fd = 0;
    }
}

/* Packing only reads a record. */
static char *text_of(const char *text)
{
    return (char *)(uintptr_t)text;
}

void recording_end(struct recording *recording, const struct runner_job *job,
                   const struct verdict *verdict, const char *impl)
{
    char hash[17];
    const char *slash = strrchr(impl, '/');
    const char *policy = policy_text(job->run.policy);
    snprintf(hash, sizeof(hash), "%016" PRIx64, verdict->run.hash);
    struct tape_head head = {
        .test = text_of(job->test->name),
        .seed = job->run.seed,
        .policy = text_of(policy),
        .time_limit_s = job->run.time_limit_s,
        .race = job->run.race,
        .every_access = job->run.every_access,
        .impl = text_of(slash ? slash + 1 : impl),
        .servers = job->test->servers,
        .scenario =
            job->test->scenario ? scenario_text(job->test->scenario) : NULL,
        .verdict = text_of(verdict_text(verdict->kind)),
        .rule = text_of(verdict->rule),
        .what = text_of(verdict->what),
        .file = text_of(verdict->file),
        .line = verdict->line,
        .notes = text_of(verdict->notes),
        .server_states = text_of(verdict->servers),
        .threads = text_of(verdict->threads),
        .where = text_of(verdict->where),
        .places = text_of(verdict->places),
        .hash = hash,
        .steps = verdict->run.steps,
        .end_ns = verdict->run.now,
    };
    recording->error = verdict->run.trace_error;
    if (recording->events && recording->error == 0 &&
        !head_write(recording->events, &head)) {
        recording->error = errno;
    }
    free(head.scenario);
}

/* Write the tape as JSON. */
static bool write_trace(struct recording *recording)
{
    const char *path = recording->options->trace_path;
    char error[512] = "";
    struct tape *tape =
        tape_read(recording->events, "the tape", error, sizeof(error));
    bool written = tape && json_write(tape, recording->trace.stream);
    int error_number = errno;
    bool wrong = !tape || tape_wrong(tape, error, sizeof(error));
    tape_close(tape);
    if (wrong) { /* as when --tape names a pipe, too */
        complain("--trace %s: %s", path, error);
    } else if (!written) {
        refuse("--trace", path, error_number);
    }
    return written && !wrong;
}

bool recording_keep(struct recording *recording)
{
    const struct options *options = recording->options;
    const char *tape = options->tape_path, *trace = options->trace_path;
    if (!recording->events) {
        return true;
    }
    if (recording->error != 0) {
        return refuse(tape ? "--tape" : "--trace", tape ? tape : trace,
                      recording->error);
    }
    if (trace && !write_trace(recording)) {
        return false;
    }
    if (trace && new_file_keep(&recording->trace) != LAB_OK) {
        return refuse("--trace", trace, errno);
    }
    if (tape) {
        recording->events = NULL; /* closed with its file */
        if (new_file_keep(&recording->tape) != LAB_OK) {
            return refuse("--tape", tape, errno);
        }
    }
    return true;
}

void recording_drop(struct recording *recording)
{
    if (recording->events && !recording->tape.stream) {
        fclose(recording->events);
    }
    recording->events = NULL;
    new_file_drop(&recording->tape);
    new_file_drop(&recording->trace);
}
