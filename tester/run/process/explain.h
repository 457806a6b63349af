/* explain.h - adds texts about threads, with lines of code, to a verdict.
 * Layer: tester/run/process. In the grader's process, after the child has
 * ended. */
#ifndef TESTER_RUN_PROCESS_EXPLAIN_H
#define TESTER_RUN_PROCESS_EXPLAIN_H

#include "tester/cluster/harness/verdict.h"

struct explainer; /* caches what it has read of the files */

struct explainer *explainer_new(void);
void explainer_free(struct explainer *explainer);

/* Fill in the places and the texts for readers, from what the child has left.
 * The plug-ins under test must be open in this process under the same numbers,
 * and stay open as long as the explainer exists. */
void explain(struct explainer *explainer, struct verdict *verdict);

/* The line that freed the block of a memory error, or else the one that
 * allocated it; NULL: neither is known. */
const struct code_site *site_of_block(const struct code_sites *sites);

#endif
