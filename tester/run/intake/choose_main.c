/* choose_main.c - the first step of choose.c: a main file for each lab.
 * Layer: tester/run/intake. See chooser.h. */
#include "tester/run/intake/chooser.h"

#include <limits.h>
#include <string.h>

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
    char *path = lab_xstrdup(source->name);
    bool is = false;
    for (char *slash; (slash = strrchr(path, '/')) != NULL;) {
        *slash = '\0';
        is |= name_is_archive(path);
    }
    free(path);
    return is;
}

/* "make handin" writes handin/LAB.zip, which also has copies of the labs that
 * LAB runs on. */
static bool is_in_other_handin(const struct assignment *assignment,
                               const struct source *source)
{
    bool is = false;
    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        char *zip = text_of("handin/%s.zip/", lab->name);
        is |= strstr(source->name, zip) && (!(lab->role & assignment->roles) ||
                                            lab_is_other_raft(assignment, lab));
        free(zip);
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
    int behind = ASSIGNMENT_PARTS_MAX;
    for (int i = 0; assignment->parts[i]; i++) {
        behind = name_has_part(name, assignment->parts[i])
                     ? ASSIGNMENT_PARTS_MAX - 1 - i
                     : behind;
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
        lab_of_folder(source->name) != lab,
        name_depth(source->name),
        strcmp(source->as_c, lab->file) != 0,
        strcmp(source->as_c, lab->file) != 0 ||
            strcmp(text_base_name(source->name), source->canonical) != 0,
        source_is_program(source),
        parts_behind(chooser->assignment, source->name),
    };
    int64_t value = 0;
    for (size_t i = 0; i < sizeof(criteria) / sizeof(criteria[0]); i++) {
        value = value * 32 + (criteria[i] < 31 ? criteria[i] : 31);
    }
    return value;
}

/* NULL: no file defines the lab's function. *rival is a different file of the
 * same rank, or NULL. */
static struct source *best_for(const struct chooser *chooser,
                               const struct lab *lab, struct source **rival)
{
    struct source *best = NULL;
    int64_t lowest = INT64_MAX;
    *rival = NULL;
    for (size_t i = 0; i < chooser->tree->count; i++) {
        struct source *source = &chooser->tree->at[i];
        if (!source_is_candidate(source) ||
            !source_defines(source, lab_function(lab))) {
            continue;
        }
        int64_t value = rank(chooser, source, lab);
        if (value < lowest) {
            lowest = value;
            best = source;
            *rival = NULL;
        } else if (best && value == lowest &&
                   source->outline.hash != best->outline.hash) {
            *rival = source;
        }
    }
    return best;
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
    for (size_t i = 0; i < chooser->tree->count; i++) {
        const struct source *other = &chooser->tree->at[i];
        if (!chooser->choice.alternative && source_is_candidate(other) &&
            json_object_get(other->outline.defines, lab_function(lab)) &&
            other->outline.hash != best->outline.hash &&
            !source_is_untouched(other) && !is_of_other_lab(other, lab) &&
            !(is_of_twin_lab(other, lab) && lab_of_folder(best->name) == lab) &&
            !name_is_spare(other->name +
                           name_common_folder(other->name, best->name))) {
            chooser->choice.alternative = other->name;
        }
    }
}

/* A lab that is only needed by a graded one may also be left to the reference,
 * which is what a rubric asks for by not naming its file. */
static void choose_for(struct chooser *chooser, const struct lab *lab,
                       bool is_needed, bool is_graded)
{
    struct source *rival, *best = best_for(chooser, lab, &rival);
    bool is_named = chooser_rubric_names(chooser, lab->file) ||
                    (best && chooser_rubric_names(chooser, best->name));
    chooser->settled |= lab->role;
    if (json_object_get(chooser->defined, lab_function(lab))) {
        return;
    }
    if (!is_graded && !is_named) {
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
        chooser->choice.has_lab |= is_own;
    }
    chooser->choice.has_work |= is_work && is_graded;
    chooser->choice.is_complete &= is_work && !name_is_spare(best->name);
    /* Handing in our skeleton of Raft is the same as handing in no Raft. What
     * a course hands out in its place may be a Raft that works. */
    bool is_void = !is_own || lab_code_is_built_in(best->outline.hash);
    if (!best || (is_void && !is_graded && lab->role == ROLE_RAFT) ||
        (!is_needed && chooser_clash(chooser, best))) {
        return;
    }
    if (rival) {
        chooser_doubt_between(chooser, best, rival);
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
    graded = graded ? graded : roles_at_top(chooser->tree);
    graded |= graded & ROLE_CONTROLLER ? ROLE_SHARDKV1 : 0;
    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        if ((lab->role & (graded | needed)) &&
            !lab_is_other_raft(assignment, lab)) {
            choose_for(chooser, lab, lab->role & needed, lab->role & graded);
            needed |= lab->needs;
        }
    }
}
