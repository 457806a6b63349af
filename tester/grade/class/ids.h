/* ids.h - what the files of one batch have said about who a person is.
 * Layer: tester/grade/class. Not thread-safe; nothing blocks or fails.
 *
 * That knowledge is an object with the list "names", and with a list of "ids"
 * for each kind. It leaves out ids that hold only for one assignment, such as
 * Moodle's numbers of participants. people.h compares it between deadlines. */
#ifndef TESTER_GRADE_CLASS_IDS_H
#define TESTER_GRADE_CLASS_IDS_H

#include <jansson.h>

/* The most reliable comes first. The last is an id of any system. */
enum id_kind { ID_EMAIL, ID_STUDENT, ID_LOGIN, ID_GITHUB, ID_OTHER, ID_KINDS };
extern const char *const id_words[ID_KINDS];

/* The caller owns it. */
json_t *ids_new(void);

/* Empty texts are ignored, and an id with an @ is an address. */
void ids_add_name(json_t *known, const char *name);
void ids_add(json_t *known, enum id_kind kind, const char *id);

/* Add what a row of a table says: see matching_identity(). */
void ids_add_row(json_t *known, const json_t *identity);

/* The list of one kind, borrowed; NULL if there is none. */
const json_t *ids_of(const json_t *known, enum id_kind kind);

#endif
