/* first_hash.h - the hash of a submission's sources in reports of version 0.1.
 * Layer: tester/intake. Thread-safe; nothing blocks. */
#ifndef TESTER_INTAKE_FIRST_HASH_H
#define TESTER_INTAKE_FIRST_HASH_H

#include "tester/score/seal.h"
#include "tester/util/files.h"

/* sources: those of an upload, before inner archives are opened. patterns: the
 * "files" of the rubric, or NULL. single: the upload is one .c file. */
struct digest first_hash_of(const struct files *sources, const json_t *patterns,
                            bool single);

#endif
