/* formats_class.c - the grades of a class, as CSV and as a page.
 * Layer: tester/score. See formats.h. */
#include "tester/score/formats.h"

#include <ctype.h>
#include <string.h>

#include "base/bytes.h"
#include "tester/util/text.h"

/* NULL behind the last one. */
static const json_t *at(const json_t *object, const char *list, size_t i)
{
    return json_array_get(json_object_get(object, list), i);
}

static bool has_lost(const json_t *row)
{
    return member_number(row, "points_earned") < member_number(row, "points");
}

static const char *reason_of(const json_t *test)
{
    const json_t *failure = json_object_get(test, "failure");
    return failure ? member_text(failure, "rule") : member_text(test, "why");
}

/* One line: the compiler's first error, or the first test that lost points. */
static char *note_of(const json_t *report)
{
    enum { LONGEST = 300 };
    const json_t *test;
    const char *problem = member_text(report, "problem");
    const char *line = strstr(problem, "error: ");
    const json_t *cap = json_object_get(report, "safety_cap");
    if (cap) { /* without this, the columns would not add up */
        return text_of("%s broke a safety rule: capped at %.9g %%",
                       member_text(cap, "test"),
                       100 * member_number(cap, "share"));
    }
    for (size_t i = 0; !problem[0] && (test = at(report, "tests", i)); i++) {
        if (has_lost(test)) {
            return text_of("%s: %s", member_text(test, "name"),
                           reason_of(test));
        }
    }
    line = line ? line : problem;
    while (line > problem && line[-1] != '\n') {
        line--;
    }
    size_t length = strcspn(line, "\n");
    while (length > LONGEST || (line[length] & 0xc0) == 0x80) {
        length--; /* to the beginning of a character */
    }
    return text_of("%.*s", (int)length, line);
}

/* ---- CSV (RFC 4180) -----------------------------------------------------*/

/* Students choose names and messages, and a spreadsheet executes a field that
 * begins as a formula does. */
static void write_field(const char *text, const char *end, FILE *to)
{
    const char *quote = strpbrk(text, "\",;\t\n") ? "\"" : "";
    fprintf(to, "%s%s", quote, strspn(text, "=+-@\t\n ") > 0 ? "'" : "");
    for (; *text != '\0'; text++) {
        fprintf(to, "%s%c", *text == '"' ? "\"" : "", *text);
    }
    fprintf(to, "%s%s", quote, end);
}

/* Nothing, not 0, for what was not graded. */
static void write_number(const json_t *object, const char *name,
                         const char *end, FILE *to)
{
    if (json_object_get(object, name)) {
        fprintf(to, "%.9g", member_number(object, name));
    }
    fputs(end, to);
}

void format_csv(const json_t *class, FILE *to)
{
    const json_t *report, *part;
    fputs("submission,status,score,max_score,", to);
    for (size_t k = 0; (part = at(class, "parts", k)) != NULL; k++) {
        write_field(member_text(part, "name"), ",", to);
    }
    bool service = json_object_get(class, "raft_below") != NULL;
    fprintf(to, "not_applicable,not_judged,note%s\r\n",
            service ? ",raft_below" : "");
    for (size_t i = 0; (report = at(class, "submissions", i)) != NULL; i++) {
        char *note = note_of(report);
        write_field(member_text(report, "submission"), ",", to);
        write_field(member_text(report, "status"), ",", to);
        write_number(report, "score", ",", to);
        write_number(class, "max_score", ",", to);
        for (size_t k = 0; at(class, "parts", k); k++) {
            write_number(at(report, "parts", k), "points_earned", ",", to);
        }
        write_number(report, "not_applicable", ",", to);
        write_number(report, "not_judged", ",", to);
        write_field(note, service ? "," : "", to);
        write_field(member_text(report, "raft_below"), "\r\n", to);
        free(note);
    }
}

/* ---- The page -----------------------------------------------------------*/

static const char page_head[] =
    "<!DOCTYPE html>\n<html lang=\"en\"><meta charset=\"utf-8\">\n"
    "<meta http-equiv=\"Content-Security-Policy\" "
    "content=\"default-src 'none'; style-src 'unsafe-inline'\">\n<style>\n"
    "body { font: 14px system-ui, sans-serif; margin: 2em; color: #222 }\n"
    "table { border-collapse: collapse }\n"
    "td, th { padding: .25em .7em; border-bottom: 1px solid #ddd;\n"
    "  text-align: left }\n"
    "th { position: sticky; top: 0; background: #fff }\n"
    ".n { text-align: right; white-space: nowrap }\n"
    ".lost { background: #fde3d8 }\n"
    ".bar { display: inline-block; height: .8em; background: #3b6ea5 }\n"
    "</style>\n<title>";

static void write_cell(const char *text, FILE *to)
{
    fputs("<td>", to);
    format_escaped(text, to);
}

static void write_bar(size_t count, const json_t *class, FILE *to)
{
    size_t all = json_array_size(json_object_get(class, "submissions"));
    fprintf(to,
            "<td class=n>%zu<td><span class=bar style=\"width: %zupx\">"
            "</span>",
            count, 300 * count / all);
}

static void write_histogram(const json_t *class, FILE *to)
{
    size_t counts[11] = {0};
    const json_t *report;
    for (size_t i = 0; (report = at(class, "submissions", i)) != NULL; i++) {
        double tenths = 10 * (member_number(report, "score") /
                              member_number(report, "max_score"));
        if (tenths >= 0 && tenths <= 10) {
            counts[(int)tenths]++;
        }
    }
    fputs("<h2>Scores</h2>\n<table>", to);
    for (int i = 10; i >= 0; i--) {
        fprintf(to, "\n<tr><td class=n>%s%d %%", i < 10 ? "from " : "", 10 * i);
        write_bar(counts[i], class, to);
    }
    fputs("</table>\n", to);
}

static void write_link(const char *name, const char *file, const char *text,
                       FILE *to)
{
    fputs("<td><a href=\"reports/", to);
    for (; *name != '\0'; name++) {
        unsigned char byte = (unsigned char)*name;
        fprintf(to, isalnum(byte) ? "%c" : "%%%02X", byte);
    }
    fprintf(to, "/%s\">", file);
    format_escaped(text, to);
    fputs("</a>", to);
}

static void write_submissions(const json_t *class, FILE *to)
{
    const json_t *report, *part;
    fprintf(to,
            "<h2>Submissions</h2>\n<table id=submissions><tr><th>submission"
            "<th>status<th class=n>score<br>%.9g",
            member_number(class, "max_score"));
    for (size_t k = 0; (part = at(class, "parts", k)) != NULL; k++) {
        fprintf(to, "<th class=n>%s<br>%.9g", member_text(part, "name"),
                member_number(part, "points"));
    }
    bool service = json_object_get(class, "raft_below") != NULL;
    fputs(service ? "<th>Raft<th>first loss" : "<th>first loss", to);
    for (size_t i = 0; (report = at(class, "submissions", i)) != NULL; i++) {
        const char *name = member_text(report, "submission");
        char *note = note_of(report);
        fputs("\n<tr>", to);
        write_link(name, "student/feedback.txt", name, to);
        write_link(name, "log.txt", member_text(report, "status"), to);
        fputs("<td class=n><b>", to);
        write_number(report, "score", "</b>", to);
        for (size_t k = 0; at(class, "parts", k); k++) {
            part = at(report, "parts", k);
            fprintf(to, "<td class=\"n%s\">", has_lost(part) ? " lost" : "");
            write_number(part, "points_earned", "", to);
        }
        if (service) {
            write_cell(member_text(report, "raft_below"), to);
        }
        write_cell(note, to);
        free(note);
    }
    fputs("</table>\n", to);
}

/* How many fail test k, and by which rule most of them do. */
static void write_test(const json_t *class, size_t k, FILE *to)
{
    const json_t *report;
    const char *usual = "";
    size_t failed = 0;
    json_t *counts = json_object();
    for (size_t i = 0; (report = at(class, "submissions", i)) != NULL; i++) {
        const json_t *test = at(report, "tests", k);
        const char *rule = reason_of(test);
        if (member_is(test, "verdict", "fail")) {
            double count = member_number(counts, rule) + 1;
            usual = count > member_number(counts, usual) ? rule : usual;
            member_set_number(counts, rule, count);
            failed++;
        }
    }
    if (failed > 0) {
        fputs("\n<tr>", to);
        write_cell(member_text(at(class, "tests", k), "name"), to);
        write_bar(failed, class, to);
        write_cell(usual, to);
    }
    json_decref(counts);
}

void format_overview(const json_t *class, FILE *to)
{
    fputs(page_head, to);
    format_escaped(member_text(class, "title"), to);
    fputs("</title>\n<h1>", to);
    format_escaped(member_text(class, "title"), to);
    fputs("</h1>\n<p>For staff: this page names hidden tests. "
          "<a href=\"grades.csv\">grades.csv</a> has the points.\n",
          to);
    write_histogram(class, to);
    write_submissions(class, to);
    fputs("<h2>Tests that fail</h2>\n<table><tr><th>test"
          "<th colspan=2>submissions<th>most often",
          to);
    for (size_t k = 0; at(class, "tests", k); k++) {
        write_test(class, k, to);
    }
    fputs("</table>\n</html>\n", to);
}
