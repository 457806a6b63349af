/* resubmissions.h - keeps each time and each acceptance with its own upload.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. The rules:
 * docs/deadlines.md, "When an upload changes".
 *
 * A download and a table of times are separate files, so either can be newer
 * than the other. The uploads are therefore compared with those that the
 * deadline had when it was last graded. The `facts` of a submission are:
 *
 *     content, file    its upload_tree_hash() and upload_tree_file()
 *     sources_hash     as in its report, once that is known
 *     tag              a short name, by which the staff mean exactly this code
 *     is_resubmission  it has replaced other code
 *     platform_time    the time that a download or a worksheet gave it */
#ifndef TESTER_GRADE_CLASS_RESUBMISSIONS_H
#define TESTER_GRADE_CLASS_RESUBMISSIONS_H

#include "tester/grade/class/staff_tables.h"

/* In a cell, these stand before a tag: "on time for 3f9a12c4". */
#define TAG_FOR       " for "
#define TAG_WITHDRAWN "withdrawn "

struct resubmissions {
    const struct staff_tables *tables;
    const json_t *last; /* that deadline (deadline.h); or NULL */
    json_t *earlier;    /* for each submission, the names of those that its
                           people had then */
    json_t *typed;      /* a list of the times on the command line itself */
};

/* Fill in the facts, after the lists of the class and before its times. */
struct resubmissions resubmissions_find(const struct staff_tables *tables,
                                        const json_t *last);
void resubmissions_free(struct resubmissions *found);

/* Has this submission just replaced other code? */
bool resubmissions_is_new(const struct student *student);

/* After the times: code keeps its time if only the platform has a later one. */
void resubmissions_keep_times(const struct resubmissions *found);

/* Has all new code a time of its own, and all work that is marked as late a
 * late one? In a term, has no older code come back? False: a line says how to
 * confirm it in that table. */
[[nodiscard]] bool resubmissions_have_times(const struct resubmissions *found,
                                            const char *table);

/* Is each earlier upload still there, replaced or withdrawn? False: likewise.
 */
[[nodiscard]] bool resubmissions_lose_nothing(const struct resubmissions *found,
                                              const char *table);

/* Add the row of times.csv that confirms a submission at its present time to a
 * text on the heap, or to NULL. Print such rows below a message. */
void resubmissions_add_row(char **rows, const struct student *student);
void resubmissions_print_rows(const char *rows);

/* The list "replaced" of the new deadline, which the caller owns. */
json_t *resubmissions_replaced(const struct resubmissions *found);

/* Only set the "content" and "file" of a submission. */
void resubmissions_describe(struct student *student);

/* Give a submission its "tag", from any hash of its code. */
void tag_set(struct student *student, const char *hash);

/* Cut a tag off the end of a cell. Returns it, within the cell, or NULL. */
const char *tag_cut(char *cell);

/* May such a tag mean this submission, which may be NULL? */
bool tag_fits(const char *tag, const struct student *student);

/* The latest time of an upload or a standing; 0: it has none. */
time_t resubmissions_latest_time(const json_t *upload);

#endif
