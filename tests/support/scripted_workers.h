/* scripted_workers.h - workers of the grader that run nothing, and report what
 * a script says.
 * Layer: tests. It replaces worker_start() in the whole test program. The time
 * that a test costs is charged to the budget as sleep, so no clock matters. */
#ifndef TESTS_SUPPORT_SCRIPTED_WORKERS_H
#define TESTS_SUPPORT_SCRIPTED_WORKERS_H

#include "tester/grade/terms.h"

/* Set the script, in the notation of grade_tables.h, and forget all workers.
 * Each member is optional:
 *
 *     '$a': 'ppff'        the runs of a test; by default, all seeds pass
 *     'race $a': 'pf'     those in the build for the race detector
 *     'search': 'f'       the result of a search
 *     'seconds': {'$a': 5}  what a test costs; by default, 1 s
 *     'seconds': {'end': 5} what the end of a worker costs; by default, nothing
 *     'dies at': '$a'     the worker ends without a result for this test
 *     'loads': false      the plug-in is refused; else it is a Raft */
void workers_follow(const char *script);

/* The workers since then, borrowed. "workers" has the tests of each, as in
 * '$a $b', or else its task. "options" has an object for each, such as
 * {'task': 'tests', 'spare': '0', '--seeds': '4', '--race': '', 'causes': []}.
 * A failure's cause is the name of its test. */
json_t *workers_started(void);

/* Terms for such workers, which need nothing of the machine. The arguments are
 * those of example_rubric(). Close them with terms_close(). */
struct terms workers_terms(const char *top, const char *parts);

#endif
