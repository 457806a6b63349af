/* precedence.h - which of several tests that fail alike a student is shown.
 * Layer: tester/grade.
 *
 * A rubric often lists its hardest tests first, and their failures are the
 * hardest to read. So the test that "raftlab next" reaches first represents its
 * group. If no task has any of them, a gate does. */
#ifndef TESTER_GRADE_PRECEDENCE_H
#define TESTER_GRADE_PRECEDENCE_H

#include "tester/run/rubric/rubric.h"
#include "tester/run/setup/options.h"

/* Set `next_order`, or `is_basic`, of each item from the lab that the options
 * name, or else from all shipped labs. Both block on the course's files, print
 * nothing, and are not thread-safe. */
void precedence_assign(struct rubric *rubric, const struct options *options);
void precedence_mark_basic(struct rubric *rubric,
                           const struct options *options);

/* Does the first row of a report represent a group better than the second? If
 * neither does, the order of the rubric decides. */
bool precedence_prefers(const json_t *row, const json_t *other);

/* The row that represents those whose failure has the same losses_subject() as
 * this row's, borrowed from the rows. A failure without one stands for itself.
 */
const json_t *precedence_representative(const json_t *rows, const json_t *row);

#endif
