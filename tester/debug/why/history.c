/* history.c - why --var and --branches: plain lists about one run.
 * Layer: tester/debug/why. See history.h. */
#include "tester/debug/why/history.h"

#include "tester/debug/follow/layers.h"
#include "tester/debug/why/branches.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/last_failure.h"
#include "tester/util/text.h"

enum { CHANGES_SHOWN = SCREEN_ROWS - 4, VERBOSE_CHANGES = 10000 };

static bool print_changes(const struct story *story, int server, FILE *to)
{
    const struct variables *variables = &story->variables;
    const char *name = story->options.variable.name;
    size_t most = story->options.verbose ? VERBOSE_CHANGES : CHANGES_SHOWN;
    size_t left_out;

    if (!variables_exist(variables)) {
        const char *none =
            story->solution.impl
                ? "none of your servers has had variables in this run"
                : "only your own servers have variables to show; name your "
                  "solution with --impl";
        complain("--var: %s", variables->note ? variables->note : none);
        return false;
    }

    if (!variables_print_history(variables, name, server, most, &left_out,
                                 to)) {
        char names[800] = "";
        variables_put_names(&TEXT_IN(names), variables);
        complain(
            "--var '%s': no such variable can be shown; your servers have %s",
            name, names);
        return false;
    }

    variables_print_note(variables, 0, to);
    if (left_out > 0 && !story->options.verbose) {
        fprintf(to, "to see the earlier changes: add %s--verbose\n",
                in_make_folder() ? "ARGS=" : "");
    }
    return true;
}

static void print_branches(const struct story *story,
                           const struct branches *branches, FILE *to)
{
    const struct code_map *code = story->variables.code;
    struct source_lines sources = {.code = code};
    struct {
        uint16_t count, file;
    } functions[CODE_FUNCTIONS] = {{0}};
    layers_find(&sources, story->prober.test);

    for (uint32_t i = 0; i < branches->count; i++) {
        const struct code_row *row = block_last_row(code, branches->at[i].from);
        if (row && block_tests(code, branches->at[i].from) &&
            !sources.is_below[row->file]) {
            functions[row->function].count++;
            functions[row->function].file = row->file;
        }
    }

    fprintf(to, "the different branches that this lab's functions took%s:\n",
            branches->is_cut ? " early in the run" : "");
    for (uint32_t i = 0; i < code->function_count; i++) {
        if (functions[i].count > 0) {
            fprintf(to, "%5u in %s(), %s\n", functions[i].count,
                    code->functions[i],
                    code_file_name(code, functions[i].file));
        }
    }
}

static bool take_branches(struct story *story, struct branches *to)
{
    const struct variables *variables = &story->variables;
    struct branch_source source = {&story->solution, variables->code};
    struct runner_job job = {story->prober.test, story->prober.run, 0};
    bool is_taken =
        variables->code && branches_repeat(to, source, job, story->hash);

    if (!is_taken && !*interrupt_watch()) {
        complain(
            "--branches: %s",
            variables->note
                ? variables->note
                : "no build of your sources with lines has repeated this run");
    }
    return is_taken;
}

bool why_print_history(const struct why_request *request, bool *has_passed,
                       FILE *to)
{
    static struct story story;
    static struct branches branches;
    bool of_branches = request->options->variable.branches;

    interrupt_after(request->seconds);
    bool is_sound = story_open(&story, request->options, request->impl,
                               request->test, request->seconds);
    if (is_sound) {
        story.solution.is_stuck = of_branches; /* few writes will do */
        story_variables(&story, of_branches ? WANT_PLACES : WANT_HISTORY);
        is_sound = story_is_sound(&story) &&
                   (!of_branches || take_branches(&story, &branches));
    }

    if (!is_sound && *interrupt_watch() == SIGALRM) {
        fputs("time ran out; --seconds allows more\n", to);
    }
    interrupt_cancel_timer();

    *has_passed = verdict_passed(story.first_key.kind);
    if (is_sound && of_branches) {
        print_branches(&story, &branches, to);
    } else if (is_sound) {
        is_sound = print_changes(&story, request->server, to);
    }
    if (is_sound) {
        fputs(request->code_lines, to);
    }
    story_close(&story);
    return is_sound;
}
