/* first_hash.h - the hash of a submission's sources in reports of version 0.1.
 * Layer: tester/run/intake. Thread-safe; nothing blocks. */
#ifndef TESTER_RUN_INTAKE_FIRST_HASH_H
#define TESTER_RUN_INTAKE_FIRST_HASH_H

#include "tester/util/files.h"
#include "tester/util/seal.h"

/* sources: those of an upload, before inner archives are opened. patterns: the
 * "files" of the rubric, or NULL. single: the upload is one .c file. */
struct digest first_hash_of(const struct files *sources, const json_t *patterns,
                            bool single);

#endif
