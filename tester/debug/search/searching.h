/* searching.h - a search, from its bounds to what it says.
 * Layer: tester/debug/search; includes tester/debug/search. For the commands
 * search and grade.
 */
#ifndef TESTER_DEBUG_SEARCH_SEARCHING_H
#define TESTER_DEBUG_SEARCH_SEARCHING_H

#include <jansson.h>

#include "tester/debug/search/confirm.h"
#include "tester/run/report/print.h"
#include "tester/run/report/results.h"
#include "tester/run/setup/implementation.h"

/* One search within its bounds. The board is NULL if it has not begun. */
struct search_pass {
    const char *name; /* NULL: the first, whose bounds the user has chosen */
    struct search_bounds bounds;
    struct board *board;
};
enum { SEARCH_PASSES_MAX = 5 };

struct searching {
    const struct options *options;
    const struct look *look;
    const char *impl_path; /* absolute */
    struct code_ran code;
    struct lab_run run;
    struct search_pass passes[SEARCH_PASSES_MAX];
    size_t pass_count;
    struct search_bounds bounds; /* of the pass that runs, or ran last */
    struct board *board;
    uint64_t judged;        /* steps of the passes that have ended */
    struct verdict verdict; /* of the process that searched: passed, or the
                               cluster did not get as far as the first step */
    struct verdict trial;   /* search_trial(), if nothing was found */
    struct finding finding; /* failed is 0: none */
    struct results failed;  /* see searching_diagnose() */
    double began_s, wall_s;
    bool late; /* stopped by --seconds */
};

/* Take the bounds of the options and search, on the reference or on the Raft or
 * service of the plug-in. Make sure of what is found: what no ordinary run
 * repeats is ruled out, and the search begins again. Returns STATUS_PASSED or
 * STATUS_FAILED; STATUS_NOT_APPLICABLE if nothing was found, but the Raft could
 * not be made to elect and replicate; STATUS_USAGE after one line that says why
 * it cannot be done; STATUS_INTERRUPTED. Its memory is never freed. */
int searching_run(struct searching *search, const struct options *options,
                  const struct look *look, const struct implementation *impl);

/* After STATUS_FAILED, return the failing run, which belongs to the search. A
 * finding is played again and diagnosed, as the failure of a test is. Call it
 * once, while the plug-in is open. Waits for those runs. */
const struct outcome *searching_diagnose(struct searching *search);

/* Print what came of it: the finding in sentences, or how far the search got.
 */
void searching_print(const struct searching *search);

/* The finding as the text of a scenario; the caller frees it. */
char *searching_scenario(const struct searching *search);

/* The same results for a report; the caller owns the object. */
json_t *searching_json(const struct searching *search);

#endif
