/* bench_kv.c - the key/value labs as a whole.
 * Layer: tests. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/resource.h>

#include "base/assert.h"
#include "tester/labs/registry.h"
#include "tester/run/process/runner.h"
#include "tester/run/setup/implementation.h"
#include "tests/bench/bench.h"

static bool count(const struct runner_job *job, const struct verdict *verdict,
                  void *context)
{
    struct bench_kv *kv = context;
    kv->ops += (double)verdict->stats.ops;
    kv->virtual_s += (double)verdict->run.now / 1e9;
    if (!verdict_passed(verdict->kind)) {
        kv->failed++;
        printf("  %s: %s\n", job->test->name, verdict_text(verdict->kind));
    }
    return true;
}

struct bench_kv bench_kv(void)
{
    struct bench_kv kv = {.failed = 0};
    struct implementation reference;
    struct runner_options options = {.parallel = 1, .reuse = true};
    size_t tests, jobs = 0;
    const struct lab_test *const *test = lab_tests(&tests);
    struct runner_job *job = lab_xcalloc(tests, sizeof(*job));
    if (!implementation_open(&(struct options){.impl = NULL}, &reference)) {
        exit(2);
    }
    for (size_t i = 0; i < tests; i++) {
        if (test[i]->part[0] == '3') {
            options.copies = MAX(options.copies, lab_test_copies(test[i]));
            job[jobs++] = (struct runner_job){
                .test = test[i],
                .run = {.seed = 1,
                        .situations = true,
                        .impl = reference.raft,
                        .service = implementation_service(&reference, ROLE_KV)},
            };
        }
    }
    double cpu_before = bench_children_cpu_s();
    uint64_t begun = bench_wall_ns();
    enum lab_err err = runner_run(&options, job, jobs, count, &kv);
    LAB_ASSERT(err == LAB_OK);
    kv.wall_s = (double)(bench_wall_ns() - begun) / 1e9;
    kv.cpu_s = bench_children_cpu_s() - cpu_before;
    struct rusage usage;
    getrusage(RUSAGE_CHILDREN, &usage);
    kv.peak_mib = (double)usage.ru_maxrss / 1024;
    implementation_close(&reference);
    free(job);
    return kv;
}
