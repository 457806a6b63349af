/* budget.h - the time that all runs of one submission may take together.
 * Layer: tester/grade. See docs/grading.md, "The budget". Not thread-safe.
 *
 * It counts the CPU time of this process's descendants, and the time in which
 * all of them sleep. Waiting for a processor is free, and a slow machine gets a
 * larger budget, so a submission does not pay for the machine. */
#ifndef TESTER_GRADE_BUDGET_H
#define TESTER_GRADE_BUDGET_H

#include <jansson.h>
#include <sys/types.h>

enum { BUDGET_LOOK_MS = 1000 };

struct budget {
    double seconds;
    double began_s;  /* CPU time of the children that had ended before */
    double asleep_s; /* so far */
    double slowness; /* of this machine, at least 1; 0: not measured yet */
    /* The work in hand may use one of so many equal shares of what is left,
     * after withheld_ms have been taken from that. */
    size_t shares;
    double withheld_ms;
    bool spent; /* it has used more */
    /* A regrade pays again for the work that it reuses, so that it ends where a
     * new grade would. Both records are borrowed, and may be NULL. */
    json_t *record;        /* milliseconds for each piece of work, by name */
    const json_t *earlier; /* the record of the grade that is reused */
    double recorded_ms, reused_ms;
};

/* At first, the work in hand may use all of it. */
struct budget budget_begin(double seconds);

/* Set the share of the next piece of work. */
void budget_offer(struct budget *budget, double withheld_ms, size_t shares);

/* Does this cost fit into that share? */
bool budget_affords(struct budget *budget, double cost_ms);

/* Record the time since the last entry as the cost of finished work. worker:
 * the one that is running, or 0. */
void budget_record(struct budget *budget, const char *work, pid_t worker);

/* Record that what is left was too little for the unfinished work. Nothing more
 * can be spent afterwards. */
void budget_close(struct budget *budget);

/* Offer all that is left but owed_ms. Is that more than when the earlier record
 * was closed? */
bool budget_has_grown(struct budget *budget, double owed_ms);

/* Pay what the earlier record says for this work. */
void budget_reuse(struct budget *budget, const char *work);

/* Do not count the time since the last entry, and return its milliseconds.
 * worker: as above. */
double budget_forgive(struct budget *budget, pid_t worker);

/* Is the share used up? Counts only workers that have been waited for. */
bool budget_is_spent(struct budget *budget);

/* The same while a worker runs; call it every BUDGET_LOOK_MS. Without /proc,
 * this worker is not counted until it has ended. */
bool budget_look(struct budget *budget, pid_t worker);

#endif
