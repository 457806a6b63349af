/* print_replay.c - the command that repeats a run.
 * Layer: tester/run/report. See print_replay.h. */
#include "tester/run/report/print_replay.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "tester/run/setup/last_failure.h"
#include "tester/run/setup/policy.h"
#include "tester/util/text.h"

void print_word(const char *word, FILE *to)
{
    char *quoted = text_for_shell(word);
    fputs(quoted, to);
    free(quoted);
}

void options_keep_needed(struct options *options, const struct rule *broken)
{
    options->settings = settings_needed(options->settings, broken->name);
    options->judge = rule_is(broken, JUDGED);
    options->verify = broken == rule_of(VERDICT_NONDETERMINISTIC, "");
}

struct options options_to_repeat(const struct options *options,
                                 const struct outcome *outcome)
{
    struct options again = *options;
    again.seed = outcome->seed;

    /* The runner may have repeated it with short stalls (process/runner.h). */
    again.settings.policy = outcome->policy == SIM_STALL
                                ? SIM_STALL
                                : policy_of_run(options, outcome->seed);
    again.mixed = false;

    /* A grade passes --traits only for a Raft that has declared some. */
    if (options->graded && !options->traits_given) {
        again.settings.ignored_traits = 0;
    }

    if (outcome->failure) {
        again.settings.branch = outcome->failure->branch;
        options_keep_needed(&again, outcome->failure->broken);
        again.settings.requires_optional |= outcome->failure->is_as_graded;
    }
    return again;
}

/* The options that a command with these usual settings needs for a run, each
 * after a space. The caller frees the text. */
static char *options_text(const struct options *options, const char *command,
                          struct run_settings usual, char joiner)
{
    bool is_test = strcmp(command, "test") == 0;
    bool has_checks = is_test || strcmp(command, "replay") == 0;
    struct run_settings wanted = options->settings;
    wanted.policy = policy_of_run(options, options->seed);

    /* The command "test" takes no branch, but it finds the same one again. */
    bool explores = is_test && wanted.branch && wanted.branch[0] != '\0';
    if (explores) {
        wanted.branch = NULL;
    }

    char *text = settings_options(wanted, usual, joiner);
    text_add(&text, "%s%s%s", explores ? " --explore" : "",
             has_checks && options->judge ? " --judge" : "",
             has_checks && options->verify ? " --verify" : "");
    return text;
}

/* Print a command without the settings of its run. */
static void print_subject(const struct options *options, const char *command,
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
    if (options->dialect.needs_option && !options->grade.course &&
        options->impl && !text_ends_with(options->impl, ".so")) {
        fprintf(to, " --std %s", dialect_words[options->dialect.value]);
    }
    /* Two labs of a course may have tests of the same name, and sources may
     * hold several labs. */
    if (options->grade.lab &&
        (options->grade.course ||
         (options->impl && !text_ends_with(options->impl, ".so")))) {
        fputs(" --lab ", to);
        print_word(options->grade.lab, to);
    }
}

static void print_settings(const struct options *options, const char *command,
                           FILE *to)
{
    char *text = options_text(options, command, (struct run_settings){0}, ' ');
    fputs(text, to);
    free(text);
}

void print_command(const struct options *options, const char *command,
                   const char *name, const uint64_t *seed, FILE *to)
{
    if (name == options->program_tape) { /* which has the seed and settings */
        print_subject(options, command, name, NULL, to);
        return;
    }

    struct options again = *options;
    if (seed) {
        again.seed = *seed;
    } else {
        again.mixed = false;
        again.settings.policy = SIM_RANDOM;
        again.settings.time_limit_s = 0;
        again.settings.branch = NULL;
    }

    print_subject(options, command, name, seed, to);
    print_settings(&again, command, to);
}

char *command_text(const struct options *options, const char *command,
                   const char *name, const uint64_t *seed)
{
    char *text = NULL;
    FILE *stream = text_stream(&text, NULL);
    print_command(options, command, name, seed, stream);
    fclose(stream);
    return text;
}

void print_other_raft(const struct options *options, FILE *to)
{
    const char *impl = options->impl;
    if (!impl || !in_lab_folder() ||
        fnmatch("./*.so", impl, FNM_PATHNAME) != 0) {
        return;
    }

    const char *ending = text_ends_with(impl, "-race.so") ? "-race.so" : ".so";
    const char *start = text_base_name(impl);
    char *name = text_of("%.*s", (int)(strlen(start) - strlen(ending)), start);
    if (strcmp(name, "raft") != 0) {
        fputs(" RAFT=", to);
        print_word(name, to);
    }
    free(name);
}

/* Print what differs from the settings that course/handout/lab.mk passes. */
static void print_make_args(const struct options *options, const char *command,
                            FILE *to)
{
    const struct run_settings usual = {
        .policy = policy_of_mix(options->seed),
        .race = options->settings.race,
        .state_warns = true,
    };
    char *text = options_text(options, command, usual, '=');

    print_other_raft(options, to);
    if (text[0] != '\0') {
        const char *quote = strchr(text + 1, ' ') ? "'" : "";
        fprintf(to, " ARGS=%s%s%s", quote, text + 1, quote);
    }
    free(text);
}

void print_make(const struct options *options, const char *target,
                const char *name, FILE *to)
{
    bool is_race = options->settings.race;
    if (options->judge || options->verify) {
        target = "replay";
    }

    fprintf(to, "make %s TEST=", is_race ? "race" : target);
    print_word(name, to);
    fprintf(to, " SEED=%" PRIu64, options->seed);
    print_make_args(options, is_race ? "test" : target, to);
}

/* An edit changes what a seed does, so a failure that took several seeds to
 * find needs more to be ruled out. They begin with the one that has failed. */
static uint64_t seeds_after_fix(uint64_t seed)
{
    uint64_t seeds = seed < 20 ? 5 * seed + 5 : 100;
    return seed > UINT64_MAX - seeds ? 1 : seeds;
}

void print_after_fix(const struct options *options, const char *name, FILE *to)
{
    uint64_t seed = options->seed;

    if (in_lab_folder()) {
        fprintf(to, "make %s TEST=", options->settings.race ? "race" : "test");
        print_word(name, to);
        if (seed != 1) {
            fprintf(to, " SEED=%" PRIu64 " SEEDS=%" PRIu64, seed,
                    seeds_after_fix(seed));
        }
        print_make_args(options, "test", to);
    } else {
        print_subject(options, "test", name, seed != 1 ? &seed : NULL, to);
        print_settings(options, "test", to);
        /* A user's scenario may fail at few seeds, even if 1 is among them. */
        if (seed != 1 || text_ends_with(name, ".json")) {
            fprintf(to, " --seeds %" PRIu64, seeds_after_fix(seed));
        }
    }
}

void print_explain(const struct options *options, const char *code)
{
    struct options without_impl = *options;
    without_impl.impl = NULL;
    fputs("  explain: ", stdout);
    print_subject(&without_impl, "explain", code, NULL, stdout);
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
