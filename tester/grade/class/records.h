/* records.h - applies the options that say who is in a class, when work came,
 * and what the staff have granted.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. Functions
 * that return false have printed why. */
#ifndef TESTER_GRADE_CLASS_RECORDS_H
#define TESTER_GRADE_CLASS_RECORDS_H

#include "tester/grade/class/gradebook.h"
#include "tester/grade/class/term.h"

struct records {
    struct roster roster;
    struct roster others; /* others.h */
    struct gradebook book;
    struct term term; /* once the standings have been filled in */
};

/* A value of --submitted, which is [PART=]WHEN. */
struct submitted {
    char *part;       /* as written; "" for all parts. The caller frees it. */
    const char *when; /* a time or a path; borrowed from the value */
};
struct submitted records_split_submitted(const char *value);

/* The roster holds a whole download. Fill in its standings, and warn about
 * whatever does not fit. */
bool records_read_class(struct records *records, const struct terms *terms);

/* Read only --gradebook and --class, which may join submissions into one. */
bool records_read_lists(struct records *records, const struct terms *terms);

/* After that, fill in the standing of one student, without those warnings. */
bool records_read_one(struct records *records, const struct terms *terms,
                      const struct student *student);

/* Add the submission at a path to an empty roster; NULL means the reference. */
struct student *records_add_path(struct records *records, const char *path);

void records_free(struct records *records);

#endif
