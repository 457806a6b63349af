/* recording.c - the tape of one run as a file, or as lines of JSON.
 * Layer: tester/run/setup. See recording.h. */
#include "tester/run/setup/recording.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "tester/cluster/tape/json.h"
#include "tester/cluster/tape/write.h"
#include "tester/run/setup/privacy.h"

static bool refuse(const char *option, const char *path, int error)
{
    complain("%s %s: %s", option, path, strerror(error));
    return false;
}

bool recording_open(struct recording *recording, const struct options *options,
                    const struct lab_test *test)
{
    const char *tape = options->tape_path, *trace = options->trace_path;
    *recording = (struct recording){.options = options};
    if (tape || trace) {
        privacy_follow_test(test);
    }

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

void recording_run(const struct runner_job *job, struct verdict *verdict,
                   void *unused)
{
    (void)unused;
    close(RUNNER_VERDICT_FD);
    if (job->run.tape_fd > 0) {
        tape_begin(job->run.tape_fd);
    }
    lab_test_run(job->test, &job->run, verdict);
}

void recording_end(struct recording *recording, const struct runner_job *job,
                   const struct verdict *verdict,
                   const struct findings *diagnosis, const char *impl)
{
    if (recording->events) {
        recording->error = tape_end(recording->events, job->test, &job->run,
                                    verdict, diagnosis, impl);
    }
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
