/* teaching.c - the sections of a class's pages that say what to teach next.
 * Layer: tester/grade/class. See teaching.h. */
#include "tester/grade/class/teaching.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/owned.h"
#include "tester/cluster/harness/mistakes.h"
#include "tester/grade/class/html.h"
#include "tester/labs/registry.h"
#include "tester/run/report/rules.h"
#include "tester/run/setup/code_ran.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

/* ---- The ranking ---------------------------------------------------------*/

/* A kind of mistake against Figure 2, or else a rule that was broken. */
struct trouble {
    const struct mistake_kind *kind;
    const struct rule *rule;
    size_t submissions;
    double points;
    const json_t *shown; /* the row whose failure is the example */
};

struct ranking {
    struct trouble *at; /* the mistakes come first */
    size_t count, mistakes;
};

static const char *key_of(const struct trouble *trouble)
{
    LAB_ASSERT(trouble->kind || trouble->rule);
    return trouble->kind ? trouble->kind->name : trouble->rule->code;
}

/* The rules E7 and E8, on memory and threads, are checked at the faulty line,
 * so they need no diagnosis. Any other rule is only a symptom. */
static bool is_mistake(const struct trouble *trouble)
{
    const char *key = key_of(trouble);
    return trouble->kind || (!rule_own(key) && key[0] == 'E' &&
                             (key[1] == '7' || key[1] == '8'));
}

/* NULL: the row does not have this trouble. */
static const json_t *example_in(const json_t *row,
                                const struct trouble *trouble)
{
    return json_object_get(
        json_object_get(row, trouble->kind ? "mistakes" : "symptoms"),
        key_of(trouble));
}

static bool suits(const json_t *example, enum audience audience)
{
    return audience == FOR_CLASS ? member_flag(example, "is_public")
                                 : json_object_get(example, "picture") != NULL;
}

static void rank(struct ranking *ranking, const json_t *class,
                 enum audience audience, struct trouble trouble)
{
    const json_t *row;
    for (size_t i = 0; (row = member_at(class, "uploads", i)); i++) {
        const json_t *own = example_in(row, &trouble);
        if (own && (!trouble.shown ||
                    !suits(example_in(trouble.shown, &trouble), audience))) {
            trouble.shown = row;
        }
        trouble.submissions += own != NULL;
        trouble.points += member_number(own, "points");
    }

    if (trouble.submissions > 0) {
        *APPEND_TO(ranking->at, ranking->count) = trouble;
        ranking->mistakes += is_mistake(&trouble);
    }
}

static int by_rank(const void *a, const void *b)
{
    const struct trouble *x = a, *y = b;
    if (is_mistake(x) != is_mistake(y)) {
        return is_mistake(x) ? -1 : 1;
    }
    if (x->submissions != y->submissions) {
        return x->submissions < y->submissions ? 1 : -1;
    }
    if (x->points != y->points) {
        return x->points < y->points ? 1 : -1;
    }
    return strcmp(key_of(x), key_of(y));
}

/* The caller frees `at`. */
static struct ranking ranking_of(const json_t *class, enum audience audience)
{
    struct ranking ranking = {.count = 0};
    for (unsigned i = NO_MISTAKE + 1; i < MISTAKES_END; i++) {
        rank(&ranking, class, audience,
             (struct trouble){.kind = mistake_kind_of(i)});
    }
    for (size_t i = 0; i < rule_count; i++) {
        rank(&ranking, class, audience, (struct trouble){.rule = &rules[i]});
    }

    if (ranking.count > 0) {
        qsort(ranking.at, ranking.count, sizeof(*ranking.at), by_rank);
    }
    return ranking;
}

const char *teaching_first_story(const json_t *class)
{
    struct ranking ranking = ranking_of(class, FOR_CLASS);
    const char *story = NULL;
    for (size_t i = 0; !story && i < ranking.mistakes; i++) {
        story = ranking.at[i].kind ? ranking.at[i].kind->story : NULL;
    }
    free(ranking.at);
    return story;
}

/* ---- The overview --------------------------------------------------------*/

static void write_headline(const struct trouble *trouble, FILE *to)
{
    if (trouble->kind) {
        fputc(toupper((unsigned char)trouble->kind->says[0]), to);
        format_escaped(trouble->kind->says + 1, to);
    } else {
        fputs("A test reported: ", to);
        format_escaped(rule_as_broken(trouble->rule->name).text, to);
    }
}

static void write_ranks(const struct ranking *ranking, size_t first, size_t end,
                        const char *heading, FILE *to)
{
    if (first == end) {
        return;
    }

    /* A projector has room for eight rows. */
    size_t most = first > 0 ? 3 : 5;
    fprintf(to, "<h2>%s</h2>\n<table>", heading);
    for (size_t i = first; i < end && i < first + most; i++) {
        fprintf(to, "\n<tr><td class=n><b>%zu</b><td><a href=\"#rank-%zu\">",
                ranking->at[i].submissions, i + 1);
        write_headline(&ranking->at[i], to);
        fputs("</a>", to);
    }
    if (end > first + most) {
        fprintf(to, "\n<tr><td><td>The list below has %zu more.",
                end - first - most);
    }
    fputs("</table>\n", to);
}

/* How many of a part's tests a submission passes. The words are also classes of
 * the page's style. */
enum reach { ALL, SOME, NONE, UNTESTED, REACHES };
static const char *const reach_words[] = {"all", "some", "none", "untested"};

static enum reach reach_of(const json_t *row, const char *part)
{
    const json_t *own = json_object_get(json_object_get(row, "progress"), part);
    double passed = member_number(own, "passed");
    return !own                                   ? UNTESTED
           : passed == 0                          ? NONE
           : passed < member_number(own, "tests") ? SOME
                                                  : ALL;
}

static void count_reaches(const json_t *class, const char *part,
                          size_t counts[REACHES])
{
    const json_t *row;
    for (size_t i = 0; (row = member_at(class, "uploads", i)); i++) {
        counts[reach_of(row, part)]++;
    }
}

static bool may_show(const json_t *class, const char *part,
                     enum audience audience)
{
    const json_t *test;
    bool may = audience == FOR_STAFF;
    for (size_t i = 0; !may && (test = member_at(class, "tests", i)); i++) {
        may = member_is(test, "part", part) &&
              member_is(test, "visibility", "visible");
    }
    return may;
}

static void write_part(const json_t *class, const char *part, int columns,
                       FILE *to)
{
    size_t counts[REACHES] = {0};
    count_reaches(class, part, counts);

    fputs("\n<tr>", to);
    html_cell(part, to);
    fputs("<td><div class=stack>", to);
    for (int i = 0; i < columns; i++) {
        fprintf(to, "<span class=%s style=\"flex: %zu\"></span>",
                reach_words[i], counts[i]);
    }
    fputs("</div>", to);
    for (int i = 0; i < columns; i++) {
        fprintf(to, "<td class=n>%zu", counts[i]);
    }
}

static void write_progress(const json_t *class, enum audience audience,
                           FILE *to)
{
    const json_t *part;
    size_t totals[REACHES] = {0};
    for (size_t i = 0; (part = member_at(class, "parts", i)); i++) {
        count_reaches(class, member_text(part, "name"), totals);
    }
    int columns = totals[UNTESTED] > 0 ? REACHES : UNTESTED;

    fputs("<h2>How many tests they pass</h2>\n"
          "<table id=progress><tr><th colspan=2>part",
          to);
    for (int i = 0; i < columns; i++) {
        fprintf(to, "<th class=n>%s<span class=%s></span>", reach_words[i],
                reach_words[i]);
    }
    for (size_t i = 0; (part = member_at(class, "parts", i)); i++) {
        if (may_show(class, member_text(part, "name"), audience)) {
            write_part(class, member_text(part, "name"), columns, to);
        }
    }
    fputs("</table>\n", to);
}

static bool passes_any(const json_t *class, const json_t *row)
{
    const json_t *part;
    bool passes = false;
    for (size_t i = 0; (part = member_at(class, "parts", i)); i++) {
        enum reach reach = reach_of(row, member_text(part, "name"));
        passes |= reach == ALL || reach == SOME;
    }
    return passes;
}

/* An empty ranking must not read as a class that has passed. */
static void write_no_failure(const json_t *class, FILE *to)
{
    const json_t *row;
    size_t passing = 0, others = 0;
    for (size_t i = 0; (row = member_at(class, "uploads", i)); i++) {
        *(passes_any(class, row) ? &passing : &others) += 1;
    }

    if (passing == 0) {
        fputs("<p>No submission passed a test. Each is an unchanged skeleton, "
              "or could not be tested.\n",
              to);
        return;
    }
    fputs("<p>No test that ran has failed, except in unchanged skeletons.\n",
          to);
    if (others > 0) {
        fprintf(to, "However, %zu submission%s passed no test.\n", others,
                others == 1 ? "" : "s");
    }
}

static size_t count_mistaken(const json_t *class, const struct ranking *ranking)
{
    const json_t *row;
    size_t count = 0;
    for (size_t i = 0; (row = member_at(class, "uploads", i)); i++) {
        size_t k = 0;
        while (k < ranking->mistakes && !example_in(row, &ranking->at[k])) {
            k++;
        }
        count += k < ranking->mistakes;
    }
    return count;
}

void teaching_overview(const json_t *class, enum audience audience, FILE *to)
{
    struct ranking ranking = ranking_of(class, audience);
    size_t all = json_array_size(json_object_get(class, "uploads"));
    OWNED char *uploads = text_of("%zu submission%s", all, all == 1 ? "" : "s");
    OWNED char *heading = text_of("Mistakes found in %zu of %s",
                                  count_mistaken(class, &ranking), uploads);

    fputs("<div class=overview><div>\n", to);
    write_ranks(&ranking, 0, ranking.mistakes, heading, to);
    write_ranks(&ranking, ranking.mistakes, ranking.count,
                "Symptoms whose cause was not found", to);
    if (ranking.count == 0) {
        fprintf(to, "<h2>The results of %s</h2>\n", uploads);
        write_no_failure(class, to);
    }
    fputs("</div><div>\n", to);
    write_progress(class, audience, to);
    fputs("</div></div>\n", to);

    free(ranking.at);
}

/* ---- The details ---------------------------------------------------------*/

static void write_rule_of_kind(const struct mistake_kind *kind, FILE *to)
{
    fputs("In Raft, ", to);
    format_escaped(kind->rule, to);
    fprintf(to, " (%s of the paper). The lab covers this in the task &ldquo;",
            kind->where);
    format_escaped(kind->task, to);
    fputs("&rdquo;.\n", to);
}

/* The warm-up is checked by Raft's rules, but has neither elections nor terms,
 * so their usual causes would mislead. */
static bool has_usual_causes(const struct trouble *trouble)
{
    const json_t *example = example_in(trouble->shown, trouble);
    const struct lab_test *test = lab_test_find(member_text(example, "test"));
    return is_mistake(trouble) || !test ||
           code_ran_with((struct code_ran){0}, test).tested_rafts !=
               TESTED_WARMUP;
}

static void write_broken_rule(const struct trouble *trouble, FILE *to)
{
    const struct rule *rule = trouble->rule;
    fputs("The check: ", to);
    format_escaped(rule->says, to);
    if (!has_usual_causes(trouble)) {
        fputs(".\n", to);
        return;
    }

    fputs(". Its usual causes are:<ul>", to);
    for (const char *at = rule->causes; *at != '\0';) {
        OWNED char *line = text_of("%.*s", (int)strcspn(at, "\n"), at);
        fputs("<li>", to);
        format_escaped(line, to);
        at += strlen(line) + (at[strlen(line)] == '\n');
    }
    fputs("</ul>\n", to);
}

/* A step's own sentence may hold the submission's names for its RPCs. */
static void write_anonymous_example(const json_t *example, FILE *to)
{
    const json_t *diagnosis = json_object_get(example, "diagnosis");
    const struct rule *broken = rule_find(member_text(example, "code"));

    fprintf(to, "<p>In one submission, server %.0f did this after %.3f s of ",
            member_number(diagnosis, "server"),
            member_number(diagnosis, "at_ms") / 1000);
    format_escaped(member_flag(example, "is_public")
                       ? member_text(example, "test")
                       : "a test",
                   to);
    if (broken) {
        fputs(". The test then reported: ", to);
        format_escaped(rule_as_broken(broken->name).text, to);
    }
    fputs(".\n", to);
}

static void write_story(const char *story, enum audience audience, FILE *to)
{
    fprintf(
        to,
        "<p>In <a href=\"" TEACHING_STORIES "#%s\">the story %s</a>, you "
        "can remove this rule from a correct Raft, and watch what breaks.\n",
        story, story);
    if (audience == FOR_CLASS) {
        fprintf(to,
                "<iframe class=story title=\"the story %s\" loading=lazy "
                "src=\"" TEACHING_STORIES "#%s\"></iframe>\n",
                story, story);
    }
}

static void write_submissions(const json_t *class,
                              const struct trouble *trouble, FILE *to)
{
    const json_t *row;
    const char *before = "<p>Found in: ";
    for (size_t i = 0; (row = member_at(class, "uploads", i)); i++) {
        if (example_in(row, trouble)) {
            fputs(before, to);
            html_submission(row, "log.txt", to);
            before = " &middot; ";
        }
    }
}

static void write_staff_example(const struct trouble *trouble, FILE *to)
{
    const json_t *example = example_in(trouble->shown, trouble);
    const char *picture = member_text(example, "picture");
    const char *what =
        trouble->kind
            ? member_text(json_object_get(example, "diagnosis"), "step")
            : member_text(example, "what");
    char *fact = text_of("%.*s", (int)strcspn(what, "\n"), what);

    fputs("\n<p>For example, in ", to);
    format_escaped(member_text(example, "test"), to);
    fputs(": ", to);
    format_escaped(fact, to);
    free(fact);
    if (picture[0] == '\0') {
        return;
    }

    fputs(" (", to);
    html_link(trouble->shown, picture, "open the picture", to);
    fputs(")</p>\n<iframe title=\"picture of ", to);
    format_escaped(key_of(trouble), to);
    fputs("\" loading=lazy sandbox=allow-scripts src=\"", to);
    html_address(trouble->shown, picture, to);
    fputs("\"></iframe>", to);
}

static void write_trouble(const json_t *class, const struct trouble *trouble,
                          size_t number, enum audience audience, FILE *to)
{
    fprintf(to, "<summary><b>%zu submission%s:</b> ", trouble->submissions,
            trouble->submissions == 1 ? "" : "s");
    write_headline(trouble, to);
    fprintf(to, ", at an average cost of %.1f points.</summary>\n",
            trouble->points / (double)trouble->submissions);

    /* A browser opens a closed row only for a link to something inside it. */
    fprintf(to, "<p id=rank-%zu>", number);
    if (trouble->kind) {
        write_rule_of_kind(trouble->kind, to);
    } else {
        write_broken_rule(trouble, to);
    }
    if (trouble->kind && audience == FOR_CLASS) {
        write_anonymous_example(example_in(trouble->shown, trouble), to);
    }
    if (trouble->kind && trouble->kind->story) {
        write_story(trouble->kind->story, audience, to);
    }
    if (audience == FOR_STAFF) {
        write_submissions(class, trouble, to);
        write_staff_example(trouble, to);
    }
}

void teaching_details(const json_t *class, enum audience audience, FILE *to)
{
    struct ranking ranking = ranking_of(class, audience);

    for (size_t i = 0; i < ranking.count; i++) {
        const struct trouble *trouble = &ranking.at[i];
        if (i == 0 || i == ranking.mistakes) {
            fputs(is_mistake(trouble)
                      ? "<h2>The mistakes, the most common first</h2>\n"
                        "<p>A submission counts under each of its mistakes.\n"
                      : "<h2>The symptoms, the most common first</h2>\n"
                        "<p>No mistake was diagnosed in these failures, and "
                        "different bugs can have the same symptom.\n",
                  to);
        }

        /* The staff's pictures are large, so only the first is open. */
        bool is_open = i == 0 || (audience == FOR_CLASS && is_mistake(trouble));
        fprintf(to, "<details class=%s data-key=\"",
                is_mistake(trouble) ? "mistake" : "symptom");
        format_escaped(key_of(trouble), to);
        fputs(is_open ? "\" open>" : "\">", to);
        write_trouble(class, trouble, i + 1, audience, to);
        fputs("</details>\n", to);
    }
    free(ranking.at);
}
