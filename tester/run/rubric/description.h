/* description.h - the file lab.json, in which a lab describes itself.
 * Layer: tester/run/rubric. The format: docs/own-labs.md. Not thread-safe.
 *
 * A description is the checked object of that file, with the lab's "name". */
#ifndef TESTER_RUN_RUBRIC_DESCRIPTION_H
#define TESTER_RUN_RUBRIC_DESCRIPTION_H

#include <jansson.h>

#define DESCRIPTION_FORMAT "raftlab-lab/1"
#define DESCRIPTION_FILE   "lab.json"

enum { DESCRIPTION_ERROR_BYTES = 1024 };

/* The labs that this program came with, in the order of the course. These three
 * return static objects, or NULL if there is no such lab or file. */
const json_t *shipped_lab_at(size_t index);
const json_t *shipped_lab(const char *name);
const char *shipped_file(const char *lab, const char *name);

/* Their names, each after a space, for the caller to free. */
char *shipped_lab_names(void);

/* The member "built_in" of a lab whose tests are in tester/labs; static. NULL:
 * the lab is written on labapi/, or unknown. */
const json_t *lab_built_in(const char *name);

/* Describe a course's own lab, whose folder need not have the file. The caller
 * releases the result. NULL: error names the file and the mistake. */
json_t *description_read(const char *folder, const char *name,
                         char error[DESCRIPTION_ERROR_BYTES]);

/* The same for a text, without looking at any folder. */
json_t *description_parse(const char *path, const char *text,
                          char error[DESCRIPTION_ERROR_BYTES]);

/* An element of a member that is a list of words; NULL after the last. */
const char *description_word(const json_t *object, const char *member,
                             size_t index);
bool description_has(const json_t *object, const char *member,
                     const char *word);

#endif
