/* hash.c - names files and JSON documents by their content.
 * Layer: tester/util. See hash.h. */
#include "tester/util/hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "base/assert.h"

static struct hash text_of(XXH128_hash_t bits)
{
    struct hash hash;
    snprintf(hash.text, sizeof(hash.text), "%016" PRIx64 "%016" PRIx64,
             bits.high64, bits.low64);
    return hash;
}

bool hash_file(const char *path, struct hash *hash)
{
    char block[65536];
    FILE *file = fopen(path, "re");
    if (!file) {
        return false;
    }
    XXH3_state_t state;
    XXH3_128bits_reset(&state);
    for (size_t size; (size = fread(block, 1, sizeof(block), file)) > 0;) {
        XXH3_128bits_update(&state, block, size);
    }
    *hash = text_of(XXH3_128bits_digest(&state));
    bool read = !ferror(file);
    fclose(file);
    return read;
}

struct hash hash_file_or_empty(const char *path)
{
    struct hash hash;
    return hash_file(path, &hash) ? hash : (struct hash){""};
}

const char *hash_program(void)
{
    static struct hash hash;
    if (hash.text[0] == '\0') {
        hash = hash_file_or_empty("/proc/self/exe");
    }
    return hash.text;
}

struct hash hash_json(const json_t *value)
{
    char *text = json_dumps(value, JSON_COMPACT | JSON_SORT_KEYS);
    LAB_ASSERT(text);
    struct hash hash = text_of(XXH3_128bits(text, strlen(text)));
    free(text);
    return hash;
}

uint64_t hash_run(const char *test, uint64_t seed, const char *verdict,
                  uint64_t trace_hash)
{
    char line[256];
    snprintf(line, sizeof(line), "%" PRIu64 " %016" PRIx64 " %s %s", seed,
             trace_hash, verdict, test);
    return XXH3_64bits(line, strlen(line));
}
