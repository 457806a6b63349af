/* file_view.c - the part of the file system that a caged compiler sees.
 * Layer: tester/run/cage. See file_view.h. */
#include "tester/run/cage/file_view.h"

#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

enum { LINKS_MAX = 40 }; /* in one path; man 7 path_resolution */

static void note(struct file_view *view, enum view_kind kind, const char *path,
                 const char *target)
{
    for (size_t i = 0; i < view->count; i++) {
        if (strcmp(view->at[i].path, path) == 0) {
            view->at[i].kind =
                kind > view->at[i].kind ? kind : view->at[i].kind;
            return;
        }
    }

    *APPEND_TO(view->at, view->count) = (struct view_entry){
        kind, lab_xstrdup(path), target ? lab_xstrdup(target) : NULL};
}

static void go_up(char *place)
{
    char *slash = strrchr(place, '/');
    if (slash) {
        *slash = '\0';
    }
}

/* Follow a path from `place`, as the kernel does, and note each step. The root
 * is "". False: there are too many links. */
static bool walk(struct file_view *view, char **place, const char *path,
                 int depth)
{
    bool arrives = depth <= LINKS_MAX;
    char *names = lab_xstrdup(path), *rest = names;
    if (path[0] == '/') {
        **place = '\0';
    }

    for (const char *name; arrives && (name = strsep(&rest, "/"));) {
        if (strcmp(name, "..") == 0) {
            go_up(*place);
        } else if (name[0] != '\0' && strcmp(name, ".") != 0) {
            char target[PATH_MAX] = "";
            text_add(place, "/%s", name);
            if (readlink(*place, target, sizeof(target) - 1) < 0) {
                note(view, VIEW_PASSAGE, *place, NULL);
                continue;
            }

            note(view, VIEW_LINK, *place, target);
            go_up(*place);
            arrives = walk(view, place, target, depth + 1);
        }
    }

    free(names);
    return arrives;
}

void file_view_add(struct file_view *view, enum view_kind kind,
                   const char *path)
{
    struct stat about;
    if (path[0] != '/' || stat(path, &about) != 0 ||
        (about.st_mode & S_IFMT) != (kind == VIEW_FILE ? S_IFREG : S_IFDIR)) {
        return;
    }

    OWNED char *place = lab_xstrdup("");
    if (walk(view, &place, path, 0) && place[0] != '\0') {
        note(view, kind, place, NULL);
    }
}

const char *file_view_tree_above(const struct file_view *view, const char *real)
{
    for (size_t i = 0; i < view->count; i++) {
        const char *tree = view->at[i].path;
        if (view->at[i].kind == VIEW_TREE && text_begins_with(real, tree) &&
            real[strlen(tree)] == '/') {
            return tree;
        }
    }
    return NULL;
}

void file_view_free(struct file_view *view)
{
    for (size_t i = 0; i < view->count; i++) {
        free(view->at[i].path);
        free(view->at[i].target);
    }
    free(view->at);
    *view = (struct file_view){NULL, 0};
}
