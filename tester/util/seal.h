/* seal.h - hashes (SHA-256) and signatures (Ed25519), by libsodium.
 * Layer: tester/util. docs/judge.md. */
#ifndef TESTER_UTIL_SEAL_H
#define TESTER_UTIL_SEAL_H

#include <jansson.h>

#include "base/bytes.h"

struct digest {
    char hex[65];
};

struct digest digest_of(struct bytes content);

/* Neither spaces nor the order of members change it. */
struct digest digest_of_json(const json_t *json);

enum { SEAL_SECRET_MIN = 32 }; /* bytes */

struct seal_key {
    uint8_t public_key[32], secret_key[64];
};

/* Derive a pair of keys from random bytes. */
struct seal_key seal_key_of(struct bytes secret);

/* A key that can only check seals. False: the text is not 64 hex digits. */
bool seal_public_key_of(struct bytes text, struct seal_key *key);

/* Add the member "seal": the public key, and the signature of the digest of all
 * other members. */
void seal_add(json_t *object, const struct seal_key *key);

/* NULL if the object is as this key has sealed it; else what is wrong. */
const char *seal_flaw(json_t *object, const struct seal_key *key);

#endif
