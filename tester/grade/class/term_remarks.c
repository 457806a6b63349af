/* term_remarks.c - tells the staff what a batch takes from its term.
 * Layer: tester/grade/class. See term_remarks.h. */
#include "tester/grade/class/term_remarks.h"

#include "base/bytes.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/remarks.h"
#include "tester/util/text.h"

struct review {
    const struct staff_tables *tables;
    const struct term *term;
    const struct earlier_uploads *past;
    const struct term_step *first, *end;
    json_t *said; /* a set, since the members of a team share their remarks */
};

static const char *label_of(const struct review *review, size_t deadline)
{
    return review->term->sources[deadline].label;
}

static bool is_news(const struct review *review, const char *name,
                    const char *what)
{
    char *key = text_of("%s/%s", name, what);
    bool is = !json_object_get(review->said, key);
    json_object_set_new_nocheck(review->said, key, json_true());
    free(key);
    return is;
}

/* ---- The batches --------------------------------------------------------*/

static void review_batches(const struct review *review,
                           const struct options *options)
{
    const struct term_step *unrecorded = NULL;
    char *labels = lab_xstrdup("");
    for (const struct term_step *at = review->first; at < review->end; at++) {
        text_add(&labels, "%s%s%s", at > review->first ? ", " : "",
                 label_of(review, at->number),
                 at->is_same_lab ? "" : " (another lab: only free days)");
        if (at->is_same_lab &&
            json_object_get(at->deadline, "unrecorded_extensions")) {
            unrecorded = at;
        }
    }
    remark(REMARK_NOTE, NULL, "this batch inherits from %s", labels);
    free(labels);

    if (unrecorded && options->grade.extensions.count == 0) {
        remark(REMARK_NOT_CARRIED, NULL,
               "the release that graded %s did not record extensions; pass "
               "--extensions %s once more",
               label_of(review, unrecorded->number),
               member_text(unrecorded->deadline, "unrecorded_extensions"));
    }
}

/* Another lab's free days are counted by the rubric that its batch has kept. */
static void review_staleness(const struct review *review,
                             const struct term_step *step)
{
    const struct term_source *source = &review->term->sources[step->number];
    char *word = text_for_shell(source->label);
    if (source->has_stale_days && !step->is_same_lab) {
        remark(REMARK_STALE_DAYS, NULL,
               "the free days that this batch takes from %s may be wrong, "
               "because they do not reflect the regrade of an earlier batch; "
               "before you publish it, type: raftlab batch --again %s --later",
               source->label, word);
    } else if (source->is_stale) {
        remark(REMARK_STALE, NULL,
               "the scores in %s are stale, since an earlier batch has "
               "changed. This batch does not use them; to renew them, type: "
               "raftlab batch --again %s --later",
               source->label, word);
    }
    free(word);
}

/* Free days follow the uploads for new deadlines, so this one can spend none.
 */
static void review_repetition(const struct review *review)
{
    const struct rubric *rubric = review->tables->rubric;
    json_t *all = json_object();
    for (const struct term_step *at = review->first; at < review->end; at++) {
        json_object_update(all, at->due);
    }

    if (json_object_size(all) == rubric->count &&
        rubric_last_deadline(rubric) != 0) {
        remark(
            REMARK_INPUT, NULL,
            "every part here was due in an earlier batch, so these uploads "
            "count as repairs and get no free days; if that is wrong, regrade "
            "the earlier batches, naming only the parts that were due then");
    }
    json_decref(all);
}

/* Moodle numbers its participants anew each time, so an id of no particular
 * kind is not worth a word. */
static void review_ids(const struct review *review,
                       const struct term_step *step)
{
    for (enum id_kind kind = 0; kind < ID_OTHER; kind++) {
        if (people_ignore_ids(review->past->people, step->number, kind)) {
            remark(REMARK_INPUT, NULL,
                   "most people have another %s here than in %s, so those whom "
                   "no id identifies are matched by name",
                   id_words[kind], label_of(review, step->number));
        }
    }
}

/* Those of the last batch whom this one does not know. */
static void review_leavers(const struct review *review,
                           const struct term_step *step)
{
    const json_t *entry;
    char *names = NULL;
    for (size_t i = 0; (entry = member_at(step->deadline, "people", i)); i++) {
        struct person_at now;
        if (!member_flag(entry, "is_team") &&
            !people_find(review->past->people,
                         (struct person_at){step->number, i}, review->past->now,
                         &now)) {
            text_add(&names, "%s'%s'", names ? ", " : "",
                     member_text(entry, "name"));
        }
    }

    if (names) {
        remark(REMARK_INPUT, NULL, "%s has people whom this batch lacks: %s",
               label_of(review, step->number), names);
    }
    free(names);
}

/* ---- One person ---------------------------------------------------------*/

static void review_identity(const struct review *review, size_t index)
{
    const struct person *person = review->tables->roster->people[index];
    struct person_at other;
    enum doubt_kind doubt = people_doubt(review->past->people, index, &other);
    if (doubt == DOUBT_NONE || person->is_team ||
        other.deadline == review->past->now) {
        return;
    }

    const char *submission = person->student ? person->student->name : NULL;
    const char *name =
        member_text(people_entry(review->past->people, other), "name");
    const char *label = label_of(review, other.deadline);
    if (doubt == DOUBT_ID_ALONE) {
        remark(
            REMARK_UNCLEAR_PERSON, submission,
            "%s counts as %s of %s, who has the same id but another name and "
            "address; if these are two people, correct that id",
            person->name, name, label);
    } else {
        remark(REMARK_UNCLEAR_PERSON, submission,
               "%s inherits nothing from %s of %s, because %s; if they are one "
               "person, give both batches a --class with the same id for them",
               person->name, name, label,
               doubt == DOUBT_NAMESAKES ? "several people have that name"
                                        : "their ids differ");
    }
}

static bool has_reason(const json_t *standing, const char *reason)
{
    return element_with(json_object_get(standing, "corrections"), "reason",
                        reason) != NULL;
}

/* A correction without a part is about the total of its own batch, and an
 * acceptance about the code there. So neither is inherited, but the staff may
 * want the former. An earlier release did not record every reason. */
static void review_corrections(const struct review *review,
                               const struct person *person,
                               const struct term_step *step,
                               const json_t *holder)
{
    const json_t *was, *shared = person->student->standing;
    for (size_t i = 0; (was = member_at(holder, "corrections", i)); i++) {
        const char *reason = member_text(was, "reason");
        bool is_repeated =
            reason[0] ? has_reason(shared, reason) ||
                            has_reason(person->standing, reason)
                      : json_object_get(shared, "corrections") ||
                            json_object_get(person->standing, "corrections");
        if (json_object_get(was, "accept") || json_object_get(was, "part") ||
            is_repeated || !is_news(review, person->student->name, reason)) {
            continue;
        }

        remark(
            REMARK_NOT_CARRIED, person->student->name,
            "a correction in the batch %s names no part, so it does "
            "not apply here; if it should, give --corrections a row with its "
            "part and the same reason%s%s",
            label_of(review, step->number), reason[0] ? ": " : "", reason);
    }
}

static void review_upload(const struct review *review,
                          const struct person *person,
                          const struct term_step *step, const json_t *entry)
{
    const char *name = person->student->name,
               *label = label_of(review, step->number);
    const json_t *upload = deadline_upload_of(step->deadline, entry);
    if (member_flag(upload, "is_unsettled") && is_news(review, label, name)) {
        remark(REMARK_NOT_CARRIED, name,
               "its upload in %s was not graded, so nothing counts as passed "
               "there; regrade that batch, if need be with a "
               "correction that names the part",
               label);
    }

    if (member_flag(upload, "spent_days_on_repair") && step->is_latest) {
        remark(REMARK_NOT_CARRIED, name,
               "an earlier release may have spent free days on a repair in %s, "
               "which this one does not; regrade that batch to see whether its "
               "score changes",
               label);
    }

    review_corrections(review, person, step, upload);
    review_corrections(review, person, step, json_object_get(entry, "own"));
}

static void review_person(const struct review *review, size_t index)
{
    const struct person *person = review->tables->roster->people[index];
    const char *passed_in = NULL;
    for (const struct term_step *at = review->first; at < review->end; at++) {
        const json_t *entry = earlier_uploads_entry(review->past, index, at);
        if (!entry || member_flag(entry, "is_team") ||
            json_object_size(at->graded) == 0) {
            continue;
        }

        if (person->student) {
            review_upload(review, person, at, entry);
        } else if (member_flag(deadline_upload_of(at->deadline, entry),
                               "passed_any")) {
            passed_in = label_of(review, at->number);
        }
    }

    /* Each score covers all parts so far, so a missing one hides earlier
     * points. */
    if (passed_in && !json_object_get(person->standing, "corrections")) {
        remark(REMARK_NOT_CARRIED, NULL,
               "%s passed tests in %s, but has no upload here and so no "
               "score; to keep those points, give --corrections a row with "
               "that score",
               person->name, passed_in);
    }
}

void term_remarks_add(const struct staff_tables *tables,
                      const struct term *term,
                      const struct earlier_uploads *past,
                      const struct options *options)
{
    const struct term_view *view = past->views[past->now];
    struct review review = {
        tables,       term, past, view->steps, view->steps + view->count,
        json_object()};

    /* One submission is graded like this, too, and the class is not known then.
     */
    bool is_class = tables->is_whole_class && view->count > 0;
    if (is_class) {
        review_batches(&review, options);
    }
    for (const struct term_step *at = review.first; is_class && at < review.end;
         at++) {
        review_staleness(&review, at);
        if (at->is_whole && at + 1 == review.end) {
            review_leavers(&review, at);
        }
        if (at->is_latest) {
            review_ids(&review, at);
        }
    }

    for (size_t i = 0; i < tables->roster->people_count; i++) {
        if (is_class || tables->roster->people_count == 1) {
            review_identity(&review, i);
        }
        if (is_class) {
            review_person(&review, i);
        }
    }

    if (is_class && options->grade.previous) {
        review_repetition(&review);
    }
    json_decref(review.said);
}
