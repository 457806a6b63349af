/* links.h - the earlier batches that a batch's command names.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk.
 *
 * A command is as in out_folder.h. Its paths are found again after a move
 * (relocation.h). Its folder is NULL if it is the command of this process. */
#ifndef TESTER_GRADE_CLASS_LINKS_H
#define TESTER_GRADE_CLASS_LINKS_H

#include <jansson.h>

#include "tester/run/setup/options.h"

#define LINKS_GRADES "grades.csv"

enum link_kind {
    LINK_PREVIOUS, /* --previous DIR */
    LINK_PART,     /* --submitted PART=FILE, if that is a batch's grades */
    LINK_DAYS,     /* --extensions DIR/grades.csv */
};

struct link {
    enum link_kind kind;
    char *given; /* the path as it was written */
    char *part;  /* "" unless the kind is LINK_PART */
    char *real;  /* of that folder or file; NULL: it is gone */
    /* The real path of the batch. NULL: it is gone, or the file is a table of
     * times or a copy of the grades. */
    char *folder;
};

struct links {
    struct link *at; /* by kind, and then as given */
    size_t count;
};

/* The command of this process, as far as it has links. The caller owns it. */
json_t *links_command_of(const struct options *options);

struct links links_of(const json_t *command, const char *folder);
void links_free(struct links *links);

/* If this is the grades.csv in a batch's folder, the real path of that folder,
 * for the caller to free; else NULL. */
char *links_folder_of(const char *grades);

/* The value of a recorded pair, borrowed, if it is for this option; or NULL. */
const char *links_value_of(const json_t *pair, const char *option);

/* The last value that an option has, or NULL; borrowed. */
const char *links_option(const json_t *command, const char *name);

/* Has it --extensions, and is each of them a link? */
bool links_grant_only_balances(const json_t *command, const char *folder);

#endif
