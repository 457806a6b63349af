/* layers.c - tells the files of the tested lab from those of the labs below it.
 * Layer: tester/debug/follow. See layers.h.
 *
 * A file that defines a function of a lab's header belongs to that lab. Any
 * other goes with the file that its path resembles most, as rsm_apply.c goes
 * with rsm.c. */
#include "tester/debug/follow/layers.h"

#include <string.h>

#include "tester/util/text.h"

/* Sets of files have a bit for each. */
static_assert(CODE_FILES <= 64, "a set of files is a uint64_t");

static uint64_t files_of_role(const struct code_map *code, enum role role)
{
    const struct role_export *exports = role_info(role)->exports;
    uint64_t files = 0;

    for (const struct code_row *row = code->rows;
         row < code->rows + code->row_count; row++) {
        for (size_t i = 0; row->line > 0 && row->ends_block && exports[i].name;
             i++) {
            if (strcmp(code->functions[row->function], exports[i].name) == 0) {
                files |= UINT64_C(1) << row->file;
            }
        }
    }
    return files;
}

static const char *one_name_back(const char *path, const char *at)
{
    at -= at > path;
    while (at > path && at[-1] != '/') {
        at--;
    }
    return at;
}

/* The end of a file's path, from its innermost folder on. Every lab has a
 * folder solution/, so that name tells nothing. */
static const char *with_folder(const struct code_map *code, uint16_t file)
{
    const char *path = code->files[file];
    const char *at = one_name_back(path, code_file_name(code, file));
    return text_begins_with(at, "solution/") ? one_name_back(path, at) : at;
}

enum likeness { UNLIKE, SAME_FOLDER, SAME_STEM, SAME_FILE };

static enum likeness likeness(const struct code_map *code, uint16_t file,
                              uint16_t other)
{
    const char *own = with_folder(code, file), *like = with_folder(code, other);
    size_t folder = (size_t)(code_file_name(code, other) - like);
    size_t stem = folder + strcspn(like + folder, "._");

    return file == other                     ? SAME_FILE
           : strncmp(own, like, stem) == 0   ? SAME_STEM
           : strncmp(own, like, folder) == 0 ? SAME_FOLDER
                                             : UNLIKE;
}

static enum likeness best_likeness(const struct code_map *code, uint16_t file,
                                   uint64_t others)
{
    enum likeness best = UNLIKE;
    for (uint32_t i = 0; i < code->file_count; i++) {
        if ((others >> i & 1) && likeness(code, file, i) > best) {
            best = likeness(code, file, i);
        }
    }
    return best;
}

void layers_find(struct source_lines *sources, const struct lab_test *test)
{
    const struct code_map *code = sources->code;
    const char *header = role_info(test->service)->header;
    uint64_t own = 0, below = 0;
    if (!code) {
        return;
    }

    unsigned roles = (ROLE_FIRST_OWN - 1) | roles_own();
    for (unsigned role = 1; role <= roles; role <<= 1) {
        bool is_own =
            role_is_own(role)
                ? role_is_own(test->service)
                : header && strcmp(role_info(role)->header, header) == 0;
        *(is_own ? &own : &below) |= files_of_role(code, role);
    }

    for (uint16_t i = 0; own != 0 && i < code->file_count; i++) {
        sources->is_below[i] =
            best_likeness(code, i, below) > best_likeness(code, i, own);
    }
}
