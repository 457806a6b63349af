/* train.c - runs the labs, so that gcc has a profile for "make fast".
 * Layer: tests. Not by the runner: no process in the cage can write a file. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tester/labs/registry.h"
#include "tester/run/setup/implementation.h"
#include "tester/run/setup/policy.h"

/* exit() adds the counts of the child to the profile. */
static bool passes(const struct lab_test *test, const struct lab_run *run)
{
    static struct verdict verdict;
    int status;
    pid_t child = fork();
    if (child == 0) {
        lab_test_run(test, run, &verdict);
        exit(verdict_passed(verdict.kind) ? 0 : 1);
    }
    return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

int main(void)
{
    const struct options options = {.mixed = true};
    struct implementation reference;
    size_t count;
    const struct lab_test *const *tests = lab_tests(&count);
    if (!implementation_open(&options, &reference)) {
        return 2;
    }
    for (size_t i = 0; i < count; i++) {
        char lab = tests[i]->part[0];
        uint64_t seeds = lab == '2' ? 10 : lab == '3' ? 1 : 0;
        for (uint64_t seed = 1; seed <= seeds; seed++) {
            struct lab_run run = {
                .seed = seed,
                .policy = policy_of_run(&options, seed),
                .impl = reference.raft,
                .service =
                    implementation_service(&reference, tests[i]->service),
                .situations = true,
            };
            if (!passes(tests[i], &run)) {
                fprintf(stderr, "train: %s has failed\n", tests[i]->name);
                return 1;
            }
        }
    }
    return 0;
}
