/* print_table.c - tables of results.
 * Layer: tester/run/report. See print_table.h. */
#include "tester/run/report/print_table.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "tester/run/report/causes.h"
#include "tester/util/text.h"

enum {
    VERDICT_WIDTH = 8,
    DIRECTED_WIDTH = 14, /* "not applicable" */
    WIDE_EXTRA = 75,     /* columns beside name and seed in a wide table */
    NARROW_EXTRA = 37,   /* and beside verdict and name in a narrow one */
    OPS_WIDTH = 8,       /* more of them if some tests have operations */
    SEEDS_LISTED = 10,
};

static double seconds(sim_ns now)
{
    return (double)now / (double)SIM_SECOND;
}

/* ---- Tables -------------------------------------------------------------*/

static int digits(uint64_t number)
{
    return snprintf(NULL, 0, "%" PRIu64, number);
}

struct table table_for(const struct look *look, const struct results *results)
{
    struct table table = {.look = look,
                          .verdict_width = VERDICT_WIDTH,
                          .name_width = 4,
                          .seed_width = 4};
    for (size_t i = 0; i < results->test_count; i++) {
        int length = (int)strlen(results->tests[i].test->name);
        table.name_width = MAX(table.name_width, length);
    }
    table.seed_width = MAX(table.seed_width, digits(results->first_seed));
    for (size_t i = 0; i < results->test_count; i++) {
        table.ops |= (results->tests[i].test->service & ~ROLE_RSM) != 0;
        if (strcmp(results->tests[i].test->part, "S") == 0) {
            table.verdict_width = DIRECTED_WIDTH;
        }
    }
    int wide = table.verdict_width - VERDICT_WIDTH + table.name_width +
               table.seed_width + WIDE_EXTRA + (table.ops ? OPS_WIDTH : 0);
    table.narrow = look->columns > 0 && look->columns < wide;
    if (table.narrow) {
        int room = look->columns - VERDICT_WIDTH - NARROW_EXTRA;
        table.verdict_width = VERDICT_WIDTH;
        table.name_width = MIN(table.name_width, MAX(room, 4));
    }
    return table;
}

/* Follows a verdict. After a name that is too long for its column, the row goes
 * on in the next line. Returns the column at which it does. */
static int print_name(const struct table *table, const char *verdict,
                      const struct lab_test *test)
{
    int end = table->verdict_width + 1 + table->name_width;
    int used = table->verdict_width;
    used = table->narrow ? MAX(used, (int)strlen(verdict)) : used;
    used += printf(" %s", test->name);
    printf("%s%*s", used > end ? "\n" : "", used > end ? end : end - used, "");
    return end;
}

/* Print the first seed at which a directed test was not applicable, and why. */
static void print_not_applicable(const struct results *results,
                                 const struct tally *result)
{
    for (uint64_t k = 0; k < results->seed_count; k++) {
        const struct outcome *outcome = &result->outcomes[k];
        /* Students may see these notes, and a fault may quote its test. */
        if (outcome->kind == VERDICT_NOT_APPLICABLE &&
            !outcome_blames_test(outcome)) {
            printf("%-*s not applicable with %" PRIu64 " of the seeds; seed "
                   "%" PRIu64 ": %s: %s\n",
                   VERDICT_WIDTH, "", result->not_applicable, outcome->seed,
                   outcome->failure->rule, outcome->failure->what);
            return;
        }
    }
}

static void print_figures(const struct tally *result)
{
    for (uint32_t i = 0; !result->failed && i < result->figures.count; i++) {
        double number = result->figures.at[i].number;
        printf(number < 100 ? "%*.3g %s\n" : "%*.0f %s\n", VERDICT_WIDTH + 7,
               number, result->figures.at[i].unit);
    }

    struct short_outages outages = result->short_outages;
    if (!result->failed && outages.planned_s > 0) {
        printf("%-*s outage cut short: seed %" PRIu64 " played %" PRIu64
               " of %" PRIu64 " s\n",
               VERDICT_WIDTH, "", result->short_outages_seed, outages.played_s,
               outages.planned_s);
    }
}

void table_run_heading(const struct table *table)
{
    printf("%-*s %-*s", table->verdict_width, "verdict", table->name_width,
           "test");
    if (table->narrow) {
        printf("%7s %6s%6s %16s\n", "virtual", "wall", "RPCs", "hash");
    } else {
        printf(" %9s %8s %5s %7s %9s %7s %s%*s %16s\n", "virtual", "wall",
               "peers", "RPCs", "bytes", "commits",
               table->ops ? "    ops " : "", table->seed_width, "seed", "hash");
    }
}

/* "-" if there is none: of real runs, and of runs killed from outside. */
static const char *hash_text(uint64_t hash)
{
    static char text[24];
    if (hash == 0) {
        return "-";
    }
    snprintf(text, sizeof(text), "%016" PRIx64, hash);
    return text;
}

/* The first passed run with notes; NULL: there is none. */
static const struct outcome *first_warned(const struct tally *result)
{
    for (uint64_t k = 0; result->warned > 0 && k < result->seeds; k++) {
        const struct outcome *outcome = &result->outcomes[k];
        if (outcome->kind == VERDICT_PASS && outcome->notes) {
            return outcome;
        }
    }
    return NULL;
}

/* The first test before this one that showed the note; NULL: none did. */
static const struct tally *shown_before(const struct results *results,
                                        const struct tally *result,
                                        const struct note *note)
{
    for (const struct tally *test = results->tests; test < result; test++) {
        const struct outcome *outcome = first_warned(test);
        for (uint32_t i = 0; outcome && i < outcome->notes->count; i++) {
            if (notes_agree(&outcome->notes->at[i], note)) {
                return test;
            }
        }
    }
    return NULL;
}

/* Print the notes of a test that no earlier test showed. If that leaves none,
 * return a test that showed them; otherwise return NULL. */
static const struct tally *print_new_notes(const struct results *results,
                                           const struct tally *result,
                                           const char *before)
{
    const struct outcome *outcome = first_warned(result);
    const struct tally *earlier = NULL;
    bool printed = false;
    for (uint32_t i = 0; outcome && i < outcome->notes->count; i++) {
        earlier = shown_before(results, result, &outcome->notes->at[i]);
        if (!earlier) {
            print_note(before, &outcome->notes->at[i]);
            printed = true;
        }
    }
    return printed ? NULL : earlier;
}

void table_run(const struct table *table, const struct results *results,
               const struct tally *result)
{
    const struct lab_test *test = result->test;
    const struct outcome *outcome = &result->outcomes[0];
    const struct lab_stats *stats = &outcome->stats;
    int servers = stats->servers > 0 ? stats->servers : test->servers;
    print_verdict(table->look, outcome->kind, table->verdict_width);
    print_name(table, verdict_text(outcome->kind), test);
    if (table->narrow) {
        printf("%6.*fs %5.2fs%6" PRIu64 " %16s\n",
               seconds(outcome->now) < 999.9, seconds(outcome->now),
               outcome->wall_s, stats->rpcs, hash_text(outcome->hash));
    } else {
        printf(" %7.3f s %6.3f s %5d %7" PRIu64 " %9" PRIu64 " %7" PRIu64 " ",
               seconds(outcome->now), outcome->wall_s, servers, stats->rpcs,
               stats->rpc_bytes, stats->commits);
        if (table->ops) {
            printf("%7" PRIu64 " ", stats->ops);
        }
        printf("%*" PRIu64 " %16s\n", table->seed_width, outcome->seed,
               hash_text(outcome->hash));
    }
    print_figures(result);
    if (outcome->kind == VERDICT_NOT_APPLICABLE) {
        printf("  %s: %s\n", outcome->failure->rule, outcome->failure->what);
    }
    if (outcome->kind == VERDICT_PASS) {
        const struct tally *earlier =
            print_new_notes(results, result, "  warning: ");
        if (earlier) {
            printf("  with warnings, as in %s\n", earlier->test->name);
        }
    } else if (verdict_passed(outcome->kind) && outcome->notes) {
        for (uint32_t i = 0; i < outcome->notes->count; i++) {
            print_note("  warning: ", &outcome->notes->at[i]);
        }
    }
}

void table_test_heading(const struct table *table)
{
    printf("%-*s %-*s %13s %9s %7s", table->verdict_width, "verdict",
           table->name_width, "test", "passed", "virtual", "RPCs");
    putchar('\n');
}

struct mean {
    uint64_t count;
    sim_ns now;
    uint64_t rpcs;
};

static struct mean mean_of(const struct results *results,
                           const struct tally *result)
{
    struct mean mean = {.count = 0};
    for (uint64_t k = 0; k < results->seed_count; k++) {
        const struct outcome *outcome = &result->outcomes[k];
        if (outcome->kind != VERDICT_NOT_RUN) {
            mean.count++;
            mean.now += outcome->now;
            mean.rpcs += outcome->stats.rpcs;
        }
    }
    if (mean.count > 0) {
        mean.now /= mean.count;
        mean.rpcs /= mean.count;
    }
    return mean;
}

static void list_failing_seeds(const struct results *results,
                               const struct tally *result)
{
    uint64_t listed = 0;
    printf("%-*s failing seeds:", VERDICT_WIDTH, "");
    for (uint64_t k = 0; k < results->seed_count; k++) {
        const struct outcome *outcome = &result->outcomes[k];
        if (cause_exists(outcome) && listed < SEEDS_LISTED) {
            printf("%s %" PRIu64, listed > 0 ? "," : "", outcome->seed);
            if (outcome->kind != VERDICT_FAIL) {
                printf(" (%s)", verdict_text(outcome->kind));
            }
            listed++;
        }
    }
    if (result->failed > listed) {
        printf(" and %" PRIu64 " more", result->failed - listed);
    }
    putchar('\n');
}

/* Say which runs have no verdict on the code under test, and why. */
static void print_unknown(const struct tally *result)
{
    uint64_t listed = 0;
    for (uint64_t k = 0; k < result->planned && listed < SEEDS_LISTED; k++) {
        enum verdict_kind kind = result->outcomes[k].kind;
        if (verdict_is_undecided(kind)) {
            printf("%-*s %s: seed %" PRIu64 "%s\n", VERDICT_WIDTH, "",
                   verdict_text(kind), result->outcomes[k].seed,
                   result->repeated && kind == VERDICT_NOT_JUDGED
                       ? ", nor when it ran again alone"
                       : "");
            listed++;
        }
    }
    if (result->replaced > 0) {
        printf("%-*s other seeds replaced %" PRIu64
               " run%s that a check could not decide\n",
               VERDICT_WIDTH, "", result->replaced,
               result->replaced == 1 ? "" : "s");
    }
    if (result->planned < result->seeds) {
        const struct outcome *last = &result->outcomes[result->planned - 1];
        printf("%-*s not run: %" PRIu64 " more seeds, as seed %" PRIu64 " %s\n",
               VERDICT_WIDTH, "", result->seeds - result->planned, last->seed,
               verdict_is_costly(last->kind) ? "had to be stopped"
                                             : "did not pass");
    }
}

/* Print the number of passed runs with notes, and the new notes of the first.
 */
static void print_warned(const struct results *results,
                         const struct tally *result)
{
    const struct outcome *outcome = first_warned(result);
    if (!outcome) {
        return;
    }
    char before[96];
    snprintf(before, sizeof(before),
             "%-*s %" PRIu64 " with warnings; seed %" PRIu64 ": ",
             VERDICT_WIDTH, "", result->warned, outcome->seed);
    const struct tally *earlier = print_new_notes(results, result, before);
    if (earlier) {
        printf("%-*s %" PRIu64 " with warnings, as in %s\n", VERDICT_WIDTH, "",
               result->warned, earlier->test->name);
    }
}

/* The columns that both forms of a test's line have; returns their width. */
static int print_tally(const struct table *table, const struct tally *result,
                       bool is_unsafe, int passed_width)
{
    char passed[48];
    enum verdict_kind kind = VERDICT_PASS;
    if (result->failed > 0) {
        kind = VERDICT_FAIL;
    } else if (result->not_judged > 0) {
        kind = VERDICT_NOT_JUDGED;
    } else if (!result_is_complete(result)) {
        kind = VERDICT_NOT_RUN;
    } else if (result->passed == 0) {
        kind = VERDICT_NOT_APPLICABLE;
    }
    snprintf(passed, sizeof(passed), "%" PRIu64 "/%" PRIu64, result->passed,
             result->seeds);
    if (kind == VERDICT_NOT_RUN && result->passed > 0) {
        printf("%-*s", table->verdict_width, "stopped"); /* after some seeds */
    } else if (kind == VERDICT_PASS && is_unsafe) {
        print_word_of_verdict(table->look, "unsafe", false,
                              table->verdict_width);
    } else {
        print_verdict(table->look, kind, table->verdict_width);
    }
    int used = print_name(table, verdict_text(kind), result->test);
    return used + printf(" %*s", passed_width, passed);
}

void table_test(const struct table *table, const struct results *results,
                const struct tally *result)
{
    struct mean mean = mean_of(results, result);
    print_tally(table, result, false, 13);
    printf(" %7.3f s %7" PRIu64 "\n", seconds(mean.now), mean.rpcs);
    table_test_notes(results, result);
}

void table_brief(const struct table *table, const struct tally *result)
{
    const struct outcome *unsafe = NULL, *unfit = NULL;
    for (uint64_t k = result->planned; k-- > 0;) {
        const struct outcome *outcome = &result->outcomes[k];
        unsafe = outcome_is_unsafe(outcome) ? outcome : unsafe;
        unfit = outcome->kind == VERDICT_NOT_APPLICABLE ? outcome : unfit;
    }
    int used = print_tally(table, result, unsafe != NULL,
                           2 * digits(result->seeds) + 2);
    char *cause = NULL;
    if (result->detailed) {
        cause = text_of("seed %" PRIu64 ": %s", result->detailed->seed,
                        cause_text(result));
    } else if (unsafe) {
        cause = text_of("seed %" PRIu64 ": %s (%s)", unsafe->seed,
                        rule_as_broken(revealed_rule(unsafe)->name).text,
                        revealed_rule(unsafe)->code);
    } else if (unfit) {
        cause = text_of("seed %" PRIu64 " is not applicable: %.*s", unfit->seed,
                        (int)strcspn(unfit->failure->what, "\n"),
                        unfit->failure->what);
    }
    int columns = table->look->columns;
    if (cause && columns > 0 && used + 2 + (int)strlen(cause) > columns) {
        printf("\n%*s", VERDICT_WIDTH + 1, "");
    }
    printf("%s%s\n", cause ? "  " : "", cause ? cause : "");
    free(cause);
    print_figures(result);
}

/* One slip in a loop shows in many threads and at several lines, so all notes
 * of one rule count as one warning. */
void warnings_add(json_t *warnings, json_t *warning)
{
    if (!element_with(warnings, "rule", member_text(warning, "rule"))) {
        json_array_append(warnings, warning);
    }
}

void warnings_collect(json_t *warnings, const struct tally *result)
{
    const struct outcome *outcome = first_warned(result);
    for (uint32_t i = 0; outcome && i < outcome->notes->count; i++) {
        json_t *warning =
            json_pack("{s:s, s:o}", "test", result->test->name, "seed",
                      json_sprintf("%" PRIu64, outcome->seed));
        member_set_text(warning, "rule", outcome->notes->at[i].rule);
        member_set_text(warning, "what", outcome->notes->at[i].what);
        warnings_add(warnings, warning);
        json_decref(warning);
    }
}

void warning_print(const json_t *warning)
{
    const char *name = member_text(warning, "rule");
    const struct rule *rule = rule_built_in(name);
    printf("warning in %s, seed %s%s%s%s\n  %s%s%s\n",
           member_text(warning, "test"), member_text(warning, "seed"),
           rule ? " (" : "", rule ? rule->code : "", rule ? "):" : ":",
           rule_as_broken(name).text, name[0] ? ": " : "",
           member_text(warning, "what"));
}

void warnings_print(const json_t *warnings)
{
    size_t count = json_array_size(warnings);
    for (size_t i = 0; i < count; i++) {
        warning_print(json_array_get(warnings, i));
    }
    if (count > 0) {
        printf("There %s %zu warning%s. Warnings cost no points.\n",
               count == 1 ? "is" : "are", count, count == 1 ? "" : "s");
    }
}

void table_test_notes(const struct results *results, const struct tally *result)
{
    if (result->failed > 0) {
        list_failing_seeds(results, result);
    }
    print_figures(result);
    print_unknown(result);
    print_not_applicable(results, result);
    print_warned(results, result);
}
