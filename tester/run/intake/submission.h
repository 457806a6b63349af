/* submission.h - the solution within what a student has handed in.
 * Layer: tester/run/intake. Not thread-safe; blocks on the disk. Every command
 * that takes sources reads them here: docs/submissions.md. */
#ifndef TESTER_RUN_INTAKE_SUBMISSION_H
#define TESTER_RUN_INTAKE_SUBMISSION_H

#include "tester/run/intake/choose.h"
#include "tester/run/intake/upload.h"
#include "tester/run/rubric/rubric.h"
#include "tester/util/seal.h"

struct submission {
    /* Ready for the compiler: first the files to compile, then those that they
     * include. The names are relative to `root` within the upload. */
    struct files files;
    size_t compiled;
    char *root;         /* "" or a folder with its slash */
    bool omits_code;    /* a changed .c file was left out */
    char *omitted;      /* the first such file without a main(); NULL: none */
    bool verbatim;      /* no text had to be changed */
    struct digest hash; /* the same for a folder and an archive of it */
    struct digest first_hash; /* as version 0.1 computed it, for appeals */
    json_t *account;          /* the member "intake" of docs/reports.md */
    /* The "name" and "why" of each file that was left out although the student
     * may be editing it. */
    json_t *passed_over;
    char refusal[PACKING_ERROR_BYTES]; /* "": it is accepted */
};

/* What a rubric grades. The result borrows from the rubric. */
struct assignment assignment_of(const struct rubric *rubric);

/* Read a folder, an archive or a .c file. False: that failed through no fault
 * of the student, and a line says why. Free the submission in any case. */
bool submission_read(struct submission *submission, const char *path,
                     const struct assignment *assignment);
void submission_free(struct submission *submission);

/* The same for an upload that keeps its archives closed, which cannot fail. The
 * result has no first_hash. */
void submission_of_closed(struct submission *submission, struct upload *upload,
                          const struct assignment *assignment);

/* Write its files below a folder, or into a zip file. False: a line says why
 * that failed. */
bool submission_write(const struct submission *submission, const char *folder);
bool submission_write_zip(const struct submission *submission,
                          const char *path);

/* Is this a compiled plug-in? Only staff can name one. */
bool submission_is_plugin(const char *path);

#endif
