/* untested.c - says what a hunt could not test.
 * Layer: tester/suite/hunt. See hunt.h. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/cluster/harness/traits.h"
#include "tester/suite/hunt/hunt.h"
#include "tester/util/text.h"

enum { LINE_COLUMNS = 80, FEW_TESTS = 2 };

/* These return a reason for the caller to free, or NULL. */
static char *why_not_applicable(const struct hunted *hunted)
{
    return hunted->runs > 0 && hunted->inapplicable == hunted->runs
               ? text_of("not applicable: %s", hunted->why_inapplicable)
               : NULL;
}

static char *why_partly(const struct hunted *hunted)
{
    return hunted->partly ? text_of("partly tested: %s", hunted->partly) : NULL;
}

static char *why_set_aside(const struct hunted *hunted)
{
    const struct rule *rule = hunted->aside_rule;
    return rule ? text_of("ended early with \"%s\" (%s), which hunt does not "
                          "count in these tests",
                          rule->name, rule->code)
                : NULL;
}

static char *why_not_run(const struct hunted *hunted)
{
    return hunted->runs == 0 ? text_of("not reached in the time")
           : hunted->is_finished && hunted->kind < HUNTED_FOUND
               ? text_of("given no more seeds, because a run had to be stopped")
               : NULL;
}

char *untested_reason(const struct hunted *hunted)
{
    char *reason = why_set_aside(hunted);
    reason = reason ? reason : why_not_applicable(hunted);
    reason = reason ? reason : why_not_run(hunted);
    LAB_ASSERT(reason);
    return reason;
}

static char *name_of(const struct hunted *hunted, bool with_seed)
{
    return with_seed
               ? text_of("%s (%" PRIu64 " of %" PRIu64 ", seed %" PRIu64 ")",
                         hunted->test->name, hunted->set_aside, hunted->runs,
                         hunted->aside_seed)
               : text_of("%s", hunted->test->name);
}

static bool has_reason(const char *own, const char *reason)
{
    return own && strcmp(own, reason) == 0;
}

static void print_names(const struct hunt *hunt, char *const *reasons,
                        const char *reason, bool with_seeds, FILE *to)
{
    size_t column = LINE_COLUMNS;
    for (size_t i = 0; i < hunt->test_count; i++) {
        if (!has_reason(reasons[i], reason)) {
            continue;
        }

        OWNED char *name = name_of(&hunt->tests[i], with_seeds);
        if (column + 1 + strlen(name) > LINE_COLUMNS) {
            fputs("\n   ", to);
            column = 3;
        }
        fprintf(to, " %s", name);
        column += 1 + strlen(name);
    }
}

/* Print each reason once, with the tests that have it, or with their number. */
static void print_reasons(const struct hunt *hunt,
                          char *(*why)(const struct hunted *), bool names_all,
                          FILE *to)
{
    OWNED char **reasons = lab_xcalloc(hunt->test_room, sizeof(*reasons));
    for (size_t i = 0; i < hunt->test_count; i++) {
        reasons[i] = why(&hunt->tests[i]);
    }

    for (size_t i = 0; i < hunt->test_count; i++) {
        size_t earlier = 0, count = 0;
        for (size_t k = 0; reasons[i] && k < hunt->test_count; k++) {
            count += has_reason(reasons[k], reasons[i]);
            earlier += k < i && has_reason(reasons[k], reasons[i]);
        }
        if (count == 0 || earlier > 0) {
            continue;
        }

        fprintf(to, "  %s", reasons[i]);
        if (names_all || count <= FEW_TESTS) {
            print_names(hunt, reasons, reasons[i], why == why_set_aside, to);
        } else {
            fprintf(to, "\n    %zu tests, which the report names", count);
        }
        fputc('\n', to);
    }

    for (size_t i = 0; i < hunt->test_count; i++) {
        free(reasons[i]);
    }
}

/* The tests that never applied are listed under their reasons instead. */
static void print_seldom(const struct hunt *hunt, FILE *to)
{
    for (size_t i = 0; i < hunt->test_count; i++) {
        const struct hunted *hunted = &hunt->tests[i];
        uint64_t applied = hunted->runs - hunted->inapplicable;
        if (applied > 0 && applied < hunted->inapplicable) {
            fprintf(to,
                    "  %s applied in only %" PRIu64 " of %" PRIu64
                    " runs\n    at seed %" PRIu64 ": %s\n",
                    hunted->test->name, applied, hunted->runs,
                    hunted->inapplicable_seed, hunted->why_inapplicable);
        }
    }
}

static void print_design(const struct hunt *hunt, FILE *to)
{
    const struct sim_plugin *raft = hunt->impl.raft;
    unsigned traits =
        hunt->impl.traits & ~hunt->options.settings.ignored_traits;
    if (traits & TRAITS_EXCUSING) {
        fprintf(to, "  what these traits rule out: %s\n",
                traits_text(traits & TRAITS_EXCUSING).text);
    }
    if (!sim_plugin_uses(raft, "persister_begin")) {
        fputs("  writes that end later or fail: the plug-in does not call "
              "persister_begin()\n",
              to);
    } else if (!(traits & RAFT_WRITES_MAY_FAIL)) {
        fputs("  writes that fail: the plug-in does not declare "
              "RAFT_WRITES_MAY_FAIL\n",
              to);
    }
    if (!sim_plugin_uses(raft, "lab_state")) {
        fputs("  brief errors of term, role and commit index: the plug-in does "
              "not call lab_state()\n",
              to);
    }
}

void untested_print(const struct hunt *hunt, bool names_all, FILE *to)
{
    fputs("not tested:\n", to);
    if (hunt->story) {
        around_print_untested(hunt, to);
        return;
    }

    print_reasons(hunt, why_not_applicable, names_all, to);
    print_seldom(hunt, to);
    print_reasons(hunt, why_partly, names_all, to);
    print_reasons(hunt, why_set_aside, names_all, to);
    print_reasons(hunt, why_not_run, names_all, to);
    coverage_print_rules(hunt, to);
    fputs(
        "  data races: the command test finds them with --race (docs/hunt.md)\n"
        "  torn writes and corrupt files: they are not simulated\n",
        to);
    if (hunt->lab) {
        fputs("  faults that the lab's tests do not inject, and rules that "
              "they do not check\n"
              "  other seeds: schedules are sampled, not searched\n",
              to);
        return;
    }
    print_design(hunt, to);
    fputs("  the labs' limits on time and traffic: the parts 2 and contract "
          "check them\n",
          to);
    fputs(hunt->searched ? hunt->searched : "  the search: not reached\n", to);
}
