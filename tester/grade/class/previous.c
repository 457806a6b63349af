/* previous.c - finds the batches that came before this one in a term.
 * Layer: tester/grade/class. See previous.h. */
#include "tester/grade/class/previous.h"

#include <string.h>
#include <unistd.h>

#include "tester/grade/class/ledger.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/moves.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/records.h"
#include "tester/grade/class/results.h"
#include "tester/grade/earlier.h"
#include "tester/grade/remarks.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

#define GRADES "grades.csv"

struct search {
    struct previous *found;
    const struct terms *terms;
    json_t
        *open; /* the set of the grades of this batch and of those on the way */
};

/* The value of a recorded pair if it is for this option; otherwise NULL. */
static const char *value_of(const json_t *pair, const char *option)
{
    const char *name = json_string_value(json_array_get(pair, 0));
    return name && strcmp(name, option) == 0
               ? json_string_value(json_array_get(pair, 1))
               : NULL;
}

const char *previous_option(const struct previous_batch *batch,
                            const char *name)
{
    const char *last = NULL;
    const json_t *pair;
    for (size_t i = 0; (pair = member_at(batch->command, "options", i)); i++) {
        last = value_of(pair, name) ? value_of(pair, name) : last;
    }
    return last;
}

struct previous_batch *previous_with_grades(struct previous *previous,
                                            const char *path)
{
    struct previous_batch *found = NULL;
    char *real = realpath(path, NULL);
    for (size_t i = 0; real && i < previous->count; i++) {
        found = strcmp(previous->at[i].grades, real) == 0 ? &previous->at[i]
                                                          : found;
    }
    free(real);
    return found;
}

/* ---- One batch ----------------------------------------------------------*/

static char *label_of(const char *path)
{
    char *here = getcwd(NULL, 0);
    const char *rest = here ? moves_below(path, here) : NULL;
    free(here);
    return lab_xstrdup(rest && rest[0] ? rest + 1 : path);
}

static struct previous_batch batch_of(const char *grades)
{
    struct previous_batch batch = {.grades = lab_xstrdup(grades),
                                   .parts = json_object()};
    const char *name = text_base_name(grades);
    if (strcmp(name, GRADES) == 0) {
        batch.folder = text_of("%.*s", (int)(name - 1 - grades), grades);
        batch.command = out_folder_command(batch.folder);
        batch.results = results_read(batch.folder);
    }
    batch.label = label_of(batch.folder ? batch.folder : grades);
    return batch;
}

static void batch_free(struct previous_batch *batch)
{
    free(batch->grades);
    free(batch->label);
    free(batch->folder);
    json_decref(batch->command);
    json_decref(batch->results);
    json_decref(batch->parts);
}

/* Two labs may call their parts alike, so the tests decide where a rubric does
 * not name its lab. */
static bool is_same_lab(const struct previous_batch *batch,
                        const struct terms *terms)
{
    const struct rubric *rubric = &terms->rubric;
    const char *lab = rubric->lab ? rubric->lab : terms->options.grade.lab;
    const char *then = previous_option(batch, "--lab");
    if (lab && then) {
        return strcmp(lab, then) == 0;
    }

    const char *hash =
        member_text(json_object_get(batch->results, "terms"), "rubric_hash");
    json_t *report =
        batch->folder ? earlier_report_with_hash(batch->folder, hash) : NULL;
    const json_t *row;
    bool is = !report;
    for (size_t i = 0; (row = member_at(report, "tests", i)); i++) {
        is |= json_object_get(rubric->named, member_text(row, "name")) &&
              ledger_part(rubric, member_text(row, "part"));
    }
    json_decref(report);
    return is;
}

/* ---- From batch to batch ------------------------------------------------*/

static bool follow_options(struct search *search, struct previous_batch *from);

/* `from` has named these grades for a part, or with NULL as a whole. */
static bool add(struct search *search, struct previous_batch *from,
                const char *grades, const char *part)
{
    struct previous *found = search->found;
    struct previous_batch *batch = previous_with_grades(found, grades);
    if (!batch &&
        found->count + json_object_size(search->open) >= PREVIOUS_MAX) {
        complain("a term can have at most %d batches; to begin another, pass "
                 "the last grades.csv to --extensions",
                 PREVIOUS_MAX);
        return false;
    }

    if (!batch) {
        struct previous_batch next = batch_of(grades);
        next.is_same_lab =
            part ? from->is_same_lab : is_same_lab(&next, search->terms);
        json_object_set_new_nocheck(search->open, grades, json_true());
        bool followed = follow_options(search, &next);
        json_object_del(search->open, grades);

        batch = &found->at[found->count++];
        *batch = next;
        if (!followed) {
            return false;
        }
    }

    from->ancestors |= batch->ancestors | UINT64_C(1) << (batch - found->at);
    batch->is_whole |= !part;
    if (part) {
        json_object_set_new(batch->parts, part, json_true());
    }
    return true;
}

/* The real path of an input, for the caller to free; NULL if it is gone. After
 * a whole term has been copied, the copy's batches belong together. */
static char *locate(const struct previous_batch *from, const char *path)
{
    if (!from->folder) {
        return realpath(path, NULL);
    }

    struct places places = moves_places(from->command, from->folder, path);
    char *real = realpath(places.moved, NULL);
    real = real ? real : realpath(places.old, NULL);
    free(places.moved);
    free(places.old);
    return real;
}

static bool follow_previous(struct search *search, struct previous_batch *from,
                            const char *value)
{
    char *folder = locate(from, value);
    char *path = folder ? text_of("%s/" GRADES, folder) : NULL;
    char *grades = path ? realpath(path, NULL) : NULL;

    const char *flaw = NULL;
    if (path && json_object_get(search->open, grades ? grades : path)) {
        flaw = "a batch cannot follow itself; give each deadline a folder of "
               "its own";
    } else if (!folder && from->folder) {
        flaw = "that folder is gone; restore it, or regrade with its new name";
    } else if (!grades) {
        flaw = "no batch has finished there; name the --out folder of one that "
               "has";
    }
    if (flaw) {
        complain("%s%s--previous %s: %s", from->folder ? from->label : "",
                 from->folder ? " was graded with " : "", value, flaw);
    }

    bool ok = !flaw && add(search, from, grades, NULL);
    free(grades);
    free(path);
    free(folder);
    return ok;
}

/* Earlier releases needed only the files on the command line, so other grades
 * that are gone are no error. */
static bool follow_submitted(struct search *search, struct previous_batch *from,
                             const char *part, const char *value)
{
    char *path = locate(from, value);
    struct table table = {.path = NULL};
    bool ok = true;

    if (path && !json_object_get(search->open, path)) {
        ok = text_ends_with(value, ".json") ||
             (table_read(&table, path, HEADINGS_OF_PEOPLE) &&
              (!matching_is_grades(&table) || add(search, from, path, part)));
    } else if (from->folder && strcmp(text_base_name(value), GRADES) == 0) {
        remark(REMARK_NOT_CARRIED, NULL,
               "%s took the times of part %s from %s, which is gone; restore "
               "it, or make sure that --submitted %s=FILE names its new place",
               from->label, part, value, part);
    }

    table_free(&table);
    free(path);
    return ok;
}

static bool follow_part(struct search *search, struct previous_batch *from,
                        const char *part)
{
    const json_t *pair;
    bool ok = true;
    for (size_t i = 0; ok && (pair = member_at(from->command, "options", i));
         i++) {
        const char *value = value_of(pair, "--submitted");
        if (value) {
            struct submitted given = records_split_submitted(value);
            ok = strcasecmp(given.part, part) != 0 ||
                 follow_submitted(search, from, part, given.when);
            free(given.part);
        }
    }
    return ok;
}

/* The rubric's order of parts is the term's, whatever that of the options. */
static bool follow_options(struct search *search, struct previous_batch *from)
{
    const char *folder = previous_option(from, "--previous");
    bool ok = !folder || follow_previous(search, from, folder);

    const json_t *part, *documents = search->terms->rubric.documents;
    for (size_t i = 0; from->is_same_lab && i < json_array_size(documents);
         i++) {
        for (size_t k = 0;
             ok && (part = member_at(json_array_get(documents, i), "parts", k));
             k++) {
            ok = follow_part(search, from, member_text(part, "name"));
        }
    }
    return ok;
}

static void add_pair(json_t *pairs, const char *option, const char *value)
{
    if (value) {
        json_array_append_new(
            pairs, json_pack("[s, o]", option, json_string_nocheck(value)));
    }
}

bool previous_find(struct previous *previous, const struct terms *terms)
{
    const struct options *options = &terms->options;
    json_t *pairs = json_array();
    add_pair(pairs, "--previous", options->grade.previous);
    for (int i = 0; i < options->grade.submitted_count; i++) {
        add_pair(pairs, "--submitted", options->grade.submitted[i]);
    }
    struct previous_batch self = {
        .command = json_pack("{s:o}", "options", pairs), .is_same_lab = true};

    struct search search = {previous, terms, json_object()};
    self.grades =
        options->grade.out ? realpath(options->grade.out, NULL) : NULL;
    if (self.grades) {
        text_add(&self.grades, "/" GRADES);
        json_object_set_new_nocheck(search.open, self.grades, json_true());
    }

    previous->count = 0;
    bool ok = follow_options(&search, &self);
    json_decref(search.open);
    batch_free(&self);
    return ok;
}

void previous_free(struct previous *previous)
{
    for (size_t i = 0; i < previous->count; i++) {
        batch_free(&previous->at[i]);
    }
    previous->count = 0;
}
