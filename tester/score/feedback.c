/* feedback.c - the part of a report that a student may see.
 * Layer: tester/score. See feedback.h. */
#include "tester/score/feedback.h"

#include "base/bytes.h"
#include "tester/score/losses.h"
#include "tester/util/text.h"

/* Code, rule and what it says come from the program's table of rules. Only the
 * message has words that a submission can choose. */
static char *output_of(const json_t *row)
{
    const json_t *failure = json_object_get(row, "failure");
    char *text = NULL;
    if (json_object_get(row, "why")) {
        text_add(&text, "%s\n", member_text(row, "why"));
    }
    if (failure && member_is(row, "feedback", "rule")) {
        text_add(&text, "%s (%s): %s\n", member_text(failure, "rule"),
                 member_text(failure, "code"), member_text(failure, "says"));
    } else if (failure) {
        text_add(&text, "%s", member_text(failure, "message"));
        if (json_object_get(failure, "picture")) {
            text_add(&text, "  picture: %s\n", member_text(failure, "picture"));
        }
        if (json_object_get(failure, "case")) {
            text_add(&text, "  for an appeal: %s\n",
                     member_text(failure, "case"));
        }
    }
    return text;
}

static json_t *row_of(const json_t *row)
{
    static const char *const always[] = {
        "part", "points", "points_earned", "verdict", "visibility", NULL};
    static const char *const shares[] = {"share", "share_low", "share_high",
                                         NULL};
    json_t *shown = json_object();
    members_copy(shown, row, always);
    member_set_text(shown, "name", member_text(row, "label"));
    if (!member_is(row, "feedback", "nothing")) {
        char *output = output_of(row);
        member_set_text(shown, "output", output);
        members_copy(shown, row, shares);
        free(output);
    } else if (!json_object_get(row, "failure")) {
        member_set_text(shown, "output", member_text(row, "why"));
    }
    return shown;
}

char *feedback_summary(const json_t *report)
{
    char *text = lab_xstrdup("");
    if (!member_is(report, "status", "graded")) {
        text_add(&text, "%s:\n%s", member_text(report, "status"),
                 member_text(report, "problem"));
    }
    const json_t *cap = json_object_get(report, "safety_cap");
    if (cap) {
        text_add(&text,
                 "a run broke a safety rule; however rare that is, it caps the "
                 "score at %.9g %%\n",
                 100 * member_number(cap, "share"));
    }
    if (member_is(report, "raft_below", "reference")) {
        text_add(&text, "the service ran on the reference Raft, not on a Raft "
                        "of its own\n");
    } else if (member_is(report, "raft_below", "own")) {
        text_add(&text, "the service ran on the submission's own Raft\n");
    }
    if (member_number(report, "points") != member_number(report, "max_score")) {
        text_add(&text,
                 "some tests were not applicable, so %.9g of %.9g points count "
                 "as %.9g of %.9g\n",
                 member_number(report, "points_earned"),
                 member_number(report, "points"),
                 member_number(report, "score"),
                 member_number(report, "max_score"));
    }
    if (member_flag(report, "deadlines_ignored")) {
        text_add(&text, "deadlines were not applied: the time of submission "
                        "was not given\n");
    }
    return text;
}

json_t *feedback_of(const json_t *report)
{
    static const char *const names[] = {
        "version",     "program",    "build",       "title",
        "status",      "submitted",  "points",      "points_earned",
        "score",       "max_score",  "rubric_hash", "sources_hash",
        "plugin_hash", "raft_below", NULL};
    const json_t *rows = json_object_get(report, "tests");
    json_t *tests = json_array();
    json_t *shown = json_pack("{s:o}", "tests", tests);
    char *summary = feedback_summary(report);
    members_copy(shown, report, names);
    member_set_text(shown, "output", summary);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_array_append_new(tests, row_of(json_array_get(rows, i)));
    }
    json_object_set_new(shown, "causes", losses_of(report, true));
    free(summary);
    return shown;
}
