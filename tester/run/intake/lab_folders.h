/* lab_folders.h - recognizes the folders of an upload in which a student has
 * run our make targets, and what those have left there.
 * Layer: tester/run/intake. Thread-safe.
 *
 * `others` has a member for each file of the upload that is not a source, and
 * all names are tidy (names.h). */
#ifndef TESTER_RUN_INTAKE_LAB_FOLDERS_H
#define TESTER_RUN_INTAKE_LAB_FOLDERS_H

#include <jansson.h>

/* Is this a file that "make handin" has written, or was it unpacked from one
 * in that place? */
bool lab_folders_is_output(const json_t *others, const char *name);

/* Does the file lie in an ordinary subfolder of a lab's folder? */
bool lab_folders_is_inside(const json_t *others, const char *name);

/* Is this folder on the disk a lab's? Blocks on the disk. */
bool lab_folders_is_on_disk(const char *path);

#endif
