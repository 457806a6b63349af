/* print_replay.c - the command that repeats a run.
 * Layer: tester/cli. See print_replay.h. */
#include "tester/cli/print_replay.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "tester/cli/policy.h"

/* Print a word, quoted as a shell needs it. */
static void print_word(const char *word)
{
    static const char plain[] = "-_./=:,@%+";
    bool quote = word[0] == '\0';
    for (const char *at = word; *at != '\0'; at++) {
        quote |= !isalnum((unsigned char)*at) && !strchr(plain, *at);
    }
    if (!quote) {
        fputs(word, stdout);
        return;
    }
    putchar('\'');
    for (const char *at = word; *at != '\0'; at++) {
        if (*at == '\'') {
            fputs("'\\''", stdout);
        } else {
            putchar(*at);
        }
    }
    putchar('\'');
}

void print_replay_command(const struct options *options, const char *test,
                          uint64_t seed)
{
    print_word(options->program);
    printf(" replay %s --seed %" PRIu64, test, seed);
    if (options->impl) {
        fputs(" --impl ", stdout);
        print_word(options->impl);
    }
    enum sim_policy policy = policy_of_run(options, seed);
    if (policy != SIM_RANDOM) {
        printf(" --policy %s", policy_text(policy));
    }
    if (options->branch && options->branch[0] != '\0') {
        printf(" --branch %s", options->branch);
    }
    if (options->race) {
        fputs(options->every_access ? " --every-access" : " --race", stdout);
    }
    if (options->time_limit_s != 0) {
        printf(" --time-limit %d", options->time_limit_s);
    }
}

void print_replay(const struct options *options, const struct lab_test *test,
                  uint64_t seed)
{
    if (options->real) {
        puts("  no replay: a run on real threads cannot be repeated");
        return;
    }
    fputs("  replay: ", stdout);
    print_replay_command(options, test->name, seed);
    fputs(" --log all\n", stdout);
}
