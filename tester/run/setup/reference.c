/* reference.c - the files of the reference solutions, beside this program.
 * Layer: tester/run/setup. See reference.h. */
#include "tester/run/setup/reference.h"

#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/cluster/harness/roles.h"
#include "tester/util/hash.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

char *reference_path(const char *name, bool race)
{
    OWNED char *directory = program_directory();
    return text_of("%s/%s%s.so", directory, name, race ? "-race" : "");
}

static bool is_copy_of(const struct hash *plugin, const char *name)
{
    for (int race = 0; race < 2; race++) {
        OWNED char *path = reference_path(name, race);
        if (strcmp(hash_file_or_empty(path).text, plugin->text) == 0) {
            return true;
        }
    }
    return false;
}

bool reference_has_copy(const char *path, unsigned roles)
{
    struct hash plugin;
    bool is_reference =
        !hash_file(path, &plugin) || is_copy_of(&plugin, "fullraft");
    for (unsigned role = 1; role <= roles && !is_reference; role <<= 1) {
        is_reference =
            (roles & role) && is_copy_of(&plugin, role_info(role)->reference);
    }
    return is_reference;
}
