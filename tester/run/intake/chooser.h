/* chooser.h - what the steps of choose.c share.
 * Layer: tester/run/intake, and private to it. Thread-safe; nothing blocks. */
#ifndef TESTER_RUN_INTAKE_CHOOSER_H
#define TESTER_RUN_INTAKE_CHOOSER_H

#include "tester/run/intake/choose.h"
#include "tester/run/intake/labs.h"

struct chooser {
    struct tree *tree;
    const struct assignment *assignment;
    struct choice choice;
    unsigned settled; /* roles whose main file is chosen, or not wanted */
    /* Of the chosen files. A name in `defined` leads to the file's number, or
     * to null if the definition is conditional. */
    json_t *defined, *declared, *mentioned;
};

/* Does the file, or one that it includes, define this name? */
bool source_defines(const struct source *source, const char *name);

/* Could it be compiled, and is it not chosen yet? */
bool source_is_candidate(const struct source *source);

bool source_is_program(const struct source *source);   /* it has a main() */
bool source_is_untouched(const struct source *source); /* as we hand it out */
bool source_is_copy(const struct source *source);      /* as "raft (1).c" is */

/* The roles of the labs whose function it defines. */
unsigned source_roles(const struct source *source);

bool sources_share_folder(const struct source *a, const struct source *b);

/* Does the rubric's "files" allow this name? */
bool chooser_rubric_names(const struct chooser *chooser, const char *name);

/* The lab may be NULL. */
bool lab_is_other_raft(const struct assignment *assignment,
                       const struct lab *lab);

/* Choose a file, and all that it includes. */
void chooser_take(struct chooser *chooser, struct source *source, bool compile);

/* Takes over the reason. */
void source_leave_out(struct source *source, char *why);

/* Return the chosen file whose definitions it would repeat, or NULL. */
const struct source *chooser_clash(const struct chooser *chooser,
                                   struct source *source);

/* Record that the intent is unclear, unless both have the same code. */
void chooser_doubt_between(struct chooser *chooser, const struct source *a,
                           const struct source *b);

/* Step 1, which choose_main.c has. */
void choose_main_files(struct chooser *chooser);

#endif
