/* coverage.c - the situations that the runs of a suite have reached.
 * Layer: tester/run/report. See coverage.h. */
#include "tester/run/report/coverage.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>

#include "tester/cluster/harness/situations.h"

static const struct {
    const char *name, *definition;
} texts[SITUATIONS] = {
#define SITUATION(name, text, definition) {text, definition},
#include "tester/cluster/harness/situations.def"
#undef SITUATION
};

struct coverage {
    bool counted; /* some test has one group of Rafts */
    uint64_t branches;
    struct reached {
        uint64_t runs;
        const char *test; /* the first of them */
        uint64_t seed;
    } reached[SITUATIONS];
};

static void add_run(struct coverage *coverage, const struct tally *tally,
                    const struct outcome *run)
{
    coverage->branches += run->stats.branches;
    for (int i = 0; i < SITUATIONS; i++) {
        struct reached *reached = &coverage->reached[i];
        if ((run->stats.situations >> i & 1) && reached->runs++ == 0) {
            reached->test = tally->test->name;
            reached->seed = run->seed;
        }
    }
}

static struct coverage coverage_of(const struct results *results)
{
    struct coverage coverage = {.branches = 0};
    for (size_t i = 0; i < results->test_count; i++) {
        const struct tally *tally = &results->tests[i];
        coverage.counted |= !tally->test->groups &&
                            !tally->test->fixed_leader &&
                            role_has_raft(tally->test->service);
        for (uint64_t k = 0; k < tally->planned; k++) {
            add_run(&coverage, tally, &tally->outcomes[k]);
        }
        coverage.branches += tally->thinned.branches;
        for (int k = 0; k < SITUATIONS; k++) {
            coverage.reached[k].runs += tally->thinned.reached[k];
        }
    }
    return coverage;
}

static void print_one(int situation, const struct reached *reached)
{
    printf("%s: ", texts[situation].name);
    if (reached->runs == 0) {
        puts("never");
    } else {
        printf("%" PRIu64 " run%s, first %s --seed %" PRIu64 "\n",
               reached->runs, reached->runs == 1 ? "" : "s", reached->test,
               reached->seed);
    }
    printf("    %s\n", texts[situation].definition);
}

void coverage_print(const struct results *results, bool each)
{
    struct coverage coverage = coverage_of(results);
    int count = 0;
    if (!coverage.counted) {
        fputs(each ? "situations are counted only in tests with one group of "
                     "Rafts\n"
                   : "",
              stdout);
        return;
    }
    for (int i = 0; i < SITUATIONS; i++) {
        count += coverage.reached[i].runs > 0;
        if (each) {
            print_one(i, &coverage.reached[i]);
        }
    }
    printf("%d of %d situations reached", count, SITUATIONS);
    if (coverage.branches > 0) {
        printf(", in %" PRIu64 " branches", coverage.branches);
    }
    if (coverage.reached[SITUATION_ELECTED].runs == 0) {
        fputs("; most need a leader that calls lab_state()", stdout);
    } else if (count < SITUATIONS && !each) {
        fputs("; --coverage lists them", stdout);
    }
    putchar('\n');
}

json_t *coverage_json(const struct results *results)
{
    struct coverage coverage = coverage_of(results);
    json_t *object = json_object();
    for (int i = 0; i < SITUATIONS; i++) {
        json_object_set_new(object, texts[i].name,
                            json_integer((json_int_t)coverage.reached[i].runs));
    }
    return object;
}
