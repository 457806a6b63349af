/* out_folder.c - keeps a batch from replacing files that it did not write.
 * Layer: tester/grade/class. See out_folder.h. */
#include "tester/grade/class/out_folder.h"

#include <errno.h>
#include <fnmatch.h>
#include <glob.h>
#include <stdcountof.h>
#include <string.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "tester/grade/class/relocation.h"
#include "tester/grade/earlier.h"
#include "tester/grade/remarks.h"
#include "tester/util/files.h"
#include "tester/util/seal.h"
#include "tester/util/text.h"

/* A JSON object with a member for each name that a batch may replace, and for
 * each option of given_options(); with the whole "command"; with the results of
 * the last batch that "finished"; and since 0.10 with the "hash" of the "book"
 * that it may replace. */
#define CLAIM ".batch.json"

static const struct output {
    const char *name;
    bool is_result;   /* it is stale as soon as another batch begins */
    bool is_old_name; /* a release without CLAIM wrote it, too */
} outputs[] = {
    {"grades.csv", true, true},   {"index.html", true, true},
    {"feedback.zip", true, true}, {"lecture.html", true, false},
    {OUT_BOOK, true, true},       {OUT_CORRECTIONS, false, true},
    {"reports", false, true},     {"earlier", false, true},
    {"removed", false, true},     {"programs", false, true},
    {"rubrics", false, true},     {"stories.html", true, false},
    {NULL, false, false},
};

/* With NULL for the path, does OUT/name exist? */
static bool is_in_out(const char *out, const char *name, const char *path)
{
    struct stat own, other;
    OWNED char *inside = text_of("%s/%s", out, name);
    return stat(inside, &own) == 0 &&
           (!path || (stat(path, &other) == 0 && own.st_dev == other.st_dev &&
                      own.st_ino == other.st_ino));
}

/* Versions 0.1 and 0.2 show by a report, or by the copy of their program. */
static bool is_of_old_release(const char *out)
{
    static const char *const traces[] = {"programs/*/raftlab",
                                         "reports/*/student/feedback.txt",
                                         "reports/*/student/report.json"};
    OWNED char *escaped = lab_xstrdup("");
    bool is = false;
    for (const char *at = out; *at != '\0'; at++) {
        text_add(&escaped, "%s%c", strchr("*?[\\", *at) ? "\\" : "", *at);
    }
    for (size_t i = 0; !is && i < countof(traces); i++) {
        glob_t found;
        OWNED char *pattern = text_of("%s/%s", escaped, traces[i]);
        is = glob(pattern, GLOB_NOSORT, NULL, &found) == 0;
        globfree(&found);
    }
    return is;
}

/* "raftlab grade --out reports/ada" leaves such traces, too. */
static bool has_foreign_grades(const char *out)
{
    struct bytes text;
    OWNED char *path = text_of("%s/grades.csv", out);
    bool has = file_read(path, SIZE_MAX, &text);
    if (has) {
        /* A spreadsheet may have saved it with other separators or quotes. */
        char *headings = (char *)text.data;
        headings[strcspn(headings, "\r\n")] = '\0';
        has = fnmatch("*submission*status*score*max_score*not_judged*",
                      headings, 0) != 0;
    }
    bytes_free(&text);
    return has;
}

static json_t *read_claim(const char *out)
{
    OWNED char *path = text_of("%s/" CLAIM, out);
    return file_json(path);
}

/* It is empty if there is no book. */
static struct digest hash_of_book(const char *out)
{
    struct bytes content;
    OWNED char *path = text_of("%s/" OUT_BOOK, out);
    struct digest hash = file_read(path, SIZE_MAX, &content)
                             ? digest_of(content)
                             : (struct digest){""};
    bytes_free(&content);
    return hash;
}

static bool names_book(const json_t *claim, const char *out)
{
    const char *hash = member_text(json_object_get(claim, "book"), "hash");
    return hash[0] != '\0' && strcmp(hash, hash_of_book(out).hex) == 0;
}

bool out_folder_wrote_book(const char *out)
{
    json_auto_t *claim = read_claim(out);
    return names_book(claim, out);
}

static json_t *claimed_names(const char *out)
{
    json_t *names = read_claim(out);
    if (json_is_object(names)) {
        /* Staff may put a new export in the place of the batch's own file. */
        if (json_object_get(names, "book")) {
            json_object_set_new(names, OUT_BOOK,
                                json_boolean(names_book(names, out)));
        }
        return names;
    }
    json_decref(names);
    names = json_object();
    bool is_old = is_of_old_release(out) && !has_foreign_grades(out);
    for (const struct output *at = outputs; at->name; at++) {
        json_object_set_new(names, at->name,
                            json_boolean(is_old && at->is_old_name));
    }
    /* Version 0.1 wrote none of these three. */
    if (!is_in_out(out, "feedback.zip", NULL) &&
        !is_in_out(out, "programs", NULL)) {
        json_object_del(names, OUT_BOOK);
    }
    return names;
}

bool out_folder_has_corrections(const char *out)
{
    json_auto_t *claimed = claimed_names(out);
    return member_flag(claimed, OUT_CORRECTIONS) &&
           is_in_out(out, OUT_CORRECTIONS, NULL);
}

/* The batch keeps the content of these two files before it replaces them. */
static bool is_own_input(const struct options *options, const char *name)
{
    const char *out = options->grade.out, *book = options->grade.gradebook;
    const struct decision_files *corrections = &options->grade.corrections;

    bool is = strcmp(name, OUT_BOOK) == 0 && book && is_in_out(out, name, book);
    for (int i = 0; i < corrections->count; i++) {
        is |= strcmp(name, OUT_CORRECTIONS) == 0 &&
              is_in_out(out, name, corrections->at[i]);
    }
    return is;
}

static bool will_write(const struct options *options, const char *name)
{
    return strcmp(name, OUT_BOOK) != 0 || options->grade.gradebook;
}

/* Otherwise a second batch would read what the first one has written. */
static bool survives(const char *out, const char *option, const char *path)
{
    for (const struct output *at = outputs; path && at->name; at++) {
        if (at->is_result && is_in_out(out, at->name, path)) {
            complain("%s %s: this batch would replace that file; name another "
                     "folder with --out",
                     option, path);
            return false;
        }
    }
    return true;
}

static bool inputs_survive(const struct options *options)
{
    const char *out = options->grade.out;
    bool ok = survives(out, "--class", options->grade.class_list) &&
              (is_own_input(options, OUT_BOOK) ||
               survives(out, "--gradebook", options->grade.gradebook));
    for (int i = 0; ok && i < options->grade.corrections.count; i++) {
        ok = survives(out, "--corrections", options->grade.corrections.at[i]);
    }
    for (int i = 0; ok && i < options->grade.extensions.count; i++) {
        ok = survives(out, "--extensions", options->grade.extensions.at[i]);
    }
    for (int i = 0; ok && i < options->grade.submitted_count; i++) {
        const char *given = options->grade.submitted[i];
        const char *equals = strchr(given, '=');
        /* Moodle's worksheet is also the list of times. */
        const char *path = equals ? equals + 1 : given;
        ok = (is_own_input(options, OUT_BOOK) &&
              is_in_out(out, OUT_BOOK, path)) ||
             survives(out, "--submitted", path);
    }
    return ok;
}

/* The options whose absence changes grades or removes a result. */
static json_t *given_options(const struct options *options)
{
    bool has_times = options->grade.submitted_count > 0;
    const char *const pairs[][2] = {
        {"--course", options->grade.course},
        {"--rubric", options->grade.rubric},
        {"--seal", options->grade.key},
        {"--submitted", has_times ? options->grade.submitted[0] : NULL},
        {"--zone", options->grade.zone},
        {"--class", options->grade.class_list},
        {"--gradebook", options->grade.gradebook},
    };
    json_t *given = json_object();
    for (size_t i = 0; i < countof(pairs); i++) {
        if (pairs[i][1]) {
            member_set_text(given, pairs[i][0], pairs[i][1]);
        }
    }
    return given;
}

static void remark_on_omission(const char *out, const char *option,
                               const char *value)
{
    remark(REMARK_INPUT, NULL,
           "the last batch in %s had %s %s, and this one does not; repeat the "
           "option if it should still apply, or use --again",
           out, option, value);
}

/* A whole command is the way to drop a file of extensions. */
static void remark_on_omitted_extensions(const struct options *options)
{
    const char *out = options->grade.out;
    const struct decision_files *given = &options->grade.extensions;
    json_t *pair, *command = out_folder_command(out);

    for (size_t i = 0; (pair = member_at(command, "options", i)); i++) {
        const char *value = out_folder_value(pair, "--extensions");
        OWNED char *path = value ? relocation_find(command, out, value) : NULL;
        bool is_omitted = path != NULL;
        for (int k = 0; is_omitted && k < given->count; k++) {
            is_omitted = !file_is_same(path, given->at[k]);
        }

        if (is_omitted) {
            remark_on_omission(out, "--extensions", value);
        }
    }
    json_decref(command);
}

/* Scripts of earlier releases may leave options out, so most get a warning. */
static bool forgets_no_course(const struct options *options, json_t *before)
{
    const char *out = options->grade.out, *name;
    const char *course = member_text(before, "--course");
    if (course[0] && !options->grade.course && !options->grade.rubric) {
        complain("--out %s was graded with --course %s; add that option, or "
                 "name another folder",
                 out, course);
        return false;
    }
    json_t *now = given_options(options), *value;
    json_object_foreach(before, name, value)
    {
        bool is_replaced =
            (strcmp(name, "--rubric") == 0 && options->grade.course) ||
            strcmp(name, "--course") == 0 || strcmp(name, "--extensions") == 0;
        if (json_is_string(value) && !json_object_get(now, name) &&
            !is_replaced) {
            remark_on_omission(out, name, json_string_value(value));
        }
    }
    json_decref(now);

    if (!options->grade.batch || !file_is_same(options->grade.batch, out)) {
        remark_on_omitted_extensions(options);
    }
    return true;
}

bool out_folder_is_usable(const struct options *options)
{
    const char *out = options->grade.out;
    json_auto_t *claimed = claimed_names(out);
    /* In a folder that no batch has used, even the book's name is a sign. */
    bool is_new = !member_flag(claimed, "reports");
    OWNED char *foreign = NULL;
    for (const struct output *at = outputs; at->name; at++) {
        if ((is_new || will_write(options, at->name)) &&
            !member_flag(claimed, at->name) && is_in_out(out, at->name, NULL) &&
            !is_own_input(options, at->name)) {
            text_add(&foreign, "%s%s", foreign ? ", " : "", at->name);
        }
    }
    if (foreign) {
        complain("--out %s holds %s, which no batch has written; %s", out,
                 foreign,
                 !is_new && strcmp(foreign, OUT_BOOK) == 0
                     ? "move that file away, or name it with --gradebook if it "
                       "is a new export"
                     : "name another folder");
    }
    return !foreign && inputs_survive(options) &&
           forgets_no_course(options, claimed);
}

static bool holds_export(const struct options *options)
{
    return is_own_input(options, OUT_BOOK) &&
           !out_folder_wrote_book(options->grade.out);
}

/* `stem` names the earlier versions of that copy. */
static bool copy_book(const char *out, const char *name, const char *stem)
{
    struct bytes content;
    OWNED char *path = text_of("%s/" OUT_BOOK, out);
    bool ok = file_read(path, SIZE_MAX, &content);
    if (!ok) {
        complain("cannot copy %s: %s", path, strerror(errno));
    }

    ok = ok && earlier_replace_copy(out, name, stem, content);
    if (ok) {
        remark(REMARK_NOTE, NULL, "%s is kept as %s/%s", path, out, name);
    }

    bytes_free(&content);
    return ok;
}

/* An earlier release recorded no hash, so the staff may have replaced its file.
 */
static bool holds_unproven_book(const json_t *claimed, const char *out)
{
    return member_flag(claimed, OUT_BOOK) &&
           !json_object_get(claimed, "book") && is_in_out(out, OUT_BOOK, NULL);
}

bool out_folder_claim(const struct options *options, json_t *command,
                      json_t *results)
{
    const char *out = options->grade.out;
    json_auto_t *before = claimed_names(out), *now = given_options(options);
    bool written = true;
    if (holds_export(options)) {
        written = copy_book(out, OUT_EXPORT, "gradebook-export");
        json_object_set_new(before, OUT_BOOK, json_true());
    } else if (holds_unproven_book(before, out)) {
        written = copy_book(out, "earlier/" OUT_BOOK, "gradebook");
    }

    for (const struct output *at = outputs; at->name; at++) {
        json_object_set_new(now, at->name,
                            json_boolean(will_write(options, at->name)));
    }
    json_object_set_new(now, "command", command);
    json_object_set_new(now, "finished", results);

    /* An interruption may leave the old book, which must then still be ours. */
    struct digest book =
        member_flag(before, OUT_BOOK) ? hash_of_book(out) : (struct digest){""};
    json_object_set_new(now, "book", json_pack("{s:s}", "hash", book.hex));

    /* If the disk is full, the last batch stays whole. */
    written = written && file_format(out, CLAIM, text_write_json, now);
    for (const struct output *at = outputs; written && at->name; at++) {
        if (at->is_result && member_flag(before, at->name)) {
            folder_clear(out, at->name);
        }
    }
    return written;
}

/* The value is borrowed. */
static bool amend_claim(const char *out, const char *member, json_t *value)
{
    json_auto_t *claim = read_claim(out);
    if (!json_is_object(claim)) {
        complain("%s/" CLAIM " was removed or damaged during the batch; give "
                 "the whole command again",
                 out);
        return false;
    }

    json_object_set(claim, member, value);
    return file_format(out, CLAIM, text_write_json, claim);
}

bool out_folder_write_book(const char *out, struct bytes content)
{
    json_auto_t *book = json_pack("{s:s}", "hash", digest_of(content).hex);
    return amend_claim(out, "book", book) && file_write(out, OUT_BOOK, content);
}

bool out_folder_finish(const char *out, json_t *results)
{
    return amend_claim(out, "finished", results);
}

json_t *out_folder_results(const char *out)
{
    json_auto_t *claim = read_claim(out);
    return json_incref(json_object_get(claim, "finished"));
}

json_t *out_folder_command(const char *out)
{
    const char *name;
    json_t *claim = read_claim(out), *value;
    json_t *command = json_incref(json_object_get(claim, "command"));
    if (json_is_object(claim) && !command) {
        json_t *pairs = json_array();
        json_object_foreach(claim, name, value)
        {
            if (json_is_string(value)) {
                json_array_append_new(pairs, json_pack("[s, O]", name, value));
            }
        }
        command = json_pack("{s:o}", "options", pairs);
    }
    json_decref(claim);
    return command;
}

const char *out_folder_value(const json_t *pair, const char *option)
{
    const char *name = json_string_value(json_array_get(pair, 0));
    return name && strcmp(name, option) == 0
               ? json_string_value(json_array_get(pair, 1))
               : NULL;
}

const char *out_folder_option(const json_t *command, const char *name)
{
    const char *last = NULL;
    const json_t *pair;
    for (size_t i = 0; (pair = member_at(command, "options", i)); i++) {
        const char *value = out_folder_value(pair, name);
        last = value ? value : last;
    }
    return last;
}

bool out_folder_has_link(const json_t *command)
{
    /* Since 0.10, a table that is called grades.csv is the staff's own. */
    if (json_object_get(command, "inputs")) {
        return false;
    }

    const json_t *pair;
    bool has = out_folder_option(command, "--previous") != NULL;
    for (size_t i = 0; (pair = member_at(command, "options", i)); i++) {
        const char *value = out_folder_value(pair, "--submitted");
        value = value ? value : out_folder_value(pair, "--extensions");
        has |= value && fnmatch("?(*[=/])grades.csv", value, FNM_EXTMATCH) == 0;
    }
    return has;
}
