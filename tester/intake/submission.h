/* submission.h - the sources that a student has handed in, read into memory.
 * Layer: tester/intake. What is taken and what is refused: docs/grading.md. */
#ifndef TESTER_INTAKE_SUBMISSION_H
#define TESTER_INTAKE_SUBMISSION_H

#include "tester/intake/packing.h"
#include "tester/score/seal.h"

struct submission {
    struct files files; /* sorted; names begin in the folder of the .c files */
    struct digest hash; /* the same for a folder and an archive of it */
    char refusal[PACKING_ERROR_BYTES]; /* "": it is accepted */
};

/* Read a folder, an archive or a .c file. patterns: the names of the .c files
 * to take; NULL: all. False: that failed through no fault of the student, and a
 * line says why. Free its files in any case. */
bool submission_read(struct submission *submission, const char *path,
                     const json_t *patterns);

/* Is this a compiled plug-in? Only staff can name one. */
bool submission_is_plugin(const char *path);

#endif
