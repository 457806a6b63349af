/* outputs_page.c - the grades of a class as a page for the staff, and as an
 * anonymous one for lectures.
 * Layer: tester/grade/class. See outputs.h. */
#include "tester/grade/class/outputs.h"

#include "base/owned.h"
#include "tester/grade/class/html.h"
#include "tester/grade/class/teaching.h"
#include "tester/grade/class/troubles.h"
#include "tester/grade/remarks.h"
#include "tester/util/text.h"

/* The pictures are pages with scripts. Each runs in a frame without an origin,
 * under its own policy. */
static const char page_head[] =
    "<!DOCTYPE html>\n<html lang=\"en\"><meta charset=\"utf-8\">\n"
    "<meta name=viewport content=\"width=device-width\">\n"
    "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src "
    "'none'; "
    "style-src 'unsafe-inline'; frame-src 'self' file:\">\n<style>\n"
    ":root { color-scheme: light dark }\n"
    "body { font: 14px/1.45 system-ui, sans-serif; margin: 2em;\n"
    "  background: Canvas }\n"
    "table { border-collapse: collapse }\n"
    "td, th { padding: .25em .7em; border-bottom: 1px solid #8884;\n"
    "  text-align: left; vertical-align: top }\n"
    "th { position: sticky; top: 0; background: Canvas }\n"
    ".n { text-align: right; white-space: nowrap }\n"
    ".lost { background: #f4743b38 }\n"
    ".bar { display: inline-block; height: .8em; background: #4a83c0 }\n"
    "h1 { font-size: 1.5em; margin: 0 } h2 { font-size: 1.2em }\n"
    ".overview { display: flex; flex-wrap: wrap; gap: 0 1em }\n"
    ".overview > :first-child { flex: 1 1 20em }\n"
    ".overview h2 { margin: .5em 0 .2em }\n"
    ".overview td, .overview th { padding: .15em .35em; position: static }\n"
    ".overview a { color: inherit }\n"
    ".stack { display: flex; width: 5em; height: .9em; margin-top: .3em }\n"
    ".all { background: #2f6cb0 } .some { background: #9cc2ea }\n"
    ".none { background: #f4743b } .untested { background: #999 }\n"
    "th span { display: block; height: .3em }\n"
    "details { border-top: 1px solid #8884; padding: .5em 0 }\n"
    "summary { cursor: pointer; font-size: 1.1em }\n"
    ".remarks td:first-child { max-width: 20em }\n"
    ".remarks td + td { max-width: 60em; overflow-wrap: anywhere }\n"
    ".remarks details { border: 0; padding: 0 }\n"
    ".remarks summary { font-size: 1em; white-space: nowrap }\n"
    "details > p, details > ul { max-width: 60em }\n"
    "iframe { width: 100%; height: 42em; border: 1px solid #8886 }\n"
    "iframe.story { height: 94vh }\n"
    "details > p { scroll-margin-top: 8em }\n"
    "@media (max-width: 50em) {\n"
    "  html body { margin: .6em; overflow-wrap: break-word }\n"
    "  main > table { display: block; overflow-x: auto }\n"
    "  .overview > div { min-width: 0; overflow-x: auto } }\n"
    "</style>\n<title>";

static void write_points(const json_t *object, const char *name, FILE *to)
{
    if (json_object_get(object, name)) {
        fprintf(to, "%.9g", member_number(object, name));
    }
}

/* ---- What needs attention -----------------------------------------------*/

/* `rows` has the first row of each submission, by its name. */
static void write_subjects(const json_t *entry, const json_t *rows, FILE *to)
{
    enum { NAMED_MAX = 5 };
    const json_t *name;
    size_t count = json_array_size(json_object_get(entry, "submissions"));

    /* A remark about most of a class must not push the others off the page. */
    if (count > NAMED_MAX) {
        fprintf(to, "<details><summary>%zu submissions</summary>", count);
    }
    for (size_t i = 0; (name = member_at(entry, "submissions", i)); i++) {
        const json_t *row = json_object_get(rows, json_string_value(name));
        fputs(i > 0 ? " &middot; " : "", to);
        html_submission(row, "log.txt", to);
    }
    fputs(count > NAMED_MAX ? "</details>" : "", to);
}

static void write_remarks(const json_t *class, const char *topic,
                          const char *heading, FILE *to)
{
    json_t *row, *rows = json_object();
    for (size_t i = 0; (row = member_at(class, "submissions", i)); i++) {
        if (!json_object_get(rows, member_text(row, "submission"))) {
            json_object_set(rows, member_text(row, "submission"), row);
        }
    }

    const json_t *entry;
    size_t count = 0;
    for (size_t i = 0; (entry = member_at(class, "remarks", i)); i++) {
        if (!member_is(entry, "topic", topic)) {
            continue;
        }
        if (count++ == 0) {
            fprintf(to, "<h2>%s</h2>\n<table class=remarks>", heading);
        }
        fprintf(to, "\n<tr data-code=%s><td>", member_text(entry, "code"));
        write_subjects(entry, rows, to);
        html_cell(member_text(entry, "text"), to);
    }
    fputs(count > 0 ? "</table>\n" : "", to);
    json_decref(rows);
}

/* ---- Tables -------------------------------------------------------------*/

static void write_histogram(const json_t *class, FILE *to)
{
    size_t counts[11] = {0};
    const json_t *row;
    for (size_t i = 0; (row = json_array_get(outputs_rows(class), i)); i++) {
        double tenths = 10 * (member_number(row, "score") /
                              member_number(class, "max_score"));
        if (json_object_get(row, "score") && tenths >= 0) {
            counts[tenths < 10 ? (int)tenths : 10]++;
        }
    }
    fputs("<h2>Scores</h2>\n<table>", to);
    for (int i = 10; i >= 0; i--) {
        fprintf(to, "\n<tr><td class=n>%s%d %%", i < 10 ? "from " : "", 10 * i);
        html_bar(counts[i], class, to);
    }
    fputs("</table>\n", to);
}

static void write_submissions(const json_t *class, FILE *to)
{
    const json_t *row, *part;
    fprintf(to,
            "<h2>Submissions</h2>\n<table id=submissions><tr><th>submission"
            "<th>status<th class=n>score<br>%.9g",
            member_number(class, "max_score"));
    for (size_t k = 0; (part = member_at(class, "parts", k)) != NULL; k++) {
        fputs("<th class=n>", to);
        format_escaped(member_text(part, "name"), to);
        fprintf(to, "<br>%.9g", member_number(part, "points"));
    }
    bool service = json_object_get(class, "raft_below") != NULL;
    bool is_term = json_object_get(class, "people") != NULL;
    fputs(is_term ? "<th class=n>adjustment<th class=n>corrections" : "", to);
    fputs(service ? "<th>Raft<th>note" : "<th>note", to);
    for (size_t i = 0; (row = json_array_get(outputs_rows(class), i)); i++) {
        fputs("\n<tr><td>", to);
        html_submission(row, HTML_FEEDBACK, to);
        fputs("<td>", to);
        html_link(row, "log.txt", member_text(row, "status"), to);
        fputs("<td class=n><b>", to);
        write_points(row, "score", to);
        fputs("</b>", to);
        for (size_t k = 0; member_at(class, "parts", k); k++) {
            part = member_at(row, "parts", k);
            bool lost = member_number(part, "points_earned") <
                        member_number(part, "points");
            fprintf(to, "<td class=\"n%s\">", lost ? " lost" : "");
            write_points(part, "points_earned", to);
        }
        if (is_term) {
            fputs("<td class=n>", to);
            write_points(row, "adjustment", to);
            fputs("<td class=n>", to);
            write_points(row, "corrections", to);
        }
        if (service) {
            html_cell(member_text(row, "raft_below"), to);
        }
        html_cell(member_text(row, "note"), to);
    }
    fputs("</table>\n", to);
}

/* How many fail a test, and by which mistake or symptom most of them do. */
static void write_test(const json_t *class, const char *name, FILE *to)
{
    const json_t *row;
    const char *usual = "";
    size_t failed = 0;
    json_auto_t *counts = json_object();
    for (size_t i = 0; (row = member_at(class, "submissions", i)) != NULL;
         i++) {
        const char *rule = member_text(json_object_get(row, "failed"), name);
        if (rule[0] != '\0') {
            double count = member_number(counts, rule) + 1;
            usual = count > member_number(counts, usual) ? rule : usual;
            member_set_number(counts, rule, count);
            failed++;
        }
    }
    if (failed > 0) {
        fputs("\n<tr>", to);
        html_cell(name, to);
        html_bar(failed, class, to);
        html_cell(usual, to);
    }
}

static void write_tests(const json_t *class, bool with_hidden, FILE *to)
{
    const json_t *test;
    fputs("<h2>Tests that fail</h2>\n<table><tr><th>test"
          "<th colspan=2>submissions<th>the most common mistake, or else the "
          "broken rule",
          to);
    for (size_t k = 0; (test = member_at(class, "tests", k)) != NULL; k++) {
        if (with_hidden || troubles_is_public(test)) {
            write_test(class, member_text(test, "name"), to);
        }
    }
    fputs("</table>\n", to);
}

static void write_title(const json_t *class, FILE *to)
{
    const char *deadline = member_text(class, "deadline");
    OWNED char *title = text_of("%s%s%s", member_text(class, "title"),
                                deadline[0] ? ", deadline " : "", deadline);

    fputs(page_head, to);
    format_escaped(title, to);
    fputs("</title>\n<main>\n<h1>", to);
    format_escaped(title, to);
    fputs("</h1>\n", to);
}

void outputs_page(const json_t *class, FILE *to)
{
    write_title(class, to);
    fputs(
        "<p>This page is for the staff, because it names students and hidden "
        "tests. In a lecture, show <a href=\"lecture.html\">lecture.html</a>. "
        "The points are also in <a href=\"grades.csv\">grades.csv</a>.\n",
        to);
    write_remarks(class, TOPIC_CHECK, "Check these before you publish", to);
    write_remarks(class, TOPIC_CHANGE, "Changes since the last batch", to);
    write_remarks(class, TOPIC_NOTE, "Notes", to);
    teaching_overview(class, FOR_STAFF, to);
    teaching_details(class, FOR_STAFF, to);
    write_histogram(class, to);
    write_submissions(class, to);
    write_tests(class, true, to);
    fputs("</main>\n</html>\n", to);
}

/* Messages and pictures quote a student's file names and output, so this page
 * has only counts and the program's own explanations. */
void outputs_lecture(const json_t *class, FILE *to)
{
    write_title(class, to);
    fputs("<style>body { font-size: 20px; margin: .6em 1.2em }</style>\n", to);
    teaching_overview(class, FOR_CLASS, to);
    teaching_details(class, FOR_CLASS, to);
    write_tests(class, false, to);
    write_histogram(class, to);
    fputs("</main>\n</html>\n", to);
}
