/* picture.c - the page of one run.
 * Layer: tester/explain. See picture.h. */
#include "tester/explain/picture.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "tester/report/rules.h"
#include "tester/setup/recording.h"
#include "tester/view/page.h"

void picture_path(const char *file, const char *ending, char path[PATH_MAX])
{
    const char *dot = strrchr(file, '.');
    size_t stem =
        dot && strcmp(dot, ending) == 0 ? (size_t)(dot - file) : strlen(file);
    snprintf(path, PATH_MAX, "%.*s.html", (int)stem, file);
}

void picture_write(struct tape *tape, const char *again, FILE *to)
{
    const struct tape_head *head = tape_head(tape);
    const struct rule *rule = head->rule ? rule_find(head->rule) : NULL;
    if (!rule && head->verdict) {
        rule = rule_find(head->verdict);
    }
    page_write(&(struct page){.whole = {.tape = tape, .again = again},
                              .rule_says = rule ? rule->says : NULL},
               to);
}

struct take {
    struct recording recording;
    const char *impl;
};

static void record(const struct runner_job *job, struct verdict *verdict,
                   void *context)
{
    (void)context;
    struct lab_run run = job->run;
    close(RUNNER_VERDICT_FD);
    recording_begin(&run);
    lab_test_run(job->test, &run, verdict);
}

static bool recorded(const struct runner_job *job,
                     const struct verdict *verdict, void *context)
{
    struct take *take = context;
    recording_end(&take->recording, job, verdict, take->impl);
    return true;
}

bool picture_take(struct runner_job job, const char *impl, const char *again,
                  const char *path)
{
    char error[512];
    struct take take = {{.events = tmpfile()}, impl};
    struct runner_options runner = {
        .parallel = 1, .child = record, .copies = job.test->servers + 1};
    struct tape *tape = NULL;
    struct new_file file;
    job.run.tape_fd = recording_fd(&take.recording);
    if (take.recording.events &&
        runner_run(&runner, &job, 1, recorded, &take) == LAB_OK) {
        tape = tape_read(take.recording.events, path, error, sizeof(error));
        errno = take.recording.error ? take.recording.error : EIO;
    }
    bool written = tape && new_file_open(&file, path) == LAB_OK;
    if (written) {
        picture_write(tape, again, file.stream);
        written = new_file_keep(&file) == LAB_OK;
    }
    int reason = errno;
    tape_close(tape);
    recording_drop(&take.recording);
    errno = reason;
    return written;
}
