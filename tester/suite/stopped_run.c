/* stopped_run.c - the run that was under way when a signal ended a suite.
 * Layer: tester/suite. See stopped_run.h. */
#include "tester/suite/stopped_run.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "tester/run/report/print_failure.h"
#include "tester/run/setup/policy.h"

/* Takes over the verdict. */
static void tell(struct suite *suite, uint64_t seed, enum sim_policy policy,
                 struct verdict *verdict)
{
    LAB_ASSERT(!suite->has_stopped_run);
    suite->has_stopped_run = true;
    verdict->kind = VERDICT_NOT_JUDGED;
    if (suite->style->test_stopped) {
        snprintf(verdict->rule, sizeof(verdict->rule), "out of time");
    }

    struct results alone;
    results_init(&alone, &suite->results.tests[suite->next_test].test, 1, seed,
                 1);
    alone.tests->outcomes->policy = policy;
    results_add(&alone, alone.tests, alone.tests->outcomes, verdict);
    if (suite->style->test_stopped) {
        suite->style->test_stopped(suite, alone.tests);
    } else if (suite->progress.has_offered) {
        progress_clear(&suite->progress);
        printf("\n%s, seed %" PRIu64 ":\n", alone.tests->test->name, seed);
        print_screen(alone.tests->test, alone.tests->outcomes, 2);
    }

    results_release(&alone);
    free(verdict);
}

static void describe(const struct runner_job *job,
                     const struct verdict *verdict, void *context)
{
    struct suite *suite = context;
    if (job->tag / suite->results.seed_count == suite->next_test) {
        struct verdict *copy = lab_xmalloc(sizeof(*copy));
        *copy = *verdict;
        tell(suite, job->run.seed, job->run.settings.policy, copy);
    }
}

/* Real threads, fresh processes and a search cannot describe themselves. */
static bool may_offer(const struct suite *suite)
{
    const struct options *options = suite->options;
    return suite->progress.on && !suite->style->test_stopped &&
           !options->real && !options->verify && !options->explore;
}

void stopped_run_watch(struct suite *suite, struct runner_options *options)
{
    if (suite->style->test_stopped || may_offer(suite)) {
        options->stopped = describe;
    }
}

void stopped_run_offer(struct suite *suite, uint64_t done)
{
    if (may_offer(suite)) {
        progress_offer_interrupt(&suite->progress, done);
    }
}

void stopped_run_name(struct suite *suite)
{
    const struct results *results = &suite->results;
    if (suite->has_stopped_run || suite->next_test == results->test_count) {
        return;
    }

    const struct tally *result = &results->tests[suite->next_test];
    uint64_t k = 0;
    while (k + 1 < result->planned &&
           result->outcomes[k].kind != VERDICT_NOT_RUN) {
        k++;
    }

    uint64_t seed = results->first_seed + k;
    struct verdict *verdict = lab_xcalloc(1, sizeof(*verdict));
    verdict->run.server = -1;
    snprintf(verdict->what, sizeof(verdict->what), SIM_OUT_OF_TIME_SENTENCE);
    tell(suite, seed, policy_of_run(suite->options, seed), verdict);
}
