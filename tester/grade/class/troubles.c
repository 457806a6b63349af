/* troubles.c - the mistakes and symptoms of one submission, and how far it got.
 * Layer: tester/grade/class. See troubles.h. */
#include "tester/grade/class/troubles.h"

#include <stdlib.h>

#include "base/owned.h"
#include "tester/run/report/findings.h"
#include "tester/util/text.h"

bool troubles_is_public(const json_t *test)
{
    return member_is(test, "visibility", "visible") &&
           member_is(test, "name", member_text(test, "label")) &&
           !member_is(test, "feedback", "nothing");
}

/* NULL: no mistake was diagnosed in this failure or loss. */
static const char *kind_of(const json_t *failure)
{
    const struct mistake_kind *kind =
        findings_kind(json_object_get(failure, "diagnosis"));
    return kind ? kind->name : NULL;
}

/* The code of the rule that a bad access in this failure has broken; NULL: none
 * was found. */
static const char *access_of(const json_t *failure)
{
    return json_string_value(
        json_object_get(json_object_get(failure, "diagnosis"), "access_code"));
}

static json_t *example_of(const json_t *test)
{
    const json_t *failure = json_object_get(test, "failure");
    json_t *example = json_pack("{s:b}", "is_public", troubles_is_public(test));
    member_set_text(example, "test", member_text(test, "name"));
    members_copy(example, failure,
                 (const char *const[]){"code", "what", "diagnosis", NULL});
    if (access_of(failure)) {
        json_object_set(
            example, "what",
            member_at(json_object_get(failure, "diagnosis"), "also_found", 0));
    }

    bool is_shown = json_object_get(failure, "picture") != NULL;
    const char *file =
        member_text(failure, is_shown ? "picture" : "staff_picture");
    OWNED char *picture = text_of("%s%s", is_shown ? "student/" : "", file);
    member_set_text(example, "picture", picture);
    return example;
}

static int worth_of(const json_t *example)
{
    return 2 * (json_object_get(example, "picture") != NULL) +
           member_flag(example, "is_public");
}

static void keep_example(json_t *troubles, const char *key, const json_t *test)
{
    json_t *old = json_object_get(troubles, key), *example = example_of(test);
    if (!old || worth_of(example) > worth_of(old)) {
        json_object_set(troubles, key, example);
    }
    json_decref(example);
}

static const json_t *failure_of(const json_t *test)
{
    return member_is(test, "verdict", "fail") ? json_object_get(test, "failure")
                                              : NULL;
}

/* The code under which a failure or loss without a mistake is listed. A grade
 * looks for bad accesses only in the first failures of a symptom, so one that
 * it has found stands for the others too. */
static const char *code_of(const json_t *failure, const json_t *report)
{
    const json_t *test;
    const char *code = member_text(failure, "code");
    const char *access = access_of(failure);
    for (size_t i = 0; !access && (test = member_at(report, "tests", i)); i++) {
        if (member_is(failure_of(test), "code", code)) {
            access = access_of(failure_of(test));
        }
    }
    return access ? access : code;
}

static void add_failures(json_t *mistakes, json_t *symptoms,
                         const json_t *report)
{
    const json_t *test;
    for (size_t i = 0; (test = member_at(report, "tests", i)) != NULL; i++) {
        const json_t *failure = failure_of(test);
        if (kind_of(failure)) {
            keep_example(mistakes, kind_of(failure), test);
        } else if (access_of(failure)) {
            keep_example(symptoms, access_of(failure), test);
        } else if (failure &&
                   member_is(failure, "code", code_of(failure, report))) {
            keep_example(symptoms, member_text(failure, "code"), test);
        }
    }

    for (size_t i = 0; (test = member_at(report, "tests", i)) != NULL; i++) {
        if (kind_of(failure_of(test))) {
            json_object_del(symptoms, member_text(failure_of(test), "code"));
        }
    }

    const json_t *loss;
    for (size_t i = 0; (loss = member_at(report, "losses", i)) != NULL; i++) {
        json_t *trouble =
            kind_of(loss) ? json_object_get(mistakes, kind_of(loss))
                          : json_object_get(symptoms, code_of(loss, report));
        member_set_number(trouble, "points",
                          member_number(trouble, "points") +
                              member_number(loss, "points_lost"));
    }
}

/* Verdicts are counted instead of points, which lateness lowers. */
static json_t *progress_of(const json_t *report)
{
    const json_t *test;
    json_t *progress = json_object();

    for (size_t i = 0; (test = member_at(report, "tests", i)) != NULL; i++) {
        if (member_is(test, "verdict", "not applicable") ||
            member_is(test, "verdict", "not checked")) {
            continue;
        }

        const char *name = member_text(test, "part");
        if (!json_object_get(progress, name)) {
            json_object_set_new(progress, name, json_object());
        }
        json_t *part = json_object_get(progress, name);
        member_set_number(part, "tests", member_number(part, "tests") + 1);
        member_set_number(part, "passed",
                          member_number(part, "passed") +
                              member_is(test, "verdict", "pass"));
    }
    return progress;
}

void troubles_add(json_t *summary, const json_t *report)
{
    json_t *mistakes = json_object(), *symptoms = json_object();

    /* What fails in an unchanged skeleton is nobody's mistake. */
    if (!member_flag(json_object_get(report, "intake"), "unchanged")) {
        add_failures(mistakes, symptoms, report);
    }

    json_object_set_new(summary, "mistakes", mistakes);
    json_object_set_new(summary, "symptoms", symptoms);
    json_object_set_new(summary, "progress", progress_of(report));
}
