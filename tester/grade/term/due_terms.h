/* due_terms.h - the terms on which one deadline is graded.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. It needs the
 * program of the lab. Functions that return false have printed why.
 *
 * A deadline follows the course's rubric as long as the program and the
 * compiler are those that graded it. After that it is pinned: it keeps its own
 * rubric, into which the staff's edits are merged (grade/revision.h). Its seeds
 * never change. */
#ifndef TESTER_GRADE_TERM_DUE_TERMS_H
#define TESTER_GRADE_TERM_DUE_TERMS_H

#include "tester/grade/due_tests.h"
#include "tester/grade/term/term.h"
#include "tester/grade/terms.h"
#include "tester/util/append.h"

struct due_terms {
    struct terms terms; /* its --out is the deadline's folder in the record */
    struct rubric lab;  /* the whole one, as the course has it now */
    bool is_pinned, is_rerun;
    /* What the terms borrow: */
    uint64_t first_seeds[2];
    struct due_tests tests;
    struct word_list names; /* its part, if it has one */
    char *out, *kept;
    json_t *recorded, *definition;
};

/* Close them in any case. They must not move. */
[[nodiscard]] bool due_terms_open(struct due_terms *own,
                                  const struct term *term,
                                  const struct due *due);
void due_terms_close(struct due_terms *own);

/* Set the members of a deadline from which due_terms_open() reads them again.
 */
void due_terms_record(const struct due_terms *own, const struct term *term,
                      json_t *deadline);

/* The "tests" of that deadline, as in struct due. The caller owns them. */
json_t *due_terms_tests(const struct due_terms *own);

/* Give these options the seeds and the options of a recorded deadline. They
 * borrow the deadline and the array. */
[[nodiscard]] bool due_terms_recall(const json_t *deadline,
                                    uint64_t first_seeds[2],
                                    struct options *options);

/* Those options are the ones of an imported batch that decide its runs. The
 * command line's parser supplies this function, which stores one. */
extern bool (*due_terms_store)(const char *name, const char *value,
                               struct options *options);

#endif
