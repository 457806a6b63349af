/* lab_program.h - finds the program that has the tests of a command's lab.
 * Layer: tester/run/setup. For the main thread.
 *
 * Each lab on labapi/ has a program of its own, so that labs cannot disturb
 * each other. That of a shipped lab is raftlab-LAB, beside this one; these are
 * hard links to one file. For a course's own labs and tests, tools/kit/own.sh
 * links a program on demand. */
#ifndef TESTER_RUN_SETUP_LAB_PROGRAM_H
#define TESTER_RUN_SETUP_LAB_PROGRAM_H

/* If this program's file is called raftlab-LAB, hide the other labs in it. A
 * copy with another name has all of them. Call it before own_begin(). */
void lab_program_choose(void);

/* Keep a copy of the command line, before the parser reorders it. If another
 * raftlab only asks whether this one `knows` some tests or rules, answer it and
 * exit. */
void lab_program_begin(int argc, char **argv, bool (*knows)(const char *word));

/* What a command is about. Each member may be NULL. */
struct subject {
    const char *course, *lab;
    /* Without a lab, these tests, parts or rules tell which is meant. */
    const char *const *words;
    int word_count;
};

/* Start the command again in the program for its subject, unless this one
 * serves. Blocks while that is built, and exits with status 2 if that fails
 * or the words belong to different programs.
 * False: one line says what is wrong with the course or the install. */
[[nodiscard]] bool lab_program_enter(struct subject subject);

/* The path of the raftlab that can enter any lab, which a course's own program
 * cannot. The caller frees it. */
char *lab_program_for_any(void);

/* The folder of the course that was last entered, or NULL. */
const char *lab_program_course(void);

#endif
