/* previous.h - finds the batches that came before this one in a term.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk.
 *
 * A batch records only its own inputs, among them the batches that it named.
 * Following those names each time lets a regrade of the first deadline reach
 * the last, keeps a student who skipped one, and works for earlier releases. */
#ifndef TESTER_GRADE_CLASS_PREVIOUS_H
#define TESTER_GRADE_CLASS_PREVIOUS_H

#include "tester/grade/terms.h"

enum { PREVIOUS_MAX = 64 };

struct previous_batch {
    char *grades; /* the real path of its grades.csv */
    char *label;  /* its folder or that file, for messages */
    char *folder; /* NULL: the file has been copied out of its folder */
    json_t *command, *results; /* out_folder.h, results.h; NULL if unknown */
    uint64_t ancestors;        /* a bit for each batch that it followed */
    bool is_same_lab;
    bool is_whole; /* --previous named it, */
    json_t *parts; /* or --submitted did, for this set of parts */
};

/* Each batch comes after its ancestors. */
struct previous {
    struct previous_batch at[PREVIOUS_MAX];
    size_t count;
};

/* Follow --previous, and each --submitted PART=FILE that names a batch's
 * grades. False: a line says why that failed. Free the list in any case. */
bool previous_find(struct previous *previous, const struct terms *terms);
void previous_free(struct previous *previous);

/* The batch whose grades are in this file, or NULL; borrowed. */
struct previous_batch *previous_with_grades(struct previous *previous,
                                            const char *path);

/* The last value that an option had in that batch, or NULL; borrowed. */
const char *previous_option(const struct previous_batch *batch,
                            const char *name);

#endif
