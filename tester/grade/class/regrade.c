/* regrade.c - grades one submission of a class, reusing what is still valid.
 * Layer: tester/grade/class. See regrade.h.
 *
 * Only the reports decide what runs, and one that exists is complete. So
 * starting, resuming, adding a late submission and changing the rubric are all
 * the same operation. */
#include "tester/grade/class/regrade.h"

#include <unistd.h>

#include "base/owned.h"
#include "tester/grade/candidate.h"
#include "tester/grade/class/members.h"
#include "tester/grade/class/summary.h"
#include "tester/grade/earlier.h"
#include "tester/grade/grade_folder.h"
#include "tester/grade/grading.h"
#include "tester/grade/inventory.h"
#include "tester/grade/sheet.h"
#include "tester/grade/status.h"
#include "tester/run/intake/submission.h"
#include "tester/util/hash.h"
#include "tester/util/text.h"

/* Why none of a report's runs can be used; NULL if they can. */
static const char *reason_to_rerun(const struct terms *terms, json_t *report,
                                   const struct submission *submission)
{
    if (submission->refusal[0] != '\0' ||
        !member_is(report, "sources_hash", submission->hash.hex)) {
        return "the sources have changed";
    }
    if (!member_is(report, "build", terms->build)) {
        return "another build of raftlab graded it";
    }
    if (dialect_recorded(report) != terms->rubric.dialect) {
        return text_of("the dialect is now %s",
                       dialect_words[terms->rubric.dialect]);
    }
    /* A machine without a compiler can still score the earlier runs. */
    struct compiler_version compiler = candidate_compiler(submission);
    if (compiler.major != 0 &&
        !member_is(report, "built_with", compiler.name)) {
        return text_of("the compiler is now %s", compiler.name);
    }
    if (!member_flag(report, "judged")) {
        return "no judge confirmed its runs";
    }
    return terms->options.grade.key ? seal_flaw(report, &terms->key) : NULL;
}

/* Why the runs of the old report did not suffice for the new one. */
static const char *reason_for_more_runs(const json_t *old, const json_t *report)
{
    const json_t *row, *before = json_object_get(old, "tests");
    for (size_t i = 0; (row = member_at(report, "tests", i)); i++) {
        const char *name = member_text(row, "name");
        if (!json_object_get(row, "runs_hash") ||
            element_with(before, "runs_hash", member_text(row, "runs_hash"))) {
            continue;
        }

        const json_t *namesake = element_with(before, "name", name);
        if (!namesake) {
            return text_of("the rubric now includes '%s'", name);
        }
        if (json_object_get(namesake, "runs_hash")) {
            return text_of(
                "the rubric or the options have changed the runs of '%s'",
                name);
        }
    }
    return "some runs that count now were skipped or undecided last time";
}

static bool has_same_terms(const struct regrading *task, const json_t *report)
{
    return member_is(report, "rubric_hash", task->terms->hash.hex) &&
           member_is(report, "standing_hash",
                     grading_standing_hash(task->student->standing).hex);
}

/* The argument is a report or its summary. */
static bool is_decided(const struct regrading *task, const json_t *report)
{
    return task->reruns != RERUN_DOUBTFUL ||
           member_number(report, "not_judged") == 0;
}

static bool is_of_term(const struct regrading *task)
{
    return task->terms->options.term.deadline != NULL;
}

static bool log_to(const char *folder)
{
    return (!folder || file_write(folder, "log.txt", bytes_of_text(""))) &&
           freopen(folder ? text_of("%s/log.txt", folder) : "/dev/null", "a",
                   stdout) &&
           dup2(STDOUT_FILENO, STDERR_FILENO) >= 0;
}

/* ---- Summaries that are kept ----------------------------------------------*/

#define SUMMARY_FILE ".summary.json"

/* Of all that decides a summary, and of the report from which it was made. */
static struct hash inputs_of(const struct regrading *task, const char *folder)
{
    const struct terms *terms = task->terms;
    char *report = text_of("%s/" GRADE_REPORT, folder);
    char *feedback = text_of("%s/" GRADE_FEEDBACK_JSON, folder);
    json_auto_t *inputs = json_pack(
        "[s, s, s, s, s, s, s, i, b, O]", hash_file_or_empty(report).text,
        hash_file_or_empty(feedback).text,
        member_text(task->student->facts, "content"), terms->hash.hex,
        terms->build, candidate_compiler_for(false).name,
        candidate_compiler_for(true).name, (int)task->reruns,
        terms->rubric.refuses_without_raft, task->student->standing);
    free(feedback);
    free(report);

    for (size_t i = 0; i < task->roster->people_count; i++) {
        const struct person *person = task->roster->people[i];
        if (person->student == task->student && person->alone) {
            json_array_append_new(
                inputs, json_pack("[I, O]", (json_int_t)i, person->alone));
        }
    }

    return hash_json(inputs);
}

static char *folder_of(const char *out, const struct student *student)
{
    return text_of("%s/reports/%s", out, student->name);
}

/* Without the file, the next regrade is only slower. */
static json_t *keep_summary(const struct regrading *task, const char *folder,
                            json_t *summary)
{
    if (summary && !task->is_preview) {
        json_auto_t *kept =
            json_pack("{s:s, s:o}", "inputs", inputs_of(task, folder).text,
                      "summary", json_copy(summary));
        terms_seal(task->terms, kept);
        OWNED char *text = json_dumps(kept, JSON_COMPACT);
        file_write(folder, SUMMARY_FILE, bytes_of_text(text));
    }
    return summary;
}

json_t *regrade_recall(const struct regrading *task)
{
    const struct terms *terms = task->terms;
    OWNED char *folder = folder_of(terms->options.grade.out, task->student);
    OWNED char *path = text_of("%s/" SUMMARY_FILE, folder);
    json_t *kept = file_json(path), *summary = json_object_get(kept, "summary");

    /* In a batch, a submission without a score gets another try. */
    bool is_valid =
        (json_object_get(summary, "score") || task->reruns != RERUN_DOUBTFUL) &&
        is_decided(task, summary) &&
        member_is(kept, "inputs", inputs_of(task, folder).text) &&
        !(terms->options.grade.key && seal_flaw(kept, &terms->key)) &&
        (!is_of_term(task) || inventory_matches(folder));
    summary = is_valid ? json_incref(summary) : NULL;
    member_set_text(summary, "work", "kept");
    json_object_del(summary, "again");

    json_decref(kept);
    return summary;
}

/* ---- The members of a team ------------------------------------------------*/

/* A term gives each member a whole row, and a batch adds to the team's. */
static json_t *summary_of_member(const struct terms *terms,
                                 const struct person *person,
                                 const json_t *report)
{
    json_auto_t *own = members_report(&terms->rubric, person, report);
    if (terms->options.term.deadline) {
        return summary_of(own);
    }

    json_t *member = json_object();
    members_copy(member, own,
                 (const char *[]){"score", "parts", "corrections",
                                  "late_days_left", NULL});
    return member;
}

static json_t *summarize(const struct regrading *task, const json_t *report,
                         const char *work, const char *again)
{
    json_t *summary = report ? summary_of(report) : NULL,
           *members = json_object();
    member_set_text(summary, "work", work);
    member_set_text(summary, "again", again);

    for (size_t i = 0; report && i < task->roster->people_count; i++) {
        const struct person *person = task->roster->people[i];
        if (person->student == task->student && person->alone) {
            json_object_set_new(members, text_of("%zu", i),
                                summary_of_member(task->terms, person, report));
        }
    }
    json_object_set_new(summary, "members", members);
    return summary;
}

/* ---- One submission -------------------------------------------------------*/

/* What the folder has of an earlier grade. */
struct reuse {
    json_t *old;
    bool stands;       /* nothing about it has changed */
    const char *again; /* why its runs cannot be used */
    bool has_log;      /* messages no longer reach the terminal */
    struct earlier_grade earlier;
};

static bool find_reuse(const struct regrading *task, const char *folder,
                       struct reuse *reuse)
{
    const struct terms *terms = task->terms;
    const struct student *student = task->student;
    struct assignment assignment = assignment_of(&terms->rubric);
    struct submission submission;
    json_t *old = reuse->old;
    if (!submission_read(&submission, student->path, &assignment)) {
        return false;
    }

    /* Code in the other dialect is refused only once it has been compiled. */
    const char *reason = reason_to_rerun(terms, old, &submission);
    bool stays_refused = grade_status_of(old) == GRADE_REFUSED &&
                         (submission.refusal[0] != '\0' || !reason);
    reuse->again = stays_refused ? NULL : reason;

    /* The hash is that of the first choice of files, the account is not. */
    assignment.is_second_try =
        member_flag(json_object_get(old, "intake"), "second_try");
    if (!reuse->again && assignment.is_second_try &&
        !submission_read(&submission, student->path, &assignment)) {
        return false;
    }
    reuse->stands =
        !reuse->again && has_same_terms(task, old) && is_decided(task, old) &&
        json_equal(json_object_get(old, "intake"), submission.account);

    reuse->earlier.spent = file_json(text_of("%s/" GRADING_SPENT, folder));
    if (!reuse->again && !stays_refused && !reuse->earlier.spent) {
        reuse->again = "its " GRADING_SPENT " is missing";
    }
    json_object_set(old, "intake", submission.account);
    reuse->earlier.report = reuse->again || stays_refused ? NULL : old;
    return true;
}

static bool is_of_upload(const json_t *report, const void *student)
{
    const json_t *facts = ((const struct student *)student)->facts;
    return json_object_get(facts, "sources_hash")
               ? member_is(report, "sources_hash",
                           member_text(facts, "sources_hash")) &&
                     json_object_get(report, "tests")
               : !json_object_get(facts, "content") &&
                     grade_status_of(report) == GRADE_REFUSED;
}

static bool has_all_tests(const struct rubric *rubric, const json_t *report)
{
    bool has = true;
    for (size_t i = 0; i < rubric->count; i++) {
        has &= element_with(json_object_get(report, "tests"), "name",
                            rubric->items[i].name) != NULL;
    }
    return has;
}

/* Use the runs of a report as they are, if they must not or cannot be repeated.
 * After an interruption, that report may already lie in OUT/earlier. */
static bool find_final(const struct regrading *task, const char *folder,
                       struct reuse *reuse)
{
    const struct student *student = task->student;
    bool has_sources = student->path[0] != '\0';
    if (has_sources && task->reruns != RERUN_NONE) {
        return false;
    }

    char *home = NULL;
    json_t *report =
        earlier_find_report(task->terms->options.grade.out, student->name,
                            is_of_upload, student, &home);
    if (!report ||
        (has_sources && !has_all_tests(&task->terms->rubric, report))) {
        return false;
    }

    reuse->stands = strcmp(home, folder) == 0 && has_same_terms(task, report);
    reuse->earlier = (struct earlier_grade){
        report, file_json(text_of("%s/" GRADING_SPENT, home)),
        strcmp(home, folder) == 0 ? NULL : home, .is_final = true};
    return true;
}

/* The new report must name the program that made its runs. */
static void take_stamp(struct terms *terms, const json_t *report)
{
    terms->program = member_text(report, "program");
    snprintf(terms->build, sizeof(terms->build), "%s",
             member_text(report, "build"));
}

static json_t *grade_again(const struct regrading *task, const char *folder,
                           struct reuse *reuse)
{
    struct terms terms = *task->terms;
    struct earlier_grade *earlier = &reuse->earlier;
    terms.options.impl = task->student->path;
    terms.options.grade.out = task->is_preview ? NULL : folder;
    if (earlier->is_final) {
        take_stamp(&terms, earlier->report);
    }
    if (!log_to(terms.options.grade.out)) {
        return NULL;
    }

    reuse->has_log = true;
    json_t *report = grading_run(&terms, task->student->standing,
                                 earlier->report ? earlier : NULL);
    if (earlier->report && earlier->has_run) {
        reuse->again = reason_for_more_runs(reuse->old, report);
    }
    return summarize(task, report,
                     earlier->report && !reuse->again ? "rescored" : "graded",
                     reuse->again);
}

static bool has_feedback(const json_t *report, const char *folder)
{
    return !json_object_get(report, "tests") ||
           file_json(text_of("%s/" GRADE_FEEDBACK_JSON, folder));
}

static json_t *obstacle(const char *line)
{
    return json_pack("{s:o}", REGRADE_OBSTACLE, text_json(line));
}

static bool has_hash_of(const json_t *report, const void *upload)
{
    return member_is(report, "sources_hash",
                     member_text(upload, "sources_hash"));
}

/* Another program might score the same upload differently. */
static bool has_lost_runs(const struct regrading *task, const char *folder)
{
    const struct student *student = task->student;
    const json_t *upload = json_object_get(
        json_object_get(task->recorded, "uploads"), student->name);
    if ((student->path[0] != '\0' && task->reruns != RERUN_NONE) ||
        !json_object_get(upload, "sources_hash") ||
        !has_hash_of(student->facts, upload)) {
        return false;
    }

    char *home = NULL;
    const json_t *report =
        earlier_find_report(task->terms->options.grade.out, student->name,
                            has_hash_of, upload, &home);
    if (!report || strcmp(home, folder) == 0) {
        return !report;
    }

    /* An earlier report may be from before the deadline was run again. */
    const json_t *grader = json_object_get(task->recorded, "grader");
    return !member_is(report, "build", member_text(grader, "build")) &&
           !member_is(report, "build", task->terms->build);
}

static json_t *lost_runs(const struct regrading *task, const char *folder)
{
    const char *deadline = task->terms->options.term.deadline;
    return obstacle(text_of(
        "%s is missing or damaged; restore it from a backup or from git, or %s "
        "%s to run its tests again",
        folder,
        task->student->path[0] != '\0'
            ? "add --rerun"
            : "put the download into uploads, and add --rerun",
        deadline));
}

static json_t *reuse_or_grade(const struct regrading *task, const char *folder,
                              struct reuse *reuse)
{
    const struct student *student = task->student;
    const char *out = task->terms->options.grade.out;
    if (!task->is_preview && !earlier_bring_back(out, student->name)) {
        return NULL;
    }
    if (has_lost_runs(task, folder)) {
        return lost_runs(task, folder);
    }

    bool is_damaged = is_of_term(task) && file_exists(folder, INVENTORY_FILE) &&
                      !inventory_matches(folder);
    reuse->old =
        is_damaged ? NULL : file_json(text_of("%s/report.json", folder));
    struct earlier_grade *earlier = &reuse->earlier;
    bool has_grade = json_object_get(reuse->old, "score") != NULL;
    if (!find_final(task, folder, reuse) &&
        (student->path[0] == '\0' ||
         (has_grade && !find_reuse(task, folder, reuse)))) {
        return NULL;
    }

    if (is_damaged) {
        reuse->again = text_of("its report was edited, damaged or merged by "
                               "git, and goes to %s/earlier",
                               out);
    } else if (reuse->stands && has_feedback(reuse->old, folder)) {
        return keep_summary(task, folder,
                            summarize(task, reuse->old, "kept", NULL));
    }

    if (!task->is_preview &&
        (is_damaged || (reuse->old && (has_grade || earlier->is_final)))) {
        const char *kept = earlier_keep_report(out, student->name);
        earlier->folder = earlier->folder ? earlier->folder : kept;
        if (!kept) {
            return NULL;
        }
    }
    return keep_summary(task, folder, grade_again(task, folder, reuse));
}

json_t *regrade(const struct regrading *task)
{
    char *folder = folder_of(task->terms->options.grade.out, task->student);
    struct reuse reuse = {.old = NULL};
    json_t *summary = reuse_or_grade(task, folder, &reuse);
    if (!is_of_term(task) || json_object_get(summary, REGRADE_OBSTACLE)) {
        return summary;
    }

    if (reuse.has_log && (fflush(stdout) != 0 || ferror(stdout))) {
        return obstacle(
            text_of("cannot write %s/log.txt; is the disk full?", folder));
    }
    if (file_last_failure() ||
        (!task->is_preview && (summary || reuse.has_log) &&
         !inventory_keep(folder))) {
        return obstacle(reuse.has_log ? file_last_failure() : "");
    }
    return summary;
}
