/* print.c - the screen of `why`: what broke, how, and what to do next.
 * Layer: tester/debug/why. See evidence.h. */
#include "tester/debug/why/evidence.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/debug/why/fit.h"
#include "tester/run/report/findings.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/report/rules.h"
#include "tester/run/setup/last_failure.h"
#include "tester/run/setup/protocol_folder.h"
#include "tester/util/terminal.h"
#include "tester/util/text.h"

enum {
    VERBOSE_ROWS = 200,
    /* For facts beyond what broke and the faults: above code, and without. */
    EXTRA_ROWS = 2,
    EXTRA_ROWS_ALONE = 9,
};

static bool is_verbose(const struct evidence *evidence)
{
    return evidence->medium != ON_SCREEN;
}

static const char *what_broke(const struct verdict *verdict)
{
    return verdict->what[0] != '\0' ? verdict->what : verdict->run.what;
}

/* ---- What broke ----------------------------------------------------------*/

static void print_heading(const struct evidence *evidence, FILE *to)
{
    const struct verdict *verdict = &evidence->verdict;
    struct failure_key key = key_of(verdict);

    if (evidence->steps.count > 0) {
        fputs("fails, and so does this shorter run:\n", to);
    } else {
        fputs(verdict_text(key.kind), to);
        key_print_ending(&key, verdict->run.now, to);
    }
}

static void print_findings(struct findings findings, const char *symptom,
                           FILE *to)
{
    OWNED char *text = findings_text(&findings, symptom, 2);
    fputs(text, to);
}

/* Beside a proven mistake, the rule is not worth a further row of the code's.
 */
static void print_symptom(const struct evidence *evidence, size_t width,
                          FILE *to)
{
    const char *rule = evidence->verdict.rule;
    const char *what = what_broke(&evidence->verdict);
    int size = (int)strcspn(what, "\n");
    OWNED char *bare = text_of("  %s: %.*s\n", rule, size, what);
    OWNED char *worded =
        text_of("  %s: %.*s\n", rule_as_broken(rule).text, size, what);
    bool costs_row = terminal_rows(worded, width) > terminal_rows(bare, width);

    if (rule[0] == '\0' || (costs_row && evidence_has_mistake(evidence))) {
        fprintf(to, "  %.*s\n", size, what);
    } else {
        fputs(worded, to);
    }
}

static void print_failure_and_mistakes(const struct evidence *evidence,
                                       size_t width, FILE *to)
{
    const struct verdict *verdict = &evidence->verdict;
    const char *what = what_broke(verdict);
    size_t first = strcspn(what, "\n");
    struct findings mistakes = evidence->diagnosis.findings;
    mistakes.seen[0] = mistakes.unread[0] = '\0';

    if (verdict_passed(verdict->kind)) {
        fprintf(to, "  but %s\n",
                evidence_has_mistake(evidence)
                    ? mistakes.step
                    : "the same seed may run differently next time");
        return;
    }
    if (mistakes.comes_first) {
        fprintf(to, "  fix this first: %s\n", mistakes.also_found);
        mistakes.also_found[0] = '\0';
    }

    OWNED char *symptom = NULL;
    FILE *lines = text_stream(&symptom, NULL);
    print_symptom(evidence, width, lines);

    /* The further lines of a mistake in C say how to repair it. */
    bool is_advice = verdict->kind == VERDICT_RACE ||
                     verdict->kind == VERDICT_HEAP ||
                     verdict->kind == VERDICT_MISUSE;
    if ((evidence->medium == ON_PAGER || is_advice) && what[first] == '\n') {
        text_print_lines("    ", what + first + 1, lines);
    }
    fclose(lines);

    /* The failure has shown the rule already, and each row quotes code. */
    mistakes.kind = evidence->medium == ON_PAGER ? mistakes.kind : NO_MISTAKE;
    print_findings(mistakes, symptom, to);
}

/* A shorter run lists its own faults, and a proven mistake needs none. */
static void print_faults(const struct evidence *evidence, FILE *to)
{
    const struct explanation *explanation = &evidence->explanation;
    const struct steps *faults = explanation->has_faults
                                     ? &explanation->faults
                                     : &evidence->verdict.steps;
    enum inquiry_kind kind = evidence->inquiry.kind;
    char text[1024];

    steps_text(faults, evidence->verdict.stats.servers, &(struct gids){{0}},
               text, sizeof(text));
    if (text[0] != '\0' && evidence->steps.count == 0 && kind != INTO_MISTAKE &&
        kind != INTO_CRASH) {
        fprintf(to, "  the test %s\n", text);
    }
}

static void print_title(const struct evidence *evidence, FILE *to)
{
    fprintf(to, "%s, seed %" PRIu64 ": ", evidence->request.test->name,
            evidence->request.options->seed);
    print_heading(evidence, to);
}

/* ---- Further facts -------------------------------------------------------*/

/* Quoted code shows these better. */
static void print_places(const struct evidence *evidence, FILE *to)
{
    const struct verdict *verdict = &evidence->verdict;
    const struct findings *findings = &evidence->diagnosis.findings;
    enum inquiry_kind kind = evidence->inquiry.kind;

    if (!evidence_has_mistake(evidence)) {
        text_print_lines("  ", verdict->places, to);
    } else if (findings->place[0] != '\0') {
        fprintf(to, "  the mistake became visible in %s\n", findings->place);
    }

    if (kind == INTO_CRASH && !verdict->places[0] && verdict->where[0]) {
        fprintf(to, "  the run ended in %s\n", verdict->where);
    }
    if (kind != INTO_CRASH && !evidence_has_mistake(evidence) &&
        findings->is_checked) {
        fputs("  no mistake against Figure 2 was found before the failure\n",
              to);
    }
}

static void print_hints(const struct evidence *evidence, FILE *to)
{
    const struct breach *breach = &evidence->story.mark;

    text_print_lines(
        "  hint (this need not be a mistake): ", evidence->diagnosis.hints, to);
    if (breach->at > 0 && evidence->steps.count == 0) {
        fprintf(to, "  the first invariant of Figure 3 broke at %.3f s: %s\n",
                (double)breach->at / 1e9, breach->sentence);
    }
}

static void print_extras(const struct evidence *evidence, FILE *to)
{
    const struct verdict *verdict = &evidence->verdict;
    enum inquiry_kind kind = evidence->inquiry.kind;
    bool is_all = is_verbose(evidence);

    if (kind == INTO_MISTAKE && verdict->kind == VERDICT_CRASH &&
        verdict->sites.end.near[0]) {
        fprintf(to, "  the run ended in %s\n", verdict->sites.end.near);
    }

    if (is_all) {
        text_print_lines("  not checked: ", evidence->diagnosis.findings.unread,
                         to);
    }

    if (is_all || !evidence_is_explained(evidence)) {
        print_places(evidence, to);
    }
    if (is_all) {
        print_hints(evidence, to);
    }
}

/* ---- The end -------------------------------------------------------------*/

/* They share a line, because each row that is saved shows a statement. */
static void print_picture_and_code(const struct evidence *evidence, FILE *to)
{
    const struct why_request *request = &evidence->request;

    if (evidence->has_picture && is_verbose(evidence)) {
        fprintf(to, "picture: %s.html\n", request->stem);
    } else if (evidence->has_picture) {
        fprintf(to, "picture: %s.html (%s--verbose shows more)%s",
                request->stem, in_make_folder() ? "ARGS=" : "",
                request->code_lines[0] != '\0' ? "; " : "\n");
    }
    fputs(request->code_lines, to);
}

static void print_ending(const struct evidence *evidence, FILE *to)
{
    const struct why_request *request = &evidence->request;
    const char *by_make = in_make_folder() ? "ARGS=" : "";

    if (evidence->variables) {
        variables_print_note(evidence->variables, 0, to);
    }
    if (evidence->is_late) {
        fprintf(to, "time ran out; %s--seconds=%.0f allows more\n", by_make,
                4 * request->seconds);
    } else if (!evidence->has_story) {
        fprintf(to, "%s: use replay or debug\n",
                why_not_recorded(evidence->verdict.kind));
    }

    print_picture_and_code(evidence, to);
    if (verdict_passed(evidence->verdict.kind) ||
        verdict_is_undecided(evidence->verdict.kind)) {
        return;
    }

    if (request->test->driven) { /* whose tape tells nothing after a fix */
        fputs("Next, before a fix: ", to);
        print_command(request->options, "shrink", request->test->name, NULL,
                      to);
        fputc('\n', to);
    } else {
        /* In a protocol's folder, that command does not compile the fix. */
        fprintf(to, "Next, after a fix%s: ",
                in_protocol_folder() ? " and a build" : "");
        print_after_fix(request->options, request->test->name, to);
        fputc('\n', to);
    }
}

/* ---- The screen ----------------------------------------------------------*/

/* The caller frees the text. */
static char *text_by(void (*print)(const struct evidence *, FILE *),
                     const struct evidence *evidence)
{
    char *text = NULL;
    FILE *stream = text_stream(&text, NULL);
    print(evidence, stream);
    fclose(stream);
    return text;
}

static size_t less(size_t rows, size_t taken)
{
    return rows > taken ? rows - taken : 0;
}

/* Print those lines of a text that fit into the room, and return their rows. */
static size_t print_whole_lines(const char *text, struct room room, FILE *to)
{
    size_t used = 0;
    while (*text != '\0') {
        size_t size = strcspn(text, "\n");
        OWNED char *line = text_of("%.*s\n", (int)size, text);
        size_t rows = terminal_rows(line, room.width);

        if (used + rows <= room.rows) {
            fputs(line, to);
            used += rows;
        }
        text += size + (text[size] == '\n');
    }
    return used;
}

/* Returns the rows that it has taken. */
static size_t print_fitted(const struct evidence *evidence, struct room room,
                           struct passages *to)
{
    struct remarks remarks = remarks_of(evidence);
    size_t before = terminal_rows(passages_text(to), room.width);
    fit_print(&remarks, &evidence->steps, &evidence->explanation, room, to);
    remarks_free(&remarks);

    return terminal_rows(passages_text(to), room.width) - before;
}

static void print_everything(const struct evidence *evidence, size_t width,
                             struct passages *to)
{
    print_extras(evidence, passage_begin(to, PASSAGE_PROSE));
    print_fitted(evidence, (struct room){VERBOSE_ROWS, width}, to);

    if (evidence->variables) {
        variables_print_final(evidence->variables, false, -1,
                              passage_begin(to, PASSAGE_LISTING));
    }
    if (evidence->has_story && evidence->steps.count == 0 &&
        evidence->diagnosis.script[0] != '\0') {
        story_print_script(&evidence->story, passage_begin(to, PASSAGE_PROSE));
    }
}

/* Without steps and code, the final variables fill the screen. */
static void print_what_fits(const struct evidence *evidence, struct room room,
                            struct passages *to)
{
    enum { TABLE_ROWS_LEAST = 4 };
    size_t most =
        evidence_is_explained(evidence) ? EXTRA_ROWS : EXTRA_ROWS_ALONE;
    bool has_story =
        evidence_is_explained(evidence) || evidence->steps.count > 0;
    if (!has_story) {
        room.rows = less(room.rows, print_fitted(evidence, room, to));
    }

    size_t spare = less(room.rows, evidence->steps.count);
    char *extras = text_by(print_extras, evidence);
    room.rows -= print_whole_lines(
        extras, (struct room){most < spare ? most : spare, room.width},
        passage_begin(to, PASSAGE_PROSE));
    free(extras);

    if (has_story) {
        print_fitted(evidence, room, to);
    } else if (evidence->variables && room.rows >= TABLE_ROWS_LEAST &&
               !verdict_passed(evidence->verdict.kind)) {
        variables_print_some(evidence->variables, room.rows,
                             evidence->inquiry.server,
                             passage_begin(to, PASSAGE_LISTING));
    }
}

/* Does the text have a number that may be a reading of a server's clock, in
 * milliseconds or a finer unit? A timer may lie some minutes ahead. */
static bool shows_clock(const char *text, sim_ns end)
{
    const uint64_t first = SIM_UPTIME_START / SIM_MS;
    const uint64_t last = first + (end + 600 * SIM_SECOND) / SIM_MS;

    while ((text = strpbrk(text, "0123456789"))) {
        char *rest;
        uint64_t number = strtoull(text, &rest, 10);
        for (int unit = 0; unit < 2 && number > last; unit++) {
            number /= 1000;
        }
        if (first <= number && number <= last) {
            return true;
        }
        text = rest;
    }
    return false;
}

/* The caller closes the passages. */
static void open_middle(const struct evidence *evidence, struct room room,
                        struct passages *to)
{
    passages_open(to);
    if (is_verbose(evidence)) {
        print_everything(evidence, room.width, to);
    } else {
        print_what_fits(evidence, room, to);
    }
}

/* A deadline of 3660000 ms beside "at 59.000 s" would look like a bug. */
static void print_middle(const struct evidence *evidence, struct room room,
                         struct passages *to)
{
    static const char note[] =
        "a server's clock begins at one hour: clock_ms() is 3600000 at 0 s\n";
    sim_ns end = evidence->verdict.run.now;
    struct passages middle;
    open_middle(evidence, room, &middle);

    if (shows_clock(passages_text(&middle), end)) {
        passages_close(&middle);
        room.rows = less(room.rows, terminal_rows(note, room.width));
        open_middle(evidence, room, &middle);
    }

    passages_add(to, &middle);
    if (shows_clock(passages_text(&middle), end)) {
        fputs(note, passage_begin(to, PASSAGE_PROSE));
    }
    passages_close(&middle);
}

void evidence_explain(const struct evidence *evidence, size_t width,
                      struct passages *to)
{
    OWNED char *title = text_by(print_title, evidence);
    OWNED char *ending = text_by(print_ending, evidence);

    passages_open(to);
    print_failure_and_mistakes(evidence, width,
                               passage_begin(to, PASSAGE_FAILURE));
    print_faults(evidence, passage_begin(to, PASSAGE_PROSE));
    if (evidence->is_late && evidence->request.options->graded) {
        fputs("time ran out, so this explanation is incomplete\n",
              passage_begin(to, PASSAGE_PROSE));
    }

    size_t used = terminal_rows(title, width) + terminal_rows(ending, width) +
                  terminal_rows(passages_text(to), width);
    print_middle(evidence, (struct room){less(SCREEN_ROWS, used), width}, to);
}

/* A run that was stopped names the threads that have piled up, if any. */
static void print_stopped(const struct evidence *evidence, FILE *to)
{
    const struct verdict *verdict = &evidence->verdict;
    if (verdict->places[0] != '\0') {
        text_print_lines("  ", what_broke(verdict), to);
        text_print_lines("    ", verdict->places, to);
    }
}

/* False: there is more to say than this one line. */
static bool print_no_failure(const struct evidence *evidence, FILE *to)
{
    enum verdict_kind kind = evidence->verdict.kind;
    bool is_clean = verdict_passed(kind) && !evidence_has_mistake(evidence) &&
                    !evidence_is_explained(evidence);
    if (!is_clean && kind != VERDICT_NOT_JUDGED) {
        return false;
    }

    fprintf(to, "%s, seed %" PRIu64 ": ", evidence->request.test->name,
            evidence->request.options->seed);
    if (is_clean) {
        fprintf(to, "%s, so there is nothing to explain\n", verdict_text(kind));
    } else if (evidence->is_late) {
        fputs("time ran out before the run ended; --seconds allows more\n", to);
        print_stopped(evidence, to);
    } else {
        fprintf(to, "%s: %s\n", verdict_text(kind),
                what_broke(&evidence->verdict));
    }
    return true;
}

void evidence_print(const struct evidence *evidence, size_t width, FILE *to)
{
    if (print_no_failure(evidence, to)) {
        fputs(evidence->request.code_lines, to);
        return;
    }

    struct passages explanation;
    evidence_explain(evidence, width, &explanation);

    print_title(evidence, to);
    fputs(passages_text(&explanation), to);
    print_ending(evidence, to);
    passages_close(&explanation);
}
