/* findings.h - the lines of a diagnosis, as JSON and as text.
 * Layer: tester/run/report. docs/diagnosis.md. Nothing waits or shares state.
 */
#ifndef TESTER_RUN_REPORT_FINDINGS_H
#define TESTER_RUN_REPORT_FINDINGS_H

#include <jansson.h>

#include "tester/cluster/harness/verdict.h"

/* The kind of their forbidden step, which is static. NULL: there is no step, or
 * `findings` is NULL. */
const struct mistake_kind *findings_mistake(const struct findings *findings);

/* Return a new object with the members "step", "server", "at_ms", "kind",
 * "assumed", "seen", "not_checked", "also_found" and "access_code", each only
 * if it has content. NULL: none has, or `findings` is NULL. */
json_t *findings_json(const struct findings *findings);

/* findings_mistake() for such an object. Reports before 0.9 have no kinds. */
const struct mistake_kind *findings_kind(const json_t *findings);

/* Return the labelled lines of such an object, which may be NULL, each after
 * `indent` spaces. The mistake comes first, and then `symptom`, which is whole
 * lines with their own indentation, or "". The caller frees the text. */
char *findings_lines(const json_t *findings, const char *symptom, int indent);

/* The same without the detour. */
char *findings_text(const struct findings *findings, const char *symptom,
                    int indent);

/* Cut findings to about `most` lines. They keep their step in any case. */
void findings_shorten(struct findings *findings, size_t most);

#endif
