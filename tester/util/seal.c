/* seal.c - hashes and signatures.
 * Layer: tester/util. See seal.h. */
#include "tester/util/seal.h"

#include <sodium.h>
#include <string.h>

#include "base/assert.h"
#include "tester/util/text.h"

static struct digest hex_of(const uint8_t bytes[crypto_hash_sha256_BYTES])
{
    struct digest digest;
    sodium_bin2hex(digest.hex, sizeof(digest.hex), bytes,
                   crypto_hash_sha256_BYTES);
    return digest;
}

struct digest digest_of(struct bytes content)
{
    uint8_t hash[crypto_hash_sha256_BYTES];
    crypto_hash_sha256(hash, content.data, content.size);
    return hex_of(hash);
}

struct digest digest_of_json(const json_t *json)
{
    char *text = json_dumps(json, JSON_COMPACT | JSON_SORT_KEYS |
                                      JSON_REAL_PRECISION(9));
    LAB_ASSERT(text);
    struct digest digest = digest_of(bytes_of_text(text));
    free(text);
    return digest;
}

struct seal_key seal_key_of(struct bytes secret)
{
    struct seal_key key;
    uint8_t seed[crypto_sign_SEEDBYTES];
    LAB_ASSERT(sodium_init() >= 0);
    crypto_hash_sha256(seed, secret.data, secret.size);
    crypto_sign_seed_keypair(key.public_key, key.secret_key, seed);
    return key;
}

bool seal_public_key_of(struct bytes text, struct seal_key *key)
{
    size_t size = 0;
    *key = (struct seal_key){{0}, {0}};
    LAB_ASSERT(sodium_init() >= 0);
    return sodium_hex2bin(key->public_key, sizeof(key->public_key),
                          (const char *)text.data, text.size, " \r\n", &size,
                          NULL) == 0 &&
           size == sizeof(key->public_key);
}

static struct digest signed_part(json_t *object)
{
    json_t *rest = json_copy(object);
    json_object_del(rest, "seal");
    struct digest digest = digest_of_json(rest);
    json_decref(rest);
    return digest;
}

void seal_add(json_t *object, const struct seal_key *key)
{
    uint8_t signature[crypto_sign_BYTES];
    char hex[2 * sizeof(signature) + 1];
    struct digest digest = signed_part(object);
    crypto_sign_detached(signature, NULL, (const uint8_t *)digest.hex,
                         strlen(digest.hex), key->secret_key);
    sodium_bin2hex(hex, sizeof(hex), signature, sizeof(signature));
    json_object_set_new(object, "seal",
                        json_pack("{s:s, s:s}", "key",
                                  hex_of(key->public_key).hex, "signature",
                                  hex));
}

const char *seal_flaw(json_t *object, const struct seal_key *key)
{
    uint8_t signature[crypto_sign_BYTES] = {0};
    const json_t *seal = json_object_get(object, "seal");
    const char *hex = member_text(seal, "signature");
    struct digest digest = signed_part(object);
    if (!seal) {
        return "it has no seal";
    }
    if (!member_is(seal, "key", hex_of(key->public_key).hex)) {
        return "it was sealed with another key";
    }
    bool right =
        sodium_hex2bin(signature, sizeof(signature), hex, strlen(hex), NULL,
                       NULL, NULL) == 0 &&
        crypto_sign_verify_detached(signature, (const uint8_t *)digest.hex,
                                    strlen(digest.hex), key->public_key) == 0;
    return right ? NULL : "it was changed after it was sealed";
}
