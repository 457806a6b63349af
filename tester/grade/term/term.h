/* term.h - the deadlines of a course, and where the files of each lie.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false or NULL have printed why. docs/deadlines.md.
 *
 *     COURSE/uploads/NAME/   what the staff have downloaded; only read
 *     COURSE/decisions.csv   what they have decided; only read
 *     COURSE/record/NAME/    the uploads and results that the term keeps
 *     COURSE/grades/NAME/    derived from the record and the decisions
 *     COURSE/set-aside/      what somebody else has left in those two
 *
 * No file holds the path of another, so a course can be moved and copied. */
#ifndef TESTER_GRADE_TERM_TERM_H
#define TESTER_GRADE_TERM_TERM_H

#include "tester/run/rubric/course.h"
#include "tester/run/setup/options.h"

#define TERM_RECORD   "record"
#define TERM_GRADES   "grades"
#define TERM_DEADLINE "deadline.json" /* in record/NAME */
#define TERM_SOURCES  "sources"       /* likewise */
#define TERM_SCORES   "scores.json"   /* in record: announce.h */
#define TERM_TALLY    "tally"         /* a member of results: tally.h */

/* Each lab, and each of its parts, can be a deadline. */
struct due {
    char *name;
    const char *lab;
    char *part;         /* the last that it grades; NULL: the whole lab */
    char *uploads;      /* the path of its folder; NULL: it has none */
    json_t *recorded;   /* as it was last graded (class/deadline.h); or NULL */
    json_t *tests;      /* then: the part of each test that earns points here */
    json_t *conversion; /* its tally in conversion.h's file; or NULL */
};

struct term {
    const struct options *options; /* of the command; borrowed */
    struct course course;
    char *record, *decisions; /* paths; an import makes both in the scratch */
    /* A folder for one command. Its processes hand their results on there. */
    const char *scratch;
    struct due *dues; /* in the order of the labs, and of their parts */
    size_t count;
    bool is_converting; /* see term_begin_conversion() */
};

/* The scratch folder is borrowed, and may be NULL. Close the term in any case.
 */
[[nodiscard]] bool term_open(struct term *term, const struct options *options,
                             const char *scratch);
void term_close(struct term *term);

/* Has it uploads, now or in the record? */
bool due_is_graded(const struct due *due);

/* Did 0.10 or a batch grade it first? See conversion.h. */
bool due_is_converted(const struct due *due);

/* Has it been graded with a test of this part? */
bool due_has_part(const struct due *due, const char *part);

/* Do its grade books get each lab's sum, instead of the deadline's score? */
bool term_has_sums(const struct term *term);

/* Forget all that is newer than the record: the folders in uploads, and edits
 * of a converted deadline's rubric. */
void term_begin_conversion(struct term *term);

/* What TERM_SCORES has for a deadline, whatever its format. The caller owns it.
 * NULL: there is nothing; nothing is printed. */
json_t *term_announced(const struct term *term, const struct due *due);

/* The deadline of a part of one of the term's labs, or else that of the lab. */
const struct due *term_part(const struct term *term, const char *lab,
                            const char *part);

/* The deadline of this name, in any case of letters; NULL if there is none.
 * Nothing is printed. */
struct due *term_find(const struct term *term, const char *name);

/* Ends a message about a name that term_find() does not know. The caller frees
 * it. */
char *term_names_advice(const struct term *term);

/* The path of a deadline's folder in the record, for the caller to free. */
char *term_record_of(const struct term *term, const struct due *due);

/* The folder for what a deadline keeps anew, for the caller to free. It is that
 * one, except in a preview. */
char *term_store_of(const struct term *term, const struct due *due);

/* Leave a result of one step for the later steps, or fetch it. The caller owns
 * the result. NULL: there is none; nothing is printed. */
[[nodiscard]] bool term_hand_over(const struct term *term,
                                  const struct due *due, const char *step,
                                  const json_t *result);
json_t *term_take_over(const struct term *term, const struct due *due,
                       const char *step);

#endif
