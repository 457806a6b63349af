/* people.h - which entries of a term's deadlines are the same person.
 * Layer: tester/grade/class. Not thread-safe; nothing blocks or fails. The
 * rules: docs/deadlines.md, "Who is who".
 *
 * Each deadline lists its people as its own files named them. They are joined
 * anew from the whole record, so the result does not depend on the order in
 * which the ids became known. Ids come first, and names only join people whom
 * nothing tells apart and nobody else fits. */
#ifndef TESTER_GRADE_CLASS_PEOPLE_H
#define TESTER_GRADE_CLASS_PEOPLE_H

#include "tester/grade/class/ids.h"

struct people;

/* One of the "people" of one deadline. */
struct person_at {
    size_t deadline, index;
};

/* The deadlines of a record (deadline.h) must outlive the result. */
struct people *people_join(const json_t *deadlines);
void people_free(struct people *people);

/* Find the same person at another deadline. False: it does not list them. */
[[nodiscard]] bool people_find(const struct people *people,
                               struct person_at who, size_t deadline,
                               struct person_at *found);

/* That entry of the record, borrowed. */
const json_t *people_entry(const struct people *people, struct person_at who);

enum doubt_kind {
    DOUBT_NONE,
    DOUBT_NAMESAKES, /* not joined, because the name fits several people */
    DOUBT_OTHER_ID,  /* not joined, because an id differs */
    DOUBT_ID_ALONE,  /* joined by an id, although name and address differ */
};

/* What the staff should check about a person, and which other entry that
 * concerns. */
enum doubt_kind people_doubt(const struct people *people, struct person_at who,
                             struct person_at *other);

/* Do most of those who have one name at these two deadlines differ in this kind
 * of id, so that it was ignored? */
[[nodiscard]] bool people_ignore_ids(const struct people *people, size_t one,
                                     size_t other, enum id_kind kind);

#endif
