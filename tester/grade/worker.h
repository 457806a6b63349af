/* worker.h - a fresh raftlab that does one task for the grader.
 * Layer: tester/grade.
 *
 * A run is a fork, so the submission can read all that its parent has ever had
 * in memory, and can put it into the message of a failure. Therefore the
 * grader, which holds the rubric, the key and the names of a class, starts no
 * run itself. It executes workers, with next to no environment, and tells each
 * only the tests and seeds of its task. */
#ifndef TESTER_GRADE_WORKER_H
#define TESTER_GRADE_WORKER_H

#include <jansson.h>
#include <stdbool.h>
#include <sys/types.h>

#include "tester/cluster/harness/settings.h"
#include "tester/grade/budget.h"

struct worker {
    char **words; /* its command line */
    size_t count;
    bool with_errors;      /* read its standard error, too */
    struct budget *budget; /* borrowed; NULL: it may take any time */
    pid_t pid;
    int fd;          /* behind output */
    double looked_s; /* at the budget */
    bool is_stopped; /* it was told to end, since its share is spent */
    FILE *output;
};

/* Add a word to the command line, the first being the program's name. */
void worker_add(struct worker *worker, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Add an option for each setting that does not have its default. */
void worker_add_settings(struct worker *worker, struct run_settings settings);

/* If that fails, it has no output and ends with STATUS_USAGE. The struct must
 * not move until worker_end(). */
void worker_start(struct worker *worker);

/* Read its output up to the next byte `end`, for the caller to free. NULL:
 * there is no more, or this program was interrupted. When its share of the
 * budget is spent, it says which run it has stopped, and ends. */
char *worker_read(struct worker *worker, char end);

/* Stop it unless all was read, wait, and return its exit status. */
int worker_end(struct worker *worker);

#endif
