/* packing.h - reads archives of strangers, and writes tar and zip files.
 * Layer: tester/run/intake. Not thread-safe; reading forks and blocks.
 *
 * libarchive does the work. It is loaded when first needed: with the dozen
 * libraries that it needs, it would make the fork of every run slower. */
#ifndef TESTER_RUN_INTAKE_PACKING_H
#define TESTER_RUN_INTAKE_PACKING_H

#include "tester/util/files.h"

enum {
    PACKING_MIB_MAX = 128, /* of one entry that is read */
    PACKING_ENTRIES_MAX = 20000,
    PACKING_ERROR_BYTES = 512,
};

/* Call it first. False: the library is missing, which is said once. */
bool packing_load(void);

enum packed {
    PACKED_READ,
    PACKED_SKIPPED, /* its limit is 0 */
    PACKED_TOO_LARGE,
    PACKED_LINK, /* or a device */
};

struct unpacking {
    /* The most bytes to read of an entry with this name. */
    size_t (*limit_of)(const char *name);
    /* Receives each entry except folders and ignored names (names.h). The name
     * is tidy, and both it and the content are borrowed. False ends the work,
     * and errno says why. */
    bool (*take)(void *context, const char *name, enum packed kind,
                 struct bytes content);
    void *context;
    /* If it is not NULL, the archive is one compressed file of this name. */
    const char *single;
    /* The limits, and how much of them all archives so far have used. */
    size_t mib_max, entries_max, bytes, entries;
    int cpu_s; /* for one archive */
    /* After a failure: what is wrong with the archive. If it is "", the machine
     * may be at fault, and errno says more. */
    char error[PACKING_ERROR_BYTES];
};

/* Go through a zip, tar, 7z or rar archive. Nothing is written to disk, and the
 * library runs in a process that can do nothing but compute. */
bool packing_walk(struct bytes archive, struct unpacking *unpacking);
bool packing_walk_file(const char *path, struct unpacking *unpacking);

/* Add all regular files to files, within the limits above. */
bool packing_read(struct bytes archive, struct files *files,
                  char error[PACKING_ERROR_BYTES]);

/* An archive without times and owners, for the caller to free. */
struct bytes packing_write(const struct files *files); /* tar */
struct bytes packing_write_zip(const struct files *files);

#endif
