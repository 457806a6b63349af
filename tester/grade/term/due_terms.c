/* due_terms.c - the terms on which one deadline is graded.
 * Layer: tester/grade/term. See due_terms.h. */
#include "tester/grade/term/due_terms.h"

#include <inttypes.h>
#include <string.h>

#include "base/owned.h"
#include "tester/grade/candidate.h"
#include "tester/grade/kept_rubric.h"
#include "tester/grade/precedence.h"
#include "tester/grade/revision.h"
#include "tester/grade/term/owners.h"
#include "tester/grade/term/strict.h"
#include "tester/run/setup/selection.h"
#include "tester/util/text.h"

bool (*due_terms_store)(const char *name, const char *value,
                        struct options *options);

/* An import is still reading its batch, and takes all tests of the kept rubric.
 */
static bool choose_tests(struct due_terms *own, const struct term *term,
                         const struct due *due, struct options *options)
{
    precedence_mark_basic(&own->lab, options);
    if (due->part) {
        words_add(&own->names, due->part);
    }
    if (due->recorded && !due->tests) {
        return true;
    }

    options->term.tests = &own->tests;
    if (!owners_list(term, due, &own->lab, &own->tests)) {
        return false;
    }

    bool has_any = own->is_pinned || due_is_converted(due);
    for (size_t i = 0; !has_any && i < own->lab.count; i++) {
        has_any = words_have(own->tests.own, own->lab.items[i].name);
    }
    if (!has_any) {
        complain("no test is left for the deadline %s, since %s has none, or "
                 "other deadlines have them all; move its folders out of the "
                 "course",
                 due->name, term->course.path);
    }
    return has_any;
}

/* A failure shows its seed. That must tell nothing about the seeds of a hidden
 * test, of another deadline, or of an autograder. */
static bool derive_seeds(struct due_terms *own, const struct term *term,
                         const struct due *due)
{
    if (!own->lab.secret) {
        complain("%s has no \"secret\", so students could know the seeds; set "
                 "it to a long random text",
                 term->course.path);
        return false;
    }

    for (int is_open = 0; is_open < 2; is_open++) {
        OWNED char *text =
            text_of("deadline %s/%s %d %s", due->lab,
                    due->part ? due->part : "", is_open, own->lab.secret);
        own->first_seeds[is_open] = rubric_seed_of(text);
    }
    return true;
}

/* The caller owns it. */
static json_t *this_grader(void)
{
    json_t *grader =
        json_pack("{s:s, s:s}", "program", "raftlab " RAFTLAB_VERSION, "build",
                  terms_this_build());
    member_set_text(grader, "cc", candidate_compiler_for(false).name);
    member_set_text(grader, "c++", candidate_compiler_for(true).name);
    return grader;
}

/* A machine without a compiler can still score the earlier runs. */
static bool is_this_grader(const json_t *grader)
{
    const char *name;
    json_t *value, *own = this_grader();
    bool is = json_object_get(grader, "build") != NULL;
    json_object_foreach(own, name, value)
    {
        const json_t *recorded = json_object_get(grader, name);
        is &= !recorded || json_equal(recorded, value);
    }
    json_decref(own);
    return is;
}

static bool is_asked_to_rerun(const struct term *term, const struct due *due)
{
    const char *name = term->options->term.rerun;
    const struct due *named = name ? term_find(term, name) : NULL;
    return named == due ||
           (named && !named->part && strcmp(named->lab, due->lab) == 0);
}

bool due_terms_recall(const json_t *deadline, uint64_t first_seeds[2],
                      struct options *options)
{
    for (size_t i = 0; i < 2; i++) {
        const char *seed =
            json_string_value(member_at(deadline, "first_seeds", i));
        if (seed) {
            options_number(seed, &first_seeds[i]);
        }
    }
    options->term.first_seeds = first_seeds;

    const char *name;
    json_t *value, *kept = json_object_get(deadline, "options");
    json_object_foreach(kept, name, value)
    {
        if (!due_terms_store(name, json_string_value(value), options)) {
            return false;
        }
    }
    return true;
}

static bool pin(struct due_terms *own, const struct term *term,
                const struct due *due, struct options *options)
{
    const char *hash = member_text(own->recorded, "rubric_hash");
    own->kept = kept_rubric_path(own->out, hash);
    if (!own->kept) {
        complain("%s/rubrics/%s.json is gone; restore it from a backup, or run "
                 "the tests again with --rerun %s",
                 own->out, hash, due->name);
        return false;
    }

    options->grade.kept_rubric = own->kept;
    options->grade.names_recalled = true;
    own->definition =
        term->is_converting
            ? revision_definition(&term->course, due->lab)
            : json_incref(json_object_get(own->recorded, "definition"));
    options->term.definition = own->definition;
    return true;
}

bool due_terms_open(struct due_terms *own, const struct term *term,
                    const struct due *due)
{
    *own = (struct due_terms){.is_rerun = is_asked_to_rerun(term, due),
                              .out = term_record_of(term, due),
                              .recorded = json_copy(due->recorded)};
    if (own->is_rerun) {
        json_object_del(own->recorded, "options");
    }
    own->is_pinned =
        due->recorded && !own->is_rerun &&
        (member_flag(due->recorded, "is_pinned") ||
         !is_this_grader(json_object_get(due->recorded, "grader")));

    struct options options = *term->options;
    options.grade.lab = due->lab;
    options.grade.out = own->out;
    options.grade.expand = true; /* the lab's warnings are printed only once */
    options.term.deadline = due->name;
    options.term.is_converted = due_is_converted(due);
    options.term.is_strict = due_is_strict(due);
    if (!selection_rubric(&options, &own->lab) ||
        !choose_tests(own, term, due, &options) ||
        !derive_seeds(own, term, due) ||
        !due_terms_recall(own->recorded, own->first_seeds, &options) ||
        (own->is_pinned && !pin(own, term, due, &options))) {
        return false;
    }

    options.names = own->names.at;
    options.name_count = own->names.count;
    if (!terms_open(&own->terms, &options)) {
        return false;
    }

    own->terms.rubric.is_strict = due_is_strict(due); /* also a kept one */
    return true;
}

void due_terms_close(struct due_terms *own)
{
    terms_close(&own->terms);
    rubric_free(&own->lab);
    free(own->tests.own.at);
    free(own->tests.earlier.at);
    free(own->names.at);
    free(own->out);
    free(own->kept);
    json_decref(own->recorded);
    json_decref(own->definition);
}

json_t *due_terms_tests(const struct due_terms *own)
{
    const struct rubric *rubric = &own->terms.rubric;
    json_t *tests = json_object();
    for (size_t i = 0; i < rubric->count; i++) {
        if (!rubric->items[i].prerequisite) {
            member_set_text(tests, rubric->items[i].name,
                            rubric->items[i].part);
        }
    }
    return tests;
}

void due_terms_record(const struct due_terms *own, const struct term *term,
                      json_t *deadline)
{
    const char *lab = own->terms.options.grade.lab;
    member_set_text(deadline, "rubric_hash", own->terms.hash.hex);
    json_object_set_new(deadline, "definition",
                        revision_definition(&term->course, lab));
    json_object_set_new(
        deadline, "first_seeds",
        json_pack("[o, o]", json_sprintf("%" PRIu64, own->first_seeds[0]),
                  json_sprintf("%" PRIu64, own->first_seeds[1])));

    if (!own->is_pinned) {
        json_object_set_new(deadline, "grader", this_grader());
        json_object_del(deadline, "is_pinned");
        json_object_del(deadline, "options");
    }
}
