/* outputs_csv.c - the grades of a class as CSV (RFC 4180).
 * Layer: tester/grade/class. See outputs.h. */
#include "tester/grade/class/outputs.h"

#include <string.h>

#include "tester/grade/class/summary.h"
#include "tester/grade/remarks.h"
#include "tester/util/text.h"

/* Students choose names and messages, and a spreadsheet executes a field that
 * begins as a formula does. */
void outputs_field(const char *text, const char *end, FILE *to)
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

/* For each submission, the texts of its remarks in one string. */
static json_t *remarks_by_submission(const json_t *class)
{
    const json_t *entry, *name;
    json_t *cells = json_object();
    for (size_t i = 0; (entry = member_at(class, "remarks", i)); i++) {
        if (!member_is(entry, "topic", TOPIC_CHECK)) {
            continue;
        }
        for (size_t k = 0; (name = member_at(entry, "submissions", k)); k++) {
            summary_add_item(cells, json_string_value(name),
                             member_text(entry, "text"));
        }
    }
    return cells;
}

const json_t *outputs_rows(const json_t *class)
{
    const json_t *people = json_object_get(class, "people");
    return people ? people : json_object_get(class, "submissions");
}

void outputs_csv(const json_t *class, FILE *to)
{
    const json_t *report, *part;
    json_auto_t *remarks = remarks_by_submission(class);
    fputs("submission,status,score,max_score,", to);
    for (size_t k = 0; (part = member_at(class, "parts", k)) != NULL; k++) {
        outputs_field(member_text(part, "name"), ",", to);
    }
    bool service = json_object_get(class, "raft_below") != NULL;
    bool is_term = json_object_get(class, "people") != NULL;
    fputs(is_term ? "adjustment,corrections," : "", to);
    fprintf(to,
            "not_applicable,not_judged,note%s,name,id,submitted,late_days_left,"
            "not_passed,remarks\r\n",
            service ? ",raft_below" : "");
    for (size_t i = 0; (report = json_array_get(outputs_rows(class), i)); i++) {
        outputs_field(member_text(report, "submission"), ",", to);
        outputs_field(member_text(report, "status"), ",", to);
        write_number(report, "score", ",", to);
        write_number(class, "max_score", ",", to);
        for (size_t k = 0; member_at(class, "parts", k); k++) {
            write_number(member_at(report, "parts", k), "points_earned", ",",
                         to);
        }
        if (is_term) {
            write_number(report, "adjustment", ",", to);
            write_number(report, "corrections", ",", to);
        }
        write_number(report, "not_applicable", ",", to);
        write_number(report, "not_judged", ",", to);
        outputs_field(member_text(report, "note"), ",", to);
        outputs_field(member_text(report, "raft_below"), service ? "," : "",
                      to);
        outputs_field(member_text(report, "name"), ",", to);
        outputs_field(member_text(report, "id"), ",", to);
        outputs_field(member_text(report, "submitted"), ",", to);
        write_number(report, "late_days_left", ",", to);
        outputs_field(member_text(report, "not_passed"), ",", to);
        outputs_field(member_text(remarks, member_text(report, "submission")),
                      "\r\n", to);
    }
}
