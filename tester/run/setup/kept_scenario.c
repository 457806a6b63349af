/* kept_scenario.c - keeps a scenario that options have built.
 * Layer: tester/run/setup. See kept_scenario.h. */
#include "tester/run/setup/kept_scenario.h"

#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "base/random.h"
#include "tester/run/setup/last_failure.h"
#include "tester/util/complain.h"
#include "tester/util/new_file.h"
#include "tester/util/text.h"

/* False: errno says why. */
static bool write_to(const struct scenario *scenario, const char *path)
{
    struct new_file file;
    if (new_file_open(&file, path) != LAB_OK) {
        return false;
    }
    scenario_write(scenario, file.stream);
    return new_file_keep(&file) == LAB_OK;
}

bool scenario_save(const struct scenario *scenario, const char *path)
{
    if (!write_to(scenario, path)) {
        complain("cannot write the scenario to %s: %s; name another place with "
                 "-o",
                 path, strerror(errno));
        return false;
    }
    return true;
}

/* For the caller to free; NULL: this user has no such folder. */
static char *path_beside_failure(const char *name)
{
    OWNED char *folder = last_failure_folder();
    return folder ? text_of("%s/%s", folder, name) : NULL;
}

bool scenario_keep(const struct scenario *scenario, char name[KEPT_NAME_BYTES])
{
    char *text = scenario_text(scenario);
    snprintf(name, KEPT_NAME_BYTES, "faults-%08" PRIx32 ".json",
             (uint32_t)random_key_text(0, text));
    free(text);

    /* A file of this name in the current folder would be read instead. */
    OWNED char *path =
        access(name, F_OK) == 0 ? NULL : path_beside_failure(name);
    bool is_kept = path && write_to(scenario, path);
    return is_kept || scenario_save(scenario, name);
}

static bool has_kept_form(const char *word)
{
    return fnmatch("faults-????????.json", word, FNM_PATHNAME) == 0;
}

char *kept_scenario_path(const char *word)
{
    if (!has_kept_form(word) || access(word, F_OK) == 0) {
        return NULL;
    }

    char *path = path_beside_failure(word);
    if (path && access(path, F_OK) != 0) {
        free(path);
        return NULL;
    }
    return path;
}
