/* cmd_rubric.c - raftlab rubric: prints a built-in rubric, or checks a file.
 * Layer: tester/cli. docs/rubrics.md. */
#include "tester/cli/cmd.h"

#include <inttypes.h>

#include "base/assert.h"
#include "tester/cluster/harness/traits.h"
#include "tester/grade/due_tests.h"
#include "tester/run/setup/selection.h"
#include "tester/util/terminal.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

static void print_part_totals(const struct rubric *rubric)
{
    const char *part;
    json_t *totals = json_object(), *total;
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        json_object_set_new(
            totals, item->part,
            json_real(member_number(totals, item->part) + item->points));
    }
    const char *lead = "points by part: ";
    json_object_foreach(totals, part, total)
    {
        printf("%s%s %.9g", lead, part, json_number_value(total));
        lead = ", ";
    }
    putchar('\n');
    json_decref(totals);
}

static void print_visibility(const struct item *item, enum visibility shown)
{
    if (item->visibility != VISIBLE) {
        printf(", %s as '%s'", visibility_words[item->visibility], item->label);
    }
    if (shown != item->visibility) {
        printf(", on Gradescope %s", visibility_words[shown]);
    }
}

static void print_settings(const struct rubric *rubric)
{
    printf("solutions are compiled as %s or %s\n",
           dialect_standard(rubric->dialect, false)->name,
           dialect_standard(rubric->dialect, true)->name);
    if (rubric->safety_cap < 1) {
        printf("a broken safety rule caps the score at %g %%\n",
               100 * rubric->safety_cap);
        fputs(rubric->cap_crashes ? "so does a server that crashes or hangs\n"
                                  : "",
              stdout);
        fputs(rubric->cap_unfinished ? "so do runs that are left out\n" : "",
              stdout);
    }
    if (rubric->count > 0 && rubric->items[0].excused_tests != EXCUSE_ALL) {
        printf("the limit of inapplicable tests that are excused is %" PRIu64
               "\n",
               rubric->items[0].excused_tests);
    }
    if (rubric->late_days > 0 || rubric->grace_minutes > 0) {
        printf("%" PRIu64 " free late days, and %" PRIu64 " minutes of grace\n",
               rubric->late_days, rubric->grace_minutes);
    }
    if (rubric->accepted_traits != 0) {
        printf("a Raft may declare %s\n",
               traits_text(rubric->accepted_traits).text);
    }
    if (!rubric->reference_raft) {
        puts("a service must run on the submission's own Raft");
    }
}

static void print_items(const struct rubric *rubric)
{
    double points = 0;
    uint64_t runs = 0;
    bool hides = false;
    enum visibility *shown = rubric_shown(rubric);
    printf("%-11s %6s %9s %-8s %s\n", "part", "points", "must pass", "feedback",
           "item");
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        printf("%-11s %6g %5" PRIu64 "/%-3" PRIu64 " %-8s %s", item->part,
               item->points, item_quota(item, item_runs(item)), item_runs(item),
               feedback_words[item->feedback], item->name);
        if (item->gate) {
            printf(", gate of %s", item->part);
        }
        if (item->prerequisite) {
            fputs(", only a prerequisite", stdout);
        }
        if (item->partial_credit) {
            fputs(", partial credit", stdout);
        }
        if (!item->state_warns) {
            fputs(", lab_state() can fail it", stdout);
        }
        if (item->needs) {
            printf(", needs %s", item->needs);
        }
        print_visibility(item, shown[i]);
        if (item->deadline) {
            printf(", due %s, %g %% off per day",
                   timestamp_text(item->deadline), 100 * item->late_penalty);
        }
        putchar('\n');
        points += item->points;
        runs += item_runs(item);
        hides |= !item_is_open(item);
    }
    free(shown);
    print_part_totals(rubric);
    printf("%zu items, %" PRIu64 " runs, %.9g points\n", rubric->count, runs,
           points);
    print_settings(rubric);
    if (hides && !rubric->secret) {
        puts("without a \"secret\", hidden tests have the seeds of visible "
             "ones");
    }
}

/* A file that names no dialect would mean C11. */
static void print_built_in(const char *text, enum dialect dialect)
{
    LAB_ASSERT(text[0] == '{');
    printf("{\n  \"std\": \"%s\",%s", dialect_words[dialect], text + 1);
}

static int cmd_rubric(const struct options *given)
{
    struct options options = *given;
    struct rubric rubric = {.count = 0};
    const char *lab = options.grade.course ? NULL : options.grade.lab;
    bool named = selection_names_rubric(&options);
    if (options.name_count != (named ? 0 : 1)) {
        complain("rubric needs one file or --course DIR to check, or --lab LAB "
                 "to print");
        return STATUS_USAGE;
    }
    options.grade.rubric = named ? NULL : options.names[0];
    bool ok =
        selection_rubric(&options, &rubric) &&
        (!options.grade.due_parts || due_tests_keep_parts(&rubric, &options));
    if (ok && (options.grade.expand || (lab && (options.grade.due_parts ||
                                                !rubric_text_of_lab(lab))))) {
        json_t *file = rubric_expanded(&rubric);
        json_dumpf(file, stdout, JSON_INDENT(2));
        putchar('\n');
        json_decref(file);
    } else if (ok && lab) {
        print_built_in(rubric_text_of_lab(lab), rubric.dialect);
    } else if (ok) {
        terminal_wrap_stdout(); /* only here: the other forms are JSON */
        print_items(&rubric);
    }
    rubric_free(&rubric);
    return ok ? STATUS_PASSED : STATUS_USAGE;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_TEXT("--lab", "LAB", grade.lab,
             "the lab whose rubric is meant, such as raft"),
    OPT_ALSO(course_option), OPT_ALSO(std_option), OPT_ALSO(deadline_option),
    OPT_FLAG("--expand", grade.expand,
             "print one row for each item, with all of its settings"));

const struct command command_rubric = {
    .summary = "print a built-in rubric, or check your own",
    .usage = "rubric --lab LAB [--expand]\n"
             "rubric FILE [--expand]\n"
             "rubric --course DIR [--lab LAB] [--expand]",
    .about = "Prints a built-in rubric for you to edit, or checks your own and "
             "lists its items. A rubric is JSON (docs/rubrics.md):\n\n"
             "  {\"title\": \"Elections\", \"std\": \"c23\", \"seeds\": 20, "
             "\"parts\": [\n"
             "    {\"name\": \"2A\", \"tests\": [{\"test\": \"2A\", "
             "\"points\": 5}]}]}",
    .options = option_rows,
    .run = cmd_rubric,
};
