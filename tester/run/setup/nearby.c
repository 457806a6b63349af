/* nearby.c - looks for a solution in the working directory.
 * Layer: tester/run/setup. See nearby.h. */
#include "tester/run/setup/nearby.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/owned.h"
#include "base/text_file.h"
#include "tester/run/intake/lab_folders.h"
#include "tester/run/intake/labs.h"
#include "tester/run/intake/names.h"
#include "tester/run/intake/outline.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

enum { UNITS_MAX = 64, UNIT_BYTES_MAX = 1 << 20 };

/* ---- Sources -------------------------------------------------------------*/

static unsigned roles_in_file(const char *path)
{
    /* Reading a pipe would wait forever. */
    struct stat about;
    if (stat(path, &about) != 0 || !S_ISREG(about.st_mode)) {
        return 0;
    }

    char error[256];
    size_t size;
    OWNED char *text = text_file_read(path, "a source file", UNIT_BYTES_MAX,
                                      &size, error, sizeof(error));
    if (!text) {
        return 0;
    }

    unsigned roles = 0;
    struct outline outline = name_is_cxx(path)
                                 ? outline_of_cxx(bytes_of(text, size))
                                 : outline_of(bytes_of(text, size));
    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        if (json_object_get(outline.defines, lab_function(lab))) {
            roles |= lab->role;
        }
    }

    outline_free(&outline);
    return roles;
}

/* The files to compile that lie directly in a folder. */
struct units {
    unsigned roles;
    int count;
    char last[NAME_MAX + 1];
};

static struct units units_in(const char *path)
{
    struct units units = {.count = 0};
    struct listing folder = listing_of(lab_xstrdup(path));

    for (int i = 0; i < folder.count && units.count < UNITS_MAX; i++) {
        const char *name = folder.entries[i]->d_name;
        if (name_is_unit(name) && !name_is_ignored(name)) {
            OWNED char *file = text_of("%s/%s", path, name);
            units.roles |= roles_in_file(file);
            units.count++;
            snprintf(units.last, sizeof(units.last), "%s", name);
        }
    }

    listing_free(&folder);
    return units;
}

static bool is_tested(const struct lab *lab, const struct code_ran *code)
{
    unsigned rafts = code->tested_rafts ? code->tested_rafts : TESTED_RAFT;
    unsigned raft = lab_is_warmup(lab) ? TESTED_WARMUP
                    : lab_is_full(lab) ? TESTED_FULL
                                       : TESTED_RAFT;
    return (lab->role & code->tested_roles) &&
           (lab->role != ROLE_RAFT || (rafts & raft));
}

/* Of the labs with these roles, the highest that was tested; or NULL. */
static const char *lab_among(unsigned roles, const struct code_ran *code)
{
    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        if ((lab->role & roles) && is_tested(lab, code)) {
            bool is_raft =
                lab->role == ROLE_RAFT && (code->tested_rafts & TESTED_RAFT);
            return is_raft ? "raft" : lab->name;
        }
    }
    return NULL;
}

/* ---- A learner's folder, or a handout ------------------------------------*/

static bool is_top_of_labs(const char *folder)
{
    return file_exists(folder, "raftlab/lab.mk") ||
           (file_exists(folder, "lab.mk") && lab_folders_is_on_disk(folder));
}

/* A tested lab that has a subfolder, preferably the working directory; or NULL.
 */
static const char *lab_below(const char *top, const struct code_ran *code)
{
    const char *best = NULL;

    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        OWNED char *folder = text_of("%s/%s", top, lab->name);
        if (is_tested(lab, code) && lab_folders_is_on_disk(folder) &&
            (!best || file_is_same(folder, "."))) {
            best = lab->name;
        }
    }
    return best;
}

/* The path is that of all labs, because one lab is linked with others. A
 * learner's first lab has no subfolder. */
static struct nearby among_labs(const char *top, const struct code_ran *code)
{
    const char *first = lab_among(units_in(top).roles, code);
    const char *later = lab_below(top, code);
    bool is_here = strcmp(top, ".") == 0;
    const char *lab = first && (is_here || !later) ? first : later;

    return (struct nearby){.path = lab ? lab_xstrdup(top) : NULL,
                           .lab = lab,
                           .has_make = lab_folders_is_on_disk(".")};
}

/* ---- Any other folder ----------------------------------------------------*/

/* The solutions there are the references, and examples. */
static bool is_in_checkout(void)
{
    OWNED char *path = getcwd(NULL, 0);
    for (char *slash; path && (slash = strrchr(path, '/'));) {
        if (file_exists(path, "tester/cli/commands.def")) {
            return true;
        }
        *slash = '\0';
    }
    return false;
}

static struct nearby among_sources(const char *folder,
                                   const struct code_ran *code)
{
    struct units units = units_in(folder);
    struct nearby found = {.is_for_other_tests =
                               !(units.roles & code->tested_roles)};
    if (units.roles == 0) {
        return found;
    }

    /* A home directory may be too large for --impl, but its one file is not. */
    found.path = units.count == 1 ? text_of("%s/%s", folder, units.last)
                                  : lab_xstrdup(folder);
    if (units.count > 1 && __builtin_popcount(units.roles) > 1) {
        found.lab = lab_among(units.roles, code);
    }
    return found;
}

struct nearby nearby_solution(const struct code_ran *code)
{
    bool has_make = lab_folders_is_on_disk(".");
    if (has_make && file_mentions("Makefile", "tools/kit/protocol.sh")) {
        return (struct nearby){.has_make = true};
    }
    if (is_top_of_labs(".")) {
        return among_labs(".", code);
    }
    if (has_make && is_top_of_labs("..")) {
        return among_labs("..", code);
    }
    if (is_in_checkout()) {
        return (struct nearby){.path = NULL};
    }

    struct nearby found = among_sources(".", code);
    if (found.path) {
        return found;
    }

    /* The headers of a project may lie beside its src/. */
    found = among_sources("src", code);
    if (found.path) {
        free(found.path);
        found.path = lab_xstrdup(".");
    }
    return found;
}
