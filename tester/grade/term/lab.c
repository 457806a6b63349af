/* lab.c - grades the deadlines of one lab.
 * Layer: tester/grade/term. See lab.h. */
#include "tester/grade/term/lab.h"

#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/grade/class/batch.h"
#include "tester/grade/class/deadline_file.h"
#include "tester/grade/class/gradebook_file.h"
#include "tester/grade/class/review.h"
#include "tester/grade/lateness.h"
#include "tester/grade/remarks.h"
#include "tester/grade/term/aliases.h"
#include "tester/grade/term/announce.h"
#include "tester/grade/term/aside.h"
#include "tester/grade/term/changes.h"
#include "tester/grade/term/conversion.h"
#include "tester/grade/term/decisions.h"
#include "tester/grade/term/due_class.h"
#include "tester/grade/term/identity.h"
#include "tester/grade/term/intake.h"
#include "tester/grade/term/owners.h"
#include "tester/grade/term/person_rows.h"
#include "tester/grade/term/publish.h"
#include "tester/util/text.h"

/* The lab has the pages from `first` up to `end` of the scorebook. */
struct lab {
    const struct term *term;
    struct scorebook scorebook;
    size_t first, end;
    json_t *all;               /* for each page, as it will be recorded */
    struct people *recorded;   /* the people of that list */
    struct due_class *classes; /* by page */
    json_t *remarks;           /* by page: those so far */
    struct grants grants;
};

/* ---- Before any test runs -------------------------------------------------*/

static bool read_class(struct lab *lab, size_t page)
{
    struct page *own = &lab->scorebook.pages[page];
    struct due_class *class = &lab->classes[page];
    *class = (struct due_class){lab->term, own->due,
                                .deadline = json_array_get(lab->all, page)};
    if (!due_class_open(class)) {
        return false;
    }

    struct staff_tables tables =
        records_tables(&class->records, &class->own.terms);
    aliases_add(&tables, lab->all, lab->recorded, page);
    if (!decisions_read(lab->term, own->due, &tables, page, &lab->grants)) {
        return false;
    }

    tally_free(&own->tally);
    own->tally = tally_begin(class->deadline, tables.roster);
    own->tally.late_days = (int)tables.rubric->late_days;
    return true;
}

static void note_differences(const struct tally *tally,
                             const struct roster *roster)
{
    for (size_t i = 0; i < tally->count; i++) {
        double difference = tally->results[i].difference;
        if (has_points(difference) && difference != 0) {
            member_set_number(roster->people[i]->standing, "difference",
                              difference);
        }
    }
}

/* Free days depend on times alone, so each page has them before any is graded.
 */
static bool settle_standings(struct lab *lab, size_t page)
{
    const struct scorebook *scorebook = &lab->scorebook;
    const struct tally *tally = &scorebook->pages[page].tally;
    struct due_class *class = &lab->classes[page];
    const struct roster *roster = &class->records.roster;
    const struct rubric *rubric = &class->own.terms.rubric;

    conversion_recall(scorebook, page);
    note_differences(tally, roster);
    grants_apply(lab->grants, scorebook, page, roster);
    identity_review_class(scorebook, page);
    bool ok = records_complete(&class->records, &class->own.terms);

    for (size_t i = 0; ok && i < tally->count; i++) {
        const json_t *standing = roster_own_standing(roster->people[i]);
        if (tally_is_person(tally, i)) {
            int left = lateness_days_left(standing, rubric);
            bool has_past =
                left != NO_LATE_DAYS || grants_span_deadlines(lab->grants);
            tally->results[i].days_left = left;
            ok = identity_check(scorebook, (struct person_at){page, i},
                                has_past && lateness_is_late(standing, rubric));
        }
    }
    return ok;
}

/* ---- The record -----------------------------------------------------------*/

/* By that hash, the record knows an upload's results under any later program.
 */
static void add_hashes(json_t *deadline, const json_t *graded)
{
    const char *name;
    json_t *upload, *uploads = json_object_get(deadline, "uploads");
    json_object_foreach(uploads, name, upload)
    {
        members_copy(upload,
                     json_object_get(json_object_get(graded, "uploads"), name),
                     (const char *[]){"sources_hash", NULL});
    }
}

/* This one file makes a new download, rubric or program the deadline's. Its
 * `revision` counts the changes, by which grades/ knows an older record. */
static bool record(const struct due_class *class, double *revision)
{
    json_auto_t *deadline = json_deep_copy(class->deadline);
    add_hashes(deadline, class->records.deadline);

    /* Until it is run again, a converted deadline keeps the rubric of 0.10. */
    if (!due_is_converted(class->due) || !class->own.is_pinned) {
        due_terms_record(&class->own, class->term, deadline);
    }
    if (!due_is_converted(class->due)) {
        json_object_set_new(deadline, "tests", due_terms_tests(&class->own));
    }

    *revision = member_number(class->due->recorded, "revision");
    if (json_equal(deadline, class->due->recorded)) {
        return true;
    }
    member_set_number(deadline, "revision", ++*revision);
    return deadline_file_write(class->own.out, TERM_DEADLINE, deadline);
}

static void say_what_is_pinned(const struct due_class *class)
{
    const json_t *grader = json_object_get(class->due->recorded, "grader");
    const char *compiler = member_text(grader, "cc");
    OWNED char *folder = text_for_shell(class->term->course.folder);
    OWNED char *name = text_for_shell(class->due->name);
    printf(
        "%s was graded by %s (%s%s%s), and keeps those tests and results; to "
        "run the course's present tests, type: raftlab term %s --rerun %s\n",
        class->due->name,
        json_object_get(class->due->recorded, "is_pinned") ? "a batch"
                                                           : "another program",
        member_text(grader, "program"), compiler[0] ? " with " : "", compiler,
        folder, name);
}

/* ---- Grading --------------------------------------------------------------*/

/* Returns the number of uploads that leave somebody without any points. */
static size_t add_up(const struct lab *lab, size_t page)
{
    const struct scorebook *scorebook = &lab->scorebook;
    const struct tally *tally = &scorebook->pages[page].tally;
    struct records *records = &lab->classes[page].records;
    bool has_sums = term_has_sums(lab->term);
    bool is_converted = due_is_converted(scorebook->pages[page].due);
    records->book.has_sums = has_sums && page > lab->first;
    records->book.max_score =
        has_sums ? scorebook_maximum(scorebook, page) : tally->max_score;

    json_auto_t *unsettled = json_object();
    for (size_t i = 0; i < tally->count; i++) {
        const struct person *person = records->roster.people[i];
        const struct result *result = &tally->results[i];
        if (person->is_team) {
            continue;
        }

        scorebook_add_up(scorebook, (struct person_at){page, i});
        double points = has_sums ? result->sum : result->score;
        if (person->book_row != 0 && !result->is_excused &&
            has_points(points)) {
            gradebook_enter(&records->book, person, points);
        }
        if (person->student && !has_points(result->score) &&
            !(is_converted && has_points(result->published))) {
            json_object_set_new(unsettled, person->student->name, json_true());
        }
    }
    return json_object_size(unsettled);
}

static void list_withheld_sums(const struct tally *tally)
{
    for (size_t i = 0; i < tally->count; i++) {
        const struct result *result = &tally->results[i];
        if (result->gap[0] != '\0' && !result->is_excused) {
            OWNED char *label = tally_label(tally, i);
            remark(REMARK_NO_SUM, NULL, "the sum of %s is withheld: %s", label,
                   result->gap);
        }
    }
}

static bool conclude(const struct lab *lab, size_t page,
                     const struct batch *batch, const json_t *last)
{
    const struct due_class *class = &lab->classes[page];
    if (class->own.is_pinned) {
        say_what_is_pinned(class);
    }
    size_t older = remarks_print_news(json_object_get(last, "remarks"));
    if (older > 0) {
        printf("%zu earlier remark%s to check, in index.html\n", older,
               older == 1 ? " is still there" : "s are still there");
    }
    batch_conclude(batch);

    json_auto_t *results =
        json_pack("{s:o, s:O, s:I}", TERM_TALLY,
                  tally_json(&lab->scorebook.pages[page].tally), "remarks",
                  remarks_all(), "not_graded", (json_int_t)batch->not_graded);
    json_object_set_new(results, RESULTS_ADVICE,
                        gradebook_file_advice(&batch->records->book));
    return term_hand_over(lab->term, class->due, STEP_RESULTS, results);
}

static bool publish_scores(const struct lab *lab, size_t page,
                           struct batch *batch)
{
    const struct due_class *class = &lab->classes[page];
    json_auto_t *last = announce_last(lab->term, class->due);
    struct tally told;
    if (!tally_read(&told, json_object_get(last, TERM_TALLY))) {
        tally_read(&told, class->due->conversion);
    }
    if (!told.class && class->due->recorded) {
        printf("%s/" TERM_SCORES " has no earlier scores of %s, so no changes "
               "can be listed\n",
               lab->term->record, class->due->name);
    }
    changes_list(&lab->scorebook, page, batch, &told);
    tally_free(&told);

    batch->not_graded = add_up(lab, page);
    review_class(batch->class, &class->records, batch->out);
    if (term_has_sums(lab->term)) {
        list_withheld_sums(&lab->scorebook.pages[page].tally);
    }
    if (page + 1 == lab->end) {
        owners_remark_on_rest(lab->term, class->due, &class->own.lab);
    }

    double revision;
    return (batch->is_preview || (record(class, &revision) &&
                                  publish(lab->term, batch, revision))) &&
           conclude(lab, page, batch, last);
}

/* The kept rubric of 0.10 also has the tests of the earlier deadlines. That of
 * an imported batch may lack them. */
static bool repeats_earlier_tests(const struct lab *lab, size_t page)
{
    const struct due_terms *own = &lab->classes[page].own;
    bool does = page == lab->first;
    for (size_t i = 0; i < own->terms.whole.count; i++) {
        does |= words_have(own->tests.earlier, own->terms.whole.items[i].name);
    }
    return does;
}

static bool convert_scores(const struct lab *lab, size_t page)
{
    const struct page *own = &lab->scorebook.pages[page];
    if (due_is_converted(own->due) && !own->due->conversion &&
        !(conversion_has_no_news(&lab->scorebook, page,
                                 &lab->classes[page].records.roster) &&
          conversion_compare(&lab->scorebook, page,
                             repeats_earlier_tests(lab, page)))) {
        return false;
    }

    json_auto_t *results =
        json_pack("{s:o}", TERM_TALLY, tally_json(&own->tally));
    return term_hand_over(lab->term, own->due, STEP_CONVERTED, results);
}

static bool grade_class(struct lab *lab, size_t page)
{
    struct due_class *class = &lab->classes[page];
    printf("%s%s:\n", page > 0 ? "\n" : "", class->due->name);
    fflush(stdout);

    OWNED char *out = publish_folder(lab->term, class->due);
    struct batch batch = {&class->own.terms,
                          &class->records,
                          out,
                          lab->term->record,
                          class->own.is_pinned  ? RERUN_NONE
                          : class->own.is_rerun ? RERUN_DOUBTFUL
                                                : RERUN_LAZILY,
                          .is_preview = lab->term->options->grade.check,
                          .recorded = class->due->recorded};

    bool ok = (batch.is_preview ||
               aside_damaged_terms(lab->term, class->due, batch.terms)) &&
              batch_grade(&batch);
    if (ok) {
        person_rows_add(&batch, &lab->scorebook.pages[page].tally);
        ok = lab->term->is_converting ? convert_scores(lab, page)
                                      : publish_scores(lab, page, &batch);
    }
    batch_free(&batch);
    return ok;
}

/* ---- All deadlines --------------------------------------------------------*/

/* Each page has a list of remarks of its own. */
static bool for_pages(struct lab *lab, bool (*step)(struct lab *, size_t))
{
    bool ok = true;
    for (size_t page = lab->first; ok && page < lab->end; page++) {
        json_t *remarks = json_array_get(lab->remarks, page);
        remarks_hold();
        json_array_extend(remarks_all(), remarks);

        ok = step(lab, page);
        json_array_set_new(lab->remarks, page, json_copy(remarks_all()));
    }
    return ok;
}

static struct lab lab_open(const struct term *term, const char *name)
{
    struct lab lab = {term,
                      scorebook_open(term, term->is_converting ? STEP_CONVERTED
                                                               : STEP_RESULTS),
                      .all = json_array(), .remarks = json_array()};

    for (size_t i = 0; i < lab.scorebook.count; i++) {
        const struct due *due = lab.scorebook.pages[i].due;
        json_auto_t *news = term_take_over(term, due, STEP_INTAKE);
        json_array_append(lab.all, news ? news : due->recorded);
        json_array_append_new(lab.remarks, json_array());
        if (strcmp(due->lab, name) == 0) {
            lab.first = lab.end == 0 ? i : lab.first;
            lab.end = i + 1;
        }
    }

    LAB_ASSERT(json_array_size(lab.all) == lab.scorebook.count);
    lab.recorded = people_join(lab.all);
    lab.classes =
        lab_xcalloc(lab.scorebook.count + 1, sizeof(struct due_class));
    return lab;
}

static void lab_close(struct lab *lab)
{
    for (size_t page = lab->first; page < lab->end; page++) {
        due_class_close(&lab->classes[page]);
    }
    free(lab->classes);
    free(lab->grants.at);
    people_free(lab->recorded);
    scorebook_free(&lab->scorebook);
    json_decref(lab->remarks);
    json_decref(lab->all);
}

bool lab_grade(const struct term *term, const char *name)
{
    struct lab lab = lab_open(term, name);
    bool ok = for_pages(&lab, read_class);
    if (ok) {
        scorebook_join(&lab.scorebook, lab.all);
        ok = for_pages(&lab, settle_standings) && for_pages(&lab, grade_class);
    }

    lab_close(&lab);
    return ok;
}
