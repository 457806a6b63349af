/* tree.h - the sources of an upload, and how they include each other.
 * Layer: tester/run/intake. Thread-safe; nothing blocks. */
#ifndef TESTER_RUN_INTAKE_TREE_H
#define TESTER_RUN_INTAKE_TREE_H

#include "tester/run/intake/outline.h"
#include "tester/util/files.h"

/* What one #include means. With neither member, the compiler finds the file or
 * reports that it is missing. */
struct target {
    char *written; /* the name in the directive, made tidy */
    struct source *source;
    const char *lab_header;
    bool as_written;      /* the compiler would find it without help */
    struct source *rival; /* a different file that fits equally well */
};

struct source {
    const char *name; /* borrowed from the upload */
    char *canonical;  /* see name_canonical() */
    char *as_c;       /* that name after name_as_c() */
    struct bytes text;
    bool converted; /* from UTF-16 or UTF-32; then it owns its text */
    struct outline outline;
    struct target *targets; /* one for each include of the outline */
    bool is_inside_lab;     /* see lab_folders_is_inside() */
    /* choose_sources() fills in these: */
    enum { SOURCE_LEFT_OUT, SOURCE_INCLUDED, SOURCE_COMPILED } use;
    bool is_main;      /* it has the functions of a lab */
    char *why;         /* it is left out; may be NULL */
    bool is_displaced; /* a skeleton, left out for a changed file beside it */
    bool is_other_version; /* a changed copy of a chosen file beside it */
};

struct tree {
    struct source *at;
    size_t count;
};

/* The files must be sorted by name, and outlive the tree. `others` is as in
 * lab_folders.h, or NULL. with_angled: an #include <NAME> may mean one of the
 * files, too. */
struct tree tree_of(const struct files *files, const json_t *others,
                    bool with_angled);
void tree_free(struct tree *tree);

/* Does a chosen source include, in quotes, a file that the tree lacks? */
bool tree_lacks_header(const struct tree *tree);

/* The text with each #include spelled so that the compiler finds its target.
 * Line numbers stay the same. The caller frees the result. */
struct bytes tree_text_to_compile(const struct source *source);

#endif
