/* chooser.c - what the steps of choose.c share.
 * Layer: tester/run/intake. See chooser.h. */
#include "tester/run/intake/chooser.h"

#include <fnmatch.h>
#include <string.h>

#include "base/owned.h"
#include "tester/run/intake/names.h"
#include "tester/util/text.h"

/* ---- Questions about one file -------------------------------------------*/

bool source_defines(const struct source *source, const char *name)
{
    bool does = json_object_get(source->outline.defines, name) != NULL;
    for (size_t k = 0; k < source->outline.include_count; k++) {
        const struct source *inner = source->targets[k].source;
        does |= inner && json_object_get(inner->outline.defines, name);
    }
    return does;
}

bool source_is_candidate(const struct source *source)
{
    return source->use == SOURCE_LEFT_OUT && text_ends_with(source->as_c, ".c");
}

bool source_is_program(const struct source *source)
{
    return member_flag(source->outline.defines, "main");
}

bool source_is_untouched(const struct source *source)
{
    return lab_code_is_ours(source->outline.hash);
}

bool source_is_copy(const struct source *source)
{
    return strcasecmp(text_base_name(source->name), source->canonical) != 0;
}

unsigned source_roles(const struct source *source)
{
    unsigned roles = 0;
    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        roles |= source_defines(source, lab_function(lab)) ? lab->role : 0;
    }
    return roles;
}

bool sources_share_folder(const struct source *a, const struct source *b)
{
    size_t length = name_folder_length(a->name);
    return length == name_folder_length(b->name) &&
           strncmp(a->name, b->name, length) == 0;
}

/* Only base names count, because students arrange their folders freely. */
bool chooser_rubric_names(const struct chooser *chooser, const char *name)
{
    const json_t *patterns = chooser->assignment->files;
    OWNED char *canonical = name_canonical(name), *as_c = name_as_c(canonical);
    bool named = patterns == NULL;
    for (size_t i = 0; i < json_array_size(patterns); i++) {
        const char *pattern =
            text_base_name(json_string_value(json_array_get(patterns, i)));
        named |= fnmatch(pattern, text_base_name(name), FNM_CASEFOLD) == 0 ||
                 fnmatch(pattern, canonical, FNM_CASEFOLD) == 0 ||
                 fnmatch(pattern, as_c, FNM_CASEFOLD) == 0;
    }
    return named;
}

/* Of the three labs that are Rafts, an assignment means one. */
bool lab_is_other_raft(const struct assignment *assignment,
                       const struct lab *lab)
{
    return lab && lab->role == ROLE_RAFT &&
           (lab_is_warmup(lab) != assignment->is_warmup ||
            lab_is_full(lab) != assignment->is_full);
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

void chooser_take(struct chooser *chooser, struct source *source, bool compile)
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
                                   "or '%s'; keep only one of them",
                                   source->name, target->written,
                                   target->source->name, target->rival->name));
        }
        if (target->source && target->source != source) {
            chooser_take(chooser, target->source, false);
        }
    }
    for (size_t i = 0;
         source->outline.computes_include && i < chooser->tree->count; i++) {
        struct source *header = &chooser->tree->at[i];
        if (header->use == SOURCE_LEFT_OUT && !source_is_candidate(header)) {
            header->use = SOURCE_INCLUDED;
        }
    }
}

void source_leave_out(struct source *source, char *why)
{
    free(source->why);
    source->why = why;
}

const struct source *chooser_clash(const struct chooser *chooser,
                                   struct source *source)
{
    json_t *own = source->outline.defines;
    for (size_t k = 0; k < source->outline.include_count; k++) {
        const struct source *inner = source->targets[k].source;
        if (inner && inner->is_main) {
            source_leave_out(source, text_of("it includes %s", inner->name));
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
            source_leave_out(source,
                             text_of("%s defines the same names", other->name));
            return other;
        }
    }
    return NULL;
}

void chooser_doubt_between(struct chooser *chooser, const struct source *a,
                           const struct source *b)
{
    if (a->outline.hash != b->outline.hash) {
        doubt(chooser, text_of("'%s' and '%s' are different versions of the "
                               "same code; keep only one of them",
                               a->name, b->name));
    }
}
