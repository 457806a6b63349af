/* old_links.c - follows the links between batches of versions up to 0.9.
 * Layer: tester/grade/term. See old_links.h. */
#include "tester/grade/term/old_links.h"

#include <fnmatch.h>
#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/relocation.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

struct link {
    const struct old_batch *from;
    char *part;           /* that it was the upload for; or "" */
    char *folder;         /* as the command has named it */
    struct old_batch *to; /* NULL: it is none of the batches */
};

struct links {
    struct link *at;
    size_t count;
};

/* ---- Where a link leads ---------------------------------------------------*/

static void add_link(struct links *links, const struct old_batch *from,
                     const json_t *option)
{
    const char *folder = out_folder_value(option, "--previous");
    const char *table = out_folder_value(option, "--submitted");
    table = table ? table : out_folder_value(option, "--extensions");
    if (folder) {
        *APPEND_TO(links->at, links->count) =
            (struct link){from, lab_xstrdup(""), .folder = lab_xstrdup(folder)};
    }
    if (!table || fnmatch("?(*[=/])grades.csv", table, FNM_EXTMATCH) != 0) {
        return;
    }

    size_t length = strcspn(table, "=/");
    bool has_part = table[length] == '=';
    const char *path = has_part ? table + length + 1 : table;
    int stem = (int)(text_base_name(path) - path) - 1;
    *APPEND_TO(links->at, links->count) = (struct link){
        from, text_of("%.*s", has_part ? (int)length : 0, table),
        .folder = stem > 0 ? text_of("%.*s", stem, path) : lab_xstrdup(".")};
}

/* An absolute path without "." and "..", whether it exists or not. The caller
 * frees it. */
static char *tidied(const char *path)
{
    char *tidy = lab_xstrdup(""), *copy = lab_xstrdup(path);
    for (char *rest = copy, *name; (name = strsep(&rest, "/"));) {
        if (strcmp(name, "..") == 0 && tidy[0] != '\0') {
            *strrchr(tidy, '/') = '\0';
        } else if (name[0] != '\0' && strcmp(name, ".") != 0) {
            text_add(&tidy, "/%s", name);
        }
    }
    free(copy);
    return tidy;
}

/* This holds after the batch has been renamed. */
static bool was_written_there(const struct link *link,
                              const struct old_batch *batch)
{
    struct places places = relocation_places(link->from->command,
                                             link->from->folder, link->folder);
    OWNED char *path = tidied(places.old);
    bool was = member_is(batch->command, "out", path);
    free(places.moved);
    free(places.old);
    return was;
}

/* This holds for a copy too, and if it was renamed before the link was made. */
static bool lies_there(const struct link *link, const struct old_batch *batch)
{
    OWNED char *folder = old_batch_find(link->from, link->folder);
    return folder && strcmp(old_batch_mark(folder).text,
                            old_batch_mark(batch->folder).text) == 0;
}

/* Several batches may have been written to one path, and renamed in turn. So
 * what lies there now comes first. */
static struct old_batch *target_of(const struct link *link,
                                   struct old_batch *all, size_t count)
{
    struct old_batch *renamed = NULL;
    for (struct old_batch *at = all; at < all + count; at++) {
        if (at != link->from && lies_there(link, at)) {
            return at;
        }
        renamed =
            at != link->from && was_written_there(link, at) ? at : renamed;
    }
    return renamed;
}

static struct links links_of(struct old_batch *all, size_t count)
{
    struct links links = {NULL, 0};
    for (const struct old_batch *at = all; at < all + count; at++) {
        const json_t *option;
        for (size_t i = 0; (option = member_at(at->command, "options", i));
             i++) {
            add_link(&links, at, option);
        }
    }

    for (struct link *link = links.at; link < links.at + links.count; link++) {
        link->to = target_of(link, all, count);
    }
    return links;
}

/* ---- What the links say ---------------------------------------------------*/

/* The latest part that the links of one batch ascribe to another; or NULL. */
static struct due *due_by_links(const struct term *term,
                                const struct links *links,
                                const struct link *one)
{
    struct due *latest = NULL;
    for (const struct link *at = links->at; at < links->at + links->count;
         at++) {
        OWNED char *name = text_of("%s-%s", one->to->due->lab, at->part);
        struct due *due = term_find(term, name);
        if (at->from == one->from && at->to == one->to && due &&
            (!latest || due > latest)) {
            latest = due;
        }
    }
    return latest;
}

static void name_deadlines(const struct term *term, const struct links *links)
{
    for (const struct link *at = links->at; at < links->at + links->count;
         at++) {
        struct due *due = at->to && at->to->due >= at->from->due
                              ? due_by_links(term, links, at)
                              : NULL;
        if (due && due < at->to->due) {
            at->to->due = due;
        }
    }
}

/* Without its earlier batch, the tests that passed there would be late. */
static bool leads_back(const struct term *term, const struct link *link)
{
    const struct old_batch *from = link->from, *to = link->to;
    if (!to) {
        complain("%s inherits from %s, which is not among the folders; name "
                 "all batches of the term after --import, and if that one has "
                 "been renamed, give it its old name again",
                 from->folder, link->folder);
    } else if (to->due >= from->due && to->due->lab != from->due->lab) {
        complain("%s inherits from %s; list the lab %s before %s in %s",
                 from->folder, to->folder, to->due->lab, from->due->lab,
                 term->course.path);
    } else if (to->due >= from->due) {
        complain("%s inherits from %s, but has graded no later part; a term "
                 "has one upload for each deadline, so grade %s again with the "
                 "release that wrote it, and name only the parts that were due",
                 from->folder, to->folder, to->folder);
    }
    return to && to->due < from->due;
}

bool old_links_settle(const struct term *term, struct old_batch *all,
                      size_t count)
{
    struct links links = links_of(all, count);
    name_deadlines(term, &links);

    bool ok = true;
    for (struct link *at = links.at; at < links.at + links.count; at++) {
        ok = ok && leads_back(term, at);
        free(at->folder);
        free(at->part);
    }
    free(links.at);
    return ok;
}
