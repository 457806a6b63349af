/* due_class.h - the class of one deadline, as its record has it.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk, and prints
 * remarks. */
#ifndef TESTER_GRADE_TERM_DUE_CLASS_H
#define TESTER_GRADE_TERM_DUE_CLASS_H

#include "tester/grade/class/records.h"
#include "tester/grade/term/due_terms.h"

struct due_class {
    const struct term *term;
    const struct due *due;
    json_t *deadline; /* as it will be recorded; borrowed */
    struct due_terms own;
    struct records records;
    char *store; /* term_store_of() */
    char *book;  /* the path of its copy */
};

/* Given the first three members, read the terms, the people and the grade book,
 * and check the dates. False: a line says what is wrong. The class must not
 * move. Close it in any case. */
[[nodiscard]] bool due_class_open(struct due_class *class);
void due_class_close(struct due_class *class);

#endif
