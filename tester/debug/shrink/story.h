/* story.h - a failing run, shrunk, in sentences and as a picture.
 * Layer: tester/debug/shrink. Includes tester/debug/shrink and
 * tester/debug/view. */
#ifndef TESTER_DEBUG_SHRINK_STORY_H
#define TESTER_DEBUG_SHRINK_STORY_H

#include <limits.h>

#include "tester/debug/diagnose/diagnosis.h"
#include "tester/debug/shrink/breach.h"
#include "tester/debug/shrink/shrink.h"
#include "tester/debug/variables/variables.h"
#include "tester/debug/view/page.h"
#include "tester/run/report/print_failure.h"
#include "tester/run/setup/implementation.h"

/* Large: not for the stack. A process has one open at a time. */
struct story {
    struct options options; /* of the run: its seed, its branch */
    struct prober prober;
    FILE *whole, *part; /* tapes of the run, and of what is left of it */
    struct failure_key first_key; /* of the whole run */
    struct breach mark;           /* where its picture opens */
    struct diagnosis diagnosis;   /* of the whole run */
    struct recordable solution;
    uint64_t hash, steps;       /* of the whole run */
    struct variables variables; /* story_variables() */
    bool has_variables;
    struct shrunk shrunk;
    bool is_part_studied; /* story_study_part() has filled the next two */
    struct diagnosis part_diagnosis;
    struct variables part_variables;
    struct page_explanation explanation; /* of the part, if there is one */
    bool any_test;  /* the caller lets a scenario come from another test */
    bool keeps_key; /* the caller knows the scenario by the first failure */
    bool has_tape;  /* STEM.tape was written */
    char *again;    /* the command that plays what is left; NULL: none */
};

/* Functions that return false have printed a line that says why. */

/* Record the run of options->seed; prober.verdict is its verdict. No candidate
 * is tried after so many seconds of interrupt_clock_s(). Close the story in any
 * case. */
bool story_open(struct story *story, const struct options *options,
                const struct implementation *impl, const struct lab_test *test,
                double seconds);
void story_close(struct story *story);

/* Have all runs so far been made, without an interruption? */
bool story_is_sound(const struct story *story);

/* The variables of the whole run. The first call records them. */
const struct variables *story_variables(struct story *story, enum want want);

/* Shrink it, and write what is left to STEM.json, and to STEM.tape if it
 * keeps the times of the run. There is no scenario if the plan has no steps. */
bool story_shrink(struct story *story, const char *stem);

/* The same without files, and with less work. True: a short scenario fails, and
 * prober.verdict is now its verdict. */
bool story_shorten(struct story *story);

/* The run of what is left. It borrows *test, which this fills. */
struct runner_job story_part(struct story *story, struct lab_test *test);

/* Diagnose that run, if there is one, and record its variables; only once. */
void story_study_part(struct story *story, enum want want);

/* Give the commands in a text of its verdict the names that its steps use. */
void story_use_letters(const struct story *story, char *text);

/* Print what came of that: a line that says what it is, then the steps. */
void story_print(const struct story *story, FILE *to);

/* Print the steps of a directed test, which diagnosis.script must hold. */
void story_print_script(const struct story *story, FILE *to);

/* Write the page to STEM.html. */
bool story_draw(struct story *story, const char *stem);

#endif
