/* identity.c - finds the people whom a term cannot recognize for certain.
 * Layer: tester/grade/term. See identity.h. */
#include "tester/grade/term/identity.h"

#include "base/owned.h"
#include "tester/grade/class/layouts.h"
#include "tester/grade/remarks.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

static const char *name_of_page(const struct scorebook *scorebook, size_t page)
{
    return scorebook->pages[page].due->name;
}

/* The caller frees it. */
static char *label_of(const struct scorebook *scorebook, struct person_at who)
{
    return tally_label(&scorebook->pages[who.deadline].tally, who.index);
}

/* ---- The class ------------------------------------------------------------*/

static void review_leavers(const struct scorebook *scorebook, size_t before,
                           size_t page)
{
    const struct tally *tally = &scorebook->pages[before].tally;
    OWNED char *names = NULL;
    for (size_t i = 0; i < tally->count; i++) {
        struct person_at then = {before, i};
        if (tally_is_person(tally, i) &&
            !scorebook_result(scorebook, then, page)) {
            OWNED char *label = label_of(scorebook, then);
            text_add(&names, "%s'%s'", names ? ", " : "", label);
        }
    }

    if (names) {
        remark(REMARK_INPUT, NULL, "%s has people whom this class lacks: %s",
               name_of_page(scorebook, before), names);
    }
}

void identity_review_class(const struct scorebook *scorebook, size_t page)
{
    if (page == 0 || !scorebook_carries(scorebook, page - 1, page)) {
        return;
    }
    review_leavers(scorebook, page - 1, page);

    /* Moodle numbers its participants anew each time, so an id of no particular
     * kind is not worth a word. */
    for (enum id_kind kind = 0; kind < ID_OTHER; kind++) {
        if (people_ignore_ids(scorebook->people, page - 1, page, kind)) {
            remark(REMARK_INPUT, NULL,
                   "most people have another %s here than in %s, so those whom "
                   "no id identifies are matched by name",
                   id_words[kind], name_of_page(scorebook, page - 1));
        }
    }
}

/* ---- One person -----------------------------------------------------------*/

/* Moodle's download has no id that lasts, and lists only those with an upload.
 * So a namesake who has come or gone would not show. */
static bool has_only_name(const struct scorebook *scorebook,
                          struct person_at who)
{
    const json_t *class = json_array_get(scorebook->classes, who.deadline);
    const json_t *entry = people_entry(scorebook->people, who);
    return member_is(class, "layout", layout_name(LAYOUT_MOODLE)) &&
           !json_object_get(class, "book") &&
           json_object_get(entry, "submission") &&
           json_object_size(json_object_get(entry, "ids")) == 0;
}

/* A published total stands, whoever somebody was before it. */
static size_t first_in_question(const struct scorebook *scorebook,
                                struct person_at who)
{
    const struct result *own = scorebook_result(scorebook, who, who.deadline);
    return has_points(own->published)
               ? scorebook_last_converted(scorebook, who.deadline)
               : 0;
}

/* Who the person may or may not be, and what would settle that. */
struct guess {
    struct person_at other;
    const char *reason; /* NULL: there is no such guess */
    const char *cure;
};

static struct guess guess_about(const struct scorebook *scorebook,
                                struct person_at who)
{
    struct guess guess = {.reason = NULL};
    if (people_doubt(scorebook->people, who, &guess.other) == DOUBT_NAMESAKES &&
        guess.other.deadline != who.deadline &&
        guess.other.deadline >= first_in_question(scorebook, who)) {
        guess.reason = "several people have that name";
        guess.cure = "give their addresses in a teams.csv of both deadlines";
        return guess;
    }

    for (size_t i = who.deadline; i-- > first_in_question(scorebook, who);) {
        if (people_find(scorebook->people, who, i, &guess.other) &&
            (has_only_name(scorebook, who) ||
             has_only_name(scorebook, guess.other))) {
            guess.reason = "Moodle's download has only names";
            guess.cure = "save the worksheets of both deadlines as book.csv";
            break;
        }
    }
    return guess;
}

/* The ids decide these, but the staff may know better. */
static void review_ids(const struct scorebook *scorebook, struct person_at who,
                       const char *submission)
{
    struct person_at other;
    enum doubt_kind doubt = people_doubt(scorebook->people, who, &other);
    if ((doubt != DOUBT_ID_ALONE && doubt != DOUBT_OTHER_ID) ||
        other.deadline >= who.deadline ||
        !scorebook_carries(scorebook, other.deadline, who.deadline)) {
        return;
    }

    OWNED char *own = label_of(scorebook, who),
               *name = label_of(scorebook, other);
    const char *deadline = name_of_page(scorebook, other.deadline);
    if (doubt == DOUBT_ID_ALONE) {
        remark(
            REMARK_UNCLEAR_PERSON, submission,
            "%s counts as %s of %s, who has the same id but another name and "
            "address; if these are two people, correct that id",
            own, name, deadline);
    } else {
        remark(REMARK_UNCLEAR_PERSON, submission,
               "%s does not count as %s of %s, because their ids differ; if "
               "they are one person, give them the same id in a teams.csv of "
               "both deadlines",
               own, name, deadline);
    }
}

bool identity_check(const struct scorebook *scorebook, struct person_at who,
                    bool is_at_stake)
{
    const struct due *due = scorebook->pages[who.deadline].due;
    const char *submission = json_string_value(
        json_object_get(people_entry(scorebook->people, who), "submission"));
    review_ids(scorebook, who, submission);

    struct guess guess = guess_about(scorebook, who);
    if (!guess.reason || due_is_converted(due)) {
        return true;
    }

    size_t other = guess.other.deadline;
    bool is_in_sum = scorebook->pages[other].due->lab == due->lab;
    scorebook_result(scorebook, who, who.deadline)->is_unclear = is_in_sum;
    if (other > who.deadline ||
        !scorebook_carries(scorebook, other, who.deadline)) {
        return true;
    }

    OWNED char *label = label_of(scorebook, who);
    OWNED char *doubt =
        text_of("it is unclear who %s of %s was at %s, because %s", label,
                due->name, name_of_page(scorebook, other), guess.reason);
    bool is_fatal =
        is_at_stake || (is_in_sum && term_has_sums(scorebook->term));
    if (is_fatal) {
        complain("%s, and a score depends on that; %s", doubt, guess.cure);
    } else {
        remark(REMARK_UNCLEAR_PERSON, submission, "%s; %s", doubt, guess.cure);
    }

    return !is_fatal;
}
