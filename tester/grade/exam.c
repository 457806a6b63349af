/* exam.c - runs the items of a rubric on a candidate.
 * Layer: tester/grade. See exam.h. */
#include "tester/grade/exam.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/grade/cap.h"
#include "tester/grade/status.h"
#include "tester/labs/registry.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/options.h"
#include "tester/util/text.h"

/* Marks that one worker runs. */
struct group {
    struct mark *first, *end;
};

/* ---- What is not run ----------------------------------------------------*/

static bool is_exhausted(const struct exam *exam)
{
    return exam->stopped_tests >= exam->sheet.rubric->stopped_tests;
}

/* Then it can earn nothing, and would take long to show that. */
static bool needs_stopped_part(const struct exam *exam, const struct mark *mark)
{
    const char *needs = mark->item->needs;
    for (const struct mark *at = exam->sheet.marks; needs && at < mark; at++) {
        if (at->stopped && strcmp(at->item->part, needs) == 0) {
            return sheet_blocker(&exam->sheet, needs) != NULL;
        }
    }
    return false;
}

/* The gate of a part if it has stayed closed; else NULL. */
static const struct mark *closed_gate(const struct exam *exam, const char *part)
{
    const struct mark *blocker = sheet_blocker(&exam->sheet, part);
    return blocker && blocker->item->gate ? blocker : NULL;
}

/* Code that lacks a part can make any mistake in the tests of that part, so a
 * check for races leaves those out. */
static bool is_waived(const struct exam *exam, const struct item *races,
                      const struct lab_test *test)
{
    const struct item *own = rubric_find(exam->sheet.rubric, test);
    return races->only_races && own && own < races &&
           own->part != races->part &&
           (closed_gate(exam, own->part) || closed_gate(exam, own->needs));
}

/* If the mark will not run, say why in it. */
static bool skip(const struct exam *exam, struct mark *mark)
{
    char why[sizeof(mark->why)];
    bool race = mark->item->kind == ITEM_RACES && !exam->candidate.plain.status;
    const struct build *build =
        race ? &exam->candidate.race : &exam->candidate.plain;
    /* The reference would stand in for these, and earn the points. */
    unsigned lacking = item_roles(mark->item) & ~build->roles;
    enum mark_state state = MARK_NOT_RUN;
    if (build->status) {
        snprintf(why, sizeof(why), "the submission%s: %s",
                 race ? ", built for the race detector" : "",
                 grade_status_word(build->status));
        member_set_text(mark->details, "notes", race ? build->problem : NULL);
    } else if (build->roles == 0) {
        state = MARK_NOT_CHECKED;
        strcpy(why, "not in the total; grade the sources, or see --race-impl");
    } else if (lacking) {
        const struct role_info *role = role_info(lacking & -lacking);
        mark->lacks_code = true;
        snprintf(why, sizeof(why), "needs %s (%s), which the submission lacks",
                 role->what, role->header);
    } else if (!exam->sheet.rubric->reference_raft &&
               !(build->roles & ROLE_RAFT) && item_runs_on_raft(mark->item)) {
        mark->lacks_code = true;
        strcpy(why, "the rubric requires your own Raft below the service; hand "
                    "it in, too");
    } else if (closed_gate(exam, mark->item->needs)) {
        mark->blocker = closed_gate(exam, mark->item->needs);
        mark->over_budget = mark->blocker->over_budget;
        snprintf(why, sizeof(why),
                 "runs once part %s passes its basic test, %s",
                 mark->item->needs, mark->blocker->item->label);
    } else if (is_exhausted(exam)) {
        snprintf(why, sizeof(why),
                 "grading ends when runs of %" PRIu64
                 " tests had to be stopped",
                 exam->stopped_tests);
    } else if (needs_stopped_part(exam, mark)) {
        mark->blocker = sheet_blocker(&exam->sheet, mark->item->needs);
        snprintf(why, sizeof(why),
                 "needs part %s, in which a run had to be stopped",
                 mark->item->needs);
    } else {
        return false;
    }
    sheet_skip(mark, state, why);
    return true;
}

static const char *runs_hash(const struct exam *exam, const struct mark *mark)
{
    return exam->candidate.terms->runs_hashes[mark - exam->sheet.marks].hex;
}

static const json_t *row_with_same_runs(const struct exam *exam,
                                        const struct mark *mark)
{
    return element_with(json_object_get(exam->earlier, "tests"), "runs_hash",
                        runs_hash(exam, mark));
}

/* ---- Turns --------------------------------------------------------------*/

static struct turn *turn_of(const struct exam *exam, const struct mark *mark)
{
    return &exam->turns.at[mark - exam->sheet.marks];
}

static bool is_pending(const struct exam *exam, const struct mark *mark)
{
    return turn_of(exam, mark)->round != TURN_OVER;
}

static bool finish(struct exam *exam, const struct mark *mark)
{
    turn_of(exam, mark)->round = TURN_OVER;
    exam->marks_done++;
    return exam->marked(exam, mark);
}

/* Do its runs or its points depend on an earlier mark that is still pending? */
static bool must_wait(const struct exam *exam, const struct mark *mark)
{
    const struct mark *blocker = sheet_blocker(&exam->sheet, mark->item->needs);
    bool waits = blocker && blocker < mark && is_pending(exam, blocker);
    for (const struct mark *at = exam->sheet.marks;
         mark->item->only_races && at < mark; at++) {
        waits |= at->item->gate && at->shown <= mark->shown &&
                 is_pending(exam, at); /* is_waived() */
    }
    return waits;
}

static struct mark *next_mark(struct exam *exam)
{
    for (size_t i = 0; i < exam->turns.count; i++) {
        exam->turns.at[i].waits = must_wait(exam, &exam->sheet.marks[i]);
    }
    const struct turn *turn = turns_next(&exam->turns);
    return turn ? &exam->sheet.marks[turn - exam->turns.at] : NULL;
}

/* Keep what a test had shown when the budget stopped it. Of several attempts,
 * the one that got furthest counts. `stopped` is a result or an earlier row. */
static void keep_findings(struct mark *mark, const json_t *stopped)
{
    members_copy(mark->details, stopped,
                 (const char *const[]){"failure", NULL});

    struct capping_runs found;
    if (mark->item->kind != ITEM_RACES && capping_read(&found, stopped) &&
        found.unsafe >= mark->capping.unsafe &&
        found.unsafe + found.crashed > mark->failed) {
        mark->capping = found;
        mark->failed = found.unsafe + found.crashed;
        members_copy(mark->details, stopped,
                     (const char *const[]){cap_words[CAP_UNSAFE].word,
                                           cap_words[CAP_CRASH].word, NULL});
    }
}

/* The mark gets its final form at once, since a platform may kill the grader
 * during a later round. lost_ms is 0 if the mark has not run in this one. */
static bool set_aside(struct exam *exam, struct mark *mark, double lost_ms,
                      bool was_alone)
{
    char why[sizeof(mark->why)];
    int used = snprintf(
        why, sizeof(why),
        "it did not fit into what the other tests left of the budget of "
        "%.0f s of CPU time",
        exam->budget.seconds);
    const json_t *found = json_object_get(
        mark->details,
        cap_words[mark->capping.unsafe > 0 ? CAP_UNSAFE : CAP_CRASH].word);
    if (found) {
        snprintf(why + used, sizeof(why) - (size_t)used,
                 "; before that, a run failed: %s (%s)",
                 member_text(found, "rule"), member_text(found, "code"));
    }
    sheet_skip(mark, MARK_NOT_RUN, why);
    mark->over_budget = true;
    member_set_text(mark->details, "runs_hash", runs_hash(exam, mark));

    struct turn *turn = turn_of(exam, mark);
    bool is_news = turn->round == TURN_FIRST && lost_ms > 0;
    if (!turns_set_aside(&exam->turns, turn, lost_ms, was_alone)) {
        return finish(exam, mark);
    }
    return !is_news || !exam->set_aside || exam->set_aside(exam, mark);
}

/* ---- Workers ------------------------------------------------------------*/

/* A test whose messages a student sees never shares a process with one that has
 * secrets. */
static bool go_together(const struct item *a, const struct item *b)
{
    return a->kind == ITEM_TEST && b->kind == ITEM_TEST && a->part == b->part &&
           a->seeds == b->seeds && a->required == b->required &&
           a->state_warns == b->state_warns &&
           item_is_open(a) == item_is_open(b);
}

/* A worker runs its tests in the order of the registry. They must end in the
 * order of the rubric, in which they get their shares of the budget. */
static bool is_in_order(const struct item *first, const struct item *second)
{
    size_t count;
    const struct lab_test *const *test = lab_tests(&count);
    while (*test != first->tests[0] && *test != second->tests[0]) {
        test++;
    }
    return *test == first->tests[0];
}

static struct worker search_worker(const struct exam *exam,
                                   const struct item *item)
{
    struct worker worker = candidate_worker(&exam->candidate, "search", 0,
                                            false, item->state_warns);
    worker_add(&worker, "--states=%" PRIu64, item->states);
    if (item->steps) {
        worker_add(&worker, "--only=%s", item->steps);
    }
    return worker;
}

static struct worker tests_worker(const struct exam *exam, struct group group)
{
    const struct terms *terms = exam->candidate.terms;
    const struct item *item = group.first->item;
    struct worker worker =
        candidate_worker(&exam->candidate, item->only_races ? "races" : "tests",
                         item_runs(item) - item_quota(item, item_runs(item)),
                         item->kind == ITEM_RACES, item->state_warns);
    worker_add(&worker, "--seeds=%" PRIu64, item->seeds);
    worker_add(&worker, "--policy=%s", terms_policy(terms));
    if (terms->options.verify) {
        worker_add(&worker, "--verify");
    }
    if (exam->fails_fast) {
        worker_add(&worker, "--fail-fast");
    }
    if (terms->options.explain_path) {
        worker_add(&worker, "--explain=%s", terms->options.explain_path);
    }
    for (const struct mark *mark = group.first; mark < group.end; mark++) {
        for (size_t i = 0; i < mark->item->test_count; i++) {
            if (!mark->waived ||
                !is_waived(exam, mark->item, mark->item->tests[i])) {
                worker_add(&worker, "%s", mark->item->tests[i]->name);
            }
        }
    }
    return worker;
}

/* Tell a worker why tests have failed so far, since it diagnoses a known cause
 * less. A cause can hold words that the submission chose, so that of a test
 * with secrets never reaches a worker whose messages a student sees. */
static void add_earlier_causes(struct worker *worker, const struct exam *exam,
                               const struct mark *first)
{
    worker_add(worker, CMD_TASK_CAUSES);
    for (const struct mark *at = exam->sheet.marks; at < first; at++) {
        const json_t *failure = json_object_get(at->details, "failure");
        if (failure && at->item->kind == ITEM_TEST &&
            (item_is_open(at->item) || !item_is_open(first->item))) {
            worker_add(worker, "%s", member_text(failure, "cause"));
        }
    }
}

/* ---- Results ------------------------------------------------------------*/

static void count(struct exam *exam, struct mark *mark, json_t *result)
{
    json_t *reached = json_object_get(result, "situations");
    for (void *at = json_object_iter(reached); at;
         at = json_object_iter_next(reached, at)) {
        const char *name = json_object_iter_key(at);
        member_set_number(exam->situations, name,
                          member_number(exam->situations, name) +
                              member_number(reached, name));
    }
    json_object_del(result, "situations");
    mark->passed += (uint64_t)member_number(result, "passed");
    mark->failed += (uint64_t)member_number(result, "failed");
    mark->not_applicable += (uint64_t)member_number(result, "not_applicable");
    mark->not_judged += (uint64_t)member_number(result, "not_judged");
    if (mark->item->kind != ITEM_RACES) { /* which never apply the cap */
        bool is_whole = capping_read(&mark->capping, result);
        LAB_ASSERT(is_whole);
    }
    mark->stopped |= member_flag(result, "stopped");
    exam->has_failure |= json_object_get(result, "failure") != NULL;
}

static void keep_details(struct mark *mark, json_t *result)
{
    json_t *details = mark->details;
    if (mark->item->kind != ITEM_RACES) {
        json_object_update(details, result);
        return;
    }
    json_object_update_missing_new(
        details, json_pack("{s:[], s:O*}", "tests", "failure",
                           json_object_get(result, "failure")));
    members_copy(details, result,
                 (const char *const[]){"test_fault", "not_checked", NULL});
    if (json_object_get(result, "no_verdict")) {
        member_set_number(details, "no_verdict",
                          member_number(details, "no_verdict") +
                              member_number(result, "no_verdict"));
    }
    json_array_append(json_object_get(details, "tests"), result);
}

/* Nothing is waived if no test would be left. */
static void waive(const struct exam *exam, struct mark *mark)
{
    const struct item *item = mark->item;
    size_t count = 0;
    for (size_t i = 0; i < item->test_count; i++) {
        count += is_waived(exam, item, item->tests[i]);
    }
    mark->waived = count < item->test_count ? count * item->seeds : 0;
}

static bool settle(struct exam *exam, struct mark *mark)
{
    sheet_settle(&exam->sheet, mark);
    mark->stopped &= mark->state != MARK_PASS;
    exam->stopped_tests += mark->stopped;
    return finish(exam, mark);
}

/* The row of the earlier report that has this mark's runs, or NULL. A run that
 * was not judged may be the machine's fault, and seeds that were left out
 * matter again if fewer passes are required now. */
static const json_t *earlier_row(const struct exam *exam,
                                 const struct mark *mark)
{
    const json_t *row = row_with_same_runs(exam, mark);
    double open = member_number(row, "not_run");
    double runs =
        (double)mark_runs(mark) - member_number(row, "not_applicable");
    bool decided =
        open == 0 || member_number(row, "passed") + open <
                         (double)item_quota(mark->item, (uint64_t)runs);
    struct capping_runs capping;
    return capping_read(&capping, row) && decided &&
                   !member_flag(row, "over_budget") &&
                   member_number(row, "not_judged") == 0 &&
                   member_number(row, "waived") == (double)mark->waived
               ? row
               : NULL;
}

/* Compile a restored candidate after all, because it has to run. */
static bool wake(struct candidate *candidate)
{
    candidate_close(candidate);
    if (!candidate_open(candidate, candidate->terms)) {
        return false;
    }
    if (candidate->plain.status) {
        complain("it compiled and loaded last time, but now it %s:\n%s",
                 grade_status_word(candidate->plain.status),
                 candidate->plain.problem);
    }
    return !candidate->plain.status;
}

/* Read all results of a mark, for the caller to free. NULL: the worker has
 * ended before that; if it has named a stopped run, that is the mark's failure.
 */
static json_t *read_results(const struct exam *exam, struct worker *worker,
                            struct mark *mark)
{
    const struct item *item = mark->item;
    size_t wanted =
        item->kind == ITEM_RACES ? mark_runs(mark) / item->seeds : 1;
    json_t *results = json_array();

    while (json_array_size(results) < wanted) {
        json_t *result = candidate_result(&exam->candidate, worker);
        json_array_append_new(results, result);
        if (!result || member_flag(result, "over_budget")) {
            keep_findings(mark, result);
            json_decref(results);
            return NULL;
        }
        LAB_ASSERT(item->kind != ITEM_TEST ||
                   member_is(result, "name", item->tests[0]->name));
    }
    return results;
}

/* Undo set_aside(). */
static void take_up(struct mark *mark)
{
    json_object_clear(mark->details);
    mark->over_budget = false;
    mark->failed = 0;
    mark->capping = (struct capping_runs){0, 0};
}

static bool take_results(struct exam *exam, struct mark *mark,
                         const json_t *results, pid_t worker)
{
    take_up(mark);
    for (size_t i = 0; i < json_array_size(results); i++) {
        json_t *result = json_array_get(results, i);
        const json_t *internal = json_object_get(result, "internal");
        if (internal) {
            complain("%s ended with an internal error: %s", mark->item->name,
                     member_text(internal, "what"));
            return false;
        }
        count(exam, mark, result);
        keep_details(mark, result);
    }

    if (mark_has_test_fault(mark)) {
        budget_forgive(&exam->budget, worker);
    }
    budget_record(&exam->budget, runs_hash(exam, mark), worker);

    member_set_text(mark->details, "runs_hash", runs_hash(exam, mark));
    if (mark->waived > 0) {
        member_set_number(mark->details, "waived", (double)mark->waived);
    }
    if (mark->stopped) {
        json_object_set_new(mark->details, "stopped", json_true());
    }
    return settle(exam, mark);
}

/* The first mark has been offered its share. Those that the worker does not
 * reach keep their turns. */
static bool run_group(struct exam *exam, struct group group)
{
    const struct item *item = group.first->item;
    struct worker worker = item->kind == ITEM_SEARCH
                               ? search_worker(exam, item)
                               : tests_worker(exam, group);
    worker_add(&worker, "--seed=%" PRIu64,
               rubric_first_seed(exam->sheet.rubric, item));
    if (exam->candidate.terms->options.no_diagnosis) {
        worker_add(&worker, "--no-diagnosis");
    }
    add_earlier_causes(&worker, exam, group.first);
    worker_start(&worker);

    struct mark *mark = group.first;
    json_t *results;
    while ((results = read_results(exam, &worker, mark)) != NULL) {
        bool ok = take_results(exam, mark++, results, worker.pid);
        json_decref(results);
        if (!ok || mark == group.end || worker.is_stopped ||
            is_exhausted(exam) ||
            !turns_offer(&exam->turns, turn_of(exam, mark))) {
            if (mark == group.end) {
                free(worker_read(&worker, '\0')); /* wait for its own end */
            }
            worker_end(&worker);
            budget_forgive(&exam->budget, 0);
            return ok;
        }
    }

    worker_end(&worker);
    return worker.is_stopped && !*interrupt_watch() &&
           set_aside(exam, mark, budget_forgive(&exam->budget, 0),
                     mark + 1 == group.end);
}

/* A mark that was set aside runs alone, so that all of the time is its own. */
static struct group group_from(const struct exam *exam, struct mark *first)
{
    const struct mark *end = exam->sheet.marks + exam->sheet.rubric->count;
    struct mark *next = first + 1;

    while (next < end && !first->over_budget && !next->over_budget &&
           next->shown == first->shown && is_pending(exam, next) &&
           !turn_of(exam, next)->waits && !turn_of(exam, next)->was_stopped &&
           go_together(first->item, next->item) &&
           is_in_order(next[-1].item, next->item) && !earlier_row(exam, next) &&
           !skip(exam, next)) {
        next++;
    }
    return (struct group){first, next};
}

static bool take_turn(struct exam *exam, struct mark *mark)
{
    if (skip(exam, mark)) {
        return finish(exam, mark);
    }
    waive(exam, mark);

    struct turn *turn = turn_of(exam, mark);
    const json_t *row = earlier_row(exam, mark);
    if (row) {
        turn->least_ms = turn->earlier_ms;
    } else if (turn->was_stopped && turn->round == TURN_FIRST) {
        keep_findings(mark, row_with_same_runs(exam, mark));
    }
    if (!turns_offer(&exam->turns, turn)) {
        return set_aside(exam, mark, 0, false);
    }

    if (row) {
        take_up(mark);
        mark_restore(mark, row);
        budget_reuse(&exam->budget, runs_hash(exam, mark));
        return settle(exam, mark);
    }

    /* The mark keeps its turn, since its build for races may now fail. */
    if (exam->candidate.restored) {
        bool ok = wake(&exam->candidate);
        budget_forgive(&exam->budget, 0); /* it paid for the first build */
        mark->waived = 0;
        return ok;
    }
    return run_group(exam, group_from(exam, mark));
}

bool exam_run(struct exam *exam)
{
    size_t count = exam->sheet.rubric->count;
    exam->turns =
        (struct turns){.budget = &exam->budget,
                       .at = lab_xcalloc(count + 1, sizeof(struct turn)),
                       .count = count};
    for (size_t i = 0; i < count; i++) {
        const struct mark *mark = &exam->sheet.marks[i];
        const json_t *row = row_with_same_runs(exam, mark);
        exam->turns.at[i].stage = mark->shown;
        exam->turns.at[i].was_stopped = member_flag(row, "over_budget");
        exam->turns.at[i].least_ms = 1;
        exam->turns.at[i].earlier_ms =
            member_number(exam->budget.earlier, runs_hash(exam, mark));
    }

    /* Each turn ends a round of its mark, except for one that calls wake(). */
    size_t turns_left = TURN_OVER * count + 1;
    bool ok = true;
    for (struct mark *mark; ok && (mark = next_mark(exam)) != NULL;) {
        LAB_ASSERT(turns_left > 0);
        turns_left--;
        ok = take_turn(exam, mark);
    }
    LAB_ASSERT(!ok || exam->marks_done == count);
    free(exam->turns.at);

    /* The pictures of failures get what is left, if every test has finished. */
    budget_offer(&exam->budget, 0, 1);
    for (size_t i = 0; i < count; i++) {
        if (exam->sheet.marks[i].over_budget) {
            budget_close(&exam->budget);
        }
    }
    return ok;
}
