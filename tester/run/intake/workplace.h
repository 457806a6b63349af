/* workplace.h - reads the folders in which a student works as one upload.
 * Layer: tester/run/intake. Not thread-safe; blocks on the disk.
 *
 * These are the user's own files, so links are followed. Archives are not
 * opened, because make compiles each file where it is. */
#ifndef TESTER_RUN_INTAKE_WORKPLACE_H
#define TESTER_RUN_INTAKE_WORKPLACE_H

#include "tester/run/intake/upload.h"

struct lab_place {
    const char *lab;    /* its folder in the upload, if there are several */
    const char *folder; /* on the disk */
    /* The only files to compile, separated by blanks; "": any. */
    const char *units;
};

/* Read the folder of a lab, and then those of the labs that it needs. False:
 * one line says why that failed. Free the upload in any case. */
[[nodiscard]] bool workplace_read(struct upload *upload,
                                  const struct lab_place *places, size_t count);

#endif
