/* html.c - the pieces that the pages of a class share.
 * Layer: tester/grade/class. See html.h. */
#include "tester/grade/class/html.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/feedback_zip.h"
#include "tester/grade/status.h"
#include "tester/util/text.h"

void html_cell(const char *text, FILE *to)
{
    fputs("<td>", to);
    format_escaped(text, to);
}

void html_bar(size_t count, const json_t *class, FILE *to)
{
    size_t all = json_array_size(json_object_get(class, "submissions"));
    fprintf(to,
            "<td class=n>%zu<td><span class=bar style=\"width: %zupx\">"
            "</span>",
            count, 300 * count / all);
}

void html_address(const json_t *row, const char *file, FILE *to)
{
    const char *own = member_text(row, "feedback");
    OWNED char *path =
        own[0] && strcmp(file, HTML_FEEDBACK) == 0
            ? text_of(OUT_PEOPLE "/%s/feedback.txt", own)
            : text_of("reports/%s/%s", member_text(row, "submission"), file);
    for (const char *at = path; *at != '\0'; at++) {
        unsigned char byte = (unsigned char)*at;
        fprintf(to, isalnum(byte) || strchr("/.", byte) ? "%c" : "%%%02X",
                byte);
    }
}

void html_link(const json_t *row, const char *file, const char *text, FILE *to)
{
    if (grade_status_of(row) == GRADE_MISSING) {
        format_escaped(text, to);
        return;
    }
    fputs("<a href=\"", to);
    html_address(row, file, to);
    fputs("\">", to);
    format_escaped(text, to);
    fputs("</a>", to);
}

void html_submission(const json_t *row, const char *file, FILE *to)
{
    bool has_name = json_object_get(row, "name") != NULL;
    const char *name = member_text(row, has_name ? "name" : "submission");
    const char *id =
        member_text(row, json_object_get(row, "id") ? "id" : "submission");

    html_link(row, file, name, to);
    if (id[0] != '\0' && strcmp(id, name) != 0) {
        fputs(" <small>(", to);
        format_escaped(id, to);
        fputs(")</small>", to);
    }
}
