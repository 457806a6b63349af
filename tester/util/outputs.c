/* outputs.c - the guard that decides which files a command may replace.
 * Layer: tester/util. See outputs.h. */
#include "tester/util/outputs.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/util/append.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

struct claim {
    char *place; /* from place_of() */
    const struct file_kind *kind;
};

/* These last until the process ends. */
static char **inputs;
static struct claim *claims;
static size_t input_count, claim_count;

void outputs_spare(const char *input)
{
    struct stat about;
    if (stat(input, &about) == 0 && S_ISREG(about.st_mode)) {
        *APPEND_TO(inputs, input_count) = lab_xstrdup(input);
    }
}

bool outputs_is_spared(const char *path)
{
    for (size_t i = 0; i < input_count; i++) {
        if (file_is_same(inputs[i], path)) {
            return true;
        }
    }
    return false;
}

/* One spelling for a file that need not exist yet. The caller frees it. */
static char *place_of(const char *path)
{
    char *place = realpath(path, NULL);
    if (place) {
        return place;
    }

    const char *name = text_base_name(path);
    OWNED char *folder = text_of("%.*s.", (int)(name - path), path);
    OWNED char *real = realpath(folder, NULL);
    place = text_of("%s/%s", real ? real : folder, name);

    return place;
}

/* Returns the kind of the first claim to that place, which may be this one. */
static const struct file_kind *first_claim(const char *path,
                                           const struct file_kind *kind)
{
    char *place = place_of(path);
    for (size_t i = 0; i < claim_count; i++) {
        if (strcmp(claims[i].place, place) == 0) {
            free(place);
            return claims[i].kind;
        }
    }

    *APPEND_TO(claims, claim_count) = (struct claim){place, kind};
    return kind;
}

bool outputs_claim(const char *path, const struct file_kind *kind,
                   const char *option)
{
    struct stat old;
    LAB_ASSERT(kind->name && (kind->begins || kind->fits));
    if (stat(path, &old) == 0 && !S_ISREG(old.st_mode)) {
        return true;
    }

    if (outputs_is_spared(path)) {
        complain("%s is an input of this command, and %s would replace it; "
                 "choose another name with %s",
                 path, kind->name, option);
        return false;
    }
    if (!file_kind_may_replace(kind, path)) {
        complain("%s is another kind of file, and %s would replace it; move "
                 "it, or choose another name with %s",
                 path, kind->name, option);
        return false;
    }

    const struct file_kind *first = first_claim(path, kind);
    if (first != kind) {
        complain("%s cannot hold both %s and %s; choose another name with %s",
                 path, first->name, kind->name, option);
    }
    return first == kind;
}
