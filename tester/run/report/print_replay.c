/* print_replay.c - the command that repeats a run.
 * Layer: tester/run/report. See print_replay.h. */
#include "tester/run/report/print_replay.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "tester/cluster/harness/traits.h"
#include "tester/run/setup/policy.h"
#include "tester/util/text.h"

void print_word(const char *word, FILE *to)
{
    char *quoted = text_for_shell(word);
    fputs(quoted, to);
    free(quoted);
}

void print_command(const struct options *options, const char *command,
                   const char *name, const uint64_t *seed, FILE *to)
{
    print_word(options->program, to);
    fprintf(to, " %s ", command);
    print_word(name, to);
    if (seed) {
        fprintf(to, " --seed %" PRIu64, *seed);
    }
    if (options->impl) {
        fputs(" --impl ", to);
        print_word(options->impl, to);
    }
    if (options->grade.course) {
        fputs(" --course ", to);
        print_word(options->grade.course, to);
    }
    /* Two labs of a course may have tests of the same name, and sources may
     * hold several labs. */
    if (options->grade.lab &&
        (options->grade.course ||
         (options->impl && !text_ends_with(options->impl, ".so")))) {
        fputs(" --lab ", to);
        print_word(options->grade.lab, to);
    }
    enum sim_policy policy = seed ? policy_of_run(options, *seed) : SIM_RANDOM;
    if (policy != SIM_RANDOM) {
        fprintf(to, " --policy %s", policy_text(policy));
    }
    if (options->branch && options->branch[0] != '\0') {
        fprintf(to, " --branch %s", options->branch);
    }
    if (options->race) {
        fputs(options->every_access ? " --every-access" : " --race", to);
    }
    if (options->state_warns) {
        fputs(" --lab-state=warn", to);
    }
    if (options->traits_given) {
        fprintf(to, " --traits %s",
                traits_text(TRAITS_EXCUSING & ~options->ignored_traits).text);
    }
    if (options->judge && strcmp(command, "replay") == 0) {
        fputs(" --judge", to);
    }
    if (options->time_limit_s != 0) {
        fprintf(to, " --time-limit %d", options->time_limit_s);
    }
}

void print_explain(const struct options *options, const char *code)
{
    const struct options of_course = {
        .program = options->program,
        .grade = {.course = options->grade.course, .lab = options->grade.lab}};
    fputs("  explain: ", stdout);
    print_command(&of_course, "explain", code, NULL, stdout);
    putchar('\n');
}

void print_replay(const struct options *options, const struct lab_test *test,
                  uint64_t seed)
{
    if (options->real) {
        puts("  no replay: a run on real threads cannot be repeated");
        return;
    }
    fputs("  replay: ", stdout);
    print_command(options, "replay", test->name, &seed, stdout);
    fputs(" --log all\n", stdout);
}
