/* mentions.h - finds all the people that one table means.
 * Layer: tester/grade/class. Not thread-safe; nothing blocks. */
#ifndef TESTER_GRADE_CLASS_MENTIONS_H
#define TESTER_GRADE_CLASS_MENTIONS_H

#include "tester/grade/class/matching.h"

/* One person that a table means. */
struct mention {
    size_t row;
    json_t *identity; /* may be NULL */
    struct match match;
};

/* Find all of them, and let no name win over an id of the same kind. Such a row
 * is a namesake's if another row has the right id, and an error otherwise. But
 * if the ids differ in most rows, they are those of another system, and the
 * names decide. Call same_ids_find() first. False: a line says what is wrong.
 */
bool mentions_match(const struct roster *roster, const struct table *table,
                    struct mention *mentions, size_t count);

#endif
