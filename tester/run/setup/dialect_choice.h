/* dialect_choice.h - which dialect applies to a command, and what to tell a
 * user whose code or compiler does not suit it.
 * Layer: tester/run/setup. For the main thread; blocks on the disk. Functions
 * that return false have printed one line. docs/courses.md.
 *
 * The first of these decides: a course or a rubric file; --std; the batch or
 * report that is graded again; the handout or the learner's folder in which the
 * command runs. Without any of them it is C23. The compiler never decides. */
#ifndef TESTER_RUN_SETUP_DIALECT_CHOICE_H
#define TESTER_RUN_SETUP_DIALECT_CHOICE_H

#include "tester/run/cage/dialect.h"

/* The line by which the Makefile of a folder of "raftlab new" records it. */
#define DIALECT_MAKE_LINE "STD := %s"

/* Where a user would change it. */
enum dialect_origin {
    DIALECT_OF_OPTION, /* also the default */
    DIALECT_OF_MAKEFILE,
    DIALECT_OF_COURSE, /* or of its rubric, handout or autograder */
};

struct dialect_choice {
    enum dialect value;
    enum dialect_origin origin;
    bool is_typed;     /* as --std */
    bool needs_option; /* another command here would not choose the same */
};

/* That of a folder of "raftlab new", by its Makefile. */
[[nodiscard]] bool dialect_of_folder(const char *folder, enum dialect *dialect);

/* Complete the choice of a command line by the place where it runs. */
[[nodiscard]] bool dialect_choose_by_place(struct dialect_choice *choice);

/* Take that of a stored batch, report or failure, unless --std was given. */
void dialect_recall(struct dialect_choice *choice, const json_t *stored);

/* Take that of the course or rubric at `path`, which --std must not contradict.
 */
[[nodiscard]] bool dialect_impose(struct dialect_choice *choice,
                                  enum dialect dialect, const char *path);

/* Does this C compiler read the dialect? One that is unknown passes. */
[[nodiscard]] bool dialect_check_compiler(struct dialect_choice choice,
                                          struct compiler_version compiler);

/* The caller frees these texts, which have no newline. The first is for code in
 * C or C++ that compiles only in the other dialect. It ends with the second,
 * which tells how to choose that dialect, or is empty if the course decides. */
char *dialect_advice(struct dialect_choice choice, bool cxx);
char *dialect_way_out(struct dialect_choice choice);

#endif
