/* old_batch.c - reads the folder of a batch of any release, for the importer.
 * Layer: tester/grade/term. See old_batch.h. */
#include "tester/grade/term/old_batch.h"

#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/relocation.h"
#include "tester/grade/class/results.h"
#include "tester/grade/earlier.h"
#include "tester/grade/kept_rubric.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

bool old_batch_has_record(const struct old_batch *batch)
{
    return member_flag(batch->command, "keeps_record");
}

bool old_batch_has_extensions(const struct old_batch *batch)
{
    return old_batch_has_record(batch) ||
           json_object_get(batch->results, "extensions");
}

struct hash old_batch_mark(const char *folder)
{
    OWNED char *path = text_of("%s/grades.csv", folder);
    return hash_file_or_empty(path);
}

char *old_batch_find(const struct old_batch *batch, const char *path)
{
    char *found =
        path ? relocation_find(batch->command, batch->folder, path) : NULL;
    if (found && access(found, F_OK) != 0) {
        free(found);
        return NULL;
    }
    return found;
}

/* A copy that lacks the hidden files looks like a batch of version 0.2. */
static bool is_whole(const struct old_batch *batch)
{
    const char *flaw = NULL;
    if (!file_exists(batch->folder, "grades.csv")) {
        flaw =
            batch->command
                ? "its last batch did not finish; resume it with the raftlab "
                  "in its folder programs"
                : "it has no grades.csv; name the --out folder of a batch";
    } else if (!batch->report) {
        flaw = "it has no report of a graded submission";
    } else if (!batch->command &&
               !member_is(batch->report, "program", "raftlab 0.1") &&
               !member_is(batch->report, "program", "raftlab 0.2")) {
        flaw = "its hidden file .batch.json is missing or damaged; name the "
               "original folder, or a copy that 'cp -a' has made";
    }

    if (flaw) {
        complain("cannot import %s: %s", batch->folder, flaw);
    }
    return !flaw;
}

static const char *lab_of(const struct old_batch *batch, struct course *course)
{
    const char *lab = out_folder_option(batch->command, "--lab");
    lab = lab ? lab : kept_rubric_lab(course, batch->rubric);
    lab = course_lab(course, lab);
    if (!lab) {
        complain("cannot tell to which lab of %s the batch in %s belongs; give "
                 "the course that lab, with the rubric that the batch had",
                 course->path, batch->folder);
    }
    return lab;
}

static bool is_named(const struct old_batch *batch, const char *part)
{
    const json_t *name;
    bool is = false;
    for (size_t i = 0; (name = member_at(batch->command, "names", i)); i++) {
        is |=
            json_is_string(name) && strcmp(json_string_value(name), part) == 0;
    }
    return is;
}

/* A part such as "strict" has no deadline of its own. */
static bool follows_others(const struct old_batch *batch, const char *part)
{
    const json_t *parts = json_object_get(batch->rubric, "parts");
    return json_object_get(
        member_at(element_with(parts, "name", part), "tests", 0), "needs");
}

/* It is the last part that the command named. A command that named none shows
 * by its tests whether it graded the whole lab. */
static struct due *due_of(const struct old_batch *batch,
                          const struct term *term, const char *lab)
{
    const json_t *tests = json_object_get(batch->report, "tests");
    struct due *named = NULL, *last = NULL, *whole = NULL;
    bool lacks_part = false;
    for (struct due *due = term->dues; due < term->dues + term->count; due++) {
        if (strcmp(due->lab, lab) != 0 || !due->part) {
            whole = strcmp(due->lab, lab) == 0 ? due : whole;
            continue;
        }

        lacks_part |= !element_with(tests, "part", due->part);
        last = lacks_part ? last : due;
        if (is_named(batch, due->part) &&
            !(named && lacks_part && follows_others(batch, due->part))) {
            named = due;
        }
    }
    return named ? named : lacks_part && last ? last : whole;
}

bool old_batch_open(struct old_batch *batch, const struct term *term,
                    const char *folder)
{
    *batch = (struct old_batch){folder, out_folder_command(folder),
                                .results = results_read(folder)};
    const char *hash =
        member_text(json_object_get(batch->results, "terms"), "rubric_hash");
    char *path = kept_rubric_path(folder, hash);
    batch->rubric = path ? file_json(path) : NULL;
    batch->report = earlier_report_with_hash(folder, hash);
    free(path);

    struct course course = term->course;
    const char *lab = is_whole(batch) ? lab_of(batch, &course) : NULL;
    batch->due = lab ? due_of(batch, term, lab) : NULL;
    return batch->due != NULL;
}

void old_batch_free(struct old_batch *batch)
{
    json_decref(batch->command);
    json_decref(batch->results);
    json_decref(batch->rubric);
    json_decref(batch->report);
}
