/* turns.c - in which order the tests of a grade run, and for how long.
 * Layer: tester/grade. See turns.h. */
#include "tester/grade/turns.h"

#include <math.h>
#include <string.h>

#include "base/assert.h"

/* Tests differ widely in cost. With equal shares in the first round, the long
 * tests of correct solutions would all have to begin again. */
enum { FIRST_SHARES = 8 };

/* Lower goes first. A regrade pays for all other tests of a stage before it
 * looks whether more time is left for those that were stopped. */
static int rank(const struct turn *turn)
{
    int in_stage = (int)turn->round + (turn->was_stopped ? TURN_OVER : 0);
    return 2 * TURN_OVER * (int)turn->stage + in_stage;
}

struct turn *turns_next(const struct turns *turns)
{
    struct turn *next = NULL;
    for (struct turn *turn = turns->at; turn < turns->at + turns->count;
         turn++) {
        if (turn->round != TURN_OVER && !turn->waits &&
            (!next || rank(turn) < rank(next))) {
            next = turn;
        }
    }
    return next;
}

/* Tests that wait for a stopped one have yet to be paid for. */
static double owed_ms(const struct turns *turns)
{
    double owed = 0;
    for (size_t i = 0; i < turns->count; i++) {
        owed += turns->at[i].round != TURN_OVER ? turns->at[i].earlier_ms : 0;
    }
    return owed;
}

static bool stays_stopped(const struct turns *turns, const struct turn *turn)
{
    return turn->was_stopped && turns->retries && !turns->has_grown;
}

bool turns_offer(struct turns *turns, const struct turn *turn)
{
    LAB_ASSERT(turn->round != TURN_OVER);
    LAB_ASSERT(turn->stage >= turns->stage);
    struct budget *budget = turns->budget;

    if (turn->stage > turns->stage) {
        turns->stage = turn->stage;
        memset(turns->lost_ms, 0, sizeof(turns->lost_ms));
    }

    if (turn->was_stopped && !turns->retries) {
        turns->retries = true;
        turns->has_grown = budget_has_grown(budget, owed_ms(turns));
    }
    if (stays_stopped(turns, turn)) {
        return false;
    }

    size_t shares = 0;
    double all_least_ms = 0;
    for (size_t i = 0; i < turns->count; i++) {
        if (turns->at[i].round == turn->round &&
            !stays_stopped(turns, &turns->at[i])) {
            shares++;
            all_least_ms += turns->at[i].least_ms;
        }
    }

    if (turn->round == TURN_FIRST && shares > FIRST_SHARES) {
        shares = FIRST_SHARES;
    } else if (turn->round == TURN_REST) {
        /* If they cannot all finish, their equal shares were the fair ones. */
        shares = 1;
        budget_offer(budget, 0, 1);
        if (!budget_affords(budget, all_least_ms)) {
            turns->lost_ms[TURN_REST] = INFINITY;
        }
    }

    budget_offer(budget, turns->lost_ms[turn->round], shares);
    return budget_affords(budget, turn->least_ms);
}

bool turns_set_aside(struct turns *turns, struct turn *turn, double lost_ms,
                     bool was_alone)
{
    LAB_ASSERT(turn->round != TURN_OVER);

    turns->lost_ms[turn->round] += lost_ms;
    if (was_alone) {
        turn->least_ms = fmax(turn->least_ms, lost_ms);
    }
    return ++turn->round != TURN_OVER;
}
