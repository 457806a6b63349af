/* file_view.h - the part of the file system that a caged compiler sees.
 * Layer: tester/run/cage, internal. Blocks on the disk; not thread-safe.
 *
 * Landlock needs only the real files. Bubblewrap begins with an empty root, so
 * it also needs each folder and link on the way to them. */
#ifndef TESTER_RUN_CAGE_FILE_VIEW_H
#define TESTER_RUN_CAGE_FILE_VIEW_H

#include <stddef.h>

enum view_kind {
    VIEW_PASSAGE, /* a folder on the way; this shows nothing in it */
    VIEW_LINK,
    VIEW_NAMES, /* a folder that may be listed */
    VIEW_FILE,  /* may be read and executed */
    VIEW_TREE,  /* a folder in which everything may be read */
};

struct view_entry {
    enum view_kind kind;
    char *path;   /* absolute; no folder in it is a link */
    char *target; /* of a link */
};

/* It begins as zeros. */
struct file_view {
    struct view_entry *at;
    size_t count;
};

/* Add what a path leads to, and the way there. Nothing is added if the path is
 * relative, or does not lead to a regular file (VIEW_FILE) or else a folder. */
void file_view_add(struct file_view *view, enum view_kind kind,
                   const char *path);

/* The path of a tree that has this real path below it, or NULL; borrowed. */
const char *file_view_tree_above(const struct file_view *view,
                                 const char *real);

void file_view_free(struct file_view *view);

#endif
