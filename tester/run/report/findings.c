/* findings.c - the lines of a diagnosis, as JSON and as text.
 * Layer: tester/run/report. See findings.h. */
#include "tester/run/report/findings.h"

#include <stdcountof.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/run/report/rules.h"
#include "tester/util/clean_text.h"
#include "tester/util/text.h"

static const struct part {
    const char *member, *label;
    size_t offset; /* of its lines */
} parts[] = {
    {"assumed", "assumed", offsetof(struct findings, assumed)},
    {"seen", "observed", offsetof(struct findings, seen)},
    {"not_checked", "not checked", offsetof(struct findings, unread)},
    {"also_found", "also found", offsetof(struct findings, also_found)},
};
enum { PARTS = countof(parts) };

/* A buffer may have ended within a character. */
static json_t *string_of(const char *text, size_t length)
{
    OWNED char *line = text_of("%.*s", (int)length, text);
    clean_line(line, length + 1);
    return json_string(line);
}

const struct mistake_kind *findings_mistake(const struct findings *findings)
{
    return findings && findings->step[0] != '\0'
               ? mistake_kind_of(findings->kind)
               : NULL;
}

json_t *findings_json(const struct findings *findings)
{
    json_t *object = json_object();
    if (findings && findings->step[0] != '\0') {
        json_object_set_new(object, "step",
                            string_of(findings->step, strlen(findings->step)));
        json_object_set_new(object, "server", json_integer(findings->server));
        json_int_t ms = (json_int_t)((findings->at + SIM_MS / 2) / SIM_MS);
        json_object_set_new(object, "at_ms", json_integer(ms));
        const struct mistake_kind *kind = findings_mistake(findings);
        member_set_text(object, "kind", kind ? kind->name : NULL);
    }
    for (size_t i = 0; findings && i < PARTS; i++) {
        const char *at = (const char *)findings + parts[i].offset;
        json_auto_t *lines = json_array();
        while (*at != '\0') {
            size_t length = strcspn(at, "\n");
            json_array_append_new(lines, string_of(at, length));
            at += length + (at[length] == '\n');
        }
        if (json_array_size(lines) > 0) {
            json_object_set(object, parts[i].member, lines);
        }
    }
    if (findings && findings->access_rule[0] != '\0') {
        member_set_text(object, "access_code",
                        rule_of(VERDICT_HEAP, findings->access_rule)->code);
    }
    if (json_object_size(object) == 0) {
        json_decref(object);
        return NULL;
    }
    return object;
}

const struct mistake_kind *findings_kind(const json_t *findings)
{
    return mistake_kind_named(member_text(findings, "kind"));
}

char *findings_lines(const json_t *findings, const char *symptom, int indent)
{
    const struct mistake_kind *kind = findings_kind(findings);
    char *text = lab_xstrdup("");

    if (json_object_get(findings, "step")) {
        text_add(&text, "%*smistake: %s\n", indent, "",
                 member_text(findings, "step"));
    }
    if (kind) {
        text_add(&text, "%*s  in Raft, %s (%s)\n", indent, "", kind->rule,
                 kind->where);
    }

    text_add(&text, "%s", symptom);
    for (size_t i = 0; i < PARTS; i++) {
        const json_t *lines = json_object_get(findings, parts[i].member);
        for (size_t k = 0; k < json_array_size(lines); k++) {
            const char *line = json_string_value(json_array_get(lines, k));
            text_add(&text, "%*s%s: %s\n", indent, "", parts[i].label,
                     line ? line : "");
        }
    }
    return text;
}

char *findings_text(const struct findings *findings, const char *symptom,
                    int indent)
{
    json_auto_t *object = findings_json(findings);
    return findings_lines(object, symptom, indent);
}

/* Keep the first lines of a text, `most` at most, and return their number. */
static size_t keep_lines(char *text, size_t most)
{
    size_t count = 0;
    for (; *text != '\0' && count < most; count++) {
        text += strcspn(text, "\n");
        text += *text == '\n';
    }
    *text = '\0';
    return count;
}

/* The last line of `unread` is the remedy, so it stays with the first. */
static size_t keep_ends(char *text, size_t most)
{
    size_t size = strlen(text);
    char *second = strchr(text, '\n');
    char *last = size > 1 ? memrchr(text, '\n', size - 1) : NULL;
    if (last && last > second && most > 1) {
        memmove(second, last, strlen(last) + 1);
    }
    return keep_lines(text, most);
}

void findings_shorten(struct findings *findings, size_t most)
{
    most -= most > 0 && findings->step[0] != '\0';
    most -= most > 0 && findings_mistake(findings);
    most -= most > 0 && findings->assumed[0] != '\0';
    most -= keep_lines(findings->also_found, most > 0);
    most -= keep_ends(findings->unread, most / 2);
    keep_lines(findings->seen, most);
}
