/* course.c - reads the file of a course.
 * Layer: tester/run/rubric. See course.h; course_rubric.c applies it. */
#include "tester/run/rubric/course.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/owned.h"
#include "base/text_file.h"
#include "tester/run/cage/compiler.h"
#include "tester/run/rubric/description.h"
#include "tester/util/advice.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

/* Always false. */
[[gnu::format(printf, 2, 3)]] static bool wrong(struct course *course,
                                                const char *format, ...)
{
    char what[768];
    FORMAT_INTO(what, format);
    snprintf(course->error, sizeof(course->error), "%s: %s", course->path,
             what);
    return false;
}

/* It comes first, because a later format may have other members. */
static bool check_format(struct course *course)
{
    static const char family[] = COURSE_FAMILY;
    const char *format = member_text(course->top, "format");
    uint64_t version;
    if (text_begins_with(format, family) &&
        options_number(format + strlen(family), &version) && version > 1) {
        return wrong(course,
                     ".format: this program reads " COURSE_FORMAT
                     ", not %s; upgrade raftlab",
                     format);
    }
    return strcmp(format, COURSE_FORMAT) == 0 ||
           wrong(course, ".format: must be \"" COURSE_FORMAT "\"");
}

/* The build puts these names on a command line, and into a handout. */
static bool is_plain_name(const char *name, const char *signs)
{
    size_t length = 0;
    while (isalnum((unsigned char)name[length]) ||
           (length > 0 && name[length] && strchr(signs, name[length]))) {
        length++;
    }
    return length > 0 && name[length] == '\0';
}

static bool check_tests(struct course *course, const json_t *files)
{
    bool ok = json_is_array(files);
    for (size_t i = 0; ok && i < json_array_size(files); i++) {
        const char *file = json_string_value(json_array_get(files, i));
        ok = file && strncmp(file, "tests/", 6) == 0 &&
             text_ends_with(file, ".c") && !strstr(file, "..") &&
             is_plain_name(file, "_-./*");
        text_add(&course->own_tests, " %s", ok ? file : "");
    }
    return ok || wrong(course, ".tests: must be a list of C files in tests/, "
                               "without spaces, such as [\"tests/*.c\"]");
}

static bool check_given(struct course *course, const json_t *files)
{
    bool ok = json_is_array(files);
    for (size_t i = 0; ok && i < json_array_size(files); i++) {
        const char *file = json_string_value(json_array_get(files, i));
        ok = file && is_plain_name(file, "_-./+");
        text_add(&course->given, " %s", ok ? file : "");
    }
    return ok ||
           wrong(course, ".given: must be a list of files of the handout, "
                         "without spaces, such as [\"paxos/paxos.c\"]");
}

static bool check_given_parts(struct course *course, const json_t *parts)
{
    bool ok = json_is_array(parts);
    for (size_t i = 0; ok && i < json_array_size(parts); i++) {
        const char *part = json_string_value(json_array_get(parts, i));
        ok = part && strchr(part, '/');
    }
    return ok || wrong(course, ".given_parts: must be a list of LAB/PART, such "
                               "as [\"raft/2A\"]");
}

bool course_has_folder(const struct course *course, const char *lab)
{
    if (!course->folder || lab_built_in(lab) || !is_plain_name(lab, "_-")) {
        return false;
    }
    OWNED char *folder = text_of("%s/labs/%s", course->folder, lab);
    return access(folder, F_OK) == 0;
}

json_t *course_description(struct course *course, const char *lab)
{
    if (course_has_folder(course, lab)) {
        OWNED char *folder = text_of("%s/labs/%s", course->folder, lab);
        return description_read(folder, lab, course->error);
    }
    if (!shipped_lab(lab)) {
        OWNED char *known = rubric_lab_names();
        snprintf(course->error, sizeof(course->error),
                 "there is no lab '%s'; labs:%s%s", lab, known,
                 course->folder ? "" : RUBRIC_OWN_LAB_HINT);
    }
    return json_deep_copy(shipped_lab(lab));
}

static bool is_zone(const json_t *value)
{
    size_t length = json_string_length(value);
    return length > 0 && length < ZONE_NAME_BYTES &&
           timestamp_zone_exists(json_string_value(value));
}

static bool check_columns(struct course *course, json_t *columns)
{
    const char *deadline;
    json_t *heading;
    bool ok = json_is_object(columns);
    json_object_foreach(columns, deadline, heading)
    {
        ok &= json_string_length(heading) > 0;
    }
    return ok ||
           wrong(course, ".columns: must give deadlines their headings in "
                         "the grade book, as in {\"2A\": \"Elections\"}");
}

static bool check_choice(struct course *course, const char *key,
                         const char *one, const char *other)
{
    return member_is(course->top, key, one) ||
           member_is(course->top, key, other) ||
           wrong(course, ".%s: must be \"%s\" or \"%s\"", key, one, other);
}

static bool check_member(struct course *course, const char *key, json_t *value)
{
    enum dialect dialect;
    if (strcmp(key, "secret") == 0) {
        return json_string_length(value) >= RUBRIC_SECRET_MIN ||
               wrong(course,
                     ".secret: must be at least %d characters that nobody "
                     "can guess",
                     RUBRIC_SECRET_MIN);
    }
    if (strcmp(key, "tests") == 0) {
        return check_tests(course, value);
    }
    if (strcmp(key, "given") == 0) {
        return check_given(course, value);
    }
    if (strcmp(key, "given_parts") == 0) {
        return check_given_parts(course, value);
    }
    if (strcmp(key, "compiler") == 0) {
        return compiler_version_named(member_text(course->top, key)).major ||
               wrong(course, ".compiler: must be gcc or clang with its major "
                             "version, such as \"gcc 12\"");
    }
    if (strcmp(key, "std") == 0) {
        return dialect_named(member_text(course->top, key), &dialect) ||
               wrong(course, ".std: must be " DIALECT_CHOICES);
    }
    if (strcmp(key, "zone") == 0) {
        return is_zone(value) ||
               wrong(course,
                     ".zone: must be a zone such as \"America/New_York\" "
                     "that this machine's tzdata has");
    }
    if (strcmp(key, "seeds_by_lab") == 0 ||
        strcmp(key, "carry_late_days") == 0) {
        return json_is_boolean(value) ||
               wrong(course, ".%s: must be true or false", key);
    }
    if (strcmp(key, "encoding") == 0) {
        return json_string_length(value) > 0 ||
               wrong(course, ".encoding: must be the name of a code page, such "
                             "as \"windows-1250\"");
    }
    if (strcmp(key, "dates") == 0) {
        return check_choice(course, key, "dmy", "mdy");
    }
    if (strcmp(key, "scores") == 0) {
        return check_choice(course, key, "deadline", "sum");
    }
    if (strcmp(key, "columns") == 0) {
        return check_columns(course, value);
    }

    return strcmp(key, "format") == 0 || strcmp(key, "labs") == 0 ||
           strcmp(key, "note") == 0 ||
           wrong(course,
                 ".%s: unknown member; allowed here: format secret labs tests "
                 "given given_parts seeds_by_lab std compiler zone dates "
                 "encoding columns scores carry_late_days. A rubric's members "
                 "go into its lab",
                 key);
}

static bool check_members(struct course *course)
{
    const char *key;
    json_t *value;
    json_object_foreach(course->top, key, value)
    {
        if (!check_member(course, key, value)) {
            return false;
        }
    }
    return true;
}

static bool check_labs(struct course *course)
{
    const char *lab;
    json_t *changes;
    course->labs = json_object_get(course->top, "labs");
    json_object_del(course->labs, "note");
    if (json_object_size(course->labs) == 0) {
        return wrong(course, ".labs: must be an object with a member for each "
                             "lab, such as {\"raft\": {}}");
    }
    json_object_foreach(course->labs, lab, changes)
    {
        if (!lab_built_in(lab)) {
            text_add(&course->own_labs, " %s", lab);
        }
        if (!shipped_lab(lab) && !course_has_folder(course, lab)) {
            OWNED char *known = rubric_lab_names();
            wrong(course,
                  ".labs: there is no lab '%s'; labs:%s, and those of "
                  "docs/own-labs.md",
                  lab, known);
            return false;
        }
        if (!json_is_object(changes) && json_string_length(changes) == 0) {
            return wrong(course,
                         ".labs.%s: must be an object with your changes, such "
                         "as {}, or the name of a rubric file",
                         lab);
        }
    }
    return true;
}

static void begin(struct course *course, const char *folder)
{
    int length = (int)strlen(folder);
    while (length > 1 && folder[length - 1] == '/') {
        length--;
    }
    *course = (struct course){.folder = text_of("%.*s", length, folder)};
    course->path = text_of("%s/" COURSE_FILE, course->folder);
}

static bool parse(struct course *course, const char *text)
{
    course->top =
        rubric_parse(course->path, text, course->error, sizeof(course->error));
    return course->top && check_format(course) && check_members(course) &&
           check_labs(course);
}

bool course_parse(struct course *course, const char *folder, const char *text)
{
    begin(course, folder);
    return parse(course, text);
}

bool course_open(struct course *course, const char *folder)
{
    enum { COURSE_BYTES_MAX = 1 << 20 };
    struct stat status;
    size_t size;
    begin(course, folder);
    if (stat(course->path, &status) != 0 &&
        (errno == ENOENT || errno == ENOTDIR)) {
        OWNED char *here = text_of("the current folder is one, so write %s",
                                   advice_on(ADVICE_THIS_COURSE));
        const char *advice =
            strcmp(text_base_name(folder), COURSE_FILE) == 0
                ? "name the folder that holds this file"
            : stat(COURSE_FILE, &status) == 0
                ? here
                : "'raftlab new --course FOLDER' starts a course";
        snprintf(course->error, sizeof(course->error),
                 "'%s' is not a folder with a " COURSE_FILE "; %s", folder,
                 advice);
        return false;
    }
    OWNED char *text =
        text_file_read(course->path, "a course", COURSE_BYTES_MAX, &size,
                       course->error, sizeof(course->error));
    bool read = text && (strlen(text) == size ||
                         wrong(course, "the file contains a zero byte, but a "
                                       "course is JSON text"));
    read = read && parse(course, text);
    return read;
}

void course_free(struct course *course)
{
    free(course->folder);
    free(course->path);
    free(course->own_tests);
    free(course->own_labs);
    free(course->given);
    json_decref(course->top);
    *course = (struct course){.top = NULL};
}

const char *course_lab(struct course *course, const char *wanted)
{
    const char *lab, *found = NULL;
    OWNED char *names = NULL;
    size_t count = 0;
    json_t *changes;
    json_object_foreach(course->labs, lab, changes)
    {
        text_add(&names, " %s", lab);
        if (wanted ? strcmp(lab, wanted) == 0
                   : strcmp(lab, "0-warmup") != 0 ||
                         json_object_size(course->labs) == 1) {
            found = lab;
            count++;
        }
    }
    if (count == 0) {
        wrong(course, "the course has no lab '%s'; its labs:%s", wanted, names);
    } else if (count > 1) {
        wrong(course, "the course has several labs; choose one with --lab:%s",
              names);
    }
    return count == 1 ? found : NULL;
}

bool course_give_dialect(const struct course *course, const char *lab,
                         struct rubric *rubric)
{
    enum dialect dialect = dialect_recorded(course->top);
    const json_t *top = json_array_get(rubric->documents, 0);
    if (json_is_string(json_object_get(top, "std")) &&
        rubric->dialect != dialect) {
        snprintf(rubric->error, sizeof(rubric->error),
                 "%s: .labs.%s: its rubric has \"std\": \"%s\", but the "
                 "course's dialect is %s; remove that member from the rubric, "
                 "or give the course the same",
                 course->path, lab, dialect_words[rubric->dialect],
                 dialect_words[dialect]);
        return false;
    }

    rubric->dialect = dialect;
    return true;
}

char *course_key(const char *folder)
{
    struct stat status;
    char *path = text_of("%s/" COURSE_KEY_FILE, folder);
    /* A key that cannot be read must be an error, not an unsealed report. */
    if (lstat(path, &status) != 0 && errno == ENOENT) {
        free(path);
        return NULL;
    }
    return path;
}
