/* matching.h - finds the person whom a row of a table means.
 * Layer: tester/grade/class. Not thread-safe; nothing blocks. */
#ifndef TESTER_GRADE_CLASS_MATCHING_H
#define TESTER_GRADE_CLASS_MATCHING_H

#include "tester/grade/class/roster.h"
#include "tester/grade/class/table.h"

/* The headings of columns that identify somebody, for table_read(). */
#define HEADINGS_OF_NAMES "name fullname student studentname"
#define HEADINGS_OF_IDS                                                        \
    "submission id identifier studentid userid sisuserid sisloginid idnumber " \
    "sid login loginid username user netid email emailaddress "                \
    "githubusername rosteridentifier studentnumber identifiant "               \
    "identificador identificativo"
#define HEADINGS_OF_PEOPLE                                                     \
    HEADINGS_OF_NAMES " firstname lastname surname " HEADINGS_OF_IDS

/* Make a person, given by number, findable. Empty texts are ignored. */
void matching_add_exact(struct roster *roster, size_t person, const char *text);
void matching_add_name(struct roster *roster, size_t person, const char *name);
void matching_add_id(struct roster *roster, size_t person, const char *id);

/* Is this Moodle's "Participant 101", in one of several languages? */
bool matching_is_participant(const char *cell);

/* What a row says about its person. Free it with json_decref(). It is an object
 * with the lists "names" and "ids", and "label" for messages; or NULL if the
 * row names nobody. A table without such headings may name a person in any
 * column for which `other` is false. */
json_t *matching_identity(const struct table *table, size_t row,
                          const bool *other);

struct match {
    int person;    /* a number, or one of these: */
    int closeness; /* lower is closer */
};
enum { MATCH_NOBODY = -1, MATCH_SEVERAL = -2 };

/* Case, accents, punctuation and the order of first and last name matter only
 * where they tell two people apart. */
struct match matching_find(const struct roster *roster, const json_t *identity);

/* The same for a single name, and for a platform's own number. */
struct match matching_find_name(const struct roster *roster, const char *name);
struct match matching_find_number(const struct roster *roster, const char *id);

#endif
