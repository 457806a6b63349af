/* layouts.c - how each platform names the entries of a download.
 * Layer: tester/grade/class. See layouts.h; docs/submissions.md lists the
 * forms. */
#include "tester/grade/class/layouts.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/util/text.h"

#define DIGITS "0123456789"
#define D2     "[0-9][0-9]"

const char *layout_name(enum layout layout)
{
    static const char *const names[LAYOUTS] = {
        "plain",      "Canvas",           "Moodle",      "Blackboard",
        "Gradescope", "GitHub Classroom", "Classroom 50"};
    return names[layout];
}

enum id_kind layout_id_kind(enum layout layout)
{
    static const enum id_kind kinds[LAYOUTS] = {
        [LAYOUT_PLAIN] = ID_KINDS,        [LAYOUT_CANVAS] = ID_OTHER,
        [LAYOUT_MOODLE] = ID_KINDS,       [LAYOUT_BLACKBOARD] = ID_LOGIN,
        [LAYOUT_GRADESCOPE] = ID_STUDENT, [LAYOUT_GITHUB] = ID_GITHUB,
        [LAYOUT_CLASSROOM50] = ID_GITHUB};
    return kinds[layout];
}

static void put(char to[LAYOUT_TEXT_BYTES], const char *from, const char *end)
{
    snprintf(to, LAYOUT_TEXT_BYTES, "%.*s",
             (int)(end ? (size_t)(end - from) : strlen(from)), from);
}

/* What follows "123_"; NULL if the text does not begin like that. */
static const char *after_number(const char *text)
{
    size_t length = strspn(text, DIGITS);
    return length > 0 && text[length] == '_' ? text + length + 1 : NULL;
}

/* lastfirst[_LATE]_USER_FILE_name, or [LATE_]anon_ID_FILE_name. Canvas removes
 * numbers between underscores from the person's name. */
static bool parse_canvas(const char *entry, struct entry_name *parsed)
{
    const char *id = strncmp(entry, "LATE_anon_", 10) == 0 ? entry + 5 : entry;
    const char *rest = NULL, *end = id;
    parsed->is_late = id != entry;
    if (strncmp(id, "anon_", 5) == 0 && strchr(id + 5, '_')) {
        rest = strchr(id + 5, '_') + 1;
        put(parsed->student, id, rest - 1);
        put(parsed->id, id, rest - 1);
    } else {
        while (!rest && (end = strchr(end, '_')) != NULL) {
            rest = after_number(++end);
        }
        if (!rest) {
            return false;
        }
        put(parsed->id, end, rest - 1);
        end--;
        parsed->is_late =
            end - entry > 5 && strncasecmp(end - 5, "_LATE", 5) == 0;
        put(parsed->name, entry, parsed->is_late ? end - 5 : end);
        snprintf(parsed->student, LAYOUT_TEXT_BYTES, "%.200s_%.40s",
                 parsed->name, parsed->id);
    }
    parsed->is_aside =
        strcmp(rest, "text.html") == 0 || strcmp(rest, "link.html") == 0;
    const char *file = parsed->is_aside ? rest : after_number(rest);
    put(parsed->file, file ? file : "", NULL);
    return parsed->file[0] != '\0';
}

/* Full Name_ID_assignsubmission_PLUGIN[_][name] */
static bool parse_moodle(const char *entry, struct entry_name *parsed)
{
    static const char middle[] = "_assignsubmission_";
    const char *at = strstr(entry, middle);
    if (!at || at == entry) {
        return false;
    }
    const char *plugin = at + strlen(middle);
    const char *file = plugin + strcspn(plugin, "_");
    const char *id = memrchr(entry, '_', (size_t)(at - entry));
    id = id && after_number(id + 1) ? id : NULL;
    put(parsed->student, entry, at);
    put(parsed->name, entry, id ? id : at);
    put(parsed->id, id ? id + 1 : at, at);
    put(parsed->file, file + (*file == '_'), NULL);
    parsed->is_aside = file - plugin != 4 || strncmp(plugin, "file", 4) != 0;
    return true;
}

/* Title_user_attempt_YYYY-MM-DD-hh-mm-ss_name, and the same with .txt. Both the
 * title and the user may contain underscores, so download.c parts them. */
static bool parse_blackboard(const char *entry, struct entry_name *parsed)
{
    static const char form[] =
        "_attempt_" D2 D2 "-" D2 "-" D2 "-" D2 "-" D2 "-" D2 "[._]?*";
    const char *at = entry;
    while ((at = strchr(at + 1, '_')) != NULL && fnmatch(form, at, 0) != 0) {
    }
    if (!at) {
        return false;
    }
    const char *time = at + strlen("_attempt_"), *end = time + 19;
    put(parsed->student, entry, at);
    put(parsed->time, time, end);
    parsed->time[10] = ' ';
    parsed->time[13] = parsed->time[16] = ':';
    parsed->is_aside = *end == '.';
    put(parsed->file, parsed->is_aside ? "" : end + 1, NULL);
    return true;
}

/* SLUG-user, in a folder SLUG-submissions or SLUG-MM-DD-YYYY-hh-mm-ss. */
static bool parse_github(const char *folder, const char *entry,
                         struct entry_name *parsed)
{
    static const char dated[] = "?*-" D2 "-" D2 "-" D2 D2 "-" D2 "-" D2 "-" D2;
    size_t slug = text_ends_with(folder, "-submissions") ? strlen(folder) - 11
                  : fnmatch(dated, folder, 0) == 0       ? strlen(folder) - 19
                                                         : 0;
    if (slug == 0 || strncasecmp(folder, entry, slug) != 0 ||
        entry[slug] == '\0') {
        return false;
    }
    put(parsed->student, entry, NULL);
    put(parsed->name, entry + slug, NULL);
    put(parsed->id, entry + slug, NULL);
    return true;
}

/* SLUG-user, in a folder SLUG_submissions_YYYY_MM_DD_T_hh_mm_ss. */
static bool parse_classroom50(const char *folder, const char *entry,
                              struct entry_name *parsed)
{
    static const char dated[] =
        "?*_submissions_" D2 D2 "_" D2 "_" D2 "_T_" D2 "_" D2 "_" D2;
    enum { TAIL = sizeof("_submissions_YYYY_MM_DD_T_hh_mm_ss") - 1 };
    if (fnmatch(dated, folder, 0) != 0) {
        return false;
    }
    OWNED char *same =
        text_of("%.*s-submissions", (int)strlen(folder) - TAIL, folder);
    return parse_github(same, entry, parsed);
}

bool layout_parse(enum layout layout, const char *folder, const char *entry,
                  struct entry_name *parsed)
{
    *parsed = (struct entry_name){.is_late = false};
    switch (layout) {
    case LAYOUT_CANVAS:
        return parse_canvas(entry, parsed);
    case LAYOUT_MOODLE:
        return parse_moodle(entry, parsed);
    case LAYOUT_BLACKBOARD:
        return parse_blackboard(entry, parsed);
    case LAYOUT_GRADESCOPE:
        put(parsed->student, entry, NULL);
        return fnmatch("submission_[0-9]*", entry, 0) == 0;
    case LAYOUT_GITHUB:
        return parse_github(folder, entry, parsed);
    case LAYOUT_CLASSROOM50:
        return parse_classroom50(folder, entry, parsed);
    default:
        return false;
    }
}
