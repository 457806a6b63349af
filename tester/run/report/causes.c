/* causes.c - groups the failures of a suite by their cause.
 * Layer: tester/run/report. See causes.h. */
#include "tester/run/report/causes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"

bool cause_exists(const struct outcome *outcome)
{
    return outcome->failure && !verdict_passed(outcome->kind) &&
           !verdict_is_undecided(outcome->kind);
}

static bool same_cause(const struct outcome *a, const struct outcome *b)
{
    return strcmp(a->failure->cause, b->failure->cause) == 0;
}

const struct tally *cause_shown_before(const struct results *results,
                                       const struct tally *result)
{
    for (const struct tally *other = results->tests; other < result; other++) {
        if (other->detailed && same_cause(other->detailed, result->detailed)) {
            return other;
        }
    }
    return NULL;
}

struct cause {
    const struct tally *first;     /* the first test with it, */
    const struct outcome *outcome; /* and its lowest seed */
    const struct tally *last;      /* the last one so far */
    size_t tests;
};

/* Find the causes of all failures, in the order of the tests. The caller frees
 * *causes. */
static size_t causes_find(const struct results *results, struct cause **causes)
{
    struct cause *found = NULL;
    size_t count = 0;
    for (size_t i = 0; i < results->test_count; i++) {
        const struct tally *test = &results->tests[i];
        for (uint64_t k = 0; k < results->seed_count; k++) {
            const struct outcome *outcome = &test->outcomes[k];
            size_t at = 0;
            if (!cause_exists(outcome)) {
                continue;
            }
            while (at < count && !same_cause(found[at].outcome, outcome)) {
                at++;
            }
            if (at == count) {
                found = lab_xrealloc(found, ++count * sizeof(found[0]));
                found[at] = (struct cause){.first = test, .outcome = outcome};
            }
            found[at].tests += found[at].last != test;
            found[at].last = test;
        }
    }
    *causes = found;
    return count;
}

void causes_print(const struct results *results)
{
    struct cause *causes;
    size_t count = causes_find(results, &causes);
    size_t tests = 0;
    for (size_t i = 0; i < count; i++) {
        tests += causes[i].tests;
    }
    for (size_t i = 0; i < count && tests > 1; i++) {
        const struct cause *cause = &causes[i];
        printf("%s: ", cause->outcome->failure->cause);
        if (cause->tests > 1) {
            printf("%zu tests fail, starting with %s", cause->tests,
                   cause->first->test->name);
        } else {
            printf("%s fails", cause->first->test->name);
        }
        printf(" at seed %" PRIu64 "\n", cause->outcome->seed);
    }
    free(causes);
}
