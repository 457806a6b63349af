/* tree.c - the sources of an upload, and how they include each other.
 * Layer: tester/run/intake. See tree.h.
 *
 * Platforms flatten folders and number files, and macOS and Windows ignore
 * case. So an #include that worked at home may name a file that arrives under
 * another name. */
#include "tester/run/intake/tree.h"

#include <string.h>

#include "base/owned.h"
#include "base/text_file.h"
#include "tester/run/cage/sources.h"
#include "tester/run/intake/lab_folders.h"
#include "tester/run/intake/labs.h"
#include "tester/run/intake/names.h"
#include "tester/util/text.h"

static int by_name(const void *name, const void *source)
{
    return strcmp(name, ((const struct source *)source)->name);
}

static bool ends_with_path(const char *name, const char *path)
{
    size_t length = strlen(name), tail = strlen(path);
    return length >= tail && strcasecmp(name + length - tail, path) == 0 &&
           (length == tail || name[length - tail - 1] == '/');
}

/* How well a file of the same canonical name fits; higher is better. A handout
 * searches the folders of the labs that a lab needs. */
static int fit(const struct source *from, const char *written,
               const struct source *to)
{
    const char *rest = to->name + name_common_folder(from->name, to->name);
    int nearness = name_depth(to->name) - 2 * name_depth(rest);
    const struct lab *own = lab_of_folder(from->name);
    const struct lab *other = lab_of_folder(to->name);
    bool is_needed = own && other && (own->needs & other->role) &&
                     !lab_is_warmup(other) && !lab_is_full(other);
    return 16000 * is_needed + 8000 * !name_is_spare(rest) +
           4000 * ends_with_path(to->name, written) + 2 * nearness +
           (strcmp(text_base_name(to->name), text_base_name(written)) == 0);
}

/* namesakes: for each canonical name, the numbers of its files. */
static void find_namesake(const struct tree *tree, const json_t *namesakes,
                          const struct source *from, struct target *target)
{
    enum { TRIED_MAX = 32 };
    OWNED char *canonical = name_canonical(target->written);
    const json_t *numbers = json_object_get(namesakes, canonical);
    int best = 0;
    for (size_t i = 0; i < json_array_size(numbers) && i < TRIED_MAX; i++) {
        struct source *to =
            &tree->at[json_integer_value(json_array_get(numbers, i))];
        int score = fit(from, target->written, to);
        if (to != from && (!target->source || score > best)) {
            target->source = to;
            target->rival = NULL;
            best = score;
        } else if (to != from && score == best &&
                   to->outline.hash != target->source->outline.hash) {
            target->rival = to;
        }
    }
}

static struct target resolve(const struct tree *tree, const json_t *namesakes,
                             const struct source *from, struct include include)
{
    OWNED char *given = text_of("%.*s", (int)include.length,
                                (const char *)from->text.data + include.at);
    OWNED char *joined = text_of("%.*s%s", (int)name_folder_length(from->name),
                                 from->name, given);
    OWNED char *beside = name_tidy(joined);
    struct target target = {.written = name_tidy(given)};
    target.source =
        bsearch(beside, tree->at, tree->count, sizeof(*tree->at), by_name);
    /* A path with ".." may pass through a folder that was not handed in. */
    target.as_written = target.source && !include.is_angled &&
                        strcmp(given, target.written) == 0;
    for (const char *const *header = lab_headers; !target.source && *header;
         header++) {
        if (ends_with_path(target.written, *header)) {
            target.lab_header = *header;
            target.as_written = strcmp(given, *header) == 0;
        }
    }
    if (!target.source && !target.lab_header) {
        find_namesake(tree, namesakes, from, &target);
    }
    return target;
}

static struct source source_of(const struct file *file)
{
    struct source source = {.name = file->name,
                            .canonical = name_canonical(file->name),
                            .text = file->content};
    if (memchr(file->content.data, '\0', file->content.size)) {
        size_t size;
        char *text = text_decode(file->content, &size);
        source.converted = size == strlen(text);
        source.text = source.converted ? bytes_of(text, size) : source.text;
        free(source.converted ? NULL : text);
    }
    source.as_c = name_as_c(source.canonical);
    source.outline = name_is_cxx(source.name) ? outline_of_cxx(source.text)
                                              : outline_of(source.text);
    return source;
}

struct tree tree_of(const struct files *files, const json_t *others,
                    bool with_angled)
{
    struct tree tree = {lab_xcalloc(files->count + 1, sizeof(struct source)),
                        files->count};
    json_auto_t *namesakes = json_object();
    for (size_t i = 0; i < tree.count; i++) {
        tree.at[i] = source_of(&files->at[i]);
        tree.at[i].is_inside_lab =
            lab_folders_is_inside(others, tree.at[i].name);
        const char *canonical = tree.at[i].canonical;
        if (!json_object_get(namesakes, canonical)) {
            json_object_set_new(namesakes, canonical, json_array());
        }
        json_array_append_new(json_object_get(namesakes, canonical),
                              json_integer((json_int_t)i));
    }
    for (struct source *at = tree.at; at < tree.at + tree.count; at++) {
        size_t count = at->outline.include_count;
        at->targets = lab_xcalloc(count + 1, sizeof(struct target));
        for (size_t k = 0; k < count; k++) {
            struct include include = at->outline.includes[k];
            at->targets[k] = with_angled || !include.is_angled
                                 ? resolve(&tree, namesakes, at, include)
                                 : (struct target){.written = lab_xstrdup("")};
        }
    }
    return tree;
}

bool tree_lacks_header(const struct tree *tree)
{
    bool lacks = false;
    for (const struct source *at = tree->at; at < tree->at + tree->count;
         at++) {
        for (size_t k = 0;
             at->use != SOURCE_LEFT_OUT && k < at->outline.include_count; k++) {
            lacks |= !at->outline.includes[k].is_angled &&
                     !at->targets[k].source && !at->targets[k].lab_header;
        }
    }
    return lacks;
}

void tree_free(struct tree *tree)
{
    for (struct source *at = tree->at; at < tree->at + tree->count; at++) {
        for (size_t k = 0; k < at->outline.include_count; k++) {
            free(at->targets[k].written);
        }
        free(at->targets);
        free(at->canonical);
        free(at->as_c);
        free(at->why);
        free(at->converted ? at->text.data : NULL);
        outline_free(&at->outline);
    }
    free(tree->at);
    *tree = (struct tree){.count = 0};
}

static void write_path(const struct source *from, const struct target *target,
                       FILE *to)
{
    if (target->lab_header) {
        fputs(target->lab_header, to);
        return;
    }
    size_t common = name_common_folder(from->name, target->source->name);
    for (int up = name_depth(from->name + common); up > 0; up--) {
        fputs("../", to);
    }
    fputs(target->source->name + common, to);
}

struct bytes tree_text_to_compile(const struct source *source)
{
    char *text = NULL;
    size_t size = 0, copied = 0;
    FILE *to = text_stream(&text, &size);
    for (size_t k = 0; k < source->outline.include_count; k++) {
        const struct target *target = &source->targets[k];
        struct include include = source->outline.includes[k];
        if (!target->as_written && (target->source || target->lab_header)) {
            fwrite(source->text.data + copied, 1, include.at - 1 - copied, to);
            fputc('"', to);
            write_path(source, target, to);
            fputc('"', to);
            copied = include.at + include.length + 1;
        }
    }
    fwrite(source->text.data + copied, 1, source->text.size - copied, to);
    fclose(to);
    return bytes_of(text, size);
}
