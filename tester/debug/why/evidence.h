/* evidence.h - all that `why` knows about a run: docs/variables.md.
 * Layer: tester/debug/why. Not on a fiber, and not thread-safe.
 *
 *     if (evidence_gather(&evidence, &request)) {
 *         evidence_print(&evidence, 80, stdout);
 *     }
 *     evidence_release(&evidence);
 *
 * Only gathering repeats the run. The screen and the picture show its result.
 */
#ifndef TESTER_DEBUG_WHY_EVIDENCE_H
#define TESTER_DEBUG_WHY_EVIDENCE_H

#include "tester/debug/follow/explanation.h"
#include "tester/debug/follow/inquiry.h"
#include "tester/debug/shrink/retell.h"
#include "tester/debug/shrink/story.h"
#include "tester/debug/view/passages.h"

enum { SCREEN_ROWS = 23 }; /* the prompt takes the last row of a terminal */
enum { USUAL_WIDTH = 80 }; /* the picture marks the screen of this width */

/* A page has all that --verbose prints, but its report holds the broken rule
 * and the further lines of the failure already. */
enum medium { ON_SCREEN, ON_PAGER, ON_PAGE };

/* Its pointers are borrowed until the evidence is released. */
struct why_request {
    const struct options *options; /* they have the seed */
    const struct implementation *impl;
    const struct lab_test *test;
    const char *code_lines; /* from code_ran_lines() */
    int server;             /* that the user asks about; -1: none */
    const char *stem;       /* of the picture's path */
    double seconds;         /* of interrupt_clock_s(), for all runs */
};

/* Large: not for the stack. A process has one at a time. What could not be
 * found in time is empty. */
struct evidence {
    struct why_request request;
    enum medium
        medium; /* as the options say, except while the page is written */

    /* These are about the shorter run if there are steps, and else the whole.
     */
    struct retold steps;
    struct verdict verdict; /* "not judged": not even one run has ended */
    struct diagnosis diagnosis;
    struct inquiry inquiry;
    struct explanation explanation;
    const struct variables *variables; /* of the story; may be NULL */

    struct notes also_found; /* the advice and warnings of the whole run */

    bool has_story; /* else the run is too costly to repeat many times */
    struct story story;
    bool has_picture;
    bool is_late; /* the time has run out before all was gathered */
};

/* Play and repeat the run in the cage, and write its picture. This blocks for
 * at most request->seconds, and uses SIGALRM. False: the user has interrupted
 * it, or a line on standard error says what is wrong. Release it in any case.
 */
bool evidence_gather(struct evidence *evidence,
                     const struct why_request *request);
void evidence_release(struct evidence *evidence);

static inline bool evidence_has_mistake(const struct evidence *evidence)
{
    return evidence->diagnosis.findings.step[0] != '\0';
}

static inline bool evidence_is_explained(const struct evidence *evidence)
{
    return evidence->explanation.item_count > 0 ||
           evidence->explanation.conditions.count > 0;
}

/* Open passages with all that the screen says between its title and its last
 * lines, which are about files and commands. The caller closes them. */
void evidence_explain(const struct evidence *evidence, size_t width,
                      struct passages *to);

/* Print lines that take at most SCREEN_ROWS once they are wrapped at this
 * width, or more with --verbose. Errors are left in the stream. */
void evidence_print(const struct evidence *evidence, size_t width, FILE *to);

#endif
