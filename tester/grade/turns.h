/* turns.h - in which order the tests of a grade run, and for how long.
 * Layer: tester/grade. See docs/grading.md, "The budget". Nothing blocks.
 *
 * A test that exceeds its share is set aside, and begins again in the next
 * round. Only finished tests are charged to the budget. Therefore:
 *
 *   - If all tests together fit the budget, all finish, because the last round
 *     offers each of them all that is left.
 *   - A test that never ends takes nothing from the others, except that the
 *     second round divides what is left among all that were set aside.
 *   - No round takes more time than the budget.
 *
 * The tests of one stage have all their rounds before the next stage begins, so
 * the time that they get does not depend on what later ones do. */
#ifndef TESTER_GRADE_TURNS_H
#define TESTER_GRADE_TURNS_H

#include "tester/grade/budget.h"

enum turn_round { TURN_FIRST, TURN_EQUAL, TURN_REST, TURN_OVER };

/* Of one test. The caller sets TURN_OVER when it has finished or is skipped. */
struct turn {
    enum turn_round round;
    unsigned stage;    /* it waits for no test of a later one */
    bool waits;        /* for another test, whose turns are not over */
    bool was_stopped;  /* in the grade that a regrade reuses */
    double least_ms;   /* it is known to cost this much */
    double earlier_ms; /* its cost in the reused grade, if it finished */
};

/* The caller owns all members, and begins with zeros in the others. */
struct turns {
    struct budget *budget;
    struct turn *at;
    size_t count;
    unsigned stage;            /* that has begun */
    double lost_ms[TURN_OVER]; /* in its unfinished attempts, by round */
    bool retries;              /* the tests with was_stopped have begun */
    bool has_grown;            /* and more time is left for them than before */
};

/* The test that comes next; NULL: all turns are over. */
struct turn *turns_next(const struct turns *turns);

/* Offer this test its share of the budget. False: that cannot be enough. */
bool turns_offer(struct turns *turns, const struct turn *turn);

/* The test has not finished, after lost_ms, which may be 0. Unless other tests
 * ran beside it, it costs more than that. False: this was its last round. */
bool turns_set_aside(struct turns *turns, struct turn *turn, double lost_ms,
                     bool was_alone);

#endif
