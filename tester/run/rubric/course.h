/* course.h - an instructor's own folder: which labs, and what is changed.
 * Layer: tester/run/rubric. The format: docs/courses.md. Not thread-safe.
 *
 * A course stores changes rather than copies, so it follows an upgrade of the
 * built-in rubrics. The rubric of a lab is computed whenever it is needed. */
#ifndef TESTER_RUN_RUBRIC_COURSE_H
#define TESTER_RUN_RUBRIC_COURSE_H

#include "tester/run/rubric/rubric.h"

#define COURSE_FAMILY   "raftlab-course/"
#define COURSE_FORMAT   COURSE_FAMILY "1"
#define COURSE_FILE     "course.json"
#define COURSE_KEY_FILE "seal.key"

/* What the staff give to a term, and the headings that its decisions need. */
#define COURSE_UPLOADS     "uploads"
#define COURSE_TIMES       "times.csv"
#define COURSE_DECISIONS   "decisions.csv"
#define DECISIONS_HEADINGS "name,deadline,days,until,points,score,accept,reason"

struct course {
    char *folder, *path; /* path: of its COURSE_FILE */
    json_t *top;
    json_t *labs; /* an object in top, whose keys are the labs in order */
    /* Each word after a space; NULL: none. These need the course's program. */
    char *own_tests, *own_labs;
    char *given; /* likewise: files of a handout that may hold a solution */
    /* The caller may set this for course_rubric(). A deadline then needs a
     * late_penalty, and includes its last minute if it has no seconds. */
    bool is_strict;
    char error[1024]; /* file, path within it, and what is wrong */
};

/* Read the course's file, and check all but the rubrics. False: error says what
 * is wrong. Free the course in any case. */
[[nodiscard]] bool course_open(struct course *course, const char *folder);

/* The same for a text that stands in for the file. */
[[nodiscard]] bool course_parse(struct course *course, const char *folder,
                                const char *text);

void course_free(struct course *course);

/* The lab that is meant: `wanted`, or if that is NULL, the only one besides the
 * warm-up. The name is borrowed. NULL: error says what is wrong. */
const char *course_lab(struct course *course, const char *wanted);

/* Has the course a folder for this lab, which then replaces a shipped one? In
 * these two, a course that is all zero has only the shipped labs. */
bool course_has_folder(const struct course *course, const char *lab);

/* The caller releases it: see description.h. NULL: error says what is wrong. */
json_t *course_description(struct course *course, const char *lab);

/* Fill an empty rubric with that of a lab which course_lab() has returned.
 * False: the rubric's error says what is wrong. Free it in any case. */
[[nodiscard]] bool course_rubric(const struct course *course, const char *lab,
                                 struct rubric *rubric);

/* For course_rubric(): labs are compiled together, so each gets the course's
 * dialect. False: the rubric names another, and its error says so. */
[[nodiscard]] bool course_give_dialect(const struct course *course,
                                       const char *lab, struct rubric *rubric);

/* For course_rubric(): take out of a built-in document the parts that the
 * course's `changes` to them hide, and note its rows in the rubric. */
void course_hide_parts(json_t *top, const json_t *changes,
                       struct rubric *rubric);

/* The names of the parts of that rubric, in their order. Unlike the
 * rubric itself, they need no program with the lab's tests. The caller releases
 * the list, which is empty if the file cannot be read. */
json_t *course_part_names(const struct course *course, const char *lab);

/* The rubric that the course changes for this lab, or the one that it names in
 * its place, as a document for the caller to release. It needs no program with
 * the lab's tests. NULL: the file cannot be read. */
json_t *course_file_of_lab(const struct course *course, const char *lab);

/* Print a warning for each thing in the course that is allowed, but hardly
 * meant. The rubric is what course_rubric() has made for this lab. */
void course_warn(const struct course *course, const char *lab,
                 const struct rubric *rubric);

/* The path of the course's signing key, for the caller to free. NULL: it has
 * none. */
char *course_key(const char *folder);

/* The value of an option that asks for no rubric of the user's. */
#define RUBRIC_BUILT_IN "built-in"

/* For a command that was given neither a course nor a rubric: is the working
 * directory, a folder directly in it, or one above it a course? The built-in
 * rubrics hide nothing and have no deadlines, so one line then advises
 * --course, or this option with RUBRIC_BUILT_IN. Blocks on the disk. */
bool course_is_overlooked(const char *option);

/* For course_rubric(), before an expansion states every penalty. False: the
 * course is strict, and the rubric's error names a deadline without one. */
[[nodiscard]] bool course_check_penalties(const struct course *course,
                                          const char *lab,
                                          struct rubric *rubric);

/* For course_rubric(). False: rubric->error says which scenario is misplaced.
 */
[[nodiscard]] bool course_check_scenarios(const struct course *course,
                                          struct rubric *rubric);

#endif
