/* choose.c - decides which sources of an upload make up the solution.
 * Layer: tester/run/intake. See choose.h.
 *
 * There are three steps. Each lab gets one main file. The files beside a main
 * file join it, unless they clash with what is chosen. Finally, as a linker
 * would, we add files that define something that is still missing. */
#include "tester/run/intake/choose.h"

#include <fnmatch.h>
#include <limits.h>
#include <string.h>

#include "tester/run/intake/labs.h"
#include "tester/run/intake/names.h"
#include "tester/util/text.h"

struct chooser {
    struct tree *tree;
    const struct assignment *assignment;
    struct choice choice;
    unsigned settled; /* roles whose main file is chosen, or not wanted */
    /* Of the chosen files. A name in `defined` leads to the file's number, or
     * to null if the definition is conditional. */
    json_t *defined, *declared, *mentioned;
};

/* ---- Questions about one file -------------------------------------------*/

static bool defines(const struct source *source, const char *name)
{
    bool does = json_object_get(source->outline.defines, name) != NULL;
    for (size_t k = 0; k < source->outline.include_count; k++) {
        const struct source *inner = source->targets[k].source;
        does |= inner && json_object_get(inner->outline.defines, name);
    }
    return does;
}

static bool is_candidate(const struct source *source)
{
    return source->use == SOURCE_LEFT_OUT && text_ends_with(source->as_c, ".c");
}

static bool is_program(const struct source *source)
{
    return member_flag(source->outline.defines, "main");
}

static bool is_untouched(const struct source *source)
{
    return lab_code_is_ours(source->outline.hash);
}

static unsigned roles_in(const struct source *source)
{
    unsigned roles = 0;
    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        roles |= defines(source, lab_function(lab)) ? lab->role : 0;
    }
    return roles;
}

/* Only base names count, because students arrange their folders freely. */
static bool rubric_names(const struct chooser *chooser, const char *name)
{
    const json_t *patterns = chooser->assignment->files;
    char *canonical = name_canonical(name), *as_c = name_as_c(canonical);
    bool named = patterns == NULL;
    for (size_t i = 0; i < json_array_size(patterns); i++) {
        const char *pattern =
            text_base_name(json_string_value(json_array_get(patterns, i)));
        named |= fnmatch(pattern, text_base_name(name), FNM_CASEFOLD) == 0 ||
                 fnmatch(pattern, canonical, FNM_CASEFOLD) == 0 ||
                 fnmatch(pattern, as_c, FNM_CASEFOLD) == 0;
    }
    free(as_c);
    free(canonical);
    return named;
}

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

/* Of the three labs that are Rafts, an assignment means one. */
static bool is_other_raft(const struct assignment *assignment,
                          const struct lab *lab)
{
    return lab && lab->role == ROLE_RAFT &&
           (lab_is_warmup(lab) != assignment->is_warmup ||
            lab_is_full(lab) != assignment->is_full);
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
                                            is_other_raft(assignment, lab));
        free(zip);
    }
    return is;
}

/* ---- Taking files -------------------------------------------------------*/

static void add_names(struct chooser *chooser, const struct source *source)
{
    json_t *own = source->outline.defines;
    json_object_update(chooser->declared, source->outline.declares);
    json_object_update(chooser->mentioned, source->outline.mentions);
    for (void *at = json_object_iter(own); at;
         at = json_object_iter_next(own, at)) {
        json_object_set_new(chooser->defined, json_object_iter_key(at),
                            json_is_true(json_object_iter_value(at))
                                ? json_integer(source - chooser->tree->at)
                                : json_null());
    }
}

static void doubt(struct chooser *chooser, char *text)
{
    if (chooser->choice.doubt) {
        free(text);
    } else {
        chooser->choice.doubt = text;
    }
}

static void take(struct chooser *chooser, struct source *source, bool compile)
{
    if (source->use != SOURCE_LEFT_OUT) {
        /* Compiling an included file as well would define everything twice. */
        source->use =
            compile || source->is_main ? source->use : SOURCE_INCLUDED;
        return;
    }
    source->use = compile ? SOURCE_COMPILED : SOURCE_INCLUDED;
    add_names(chooser, source);
    for (size_t k = 0; k < source->outline.include_count; k++) {
        const struct target *target = &source->targets[k];
        if (target->rival) {
            doubt(chooser, text_of("'%s' includes \"%s\", which may mean '%s' "
                                   "or '%s'; hand in only one of them",
                                   source->name, target->written,
                                   target->source->name, target->rival->name));
        }
        if (target->source && target->source != source) {
            take(chooser, target->source, false);
        }
    }
    for (size_t i = 0;
         source->outline.computes_include && i < chooser->tree->count; i++) {
        struct source *header = &chooser->tree->at[i];
        if (header->use == SOURCE_LEFT_OUT && !is_candidate(header)) {
            header->use = SOURCE_INCLUDED;
        }
    }
}

static void leave_out(struct source *source, char *why)
{
    free(source->why);
    source->why = why;
}

/* Return the chosen file whose definitions it would repeat, or NULL. */
static const struct source *clash(const struct chooser *chooser,
                                  struct source *source)
{
    json_t *own = source->outline.defines;
    for (size_t k = 0; k < source->outline.include_count; k++) {
        const struct source *inner = source->targets[k].source;
        if (inner && inner->is_main) {
            leave_out(source, text_of("it includes %s", inner->name));
            return inner;
        }
    }
    for (void *at = json_object_iter(own); at;
         at = json_object_iter_next(own, at)) {
        const char *name = json_object_iter_key(at);
        const json_t *number = json_object_get(chooser->defined, name);
        if (json_is_true(json_object_iter_value(at)) &&
            json_is_integer(number)) {
            const struct source *other =
                &chooser->tree->at[json_integer_value(number)];
            leave_out(source,
                      text_of("%s defines the same names", other->name));
            return other;
        }
    }
    return NULL;
}

static void doubt_between(struct chooser *chooser, const struct source *a,
                          const struct source *b)
{
    if (a->outline.hash != b->outline.hash) {
        doubt(chooser, text_of("'%s' and '%s' are different versions of the "
                               "same code; hand in only one of them",
                               a->name, b->name));
    }
}

/* ---- Step 1: a main file for each lab -----------------------------------*/

static bool share_folder(const struct source *a, const struct source *b)
{
    size_t length = name_folder_length(a->name);
    return length == name_folder_length(b->name) &&
           strncmp(a->name, b->name, length) == 0;
}

static bool is_beside_main(const struct tree *tree, const struct source *source)
{
    bool is = false;
    for (size_t i = 0; i < tree->count; i++) {
        is |= tree->at[i].is_main && share_folder(&tree->at[i], source);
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
        is_untouched(source),
        name_is_spare(source->name),
        is_in_archive(source) + is_in_other_handin(chooser->assignment, source),
        !rubric_names(chooser, source->name),
        !is_beside_main(chooser->tree, source),
        lab_of_folder(source->name) != lab,
        name_depth(source->name),
        strcmp(source->as_c, lab->file) != 0,
        strcmp(source->as_c, lab->file) != 0 ||
            strcmp(text_base_name(source->name), source->canonical) != 0,
        is_program(source),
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
        if (!is_candidate(source) || !defines(source, lab_function(lab))) {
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
        unsigned own = is_candidate(source) ? roles_in(source) : 0;
        int value = 4000 * is_untouched(source) +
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
        if (!chooser->choice.alternative && is_candidate(other) &&
            json_object_get(other->outline.defines, lab_function(lab)) &&
            other->outline.hash != best->outline.hash && !is_untouched(other) &&
            !is_of_other_lab(other, lab) &&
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
    bool is_named = rubric_names(chooser, lab->file) ||
                    (best && rubric_names(chooser, best->name));
    chooser->settled |= lab->role;
    if (json_object_get(chooser->defined, lab_function(lab))) {
        return;
    }
    if (!is_graded && !is_named) {
        if (best) {
            leave_out(best, lab_xstrdup("the rubric's \"files\" omits it"));
        }
        return;
    }
    bool is_own = best && !(chooser->assignment->roles != 0 &&
                            is_of_other_lab(best, lab));
    bool is_work = is_own && !is_untouched(best);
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
        (!is_needed && clash(chooser, best))) {
        return;
    }
    if (rival) {
        doubt_between(chooser, best, rival);
    }
    best->is_main = true;
    take(chooser, best, true);
    note_alternative(chooser, lab, best);
    for (const struct role_export *at = role_info(lab->role)->exports; at->name;
         at++) {
        json_object_set_new(chooser->declared, at->name, json_true());
        json_object_set_new(chooser->mentioned, at->name, json_true());
    }
}

static void choose_main_files(struct chooser *chooser)
{
    const struct assignment *assignment = chooser->assignment;
    unsigned graded = assignment->roles, needed = 0;
    graded = graded ? graded : roles_at_top(chooser->tree);
    graded |= graded & ROLE_CONTROLLER ? ROLE_SHARDKV1 : 0;
    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        if ((lab->role & (graded | needed)) &&
            !is_other_raft(assignment, lab)) {
            choose_for(chooser, lab, lab->role & needed, lab->role & graded);
            needed |= lab->needs;
        }
    }
}

/* ---- Step 2: the files beside them --------------------------------------*/

static bool is_copy(const struct source *source)
{
    return strcasecmp(text_base_name(source->name), source->canonical) != 0;
}

static void take_neighbours(struct chooser *chooser, const struct source *main,
                            bool copies)
{
    for (size_t i = 0; i < chooser->tree->count; i++) {
        struct source *source = &chooser->tree->at[i];
        if (!is_candidate(source) || !share_folder(source, main) ||
            is_copy(source) != copies || is_program(source) ||
            roles_in(source) || name_is_spare(text_base_name(source->name)) ||
            !rubric_names(chooser, source->name)) {
            continue;
        }
        const struct source *other = clash(chooser, source);
        if (!other) {
            take(chooser, source, true);
        } else if (!other->is_main && is_copy(other) == copies) {
            doubt_between(chooser, other, source);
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
        if (is_candidate(source) &&
            (!top || name_depth(source->name) + 1000 * is_program(source) <
                         name_depth(top->name) + 1000 * is_program(top))) {
            top = source;
        }
    }
    if (top) {
        top->is_main = true;
        take(chooser, top, true);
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
            return !(roles_in(source) & chooser->settled);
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
                              is_other_raft(chooser->assignment, lab));
    return 4000 * is_foreign + 2000 * name_is_spare(source->name) +
           2 * name_depth(source->name) + is_copy(source);
}

static bool take_one_that_is_wanted(struct chooser *chooser)
{
    struct source *best = NULL;
    struct source *first = chooser->tree->at,
                  *end = first + chooser->tree->count;
    int lowest = INT_MAX;
    for (struct source *source = first; source < end; source++) {
        if (is_candidate(source) && is_wanted(chooser, source) &&
            rank_as_helper(chooser, source) < lowest &&
            !clash(chooser, source)) {
            best = source;
            lowest = rank_as_helper(chooser, source);
        }
    }
    if (!best) {
        return false;
    }
    take(chooser, best, true);
    for (struct source *source = first; source < end; source++) {
        if (is_candidate(source) && !is_program(source) &&
            rank_as_helper(chooser, source) == lowest &&
            clash(chooser, source) == best) {
            doubt_between(chooser, best, source);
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
        (roles_in(source) & ~chooser->settled);
    if (!is_candidate(source)) {
        why = "nothing that is compiled includes it";
    } else if (is_untouched(source)) {
        why = "it is an unchanged skeleton or example";
    } else if (!source->why && is_foreign) {
        why = "it belongs to another lab";
    } else if (source->why || clash(chooser, source)) {
        return;
    } else if (is_program(source)) {
        why = "it is a program with its own main()";
    }
    leave_out(source, lab_xstrdup(why));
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
        if (tree->at[i].use == SOURCE_LEFT_OUT) {
            explain(&chooser, &tree->at[i]);
        }
    }
    json_decref(chooser.defined);
    json_decref(chooser.declared);
    json_decref(chooser.mentioned);
    return chooser.choice;
}
