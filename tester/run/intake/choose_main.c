/* choose_main.c - the first step of choose.c: a main file for each lab.
 * Layer: tester/run/intake. See chooser.h. */
#include "tester/run/intake/chooser.h"

#include <limits.h>
#include <stdcountof.h>
#include <string.h>

#include "base/owned.h"
#include "tester/run/intake/names.h"
#include "tester/util/text.h"

/* The warm-up defines the same functions as a Raft. */
static bool is_of_other_lab(const struct source *source, const struct lab *lab)
{
    bool is = false;
    for (const struct lab *other = all_labs(); other->name; other++) {
        is |= other != lab && other->role == lab->role &&
              strcmp(source->as_c, lab->file) != 0 &&
              (strcmp(source->as_c, other->file) == 0 ||
               lab_of_folder(source->name) == other);
    }
    return is;
}

/* A handout has a raft.c in both raft/ and fullraft/. */
static bool is_of_twin_lab(const struct source *source, const struct lab *lab)
{
    const struct lab *own = lab_of_folder(source->name);
    return own && own != lab && strcmp(own->file, lab->file) == 0;
}

static bool is_in_archive(const struct source *source)
{
    OWNED char *path = lab_xstrdup(source->name);
    bool is = false;
    for (char *slash; (slash = strrchr(path, '/')) != NULL;) {
        *slash = '\0';
        is |= name_is_archive(path);
    }
    return is;
}

/* "make handin" writes handin/LAB.zip, which also has copies of the labs that
 * LAB runs on. */
static bool is_in_other_handin(const struct assignment *assignment,
                               const struct source *source)
{
    bool is = false;
    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        OWNED char *zip = text_of("handin/%s.zip/", lab->name);
        is |= strstr(source->name, zip) && (!(lab->role & assignment->roles) ||
                                            lab_is_other_raft(assignment, lab));
    }
    return is;
}

static bool is_beside_main(const struct tree *tree, const struct source *source)
{
    bool is = false;
    for (size_t i = 0; i < tree->count; i++) {
        is |= tree->at[i].is_main && sources_share_folder(&tree->at[i], source);
    }
    return is;
}

/* With a folder for each part, the last part that is graded has the most code.
 * The result is lowest for that part, and highest if the path names none. */
static int parts_behind(const struct assignment *assignment, const char *name)
{
    const char *last = NULL;
    for (const char *const *part = assignment->parts; *part; part++) {
        if (name_has_part(name, *part) && (!last || strcmp(*part, last) > 0)) {
            last = *part;
        }
    }

    int behind = last ? 0 : ASSIGNMENT_PARTS_MAX;
    for (const char *const *part = assignment->parts; last && *part; part++) {
        behind += strcmp(*part, last) > 0;
    }
    return behind;
}

/* Lower is better, and each criterion outweighs all that follow it. */
static int64_t rank(const struct chooser *chooser, const struct source *source,
                    const struct lab *lab)
{
    const int criteria[] = {
        chooser->assignment->roles != 0 && is_of_other_lab(source, lab),
        source_is_untouched(source),
        name_is_spare(source->name),
        is_in_archive(source) + is_in_other_handin(chooser->assignment, source),
        !chooser_rubric_names(chooser, source->name),
        !is_beside_main(chooser->tree, source),
        lab_of_folder(source->name) != lab || source->is_inside_lab,
        name_depth(source->name),
        strcmp(source->as_c, lab->file) != 0,
        strcmp(source->as_c, lab->file) != 0 ||
            strcmp(text_base_name(source->name), source->canonical) != 0,
        source_is_program(source),
        parts_behind(chooser->assignment, source->name),
    };
    int64_t value = 0;
    for (size_t i = 0; i < countof(criteria); i++) {
        value = value * 32 + (criteria[i] < 31 ? criteria[i] : 31);
    }
    return value;
}

static bool share_names(const struct source *a, const struct source *b)
{
    json_t *own = a->outline.defines;
    for (void *at = json_object_iter(own); at;
         at = json_object_iter_next(own, at)) {
        if (json_is_true(json_object_iter_value(at)) &&
            member_flag(b->outline.defines, json_object_iter_key(at))) {
            return true;
        }
    }
    return false;
}

/* A solution may have helpers in raft.c, and raft_make() in another file. */
static bool is_helper_of(const struct source *source, const struct source *main,
                         const struct lab *lab)
{
    return main && !source_is_untouched(main) && !name_is_spare(main->name) &&
           strcmp(main->as_c, lab->file) != 0 && !share_names(source, main);
}

/* Is this a main file although the scan has not found the lab's function, as
 * after a syntax error or a typo? Then the student needs the compiler's message
 * about it, and not the results of a copy or an example. `whole` is the best
 * file that has the function, or NULL. */
static bool is_draft(const struct source *source, const struct source *whole,
                     const struct lab *lab)
{
    if (source_roles(source) || source_is_program(source)) {
        return false;
    }
    if (source->outline.is_unbalanced &&
        json_object_get(source->outline.mentions, lab_function(lab))) {
        return true;
    }
    return strcmp(source->as_c, lab->file) == 0 && !source_is_copy(source) &&
           !is_helper_of(source, whole, lab);
}

struct contest {
    struct source *best;  /* NULL: there is no file for the lab */
    struct source *rival; /* a different file of the same rank, or NULL */
    int64_t rank;
};

static void enter(struct contest *contest, struct source *source, int64_t value)
{
    if (!contest->best || value < contest->rank) {
        *contest = (struct contest){.best = source, .rank = value};
    } else if (value == contest->rank &&
               source->outline.hash != contest->best->outline.hash) {
        contest->rival = source;
    }
}

static struct contest contest_for(const struct chooser *chooser,
                                  const struct lab *lab, bool is_graded)
{
    struct contest contest = {.best = NULL};
    struct source *first = chooser->tree->at,
                  *end = first + chooser->tree->count;
    for (struct source *source = first; source < end; source++) {
        if (source_is_candidate(source) &&
            source_defines(source, lab_function(lab))) {
            enter(&contest, source, rank(chooser, source, lab));
        }
    }

    /* A second try leaves drafts out, but never so that our example is graded.
     */
    const struct source *whole = contest.best;
    if (chooser->assignment->is_second_try &&
        !(is_graded && whole && source_is_untouched(whole))) {
        return contest;
    }

    for (struct source *source = first; source < end; source++) {
        if (source_is_candidate(source) && is_draft(source, whole, lab)) {
            enter(&contest, source, rank(chooser, source, lab));
        }
    }
    return contest;
}

static unsigned all_roles_in(const struct tree *tree)
{
    unsigned roles = 0;
    for (size_t i = 0; i < tree->count; i++) {
        roles |=
            source_is_candidate(&tree->at[i]) ? source_roles(&tree->at[i]) : 0;
    }
    return roles;
}

/* Without a rubric, take the labs whose files are nearest to the top. */
static unsigned roles_at_top(const struct tree *tree)
{
    unsigned roles = 0;
    int lowest = INT_MAX;
    for (size_t i = 0; i < tree->count; i++) {
        const struct source *source = &tree->at[i];
        unsigned own = source_is_candidate(source) ? source_roles(source) : 0;
        int value = 4000 * source_is_untouched(source) +
                    2000 * name_is_spare(source->name) +
                    1000 * is_in_archive(source) + name_depth(source->name);
        if (own && value <= lowest) {
            roles = own | (value == lowest ? roles : 0);
            lowest = value;
        }
    }
    return roles;
}

/* The rules are only preferences, so remember a file that the student may have
 * meant instead. */
static void note_alternative(struct chooser *chooser, const struct lab *lab,
                             const struct source *best)
{
    struct contest others = {.best = NULL};
    for (size_t i = 0; i < chooser->tree->count; i++) {
        struct source *other = &chooser->tree->at[i];
        if (!source_is_candidate(other) ||
            !(json_object_get(other->outline.defines, lab_function(lab)) ||
              is_draft(other, best, lab)) ||
            other->outline.hash == best->outline.hash) {
            continue;
        }

        if (source_is_untouched(other)) {
            other->is_displaced = !source_is_untouched(best) &&
                                  sources_share_folder(other, best) &&
                                  strcmp(other->as_c, lab->file) == 0 &&
                                  !source_is_copy(other);
        } else if (!is_of_other_lab(other, lab) &&
                   !(is_of_twin_lab(other, lab) &&
                     !is_of_twin_lab(best, lab))) {
            enter(&others, other, rank(chooser, other, lab));
        }
    }

    if (others.best && !chooser->choice.alternative) {
        chooser->choice.alternative = others.best->name;
    }
}

/* A lab that is only needed by a graded one may also be left to the reference,
 * which is what a rubric asks for by not naming its file. */
static void choose_for(struct chooser *chooser, const struct lab *lab,
                       bool is_needed, bool is_graded)
{
    struct contest contest = contest_for(chooser, lab, is_graded);
    struct source *best = contest.best;
    bool may_borrow = !is_graded && !chooser->assignment->is_for_make;
    bool is_named = chooser_rubric_names(chooser, lab->file) ||
                    (best && chooser_rubric_names(chooser, best->name));
    chooser->settled |= lab->role;
    if (json_object_get(chooser->defined, lab_function(lab))) {
        return;
    }
    if (may_borrow && !is_named) {
        if (best) {
            source_leave_out(best,
                             lab_xstrdup("the rubric's \"files\" omits it"));
        }
        return;
    }
    bool is_own = best && !(chooser->assignment->roles != 0 &&
                            is_of_other_lab(best, lab));
    bool is_work = is_own && !source_is_untouched(best);
    if (is_graded && chooser->assignment->roles != 0) {
        chooser->choice.lab = lab->name;
    }
    chooser->choice.has_lab |= is_own && is_graded;
    chooser->choice.has_work |= is_work && is_graded;
    chooser->choice.is_complete &= is_work && !name_is_spare(best->name);
    /* Handing in our skeleton of Raft is the same as handing in no Raft. What
     * a course hands out in its place may be a Raft that works. */
    bool is_void = !is_own || lab_code_is_built_in(best->outline.hash);
    if (!best || (is_void && may_borrow && lab->role == ROLE_RAFT) ||
        (!is_needed && chooser_clash(chooser, best))) {
        return;
    }
    if (contest.rival) {
        chooser_doubt_between(chooser, best, contest.rival);
    }
    best->is_main = true;
    chooser_take(chooser, best, true);
    note_alternative(chooser, lab, best);
    for (const struct role_export *at = role_info(lab->role)->exports; at->name;
         at++) {
        json_object_set_new(chooser->declared, at->name, json_true());
        json_object_set_new(chooser->mentioned, at->name, json_true());
    }
}

void choose_main_files(struct chooser *chooser)
{
    const struct assignment *assignment = chooser->assignment;
    unsigned graded = assignment->roles, needed = 0;
    if (graded == 0) {
        graded = assignment->is_for_make ? all_roles_in(chooser->tree)
                                         : roles_at_top(chooser->tree);
    }
    graded |= graded & ROLE_CONTROLLER ? ROLE_SHARDKV1 : 0;
    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        if ((lab->role & (graded | needed)) &&
            !lab_is_other_raft(assignment, lab)) {
            choose_for(chooser, lab, lab->role & needed, lab->role & graded);
            needed |= lab->needs;
        }
    }
}
