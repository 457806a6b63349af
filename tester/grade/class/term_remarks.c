/* term_remarks.c - tells the staff what a deadline cannot take from its term.
 * Layer: tester/grade/class. See term_remarks.h. */
#include "tester/grade/class/term_remarks.h"

#include "tester/grade/class/deadline.h"
#include "tester/grade/remarks.h"
#include "tester/util/text.h"

/* A person's name, and what tells them from a namesake. The caller frees it. */
static char *label_of(const struct earlier_uploads *past, struct person_at who)
{
    const json_t *deadline = json_array_get(past->deadlines, who.deadline);
    const json_t *entry = people_entry(past->people, who), *other;
    const char *name = member_text(entry, "name");
    bool has_namesake = false;
    for (size_t i = 0; (other = member_at(deadline, "people", i)); i++) {
        has_namesake |= i != who.index && member_is(other, "name", name);
    }

    for (enum id_kind kind = 0; has_namesake && kind < ID_KINDS; kind++) {
        const json_t *id = json_array_get(ids_of(entry, kind), 0);
        if (id) {
            return text_of("%s (%s)", name, json_string_value(id));
        }
    }
    return lab_xstrdup(name);
}

/* Moodle numbers its participants anew each time, so an id of no particular
 * kind is not worth a word. */
static void review_ids(const struct earlier_uploads *past,
                       const struct term_step *step)
{
    for (enum id_kind kind = 0; kind < ID_OTHER; kind++) {
        if (people_ignore_ids(past->people, step->number, kind)) {
            remark(REMARK_INPUT, NULL,
                   "most people have another %s here than in %s, so those whom "
                   "no id identifies are matched by name",
                   id_words[kind], member_text(step->deadline, "name"));
        }
    }
}

static void review_leavers(const struct earlier_uploads *past,
                           const struct term_step *step)
{
    const json_t *entry;
    char *names = NULL;
    for (size_t i = 0; (entry = member_at(step->deadline, "people", i)); i++) {
        struct person_at then = {step->number, i}, now;
        if (!member_flag(entry, "is_team") &&
            !people_find(past->people, then, past->now, &now)) {
            char *label = label_of(past, then);
            text_add(&names, "%s'%s'", names ? ", " : "", label);
            free(label);
        }
    }

    if (names) {
        remark(REMARK_INPUT, NULL, "%s has people whom this class lacks: %s",
               member_text(step->deadline, "name"), names);
    }
    free(names);
}

static void review_identity(const struct earlier_uploads *past,
                            const struct person *person, size_t index)
{
    struct person_at who = {past->now, index}, other;
    enum doubt_kind doubt = people_doubt(past->people, who, &other);
    if (doubt == DOUBT_NONE || person->is_team || other.deadline == past->now) {
        return;
    }

    const char *submission = person->student ? person->student->name : NULL;
    char *own = label_of(past, who), *name = label_of(past, other);
    const char *deadline =
        member_text(json_array_get(past->deadlines, other.deadline), "name");
    if (doubt == DOUBT_ID_ALONE) {
        remark(
            REMARK_UNCLEAR_PERSON, submission,
            "%s counts as %s of %s, who has the same id but another name and "
            "address; if these are two people, correct that id",
            own, name, deadline);
    } else {
        remark(REMARK_UNCLEAR_PERSON, submission,
               "%s inherits nothing from %s of %s, because %s; if they are one "
               "person, give them the same id in a teams.csv of both deadlines",
               own, name, deadline,
               doubt == DOUBT_NAMESAKES ? "several people have that name"
                                        : "their ids differ");
    }
    free(name);
    free(own);
}

static void review_uploads(const struct earlier_uploads *past,
                           const struct person *person, size_t index)
{
    for (size_t i = 0; person->student && i < past->view.count; i++) {
        const struct term_step *step = &past->view.steps[i];
        const json_t *entry = earlier_uploads_entry(past, index, step);
        if (step->is_same_lab && !person->is_team &&
            member_flag(deadline_upload_of(step->deadline, entry),
                        "is_unsettled")) {
            remark(
                REMARK_NOT_CARRIED, person->student->name,
                "the upload of %s for %s was not graded, so nothing counts as "
                "passed there",
                person->name, member_text(step->deadline, "name"));
        }
    }
}

void term_remarks_add(const struct roster *roster,
                      const struct earlier_uploads *past)
{
    if (past->view.count == 0) {
        return;
    }

    const struct term_step *latest = &past->view.steps[past->view.count - 1];
    review_leavers(past, latest);
    review_ids(past, latest);

    for (size_t i = 0; i < roster->people_count; i++) {
        review_identity(past, roster->people[i], i);
        review_uploads(past, roster->people[i], i);
    }
}
