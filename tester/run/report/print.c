/* print.c - output for people: terminal, colours, notes.
 * Layer: tester/run/report. See print.h. */
#include "tester/run/report/print.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tester/util/terminal.h"

#define RED    "\033[31m"
#define GREEN  "\033[32m"
#define NORMAL "\033[0m"

struct look look_now(const struct options *options)
{
    const char *no_color = getenv("NO_COLOR");
    const char *term = getenv("TERM");
    bool dumb = !term || strcmp(term, "dumb") == 0;
    struct look look = {
        .terminal = isatty(STDOUT_FILENO) != 0,
        .error_terminal = isatty(STDERR_FILENO) != 0 && !dumb,
    };
    look.colour = look.terminal && !dumb && !options->no_color &&
                  (!no_color || no_color[0] == '\0');
    look.columns = (int)terminal_width();
    look.error_columns =
        look.error_terminal ? (int)terminal_columns(STDERR_FILENO) : 0;
    return look;
}

void print_word_of_verdict(const struct look *look, const char *word,
                           bool is_good, int width)
{
    printf("%s%-*s%s",
           !look->colour ? ""
           : is_good     ? GREEN
                         : RED,
           width, word, look->colour ? NORMAL : "");
}

void print_verdict(const struct look *look, enum verdict_kind kind, int width)
{
    print_word_of_verdict(look, verdict_text(kind), verdict_passed(kind),
                          width);
}

void print_note(const char *before, const struct note *note)
{
    const struct rule *rule = rule_built_in(note->rule);
    printf("%s%s%s%s", before, rule_as_broken(note->rule).text,
           note->rule[0] ? ": " : "", note->what);
    if (rule) {
        printf(" (%s)", rule->code);
    }
    putchar('\n');
}

void print_summary(const struct results *results)
{
    printf("%" PRIu64 " passed, %" PRIu64 " failed", results->passed,
           results->failed);
    if (results->not_applicable > 0) {
        printf(", %" PRIu64 " not applicable", results->not_applicable);
    }
    if (results->not_judged > 0) {
        printf(", %" PRIu64 " not judged", results->not_judged);
    }
    if (results->not_run > 0) {
        printf(", %" PRIu64 " not run", results->not_run);
    }
    if (results->passed + results->failed == 0 && results->not_applicable > 0) {
        printf(", so nothing was tested");
    }
    if (results->unsafe > 0) {
        printf(", but a safety rule was broken in %" PRIu64
               " run%s that did not fail",
               results->unsafe, results->unsafe == 1 ? "" : "s");
    }
    putchar('\n');
}
