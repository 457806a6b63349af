/* records.h - applies the options that say who is in a class, when work came,
 * and what the staff have granted.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. Functions
 * that return false have printed why. */
#ifndef TESTER_GRADE_CLASS_RECORDS_H
#define TESTER_GRADE_CLASS_RECORDS_H

#include "tester/grade/class/gradebook.h"
#include "tester/grade/class/staff_tables.h"
#include "tester/grade/terms.h"

struct records {
    struct roster roster;
    struct roster others; /* others.h */
    struct gradebook book;
    /* The records own these three, each of which may be NULL. */
    json_t *last;     /* this deadline when it was last graded: deadline.h */
    json_t *replaced; /* its list of the uploads that no longer count */
    json_t *deadline; /* this one, once the records are complete */
};

/* A value of --submitted, which is [PART=]WHEN. */
struct submitted {
    char *part;       /* as written; "" for all parts. The caller frees it. */
    const char *when; /* a time or a path; borrowed from the value */
};
struct submitted records_split_submitted(const char *value);

/* Is that WHEN meant as a time, rather than as a path? */
bool records_is_time(const char *value);

/* The roster holds a whole download. Fill in its standings, and warn about
 * whatever does not fit. */
[[nodiscard]] bool records_read_class(struct records *records,
                                      const struct terms *terms);

/* Read only --gradebook and --class, which may join submissions into one. */
[[nodiscard]] bool records_read_lists(struct records *records,
                                      const struct terms *terms);

/* After that, fill in the standing of one student, without those warnings. */
[[nodiscard]] bool records_read_one(struct records *records,
                                    const struct terms *terms,
                                    const struct student *student);

/* A term takes the steps of records_read_class() one by one. The first two
 * depend only on the uploads, and come after the lists. The tables borrow from
 * both arguments. */
[[nodiscard]] bool records_add_list(struct records *records,
                                    const struct terms *terms,
                                    const char *path);
[[nodiscard]] bool records_read_times(struct records *records,
                                      const struct terms *terms);
struct staff_tables records_tables(struct records *records,
                                   const struct terms *terms);

/* After the decisions: complete each standing, and describe the deadline. */
[[nodiscard]] bool records_complete(struct records *records,
                                    const struct terms *terms);

/* Add the submission at a path to an empty roster; NULL means the reference. */
struct student *records_add_path(struct records *records, const char *path);

void records_free(struct records *records);

#endif
