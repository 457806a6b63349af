/* timers.c - each server's election timer, found by looking ahead.
 * Layer: tester/debug/playground. See timers.h. */
#include "tester/debug/playground/timers.h"

#include <stdlib.h>
#include <unistd.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/scenario/steered/live.h"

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
                             struct verdict *verdict, void *)
{
    struct lab_test test = *job->test;
    struct lab_run run = job->run;
    close(RUNNER_VERDICT_FD);
    played = job->test;
    test.body = play_and_look;
    run.tape_fd = 0;
    lab_test_run(&test, &run, verdict);
}

void timers_write(struct runner_job job, struct runner_options limits, FILE *to)
{
    int ms[SCENARIO_SERVERS_MAX];
    const struct scenario *scenario = job.test->scenario;
    /* Clocks stand still only between steps that have no groups or times. */
    FILE *answer = scenario->form == SCENARIO_STEERED ? tmpfile() : NULL;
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
