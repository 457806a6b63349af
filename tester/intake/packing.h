/* packing.h - reads zip and tar files of strangers, and writes tar files.
 * Layer: tester/intake.
 *
 * libarchive does the work. It is loaded when first needed: with the dozen
 * libraries that it needs, it would make the fork of every run slower. */
#ifndef TESTER_INTAKE_PACKING_H
#define TESTER_INTAKE_PACKING_H

#include "tester/util/files.h"

enum {
    PACKING_MIB_MAX = 128, /* of an archive, packed or not */
    PACKING_ENTRIES_MAX = 20000,
    PACKING_ERROR_BYTES = 512,
};

/* Call it first. False: the library is missing, which is said once. */
bool packing_load(void);

/* Add the regular files with wanted names to files. Nothing is written to disk,
 * and the library runs in a process that can do nothing but compute. False: the
 * archive is refused, and error says why: it is damaged or too large, or has a
 * link, a device, or a name that is absolute or has "..", a backslash or a
 * control character. If error is "", the machine is at fault: see errno. */
bool packing_read(struct bytes archive, bool (*wanted)(const char *name),
                  struct files *files, char error[PACKING_ERROR_BYTES]);

/* A tar file without times and owners, for the caller to free. */
struct bytes packing_write(const struct files *files);

#endif
