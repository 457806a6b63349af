/* hidden_parts.c - takes the names of hidden parts out of a report.
 * Layer: tester/grade. See hidden_parts.h. */
#include "tester/grade/hidden_parts.h"

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/run/rubric/rubric.h"
#include "tester/util/text.h"

#define NOT_SHOWN "(not shown)"

/* Their names are the keys of the result, which the caller owns. */
static json_t *visible_parts(const json_t *report)
{
    const json_t *row;
    json_t *parts = json_object();
    for (size_t i = 0; (row = member_at(report, "tests", i)); i++) {
        if (member_is(row, "visibility", visibility_words[VISIBLE])) {
            json_object_set_new(parts, member_text(row, "part"), json_true());
        }
    }
    return parts;
}

static bool is_hidden(const char *part, const json_t *visible)
{
    return part[0] != '\0' && !json_object_get(visible, part);
}

/* The caller owns the result. */
static json_t *row_without_names(const json_t *row, const json_t *visible)
{
    json_t *copy = json_copy((json_t *)row);
    if (is_hidden(member_text(row, "part"), visible)) {
        member_set_text(copy, "part", NOT_SHOWN);
    }

    /* A test that waits for a part says so, also in reports that are kept. */
    const char *needed = member_text(row, "belongs_to");
    if (is_hidden(needed, visible)) {
        OWNED char *why = lab_xstrdup(member_text(row, "why"));
        OWNED char *mention = text_of("part %s", needed);
        text_replace(&why, mention, "part " NOT_SHOWN);
        member_set_text(copy, "why", why);
        member_set_text(copy, "belongs_to", NOT_SHOWN);
    }
    return copy;
}

/* A term's correction may bear the name of its deadline, which is no secret.
 * Without tests there is no telling, and no part has points of its own. */
static json_t *correction_without_names(const json_t *correction,
                                        const json_t *tests,
                                        const json_t *visible)
{
    if (element_with(tests, "part", member_text(correction, "part"))) {
        return row_without_names(correction, visible);
    }

    json_t *copy = json_copy((json_t *)correction);
    if (!tests) {
        json_object_del(copy, "part");
    }
    return copy;
}

json_t *hidden_parts_removed(const json_t *report)
{
    const json_t *row, *tests = json_object_get(report, "tests");
    json_auto_t *visible = visible_parts(report);
    json_auto_t *rows = json_array(), *corrections = json_array();
    for (size_t i = 0; (row = json_array_get(tests, i)); i++) {
        json_array_append_new(rows, row_without_names(row, visible));
    }
    for (size_t i = 0; (row = member_at(report, "corrections", i)); i++) {
        json_array_append_new(corrections,
                              correction_without_names(row, tests, visible));
    }

    json_t *copy = json_copy((json_t *)report);
    json_object_update_existing_new(
        copy,
        json_pack("{s:O, s:O}", "tests", rows, "corrections", corrections));
    return copy;
}
