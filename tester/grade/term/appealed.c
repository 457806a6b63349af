/* appealed.c - finds the staff's own copy of a grade that a student disputes.
 * Layer: tester/grade/term. See appealed.h. */
#include "tester/grade/term/appealed.h"

#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/earlier.h"
#include "tester/grade/kept_rubric.h"
#include "tester/grade/revision.h"
#include "tester/grade/term/due_terms.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

static bool has_same_runs(const json_t *report, const void *claim)
{
    return member_is(report, "sources_hash",
                     member_text(claim, "sources_hash")) &&
           member_is(report, "rubric_hash", member_text(claim, "rubric_hash"));
}

static bool has_same_score(const json_t *report, const void *claim)
{
    return has_same_runs(report, claim) &&
           member_is(report, "submitted", member_text(claim, "submitted")) &&
           member_number(report, "points_earned") ==
               member_number(claim, "points_earned") &&
           member_number(report, "score") == member_number(claim, "score");
}

static json_t *report_on(const char *name, const char *out, const json_t *claim,
                         char **folder)
{
    if (name[0] == '\0' || name[0] == '.' || strchr(name, '/')) {
        return NULL;
    }

    json_t *report =
        earlier_find_report(out, name, has_same_score, claim, folder);
    return report
               ? report
               : earlier_find_report(out, name, has_same_runs, claim, folder);
}

json_t *appealed_report(const char *out, const json_t *claim, char **folder)
{
    if (json_object_get(claim, "student") ||
        !member_is(claim, "program", "raftlab 0.1")) {
        return report_on(member_text(claim, "student"), out, claim, folder);
    }

    /* That version wrote no name into a report. */
    json_t *report = NULL;
    struct listing reports = listing_of(text_of("%s/reports", out));
    for (int i = 0; !report && i < reports.count; i++) {
        report = earlier_find_report(out, reports.entries[i]->d_name,
                                     has_same_score, claim, folder);
    }
    listing_free(&reports);
    return report;
}

char *appealed_course(const char *folder)
{
    char *course = text_of("%s/../..", folder), *real = realpath(course, NULL);
    free(course);
    if (real &&
        (file_exists(folder, ".batch.json") ||
         !file_exists(real, COURSE_FILE) || !file_exists(real, TERM_RECORD))) {
        free(real);
        return NULL;
    }
    return real;
}

/* The path of that code in the record, or "". The caller frees it. */
static char *sources_of(const json_t *deadline, const json_t *claim,
                        const char *out)
{
    const char *hash = member_text(claim, "sources_hash");
    const json_t *upload = json_object_get(json_object_get(deadline, "uploads"),
                                           member_text(claim, "student"));
    const json_t *old;
    upload = member_is(upload, "sources_hash", hash) ? upload : NULL;
    for (size_t i = 0; !json_object_get(upload, "content") &&
                       (old = member_at(deadline, "replaced", i));
         i++) {
        upload = member_is(old, "sources_hash", hash) ? old : NULL;
    }

    OWNED char *sources = text_of("%s/" TERM_SOURCES, out);
    return deadline_sources(upload, sources);
}

static bool recall_deadline(const struct term *term, const struct due *due,
                            const json_t *claim, struct options *options)
{
    /* The options borrow these until the program ends. */
    static uint64_t first_seeds[2];
    static char *out, *sources, *rubric;
    static json_t *definition;
    out = term_record_of(term, due);
    sources = sources_of(due->recorded, claim, out);
    rubric = kept_rubric_path(out, member_text(claim, "rubric_hash"));
    definition = revision_definition(&term->course, due->lab);

    options->grade.batch = out;
    options->grade.lab = due->lab;
    options->grade.kept_rubric = rubric;
    options->grade.names_recalled = true;
    options->name_count = 1;
    options->term.deadline = due->name;
    options->term.definition = definition;
    options->impl = options->impl || !sources[0] ? options->impl : sources;
    return due_terms_recall(due->recorded, first_seeds, options);
}

bool appealed_recall(const json_t *claim, struct options *options)
{
    static struct term term;
    if (!file_exists(options->grade.course, TERM_RECORD)) {
        return true;
    }
    if (!term_open(&term, options, NULL)) {
        return false;
    }

    for (const struct due *due = term.dues; due < term.dues + term.count;
         due++) {
        char *out = term_record_of(&term, due);
        char *rubric = kept_rubric_path(out, member_text(claim, "rubric_hash"));
        bool is_own = due->recorded && rubric;
        free(rubric);
        free(out);
        if (is_own) {
            return recall_deadline(&term, due, claim, options);
        }
    }
    return true;
}
