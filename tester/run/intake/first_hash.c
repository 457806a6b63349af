/* first_hash.c - the hash of a submission's sources in reports of version 0.1.
 * Layer: tester/run/intake. That version took the topmost folder with a .c
 * file. */
#include "tester/run/intake/first_hash.h"

#include <fnmatch.h>
#include <string.h>

#include "base/assert.h"
#include "tester/run/intake/names.h"
#include "tester/util/text.h"

static bool was_compiled(const char *name, const json_t *patterns)
{
    bool named = patterns == NULL;
    for (size_t i = 0; i < json_array_size(patterns); i++) {
        named |= fnmatch(json_string_value(json_array_get(patterns, i)),
                         text_base_name(name), 0) == 0;
    }
    return named && text_ends_with(name, ".c");
}

static bool was_header(const char *name)
{
    return text_ends_with(name, ".h") || text_ends_with(name, ".inc") ||
           text_ends_with(name, ".def");
}

struct digest first_hash_of(const struct files *sources, const json_t *patterns,
                            bool single)
{
    const char *top = NULL;
    json_auto_t *hashes = json_object();
    patterns = single ? NULL : patterns;
    for (size_t i = 0; i < sources->count; i++) {
        const char *name = sources->at[i].name;
        if (was_compiled(name, patterns) &&
            (!top || name_depth(name) < name_depth(top))) {
            top = name;
        }
    }
    for (size_t i = 0; top && i < sources->count; i++) {
        const char *name = sources->at[i].name, *key = NULL;
        LAB_ASSERT(name);
        size_t folder = name_folder_length(top);
        if (single && fnmatch("*[!-A-Za-z0-9_.]*", name, 0) == 0) {
            key = "submission.c";
        } else if (patterns && was_compiled(name, patterns)) {
            key = text_base_name(name);
        } else if (strncmp(name, top, folder) == 0 &&
                   (was_header(name) || was_compiled(name, patterns))) {
            key = name + folder;
        }
        if (key) {
            member_set_text(hashes, key, digest_of(sources->at[i].content).hex);
        }
    }
    return digest_of_json(hashes);
}
