/* deadline.h - describes the class at one deadline, as a JSON object.
 * Layer: tester/grade/class. Not thread-safe; nothing blocks or fails. The
 * members: tester/grade/README.md, "The record of a term".
 *
 * On disk (deadline_file.h), a deadline of a term holds only who handed in what
 * and when. */
#ifndef TESTER_GRADE_CLASS_DEADLINE_H
#define TESTER_GRADE_CLASS_DEADLINE_H

#include "tester/grade/class/roster.h"
#include "tester/grade/terms.h"

/* A deadline with these terms, and no people yet. The caller owns it. */
json_t *deadline_of_terms(const struct terms *terms);

/* Set its people, in the order of the roster, and copy their standings. */
void deadline_set_class(json_t *deadline, const struct roster *roster);

/* The reverse, into an empty roster. `sources` is the folder with a copy of
 * each upload, under the hash of its content. */
void deadline_get_class(const json_t *deadline, const char *sources,
                        struct roster *roster);

/* The path of an upload's copy in that folder, or "" if it has none. The caller
 * frees it. */
char *deadline_sources(const json_t *upload, const char *sources);

/* Add how a submission has fared, from its summary (summary.h). */
void deadline_add_outcome(json_t *deadline, const char *submission,
                          const json_t *summary);

#endif
