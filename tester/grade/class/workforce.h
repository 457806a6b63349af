/* workforce.h - runs a task for each submission, each in a process of its own.
 * Layer: tester/grade/class. Not thread-safe; it forks, and waits for all
 * children.
 */
#ifndef TESTER_GRADE_CLASS_WORKFORCE_H
#define TESTER_GRADE_CLASS_WORKFORCE_H

#include <jansson.h>

struct workforce {
    size_t count, parallel;
    void *context;
    /* Runs in the child, which need not free anything. */
    json_t *(*task)(void *context, size_t number);
    /* Runs in the parent as tasks end. The result is borrowed, and is NULL if
     * the child returned none or died. False stops all work. */
    bool (*ended)(void *context, size_t number, const json_t *result);
};

/* Return the results in order, with null for a missing one; the caller owns the
 * list. NULL: the work was stopped or could not start, and a line says so. */
json_t *workforce_run(const struct workforce *workforce);

#endif
