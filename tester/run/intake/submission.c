/* submission.c - the solution within what a student has handed in.
 * Layer: tester/run/intake. See submission.h. */
#include "tester/run/intake/submission.h"

#include <ctype.h>
#include <errno.h>
#include <fnmatch.h>
#include <string.h>
#include <sys/stat.h>

#include "base/assert.h"
#include "tester/run/cage/sources.h"
#include "tester/run/intake/compiler_note.h"
#include "tester/run/intake/first_hash.h"
#include "tester/run/intake/labs.h"
#include "tester/run/intake/names.h"
#include "tester/run/rubric/description.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

enum { LISTED_MAX = 30 }; /* of the files that were left out */

static __attribute__((format(printf, 2, 3))) void
refuse(struct submission *submission, const char *format, ...)
{
    if (submission->refusal[0] == '\0') {
        FORMAT_INTO(submission->refusal, format);
    }
}

/* Parts such as "strict" are no stage of the work. */
static void add_part(struct assignment *assignment, const char *part)
{
    const char **at = assignment->parts;
    while (*at && strcmp(*at, part) != 0) {
        at++;
    }
    if (isdigit((unsigned char)part[0]) &&
        at < assignment->parts + ASSIGNMENT_PARTS_MAX) {
        *at = part;
    }
}

struct assignment assignment_of(const struct rubric *rubric)
{
    struct assignment assignment = {.files = rubric->files,
 .needs_raft = rubric->refuses_without_raft};
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        assignment.roles |= item_roles(item);
        if (item->test_count > 0 && role_is_own(item->tests[0]->service)) {
            assignment.roles |= item->tests[0]->service |
                                role_info(item->tests[0]->service)->with;
        }
        assignment.is_warmup |=
            item->kind == ITEM_TEST && item->tests[0]->part[0] == '0';
        assignment.checks_races |= item->kind == ITEM_RACES;
        assignment.is_full |= item->kind == ITEM_TEST && item->tests[0]->voters;
        if (item->kind == ITEM_TEST) {
            add_part(&assignment, item->tests[0]->part);
        }
    }
    assignment.is_full &= !assignment.is_warmup;
    return assignment;
}

/* ---- The account --------------------------------------------------------*/

static void add_remark(json_t *remarks, char *text)
{
    if (json_array_size(remarks) < LISTED_MAX) {
        json_array_append_new(remarks, text_json(text));
    }
    free(text);
}

static void remark_on(const struct source *source, json_t *remarks)
{
    if (source->converted) {
        add_remark(remarks, text_of("%s was converted to UTF-8", source->name));
    }
    const char *ending = strrchr(source->canonical, '.');
    if (source->use == SOURCE_COMPILED &&
        !text_ends_with(source->name, ending)) {
        add_remark(remarks, text_of("%s was compiled as %s", source->name,
                                    name_is_cxx(source->name) ? "C++" : "C"));
    }
    if (source->is_main && lab_code_is_ours(source->outline.hash)) {
        add_remark(remarks, text_of("%s is an unchanged skeleton or example",
                                    source->name));
    }
    for (size_t k = 0; k < source->outline.include_count; k++) {
        const struct target *target = &source->targets[k];
        if (target->source && strcmp(text_base_name(target->source->name),
                                     text_base_name(target->written)) != 0) {
            add_remark(remarks, text_of("%s stands in for \"%s\" in %s",
                                        target->source->name, target->written,
                                        source->name));
        }
    }
}

static size_t line_at(struct bytes text, size_t offset)
{
    const char *at = (const char *)text.data;
    size_t line = 1;
    for (size_t i = 0; i < offset; i++) {
        line += at[i] == '\n' || (at[i] == '\r' && at[i + 1] != '\n');
    }
    return line;
}

/* The member is there under every rubric, since a regrade reuses it. */
static void note_opt_out(json_t *account, const struct tree *tree,
                         const struct assignment *assignment)
{
    const struct source *at = tree->at, *end = at + tree->count;
    while (at < end && (at->use == SOURCE_LEFT_OUT || !at->outline.opt_out)) {
        at++;
    }
    if (at == end) {
        return;
    }
    size_t line = line_at(at->text, at->outline.opt_out_at);
    json_t *place = json_object();
    member_set_text(place, "file", at->name);
    member_set_number(place, "line", (double)line);
    member_set_text(place, "name", at->outline.opt_out);
    json_object_set_new(account, "race_opt_out", place);
    if (assignment->checks_races) {
        char *text = text_of("%s:%zu names %s, which can hide code from the "
                             "check for races; those points need its removal, "
                             "or the staff's consent",
                             at->name, line, at->outline.opt_out);
        json_array_insert_new(json_object_get(account, "remarks"), 0,
                              text_json(text));
        free(text);
    }
}

/* Sources and archives first, since a report lists only so many. */
static int by_interest(const void *a, const void *b)
{
    const char *x = *(const char *const *)a, *y = *(const char *const *)b;
    int order = (upload_limit_of(y) > 0) - (upload_limit_of(x) > 0);
    return order != 0 ? order : strcmp(x, y);
}

static void list_left_out(json_t *account, json_t *reasons)
{
    size_t count = 0;
    const char **names =
        lab_xcalloc(json_object_size(reasons) + 1, sizeof(*names));
    json_t *list = json_array();
    for (void *at = json_object_iter(reasons); at;
         at = json_object_iter_next(reasons, at)) {
        names[count++] = json_object_iter_key(at);
    }
    qsort(names, count, sizeof(*names), by_interest);
    for (size_t i = 0; i < count && i < LISTED_MAX; i++) {
        json_array_append_new(list,
                              json_pack("{s:s, s:s}", "name", names[i], "why",
                                        member_text(reasons, names[i])));
    }
    json_object_set_new(account, "left_out", list);
    member_set_number(account, "left_out_count", (double)count);
    free(names);
}

static json_t *account_of(const struct tree *tree, json_t *left_out,
                          bool accepted)
{
    json_t *compiled = json_array(), *included = json_array();
    json_t *remarks = json_array();
    json_t *account = json_pack("{s:o, s:o, s:o}", "compiled", compiled,
                                "included", included, "remarks", remarks);
    for (size_t i = 0; accepted && i < tree->count; i++) {
        const struct source *source = &tree->at[i];
        if (source->use == SOURCE_LEFT_OUT) {
            member_set_text(left_out, source->name, source->why);
            continue;
        }
        json_array_append_new(source->use == SOURCE_COMPILED ? compiled
                                                             : included,
                              json_string(source->name));
        remark_on(source, remarks);
    }
    member_set_text(account, "student_compiler",
                    compiler_note_take(left_out).name);
    list_left_out(account, left_out);
    return account;
}

/* ---- The files ----------------------------------------------------------*/

static char *root_of(const struct tree *tree)
{
    const char *first = NULL;
    size_t length = 0;
    for (size_t i = 0; i < tree->count; i++) {
        const char *name = tree->at[i].name;
        if (tree->at[i].use != SOURCE_LEFT_OUT) {
            size_t common = name_common_folder(first ? first : name, name);
            length = !first || common < length ? common : length;
            first = first ? first : name;
        }
    }
    return text_of("%.*s", (int)length, first ? first : "");
}

static void add_file(struct submission *submission, const struct source *source,
                     json_t *hashes)
{
    const char *name = source->name + strlen(submission->root);
    struct bytes text = tree_text_to_compile(source);
    for (size_t i = 0; i < submission->files.count; i++) {
        const char *other = submission->files.at[i].name;
        const char *shorter = strlen(other) < strlen(name) ? other : name;
        const char *longer = shorter == other ? name : other;
        if (strncmp(shorter, longer, strlen(shorter)) == 0 &&
            longer[strlen(shorter)] == '/') {
            refuse(submission, "'%.200s' is both a file and a folder", shorter);
        }
    }
    submission->verbatim &=
        !source->converted && bytes_equal(text, source->text);
    files_add(&submission->files, name, text);
    member_set_text(hashes, name, digest_of(source->text).hex);
    bytes_free(&text);
}

static bool is_omitted(const struct source *source)
{
    return source->use == SOURCE_LEFT_OUT && name_is_unit(source->name) &&
           !lab_code_is_ours(source->outline.hash);
}

static bool is_omitted_work(const struct source *source)
{
    return is_omitted(source) && !member_flag(source->outline.defines, "main");
}

static void collect(struct submission *submission, const struct tree *tree)
{
    json_t *hashes = json_object();
    submission->root = root_of(tree);
    submission->verbatim = true;
    for (size_t i = 0; i < tree->count; i++) {
        if (tree->at[i].use == SOURCE_COMPILED) {
            add_file(submission, &tree->at[i], hashes);
            submission->compiled++;
        }
    }
    for (size_t i = 0; i < tree->count; i++) {
        if (tree->at[i].use == SOURCE_INCLUDED) {
            add_file(submission, &tree->at[i], hashes);
        }
        const struct source *source = &tree->at[i];
        submission->omits_code |= is_omitted(source);
        if (is_omitted_work(source) && !submission->omitted) {
            submission->omitted = lab_xstrdup(source->name);
        }
    }
    submission->hash = digest_of_json(hashes);
    json_decref(hashes);
    if (submission->compiled == 0) {
        refuse(submission, "it has no .c file, nor one in C++");
    } else if (submission->files.count > SOURCES_MAX ||
               submission->files.bytes > (size_t)SOURCES_MIB_MAX << 20) {
        refuse(submission, "more than %d sources, or more than %d MiB of them",
               SOURCES_MAX, SOURCES_MIB_MAX);
    }
}

/* An #include of a file that was handed in but not read is no student's error.
 */
static void check_includes(struct submission *submission,
                           const struct tree *tree, json_t *left_out)
{
    json_t *by_base = json_object();
    for (void *at = json_object_iter(left_out); at;
         at = json_object_iter_next(left_out, at)) {
        const char *name = json_object_iter_key(at);
        member_set_text(by_base, text_base_name(name), name);
    }
    for (const struct source *at = tree->at; at < tree->at + tree->count;
         at++) {
        for (size_t k = 0;
             at->use != SOURCE_LEFT_OUT && k < at->outline.include_count; k++) {
            const struct target *target = &at->targets[k];
            const char *name =
                member_text(by_base, text_base_name(target->written));
            if (!target->source && !target->lab_header && name[0] != '\0') {
                refuse(submission, "'%.200s' could not be used: %s%s", name,
                       member_text(left_out, name),
                       name_is_source(name) ? ""
                                            : "; let its name end with .h");
            }
        }
    }
    json_decref(by_base);
}

static bool compiles_cxx(const struct tree *tree)
{
    bool does = false;
    for (size_t i = 0; i < tree->count; i++) {
        does |=
            tree->at[i].use == SOURCE_COMPILED && name_is_cxx(tree->at[i].name);
    }
    return does;
}

/* C++ in a file that is named as C would not compile. */
static void check_language(struct submission *submission,
                           const struct source *source, bool any_cxx)
{
    for (size_t k = 0; k < source->outline.include_count; k++) {
        const struct target *target = &source->targets[k];
        bool is_hpp = text_ends_with(target->written, ".hpp");
        if (source->use != SOURCE_LEFT_OUT && target->lab_header && is_hpp &&
            !any_cxx) {
            refuse(submission,
                   "'%.200s' includes %.100s, but no source is named as C++; "
                   "let their names end with .cpp",
                   source->name, target->written);
        }
    }
}

static bool may_hold_code(const char *name)
{
    static const char *const forms[] = {"*.c[.~]*", "*.cpp[.~]*", "*.cc[.~]*",
                                        "*.c++",    "*.cppm",     "*.ixx",
                                        "*.patch",  "*.diff"};
    bool may = false;
    for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
        may |= fnmatch(forms[i], text_base_name(name), FNM_CASEFOLD) == 0;
    }
    return may;
}

/* If no work was found, it may be in a file that could not be read. */
static void check_unread(struct submission *submission,
                         const struct upload *upload)
{
    for (void *at = json_object_iter(upload->left_out); at;
         at = json_object_iter_next(upload->left_out, at)) {
        const char *name = json_object_iter_key(at);
        bool is_unread = json_object_get(upload->unread, name) != NULL;
        if (is_unread ? name_is_unit(name) || name_is_archive(name)
                      : may_hold_code(name)) {
            refuse(submission, "'%.200s' could not be used: %s%s", name,
                   member_text(upload->left_out, name),
                   is_unread ? "" : "; let its name end with .c or .cpp");
        }
    }
}

/* Refuse what would cost a student all points without being an error in the
 * code. At home, the compiler's own message is enough. */
static void check_usable(struct submission *submission,
                         const struct upload *upload, const struct tree *tree,
                         struct choice choice)
{
    check_includes(submission, tree, upload->left_out);
    bool any_cxx = compiles_cxx(tree);
    for (size_t i = 0; i < tree->count; i++) {
        check_language(submission, &tree->at[i], any_cxx);
    }
    if (!choice.has_work) {
        check_unread(submission, upload);
    }
}

/* The lab that a source was written for, or NULL; the caller frees it. A lab on
 * labapi/ shows by its header, even if this program does not have its tests. */
static char *lab_of_source(const struct source *source, const char *graded)
{
    char folder[64], file[64], found[64] = "";
    for (size_t k = 0; k < source->outline.include_count; k++) {
        if (sscanf(source->targets[k].written, "labs/%63[^/]/%63[^.].h", folder,
                   file) == 2 &&
            strcmp(folder, file) == 0 && strcmp(found, graded) != 0) {
            strcpy(found, folder);
        }
    }
    for (const struct lab *lab = all_labs(); !found[0] && lab->name; lab++) {
        if (json_object_get(source->outline.defines, lab_function(lab)) &&
            (!lab_is_warmup(lab) || strcmp(source->as_c, lab->file) == 0)) {
            return lab_xstrdup(lab->name);
        }
    }
    return found[0] ? lab_xstrdup(found) : NULL;
}

/* Record whether the upload is meant for another lab, or has no work in it. */
static void note_lab(json_t *account, const struct tree *tree,
                     struct choice choice)
{
    bool is_unchanged = true, has_own = false;
    for (size_t i = 0; i < tree->count; i++) {
        const struct source *at = &tree->at[i];
        char *lab = lab_of_source(at, choice.lab);
        bool is_other = lab && strcmp(lab, choice.lab) != 0;
        is_unchanged &=
            at->use == SOURCE_LEFT_OUT || lab_code_is_ours(at->outline.hash);
        has_own |= at->is_main && !is_other;
        /* A lab's zip also has the labs that it needs, which do not name it. */
        const char *named = member_text(account, "other_lab");
        if (is_other &&
            (!named[0] || description_has(shipped_lab(lab), "needs", named))) {
            member_set_text(account, "other_lab", lab);
        }
        free(lab);
    }
    /* Two labs of a course may give their functions the same names. */
    if (!choice.has_lab || (!has_own && !lab_built_in(choice.lab))) {
        member_set_text(account, "missing_lab", choice.lab);
        return;
    }
    json_object_del(account, "other_lab");
    if (is_unchanged) {
        json_object_set_new(account, "unchanged", json_true());
    }
}

/* Inner archives are opened only while something is missing, and our own output
 * counts only if the upload has no other file of the lab. */
static bool choose_in(struct upload *upload,
                      const struct assignment *assignment, struct tree *tree,
                      struct choice *choice)
{
    bool read = true;
    for (;;) {
        upload_set_output_aside(upload);
        *tree = tree_of(&upload->sources, upload->left_out,
                        assignment->is_second_try);
        *choice = choose_sources(tree, assignment);

        /* A missing helper shows only when the first try fails to load. */
        bool lacks_file = !choice->is_complete || tree_lacks_header(tree) ||
                          assignment->is_second_try;
        bool opens = lacks_file && upload_has_archives(upload);
        if (!read || !(opens || (!choice->has_lab && upload_output(upload)))) {
            return read;
        }

        free(choice->doubt);
        tree_free(tree);
        if (opens) {
            read = upload_open_archives(upload);
        } else {
            upload_use_output(upload);
        }
    }
}

/* A file that may hold the work that the student has meant, or NULL. */
static const char *alternative_of(const struct upload *upload,
                                  struct choice choice)
{
    if (choice.alternative) {
        return choice.alternative;
    }
    const char *archive = upload_closed_archive(upload);
    if (archive && !strstr(archive, "handin")) {
        return archive;
    }
    return choice.has_work ? NULL : upload_output(upload);
}

static json_t *passed_over(const struct upload *upload, const struct tree *tree,
                           struct choice choice)
{
    json_t *list = json_array();
    for (const struct source *at = tree->at; at < tree->at + tree->count;
         at++) {
        bool matters =
            is_omitted_work(at) || at->is_displaced || at->is_other_version;
        if (at->use == SOURCE_LEFT_OUT && matters) {
            json_array_append_new(list, json_pack("{s:s, s:s}", "name",
                                                  at->name, "why", at->why));
        }
    }

    const char *archive = upload_closed_archive(upload);
    if (archive && !choice.has_work) {
        json_array_append_new(
            list, json_pack("{s:s, s:s}", "name", archive, "why",
                            member_text(upload->left_out, archive)));
    }
    return list;
}

static bool read_upload(struct submission *submission, struct upload *upload,
                        const struct assignment *assignment)
{
    struct tree tree;
    struct choice choice;
    bool read = choose_in(upload, assignment, &tree, &choice);
    int error = errno;
    refuse(submission, "%s", upload->problem);
    refuse(submission, "%s", choice.doubt ? choice.doubt : "");
    if (!assignment->is_for_make) {
        check_usable(submission, upload, &tree, choice);
    }
    collect(submission, &tree);
    submission->passed_over = passed_over(upload, &tree, choice);
    submission->account =
        account_of(&tree, upload->left_out, !submission->refusal[0]);
    if (!submission->refusal[0]) {
        note_opt_out(submission->account, &tree, assignment);
    }
    member_set_text(submission->account, "alternative",
                    alternative_of(upload, choice));
    if (choice.lab) {
        note_lab(submission->account, &tree, choice);
    }
    if (assignment->is_second_try) {
        json_object_set_new(submission->account, "second_try", json_true());
    }
    free(choice.doubt);
    tree_free(&tree);
    errno = error;
    return read;
}

bool submission_read(struct submission *submission, const char *path,
                     const struct assignment *assignment)
{
    struct upload upload;
    struct stat about;
    *submission = (struct submission){.refusal = ""};
    bool read = upload_read(&upload, path);
    if (read) {
        bool single = lstat(path, &about) == 0 && S_ISREG(about.st_mode) &&
                      text_ends_with(path, ".c");
        submission->first_hash =
            first_hash_of(&upload.sources, assignment->files, single);
        read = read_upload(submission, &upload, assignment);
    }
    if (!read) {
        complain("%s: %s", path, strerror(errno));
    }
    upload_free(&upload);
    return read;
}

void submission_of_closed(struct submission *submission, struct upload *upload,
                          const struct assignment *assignment)
{
    LAB_ASSERT(upload->keeps_archives_closed);
    *submission = (struct submission){.refusal = ""};
    bool read = read_upload(submission, upload, assignment);
    LAB_ASSERT(read);
}

void submission_free(struct submission *submission)
{
    json_decref(submission->passed_over);
    files_free(&submission->files);
    json_decref(submission->account);
    free(submission->root);
    free(submission->omitted);
    *submission = (struct submission){.refusal = ""};
}

bool submission_write(const struct submission *submission, const char *folder)
{
    const struct files *files = &submission->files;
    bool written = true;
    for (size_t i = 0; written && i < files->count; i++) {
        written = file_write(folder, files->at[i].name, files->at[i].content);
    }
    return written;
}

bool submission_write_zip(const struct submission *submission, const char *path)
{
    if (!packing_load()) {
        return false;
    }
    struct bytes zip = packing_write_zip(&submission->files);
    char *folder = text_of("%.*s.", (int)name_folder_length(path), path);
    bool written = file_write(folder, text_base_name(path), zip);
    free(folder);
    bytes_free(&zip);
    return written;
}

bool submission_is_plugin(const char *path)
{
    return text_ends_with(path, ".so");
}
