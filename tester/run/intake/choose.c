/* choose.c - decides which sources of an upload make up the solution.
 * Layer: tester/run/intake. See choose.h.
 *
 * There are three steps. Each lab gets one main file. The files beside a main
 * file join it, unless they clash with what is chosen. Finally, as a linker
 * would, we add files that define something that is still missing. */
#include "tester/run/intake/choose.h"

#include <limits.h>
#include <string.h>

#include "tester/run/intake/chooser.h"
#include "tester/run/intake/names.h"
#include "tester/util/text.h"

/* ---- Step 2: the files beside them --------------------------------------*/

static void take_neighbours(struct chooser *chooser, const struct source *main,
                            bool copies)
{
    for (size_t i = 0; i < chooser->tree->count; i++) {
        struct source *source = &chooser->tree->at[i];
        if (!source_is_candidate(source) ||
            !sources_share_folder(source, main) ||
            source_is_copy(source) != copies || source_is_program(source) ||
            source_roles(source) ||
            name_is_spare(text_base_name(source->name)) ||
            !chooser_rubric_names(chooser, source->name)) {
            continue;
        }
        const struct source *other = chooser_clash(chooser, source);
        if (!other) {
            chooser_take(chooser, source, true);
        } else if (!other->is_main && source_is_copy(other) == copies) {
            chooser_doubt_between(chooser, other, source);
        }
    }
}

/* No file has the lab's functions. Compile the topmost one anyway, so that the
 * compiler or the loader says what is wrong. */
static void take_topmost(struct chooser *chooser)
{
    struct source *top = NULL;
    for (size_t i = 0; i < chooser->tree->count; i++) {
        struct source *source = &chooser->tree->at[i];
        if (source->use == SOURCE_COMPILED) {
            return;
        }
        if (source_is_candidate(source) &&
            (!top ||
             name_depth(source->name) + 1000 * source_is_program(source) <
                 name_depth(top->name) + 1000 * source_is_program(top))) {
            top = source;
        }
    }
    if (top) {
        top->is_main = true;
        chooser_take(chooser, top, true);
    }
}

/* ---- Step 3: what is still missing --------------------------------------*/

/* An upload lacks the header of a lab on labapi/, which may declare functions
 * such as paxos_start(). */
static bool is_declared(const struct chooser *chooser, const char *name)
{
    bool is = json_object_get(chooser->declared, name) != NULL;
    for (const struct lab *lab = all_labs(); !is && lab->name; lab++) {
        is = role_is_own(lab->role & chooser->settled) &&
             strncmp(name, lab_function(lab),
                     strlen(lab_function(lab)) - strlen("make")) == 0;
    }
    return is;
}

static bool is_wanted(const struct chooser *chooser,
                      const struct source *source)
{
    json_t *own = source->outline.defines;
    for (void *at = json_object_iter(own); at;
         at = json_object_iter_next(own, at)) {
        const char *name = json_object_iter_key(at);
        if (is_declared(chooser, name) &&
            json_object_get(chooser->mentioned, name) &&
            !json_object_get(chooser->defined, name)) {
            return !(source_roles(source) & chooser->settled);
        }
    }
    return false;
}

/* Lower is better. */
static int rank_as_helper(const struct chooser *chooser,
                          const struct source *source)
{
    const struct lab *lab = lab_of_folder(source->name);
    bool is_foreign = lab && (!(lab->role & chooser->settled) ||
                              lab_is_other_raft(chooser->assignment, lab));
    return 4000 * is_foreign + 2000 * name_is_spare(source->name) +
           2 * name_depth(source->name) + source_is_copy(source);
}

static bool take_one_that_is_wanted(struct chooser *chooser)
{
    struct source *best = NULL;
    struct source *first = chooser->tree->at,
                  *end = first + chooser->tree->count;
    int lowest = INT_MAX;
    for (struct source *source = first; source < end; source++) {
        if (source_is_candidate(source) && is_wanted(chooser, source) &&
            rank_as_helper(chooser, source) < lowest &&
            !chooser_clash(chooser, source)) {
            best = source;
            lowest = rank_as_helper(chooser, source);
        }
    }
    if (!best) {
        return false;
    }
    chooser_take(chooser, best, true);
    for (struct source *source = first; source < end; source++) {
        if (source_is_candidate(source) && !source_is_program(source) &&
            rank_as_helper(chooser, source) == lowest &&
            chooser_clash(chooser, source) == best) {
            chooser_doubt_between(chooser, best, source);
        }
    }
    return true;
}

static void explain(const struct chooser *chooser, struct source *source)
{
    const char *why = "the solution does not use it";
    const struct lab *lab = lab_of_folder(source->name);
    bool is_foreign =
        (lab && !(lab->role & chooser->settled)) ||
        (lab && lab_is_full(lab) != chooser->assignment->is_full &&
         lab->role == ROLE_RAFT) ||
        (source_roles(source) & ~chooser->settled);
    if (!source_is_candidate(source)) {
        why = "nothing that is compiled includes it";
    } else if (source_is_untouched(source)) {
        why = "it is an unchanged skeleton or example";
    } else if (!source->why && is_foreign) {
        why = "it belongs to another lab";
    } else if (source->why || chooser_clash(chooser, source)) {
        return;
    } else if (source_is_program(source)) {
        why = "it is a program with its own main()";
    }
    source_leave_out(source, lab_xstrdup(why));
}

/* Is it a changed copy of a chosen helper or header, as "log - Copy.h" is? */
static bool is_other_version(const struct tree *tree,
                             const struct source *source)
{
    for (const struct source *chosen = tree->at;
         chosen < tree->at + tree->count; chosen++) {
        if (chosen->use != SOURCE_LEFT_OUT &&
            sources_share_folder(chosen, source) &&
            strcmp(chosen->canonical, source->canonical) == 0) {
            return chosen->outline.hash != source->outline.hash &&
                   !source_is_untouched(source);
        }
    }
    return false;
}

/* Only the staff can say what a service earns on the reference Raft. */
static void doubt_without_raft(struct chooser *chooser)
{
    unsigned roles = 0;
    for (size_t i = 0; i < chooser->tree->count; i++) {
        const struct source *source = &chooser->tree->at[i];
        roles |= source->use == SOURCE_COMPILED ? source_roles(source) : 0;
    }

    struct choice *choice = &chooser->choice;
    if (choice->has_work && !choice->doubt && !(roles & ROLE_RAFT)) {
        choice->doubt = lab_xstrdup(
            "the service comes without a Raft of its own; add one, or have the "
            "staff set \"reference_raft\" for this lab in course.json");
    }
}

struct choice choose_sources(struct tree *tree,
                             const struct assignment *assignment)
{
    enum { WANTED_MAX = 64 };
    struct chooser chooser = {.tree = tree,
                              .assignment = assignment,
                              .choice = {.is_complete = true},
                              .defined = json_object(),
                              .declared = json_object(),
                              .mentioned = json_object()};
    choose_main_files(&chooser);
    chooser.choice.is_complete &= chooser.choice.has_work;
    take_topmost(&chooser);
    for (size_t i = 0; i < tree->count; i++) {
        if (tree->at[i].is_main && !assignment->is_second_try) {
            take_neighbours(&chooser, &tree->at[i], false);
            take_neighbours(&chooser, &tree->at[i], true);
        }
    }
    for (int i = 0; i < WANTED_MAX && take_one_that_is_wanted(&chooser); i++) {
    }
    for (size_t i = 0; i < tree->count; i++) {
        struct source *source = &tree->at[i];
        if (source->use != SOURCE_LEFT_OUT) {
            continue;
        }
        explain(&chooser, source);
        source->is_other_version = is_other_version(tree, source);
        if (!chooser.choice.alternative && source->is_other_version) {
            chooser.choice.alternative = source->name;
        }
    }
    if (assignment->needs_raft) {
        doubt_without_raft(&chooser);
    }
    json_decref(chooser.defined);
    json_decref(chooser.declared);
    json_decref(chooser.mentioned);
    return chooser.choice;
}
