/* cap.c - why the safety cap applies to a submission.
 * Layer: tester/grade. See cap.h. */
#include "tester/grade/cap.h"

#include "tester/grade/excuse.h"
#include "tester/run/report/rules.h"
#include "tester/util/text.h"

const struct cap_words cap_words[] = {
    [CAP_INAPPLICABLE] =
        {"not applicable",
         "tests that could not be played might have shown a safety bug, which",
         "was not excused"},
    [CAP_BUDGET] = {"budget",
                    "tests that ran out of time might have shown a safety bug, "
                    "which",
                    "ran out of time"},
    [CAP_UNDECIDED] = {"undecided",
                       "runs that could not be decided might have shown a "
                       "safety bug, which",
                       "has undecided runs"},
    [CAP_UNFINISHED] = {"unfinished",
                        "runs that were left out might have shown a safety "
                        "bug, which",
                        "was not run in full"},
    [CAP_CRASH] = {"crashed",
                   "a server crashed or hung by itself; however rare that is, "
                   "it",
                   "ended with a crash or a hang"},
    [CAP_UNSAFE] = {"unsafe",
                    "a run broke a safety rule; however rare that is, it",
                    "broke a safety rule"},
};

void capping_write(struct capping_runs capping, json_t *row)
{
    member_set_number(row, "unsafe_runs", (double)capping.unsafe);
    member_set_number(row, "crashed_runs", (double)capping.crashed);
}

bool capping_read(struct capping_runs *capping, const json_t *row)
{
    const json_t *unsafe = json_object_get(row, "unsafe_runs");
    const json_t *crashed = json_object_get(row, "crashed_runs");
    capping->unsafe = (uint64_t)json_integer_value(unsafe);
    capping->crashed = (uint64_t)json_integer_value(crashed);
    return json_is_integer(unsafe) && json_is_integer(crashed);
}

/* A run that is cut short or left out cannot show a safety bug, so neither may
 * be a way around the cap. The check for races never applies the cap, and so
 * hides nothing. */
enum cap_reason cap_reason_of(const struct sheet *sheet,
                              const struct mark *mark)
{
    const struct rubric *rubric = sheet->rubric;
    if (mark->item->prerequisite) {
        return CAP_NONE;
    }
    if (mark->capping.unsafe > 0) {
        return CAP_UNSAFE;
    }
    if (rubric->cap_crashes && mark->capping.crashed > 0) {
        return CAP_CRASH;
    }
    if (!rubric->cap_unfinished || mark->lacks_code) {
        return CAP_NONE;
    }
    if (excuse_awaits_staff(sheet, mark)) {
        return CAP_INAPPLICABLE;
    }
    if (mark->over_budget) {
        return standing_accepts(sheet->standing, ACCEPT_BUDGET) ? CAP_NONE
                                                                : CAP_BUDGET;
    }
    if (mark->item->kind == ITEM_RACES) {
        return CAP_NONE;
    }
    if (mark->not_judged > 0) {
        return sheet_awaits_decision(sheet, mark) ? CAP_UNDECIDED : CAP_NONE;
    }
    return mark_runs_left(mark) > 0 ? CAP_UNFINISHED : CAP_NONE;
}

const struct cap_words *cap_words_of(const json_t *cap)
{
    enum cap_reason reason = CAP_NONE + 1;
    while (reason < CAP_UNSAFE &&
           !member_is(cap, "reason", cap_words[reason].word)) {
        reason++;
    }
    return &cap_words[reason];
}

enum cap_reason cap_of_run(enum verdict_kind kind, const char *rule,
                           bool tests_kill)
{
    switch (kind) {
    case VERDICT_FAIL:
        return rule_is(rule_of(kind, rule), SAFETY) ? CAP_UNSAFE : CAP_NONE;
    case VERDICT_DEADLOCK: /* in raft_kill(), it cuts nothing short */
        return tests_kill ? CAP_NONE : CAP_CRASH;
    case VERDICT_CRASH:
    case VERDICT_EXIT:
    case VERDICT_HEAP:
    case VERDICT_MEMORY:
    case VERDICT_MISUSE:
    case VERDICT_LIVELOCK:
        return CAP_CRASH;
    default:
        return CAP_NONE;
    }
}
