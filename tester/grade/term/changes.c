/* changes.c - lists the people whose scores have changed at a deadline.
 * Layer: tester/grade/term. See changes.h. */
#include "tester/grade/term/changes.h"

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/grade/remarks.h"
#include "tester/grade/status.h"
#include "tester/util/text.h"

struct change {
    const struct tally *tally; /* that has the person */
    size_t person;
    double was, is;
    double difference; /* that their sum keeps */
    bool has_old_report;
};

/* The caller frees it. */
static char *text_of_score(double score)
{
    return has_points(score) ? text_of("%.9g", score) : lab_xstrdup("none");
}

static void list_change(const struct batch *batch, struct change change)
{
    if (change.was == change.is ||
        (!has_points(change.was) && !has_points(change.is))) {
        return;
    }

    OWNED char *label = tally_label(change.tally, change.person);
    OWNED char *from = text_of_score(change.was),
               *to = text_of_score(change.is);
    OWNED char *text =
        text_of("the score of %s %s from %s to %s", label,
                batch->is_preview ? "would change" : "has changed", from, to);
    if (change.has_old_report && !batch->is_preview) {
        text_add(&text, "; the old report is in %s/earlier",
                 batch->terms->options.grade.out);
    }
    if (has_points(change.difference) && change.difference != 0) {
        text_add(&text, "; their sum keeps its difference of %+.9g",
                 change.difference);
    }
    if (!has_points(change.is) && batch->records->book.table.path) {
        text_add(&text,
                 "; an import removes no score, so clear it on the platform");
    }

    const char *submission =
        member_text(tally_entry(change.tally, change.person), "submission");
    remark(REMARK_CHANGED,
           json_object_get(batch->rows, submission) ? submission : NULL, "%s",
           text);
}

/* That of the lab's last converted deadline, which may come after this one. */
static double difference_of(const struct scorebook *scorebook,
                            struct person_at who)
{
    size_t end = who.deadline;
    while (end + 1 < scorebook->count && scorebook->pages[end + 1].due->lab ==
                                             scorebook->pages[end].due->lab) {
        end++;
    }

    const struct result *own = scorebook_result(scorebook, who, who.deadline);
    size_t last = scorebook_last_converted(scorebook, end);
    const struct result *then =
        last != SIZE_MAX ? scorebook_result(scorebook, who, last) : NULL;
    return then && has_points(then->difference) && then->difference != 0
               ? then->difference
               : own->difference;
}

static void compare(const struct scorebook *scorebook, struct person_at who,
                    const struct batch *batch, const struct result *old)
{
    const struct tally *tally = &scorebook->pages[who.deadline].tally;
    const struct person *person = batch->records->roster.people[who.index];
    struct result *result = &tally->results[who.index];
    double was = old ? old->told : NO_POINTS;
    list_change(batch,
                (struct change){tally, who.index, was, result->score,
                                difference_of(scorebook, who),
                                old && has_points(was) && old->has_upload &&
                                    person->student && !person->alone});

    /* A full disk settles nothing, so the next score is compared with the one
     * from before it. */
    if (person->student && !has_points(result->score) &&
        grade_status_of(json_object_get(batch->rows, person->student->name)) ==
            GRADE_NOT_GRADED) {
        result->told = was;
    }
}

void changes_list(const struct scorebook *scorebook, size_t page,
                  const struct batch *batch, const struct tally *last)
{
    if (!last->class) {
        return;
    }

    const struct tally *tally = &scorebook->pages[page].tally;
    const struct result **matches = tally_match(tally, last);
    OWNED bool *is_present = lab_xcalloc(last->count + 1, sizeof(bool));
    for (size_t i = 0; i < tally->count; i++) {
        if (!tally_is_person(tally, i)) {
            continue;
        }

        compare(scorebook, (struct person_at){page, i}, batch, matches[i]);
        if (matches[i]) {
            is_present[matches[i] - last->results] = true;
        }
    }

    for (size_t i = 0; i < last->count; i++) {
        if (!is_present[i]) {
            list_change(batch, (struct change){last, i, last->results[i].told,
                                               NO_POINTS, NO_POINTS, false});
        }
    }
    free(matches);
}
