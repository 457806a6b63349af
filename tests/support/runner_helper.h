/* runner_helper.h - runs functions of a test as jobs of the runner.
 * Layer: tests. */
#ifndef TESTS_SUPPORT_RUNNER_HELPER_H
#define TESTS_SUPPORT_RUNNER_HELPER_H

#include <check.h>
#include <string.h>

#include "tester/run/process/runner.h"

enum { JOBS_MAX = 8 };

/* The verdicts, by the tags of the jobs. */
struct seen {
    struct verdict verdicts[JOBS_MAX];
    int count;
    int stop_after; /* done returns false then; 0: never */
    void (*act)(uint64_t tag, struct verdict *verdict);
};

static inline void pass(struct verdict *verdict)
{
    verdict->run.end = SIM_DONE;
    verdict->kind = VERDICT_PASS;
}

static inline void child(const struct runner_job *job, struct verdict *verdict,
                         void *context)
{
    struct seen *seen = context;
    seen->act(job->tag, verdict);
}

static inline bool done(const struct runner_job *job,
                        const struct verdict *verdict, void *context)
{
    struct seen *seen = context;
    ck_assert_uint_lt(job->tag, JOBS_MAX);
    ck_assert_int_eq(seen->verdicts[job->tag].kind, VERDICT_NOT_RUN);
    seen->verdicts[job->tag] = *verdict;
    seen->count++;
    return seen->count != seen->stop_after;
}

/* Run `act` as this number of jobs. */
static inline struct seen *run(void (*act)(uint64_t, struct verdict *),
                               size_t count, struct runner_options options)
{
    static struct seen seen;
    struct runner_job jobs[JOBS_MAX];
    int stop_after = seen.stop_after;
    ck_assert_uint_le(count, JOBS_MAX);
    memset(jobs, 0, sizeof(jobs));
    memset(&seen, 0, sizeof(seen));
    seen.act = act;
    seen.stop_after = stop_after;
    for (size_t i = 0; i < count; i++) {
        jobs[i].tag = i;
    }
    options.child = child;
    if (options.parallel == 0) {
        options.parallel = 1;
    }
    ck_assert_int_eq(runner_run(&options, jobs, count, done, &seen), LAB_OK);
    return &seen;
}

/* Job 1 misbehaves; its neighbours must pass. */
static inline const struct verdict *run_bad(void (*act)(uint64_t,
                                                        struct verdict *))
{
    struct runner_options options = {.parallel = 2};
    struct seen *seen = run(act, 4, options);
    ck_assert_int_eq(seen->count, 4);
    ck_assert_int_eq(seen->verdicts[0].kind, VERDICT_PASS);
    ck_assert_int_eq(seen->verdicts[2].kind, VERDICT_PASS);
    ck_assert_int_eq(seen->verdicts[3].kind, VERDICT_PASS);
    return &seen->verdicts[1];
}

#endif
