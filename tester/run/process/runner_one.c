/* runner_one.c - runs a single job, and returns its verdict.
 * Layer: tester/run/process. See runner.h. */
#include <errno.h>

#include "base/bytes.h"
#include "tester/run/process/runner.h"

/* The callbacks share one context, and that is the caller's. */
static struct verdict *kept;
static struct runner_job kept_job;

static bool keep(const struct runner_job *job, const struct verdict *verdict,
                 void *)
{
    kept_job = *job;
    kept = lab_xmalloc(sizeof(*kept));
    *kept = *verdict;
    return true;
}

struct verdict *runner_run_one(struct runner_options options,
                               struct runner_job *job, void *context)
{
    options.parallel = 1;
    enum lab_err err = runner_run(&options, job, 1, keep, context);
    struct verdict *verdict = kept;
    kept = NULL;
    if (verdict) {
        *job = kept_job;
    } else if (err == LAB_OK) {
        errno = EINTR;
    }
    return verdict;
}
