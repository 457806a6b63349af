/* links.c - the earlier batches that a batch's command names.
 * Layer: tester/grade/class. See links.h. */
#include "tester/grade/class/links.h"

#include <string.h>

#include "tester/grade/class/records.h"
#include "tester/grade/class/relocation.h"
#include "tester/util/append.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

static const char *const options_of[] = {[LINK_PREVIOUS] = "--previous",
                                         [LINK_PART] = "--submitted",
                                         [LINK_DAYS] = "--extensions"};

const char *links_value_of(const json_t *pair, const char *option)
{
    const char *name = json_string_value(json_array_get(pair, 0));
    return name && strcmp(name, option) == 0
               ? json_string_value(json_array_get(pair, 1))
               : NULL;
}

const char *links_option(const json_t *command, const char *name)
{
    const char *last = NULL;
    const json_t *pair;
    for (size_t i = 0; (pair = member_at(command, "options", i)); i++) {
        last = links_value_of(pair, name) ? links_value_of(pair, name) : last;
    }
    return last;
}

static void add_pair(json_t *pairs, enum link_kind kind, const char *value)
{
    if (value) {
        json_array_append_new(pairs, json_pack("[s, o]", options_of[kind],
                                               json_string_nocheck(value)));
    }
}

json_t *links_command_of(const struct options *options)
{
    json_t *pairs = json_array();
    add_pair(pairs, LINK_PREVIOUS, options->grade.previous);
    for (int i = 0; i < options->grade.submitted_count; i++) {
        add_pair(pairs, LINK_PART, options->grade.submitted[i]);
    }
    for (int i = 0; i < options->grade.extensions.count; i++) {
        add_pair(pairs, LINK_DAYS, options->grade.extensions.at[i]);
    }
    return json_pack("{s:o}", "options", pairs);
}

/* After a whole term has been copied, the copy's batches belong together. */
static char *locate(const json_t *command, const char *folder, const char *path)
{
    if (!folder) {
        return realpath(path, NULL);
    }

    char *found = relocation_find(command, folder, path);
    char *real = realpath(found, NULL);
    free(found);
    return real;
}

/* Before version 0.3, only its reports showed that a folder was a batch's. */
char *links_folder_of(const char *grades)
{
    char *real = realpath(grades, NULL);
    if (real && strcmp(text_base_name(real), LINKS_GRADES) == 0) {
        *strrchr(real, '/') = '\0';
        if (file_exists(real, ".batch.json") || file_exists(real, "reports")) {
            return real;
        }
    }
    free(real);
    return NULL;
}

/* A batch that has not finished lacks its grades, but is still the one meant.
 */
static char *unfinished_folder(const json_t *command, const char *folder,
                               const char *path)
{
    const char *name = text_base_name(path);
    if (strcmp(name, LINKS_GRADES) != 0) {
        return NULL;
    }

    char *parent = text_of("%.*s.", (int)(name - path), path);
    char *real = locate(command, folder, parent);
    free(parent);
    if (real && !file_exists(real, ".batch.json")) {
        free(real);
        return NULL;
    }
    return real;
}

static void link_free(struct link *link)
{
    free(link->given);
    free(link->part);
    free(link->real);
    free(link->folder);
}

static void add_link(struct links *links, const json_t *command,
                     const char *folder, enum link_kind kind, const char *value)
{
    struct submitted given = kind == LINK_PART
                                 ? records_split_submitted(value)
                                 : (struct submitted){lab_xstrdup(""), value};
    struct link link = {kind, lab_xstrdup(given.when), given.part,
                        locate(command, folder, given.when), NULL};

    if (kind == LINK_PREVIOUS) {
        link.folder = link.real ? lab_xstrdup(link.real) : NULL;
    } else {
        link.folder = link.real
                          ? links_folder_of(link.real)
                          : unfinished_folder(command, folder, link.given);
    }

    if (kind == LINK_PREVIOUS || link.part[0] ||
        (kind == LINK_DAYS && link.folder)) {
        *APPEND_TO(links->at, links->count) = link;
    } else {
        link_free(&link);
    }
}

struct links links_of(const json_t *command, const char *folder)
{
    struct links links = {NULL, 0};
    const char *previous = links_option(command, options_of[LINK_PREVIOUS]);
    if (previous) {
        add_link(&links, command, folder, LINK_PREVIOUS, previous);
    }

    const json_t *pair;
    for (enum link_kind kind = LINK_PART; kind <= LINK_DAYS; kind++) {
        for (size_t i = 0; (pair = member_at(command, "options", i)); i++) {
            const char *value = links_value_of(pair, options_of[kind]);
            if (value) {
                add_link(&links, command, folder, kind, value);
            }
        }
    }
    return links;
}

void links_free(struct links *links)
{
    for (size_t i = 0; i < links->count; i++) {
        link_free(&links->at[i]);
    }
    free(links->at);
    *links = (struct links){NULL, 0};
}

bool links_grant_only_balances(const json_t *command, const char *folder)
{
    size_t files = 0, balances = 0;
    const json_t *pair;
    for (size_t i = 0; (pair = member_at(command, "options", i)); i++) {
        files += links_value_of(pair, options_of[LINK_DAYS]) != NULL;
    }

    struct links links = links_of(command, folder);
    for (size_t i = 0; i < links.count; i++) {
        balances += links.at[i].kind == LINK_DAYS;
    }
    links_free(&links);
    return files > 0 && balances == files;
}
