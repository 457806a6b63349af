/* compiler_note.c - the file by which a hand-in names its student's compiler.
 * Layer: tester/run/intake. See compiler_note.h. */
#include "tester/run/intake/compiler_note.h"

#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/run/intake/names.h"
#include "tester/util/text.h"

#define PREFIX "compiled-with-"

void compiler_note_add(struct files *files, struct compiler_version version)
{
    if (version.major == 0) {
        return;
    }

    OWNED char *name =
        text_of(PREFIX "%.*s-%d.txt", (int)strcspn(version.name, " "),
                version.name, version.major);
    OWNED char *text = text_of(
        "\"make handin\" has compiled these files with %s.\n", version.name);
    files_add(files, name, bytes_of_text(text));
}

static struct compiler_version version_in(const char *name)
{
    char family[8], digits[4], text[16] = "";
    int end = 0;
    if (sscanf(name, PREFIX "%7[a-z]-%3[0-9].txt%n", family, digits, &end) ==
            2 &&
        name[end] == '\0') {
        snprintf(text, sizeof(text), "%s %s", family, digits);
    }
    return compiler_version_named(text);
}

struct compiler_version compiler_note_take(json_t *left_out)
{
    const struct compiler_version unknown = {0, ""};
    struct compiler_version found = unknown;
    bool agree = true;

    for (void *at = json_object_iter(left_out); at;) {
        const char *name = json_object_iter_key(at);
        at = json_object_iter_next(left_out, at);

        struct compiler_version version = version_in(text_base_name(name));
        if (version.major > 0) {
            agree &= found.major == 0 || strcmp(found.name, version.name) == 0;
            found = version;
            json_object_del(left_out, name);
        }
    }
    return agree ? found : unknown;
}

bool compiler_note_is_for_cxx(const struct files *files, size_t compiled)
{
    bool is = false;
    for (size_t i = 0; i < compiled; i++) {
        is |= name_is_cxx(files->at[i].name);
    }
    return is;
}
