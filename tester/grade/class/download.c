/* download.c - reads a class's submissions as a platform delivers them.
 * Layer: tester/grade/class. See download.h. */
#include "tester/grade/class/download.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/owned.h"
#include "base/text_file.h"
#include "tester/grade/class/gradescope.h"
#include "tester/grade/class/layouts.h"
#include "tester/grade/remarks.h"
#include "tester/run/cage/compile_enter.h"
#include "tester/run/intake/names.h"
#include "tester/run/intake/upload.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

enum { RECEIPT_BYTES_MAX = 1 << 20 };

struct reading {
    struct roster *roster;
    const struct download *download;
    json_t *numbers;  /* of the students, by name */
    json_t *attempts; /* Blackboard: the latest of each student */
    char *ignored;    /* the names of entries that are no submission */
};

/* ---- Folders ------------------------------------------------------------*/

static char *path_of(const struct listing *listing, const char *entry)
{
    return text_of("%s%s%s", listing->path,
                   text_ends_with(listing->path, "/") ? "" : "/", entry);
}

static mode_t type_of(const struct listing *listing, const char *entry)
{
    struct stat about;
    OWNED char *path = path_of(listing, entry);
    return lstat(path, &about) == 0 ? about.st_mode & S_IFMT : 0;
}

static bool is_litter(const char *entry)
{
    OWNED char *name = name_tidy(entry);
    return name_is_ignored(name);
}

static const char *scratch_of(struct reading *reading)
{
    struct roster *roster = reading->roster;
    if (!roster->scratch && reading->download->scratch) {
        roster->scratch = lab_xstrdup(reading->download->scratch);
        remove_folder(roster->scratch);
    } else if (!roster->scratch) {
        roster->scratch = folder_temporary("download");
    }
    return roster->scratch;
}

/* ---- An archive ---------------------------------------------------------*/

static size_t limit_of(const char *name)
{
    if (strcmp(text_base_name(name), GRADESCOPE_METADATA) == 0) {
        return (size_t)PACKING_MIB_MAX << 20;
    }
    if (upload_limit_of(name) == 0 && strstr(name, "_attempt_") &&
        text_ends_with(name, ".txt")) {
        return RECEIPT_BYTES_MAX;
    }
    return upload_limit_of(name);
}

static bool holds_other(const char *folder, const char *name,
                        struct bytes content)
{
    struct bytes old;
    OWNED char *path = text_of("%s/%s", folder, name);
    bool does = file_read(path, content.size, &old) ? !bytes_equal(old, content)
                                                    : errno == EFBIG;
    bytes_free(&old);
    return does;
}

/* No file replaces another: a second raft.c becomes "raft (2).c". */
static bool put_beside(const char *folder, const char *name,
                       struct bytes content)
{
    enum { NAMESAKES_MAX = 100 };
    const char *base = text_base_name(name);
    int stem = (int)(base - name) + (int)strcspn(base, ".");
    OWNED char *own = lab_xstrdup(name);
    int number = 1;
    while (number <= NAMESAKES_MAX && holds_other(folder, own, content)) {
        free(own);
        own = text_of("%.*s (%d)%s", stem, name, ++number, name + stem);
    }
    if (number > NAMESAKES_MAX) {
        complain("the download has more than %d files named %s", NAMESAKES_MAX,
                 name);
        errno = EEXIST;
    } else if (number > 1) {
        remark(REMARK_INPUT, NULL,
               "the download has different files named %s; the later "
               "one counts as %s",
               name, own);
    }
    return number <= NAMESAKES_MAX && file_write(folder, own, content);
}

/* A file that is not unpacked leaves an empty one, so that reports name it. */
static bool put_file(void *folder, const char *name, enum packed kind,
                     struct bytes content)
{
    OWNED char *own = text_of("%s%s", name,
                              kind == PACKED_LINK        ? " (a link)"
                              : kind == PACKED_TOO_LARGE ? " (too large)"
                                                         : "");
    return upload_name_is_too_long(own) || put_beside(folder, own, content);
}

static char *unpack(struct reading *reading)
{
    enum { CPU_S = 900 };
    const char *path = reading->download->path;
    if (!packing_load() || !scratch_of(reading)) {
        return NULL;
    }
    char *name = download_plain_name(text_base_name(path));
    char *folder = text_of("%s/unpacked/%s", scratch_of(reading), name);
    struct unpacking unpacking = {.limit_of = limit_of,
                                  .take = put_file,
                                  .context = folder,
                                  .mib_max = DOWNLOAD_MIB_MAX,
                                  .entries_max = DOWNLOAD_FILES_MAX,
                                  .cpu_s = CPU_S};
    free(name);
    if (!file_write(folder, ".unpacked", bytes_of_text("")) ||
        !packing_walk_file(path, &unpacking)) {
        complain("%s: %s; name a folder of submissions, or a platform's "
                 "download",
                 path, unpacking.error[0] ? unpacking.error : strerror(errno));
        free(folder);
        return NULL;
    }
    folder_clear(folder, ".unpacked");
    return folder;
}

/* ---- Which layout -------------------------------------------------------*/

static bool parse(enum layout layout, const struct listing *listing,
                  const char *entry, struct entry_name *parsed)
{
    OWNED char *real =
        layout >= LAYOUT_GITHUB ? realpath(listing->path, NULL) : NULL;
    OWNED char *name = name_tidy(entry);
    for (char *at = name; (at = strchr(at, '/')) != NULL;) {
        *at = '_'; /* it was a backslash */
    }
    bool is_folder = type_of(listing, entry) == S_IFDIR;
    return name[0] != '\0' && !is_litter(entry) &&
           (layout == LAYOUT_MOODLE ||
            is_folder == (layout >= LAYOUT_GRADESCOPE)) &&
           layout_parse(layout, real ? text_base_name(real) : "", name, parsed);
}

static bool may_be_submission(const struct listing *listing, const char *entry)
{
    return !is_litter(entry) &&
           (type_of(listing, entry) != S_IFREG || !strchr(entry, '.') ||
            name_is_unit(entry) || name_is_archive(entry));
}

/* Staff may have added a few submissions of their own naming. */
static enum layout layout_of(const struct listing *listing)
{
    for (enum layout layout = LAYOUTS - 1; layout > LAYOUT_PLAIN; layout--) {
        int fitting = 0, others = 0;
        for (int i = 0; i < listing->count; i++) {
            struct entry_name parsed;
            const char *entry = listing->entries[i]->d_name;
            bool fits = parse(layout, listing, entry, &parsed);
            fitting += fits;
            others += !fits && may_be_submission(listing, entry);
        }
        if (fitting > 0 && fitting >= others) {
            return layout;
        }
    }
    return LAYOUT_PLAIN;
}

enum layout download_layout(const char *folder)
{
    struct listing listing = listing_of(lab_xstrdup(folder));
    enum layout layout = layout_of(&listing);
    listing_free(&listing);
    return layout;
}

static void skip_entries(struct listing *listing, const json_t *skipped)
{
    int kept = 0;
    for (int i = 0; i < listing->count; i++) {
        if (json_object_get(skipped, listing->entries[i]->d_name)) {
            free(listing->entries[i]);
        } else {
            listing->entries[kept++] = listing->entries[i];
        }
    }
    listing->count = listing->count < 0 ? listing->count : kept;
}

/* Downloads often have one folder around everything. In a class of one, that
 * folder is the student's. */
static void descend(struct listing *listing, bool is_unpacked)
{
    const char *only = NULL;
    int count = 0;
    for (int i = 0; i < listing->count; i++) {
        if (may_be_submission(listing, listing->entries[i]->d_name)) {
            only = listing->entries[i]->d_name;
            count++;
        }
    }
    if (count != 1 || type_of(listing, only) != S_IFDIR ||
        layout_of(listing) != LAYOUT_PLAIN) {
        return;
    }
    struct listing inner = listing_of(path_of(listing, only));
    if (inner.count > 0 && (is_unpacked || layout_of(&inner) != LAYOUT_PLAIN)) {
        listing_free(listing);
        *listing = inner;
    } else {
        listing_free(&inner);
    }
}

/* ---- Entries ------------------------------------------------------------*/

char *download_plain_name(const char *entry)
{
    char *name = name_tidy(entry);
    for (char *at = name; (at = strchr(at, '/')) != NULL;) {
        *at = '?';
    }
    while (name_is_archive(name) || name_is_unit(name)) {
        *strrchr(name, '.') = '\0';
    }
    return name;
}

static struct student *student_named(const struct reading *reading,
                                     const char *name)
{
    const json_t *number = json_object_get(reading->numbers, name);
    return number ? reading->roster->students[json_integer_value(number)]
                  : NULL;
}

static struct student *add_student(struct reading *reading, const char *name,
                                   const char *path)
{
    member_set_number(reading->numbers, name,
                      (double)reading->roster->student_count);
    return roster_add_student(reading->roster, name, path);
}

static void ignore(struct reading *reading, const char *entry)
{
    OWNED char *name = name_tidy(entry);
    text_add(&reading->ignored, "%s%s", reading->ignored ? ", " : "", name);
}

static bool add_plain(struct reading *reading, const struct listing *listing,
                      const char *entry)
{
    OWNED char *name = download_plain_name(entry);
    OWNED char *path = path_of(listing, entry);
    const struct student *other = student_named(reading, name);
    if (!may_be_submission(listing, entry) || name[0] == '\0') {
        ignore(reading, entry);
        other = NULL;
    } else if (other) {
        complain("%s and %s are both submissions of '%s': remove or rename one",
                 other->path, path, name);
    } else {
        roster_add_person(reading->roster, add_student(reading, name, path),
                          name, "");
    }
    return !other;
}

/* Blackboard's receipt begins with "Name: Bo Birch (bo)". */
static void read_receipt(const struct listing *listing, const char *entry,
                         struct entry_name *parsed)
{
    struct bytes receipt;
    OWNED char *stem = lab_xstrdup(parsed->student);
    const char *attempt = strstr(entry, "_attempt_");
    OWNED char *name = text_of("%.*s.txt", (int)(attempt - entry) + 28, entry);
    OWNED char *path = path_of(listing, name);
    const char *user = strrchr(stem, '_') ? strrchr(stem, '_') + 1 : stem;
    if (type_of(listing, name) == S_IFREG &&
        file_read(path, RECEIPT_BYTES_MAX, &receipt)) {
        OWNED char *line = text_decode(receipt, NULL);
        line[strcspn(line, "\n")] = '\0';
        char *open = strrchr(line, '('), *colon = strstr(line, ": ");
        if (open && colon && colon + 2 < open && text_ends_with(open, ")")) {
            open[-1] = open[strlen(open) - 1] = '\0';
            snprintf(parsed->name, LAYOUT_TEXT_BYTES, "%s", colon + 2);
            if (open[1] != '\0' && text_ends_with(stem, open + 1)) {
                user = stem + strlen(stem) - strlen(open + 1);
            }
        }
        bytes_free(&receipt);
    }
    snprintf(parsed->id, LAYOUT_TEXT_BYTES, "%s", user);
    snprintf(parsed->student, LAYOUT_TEXT_BYTES, "%s",
             user[0] != '\0' && user[0] != '.' ? user : stem);
}

static bool join_file(const char *from, const char *folder, const char *name)
{
    struct bytes content = {NULL, 0};
    OWNED char *path = text_of("%s/%s", folder, name);
    bool joined = false;
    if (access(path, F_OK) != 0) {
        joined = file_duplicate(from, folder, name);
    } else if (file_read(from, SIZE_MAX, &content)) {
        joined = put_beside(folder, name, content);
    } else {
        complain("cannot read %s: %s", from, strerror(errno));
    }
    bytes_free(&content);
    return joined;
}

/* Put a file of a flat download into its student's folder. */
static bool join(struct reading *reading, const struct listing *listing,
                 const char *entry, const struct entry_name *parsed,
                 struct student *student)
{
    OWNED char *path = path_of(listing, entry);
    OWNED char *file = text_of("%s", parsed->file[0] ? parsed->file : ".aside");
    bool is_wanted = !parsed->is_aside && upload_limit_of(file) > 0;
    bool joined = true;
    if (strcmp(file, ".") == 0 || strcmp(file, "..") == 0) {
        ignore(reading, entry);
    } else if (is_wanted && type_of(listing, entry) == S_IFREG) {
        joined = join_file(path, student->path, file);
    } else {
        joined = put_file(student->path, file,
                          is_wanted ? PACKED_LINK : PACKED_SKIPPED,
                          bytes_of_text(""));
    }
    return joined;
}

static bool add_entry(struct reading *reading, const struct listing *listing,
                      const char *entry, struct entry_name *parsed)
{
    struct roster *roster = reading->roster;
    bool is_work_folder =
        type_of(listing, entry) == S_IFDIR && !parsed->is_aside;
    if (roster->layout == LAYOUT_BLACKBOARD) {
        if (!member_is(reading->attempts, parsed->student, parsed->time)) {
            return true;
        }
        read_receipt(listing, entry, parsed);
    }
    if (!is_work_folder && !scratch_of(reading)) {
        return false;
    }
    OWNED char *path =
        is_work_folder
            ? path_of(listing, entry)
            : text_of("%s/joined/%s", scratch_of(reading), parsed->student);
    struct student *student = student_named(reading, parsed->student);
    if (!student) {
        student = add_student(reading, parsed->student, path);
        student->time = parsed->time[0] ? lab_xstrdup(parsed->time) : NULL;
        student->is_on_time =
            roster->layout == LAYOUT_CANVAS && !parsed->is_late;
        if (roster->layout != LAYOUT_GRADESCOPE) {
            roster_add_person(roster, student, parsed->name, parsed->id);
        }
    } else if (is_work_folder) {
        free(student->path);
        student->path = lab_xstrdup(path);
    }
    if (roster->layout == LAYOUT_CANVAS && !parsed->is_aside &&
        (!student->upload || text_ends_with(parsed->file, ".zip"))) {
        free(student->upload);
        student->upload = name_tidy(entry);
    }
    /* Never write into a folder of the download itself. */
    return is_work_folder || strcmp(student->path, path) != 0 ||
           join(reading, listing, entry, parsed, student);
}

/* Names sort by time, so the last one seen is the latest. */
static void find_latest_attempts(struct reading *reading,
                                 const struct listing *listing)
{
    for (int i = 0; i < listing->count; i++) {
        struct entry_name parsed;
        if (parse(LAYOUT_BLACKBOARD, listing, listing->entries[i]->d_name,
                  &parsed) &&
            upload_limit_of(parsed.file) > 0) {
            member_set_text(reading->attempts, parsed.student, parsed.time);
        }
    }
    for (int i = listing->count - 1; i >= 0; i--) { /* those without code */
        struct entry_name parsed;
        if (parse(LAYOUT_BLACKBOARD, listing, listing->entries[i]->d_name,
                  &parsed) &&
            !json_object_get(reading->attempts, parsed.student)) {
            member_set_text(reading->attempts, parsed.student, parsed.time);
        }
    }
}

static bool add_submitters(struct roster *roster, const struct listing *listing)
{
    OWNED char *path = path_of(listing, GRADESCOPE_METADATA);
    json_auto_t *named = json_object();
    bool ok = true;
    if (type_of(listing, GRADESCOPE_METADATA) == S_IFREG) {
        ok = gradescope_read_export(roster, path);
    } else {
        remark(REMARK_INPUT, NULL,
               "there are no names or times without " GRADESCOPE_METADATA
               "; if it has more than %d MiB, unzip the "
               "export first",
               PACKING_MIB_MAX);
    }
    for (size_t i = 0; i < roster->people_count; i++) {
        json_object_set_new(named, roster->people[i]->student->name,
                            json_true());
    }
    for (size_t i = 0; i < roster->student_count; i++) {
        struct student *student = roster->students[i];
        if (!json_object_get(named, student->name)) {
            roster_add_person(roster, student, student->name, "");
        }
    }
    return ok;
}

static bool read_entries(struct reading *reading, const struct listing *listing)
{
    enum layout layout = reading->roster->layout = layout_of(listing);
    bool ok = true;
    if (layout == LAYOUT_BLACKBOARD) {
        find_latest_attempts(reading, listing);
    }
    for (int i = 0; ok && i < listing->count; i++) {
        struct entry_name parsed;
        const char *entry = listing->entries[i]->d_name;
        if (parse(layout, listing, entry, &parsed)) {
            ok = add_entry(reading, listing, entry, &parsed);
        } else if (layout != LAYOUT_GRADESCOPE ||
                   strcmp(entry, GRADESCOPE_METADATA) != 0) {
            ok = add_plain(reading, listing, entry);
        }
    }
    roster_sort(reading->roster);
    return ok && (layout != LAYOUT_GRADESCOPE ||
                  add_submitters(reading->roster, listing));
}

bool download_read(struct roster *roster, const struct download *download)
{
    struct stat about;
    struct reading reading = {.roster = roster, .download = download};
    if (stat(download->path, &about) != 0) {
        complain("%s: %s; name a folder of submissions", download->path,
                 strerror(errno));
        return false;
    }
    bool is_folder = S_ISDIR(about.st_mode);
    char *folder = is_folder ? lab_xstrdup(download->path) : unpack(&reading);
    if (!folder) {
        return false;
    }
    struct listing listing = listing_of(folder);
    if (listing.count < 0) {
        complain("%s: %s", download->path, strerror(errno));
    }
    reading.numbers = json_object();
    reading.attempts = json_object();
    skip_entries(&listing, download->skipped);
    descend(&listing, !is_folder);
    bool ok = listing.count >= 0 && read_entries(&reading, &listing);
    if (ok && !download->quiet && roster->layout != LAYOUT_PLAIN) {
        printf("%s is a download from %s, with %zu submission%s\n",
               download->path, layout_name(roster->layout),
               roster->student_count, roster->student_count == 1 ? "" : "s");
    }
    if (ok && !download->quiet && reading.ignored) {
        remark(REMARK_NOTE, NULL, "ignored, as no submission: %s",
               reading.ignored);
    }
    listing_free(&listing);
    json_decref(reading.numbers);
    json_decref(reading.attempts);
    free(reading.ignored);
    return ok;
}
