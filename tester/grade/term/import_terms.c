/* import_terms.c - recovers the terms on which a batch has graded.
 * Layer: tester/grade/term. See import_terms.h. */
#include "tester/grade/term/import_terms.h"

#include "base/owned.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/kept_rubric.h"
#include "tester/grade/revision.h"
#include "tester/run/setup/selection.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* ---- Seeds and options ----------------------------------------------------*/

/* A test runs its seeds in order. */
static json_t *first_seeds_of(const json_t *report)
{
    json_t *seeds = json_pack("[n, n]");
    const json_t *row;
    for (size_t i = 0; (row = member_at(report, "tests", i)); i++) {
        bool is_open =
            member_is(row, "feedback", feedback_words[FEEDBACK_MESSAGE]) ||
            member_is(row, "feedback", feedback_words[FEEDBACK_PICTURE]);
        json_t *seed = json_object_get(member_at(row, "runs", 0), "seed");
        if (json_is_string(seed) &&
            json_is_null(json_array_get(seeds, is_open))) {
            json_array_set(seeds, is_open, seed);
        }
    }
    return seeds;
}

/* The report that the batch has in hand may be that of code which never ran. */
static json_t *seeds_of(const struct old_batch *batch)
{
    json_t *seeds = first_seeds_of(batch->report);
    struct listing reports = listing_of(text_of("%s/reports", batch->folder));
    for (int i = 0;
         i < reports.count && (json_is_null(json_array_get(seeds, 0)) ||
                               json_is_null(json_array_get(seeds, 1)));
         i++) {
        OWNED char *path = text_of("%s/%s/report.json", reports.path,
                                   reports.entries[i]->d_name);
        json_auto_t *report = file_json(path), *own = first_seeds_of(report);
        for (size_t k = 0; k < 2; k++) {
            if (json_is_null(json_array_get(seeds, k))) {
                json_array_set(seeds, k, json_array_get(own, k));
            }
        }
    }
    listing_free(&reports);
    return seeds;
}

json_t *import_terms_deadline(const struct term *term,
                              const struct old_batch *batch)
{
    static const char *const options[] = {
        "--seeds",      "--search", "--policy",
        "--time-limit", "--race",   "--every-access",
        "--verify",     "--zone",   NULL};
    const struct due *due = batch->due;
    json_t *kept = json_object(), *grader = json_object();
    for (const char *const *name = options; *name; name++) {
        const char *value = out_folder_option(batch->command, *name);
        json_object_set_new(kept, *name, value ? json_string(value) : NULL);
    }
    members_copy(grader, batch->report,
                 (const char *[]){"program", "build", NULL});
    member_set_text(grader, "cc", member_text(batch->report, "built_with"));

    return json_pack("{s:s, s:s, s:s, s:o, s:o, s:o, s:o, s:b, s:{}, s:[]}",
                     "name", due->name, "lab", due->lab, "rubric_hash",
                     member_text(batch->report, "rubric_hash"), "definition",
                     revision_definition(&term->course, due->lab),
                     "first_seeds", seeds_of(batch), "options", kept, "grader",
                     grader, "is_pinned", true, "uploads", "people");
}

/* ---- The rubric -----------------------------------------------------------*/

/* Version 0.1 kept no rubric. Its reports have the tests and their points, and
 * the course has the rest. NULL: a line says why that is not possible. */
static json_t *rubric_from_course(const struct term *term,
                                  const struct old_batch *batch)
{
    struct options options = *term->options;
    struct rubric rubric = {.count = 0};
    const json_t *tests = json_object_get(batch->report, "tests");
    options.grade.lab = batch->due->lab;
    options.grade.expand = true;
    bool is_read = selection_rubric(&options, &rubric);

    size_t kept = 0;
    for (size_t i = 0; is_read && i < rubric.count; i++) {
        const json_t *row = element_with(tests, "name", rubric.items[i].name);
        if (row) {
            rubric.items[kept] = rubric.items[i];
            rubric.items[kept++].points = member_number(row, "max_score");
        }
    }
    rubric.count = kept;
    rubric.dialect = DIALECT_UNRECORDED; /* whatever the course has now */

    json_t *expanded =
        kept == json_array_size(tests) ? rubric_expanded(&rubric) : NULL;
    if (is_read && !expanded) {
        complain(
            "%s has kept no rubric, and the lab %s lacks some of its tests; "
            "name the batch's rubric for that lab in %s",
            batch->folder, batch->due->lab, term->course.path);
    }
    json_object_del(expanded, "secret");
    rubric_free(&rubric);
    return expanded;
}

/* Before 0.10, a kept rubric had only the paths of its scenarios. */
static bool keep_scenario(const struct old_batch *batch, const char *scenario,
                          const char *folder, const char *rubric)
{
    OWNED char *copy = kept_rubric_scenario(rubric, scenario);
    OWNED char *found = old_batch_find(batch, scenario);
    found = found
                ? found
                : text_of("%s/../%s", batch->folder, text_base_name(scenario));

    struct bytes content = {NULL, 0};
    bool ok = file_exists(folder, copy) ||
              !file_read(found, SIZE_MAX, &content) ||
              file_write(folder, copy, content);
    bytes_free(&content);
    return ok;
}

bool import_terms_rubric(const struct term *term, const struct old_batch *batch,
                         const char *folder)
{
    OWNED char *name =
        text_of("rubrics/%s.json", member_text(batch->report, "rubric_hash"));
    json_auto_t *rubric = batch->rubric ? json_incref(batch->rubric)
                                        : rubric_from_course(term, batch);
    bool ok = rubric && file_format(folder, name, text_write_json, rubric);

    const json_t *part, *row;
    for (size_t i = 0; (part = member_at(rubric, "parts", i)); i++) {
        for (size_t k = 0; ok && (row = member_at(part, "tests", k)); k++) {
            ok = !json_object_get(row, "scenario") ||
                 keep_scenario(batch, member_text(row, "scenario"), folder,
                               name);
        }
    }

    return ok;
}
